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
}

const NOWHERE: Place = { runId: 'client', networks: [], helperImage: '' };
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
  const network: ClientNetwork = {
    async cutOff(kind) {
      const { docker, container } = await client.created;
      await filterPackets(docker, container.id, place, FATES[kind]);
    },
    run: (source) =>
      start([], async (docker) => {
        const command = { Image: helperImage, Entrypoint: [], Cmd: ['node', '-e', source] };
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

/** Decides the fate of the TCP packets that leave a container. The rule ends with the container. */
async function filterPackets(docker: Docker, id: string, { runId, helperImage }: Place, fate: string): Promise<void> {
  const commands = [
    'add table inet outage',
    'add chain inet outage out { type filter hook output priority 0; }',
    `insert rule inet outage out oifname != "lo" meta l4proto tcp ${fate}`,
  ];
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
