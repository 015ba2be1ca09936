/** Relays in front of the nodes. They run apart from the main thread, because a client may block that. */
import { createInterface } from 'node:readline';
import { Worker } from 'node:worker_threads';
import type { Diversion, OutageKind, RunningClient } from '../../src/control/client-place.js';
import type { Endpoint, Node } from '../../src/control/cluster.js';
import { messageOf } from '../../src/errors.js';
import { ownCall } from '../../src/fence/own-work.js';
import type { Run } from '../../src/plugin/system.js';
import { heeding } from '../../src/time/within.js';
import { OUTAGE_KINDS, patienceMs, type Outage } from './outage.js';
import { relaySource, type Order, type Report } from './relay-program.js';

export interface RelayedOutage extends Outage {
  /** The outage begins after this many more requests. */
  begin(kind: OutageKind, after?: number): Promise<void>;
  report(): Promise<Report>;
  /** Set if a client has no way around it. */
  readonly isAirtight?: boolean;
}

export interface Relays extends Omit<RelayedOutage, 'open'> {
  /** The run, with nodes whose addresses are those of their relays, unless the real ones are diverted there. */
  readonly run: Run;
  /** The node of that run which stands for a real one. */
  moved(node: Node): Node;
}

/** Where relays run, which is where their clients are. */
export interface RelayPlace {
  /** Runs a script for Node.js. */
  start(source: string): Pick<RunningClient, 'stdin' | 'stdout' | 'ended' | 'kill'>;
  /** The address that an endpoint has there. */
  addressOf(endpoint: Endpoint): Endpoint;
  /** Leads each connection to a target through its relay, whatever name the client uses. Returns whether that works. */
  divert?(routes: readonly Diversion[]): Promise<boolean>;
  /** Keeps the clients from reaching anything but the relays. */
  isolate?(): Promise<void>;
}

const HOST = '127.0.0.1';
/** The first answer may have to wait for the start of a container. */
const ANSWER_MS = 60_000;

const IN_THREAD: RelayPlace = {
  start(source) {
    const thread = ownCall(() => new Worker(source, { eval: true, stdin: true, stdout: true, execArgv: [] }));
    const ended = new Promise<string>((resolve) =>
      thread.on('exit', () => resolve('ended')).on('error', (error) => resolve(`failed: ${messageOf(error)}`)),
    );
    const { stdin, stdout } = thread;
    return { stdin: stdin as NonNullable<typeof stdin>, stdout, ended, kill: () => void thread.terminate() };
  },
  addressOf: (endpoint) => endpoint,
};

export function isRelayed(outage: Outage): outage is RelayedOutage {
  return 'report' in outage;
}

/** Puts a relay in front of each port at which clients reach a node. */
export async function openRelays(run: Run, place = IN_THREAD): Promise<Relays> {
  const { cluster, clock } = run;
  const ports = portsOf(run);
  const targets = ports.map(({ target }) => place.addressOf(target));
  await using stack = new AsyncDisposableStack();
  const program = place.start(relaySource({ targets, silenceMs: 2 * patienceMs(run) }));
  stack.defer(async () => {
    program.kill();
    await program.ended;
  });
  const lines = createInterface({ input: program.stdout })[Symbol.asyncIterator]();
  const tell = async (order: Order): Promise<Report> => {
    program.stdin.write(`${JSON.stringify(order)}\n`);
    const line = await heeding(clock.within(ANSWER_MS), Promise.race([lines.next(), program.ended]));
    if (typeof line === 'string' || line.done !== false) throw new Error(`the relay ${await program.ended}`);
    return JSON.parse(line.value) as Report;
  };
  const { ports: numbers } = await tell({});
  const routes = targets.map((target, index) => ({ target, relayPort: numbers[index] as number }));
  const isAirtight = (await place.divert?.(routes)) === true;
  let isolation: Promise<void> | undefined;
  const nodes = cluster.nodes.map((node) => {
    // A client may combine the port that it gets with a name of its own choice.
    if (isAirtight) return node;
    const endpoint: Node['endpoint'] = (name) => {
      const port = numbers[ports.findIndex((each) => each.node === node && each.name === name)];
      return port === undefined ? node.endpoint(name) : { host: HOST, port };
    };
    return overriding(node, { endpoint });
  });
  const opened = stack.move();
  return {
    run: { ...run, cluster: overriding(cluster, { nodes }) },
    moved: (node) => nodes[cluster.nodes.indexOf(node)] ?? node,
    kinds: OUTAGE_KINDS,
    isAirtight,
    async begin(kind, after = 0) {
      if (isAirtight && after === 0) await (isolation ??= place.isolate?.());
      await tell({ kind, after });
    },
    report: () => tell({}),
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}

/** The ports at which clients reach the nodes. */
export function portsOf({ cluster, system }: Run) {
  return cluster.nodes.flatMap((node) => system.ports.flatMap((name) => portOf(node, name) ?? []));
}

/** Returns undefined for a port that has no address outside the cluster. */
function portOf(node: Node, name: string) {
  try {
    const { host, port } = node.endpoint(name);
    return { node, name, target: { host, port } };
  } catch {
    return undefined;
  }
}

/** A view of an object with some other members. The object may be an instance of a class with private fields. */
function overriding<T extends object>(original: T, members: Partial<T>): T {
  return new Proxy(original, {
    get(_, name) {
      if (name in members) return Reflect.get(members, name);
      const member: unknown = Reflect.get(original, name);
      return typeof member === 'function' ? (member.bind(original) as unknown) : member;
    },
  });
}
