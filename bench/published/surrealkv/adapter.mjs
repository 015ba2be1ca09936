// Tests one tree of SurrealKV. Run ./build VERSION first.
import { fileURLToPath } from 'node:url';
import { failed } from 'faultline';

const SERVER = fileURLToPath(new URL('bin/server', import.meta.url));
// A transaction must fit into the server's memtable of 256 KiB, where each entry also needs room for its links.
const BATCH_BYTES = 128_000;
const LINK_BYTES = 100;

export const name = 'surrealkv';
export const nodes = 1;
export const links = 'packets';
export const valueBytes = 64_000;
// The server answers a write only after its commit has been synced.
export const survivesPower = true;
export const unbearable = {
  'disk/bit-flip': 'SurrealKV does not promise to detect damaged files',
  'disk/truncate': 'SurrealKV does not promise to detect damaged files',
  'disk/lost-directory': 'an embedded store has no other copy',
};
export const handledStatuses = { write: [409], deleteKey: [409], batch: [409] };

export function start(node) {
  const { host, port } = node.listen('client');
  return [SERVER, `${host}:${port}`, node.dataDir];
}

async function ask({ host, port }, method, path, signal, body) {
  const response = await fetch(`http://${host}:${port}/${path}`, { method, signal, body: JSON.stringify(body) });
  const answer = await response.json();
  if (response.status === 409) throw failed('conflict');
  if (!response.ok) throw new Error(`status ${response.status}: ${answer}`);
  return answer;
}

export const read = (db, key, signal) => ask(db, 'GET', `kv/${key}`, signal);

export async function write(db, key, value, signal) {
  await ask(db, 'PUT', `kv/${key}`, signal, value);
}

export async function deleteKey(db, key, signal) {
  await ask(db, 'DELETE', `kv/${key}`, signal);
}

export const scan = (db, from, to, limit, backward, signal) =>
  ask(db, 'POST', 'scan', signal, [from, to, limit, backward]);

export async function batch(db, steps, signal) {
  const changes = steps.map(([, key, value = null]) => [key, value]);
  if (JSON.stringify(changes).length + changes.length * LINK_BYTES > BATCH_BYTES) throw failed('too big');
  await ask(db, 'POST', 'batch', signal, changes);
}
