import { createConnection } from 'node:net';
import { text } from 'node:stream/consumers';

// Sends one command on a new connection, and returns the strings in the reply.
async function send({ host, port }, command, signal) {
  const socket = createConnection({ host, port, signal });
  socket.write(`${command}\r\nQUIT\r\n`);
  const lines = (await text(socket)).trim().split('\r\n');
  if (lines.pop() !== '+OK' || !/^[+:$*]/.test(lines[0])) throw new Error(lines[0] ?? 'connection closed');
  return lines.filter((line) => !/^[$*]/.test(line));
}

export const read = async (node, key, signal) => (await send(node, `GET ${key}`, signal))[0];
export const write = (node, key, value, signal) => send(node, `SET ${key} ${value}`, signal);
export const remove = (node, key, signal) => send(node, `DEL ${key}`, signal);

// The first sentinel that answers names the primary.
export async function primary(nodes) {
  const ask = (node) => send(node, 'SENTINEL get-master-addr-by-name mymaster', AbortSignal.timeout(1000));
  const [host] = await Promise.any(nodes.filter(({ service }) => service === 'sentinel').map(ask));
  return host;
}
