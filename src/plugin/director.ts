import type { OpDraft } from '../generator/types.js';
import type { Key, Op, Operation } from '../history/op.js';

/** Lets a workload make calls from ordinary asynchronous code, where a generator would be awkward. */
export interface Director {
  /** The history, which grows as the calls are recorded. After a long run, it takes gigabytes. */
  readonly events: readonly Op[];
  /** The events of the nemeses, the monitor and the runner. They grow too. */
  readonly notes: readonly Op[];
  /** The keys so far, in order of first use. */
  keys(): readonly Key[];
  /** The operations so far on each of these keys. Keys that are in order of first use keep their order. */
  operationsOn(keys: readonly Key[]): Iterable<readonly Operation[]>;
  /** Aborts if the run ends first. */
  readonly signal: AbortSignal;
  /** Makes a call as soon as this client is free, and resolves when it has ended. Rejects if the signal aborts. */
  call(client: number, call: Pick<OpDraft, 'f' | 'key' | 'value' | 'pauseMs'>): Promise<Operation>;
  /** Adds a note of the runner to the history. */
  note(f: string, value: unknown): void;
}
