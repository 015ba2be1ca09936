/**
 * Beside its usual keys, a workload may use doomed ones. Each is written once, deleted a few seconds later, and from
 * then on only read. They have a checker of their own, so the models of sets and lists need not know deletes.
 */
import type { Key } from './op.js';

/** The kinds of finding for a key that exists again after its delete, and for one that only took a while to go. */
export const KEY_CAME_BACK = 'resurrected-key';
export const LATE_DELETE = 'late-delete';

/** The values of doomed keys begin here, so that they differ from those of the usual keys. */
export const FIRST_DOOMED_VALUE = 1_000_000_000;

const DOOMED = /^del\d+$/;

export function doomedKey(number: number): Key {
  return `del${number}`;
}

export function isDoomed(key: Key | undefined): boolean {
  return typeof key === 'string' && DOOMED.test(key);
}

/** Whether a read of a register, a set or a list found no key. */
export function isNoKey(result: unknown): boolean {
  return Array.isArray(result) ? result.length === 0 : (result ?? null) === null;
}
