/** The optional operations of a key-value store, as its client gets them. */

/** The operation that deletes a whole key. A client file's `remove` only tidies up, and promises nothing. */
export const DELETE_KEY = 'deleteKey';
export const SCAN = 'scan';
export const BATCH = 'batch';

/** Asks for up to `limit` pairs of a key and its value, for the keys from `from` to before `to`. */
export interface ScanRange {
  readonly from: string;
  readonly to: string;
  readonly limit: number;
  /** Whether the scan begins at the last key. */
  readonly backward: boolean;
}

/** One change of an atomic batch. No key occurs twice in a batch. */
export type BatchStep<Value = number> =
  | readonly [f: 'write', key: string, value: Value]
  | readonly [f: typeof DELETE_KEY, key: string];
