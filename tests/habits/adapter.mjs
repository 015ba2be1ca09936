// The first node keeps the data, and any other forwards to it. SESSION_MS is the length of its sessions.
import { join } from 'node:path';

export const peerPorts = ['client'];
export const failover = false;

export function start(node) {
  const server = [process.execPath, join(import.meta.dirname, 'server.mjs')];
  const argv = [...server, node.listen('client').port, node.dataDir, process.env.SESSION_MS ?? 0];
  if (node.name === 'n1') return argv;
  const { host, port } = node.peer('n1', 'client');
  return [...argv, `${host}:${port}`];
}

export async function read({ host, port }, key, signal) {
  return await (await fetch(`http://${host}:${port}/${key}`, { signal })).json();
}

export async function write({ host, port }, key, value, signal) {
  await (await fetch(`http://${host}:${port}/${key}`, { method: 'PUT', body: JSON.stringify(value), signal })).text();
}
