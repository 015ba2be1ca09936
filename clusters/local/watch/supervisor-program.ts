/**
 * The thread that reports each suspended call of the nodes, and lets it go on. It does nothing else, so a busy main
 * thread never delays a node. Any message to it ends it.
 */
import { parentPort, receiveMessageOnPort, workerData, type MessagePort } from 'node:worker_threads';
import { libc } from '../../../src/internal.js';
import { actOf } from './acts.js';
import { answerQuickly, resumeCall, takeCall, type SuspendedCall } from './filter.js';
import type { Channel, Report } from './messages.js';
import { takeRouted } from './router.js';

/** Where the calls of a program arrive. */
interface Source {
  readonly node: string;
  readonly isRouter: boolean;
  /** Where they are answered. A router sends that first. */
  listener: number | undefined;
}

const POLLIN = 1;
const POLLHUP = 0x10;
/** The thread can end only between two waits. */
const WAIT_MS = 100;
const NO_FILTER = 'the filter for system calls does not work here';

const { channel, reports } = workerData as { readonly channel: Channel; readonly reports: MessagePort };
const door = libc.openSocket('datagram', 'bind', channel.name);
if (door === undefined) throw new Error('no Unix socket can be opened');
/** By descriptor. */
const sources = new Map<number, Source>();
// An answer that a signal interrupted would leave its call suspended for good.
libc.blockSignals('all');
parentPort?.postMessage('ready');
while (receiveMessageOnPort(reports) === undefined) {
  for (const [descriptor, events] of waitFor([door, ...sources.keys()])) {
    const source = sources.get(descriptor);
    if (source === undefined) admit(door);
    else if ((events & POLLHUP) !== 0) release(descriptor);
    else if ((events & POLLIN) !== 0) serve(descriptor, source);
  }
}
for (const descriptor of [door, ...sources.keys()]) release(descriptor);

/** Returns the descriptors that have events, each with those. See poll(2). */
function waitFor(descriptors: readonly number[]): readonly (readonly [number, number])[] {
  const list = Buffer.from(Int32Array.from(descriptors.flatMap((descriptor) => [descriptor, POLLIN])).buffer);
  libc.call('poll', list, descriptors.length, WAIT_MS);
  return descriptors
    .map((descriptor, index) => [descriptor, list.readUInt16LE(8 * index + 6)] as const)
    .filter(([, events]) => events !== 0);
}

function admit(socket: number): void {
  const { text = '', descriptor } = libc.receive(socket) ?? {};
  const [password, node = '', kind] = text.split(' ');
  if (password !== channel.password) {
    if (descriptor !== undefined) release(descriptor);
  } else if (descriptor === undefined) {
    report({ node, kind: 'hindered', why: NO_FILTER });
  } else if (kind === 'router') {
    sources.set(descriptor, { node, isRouter: true, listener: undefined });
  } else {
    answerQuickly(descriptor);
    sources.set(descriptor, { node, isRouter: false, listener: descriptor });
  }
}

function serve(descriptor: number, source: Source): void {
  const next = source.isRouter ? takeRouted(descriptor) : takeCall(descriptor);
  if (typeof next === 'number') source.listener = next;
  else if (next !== undefined) examine(next, source);
}

function examine(suspended: SuspendedCall, { node, listener }: Source): void {
  const act = actOf(suspended);
  if (act !== undefined) report({ ...act, node });
  if (act?.kind !== 'hindered' && listener !== undefined) resumeCall(listener, suspended);
}

function report(message: Report): void {
  reports.postMessage(message);
}

function release(descriptor: number): void {
  const listener = sources.get(descriptor)?.listener;
  sources.delete(descriptor);
  for (const each of new Set([descriptor, listener ?? descriptor])) libc.call('close', each);
}
