// This client tests H2's transactions, some of which have locking reads, with MVCC and MULTI_THREADED.
import { call, serverCommand } from './h2.mjs';

export const name = 'h2';
export const links = 'packets';

// H2 runs at READ COMMITTED, and a row that was read FOR UPDATE cannot change until the transaction ends.
export const promise = { 'list-append': 'cursor-stability' };

// The server runs CHECKPOINT SYNC before each answer.
export const survivesPower = true;
export const valueBytes = 1_000_000;
export const extraSteps = ['pause'];
export const handledStatuses = { txn: [409] };

// The lock timeout must be shorter than faultline's timeout for a call.
export const start = (node) => serverCommand(node, ['MVCC=TRUE', 'MULTI_THREADED=TRUE', 'LOCK_TIMEOUT=250']);

export async function txn(db, steps, signal) {
  const updatedKeys = new Set(steps.filter(([action]) => action === 'append').map(([, key]) => key));
  const words = steps.flatMap((step) => toWords(step, updatedKeys));
  const reads = await call(db, 'txn', words, signal);
  if (reads === false) return false;
  return reads.map(toList);
}

/** Translates a step for the server. A read takes a lock if its transaction also updates that row. */
function toWords([action, key, value], updatedKeys) {
  if (action === 'pause') return ['pause', '', Math.round(value)];
  if (action === 'append') return ['append', key, `${encodeURIComponent(value)},`];
  if (updatedKeys.has(key)) return ['r-for-update', key, ''];
  return ['r', key, ''];
}

/** Splits the content of a row, in which each element ends with a comma. */
function toList(content) {
  return content.split(',').slice(0, -1).map(decodeURIComponent);
}
