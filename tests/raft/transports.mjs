// Two ways to carry messages between nodes. Each returns `send(peer, message, timeoutMs)`, and passes what arrives to
// `receive(message, reply)`. Both may lose a message, and neither repeats one.
import { Agent, createServer as createHttpServer, request } from 'node:http';
import { connect, createServer } from 'node:net';
import { clearTimeout, setTimeout } from 'node:timers';

const REDIAL_MS = 50;
const MOST_QUEUED_BYTES = 1 << 20;
const ignore = () => {};

/** Calls `use` with the JSON body of a request or response, if all of it arrives. */
export function readJson(stream, use) {
  let text = '';
  stream.on('error', ignore);
  stream.on('data', (chunk) => (text += chunk));
  stream.on('end', () => use(text === '' ? undefined : JSON.parse(text)));
}

/** One-way messages over a persistent connection to each peer. A reply is a message like any other. */
export function tcp(listen, peers, receive) {
  const sockets = new Map();
  const dial = (peer) => {
    const socket = connect({ ...peers[peer], noDelay: true }).on('error', ignore);
    socket.on('close', () => setTimeout(() => sockets.delete(peer), REDIAL_MS)).resume();
    return sockets.set(peer, socket).get(peer);
  };
  const send = (peer, message) => {
    const socket = sockets.get(peer) ?? dial(peer);
    if (socket.writable && socket.writableLength < MOST_QUEUED_BYTES) socket.write(`${JSON.stringify(message)}\n`);
  };
  createServer((socket) => {
    let rest = '';
    socket.on('error', ignore).on('data', (chunk) => {
      const lines = (rest + chunk).split('\n');
      rest = lines.pop();
      for (const message of lines.map((line) => JSON.parse(line)))
        receive(message, (reply) => reply && send(message.from, reply));
    });
  }).listen(listen);
  return send;
}

/** A request for each message, with the reply as its response. A request that takes too long is abandoned. */
export function http(listen, peers, receive) {
  const agent = new Agent({ keepAlive: true });
  createHttpServer((incoming, response) =>
    readJson(incoming, (message) => receive(message, (reply) => response.end(JSON.stringify(reply)))),
  ).listen(listen);
  return (peer, message, timeoutMs) => {
    const call = request({ ...peers[peer], method: 'POST', agent }, (response) =>
      readJson(response, (reply) => reply && receive(reply, ignore)),
    );
    const timer = setTimeout(() => call.destroy(), timeoutMs);
    call.on('error', ignore).on('close', () => clearTimeout(timer));
    call.end(JSON.stringify(message));
  };
}
