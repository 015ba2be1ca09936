/** Judges a history in which several clients may end an operation and begin their next at the same time. */
import { statSync } from 'node:fs';
import { isUsageError } from '../../src/errors.js';
import { Ties, type TiePlan } from '../../src/history/ties.js';
import type { CliContext } from '../../runner/shared/context.js';
import type { CheckedFile } from './answer.js';
import type { FormatFlags } from './history-input.js';
import { UnknownSessions } from './named-clients.js';
import { silenced } from './orders.js';
import { Replayable } from './replayable.js';

type File = CheckedFile & { readonly json: unknown };

/** How to read and judge a history. A probe needs only the verdict. */
export interface Tieable<T> {
  readonly paths: readonly string[];
  readonly stdin: FormatFlags['stdin'];
  judge(context: CliContext, ties: Ties, isProbe?: boolean): Promise<T>;
}

/** Returns the verdict, and the plan of the order to which its findings refer. */
export async function judgeWithTies<T extends File>(
  history: Tieable<T>,
  context: CliContext,
): Promise<T & { readonly plan: TiePlan }> {
  const first = new Ties();
  let file: T;
  try {
    file = await history.judge(context, first);
  } catch (error) {
    if (error instanceof UnknownSessions && first.loosened > 0) return judgeStrictly(history, error, context);
    throw error;
  }
  if (file.result.valid !== true || first.loosened + first.simultaneous === 0) return { ...file, plan: first.plan };

  const { searchTies } = await import('../../src/history/tie-search.js');
  const search = searchTies(first, file.operations);
  let next = search.next();
  while (next.done !== true) next = search.next(await probe(history, next.value, context));
  const { plan, remark } = next.value;
  if (plan !== undefined) file = await history.judge(silenced(context), new Ties(plan));
  return { ...withRemark(file, remark), plan: plan ?? first.plan };
}

/** For a check that needs the order of every client. That puts some operations of different clients in an order too. */
async function judgeStrictly<T extends File>(history: Tieable<T>, refusal: UnknownSessions, context: CliContext) {
  if (!canRepeat(history)) throw refusal;
  const plan = { isStrict: true };
  const file = await history.judge(context, new Ties(plan));
  if (file.result.valid === false && refusal.needsTime) throw refusal;
  return { ...file, plan };
}

async function probe(history: Tieable<File>, ties: Ties, context: CliContext): Promise<boolean | undefined> {
  if (!canRepeat(history)) return undefined;
  try {
    const { valid, question } = (await history.judge(silenced(context), ties, true)).result;
    // A question is about a violation.
    if (question !== undefined) return false;
    return valid === 'unknown' ? undefined : valid;
  } catch (error) {
    if (isUsageError(error)) return undefined;
    throw error;
  }
}

export function canRepeat({ paths, stdin }: Pick<Tieable<File>, 'paths' | 'stdin'>): boolean {
  return paths.every((path) => (path === '-' ? stdin instanceof Replayable && stdin.isWhole : statSync(path).isFile()));
}

function withRemark<T extends File>(file: T, remark: string | undefined): T {
  if (remark === undefined) return file;
  const { summary, extent } = file.result;
  const remarks = [...(extent?.remarks ?? []), remark];
  const changes = { summary: `${summary}; ${remark}`, extent: { unit: 'key', ...extent, remarks } };
  return { ...file, result: { ...file.result, ...changes }, json: { ...(file.json as object), ...changes } };
}
