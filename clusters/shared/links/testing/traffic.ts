import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { within } from '../../../../src/internal.js';
import type { ProbeResult } from '../../helpers/agent-requests.js';
import { entering, inside, type TestNetwork, type TestNode } from './netns.js';

/** The result of connecting to a peer and sending it some bytes. */
export interface Dialled {
  /** `echoed`, a code such as `ECONNREFUSED`, or `silence`. */
  readonly end: string;
  readonly ms: number;
}

type ProbeOptions = Partial<Record<'count' | 'gapMs' | 'settleMs' | 'awaited', number>>;

const DIAL = `
const [address, port, bytes, patience] = process.argv.slice(1);
const began = performance.now();
const over = (end) => { console.log(JSON.stringify({ end, ms: performance.now() - began })); process.exit(0); };
const socket = require('net').connect(Number(port), address, () => socket.write(Buffer.alloc(Number(bytes), 7)));
let left = Number(bytes);
socket.on('data', (chunk) => {
    if (chunk.some((byte) => byte !== 7)) over('damaged');
    left -= chunk.length;
    if (left === 0) over('echoed');
  });
socket.on('error', (error) => over(error.code));
setTimeout(over, Number(patience), 'silence');
`;

const ECHO =
  `require('net').createServer((socket) => socket.on('error', () => 0).pipe(socket)).listen(Number(process.argv[1]), ` +
  `() => console.log('listening'))`;

/** Starts an echo server on a node. It exits with the network. */
export async function echo(node: TestNode, port: number): Promise<void> {
  const child = spawn('nsenter', [...entering(node.namespace), process.execPath, '-e', ECHO, String(port)], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  await new Promise<void>((resolve, reject) =>
    child.stdout.once('data', () => resolve()).once('close', () => reject(new Error('no echo'))),
  );
}

/** Connects from one node to another and waits for the echo. To expect silence, pass a short `patienceMs`. */
export async function dial(
  from: TestNode,
  to: TestNode,
  port: number,
  { bytes = 100, patienceMs = 100_000, address = to.address } = {},
): Promise<Dialled> {
  return JSON.parse(
    await inside(from, process.execPath, '-e', DIAL, address, String(port), String(bytes), String(patienceMs)),
  ) as Dialled;
}

/** Sends datagrams over a link and returns the result once `awaited` of them have arrived, and no more follow. */
export async function probe(
  network: TestNetwork,
  from: string,
  to: string,
  { count = 20, gapMs = 1, settleMs = 80, awaited = count }: ProbeOptions = {},
): Promise<ProbeResult> {
  const nonce = randomUUID();
  const { address, agent } = network.node(to);
  await network.node(from).agent.probeSend({ to: [{ name: to, address }], nonce, count, gapMs });
  const nothing: ProbeResult = { from, received: 0, duplicates: 0, reordered: 0, meanMs: null, maxMs: null };
  const limit = within(60_000);
  for (let before = ''; ;) {
    const now = (await agent.probeResult({ nonce })).find((result) => result.from === from) ?? nothing;
    // Lost packets cannot be awaited, so wait until nothing has changed for longer than the link's delay.
    if (JSON.stringify(now) === before && (now.received >= awaited || limit.aborted)) return now;
    before = JSON.stringify(now);
    await sleep(settleMs);
  }
}

/**
 * Sends a sample in several parts. A receiver that stalls has room for a few hundred datagrams only. A stall also adds
 * to the delay of one part, so upper bounds apply to the quickest.
 */
export async function probeInParts(parts: number, ...args: Parameters<typeof probe>) {
  const all: ProbeResult[] = [];
  while (all.length < parts) all.push(await probe(...args));
  const each = (figure: Exclude<keyof ProbeResult, 'from'>): number[] => all.map((part) => part[figure] ?? NaN);
  return {
    sum: (figure: Parameters<typeof each>[0]) => each(figure).reduce((a, b) => a + b),
    least: (figure: Parameters<typeof each>[0]) => Math.min(...each(figure)),
  };
}

const SEND = `
const socket = require('dgram').createSocket('udp4');
socket.send('x', 9000, process.argv[1], () => socket.close());
`;

/** Sends one datagram to a port that nobody declared. */
export async function datagram(from: TestNode, to: TestNode): Promise<void> {
  await inside(from, process.execPath, '-e', SEND, to.address);
}

const CHAT = `
const socket = require('net').connect(7001, process.argv[1], () => setInterval(() => socket.write('x'), 10));
socket.on('data', () => console.log('echo')).on('error', () => 0).on('close', () => process.exit(1));
`;

/** Opens a connection to a peer's echo server on port 7001 and keeps it busy. */
export async function chat(
  from: TestNode,
  to: TestNode,
): Promise<AsyncDisposable & { readonly echoes: () => number; readonly isBroken: () => boolean }> {
  const child = spawn('nsenter', [...entering(from.namespace), process.execPath, '-e', CHAT, to.address]);
  const closed = once(child, 'close');
  let echoes = 0;
  await once(
    child.stdout.on('data', () => echoes++),
    'data',
  );
  return {
    echoes: () => echoes,
    isBroken: () => child.exitCode !== null,
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL');
      await closed;
    },
  };
}
