import {
  aftermathOf,
  callOff,
  FaultlineError,
  keyOfPoint,
  nameFailure,
  SPARED,
  waitUntil,
  type CrashPoint,
  type FaultValue,
  type FilePoint,
  type Node,
  type Trap,
} from '../../src/internal.js';
import { Downing, type DowningStart } from '../shared/downing.js';
import { comebackOf, endWords, killForSure } from '../shared/node-fault.js';

/** How long a node runs on after the error, unless it exits or its round decides. A start gets further time to end. */
const RUN_ON_MS = 800;
const START_MS = 3000;
/** How long the fault waits for an operation that it can fail. */
const PATIENCE_MS = 1000;
/** How long it waits for a file that grows to need a new page. */
const PAGE_PATIENCE_MS = 8000;
const POLL_MS = 20;

export interface FileErrorStart extends DowningStart {
  /** Whether the pages of a failed sync leave the page cache while the node is down. */
  readonly evicts?: boolean | undefined;
  /** How the node is stopped, unless the point says that. */
  readonly stopsBy?: CrashPoint['stopsBy'];
}

type Choice = Partial<Pick<Trap, 'only' | 'except'>>;

/** By node, the points at which faults without a round have failed an operation. */
const FAILED = new WeakMap<Node, readonly FilePoint[]>();

/** Lets one file operation of a node fail. The node runs on for a moment, and is then stopped until the fault ends. */
export class FileErrorFault extends Downing<FileErrorStart> {
  protected readonly way = { name: 'disk', past: 'killed' } as const;
  #details: object = {};

  override async begin(signal: AbortSignal): Promise<FaultValue> {
    const value = await super.begin(signal);
    return { ...value, ...this.#details };
  }

  protected async down(node: Node, signal: AbortSignal): Promise<string> {
    const point = await this.#fail(node, signal);
    if (point === undefined) throw new FaultlineError(SPARED, 'it did not change a file in time');
    await this.#runOn(node, point, signal);
    const ownEnd = await node.lastEnd();
    if (point.stopsBy === 'shutdown') await node.signal('SIGTERM');
    await killForSure(node);
    // A program may sync its files as it shuts down, without relying on that for anything it has acknowledged.
    const evicts = this.start.evicts === true && point.stopsBy !== 'shutdown';
    const evicted = await node.disk.cache?.endError?.(evicts);
    this.#details = { point, hasExited: ownEnd !== undefined, ...(evicted !== undefined && { evicted }) };
    const stop = point.stopsBy === 'shutdown' ? 'shut down' : 'killed';
    return `${nameFailure(point)}; ${ownEnd === undefined ? `ran on, and was ${stop}` : `ended (${endWords(ownEnd)})`}`;
  }

  /** Returns the point whose operation has failed. A round is holding the program at its point already. */
  async #fail(node: Node, signal: AbortSignal): Promise<CrashPoint | undefined> {
    const { point, stopsBy = 'kill' } = this.start;
    if (point !== undefined) {
      if (await this.#failHeld(node)) return point;
      // A signal to the program may have ended the hold.
      const again = await this.#failNext(node, { only: [point] }, signal);
      return again === undefined ? undefined : point;
    }
    const except = FAILED.get(node) ?? [];
    // A round of points waits for that page by itself, in a burst.
    const patienceMs = this.start.isWatched !== true && owesPage(except) ? PAGE_PATIENCE_MS : PATIENCE_MS;
    let failed = await this.#failNext(node, { except }, signal, patienceMs);
    failed ??= await this.#failNext(node, {}, signal);
    if (failed === undefined) return undefined;
    const startsOver = except.some((earlier) => keyOfPoint(earlier) === keyOfPoint(failed));
    FAILED.set(node, startsOver ? [failed] : [...except, failed]);
    return { ...failed, phase: 'serving', stopsBy };
  }

  async #failNext(
    node: Node,
    choice: Choice,
    signal: AbortSignal,
    timeoutMs = PATIENCE_MS,
  ): Promise<FilePoint | undefined> {
    const { cache } = node.disk;
    const wait = { clock: this.run.clock, timeoutMs, intervalMs: POLL_MS, signal };
    const heldPoint = async (): Promise<FilePoint | undefined> => (await cache?.checkTrap?.())?.held;
    try {
      await cache?.setTrap?.({ except: [], ...choice, hasSyncs: true, takesEmpty: true, fails: true });
      const held = await waitUntil('a file operation', heldPoint, wait).catch(() => undefined);
      return held !== undefined && (await this.#failHeld(node)) ? held : undefined;
    } finally {
      await cache?.setTrap?.();
    }
  }

  /** Fails the operation at which the program is held, if there is one. Only from then on may the program exit. */
  async #failHeld(node: Node): Promise<boolean> {
    this.run.keepWrites?.();
    node.expectEnd(true);
    const hasFailed = (await node.disk.cache?.failHeld?.()) === true;
    if (!hasFailed) node.expectEnd(false);
    return hasFailed;
  }

  async #runOn(node: Node, { phase }: CrashPoint, signal: AbortSignal): Promise<void> {
    const { run } = this;
    if (phase !== 'serving') await comebackOf(run, node, signal, START_MS);
    const over = new AbortController();
    const waiting = AbortSignal.any([signal, over.signal]);
    const awaitExit = async (): Promise<void> => {
      while ((await node.lastEnd()) === undefined) await run.clock.sleep(POLL_MS, waiting);
    };
    const hasHadTime = aftermathOf(run)?.(waiting) ?? run.clock.sleep(RUN_ON_MS, waiting);
    await Promise.race([awaitExit(), hasHadTime]).catch(() => undefined);
    callOff(over);
  }
}

/** Whether a short append to some file has failed, but none at the end of a page, which can tear a record. */
export function owesPage(failed: readonly FilePoint[]): boolean {
  const appends = failed.filter(({ step, error, isLong }) => step === 'write' && error === 'ENOSPC' && isLong !== true);
  return appends.some(({ path }) => !appends.some((other) => other.path === path && other.addsPage === true));
}
