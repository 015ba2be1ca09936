/** Finds the traces that reading a skewed wall clock leaves in the memory of a process. */
import { closeSync, openSync, readFileSync, readSync } from 'node:fs';
import { FaultlineError, messageOf } from '../../../src/internal.js';
import { receiptOf } from './vdso/receipt.js';

type Memory = (at: number, bytes: number) => Buffer;
type Trace = readonly [address: number, content: string];

/**
 * Implements `Node.seenClocks` for these processes. A trace is named by its address too, which changes when a process
 * executes another program. Throws FaultlineError `no-clock` if the memory of none of them may be read.
 */
export function seenClocks(pids: readonly number[]): Record<string, string> {
  const seen: Record<string, string> = {};
  let refusal: unknown;
  for (const pid of pids) {
    try {
      for (const [address, content] of tracesIn(pid)) seen[`${pid} ${address}`] = content;
    } catch (error) {
      // Other errors mean that the process has exited or executed another program.
      if (['EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) refusal = error;
    }
  }
  if (refusal === undefined || Object.keys(seen).length > 0) return seen;
  throw new FaultlineError('no-clock', `its memory cannot be read: ${messageOf(refusal)}`, { cause: refusal });
}

function tracesIn(pid: number): readonly Trace[] {
  const file = openSync(`/proc/${pid}/mem`, 'r');
  const memory: Memory = (at, bytes) => {
    const buffer = Buffer.alloc(bytes);
    if (readSync(file, buffer, 0, bytes, at) < bytes) throw new Error(`process ${pid} is gone`);
    return buffer;
  };
  try {
    return [ofVdso(pid, memory), ofFaketime(pid, memory)].filter((trace) => trace !== undefined);
  } finally {
    closeSync(file);
  }
}

function ofVdso(pid: number, memory: Memory): Trace | undefined {
  const address = receiptOf(pid, memory);
  return address === undefined ? undefined : [address, memory(address, 8).toString('hex')];
}

const LOAD = 1;
const WRITABLE = 2;
/** An offset as `faketimeText` writes it. */
const SETTING = /[+-]\d+\.\d{6}/;

/**
 * libfaketime reads its file whenever it fakes the wall clock, but not for the monotonic one. It keeps the latest text
 * in a static variable, which the library's program headers lead to (elf(5)).
 */
function ofFaketime(pid: number, memory: Memory): Trace | undefined {
  const [, start] = /^([0-9a-f]+)-.*libfaketime/m.exec(readFileSync(`/proc/${pid}/maps`, 'utf8')) ?? [];
  if (start === undefined) return undefined;
  const library = Number.parseInt(start, 16);
  const header = memory(library, 64);
  const first = library + Number(header.readBigUInt64LE(32));
  const bytes = header.readUInt16LE(54);
  const variables = Array.from({ length: header.readUInt16LE(56) }, (_, i) => memory(first + i * bytes, bytes))
    .filter((segment) => segment.readUInt32LE(0) === LOAD && (segment.readUInt32LE(4) & WRITABLE) !== 0)
    .map((segment) => memory(library + Number(segment.readBigUInt64LE(16)), Number(segment.readBigUInt64LE(40))));
  const [setting] = Buffer.concat(variables).toString('latin1').match(SETTING) ?? [];
  // A process that is still starting has read nothing yet. Loading the library is no use of the clock.
  return setting === undefined ? undefined : [library, setting];
}
