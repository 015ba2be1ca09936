// A client file says how to read and write. This one also says how to start a node, so it needs nothing else:
//   npx faultline test --client examples/adapter/kv-client.mjs --time 10s
import { fileURLToPath } from 'node:url';

const SERVER = fileURLToPath(new URL('kv-server.mjs', import.meta.url));
// The node's copy of the server.
const program = (node) => `${node.dataDir}/.server.mjs`;

export const name = 'kv';
export const nodes = 1;
// Each local node gets its own address where the machine allows it. It has no internet access there.
export const links = 'packets';
// The largest value that the system accepts. Values are then text of many sizes, which fills pages, buffers and files.
// Remove this only if the system stores nothing but numbers.
export const valueBytes = 1_000_000;

// A container cannot see this machine's files, so each node gets a copy.
export const install = (node) => node.upload(SERVER, program(node));

// Returns the command line of a program that stays in the foreground.
export function start(node) {
  const { host, port } = node.listen('client');
  return ['node', program(node), port, host, node.dataDir];
}

// Do not retry or catch errors: faultline needs to see them. It notices an HTTP error status by itself.
function ask({ host, port }, method, key, signal, body) {
  return fetch(`http://${host}:${port}/${key}`, { method, signal, body: JSON.stringify(body) });
}

// Returns the stored value, or null if there is none.
export async function read(db, key, signal) {
  const response = await ask(db, 'GET', key, signal);
  return response.json();
}

// Returns once the system has acknowledged the write.
export async function write(db, key, value, signal) {
  await ask(db, 'PUT', key, signal, { value });
}

// Returns whether the value was `from` and is now `to`. It is optional.
export async function cas(db, key, from, to, signal) {
  const response = await ask(db, 'POST', key, signal, { from, value: to });
  return response.ok;
}

// The next three are optional too. With them, the load reaches much more of a storage engine.
export async function deleteKey(db, key, signal) {
  await ask(db, 'DELETE', key, signal);
}

// Returns up to `limit` pairs [key, value] of the keys from `from` to before `to`. If `backward`, the last comes first.
export async function scan(db, from, to, limit, backward, signal) {
  const response = await ask(db, 'POST', 'scan', signal, { from, to, limit, backward });
  return response.json();
}

// Applies all steps or none. Each is ['write', key, value] or ['deleteKey', key].
export async function batch(db, steps, signal) {
  const changes = steps.map(([f, key, value]) => [key, f === 'write' ? value : null]);
  await ask(db, 'POST', 'batch', signal, changes);
}

// Returns the node's own role and term. With several nodes, faults then aim at the leader, and runs end sooner.
// Remove it if your system has no leader.
export async function status({ host, port }, signal) {
  const response = await fetch(`http://${host}:${port}/status`, { signal });
  const { role, term } = await response.json();
  return { role, term };
}

// With a driver, open a connection here. The other functions then get it as `db`, instead of { host, port }.
// export const connect = ({ host, port }) => driver.connect({ host, port });

// If your system syncs each write before it answers, as this server does, let default runs also cut the power.
// export const survivesPower = true;

// Name the faults that your system is not designed to survive, each with the reason. No run gets them.
// export const unbearable = { partition: 'both sides go on taking writes' };

// An answer that is always wrong counts as a mistake in this file. Once the file works, blame the server instead.
// export const trustClient = true;
