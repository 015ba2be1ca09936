import { messageOf } from '../../../src/internal.js';
import { allOf } from '../async.js';
import { AgentError, run } from '../helpers/run-tool.js';
import { HitLog } from './hit-log.js';
import { interfacesOf } from './peers.js';
import { messageWords, openQueueWords, PYTHON_ARGS, PYTHON_OPTIONS, QueueProgram } from './queue-program.js';
import { PROBE_PORT, type Incoming, type LinkSetup, type Peer } from '../helpers/agent-requests.js';

/** The delay before restarting the program, which avoids a tight crash loop. */
const RESTART_MS = 200;
const OPEN_RAW_SOCKET = 'import socket; socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW)';
/** A rule for trials, which matches no real sender. */
export const QUEUE_RULE = '-m mac --mac-source 02:00:00:00:00:01 -j NFQUEUE --queue-num 999 --queue-bypass'.split(' ');

const COUNTS = ['delayed', 'disturbed', 'stalled', 'withheldPackets', 'withheldBytes', 'heldBytes'] as const;
/**
 * The number of a peer's packets that were delayed, deliberately dropped or reordered, and held. `withheld` is what
 * arrived during a hold and has not been released, and `heldBytes` is what waits now.
 */
export type QueueCounts = Readonly<Record<(typeof COUNTS)[number], number>>;

/** The command for each address family. Both match senders by MAC address. */
export type Iptables = 'iptables' | 'ip6tables';

/**
 * Delays, drops, reorders and holds incoming packets, and hits single messages, in a helper program behind netfilter
 * queues. The program starts on demand and only gets the packets of links that need it. If it dies, packets bypass it,
 * and it is reported and restarted.
 */
export class Queues {
  readonly hits = new HitLog();
  readonly #chain: string;
  readonly #onDeath: (why: string) => void;
  readonly #program = new QueueProgram(this.hits, (why) => this.#died(why));
  /** The totals from programs that have exited, and the latest totals including the current one. */
  readonly #before = new Map<string, QueueCounts>();
  #latest: ReadonlyMap<string, QueueCounts> = new Map();
  #numbers = new Map<string, number>();
  /** The families whose INPUT chain leads to ours. */
  readonly #chained = new Set<Iptables>();
  /** Whether every link keeps its rule. See `apply`. */
  #isPermanent = false;
  /** The rules in force, if they are known. */
  #rules: string | undefined;
  #families: readonly Iptables[] = ['iptables'];
  #spared: readonly number[] = [];
  #ownPorts: readonly number[] = [];
  #requested: { readonly links: readonly Incoming[]; readonly peers: readonly Peer[] } | undefined;

  constructor(chain: string, onDeath: (why: string) => void) {
    this.#chain = chain;
    this.#onDeath = onDeath;
  }

  /**
   * Detects the address families in advance, so that the first fault is not delayed. TCP connections to or from
   * `spared` ports are exempt.
   */
  async prepare({ spared, ownPorts }: Pick<LinkSetup, 'spared' | 'ownPorts'>): Promise<void> {
    this.#spared = spared;
    this.#ownPorts = ownPorts;
    this.#families = await familiesWithQueues();
  }

  /** Whether the last request may keep packets waiting. */
  get isHolding(): boolean {
    return this.#requested?.links.some(mayHold) ?? false;
  }

  /** Whether these links need another state than the last request. */
  differs(links: readonly Incoming[]): boolean {
    if (!this.#isPermanent && links.some(mayHold)) return true;
    return this.#settings(links) !== this.#settings(this.#requested?.links ?? []);
  }

  /**
   * Applies the requested state to all incoming links. Links that need no queue bypass it. From the first hold or
   * fault for messages on, every link keeps its rule, and the program switches it on and off, which starts no process.
   */
  async apply(links: readonly Incoming[], peers: readonly Peer[]): Promise<void> {
    this.#isPermanent ||= links.some(mayHold);
    const queued = this.#queued(links);
    this.#requested = queued.length === 0 ? undefined : { links, peers };
    if (queued.length === 0 && this.#chained.size === 0) return;
    this.#numbers = new Map(peers.map(({ name }) => [name, queueOf(name)]));
    if (queued.length > 0) {
      this.#program.start(this.#ownPorts);
      await this.#program.ask(this.#settings(links));
    }
    await this.#route(peers.filter(({ name }) => queued.some(({ from }) => from === name)));
  }

  async counts(): Promise<ReadonlyMap<string, QueueCounts>> {
    const now = readCounts(this.#program.isRunning ? await this.#program.ask('stats') : '');
    this.#latest = new Map(
      [...this.#numbers].map(([name, number]) => {
        const old = this.#before.get(name);
        const current = now.get(number);
        const totals = COUNTS.map((count, i) => [count, (old?.[count] ?? 0) + (current?.[i] ?? 0)]);
        return [name, Object.fromEntries(totals) as QueueCounts];
      }),
    );
    return this.#latest;
  }

  /** Removes the rules and stops the program. Idempotent. */
  async remove(): Promise<void> {
    this.#requested = undefined;
    this.#isPermanent = false;
    this.#rules = undefined;
    await this.counts().catch(() => undefined);
    await Promise.all([...this.#chained].map((iptables) => this.#unchain(iptables)));
    this.#chained.clear();
    this.#keepCounts();
    this.#program.stop();
  }

  #queued(links: readonly Incoming[]): readonly Incoming[] {
    return this.#isPermanent ? links : links.filter(needsQueue);
  }

  #settings(links: readonly Incoming[]): string {
    const words = this.#queued(links).flatMap((link) => {
      const { from, delayMs, jitterMs, lossRate, reorderRate, bytesPerSecond = 0, drop = 'open' } = link;
      // A stall that drops packets must still keep those that were held before it.
      const gate = this.#isPermanent ? drop : 'open';
      const shape = [delayMs, jitterMs, lossRate, reorderRate, bytesPerSecond];
      return [queueOf(from), ...shape, PROBE_PORT, gate, messageWords(link.messages)];
    });
    return ['set', ...words].join(' ');
  }

  /** Keeps the counts reported so far. Anything counted since the last query is lost with the program. */
  #keepCounts(): void {
    for (const [name, count] of this.#latest) this.#before.set(name, { ...count, heldBytes: 0 });
  }

  /** Sends the packets of these peers, and no others, to their queues. */
  async #route(peers: readonly Peer[]): Promise<void> {
    const spared = this.#spared.flatMap((port) => ['dport', 'sport'].map((end) => `-p tcp --${end} ${port}`));
    // The program's resets have a peer's address, but must be neither delayed nor lost.
    const ownResets = '-i lo -p tcp --tcp-flags RST RST';
    const passing = [...spared, ownResets].map((match) => `-A ${this.#chain} ${match} -j RETURN`);
    const rulesOf = (iptables: Iptables): readonly string[] =>
      peers.flatMap((peer) =>
        sourcesOf(peer, iptables).map(
          (source) => `-A ${this.#chain} ${source} -j NFQUEUE --queue-num ${queueOf(peer.name)} --queue-bypass`,
        ),
      );
    const rules = this.#families.flatMap(rulesOf).join('\n');
    if (rules === this.#rules) return;
    this.#rules = undefined;
    await allOf(
      this.#families.map(async (iptables) => {
        const jump = this.#chained.has(iptables) ? [] : [`-I INPUT -j ${this.#chain}`];
        // Declaring a chain flushes it, so each family's state is replaced in one transaction.
        const lines = ['*filter', `:${this.#chain} - [0:0]`, ...passing, ...rulesOf(iptables), ...jump, 'COMMIT', ''];
        await run([`${iptables}-restore`, '--noflush', '-w', '5'], lines.join('\n'));
        this.#chained.add(iptables);
      }),
    );
    this.#rules = rules;
  }

  async #unchain(iptables: Iptables): Promise<void> {
    await run(
      [`${iptables}-restore`, '--noflush', '-w', '5'],
      ['*filter', `:${this.#chain} - [0:0]`, 'COMMIT', ''].join('\n'),
    ).catch(() => undefined);
    await run([iptables, '-w', '5', '-D', 'INPUT', '-j', this.#chain]).catch(() => undefined);
    await run([iptables, '-w', '5', '-X', this.#chain]).catch(() => undefined);
  }

  #died(why: string): void {
    this.#keepCounts();
    this.#onDeath(why);
    const requested = this.#requested;
    if (requested === undefined) return;
    setTimeout(() => {
      if (this.#requested === requested && !this.#program.isRunning)
        void this.apply(requested.links, requested.peers).catch(() => undefined);
    }, RESTART_MS).unref();
  }
}

function mayHold({ hold, messages }: Incoming): boolean {
  return hold === true || messages !== undefined;
}

/** The matches for a peer's packets in this family. */
function sourcesOf(peer: Peer, iptables: Iptables): readonly string[] {
  return interfacesOf(peer).flatMap(({ address, mac }) => {
    if (mac !== undefined) return [`-m mac --mac-source ${mac}`];
    return iptables === 'ip6tables' ? [] : [`-s ${address}`];
  });
}

/** Checks that the kernel can queue packets of this family. Throws AgentError if not. */
export async function tryQueueRule(iptables: Iptables): Promise<void> {
  await run([iptables, '-w', '5', '-A', 'INPUT', ...QUEUE_RULE]);
  await run([iptables, '-w', '5', '-D', 'INPUT', ...QUEUE_RULE]);
}

/** Checks that the queue program starts and can bind a queue. Throws AgentError if not. */
export async function tryQueueProgram(runTool = run): Promise<void> {
  // A queue has one listener, and other trials may be running on this host.
  const queue = 1000 + (process.pid % 60_000);
  const request = `set ${openQueueWords(queue)}\n`;
  await runTool(['python3', ...PYTHON_ARGS], request).catch((error: AgentError) => {
    throw new AgentError(error.code, error.message.replace(` ${PYTHON_ARGS.join(' ')}`, ''));
  });
}

/** Returns why the queue program will be unable to send resets, or undefined if it can. */
export async function whyNoRawSockets(runTool = run): Promise<string | undefined> {
  try {
    await runTool(['python3', ...PYTHON_OPTIONS, '-c', OPEN_RAW_SOCKET]);
    return undefined;
  } catch (error) {
    return `python3 cannot open a raw socket: ${messageOf(error).split('\n').at(-1)}`;
  }
}

/** Includes IPv6 if it is available. */
async function familiesWithQueues(): Promise<readonly Iptables[]> {
  const six = await tryQueueRule('ip6tables').then(
    () => true,
    () => false,
  );
  return six ? ['iptables', 'ip6tables'] : ['iptables'];
}

function queueOf(peer: string): number {
  return Number(peer.slice(1));
}

/** The numbers of each queue in the reply to `stats`. */
function readCounts(line: string): ReadonlyMap<number, readonly number[]> {
  const numbers = (line.match(/\d+/g) ?? []).map(Number);
  const counts = new Map<number, readonly number[]>();
  while (numbers.length > 0) counts.set(numbers.shift() ?? 0, numbers.splice(0, COUNTS.length));
  return counts;
}

/** Whether a link delays, loses or reorders packets, which netem can do as well as a queue. */
export function needsQueue({
  delayMs,
  jitterMs,
  lossRate,
  reorderRate,
  bytesPerSecond,
}: Omit<Incoming, 'from'>): boolean {
  return delayMs > 0 || jitterMs > 0 || lossRate > 0 || reorderRate > 0 || bytesPerSecond !== undefined;
}
