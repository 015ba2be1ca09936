/** Decides when a round in which `eventually` does not hold has had its time. */
import { formatDuration } from '../../runner/index.js';
import type { Operation } from '../../src/history/op.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import type { Test } from '../file.js';
import { endOf, hasSucceeded, isAction, isAnswered, isLost, isSerialKey, readsOf } from '../round.js';
import { keyOfRound, type Rounds } from '../rounds.js';
import { nameOf, sequenceOf, type Sequence } from '../serial/orders.js';
import { changedNsOf, isAfterLoad } from '../serial/references.js';
import { isDisturbance } from '../stepping/notes.js';
import { unsettledIn, type Failure } from './failure.js';
import { holds } from './rules.js';
import { dueNsAfter, WAITED_SHARE, type Course } from './unreadable.js';

/** An application that has settled a round in this last share of the bound is still working off a backlog. */
const BUSY_SHARE = 1 / 3;

type Round = readonly Operation[];

/** Keeps the unsettled rounds that have had their time. */
export function overdue(unsettled: readonly Failure[], test: Test, rounds: Rounds, course: Course): Failure[] {
  if (unsettled.length === 0) return [];
  if (course.isFirstPass === true) return overdueInFirstPass(unsettled, test, rounds, course);
  const { finalNs } = course;
  const dueNs = Math.max(dueNsAfter(course, finalNs), idleNsOf(test, rounds, course));
  const since = course.stepping.isAll ? 'later' : 'after the load';
  return unsettled.filter(({ wrong }) => wrong.invoke.time >= dueNs).map((one) => withWait(one, finalNs, since));
}

/**
 * The first pass waits less long than a run with faults allows its jobs to take. So it blames a round only if a
 * control has settled: a later round with the same actions, made one at a time.
 */
function overdueInFirstPass(unsettled: readonly Failure[], test: Test, rounds: Rounds, course: Course): Failure[] {
  const controlled = settledControlsIn(test, rounds, course);
  const idleNs = idleNsOf(test, rounds, course);
  return unsettled.flatMap((failure) => {
    const { calls, wrong } = failure;
    const [round = []] = rounds.withKeys([keyOfRound(calls)]);
    const changedNs = changedNsOf(round);
    const settledNs = controlled.get(nameOfActions(round)) ?? Infinity;
    const dueNs = Math.max(dueNsAfter(course, changedNs), settledNs, idleNs);
    return isUndisturbed(round, course) && wrong.invoke.time >= dueNs ? withWait(failure, changedNs, 'later') : [];
  });
}

export function controlFor(round: Round): Sequence {
  return sequenceOf(actionsOf(round));
}

/** A round and its control have the same name only if the same calls have succeeded in both. */
export function nameOfActions(round: Round): string {
  return nameOf(controlFor(round)) + actionsOf(round).map(hasSucceeded).join();
}

/** In the order in which they ended. */
function actionsOf(round: Round): Round {
  return round.filter(isAction).sort((a, b) => endOf(a) - endOf(b));
}

/** By the name of its actions, when a control was seen to have settled. */
export function settledControlsIn(test: Test, rounds: Rounds, course: Course): ReadonlyMap<string, number> {
  const controls = rounds.where(isSerialKey).filter((round) => isAfterLoad(round, course));
  const entries = controls.collect((round) => {
    const read = readsOf(round).at(-1);
    if (read === undefined || unsettledIn(test, round) !== undefined) return undefined;
    return [nameOfActions(round), lastSettlingNs(test, round) || read.invoke.time] as const;
  });
  return new Map(entries);
}

/** After a lost reply or a timeout, a job may have to wait until something sweeps it up. */
export function isUndisturbed(round: Round, course: Course): boolean {
  const note = course.stepping.of(round);
  const isInterrupted = note !== undefined && isDisturbance(note);
  return !isInterrupted && !isLost(round) && !isAfterLoad(round, course) && round.filter(isAction).every(isAnswered);
}

/** From when on the application can no longer be busy with a backlog. */
function idleNsOf(test: Test, rounds: Rounds, course: Course): number {
  let busyUntilNs = 0;
  for (const round of rounds) busyUntilNs = Math.max(busyUntilNs, lastSettlingNs(test, round));
  return dueNsAfter(course, busyUntilNs, WAITED_SHARE * BUSY_SHARE);
}

/** When a round that was unsettled was first seen to have settled. */
function lastSettlingNs(test: Test, round: Round): number {
  const reads = readsOf(round);
  const unsettled = reads.findLastIndex((read) => !holds(test, 'eventually', read, round));
  return unsettled < 0 ? 0 : (reads[unsettled + 1]?.invoke.time ?? 0);
}

function withWait(failure: Failure, fromNs: number, since: string): Failure {
  const waited = formatDuration(1000 * Math.floor((failure.wrong.invoke.time - fromNs) / NS_PER_MS / 1000));
  return { ...failure, text: `${waited} ${since}, ${failure.text}` };
}
