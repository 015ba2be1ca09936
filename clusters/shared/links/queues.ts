import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { AgentError, run, toolEnvironment } from '../helpers/run-tool.js';
import { NFQUEUE_SOURCE } from './nfqueue-source.js';
import { interfacesOf } from './peers.js';
import { PROBE_PORT, type Incoming, type Peer } from '../helpers/agent-requests.js';

const ANSWER_MS = 5000;
/** The delay before restarting the program, which avoids a tight crash loop. */
const RESTART_MS = 200;
/** Python ignores the working directory and installed packages, whose modules could shadow the standard library. */
const PYTHON_ARGS = ['-I', '-S', '-c', NFQUEUE_SOURCE];
/** A rule for trials, which matches no real sender. */
export const QUEUE_RULE = '-m mac --mac-source 02:00:00:00:00:01 -j NFQUEUE --queue-num 999 --queue-bypass'.split(' ');

/** The number of a peer's packets that were delayed, and of those deliberately dropped or reordered. */
export interface QueueCounts {
  readonly delayed: number;
  readonly disturbed: number;
}

/** The command for each address family. Both match senders by MAC address. */
export type Iptables = 'iptables' | 'ip6tables';

/**
 * Delays, drops and reorders incoming packets in a helper program, through netfilter queues. The program starts on
 * demand and only gets the packets of links that need it. If it dies, packets bypass it, and it is reported and
 * restarted.
 */
export class Queues {
  readonly #chain: string;
  readonly #onDeath: (why: string) => void;
  readonly #answers: ((answer: string | AgentError) => void)[] = [];
  /** The totals from programs that have exited, and the latest totals including the current one. */
  readonly #before = new Map<string, QueueCounts>();
  #latest: ReadonlyMap<string, QueueCounts> = new Map();
  #child: ChildProcessWithoutNullStreams | undefined;
  #numbers = new Map<string, number>();
  #chained = false;
  #families: readonly Iptables[] = ['iptables'];
  #spared: readonly number[] = [];
  #requested: { readonly links: readonly Incoming[]; readonly peers: readonly Peer[] } | undefined;

  constructor(chain: string, onDeath: (why: string) => void) {
    this.#chain = chain;
    this.#onDeath = onDeath;
  }

  /**
   * Detects the address families in advance, so that the first fault is not delayed. TCP connections to or from
   * `spared` ports are exempt.
   */
  async prepare(spared: readonly number[] = []): Promise<void> {
    this.#spared = spared;
    this.#families = await familiesWithQueues();
  }

  /** Applies the requested state to all incoming links. Links that need no queue bypass it. */
  async apply(links: readonly Incoming[], peers: readonly Peer[]): Promise<void> {
    const needy = links.filter(needsQueue);
    this.#requested = needy.length === 0 ? undefined : { links, peers };
    if (needy.length === 0 && !this.#chained) return;
    this.#numbers = new Map(peers.map(({ name }) => [name, Number(name.slice(1))]));
    if (needy.length > 0) {
      this.#start();
      await this.#ask(
        [
          'set',
          ...needy.flatMap(({ from, delayMs, jitterMs, lossRate, reorderRate, bytesPerSecond = 0 }) => [
            this.#numbers.get(from) ?? 0,
            delayMs,
            jitterMs,
            lossRate,
            reorderRate,
            bytesPerSecond,
            PROBE_PORT,
          ]),
        ].join(' '),
      );
    }
    await this.#chainUp();
    const passing = this.#spared.flatMap((port) =>
      ['dport', 'sport'].map((end) => `-A ${this.#chain} -p tcp --${end} ${port} -j RETURN`),
    );
    const rulesOf = (iptables: Iptables): readonly string[] =>
      needy.flatMap(({ from }) =>
        peers
          .flatMap((peer) => (peer.name === from ? sourcesOf(peer, iptables) : []))
          .map(
            (source) =>
              `-A ${this.#chain} ${source} -j NFQUEUE --queue-num ${this.#numbers.get(from) ?? 0} --queue-bypass`,
          ),
      );
    // Declaring a chain flushes it, so each family's state is replaced in one transaction.
    const textOf = (iptables: Iptables): string =>
      ['*filter', `:${this.#chain} - [0:0]`, ...passing, ...rulesOf(iptables), 'COMMIT', ''].join('\n');
    await Promise.all(
      this.#families.map((iptables) => run([`${iptables}-restore`, '--noflush', '-w', '5'], textOf(iptables))),
    );
  }

  async counts(): Promise<ReadonlyMap<string, QueueCounts>> {
    const now = this.#child === undefined ? new Map<number, QueueCounts>() : readCounts(await this.#ask('stats'));
    this.#latest = new Map(
      [...this.#numbers].map(([name, number]) => {
        const [old, current] = [this.#before.get(name), now.get(number)];
        return [
          name,
          {
            delayed: (old?.delayed ?? 0) + (current?.delayed ?? 0),
            disturbed: (old?.disturbed ?? 0) + (current?.disturbed ?? 0),
          },
        ];
      }),
    );
    return this.#latest;
  }

  /** Removes the rules and stops the program. Idempotent. */
  async remove(): Promise<void> {
    this.#requested = undefined;
    await this.counts().catch(() => undefined);
    if (this.#chained) {
      await Promise.all(this.#families.map((iptables) => this.#unchain(iptables)));
      this.#chained = false;
    }
    this.#keepCounts();
    const child = this.#child;
    this.#child = undefined;
    child?.stdin.end();
  }

  /** Keeps the counts reported so far. Anything counted since the last query is lost with the program. */
  #keepCounts(): void {
    for (const [name, count] of this.#latest) this.#before.set(name, count);
  }

  async #chainUp(): Promise<void> {
    if (this.#chained) return;
    for (const iptables of this.#families) {
      await run([iptables, '-w', '5', '-N', this.#chain]).catch(() => undefined);
      await run([iptables, '-w', '5', '-I', 'INPUT', '-j', this.#chain]);
    }
    this.#chained = true;
  }

  async #unchain(iptables: Iptables): Promise<void> {
    await run(
      [`${iptables}-restore`, '--noflush', '-w', '5'],
      ['*filter', `:${this.#chain} - [0:0]`, 'COMMIT', ''].join('\n'),
    ).catch(() => undefined);
    await run([iptables, '-w', '5', '-D', 'INPUT', '-j', this.#chain]).catch(() => undefined);
    await run([iptables, '-w', '5', '-X', this.#chain]).catch(() => undefined);
  }

  #start(): void {
    if (this.#child !== undefined) return;
    const child = spawn('python3', PYTHON_ARGS, { env: toolEnvironment() });
    this.#child = child;
    let [text, errors] = ['', ''];
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
      const lines = (text + chunk).split('\n');
      text = lines.pop() ?? '';
      for (const line of lines) this.#answers.shift()?.(line);
    });
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => (errors = (errors + chunk).slice(-2000)));
    child.stdin.on('error', () => undefined);
    child.on('error', (error) => (errors = error.message));
    child.on('close', (code, signal) => this.#died(child, `${signal ?? `exit code ${code}`} ${errors.trim()}`));
  }

  #died(child: ChildProcessWithoutNullStreams, why: string): void {
    if (this.#child !== child) return;
    this.#child = undefined;
    this.#keepCounts();
    for (const answer of this.#answers.splice(0)) answer(new AgentError('nfqueue', `the queue program died: ${why}`));
    this.#onDeath(why);
    const requested = this.#requested;
    if (requested === undefined) return;
    setTimeout(() => {
      if (this.#requested === requested && this.#child === undefined)
        void this.apply(requested.links, requested.peers).catch(() => undefined);
    }, RESTART_MS).unref();
  }

  async #ask(request: string): Promise<string> {
    let timer: NodeJS.Timeout | undefined;
    const answer = await new Promise<string | AgentError>((resolve) => {
      timer = setTimeout(() => resolve(new AgentError('nfqueue', 'the queue program does not answer')), ANSWER_MS);
      this.#answers.push(resolve);
      this.#child?.stdin.write(`${request}\n`);
    });
    clearTimeout(timer);
    if (answer instanceof AgentError) throw answer;
    return answer;
  }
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
  await runTool(['python3', ...PYTHON_ARGS], `set ${queue} 0 0 0 0 0 0\n`).catch((error: AgentError) => {
    throw new AgentError(error.code, error.message.replace(` ${PYTHON_ARGS.join(' ')}`, ''));
  });
}

/** Includes IPv6 if it is available. */
async function familiesWithQueues(): Promise<readonly Iptables[]> {
  const six = await tryQueueRule('ip6tables').then(
    () => true,
    () => false,
  );
  return six ? ['iptables', 'ip6tables'] : ['iptables'];
}

/** `stats 1 10 2 3 0 0` -> the counts of queues 1 and 3. */
function readCounts(line: string): ReadonlyMap<number, QueueCounts> {
  const numbers = line
    .split(' ')
    .slice(1)
    .filter((word) => word !== '')
    .map(Number);
  return new Map(
    Array.from({ length: Math.floor(numbers.length / 3) }, (_, i) => [
      numbers[3 * i] ?? 0,
      { delayed: numbers[3 * i + 1] ?? 0, disturbed: numbers[3 * i + 2] ?? 0 },
    ]),
  );
}

/** Whether a link does more than pass or drop. */
export function needsQueue({
  delayMs,
  jitterMs,
  lossRate,
  reorderRate,
  bytesPerSecond,
}: Omit<Incoming, 'from'>): boolean {
  return delayMs > 0 || jitterMs > 0 || lossRate > 0 || reorderRate > 0 || bytesPerSecond !== undefined;
}
