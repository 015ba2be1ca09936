import { closeSync, fstatSync, mkdirSync, openSync, readSync, writeFileSync, type PathLike } from 'node:fs';
import { dirname, join } from 'node:path';
import { logFilesOf, serviceLogsOf } from '../../runner/store/node-logs.js';
import { maskedBytes } from '../../src/secrets/hide.js';

/** How much of the end of each log is kept. */
const KEPT_BYTES = 8 << 20;

/** The start that reads a database's settings has no results folder, so its logs travel with its error. */
const logs = new WeakMap<object, ReadonlyMap<string, Buffer>>();

/** Remembers the logs in the folder of a failed start, which is about to be removed. Returns the error. */
export function withStartLogs(error: unknown, runDir: string): unknown {
  if (!(error instanceof Error)) return error;
  try {
    const files = [...logFilesOf(runDir, 'private'), ...serviceLogsOf(runDir, 'private')];
    logs.set(error, new Map(files.map(({ path, file }) => [path, endOf(file)])));
  } catch {
    // The error itself quotes the end of the log.
  }
  return error;
}

/** Writes the logs that belong to an error into the folder of a run, without their secrets. */
export function writeStartLogs(error: unknown, dir: string): void {
  for (const [name, bytes] of (error instanceof Error && logs.get(error)) || []) {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), maskedBytes(bytes) ?? bytes);
  }
}

/** A line that is cut is left out, because it may begin in the middle of a secret. */
function endOf(path: PathLike): Buffer {
  using stack = new DisposableStack();
  const file = stack.adopt(openSync(path, 'r'), closeSync);
  const { size } = fstatSync(file);
  const end = Buffer.alloc(Math.min(size, KEPT_BYTES));
  readSync(file, end, 0, end.length, size - end.length);
  if (end.length === size) return end;
  return Buffer.concat([Buffer.from('…\n'), end.subarray(end.indexOf('\n') + 1 || end.length)]);
}
