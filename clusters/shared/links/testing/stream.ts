import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { expect } from 'vitest';
import { entering, type TestNode } from './netns.js';

/**
 * One end of a TCP connection, with Nagle's algorithm, or of a UDP exchange. Each input line is a number of bytes to
 * send, or `end`. It prints `ready`, `open`, the size of what arrives, and how the connection ends.
 */
const END = `
const [kind, port, address] = process.argv.slice(1);
const net = require('net');
let socket;
const adopt = (opened) => {
  socket = opened.on('data', (chunk) => console.log(chunk.length));
  socket.on('end', () => console.log('end')).on('error', () => console.log('broken'));
};
if (kind === 'udp') {
  const udp = require('dgram').createSocket('udp4').on('message', (bytes) => console.log(bytes.length));
  socket = { write: (bytes) => udp.send(bytes, Number(port), address) };
  udp.bind(Number(port), () => console.log('ready'));
} else if (kind === 'listen') {
  net.createServer((opened) => (adopt(opened), console.log('open'))).listen(Number(port), () => console.log('ready'));
} else {
  adopt(net.connect(Number(port), address, () => console.log('open')));
  console.log('ready');
}
require('readline')
  .createInterface({ input: process.stdin })
  .on('line', (line) => (line === 'end' ? socket.end() : socket.write(Buffer.alloc(Number(line)))));
`;

export interface StreamEnd extends AsyncDisposable {
  /** The sizes of the chunks or datagrams that have arrived. */
  readonly sizes: readonly number[];
  /** `open`, then `end` or `broken`. */
  readonly events: readonly string[];
  readonly bytes: () => number;
  readonly send: (what: number | 'end') => void;
}

/** Starts a program on a node that sends only when it is asked to. */
export async function streamEnd(
  node: TestNode,
  kind: 'listen' | 'connect' | 'udp',
  port: number,
  address = '',
): Promise<StreamEnd> {
  const child = spawn('nsenter', [...entering(node.namespace), process.execPath, '-e', END, kind, `${port}`, address]);
  const closed = once(child, 'close');
  const sizes: number[] = [];
  const events: string[] = [];
  const lines = createInterface({ input: child.stdout }).on('line', (line) => {
    if (/^\d+$/.test(line)) sizes.push(Number(line));
    else if (line !== 'ready') events.push(line);
  });
  await once(lines, 'line');
  return {
    sizes,
    events,
    bytes: () => sizes.reduce((sum, size) => sum + size, 0),
    send: (what) => void child.stdin.write(`${what}\n`),
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL');
      await closed;
    },
  };
}

/** Opens a connection between two nodes. */
export async function tcpConnection(from: TestNode, to: TestNode, port: number, address = to.address) {
  const server = await streamEnd(to, 'listen', port);
  const client = await streamEnd(from, 'connect', port, address);
  await expect.poll(() => [...client.events, ...server.events]).toEqual(['open', 'open']);
  const close = async () => void (await Promise.all([client, server].map((end) => end[Symbol.asyncDispose]())));
  return { client, server, [Symbol.asyncDispose]: close };
}
