// Tests one database of RocksDB through its Java binding. Run ./build VERSION first.
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const BUILT = fileURLToPath(new URL('target', import.meta.url));

export const name = 'rocksdb';
export const nodes = 1;
export const links = 'packets';
export const valueBytes = 1_000_000;
// The server answers a write only after its log has been synced.
export const survivesPower = true;
export const unbearable = {
  'disk/bit-flip': 'by default, RocksDB recovers a damaged log only up to the damage',
  'disk/truncate': 'by default, RocksDB recovers a damaged log only up to the damage',
  'disk/lost-directory': 'an embedded store has no other copy',
};

export function start(node) {
  const { host, port } = node.listen('client');
  const classPath = [join(BUILT, 'classes'), join(BUILT, 'rocksdb.jar')].join(delimiter);
  const native = ['--enable-native-access=ALL-UNNAMED', `-Djava.library.path=${BUILT}`];
  // The work is done in native code, so the JVM's optimizing compiler would only slow down each start.
  const java = ['java', '-XX:TieredStopAtLevel=1', ...native, '-cp', classPath];
  return [...java, 'Server', host, String(port), join(node.dataDir, 'db')];
}

/** Returns the lines of the server's answer. */
async function ask({ host, port }, operation, words, signal) {
  const body = words.map((word) => `${word}\n`).join('');
  const response = await fetch(`http://${host}:${port}/${operation}`, { method: 'POST', body, signal });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
  return text.split('\n').slice(0, -1);
}

export async function read(db, key, signal) {
  const [value] = await ask(db, 'read', [key], signal);
  return value ?? null;
}

export async function write(db, key, value, signal) {
  await ask(db, 'write', [key, value], signal);
}

export async function deleteKey(db, key, signal) {
  await ask(db, 'delete', [key], signal);
}

export async function scan(db, from, to, limit, backward, signal) {
  const lines = await ask(db, 'scan', [from, to, limit, backward], signal);
  return lines.map((line) => line.split('\t'));
}

export async function batch(db, steps, signal) {
  const lines = steps.map(([, ...change]) => change.join('\t'));
  await ask(db, 'batch', lines, signal);
}

export async function compact(node, signal) {
  await ask(node, 'compact', [], signal);
}
