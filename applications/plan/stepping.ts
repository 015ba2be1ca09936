/** Plans the stepping of a run with `--app`. */
import { meansAll, nemesisOfFault, REQUEST } from '../../runner/index.js';
import type { SteppingPlan } from '../../src/history/holds.js';
import type { TestOptions } from '../../src/options/test-options.js';
import type { AppFile, Test } from '../file.js';

/** The time without --time. The likely holds may take up to three times as long. */
const USUAL = { perActionMs: 4000, leastMs: 30_000, mostMs: 120_000 };
const STRETCH = 3;
/** The limit with --time. */
const WITH_TIME = { share: 1 / 3, leastMs: 5000 };

/** Returns undefined with `--stepping off`. */
export function steppingOf({ tests }: Pick<AppFile, 'tests'>, options: Partial<TestOptions>): SteppingPlan | undefined {
  const { stepping, time, nemesis = ['all'] } = options;
  if (stepping === 'off') return undefined;
  return {
    ...(time === undefined ? usualSteppingTime(tests) : { timeMs: steppingMsBeside(time) }),
    hasFaults: meansAll(nemesis) || nemesis.some((fault) => nemesisOfFault(fault) === REQUEST),
  };
}

/** The time for stepping these tests in a run without --time. */
export function usualSteppingTime(tests: readonly Pick<Test, 'actions'>[]): Record<'timeMs' | 'usualMs', number> {
  const actions = tests.flatMap((test) => Object.keys(test.actions)).length;
  const usualMs = Math.min(USUAL.mostMs, Math.max(USUAL.leastMs, actions * USUAL.perActionMs));
  return { usualMs, timeMs: Math.min(USUAL.mostMs, STRETCH * usualMs) };
}

function steppingMsBeside(loadMs: number): number {
  return Math.max(WITH_TIME.leastMs, Math.round(WITH_TIME.share * loadMs));
}
