import { messageOf } from '../../src/errors.js';
import { hasLocalProcesses } from '../registry/cluster-facts.js';
import { isFileError } from '../../src/history/file-errors.js';
import { diskError, isFull, noRoom, ranOut } from '../shared/full-disk.js';
import type { LogFile } from '../store/node-logs.js';
import type { StoredPlan, StoredResults } from '../store/schema.js';
import { clusterNeeds, type RunParts } from './record/provision.js';

const LOOK_MS = 100;

/**
 * Ends a run when its folder cannot be written. Such a run gets no verdict: the nodes may share that disk, and would be
 * judged for a fault that nobody planned.
 */
export class DiskWatch implements Disposable {
  /** Aborts with the command's signal, or when the disk fails. */
  readonly signal: AbortSignal;
  readonly #abort = new AbortController();
  readonly #plan: StoredPlan;
  readonly #parts: RunParts;
  readonly #dir: string;
  readonly #nodesDir: string;
  readonly #outer: AbortSignal;
  readonly #timer: NodeJS.Timeout | undefined;
  #failure: Error | undefined;

  /** `dir` gets the history, and `nodesDir` the nodes' files. They may be on different disks. */
  constructor(plan: StoredPlan, parts: RunParts, dir: string, signal: AbortSignal, nodesDir = dir) {
    this.#plan = plan;
    this.#parts = parts;
    this.#dir = dir;
    this.#nodesDir = nodesDir;
    this.#outer = signal;
    this.signal = AbortSignal.any([signal, this.#abort.signal]);
    // Real nodes write on their own, and may free the space again when they fail.
    if (parts.provider.virtual === undefined) this.#timer = setInterval(() => this.#look(), LOOK_MS).unref();
  }

  /** Wraps a write so that it never throws. It may be called from a timer, a node's program or the clean-up. */
  guard<Args extends unknown[]>(write: (...args: Args) => void): (...args: Args) => void {
    return (...args) => {
      try {
        write(...args);
      } catch (error) {
        this.#fail(diskError(error, this.#dir) ?? (error as Error));
      }
    };
  }

  /** Call it when the recording has ended. Throws if the disk has failed. */
  confirm(): void {
    if (this.#timer !== undefined) this.#look();
    const failure = this.#failure ?? diskError(this.#outer.reason, this.#dir);
    if (failure !== undefined) throw failure;
    clearInterval(this.#timer);
  }

  /** Throws if a node reports a full disk that may have decided the results, unless it was measured to have room. */
  async confirmResults(
    { verdict, nodes, faults }: StoredResults,
    logs: () => Promise<readonly LogFile[]>,
    roomyNodes: readonly string[] = [],
  ): Promise<void> {
    if (verdict === 'valid' && nodes.every(({ unexpectedExits }) => unexpectedExits.length === 0)) return;
    if (!this.#trustsNodes()) return;
    const disbelieved = [...roomyNodes, ...faults.filter(isFileError).flatMap(({ targets }) => targets)];
    for (const { node, lines } of await logs()) {
      if (node === undefined || disbelieved.includes(node)) continue;
      const failure = ranOut(node, lines);
      if (failure !== undefined) throw failure;
    }
  }

  /** Returns the disk's failure if it is the likely cause of an error, and otherwise the error. */
  blame(error: unknown): unknown {
    const named = this.#failure ?? diskError(error, this.#dir) ?? diskError(this.#outer.reason, this.#dir);
    const isUnmeasured = !hasLocalProcesses(this.#plan.cluster) && this.#trustsNodes();
    const reported = isUnmeasured ? ranOut('a node', messageOf(error).split('\n')) : undefined;
    return named ?? this.#noRoom() ?? reported ?? error;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  /** Whether a node's report of a full disk is certain not to come from an injected fault. */
  #trustsNodes(): boolean {
    const { nemeses } = this.#parts;
    // A plug-in may fill a disk without the cluster's help.
    const mayFill = nemeses.some(({ name }) => name !== 'disk' && /disk|fill|full|space|quota/i.test(name));
    return this.#timer !== undefined && !mayFill && !clusterNeeds(this.#plan, this.#parts).includes('full-disk');
  }

  #look(): void {
    const failure = this.#noRoom();
    if (failure !== undefined) this.#fail(failure);
  }

  #noRoom(): Error | undefined {
    const full = [this.#dir, this.#nodesDir].find(isFull);
    return full === undefined ? undefined : noRoom(full);
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    // The event that is being recorded must be complete first.
    queueMicrotask(() => this.#abort.abort(this.#failure));
  }
}
