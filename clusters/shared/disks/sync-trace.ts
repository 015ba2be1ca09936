/** Tells strace how to tamper with syncs, and reads from its output what that did. */
import { HANGING_MS, plural, type DiskFault } from '../../../src/internal.js';

/** A sync by `msync`, or by a write with `O_SYNC` or `O_DSYNC`, is not affected. */
const CALLS = 'fsync,fdatasync';
/** The start of a call, with the path of its file if strace could read that. */
const CALL = /\bf(?:data)?sync\(\d+(?:<(\/[^>]*)>)?/g;
const MOST_FILES = 8;

export interface Tampering {
  readonly injection: string;
  /** Matches each affected call in the output. */
  readonly mark: RegExp;
  /** Completes "3 calls of fsync …". */
  readonly effect: string;
}

export const FAILING: Tampering = { injection: 'error=EIO', mark: /\(INJECTED\)/g, effect: 'failed with EIO' };

export function delaying(delayMs: number): Tampering {
  const ms = Math.round(delayMs);
  const injection = `delay_enter=${ms}ms`;
  // Such a call goes on only when strace detaches, so the output never shows its end.
  if (ms >= HANGING_MS) return { injection, mark: CALL, effect: 'hung until the fault ended' };
  return { injection, mark: /\(DELAYED\)/g, effect: `took ${ms} ms longer` };
}

export function straceArguments({ injection }: Tampering): readonly string[] {
  return ['-f', '-y', '-e', `trace=${CALLS}`, '-e', `inject=${CALLS}:${injection}`];
}

/** Paths inside `folder` become relative to it. */
export function effectIn(output: string, tampering: Tampering, folder?: string): Awaited<ReturnType<DiskFault['end']>> {
  const calls = output.match(tampering.mark)?.length ?? 0;
  const effect = { observed: calls > 0, evidence: `${plural(calls, 'call')} of fsync ${tampering.effect}` };
  if (tampering !== FAILING || calls === 0) return effect;
  const paths = [...output.matchAll(CALL)].flatMap(([, path]) => (path === undefined ? [] : shortened(path, folder)));
  return { ...effect, files: [...new Set(paths)].slice(0, MOST_FILES) };
}

function shortened(path: string, folder: string | undefined): string {
  return folder !== undefined && path.startsWith(`${folder}/`) ? path.slice(folder.length + 1) : path;
}
