import type { ProcessId } from '../../../src/history/op.js';
import type { ForeignEvent } from './foreign-event.js';
import type { Operations } from './operations.js';

/** Takes the records of a file that is only a part of a history. Its reader neither pairs nor orders them. */
export interface Collector {
  add(event: ForeignEvent): void;
  /** The name of the operation that a process has open, perhaps since an earlier file. */
  openCallOf(process: ProcessId): string | undefined;
  /** Takes the whole operations at the end of the file. */
  addOperations(operations: Operations): void;
}
