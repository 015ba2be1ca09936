// Tests a keyspace of fjall 2 with two partitions. Run ./build VERSION first.
import { fileURLToPath } from 'node:url';

const SERVER = fileURLToPath(new URL('bin/server', import.meta.url));

export const name = 'fjall-2';
export const nodes = 1;
export const links = 'packets';
export const valueBytes = 1_000_000;
// The server answers a write only after its commit has been synced.
export const survivesPower = true;
export const unbearable = {
  'disk/bit-flip': 'fjall does not promise to detect damaged files',
  'disk/truncate': 'fjall does not promise to detect damaged files',
  'disk/lost-directory': 'an embedded store has no other copy',
};
// Each of the two partitions flushes its memtable after about 100 writes.
export const compactsAfter = 200;

export function start(node) {
  const { host, port } = node.listen('client');
  return [SERVER, `${host}:${port}`, node.dataDir];
}

async function ask({ host, port }, method, path, signal, body) {
  const response = await fetch(`http://${host}:${port}/${path}`, { method, signal, body: JSON.stringify(body) });
  const answer = await response.json();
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
  await ask(db, 'POST', 'batch', signal, changes);
}
