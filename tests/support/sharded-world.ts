/**
 * Runs the sharded store in this process, in virtual time, under faults that a seed decides. It shares no schedule
 * with faultline, so it shows whether the store or faultline is at fault, and that every bug can be reached.
 */
import { SimClock } from '../../clusters/sim/clock.js';
import { Random, type SimulatedAnswer, type SimulatedRequest } from '../../src/internal.js';

export type Step = readonly [f: string, key: string, value: unknown];

export interface Transaction {
  readonly f: 'txn';
  readonly value: readonly Step[];
  readonly start: number;
  result?: readonly Step[];
  end?: number;
  type?: 'fail';
}

interface Answer {
  readonly results?: readonly unknown[];
  readonly refused?: string;
  readonly snapshot?: number;
  readonly range?: number;
}

type Status = Readonly<Record<string, { readonly role: string }>>;

interface Fault {
  readonly killed?: readonly string[];
  readonly paused?: string;
  /** Two sets of nodes that cannot reach each other. */
  readonly cut?: readonly [readonly string[], readonly string[]];
}

/** One start of a node's program. */
interface Program {
  receive?: (from: string, message: unknown) => void;
  serve?: (request: SimulatedRequest & { signal: AbortSignal }, answer: (answer: SimulatedAnswer) => void) => void;
  /** What the program will do when it resumes. Undefined unless it is paused. */
  backlog?: (() => void)[] | undefined;
}

interface Cue {
  readonly sender: string;
  readonly shard: string;
}

interface Message {
  readonly type: string;
  readonly shard: string;
  readonly request?: { readonly type: string };
}

const NODE_MODULE = '../fixtures/sharded/node.mjs';
const { runNode } = (await import(NODE_MODULE)) as { readonly runNode: (machine: object, settings: object) => void };

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const SHARDS = ['s1', 's2', 's3'];
const CLIENTS = 10;
const LOAD_MS = 20_000;
const RECOVERY_MS = 4000;
const CALL_MS = 2000;
/** Clients use a few keys at a time, and shift to the next ones after this many transactions. */
const TRANSACTIONS_PER_KEY = 40;
const LIVE_KEYS = 5;
/** Each seed picks how long faults last, and the share of messages that are lost or held back. */
const FAULT_MS = [
  [0, 1000],
  [0, 4000],
  [4000, 8000],
  [17_000, 30_000],
] as const;
const TROUBLED_SHARES = [0, 0.005, 0.02];
const MAX_HOLD_MS = 2500;
const BUSY_FAULT_MS = 2000;
/** A fault begins as the next request of such a type is sent, or after a second without one. */
const CUES = ['prepare', 'commit', 'finish', 'adopt'];
const CUE_MS = 1000;
/** This share of the calls is abandoned within the time of a commit. */
const ABANDONED_SHARE = 0.01;
const COMMIT_MS = 30;
const MAX_READER_PAUSE_MS = 6000;

export class World {
  readonly history: Transaction[] = [];
  moves = 0;
  readonly #clock = new SimClock();
  readonly #random: Random;
  readonly #options: object;
  readonly #faultMs: readonly [least: number, most: number];
  readonly #troubledShare: number;
  readonly #programs = new Map<string, Program>();
  /** The synced content of each file. */
  readonly #disk = new Map<string, string>();
  #loadEndMs = LOAD_MS;
  #rest = Promise.resolve();
  #isCut: (from: string, to: string) => boolean = () => false;
  /** The requests and replies that a cut delivers when it heals, as TCP may. Undefined if it loses them. */
  #held: (() => void)[] | undefined;
  #cue: { readonly type: string; readonly begin: (cue: Cue) => void } | undefined;

  constructor(seed: number, bugs: readonly string[], buggy = 'all') {
    this.#random = Random.fromSeed(seed);
    this.#faultMs = this.#random.pick(FAULT_MS);
    this.#troubledShare = this.#random.pick(TROUBLED_SHARES);
    this.#options = { shards: SHARDS.length, bugs, buggy };
  }

  /** Plays the load, and resolves to the reads of all keys after the faults. */
  async run(): Promise<readonly Transaction[]> {
    for (const node of NODES) this.#start(node);
    const clients = Array.from({ length: CLIENTS }, () => () => this.#transact(this.#randomSteps(), this.#patience()));
    const actors = [...clients, () => this.#readSlowly(), () => this.#fault(), () => this.#move()];
    await Promise.all(actors.map((act) => this.#duringLoad(act)));
    await this.#clock.sleep(RECOVERY_MS);
    const keys = new Set(this.history.flatMap(({ value }) => value.map(([, key]) => key)));
    const reads = await Promise.all([...keys].map((key) => this.#transact([['r', key, null]])));
    this.#clock.stop();
    return reads;
  }

  get #hasFaults(): boolean {
    return this.#clock.nowMs < this.#loadEndMs;
  }

  async #duringLoad(act: () => Promise<unknown>): Promise<void> {
    while (this.#hasFaults) {
      await act();
      await this.#clock.sleep(this.#random.int(20));
      await this.#rest;
    }
  }

  #randomSteps(): readonly Step[] {
    const count = this.history.length;
    const oldestKey = Math.floor(count / TRANSACTIONS_PER_KEY);
    const readShare = this.#random.pick([1, 0.3]);
    return Array.from({ length: 1 + this.#random.int(3) }, (_, i) => {
      const key = `k${oldestKey + this.#random.int(LIVE_KEYS)}`;
      return this.#random.float() < readShare ? ['r', key, null] : ['append', key, 3 * count + i];
    });
  }

  #patience(): number {
    return this.#random.float() < ABANDONED_SHARE ? this.#random.float() * COMMIT_MS : CALL_MS;
  }

  #transact(steps: readonly Step[], patienceMs = CALL_MS): Promise<Transaction> {
    return this.#record(steps, () => this.#post('/transact', { steps }, this.#runningNode(), patienceMs));
  }

  /** Reads some keys, waits, and reads them again at the same snapshot. */
  #readSlowly(): Promise<Transaction> {
    const steps = this.#randomSteps().map(([, key]): Step => ['r', key, null]);
    return this.#record([...steps, ...steps], async () => {
      const first = await this.#post('/transact', { steps });
      if (first.results === undefined) return first;
      await this.#clock.sleep(this.#random.int(MAX_READER_PAUSE_MS));
      const second = await this.#post('/transact', { steps, snapshot: first.snapshot });
      return second.results === undefined ? second : { results: [...first.results, ...second.results] };
    });
  }

  async #record(steps: readonly Step[], perform: () => Promise<Answer>): Promise<Transaction> {
    const transaction: Transaction = { f: 'txn', value: steps, start: this.#clock.now() };
    this.history.push(transaction);
    const { results, refused } = await perform();
    if (results !== undefined) transaction.result = steps.map(([f, key], i) => [f, key, results[i]]);
    if (refused !== undefined) transaction.type = 'fail';
    if (results !== undefined || refused !== undefined) transaction.end = this.#clock.now();
    return transaction;
  }

  async #move(): Promise<void> {
    await this.#clock.sleep(this.#random.int(600));
    const { range } = await this.#post('/move', this.#random.uint32());
    if (range !== undefined) this.moves++;
  }

  #runningNode(): string {
    return this.#random.pick([...this.#programs.keys()]);
  }

  /** If the call times out, it closes its connection and resolves to an empty answer. */
  #post<Body = Answer>(
    path: string,
    body: unknown,
    node = this.#runningNode(),
    patienceMs = CALL_MS,
  ): Promise<Partial<Body>> {
    const connection = new AbortController();
    const request = { method: 'POST', path, body, signal: connection.signal } as const;
    return new Promise((resolve) => {
      const cancelTimer = this.#clock.after(patienceMs, () => {
        resolve({});
        this.#runAt(node, () => connection.abort());
      });
      const settle = (answer: SimulatedAnswer): void => {
        cancelTimer();
        resolve(answer.body as Body);
      };
      this.#runAt(node, (program) => program.serve?.(request, settle));
    });
  }

  /** Runs code in a node's program: now, when it resumes, or never if it is down. As in Node.js, timers go first. */
  #runAt(node: string, run: (program: Program) => void, isTimer = false): void {
    const program = this.#programs.get(node);
    if (program === undefined) return;
    if (program.backlog === undefined) run(program);
    else if (isTimer) program.backlog.unshift(() => run(program));
    else program.backlog.push(() => run(program));
  }

  /** Strikes the sender of a request, or the shard that it goes to. */
  async #fault(): Promise<void> {
    await this.#clock.sleep(500 + this.#random.int(700));
    const views = await Promise.all(NODES.map((node) => this.#post<Status>('/status', {}, node)));
    const { sender, shard } = await this.#nextCue();
    const members = membersOf(shard, views);
    const [leader = ''] = members;
    const majority = members.filter((node) => node !== sender).slice(0, 2);
    const fault = this.#random.pick<Fault>([
      { killed: [leader] },
      { killed: members },
      { paused: leader },
      { paused: sender },
      { cut: [[leader], members] },
      { cut: [[leader], NODES] },
      { cut: [majority, NODES.filter((node) => !majority.includes(node))] },
    ]);
    const [leastMs, mostMs] = this.#faultMs;
    const heal = this.#inflict(fault);
    await this.#outlast(leastMs + this.#random.int(mostMs - leastMs));
    heal();
  }

  /** The clients rest after the first seconds of a long fault, and the load lasts that much longer. */
  async #outlast(faultMs: number): Promise<void> {
    const restMs = Math.max(0, faultMs - BUSY_FAULT_MS);
    await this.#clock.sleep(faultMs - restMs);
    this.#loadEndMs += restMs;
    this.#rest = this.#clock.sleep(restMs);
    await this.#rest;
  }

  #nextCue(): Promise<Cue> {
    return new Promise((begin) => {
      this.#cue = { type: this.#random.pick(CUES), begin };
      this.#clock.after(CUE_MS, () => begin({ sender: this.#runningNode(), shard: this.#random.pick(SHARDS) }));
    });
  }

  /** Starts a fault, and returns the function that heals it. */
  #inflict({ killed = [], paused = '', cut: [some, others] = [[], []] }: Fault): () => void {
    const crosses = (from: string, to: string): boolean => some.includes(from) && others.includes(to);
    const sleeper = this.#programs.get(paused) ?? {};
    const waiting: (() => void)[] = [];
    for (const node of killed) this.#programs.delete(node);
    sleeper.backlog = waiting;
    this.#isCut = (from, to) => crosses(from, to) || crosses(to, from);
    this.#held = this.#random.pick([waiting, undefined]);
    return () => {
      this.#isCut = () => false;
      sleeper.backlog = undefined;
      for (const node of killed) this.#start(node);
      for (const run of waiting) this.#clock.after(0, run);
    };
  }

  #send(from: string, to: string, message: Message): void {
    if (message.request !== undefined && message.request.type === this.#cue?.type)
      this.#cue.begin({ sender: from, shard: message.shard });
    const isTroubled = this.#hasFaults && this.#random.float() < this.#troubledShare;
    const isLost = isTroubled && this.#random.int(4) === 0;
    if (isLost) return;
    const maxDelayMs = isTroubled ? MAX_HOLD_MS : 2;
    const deliver = (): void => this.#runAt(to, (program) => program.receive?.(from, message));
    this.#clock.after(this.#random.float() * maxDelayMs, () => {
      if (!this.#isCut(from, to)) deliver();
      else if (['request', 'reply'].includes(message.type)) this.#held?.push(deliver);
    });
  }

  #start(node: string): void {
    const program: Program = {};
    this.#programs.set(node, program);
    const after = (ms: number, run: () => void) =>
      this.#clock.after(ms, () => this.#runAt(node, (current) => current === program && run(), true));
    const every = (ms: number, run: () => void): void => {
      after(ms, run);
      after(ms, () => every(ms, run));
    };
    const machine = {
      node,
      files: this.#files(after),
      monotonicMs: () => this.#clock.nowMs,
      after,
      every,
      soon: (run: () => void) => after(0, run),
      random: (bound: number) => this.#random.int(bound),
      write: () => undefined,
      send: (to: string, message: Message) => this.#send(node, to, message),
      receive: (handle: NonNullable<Program['receive']>) => (program.receive = handle),
      serve: (handle: NonNullable<Program['serve']>) => (program.serve = handle),
    };
    runNode(machine, { storageNodes: NODES, dataDir: `/${node}`, options: this.#options });
  }

  /** A kill loses whatever has not been synced. */
  #files(after: (ms: number, run: () => void) => unknown): object {
    const ignore = (): void => undefined;
    const textOf = (path: string): string => this.#disk.get(path) ?? '';
    const open = (path: string) => ({
      truncate: ignore,
      sync: ignore,
      appendDurably: (bytes: Buffer, done: () => void) =>
        after(this.#random.float() * 2, () => {
          this.#disk.set(path, textOf(path) + bytes.toString());
          done();
        }),
    });
    const read = (path: string): Buffer => Buffer.from(textOf(path));
    return { exists: () => true, read, open, makeFolder: ignore, syncFolder: ignore };
  }
}

/** Returns the members of a shard, the leader first. `views` has the status of each node. */
function membersOf(shard: string, views: readonly Partial<Status>[]): readonly string[] {
  const roleOf = (node: string) => views[NODES.indexOf(node)]?.[shard]?.role;
  const members = NODES.filter((node) => roleOf(node) !== undefined);
  return members.toSorted((a, b) => Number(roleOf(b) === 'leader') - Number(roleOf(a) === 'leader'));
}
