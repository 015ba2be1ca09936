import { andList } from '../shared/text.js';
import type { StoredResults } from '../store/schema.js';
import { NodeNames } from '../store/node-names.js';

const MAX_SERVICES = 4;

/** The verdict in a few words, distinguishable without color. */
export function verdictWords({ verdict, kind, tests, besidesKnown, checkers }: StoredResults): string {
  if (besidesKnown !== undefined) return 'INVALID: only known findings';
  if (tests?.some((test) => test.verdict === 'invalid') === true) return 'INVALID: a test failed';
  if (verdict === 'valid') return 'VALID: no violation found';
  if (verdict === 'unknown')
    return kind === 'coverage' ? 'UNKNOWN: the test showed too little' : 'UNKNOWN: not decided';
  const isSafe = !checkers.some(({ judges, valid }) => judges === 'safety' && valid === false);
  return kind === 'liveness' && isSafe ? 'INVALID: safe but stuck' : 'INVALID: a promise was broken';
}

/** Says that a verdict does not cover a project's application, if that was not started. */
export function unstartedText({ unstartedUsers }: Pick<StoredResults, 'unstartedUsers'>): string | undefined {
  if (unstartedUsers === undefined) return undefined;
  return `application not started or tested: ${andList(unstartedUsers, MAX_SERVICES)} (see faultline init app)`;
}

/** The warnings about a run, apart from its findings. */
export function troublesOf({ troubles, interrupted }: StoredResults): readonly string[] {
  return interrupted ? ['The run was interrupted: it is shorter than planned.', ...troubles] : troubles;
}

/** The exits that no fault caused, each with its node and the end of its log. */
export function unexpectedExitsOf(results: StoredResults): readonly string[] {
  const names = new NodeNames(results);
  return results.nodes.flatMap(({ name, unexpectedExits }) =>
    unexpectedExits.map((exit) => `${names.title(name)}: ${exit}`),
  );
}
