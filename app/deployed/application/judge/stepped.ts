/** What stepping adds to the result of a test. */
import { NS_PER_MS } from '../../../../src/time/clock.js';
import { andList } from '../../../shared/text.js';
import type { Trace } from '../../../store/stepping.js';
import type { Test } from '../file.js';
import { endOf } from '../round.js';
import { isAfterLoad } from '../serial/references.js';
import type { Failure } from './failure.js';
import type { Gap } from './gaps.js';
import type { WrongState } from './serial/wrong-state.js';
import type { Course } from './unreadable.js';

/** A job that was not done this long before the first fault is taken to be missing because of the interruption. */
const JOB_NS = 5000 * NS_PER_MS;

/** The statements of a failure. It has none if its round was not stepped, or if a later fault may be to blame. */
export function traceOf(failure: Failure | WrongState, course: Course): Trace | undefined {
  if ('states' in failure) return failure.trace;
  const { calls, wrong, broken } = failure;
  const note = course.stepping.of(calls);
  if (note === undefined) return undefined;
  const hasHadTime = broken === 'eventually' && note.toNs + JOB_NS < course.firstFaultNs;
  return endOf(wrong) < course.firstFault || isAfterLoad(calls, course) || hasHadTime ? note.trace : undefined;
}

/** A replay of some holds has tested nothing unless one of them was reached. */
export function gapInReplay({ name }: Test, { stepping }: Course): Gap | undefined {
  if (!stepping.isAll || stepping.ofTest(name).some(({ trace }) => trace !== undefined)) return undefined;
  const [obstacle] = stepping.summary?.obstacles ?? [];
  const text = obstacle === undefined ? 'no hold was reached' : `no hold was reached, because ${obstacle}`;
  return { text, advice: 'Start a new run with faultline test.' };
}

export function warningsAboutStepping({ name }: Test, { stepping }: Course): readonly string[] {
  const { crashed, trace, kind } = stepping.ofTest(name).find((note) => note.crashed !== undefined) ?? {};
  if (crashed === undefined) return [];
  const statement = trace?.statements.find(({ mark }) => mark === 'cut' || mark === 'held')?.text ?? 'a statement';
  const when = kind === 'cut' ? `the reply to ${statement} was lost` : `a call was held at ${statement}`;
  return [`${andList(crashed)} crashed after ${when}, and was started again`];
}
