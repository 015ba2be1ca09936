/**
 * Nothing can interrupt a native call. If one blocks the main thread for good, the thread that watches it replaces the
 * whole process with a new start of the same command, which keeps its ID and its output. The main thread therefore
 * leaves word in advance of what that successor has to clean up and to continue.
 */
import { readFileSync, rmdirSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { FaultlineError } from '../../../src/errors.js';
import { timeoutHint } from '../../../src/time/timeout-factor.js';

/** Names the file from which a successor reads its `Legacy`. */
export const LEGACY_VARIABLE = 'FAULTLINE_LEGACY';
/** A controller has no successor. It writes its last words to this descriptor, and its command goes on. */
export const LAST_WORDS_FD = 4;
export const NATIVE_BLOCK = 'native-block';

/** What the main thread has in hand. */
export interface Affairs {
  readonly clusters?: readonly { readonly provider: string; readonly runId: string }[];
  /** The folder of the run in progress, and the results folder that holds it. */
  readonly run?: { readonly dir: string; readonly root: string } | undefined;
  /** Only the code of batches knows its form. */
  readonly batch?: unknown;
}

export interface Legacy extends Affairs {
  /** Says what has blocked the thread. */
  readonly message: string;
}

/** Returns the legacy of the process that this one has replaced, if it has replaced one. Only the first call does. */
export function takeLegacy(): Legacy | undefined {
  const path = process.env[LEGACY_VARIABLE];
  if (path === undefined) return undefined;
  delete process.env[LEGACY_VARIABLE];
  const legacy = JSON.parse(readFileSync(path, 'utf8')) as Legacy;
  rmSync(path);
  rmdirSync(dirname(path));
  return legacy;
}

export function nativeBlockError(message: string): FaultlineError {
  const hint = `Do not block: use the asynchronous form of that call, or give it a timeout. ${timeoutHint()}`;
  return new FaultlineError(NATIVE_BLOCK, message, { hint });
}
