import type { OpDraft } from '../generator/types.js';
import type { Op, Operation } from '../history/op.js';

/** Lets a workload make calls from ordinary asynchronous code, where a generator would be awkward. */
export interface Director {
  /** The history, which grows as the calls are recorded. */
  readonly events: readonly Op[];
  /** Aborts if the run ends first. */
  readonly signal: AbortSignal;
  /** Makes a call as soon as this client is free, and resolves when it has ended. Rejects if the signal aborts. */
  call(client: number, call: Pick<OpDraft, 'f' | 'key' | 'value' | 'pauseMs'>): Promise<Operation>;
  /** Adds a note of the runner to the history. */
  note(f: string, value: unknown): void;
}
