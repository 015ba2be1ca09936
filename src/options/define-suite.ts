import type { Suite } from './suite-schema.js';

/**
 * Types a suite that is written as a module, for `faultline test --suite nightly.suite.mjs`.
 * @example
 * export default defineSuite({ name: 'nightly', entries: [{ name: 'registers', workload: 'register', time: '60s' }] });
 */
export function defineSuite(suite: Suite): Suite {
  return suite;
}

export type { Suite, SuiteEntry } from './suite-schema.js';
