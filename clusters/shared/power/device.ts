import * as fs from 'node:fs';
import { Socket, type BoundSocket } from 'node:net';
import { tryOr } from '../fallback.js';

export interface DeviceReader {
  /** Receives each request of the kernel, and is overwritten by the next. */
  readonly buffer: Buffer;
  readonly onRequest: (length: number) => void;
  readonly onUnmounted: () => void;
}

interface PipeBinding {
  readonly Pipe: new (type: number) => BoundSocket & { open(descriptor: number): number };
  readonly constants: { readonly SOCKET: number };
}

const UNMOUNTED: readonly string[] = ['ENODEV', 'ECONNABORTED'];
const TRY_AGAIN: readonly string[] = ['ENOENT', 'EINTR', 'EAGAIN'];

/** Reads the requests of a mounted FUSE device until it is unmounted. Any other error is thrown uncaught. */
export function readDevice(device: number, reader: DeviceReader): void {
  const handle = tryOr(() => pipeOn(device), undefined);
  if (handle === undefined) readOnThreads(device, reader);
  else readWhenReady(handle, reader);
}

/** Node lets its event loop wait for a device only if it takes that for a pipe, for which it has no public function. */
function pipeOn(device: number): BoundSocket | undefined {
  const { Pipe, constants } = (process as unknown as { binding(name: string): PipeBinding }).binding('pipe_wrap');
  const pipe = new Pipe(constants.SOCKET);
  return pipe.open(device) === 0 ? pipe : undefined;
}

function readWhenReady(handle: BoundSocket, { buffer, onRequest, onUnmounted }: DeviceReader): void {
  const callback = (length: number): boolean => {
    onRequest(length);
    return true;
  };
  const options = { handle, writable: false, onread: { buffer, callback } };
  new Socket(options).resume().on('error', (error: NodeJS.ErrnoException) => {
    // A read fails with ENOENT if the connection is aborted in the middle of it.
    if (![...UNMOUNTED, 'ENOENT'].includes(error.code ?? '')) throw error;
    onUnmounted();
  });
}

/** This takes a third more processor time, because each request passes from one thread to another. */
function readOnThreads(device: number, reader: DeviceReader): void {
  fs.read(device, reader.buffer, 0, reader.buffer.length, null, (error, length) => {
    if (UNMOUNTED.includes(error?.code ?? '')) return reader.onUnmounted();
    if (error === null) reader.onRequest(length);
    else if (!TRY_AGAIN.includes(error.code ?? '')) throw error;
    readOnThreads(device, reader);
  });
}
