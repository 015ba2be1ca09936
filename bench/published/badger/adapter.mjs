// This adapter tests Badger behind the server in main.go. Run ./build VERSION first.
import { fileURLToPath } from 'node:url';
import { failed } from 'faultline';

/** @typedef {{ host: string, port: number }} Endpoint */

const SERVER = fileURLToPath(new URL('server', import.meta.url));

export const name = 'badger';
export const nodes = 1;
export const links = 'packets';
// Badger documents that SyncWrites, which the server sets, makes writes survive hard reboots.
export const survivesPower = true;
// Badger accepts values up to ValueLogFileSize. Those above the server's ValueThreshold of 1 KiB go to the value log.
export const valueBytes = 2 ** 20;
// A cas changes nothing if the key is missing (404), its transaction conflicts (409) or the value differs (412).
// Neither does a batch that is too big for the small memtable (413).
export const handledStatuses = { cas: [404, 409, 412], batch: [413] };

/** @param {{ dataDir: string, listen: (port: string) => Endpoint }} node */
export function start(node) {
  const { host, port } = node.listen('client');
  return [SERVER, `-data=${node.dataDir}`, `-listen=${host}:${port}`];
}

/**
 * Sends one request. faultline notices an error status by itself.
 * @type {(db: Endpoint, method: string, key: string, signal: AbortSignal, body?: string) => Promise<Response>}
 */
function ask({ host, port }, method, key, signal, body) {
  return fetch(`http://${host}:${port}/kv/${encodeURIComponent(key)}`, { method, signal, body });
}

/** @type {(db: Endpoint, key: string, signal: AbortSignal) => Promise<string | null>} */
export async function read(db, key, signal) {
  const response = await ask(db, 'GET', key, signal);
  return response.status === 404 ? null : response.text();
}

/** @type {(db: Endpoint, key: string, value: string, signal: AbortSignal) => Promise<void>} */
export async function write(db, key, value, signal) {
  await ask(db, 'PUT', key, signal, value);
}

/** @type {(db: Endpoint, key: string, from: string, to: string, signal: AbortSignal) => Promise<boolean>} */
export async function cas(db, key, from, to, signal) {
  const response = await ask(db, 'POST', key, signal, JSON.stringify({ from, to }));
  if (response.status === 409) throw failed('conflict');
  return response.ok;
}

/** @type {(db: Endpoint, key: string, signal: AbortSignal) => Promise<void>} */
export async function deleteKey(db, key, signal) {
  await ask(db, 'DELETE', key, signal);
}

/** @type {(db: Endpoint, path: string, signal: AbortSignal, body: unknown) => Promise<Response>} */
function post({ host, port }, path, signal, body) {
  return fetch(`http://${host}:${port}/${path}`, { method: 'POST', signal, body: JSON.stringify(body) });
}

/**
 * @type {(db: Endpoint, from: string, to: string, limit: number, backward: boolean, signal: AbortSignal) =>
 *   Promise<unknown>}
 */
export async function scan(db, from, to, limit, backward, signal) {
  const response = await post(db, 'scan', signal, { from, to, limit, backward });
  return response.json();
}

/** @type {(db: Endpoint, steps: string[][], signal: AbortSignal) => Promise<void>} */
export async function batch(db, steps, signal) {
  const response = await post(db, 'batch', signal, steps);
  if (response.status === 413) throw failed('too big');
}

/** @type {(node: Endpoint) => Promise<void>} */
export async function compact({ host, port }) {
  const response = await fetch(`http://${host}:${port}/compact`, { method: 'POST' });
  if (!response.ok) throw new Error(`Flatten failed: ${await response.text()}`);
}
