/**
 * Runs the sharded store in this process, in virtual time, under faults that a seed decides. It shares no schedule
 * with faultline, so it shows whether the store or faultline is at fault, and that every bug can be reached.
 */
import { SimClock } from '../clusters/sim/clock.js';
import { Random, type SimulatedAnswer, type SimulatedRequest } from '../src/index.js';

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
  readonly range?: number;
}

type Status = Readonly<Record<string, { readonly role: string }>>;

interface Fault {
  readonly killed?: readonly string[];
  /** The nodes from which the leader is cut off. */
  readonly cutFrom?: readonly string[];
}

/** One start of a node's program. */
interface Program {
  receive?: (from: string, message: unknown) => void;
  serve?: (request: SimulatedRequest, answer: (answer: SimulatedAnswer) => void) => void;
}

const NODE_MODULE = './sharded/node.mjs';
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
/** Each seed picks how long faults last at most, and the share of messages that are lost or held back. */
const MAX_FAULT_MS = [1000, 4000];
const TROUBLED_SHARES = [0, 0.005, 0.02];
const MAX_HOLD_MS = 2500;

export class World {
  readonly history: Transaction[] = [];
  moves = 0;
  readonly #clock = new SimClock();
  readonly #random: Random;
  readonly #options: object;
  readonly #maxFaultMs: number;
  readonly #troubledShare: number;
  readonly #programs = new Map<string, Program>();
  /** The synced content of each file. */
  readonly #disk = new Map<string, string>();
  #isCut: (from: string, to: string) => boolean = () => false;

  constructor(seed: number, bugs: readonly string[], buggy = 'all') {
    this.#random = Random.fromSeed(seed);
    this.#maxFaultMs = this.#random.pick(MAX_FAULT_MS);
    this.#troubledShare = this.#random.pick(TROUBLED_SHARES);
    this.#options = { shards: SHARDS.length, bugs, buggy };
  }

  /** Plays the load, and resolves to the reads of all keys after the faults. */
  async run(): Promise<readonly Transaction[]> {
    for (const node of NODES) this.#start(node);
    const clients = Array.from({ length: CLIENTS }, () => () => this.#transact(this.#randomSteps()));
    await Promise.all([...clients, () => this.#fault(), () => this.#move()].map((act) => this.#duringLoad(act)));
    await this.#clock.sleep(RECOVERY_MS);
    const keys = new Set(this.history.flatMap(({ value }) => value.map(([, key]) => key)));
    const reads = await Promise.all([...keys].map((key) => this.#transact([['r', key, null]])));
    this.#clock.stop();
    return reads;
  }

  get #hasFaults(): boolean {
    return this.#clock.nowMs < LOAD_MS;
  }

  async #duringLoad(act: () => Promise<unknown>): Promise<void> {
    while (this.#hasFaults) {
      await act();
      await this.#clock.sleep(this.#random.int(20));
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

  async #transact(steps: readonly Step[]): Promise<Transaction> {
    const transaction: Transaction = { f: 'txn', value: steps, start: this.#clock.now() };
    this.history.push(transaction);
    const { results, refused } = await this.#post('/transact', steps);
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

  /** Resolves to an empty answer if the call times out. */
  #post<Body = Answer>(path: string, body: unknown, node = this.#runningNode()): Promise<Partial<Body>> {
    return new Promise((resolve) => {
      this.#programs.get(node)?.serve?.({ method: 'POST', path, body }, (answer) => resolve(answer.body as Body));
      this.#clock.after(CALL_MS, () => resolve({}));
    });
  }

  /** Kills the leader of a shard or all its members, or cuts the leader off from the members or from all. */
  async #fault(): Promise<void> {
    await this.#clock.sleep(500 + this.#random.int(700));
    const members = await this.#membersOf(this.#random.pick(SHARDS));
    const [leader = ''] = members;
    const { killed = [], cutFrom = [] } = this.#random.pick<Fault>([
      { killed: [leader] },
      { killed: members },
      { cutFrom: members },
      { cutFrom: NODES },
    ]);
    const crosses = (from: string, to: string): boolean => from === leader && cutFrom.includes(to);
    for (const node of killed) this.#programs.delete(node);
    this.#isCut = (from, to) => crosses(from, to) || crosses(to, from);
    await this.#clock.sleep(this.#random.int(this.#maxFaultMs));
    this.#isCut = () => false;
    for (const node of killed) this.#start(node);
  }

  /** Returns the members of a shard, the leader first. */
  async #membersOf(shard: string): Promise<readonly string[]> {
    const views = await Promise.all(NODES.map((node) => this.#post<Status>('/status', {}, node)));
    const roleOf = (node: string) => views[NODES.indexOf(node)]?.[shard]?.role;
    const members = NODES.filter((node) => roleOf(node) !== undefined);
    return members.toSorted((a, b) => Number(roleOf(b) === 'leader') - Number(roleOf(a) === 'leader'));
  }

  #send(from: string, to: string, message: unknown): void {
    const isTroubled = this.#hasFaults && this.#random.float() < this.#troubledShare;
    const isLost = isTroubled && this.#random.int(4) === 0;
    if (isLost || this.#isCut(from, to)) return;
    const maxDelayMs = isTroubled ? MAX_HOLD_MS : 2;
    this.#clock.after(this.#random.float() * maxDelayMs, () => this.#programs.get(to)?.receive?.(from, message));
  }

  #start(node: string): void {
    const program: Program = {};
    this.#programs.set(node, program);
    const after = (ms: number, run: () => void) =>
      this.#clock.after(ms, () => this.#programs.get(node) === program && run());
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
      send: (to: string, message: unknown) => this.#send(node, to, message),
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
