// This client tests single statements on a table of H2 with a text primary key, with MULTI_THREADED.
// Each statement is atomic and sees all earlier commits, so faultline's default of linearizability applies.
import { call, serverCommand } from './h2.mjs';

export const name = 'h2';
export const links = 'packets';

// The server runs CHECKPOINT SYNC before each answer.
export const survivesPower = true;
export const valueBytes = 1_000_000;

// The lock timeout must be shorter than faultline's timeout for a call.
export const start = (node) => serverCommand(node, ['MULTI_THREADED=TRUE', 'LOCK_TIMEOUT=250']);

export async function read(db, key, signal) {
  const [value] = await call(db, 'read', [key], signal);
  return value ?? null;
}

export async function write(db, key, value, signal) {
  await call(db, 'write', [key, value], signal);
}

export async function cas(db, key, from, to, signal) {
  const [swapped] = await call(db, 'cas', [key, from, to], signal);
  return swapped === 'true';
}

export async function deleteKey(db, key, signal) {
  await call(db, 'delete', [key], signal);
}
