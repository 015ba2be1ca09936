/** Runs the image of a client program, with its standard streams attached. */
import { PassThrough } from 'node:stream';
import type Docker from 'dockerode';
import type { ClientNetwork, OutageKind, RunningClient } from '../../../src/internal.js';
import { ENGINE_MS, reasonOf, removeContainer, statusOf, withDeadline } from '../deadline.js';
import { connectEngine } from '../engine/connect.js';
import { helperIdentity } from '../labels.js';
import { ATTACHED, runOnce, startAttached } from './exec.js';

interface Place {
  readonly runId: string;
  readonly networks: readonly string[];
  /** faultline's node image. */
  readonly helperImage: string;
  /** For each node, its addresses in those networks. Its name may resolve to any of them. */
  readonly addresses: readonly (readonly string[])[];
}

const NOWHERE: Place = { runId: 'client', networks: [], helperImage: '', addresses: [] };
/** The user of a script in the client's network, by which the rules recognize its connections. */
const SCRIPT_UID = 61234;
/** The rules of nft for each outage. With the first two, connections can be opened, but requests do not get out. */
const FATES: Readonly<Record<OutageKind, string>> = {
  'hanging-up': 'tcp flags psh reject with tcp reset',
  silent: 'tcp flags psh drop',
  refusing: 'reject with tcp reset',
};

/** Without a place, the container has no network. It never pulls the image. */
export function startClientContainer(image: string, place = NOWHERE): RunningClient {
  const { runId, networks, helperImage } = place;
  const client = start(networks.slice(1), (docker) =>
    create(docker, { ...helperIdentity(runId, 'client'), Image: image }, networks[0] ?? 'none'),
  );
  const addRules = async (commands: readonly string[]): Promise<void> => {
    const { docker, container } = await client.created;
    await runNft(docker, container.id, place, commands);
  };
  const network: ClientNetwork = {
    cutOff: (kind) => addRules(filterRules(FATES[kind])),
    divert: (routes) => addRules(diversionRules(routes, place)),
    run: (source) =>
      start([], async (docker) => {
        const command = { Image: helperImage, User: String(SCRIPT_UID), Entrypoint: [], Cmd: ['node', '-e', source] };
        const { container } = await client.created;
        return create(docker, { ...helperIdentity(runId, 'outage'), ...command }, `container:${container.id}`);
      }).running,
  };
  return { ...client.running, network };
}

/** Starts the container that `make` creates, and removes it once it has ended. */
function start(furtherNetworks: readonly string[], make: (docker: Docker) => Promise<Docker.Container>) {
  const stdin = new PassThrough();
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  const created = connectEngine().then(async ({ docker }) => ({ docker, container: await make(docker) }));
  let kill = (): void => undefined;
  const killed = new Promise<string>((resolve) => (kill = () => resolve('was killed')));

  async function attachAndWait(docker: Docker, container: Docker.Container): Promise<string> {
    for (const network of furtherNetworks)
      await withDeadline('connecting the client', docker.getNetwork(network).connect({ Container: container.id }));
    const { input, output } = await startAttached(docker, container, 'the client', (said) => stderr.write(`${said}\n`));
    stdin.pipe(input);
    output.pipe(stdout);
    const exited = container.wait() as Promise<{ readonly StatusCode: number }>;
    const end = exited.then(
      ({ StatusCode }) => `ended with exit code ${StatusCode}`,
      (error: unknown) => `lost its connection to the Docker engine: ${reasonOf(error)}`,
    );
    return Promise.race([end, killed]);
  }

  async function run(): Promise<string> {
    const { docker, container } = await created;
    return attachAndWait(docker, container).finally(() => removeContainer(container, 'the client'));
  }

  const ended = run().catch((error: unknown) => `cannot be run: ${reasonOf(error)}`);
  return { created, running: { stdin, stdout, stderr, ended, kill } satisfies RunningClient };
}

/** Decides the fate of the TCP packets that leave a container. A diverted one still has its old interface here. */
function filterRules(fate: string): readonly string[] {
  return [
    'add table inet outage',
    'add chain inet outage out { type filter hook output priority 0; }',
    `insert rule inet outage out oifname != "lo" meta l4proto tcp ${fate}`,
    'insert rule inet outage out ip daddr 127.0.0.0/8 accept',
  ];
}

function diversionRules(routes: Parameters<ClientNetwork['divert']>[0], { addresses }: Place): readonly string[] {
  const rules = routes.map(({ target: { host, port }, relayPort }) => {
    const hosts = addresses.find((ofNode) => ofNode.includes(host)) ?? [host];
    const match = `meta skuid != ${SCRIPT_UID} ip daddr { ${hosts.join(', ')} } tcp dport ${port}`;
    return `add rule ip diversion out ${match} redirect to :${relayPort}`;
  });
  return ['add table ip diversion', 'add chain ip diversion out { type nat hook output priority -100; }', ...rules];
}

/** The rules end with the container. */
async function runNft(docker: Docker, id: string, { runId, helperImage }: Place, commands: readonly string[]) {
  const options = {
    Image: helperImage,
    ...helperIdentity(runId, 'outage'),
    HostConfig: { NetworkMode: `container:${id}`, CapDrop: ['ALL'], CapAdd: ['NET_ADMIN'] },
  };
  const argv = ['nft', commands.join('; ')] as const;
  const { exitCode, stderr } = await runOnce(docker, options, { argv, timeoutMs: ENGINE_MS });
  if (exitCode !== 0) throw new Error(`nft ended with exit code ${exitCode}: ${stderr.trim()}`);
}

async function create(docker: Docker, options: Docker.ContainerCreateOptions, network: string) {
  const { Image: image } = options;
  const creating = docker.createContainer({
    ...options,
    ...ATTACHED,
    HostConfig: { NetworkMode: network, LogConfig: { Type: 'none', Config: {} } },
  });
  return withDeadline('creating the client', creating).catch((error: unknown) => {
    if (statusOf(error) !== 404) throw error;
    throw new Error(`the engine has no image ${image}. Build it first, as with docker build -t ${image} FOLDER`);
  });
}
