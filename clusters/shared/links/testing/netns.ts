import { execFile, spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { realClock } from '../../../../src/internal.js';
import {
  AGENT_REQUESTS,
  type AgentClient,
  type Incoming,
  type LinkSetup,
  type Outgoing,
  type Peer,
} from '../../helpers/agent-requests.js';
import { connectHelper } from '../../helpers/helper-client.js';
import { AgentNet } from '../agent-net.js';
import type { LinkMeans } from '../means.js';
import { AGENT_BUNDLE, OWN_USER, SYSTEM_PATH } from './obstacle.js';

const exec = promisify(execFile);
const ENV = { PATH: SYSTEM_PATH };

/** The mechanisms of a machine that has them all. */
export const ALL_MEANS: LinkMeans = {
  nft: { ok: true, by: 'nftables' },
  packets: { ok: true, by: 'nfqueue' },
  duplicate: { ok: true, by: 'nftables dup' },
  rawSockets: { ok: true, by: 'raw sockets' },
};

/** A network namespace with its agent and the events that the agent has sent. */
export interface TestNode extends Peer {
  readonly mac: string;
  readonly agent: AgentClient;
  readonly process: ChildProcessWithoutNullStreams;
  readonly events: Readonly<Record<string, unknown>>[];
  readonly namespace: Namespace;
}

/** A process that keeps a network namespace alive until its input closes. */
type Namespace = ChildProcessWithoutNullStreams;

interface NetworkOptions extends Partial<Pick<LinkSetup, 'cuts' | 'packets' | 'spared' | 'ownPorts'>> {
  readonly size?: number;
  /** Makes the rules match IP addresses, as on hosts. */
  readonly hidesMacs?: boolean;
  /** Goes to every agent. */
  readonly config?: object;
  /** Is searched for commands before the system's folders. */
  readonly path?: string;
}

/**
 * Nodes in separate namespaces, joined by a bridge in another one. The host's namespace is not involved. They belong to
 * a user namespace, so the agents have the rights of an ordinary user even if root runs the tests.
 */
export class TestNetwork implements AsyncDisposable {
  readonly nodes: TestNode[] = [];
  readonly #namespaces: Namespace[] = [];
  readonly #root: string;

  private constructor(root: string) {
    this.#root = root;
  }

  static async start(options: NetworkOptions = {}): Promise<TestNetwork> {
    const { size = 2, config = {}, path = '', hidesMacs = false, ...setup } = options;
    const root = await mkdtemp(join(tmpdir(), 'faultline-agent-'));
    const network = new TestNetwork(root);
    const { nodes } = network;
    try {
      const hub = await network.#hold('unshare', OWN_USER);
      await ip(hub, 'link add br0 type bridge', 'link set br0 up');
      for (let i = 1; i <= size; i++) {
        const [name, address, mac] = [`n${i}`, `10.77.0.${i}`, `02:00:00:00:77:0${i}`];
        const namespace = await network.#hold('nsenter', [...entering(hub), 'unshare']);
        const pair = `link add p${i} type veth peer name eth0 address ${mac} netns ${namespace.pid}`;
        await ip(hub, pair, `link set p${i} master br0 up`);
        await ip(namespace, `addr add ${address}/24 dev eth0`, 'link set lo up', 'link set eth0 up');
        nodes.push(startAgent({ name, address, mac, namespace, root, config, path }));
      }
      const everyone = nodes.map(({ name, address, mac }) => ({ name, address, ...(hidesMacs ? {} : { mac }) }));
      await Promise.all(
        nodes.map(async ({ agent, name }) => {
          await agent.prepare();
          await agent.setup({ peers: everyone.filter((other) => other.name !== name), peerPorts: [7001], ...setup });
        }),
      );
      return network;
    } catch (error) {
      await network[Symbol.asyncDispose]();
      throw error;
    }
  }

  node(name: string): TestNode {
    const found = this.nodes.find((node) => node.name === name);
    if (found === undefined) throw new Error(`no node ${name}`);
    return found;
  }

  /** A controller for the links. */
  net(clock = realClock()): AgentNet {
    return new AgentNet(this.nodes, clock, ALL_MEANS);
  }

  /** Applies the given faults on all agents and heals the other links. */
  async apply(faults: Readonly<Record<string, Partial<Omit<Incoming, 'from'>>>>): Promise<void> {
    const open = { delayMs: 0, jitterMs: 0, lossRate: 0, duplicateRate: 0, reorderRate: 0 };
    await Promise.all(
      this.nodes.map(({ name, agent }) => {
        const others = this.nodes.filter((other) => other.name !== name).map((other) => other.name);
        const incoming: Incoming[] = others.map((from) => ({ ...open, ...faults[`${from}>${name}`], from }));
        const outgoing: Outgoing[] = others.map((to) => ({ ...open, ...faults[`${name}>${to}`], to }));
        return agent.applyLinks({ incoming, outgoing });
      }),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { agent, process: child } of this.nodes) {
      await agent[Symbol.asyncDispose]();
      child.kill('SIGKILL');
    }
    // Everything in these namespaces was started by the tests.
    for (const pid of this.#namespaces.flatMap((namespace) => processesIn(namespace))) tryKill(pid);
    await rm(this.#root, { recursive: true, force: true });
  }

  /** Makes a namespace with a command line that ends in `unshare` or its options. */
  async #hold(file: string, args: readonly string[]): Promise<Namespace> {
    const child = spawn(file, [...args, '--net', 'sh', '-c', 'echo; read -r line'], { env: ENV });
    await once(child.stdout, 'readable');
    if (child.stdout.read() === null) throw new Error(`no namespace: ${String(child.stderr.read())}`);
    this.#namespaces.push(child);
    return child;
  }
}

/** The options of nsenter that lead into a namespace. */
export function entering({ pid }: Namespace): readonly string[] {
  return ['--target', String(pid), '--user', '--preserve-credentials', '--net'];
}

/** Runs a command in a node's namespace and returns its output. */
export async function inside(node: Pick<TestNode, 'namespace'>, ...argv: readonly string[]): Promise<string> {
  return (await exec('nsenter', [...entering(node.namespace), ...argv], { env: ENV })).stdout;
}

/** TCP then resends nothing for the rest of a test, so what arrives is owed to the queue. */
export async function stopResending(node: TestNode): Promise<void> {
  await inside(node, 'ip', 'route', 'replace', '10.77.0.0/24', 'dev', 'eth0', 'rto_min', '100s');
}

/** Kills the processes with this name in a node's namespace and returns their number. */
export function killInside(node: TestNode, program: string): number {
  const pids = processesIn(node.namespace, program);
  for (const pid of pids) tryKill(pid);
  return pids.length;
}

/** The processes in a namespace, or only those with the name `program`. */
export function processesIn(namespace: Namespace, program?: string): readonly number[] {
  const network = readlinkSync(`/proc/${namespace.pid}/ns/net`);
  const matches = (pid: number): boolean => {
    try {
      if (readlinkSync(`/proc/${pid}/ns/net`) !== network) return false;
      return program === undefined || readFileSync(`/proc/${pid}/comm`, 'utf8').trim() === program;
    } catch {
      // It has exited, or belongs to another user.
      return false;
    }
  };
  return readdirSync('/proc').map(Number).filter(Number.isInteger).filter(matches);
}

async function ip(namespace: Namespace, ...commands: readonly string[]): Promise<void> {
  await inside({ namespace }, 'sh', '-ec', commands.map((command) => `ip ${command}`).join('\n'));
}

interface AgentSpec extends Peer {
  readonly mac: string;
  readonly namespace: Namespace;
  readonly root: string;
  readonly config: object;
  readonly path: string;
}

function startAgent({ name, address, mac, namespace, root, config, path }: AgentSpec): TestNode {
  const folder = join(root, name);
  // The tmpfs vanishes with the last process of its mount namespace.
  const script = 'mkdir -p "$1" && mount -t tmpfs -o size=8m tmpfs "$1" && exec "$2" "$3" "$4"';
  const child = spawn(
    'nsenter',
    [
      ...entering(namespace),
      'unshare',
      '--mount',
      'sh',
      '-c',
      script,
      'sh',
      folder,
      process.execPath,
      AGENT_BUNDLE,
      JSON.stringify({ runId: 'test', self: name, root: folder, ...config }),
    ],
    {
      env: { PATH: path === '' ? SYSTEM_PATH : `${path}:${SYSTEM_PATH}` },
      stdio: 'pipe',
    },
  );
  child.stderr.resume();
  const events: Readonly<Record<string, unknown>>[] = [];
  const agent = connectHelper(AGENT_REQUESTS, {
    name,
    input: child.stdin,
    output: child.stdout,
    onEvent: (event) => events.push(event),
  });
  return { name, address, mac, namespace, agent, process: child, events };
}

function tryKill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It has already exited.
  }
}
