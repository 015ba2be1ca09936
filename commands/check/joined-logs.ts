import { statSync } from 'node:fs';
import { isUsageError } from '../../src/errors.js';
import { usageError } from '../../src/options/option-spec.js';
import type { Candidates, Doubt } from '../../runner/formats/join/logs.js';
import type { CliContext } from '../../runner/shared/context.js';
import type { CheckedFile } from './answer.js';
import type { JoinFlags } from './joined-input.js';
import { silenced } from './orders.js';

type Judged = CheckedFile & { readonly needsSessions: boolean };

const HINT =
  'Name the files of each rotated log alike, as in a.log and a.log.1. If each file has clients of its own, add ' +
  '--separate. If all files are one log of events, name them from the oldest to the newest and add --order lines.';

/**
 * Judges joined files. If it is not known which of them go on with the clients of which others, they are judged in
 * each way, and refused unless the verdicts agree.
 */
export async function judgeInAnyLogs<T extends Judged>(
  paths: readonly string[],
  context: CliContext,
  judge: (context: CliContext, flags: JoinFlags) => Promise<T>,
): Promise<T> {
  const learned: { candidates?: Candidates } = {};
  const likeliest = await judge(context, { onCandidates: (candidates) => (learned.candidates = candidates) });
  const { ways = [], isComplete = true, doubt } = learned.candidates ?? {};
  const { valid } = likeliest.result;
  if (doubt === undefined || valid === 'unknown') return likeliest;
  if (doubt.concernsOnlySessions && !likeliest.needsSessions) return likeliest;
  if (!isComplete || !paths.every((path) => statSync(path).isFile())) throw question(doubt, 'may depend');
  for (let way = 1; way < ways.length; way++) {
    const other = await judge(silenced(context), { way }).catch(unlessRefused);
    if (other?.result.reason?.kind === 'time-limit') return other;
    if (other !== undefined && other.result.valid !== valid) throw question(doubt, 'depends');
  }
  return likeliest;
}

/** A way in which the events contradict each other is not the true one. */
function unlessRefused(error: unknown): undefined {
  if (isUsageError(error)) return undefined;
  throw error;
}

function question({ message }: Doubt, depends: string): Error {
  return usageError(`${message}, and the verdict ${depends} on that`, HINT);
}
