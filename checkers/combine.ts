import {
  deadlineIn,
  EXIT,
  FaultlineError,
  leavingTime,
  mergeVerdicts,
  messageOf,
  msLeft,
  untilAsync,
  usableResult,
  type CheckContext,
  type Checker,
  type CheckResult,
  type Deadline,
  type History,
  type Verdict,
} from '../src/internal.js';
import { unlessMistyped } from './linearizable/validate.js';
import { outOfTime } from './shared/budget.js';
import { NO_VERDICT } from './shared/no-verdict.js';

/** The outcome of one checker. A checker that crashed has no verdict. */
export type CheckerOutcome =
  | {
      readonly name: string;
      readonly judges: Checker['judges'];
      readonly status: 'judged';
      readonly result: CheckResult;
    }
  | {
      readonly name: string;
      readonly judges: Checker['judges'];
      readonly status: 'crash';
      readonly error: string;
      readonly stack?: string;
    };

/** The combined verdict of all checkers. */
export interface Judgement {
  /** Merged from the checkers that returned a verdict. Never `true` if a checker crashed. */
  readonly valid: Verdict;
  /** The kind of checker that decided a verdict other than `true`. Safety outranks liveness, then coverage. */
  readonly kind: Checker['judges'] | undefined;
  /** Names of checkers that crashed. */
  readonly crashed: readonly string[];
  /** One line. */
  readonly summary: string;
  readonly outcomes: readonly CheckerOutcome[];
}

const BY_WEIGHT: readonly Checker['judges'][] = ['safety', 'liveness', 'coverage'];
/** The part of the remaining time that a checker leaves to those after it, which may find a violation quickly. */
const KEPT_SHARE = 0.1;

/**
 * Runs the checkers on a history in sequence. They share `context.deadline`. Without one, each has the whole time limit
 * and is never interrupted. If one crashes or is stopped, the others still run. Throws only FaultlineError (usage),
 * because an unsuitable history or option is the caller's mistake.
 */
export async function judge(checkers: readonly Checker[], history: History, context: CheckContext): Promise<Judgement> {
  const outcomes: CheckerOutcome[] = [];
  const models = checkers.flatMap(({ model }) => model ?? []);
  for (const [i, checker] of checkers.entries()) {
    const end = context.deadline ?? { ...deadlineIn(context.timeLimitMs), graceMs: Infinity };
    const isShared = end === context.deadline && i < checkers.length - 1;
    const deadline = isShared ? leavingTime(end, history.length, KEPT_SHARE) : end;
    // A plug-in may pass it on to the library, which refuses 0.
    const timeLimitMs = Math.max(1, Math.ceil(msLeft(deadline)));
    outcomes.push(await outcomeOf(checker, history, { ...context, models, timeLimitMs, deadline }));
  }
  const judged = outcomes.flatMap((outcome) =>
    outcome.status === 'judged' ? [{ ...outcome, valid: verdictOf(outcome) }] : [],
  );
  const crashed = outcomes.flatMap((outcome) => (outcome.status === 'crash' ? outcome.name : []));
  const merged = mergeVerdicts(judged.map(({ valid }) => valid));
  const valid = merged === true && crashed.length > 0 ? 'unknown' : merged;
  const decisive = BY_WEIGHT.flatMap((judges) =>
    judged.filter((outcome) => outcome.judges === judges && outcome.valid === valid),
  )[0];
  const kind = valid === true ? undefined : decisive?.judges;
  return { valid, kind, crashed, summary: summaryOf(valid, kind, crashed, decisive?.result.summary), outcomes };
}

async function outcomeOf(
  checker: Checker,
  history: History,
  context: CheckContext & { readonly deadline: Deadline },
): Promise<CheckerOutcome> {
  const { name, judges } = checker;
  try {
    const { deadline } = context;
    const { result } = (await untilAsync(deadline, async () => ({
      result: await unlessMistyped(() => checker.check(history, context)),
    }))) ?? { result: outOfTime(deadline.limitMs, `the checker ${name}`) };
    return { name, judges, status: 'judged', result: usableResult(name, result) };
  } catch (error) {
    if (error instanceof FaultlineError && error.exitCode === EXIT.usage) throw error;
    if (error instanceof FaultlineError && error.code === NO_VERDICT)
      return { name, judges, status: 'judged', result: { valid: 'unknown', summary: error.message, anomalies: [] } };
    const stack = error instanceof Error ? error.stack : undefined;
    return { name, judges, status: 'crash', error: messageOf(error), ...(stack === undefined ? {} : { stack }) };
  }
}

/** A coverage checker can only show that a test was vacuous, so it never makes a history invalid. */
function verdictOf({ judges, result }: Extract<CheckerOutcome, { status: 'judged' }>): Verdict {
  return judges === 'coverage' && result.valid === false ? 'unknown' : result.valid;
}

function summaryOf(
  valid: Verdict,
  kind: Judgement['kind'],
  crashed: readonly string[],
  decisive: string | undefined,
): string {
  const crash = crashed.length === 0 ? '' : ` (checker crashed: ${crashed.join(', ')})`;
  if (valid === true) return 'valid';
  if (valid === false)
    return `${kind === 'liveness' ? 'invalid: safe but stuck' : 'invalid: safety violated'}: ${decisive ?? ''}${crash}`;
  return decisive === undefined ? `no verdict${crash}` : `unknown: ${decisive}${crash}`;
}
