import { createConnection } from 'node:net';

// Sends one command on a new connection, and returns the strings in the reply. PONG marks its end.
async function send({ host, port }, command, signal) {
  const socket = createConnection({ host, port, signal });
  socket.write(`${command}\r\nPING\r\n`);
  let reply = '';
  for await (const chunk of socket) {
    reply += chunk;
    if (reply.startsWith('-')) break;
    if (reply.endsWith('+PONG\r\n')) return reply.match(/^[^$*+\s].*/gm) ?? [];
  }
  throw new Error(reply || 'the connection was closed');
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
