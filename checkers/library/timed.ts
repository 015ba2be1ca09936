import { beforeDeadline, deadlineIn, FaultlineError, ifLate, type CheckResult } from '../../src/internal.js';
import type { AnyModel } from '../linearizable/model.js';
import { builtInName } from '../meaning/index.js';
import { outOfTime } from '../shared/budget.js';
import type { CallLimits } from './judgment.js';

type Options = Partial<Pick<CallLimits, 'initial' | 'timeLimitMs' | 'memoryLimitBytes' | 'explain' | 'asRecorded'>>;

const LIMITS = { timeLimitMs: 60_000, memoryLimitBytes: 2 ** 31 };
/** With fewer fields and elements, only a search can take long, and it stops by itself. A guard would cost more. */
const SMALL = 2000;

/** Runs a whole check within its time limit. If it is interrupted, the result is unknown and has the fields `empty`. */
export function timed<E, R>(
  { history, model = '' }: { readonly history: unknown; readonly model?: string | AnyModel },
  options: Options,
  empty: E,
  check: (limits: CallLimits) => R,
): R | (Pick<CheckResult, 'valid' | 'summary'> & { readonly anomalies: readonly never[] } & E) {
  const limits = { ...LIMITS, ...limitsOf(options) };
  const isBuiltIn = typeof model === 'string' || builtInName(Object(model) as AnyModel) !== '';
  const isSmall = isBuiltIn && Array.isArray(history) && roomAfter([history, limits.initial], SMALL) > 0;
  const deadline = { ...deadlineIn(limits.timeLimitMs), ...(isSmall && { graceMs: Infinity }) };
  const interrupted = (error: unknown) => {
    const { valid, summary } = ifLate(error) ?? outOfTime(limits.timeLimitMs);
    return { valid, summary, anomalies: [], ...empty };
  };
  try {
    const result = beforeDeadline(deadline, () => check({ ...limits, deadline }));
    return result instanceof Promise ? (result.catch(interrupted) as R) : result;
  } catch (error) {
    return interrupted(error);
  }
}

/** Subtracts the fields and elements of a value from `room`, until none is left. */
function roomAfter(value: unknown, room: number): number {
  if (typeof value !== 'object' || value === null) return room - 1;
  if (!Array.isArray(value) && Symbol.iterator in value) return 0;
  let left = room - 1;
  for (const part of Array.isArray(value) ? value : Object.values(value)) {
    if (left <= 0) break;
    left = roomAfter(part, left);
  }
  return left;
}

function limitsOf(options: Options): Options {
  const { initial, timeLimitMs, memoryLimitBytes, explain, asRecorded } = options;
  for (const [name, limit] of Object.entries({ timeLimitMs, memoryLimitBytes })) {
    if (limit !== undefined && !(limit > 0))
      throw new FaultlineError('bad-option', `${name}: expected a number above 0, found ${String(limit)}`, {
        kind: 'usage',
        hint: 'Leave it out for the default.',
      });
  }
  return {
    ...(initial === undefined ? {} : { initial }),
    ...(timeLimitMs === undefined ? {} : { timeLimitMs }),
    ...(memoryLimitBytes === undefined ? {} : { memoryLimitBytes }),
    ...(explain === undefined ? {} : { explain }),
    ...(asRecorded === undefined ? {} : { asRecorded }),
  };
}
