/** What stepping adds to the result of a test. */
import { andList } from '../../runner/index.js';
import { jsonOf } from '../../src/history/json.js';
import type { Test } from '../file.js';
import { endOf, statusOf } from '../round.js';
import type { Rounds } from '../rounds.js';
import { isAfterLoad } from '../serial/references.js';
import { nameOf } from '../statements/patterns/timeline.js';
import { JOB_NS } from '../stepping/notes.js';
import { unsettledIn, type Failure } from './failure.js';
import type { Gap } from './gaps.js';
import type { WrongState } from './serial/wrong-state.js';
import { beforeFaults, isCalm, type Course } from './unreadable.js';

/** The statements of a failure. It has none if its round was not stepped, or if something else may be to blame. */
export function traceOf(failure: Failure | WrongState, test: Test, rounds: Rounds, course: Course) {
  if ('states' in failure) return failure.trace;
  const { calls, wrong, broken } = failure;
  const note = course.stepping.of(calls);
  if (note === undefined || (wrong.completion ?? wrong.invoke).time < note.fromNs) return undefined;
  if (endOf(wrong) < course.firstFault || isAfterLoad(calls, course)) return note.trace;
  if (broken !== 'eventually') return undefined;
  const [round = []] = rounds.withKeys([note.key]);
  const lastCalmNs = unsettledIn(test, beforeFaults(round, course))?.wrong.invoke.time ?? 0;
  return lastCalmNs >= note.toNs + JOB_NS ? note.trace : undefined;
}

/** One race often damages several fields. It is shown once. */
export function withoutSameHold(states: readonly WrongState[]): readonly WrongState[] {
  const placeOf = ({ trace }: WrongState): string | undefined =>
    trace && jsonOf([trace.hold.kind, trace.hold.first.f, trace.hold.second?.f, trace.hold.shape]);
  const places = states.map(placeOf);
  return states.filter((_, i) => places[i] === undefined || places.indexOf(places[i]) === i);
}

/** Stepping alone proves too little, except in a replay of some holds, if one of them was reached. */
export function gapInStepping({ name }: Test, { stepping }: Course): Gap | undefined {
  if (stepping.wasInterrupted) return { text: 'the run ended during stepping', advice: 'Let the run finish.' };
  if (!stepping.isAll || stepping.ofTest(name).some(({ trace }) => trace !== undefined)) return undefined;
  const [obstacle] = stepping.summary?.obstacles ?? [];
  const text = obstacle === undefined ? 'no hold was reached' : `no hold was reached, because ${obstacle}`;
  return { text, advice: 'Start a new run with faultline test.' };
}

export function warningAboutRestart({ name }: Test, { stepping }: Course): string | undefined {
  const { crashed, isStuck, trace } = stepping.ofTest(name).find((note) => note.crashed !== undefined) ?? {};
  if (crashed === undefined) return undefined;
  const what = `${andList(crashed)} ${isStuck ? 'stopped working' : 'exited'}`;
  const marked = trace?.statements.find(({ mark }) => mark === 'cut' || mark === 'held');
  if (trace === undefined || marked === undefined) return `${what} during stepping, and was started again`;
  const how = marked.mark === 'cut' ? 'had lost the reply to' : 'had been held at';
  return `${what} after ${trace.hold.first.f} ${how} its ${nameOf(marked)}, and was started again`;
}

/** A deadlock or a violated constraint often ends in a 500, which fails only a test with `noErrors`. */
export function warningAboutHeldError(rounds: Rounds, course: Course): string | undefined {
  for (const round of rounds.where((key) => course.stepping.has(key))) {
    const { trace, kind } = course.stepping.of(round) ?? {};
    const error = kind === 'hold' ? trace?.statements.find(({ isError }) => isError) : undefined;
    if (error === undefined || !round.some((call) => statusOf(call) === 500 && isCalm(call, course))) continue;
    return `at a hold, ${error.text} got ${error.result ?? 'an error'} (to see all statements, add noErrors: true)`;
  }
  return undefined;
}
