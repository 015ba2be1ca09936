import type { ForeignEvent } from './foreign-event.js';
import type { Operations } from './operations.js';

/** Takes the records of a file that is only a part of a history. Its reader neither pairs nor orders them. */
export interface Collector {
  add(event: ForeignEvent): void;
  /** Takes the whole operations at the end of the file. */
  addOperations(operations: Operations): void;
}
