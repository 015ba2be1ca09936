import { relative } from 'node:path';
import { expect } from 'vitest';
import { EXIT } from '../../src/internal.js';
import { ROOT } from './source-files.js';

interface Ended {
  readonly command: string;
  readonly exitCode?: number | undefined;
}

const LEAST_REPEAT_SECONDS = 20;

/**
 * Starts a run with a load of `seconds`. A short run on a starved machine may test too little and end as UNKNOWN. Only
 * then is it repeated, once and for longer. `start` gets the value for `--time`.
 */
export async function repeatIfUnknown<Run extends Ended>(
  seconds: number,
  start: (time: string) => PromiseLike<Run>,
): Promise<Run> {
  const first = await start(`${seconds}s`);
  if (first.exitCode !== EXIT.unknown) return first;

  // .ci/summary.js lists these lines.
  const file = relative(ROOT, expect.getState().testPath ?? '');
  const flags = first.command.replace(/^.*faultline\.js /, '');
  process.stderr.write(`Repeated after UNKNOWN: ${file}: ${flags}\n`);
  return start(`${Math.max(4 * seconds, LEAST_REPEAT_SECONDS)}s`);
}
