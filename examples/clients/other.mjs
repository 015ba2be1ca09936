// A faultline client. Replace the two requests with those of your system.
// Keys and values are strings. Do not retry or catch errors: faultline needs to see them.

// The largest value that the system accepts. Values then have many sizes, which fills pages, buffers and files.
// If the system stores nothing but numbers, remove this, and values will be 32-bit integers.
export const valueBytes = 1_000_000;

// Returns the stored value, or null if there is none.
export async function read({ host, port }, key) {
  const response = await fetch(`http://${host}:${port}/kv/${key}`);
  return response.status === 404 ? null : response.text();
}

// Returns once the system has acknowledged the write.
export async function write({ host, port }, key, value) {
  await fetch(`http://${host}:${port}/kv/${key}`, { method: 'PUT', body: String(value) });
}

// With a driver, open a connection here. The other functions then get it as their first argument.
// `env` is the environment of the node's service, including its passwords.
// export const connect = ({ host, port, env }) => driver.connect({ host, port, password: env.PASSWORD });

// For a message broker, replace read and write with one or both of these. See "Testing a broker" in the manual.
// export const queue = { create, enqueue, dequeue, ack, nack, drain };
// export const log = { create, send, poll };

// Optional:
// export async function setup(db) {} // creates tables, once before the load
// export async function cas(db, key, from, to) {} // returns whether the value was `from` and is now `to`
// export async function scan(db, from, to, limit, backward) {} // returns [key, value] for a range of keys, in order
// export async function batch(db, steps) {} // applies steps ['write', key, value] atomically
// export async function remove(db, key) {} // deletes a key after a run with --at or --attach
// export const primary = 'db'; // if only this service ever accepts writes; otherwise, a function that finds it
// export const detectionMs = 10_000; // how long the database needs to notice a lost node
// export const promise = 'monotonic-reads'; // if reads at the others may lag behind
