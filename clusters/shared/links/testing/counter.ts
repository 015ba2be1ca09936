import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { entering, inside, type TestNode } from './netns.js';

/** Requests and replies have fixed lengths. TLS uses a shared key, so that it needs no certificate. */
const COMMON = `
const { address, port, requestBytes, replyBytes, isTls, requests } = JSON.parse(process.argv[1]);
const transport = require(isTls ? 'tls' : 'net');
const psk = Buffer.alloc(16, 1);
const options = { ciphers: 'PSK-AES128-GCM-SHA256', maxVersion: 'TLSv1.2', noDelay: true };
const onEach = (socket, length, handle) => {
  let bytes = 0;
  socket.on('data', (chunk) => {
    for (bytes += chunk.length; bytes >= length; bytes -= length) handle();
  });
};
`;

/** Prints the number of complete requests and of open connections whenever one of them changes. */
const SERVER = `${COMMON}
const state = { count: 0, open: 0 };
const change = (field, by) => console.log(JSON.stringify(Object.assign(state, { [field]: state[field] + by })));
const serve = (socket) => {
  onEach(socket.on('error', () => 0), requestBytes, () => {
    change('count', 1);
    socket.write(Buffer.alloc(replyBytes, 'reply '));
  });
};
transport
  .createServer({ ...options, pskCallback: () => psk }, serve)
  .on('connection', (socket) => (change('open', 1), socket.on('close', () => change('open', -1))))
  .listen(port, () => change('count', 0));
`;

/** Sends one request after another, and connects again whenever its connection breaks. */
const CLIENT = `${COMMON}
const result = { acknowledged: 0, broken: 0 };
const connect = () => {
  const identity = { pskCallback: () => ({ psk, identity: 'test' }), checkServerIdentity: () => undefined };
  const socket = transport.connect({ ...options, host: address, port, ...identity });
  const send = () => socket.write(Buffer.alloc(requestBytes, 'request '));
  socket.on(isTls ? 'secureConnect' : 'connect', send).on('error', () => 0);
  socket.on('close', () => (result.broken++, connect()));
  onEach(socket, replyBytes, () => {
    if (++result.acknowledged < requests) return send();
    console.log(JSON.stringify(result));
    process.exit(0);
  });
};
connect();
`;

export interface CounterOptions {
  readonly address: string;
  readonly port: number;
  readonly requestBytes: number;
  readonly replyBytes: number;
  readonly isTls?: boolean;
}

export interface Counter extends AsyncDisposable {
  /** The number of complete requests that the server has received, and of its open connections. */
  readonly state: () => { readonly count: number; readonly open: number };
  /** Sends requests until that many were acknowledged, and returns how many connections broke meanwhile. */
  readonly increment: (from: TestNode, requests: number) => Promise<number>;
}

/** Starts a server that counts requests. */
export async function counter(node: TestNode, options: CounterOptions): Promise<Counter> {
  const child = spawn('nsenter', [
    ...entering(node.namespace),
    process.execPath,
    '-e',
    SERVER,
    JSON.stringify(options),
  ]);
  const closed = once(child, 'close');
  let latest = '';
  await once(
    createInterface({ input: child.stdout }).on('line', (line) => (latest = line)),
    'line',
  );
  return {
    state: () => JSON.parse(latest) as ReturnType<Counter['state']>,
    increment: async (from, requests) => {
      const output = await inside(from, process.execPath, '-e', CLIENT, JSON.stringify({ ...options, requests }));
      return (JSON.parse(output) as { readonly broken: number }).broken;
    },
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL');
      await closed;
    },
  };
}
