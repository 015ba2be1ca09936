import { isCompared, type Test } from '../file.js';

const MS_PER_ACTION = 2000;
const MOST_MS = 80_000;

/** The time that the likeliest scenarios take in a usual application. It is 0 if all tests have rules. */
export function scenariosMs(tests: readonly Test[]): number {
  const actions = tests.filter(isCompared).flatMap((test) => Object.keys(test.actions));
  return Math.min(MOST_MS, MS_PER_ACTION * actions.length);
}
