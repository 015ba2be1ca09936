/** Chooses the failure that a test's result shows, and makes its proof and its finding. */
import {
  clip,
  defined,
  lineOf,
  MAX_SENTENCE,
  plural,
  showCount,
  type TestProof,
  type TestResult,
  type Trace,
} from '../../runner/index.js';
import type { Operation } from '../../src/history/op.js';
import type { Anomaly } from '../../src/plugin/checker.js';
import { stepsOf } from '../proof/steps.js';
import { endOf, isAction, isSerialKey } from '../round.js';
import { explain } from '../statements/explain.js';
import { isBesideJobs } from '../statements/patterns/timeline.js';
import { rankOfKind } from '../stepping/notes.js';
import { sizeOfFailure, type Failure } from './failure.js';
import type { WrongState } from './serial/wrong-state.js';
import { isCalm, type Course } from './unreadable.js';

/** Only a test without rules has more than one. */
export type Failures = readonly [Failure, ...Failure[]];

/** Returns the statements that explain a failure, if there are any. */
export type Tracer = (failure: Failure) => Trace | undefined;

export function proofOf(failure: Failure | WrongState, tracer: Tracer): TestProof {
  const { broken, text, calls, wrong, contrasts } = failure;
  const trace = tracer(failure);
  const proof = {
    broken,
    text,
    steps: stepsOf(calls, wrong, contrasts),
    ...(trace && { trace: explain(trace, calls) }),
  };
  if (!('states' in failure)) return proof;
  const { states, rounds, scenarios } = failure;
  return { ...proof, states, alike: { rounds: rounds.length, scenarios } };
}

/** The event that ended the last action of a round. */
export function lastActionOf(round: readonly Operation[]): number {
  return Math.max(...round.filter(isAction).map(endOf));
}

/**
 * A failure with statements says more, even if it has more calls, and so does one without faults. But if the calls
 * fail one at a time, no hold is to blame, unless it shows how a single call meets a job.
 */
export function simplestOf(failures: readonly Failure[], course: Course, tracer: Tracer): Failure | undefined {
  // The read that breaks `eventually` always comes after the faults.
  const lastEventOf = ({ broken, wrong, calls }: Failure): number =>
    broken === 'eventually' ? lastActionOf(calls) : endOf(wrong);
  const needsFault = (failure: Failure): number => Number(lastEventOf(failure) > course.firstFault);
  const needsNothing = ({ wrong }: Failure): boolean => isSerialKey(wrong.invoke.key) && isCalm(wrong, course);
  const kindOf = (failure: Failure): number => {
    const trace = tracer(failure);
    if (trace !== undefined && isBesideJobs(trace) && trace.statements.some(({ by }) => by === 'background')) return -2;
    return needsNothing(failure) ? -1 : rankOfKind(trace);
  };
  return failures.toSorted(
    (a, b) => kindOf(a) - kindOf(b) || needsFault(a) - needsFault(b) || sizeOfFailure(a) - sizeOfFailure(b),
  )[0];
}

export function anomalyOf(
  { name, text, steps = [], rounds, failedRounds }: TestResult,
  [failure, ...others]: Failures,
  rank: number,
): Anomaly {
  const { calls, wrong } = failure;
  const shown = [...calls, ...others.flatMap((other) => other.calls)];
  const events = shown.flatMap(({ invoke, completion = invoke }) => [invoke.index, completion.index]);
  return {
    kind: name,
    title: name,
    rank,
    brief: clip(`${name}: ${failure.brief}.`, MAX_SENTENCE),
    message: `${name}: ${text}`,
    ops: [...new Set(events)].sort((a, b) => a - b),
    ...defined({ key: wrong.invoke.key }),
    culprit: wrong.invoke.index,
    tally: `${showCount(failedRounds)} of ${plural(rounds, 'round')}`,
    story: steps.map((step) => ({
      text: lineOf(step),
      time: step.startNs,
      event: step.event,
      ...defined({ node: step.node, wrong: step.isWrong }),
    })),
  };
}
