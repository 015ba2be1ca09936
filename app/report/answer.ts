import { simplestFirst } from '../shared/findings.js';
import type { Answer } from '../shared/answer.js';
import { plural } from '../shared/text.js';
import type { StoredAnomaly, StoredResults } from '../store/schema.js';

/** The findings that decided the verdict, the simplest first. The headline is about the first. */
export function decisiveFindings({
  checkers,
  kind,
}: Pick<StoredResults, 'checkers' | 'kind'>): readonly StoredAnomaly[] {
  return simplestFirst(
    checkers.flatMap(({ judges, valid, anomalies }) => (judges === kind && valid === false ? anomalies : [])),
  );
}

/** What the console and the pages say first about a run. */
export function answerOf(results: StoredResults): Answer {
  const { headline, cause, advice, operations, faults } = results;
  const extent = [
    plural(
      operations.reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0),
      'operation',
    ),
    `${plural(faults.filter(({ effect }) => effect?.observed === true).length, 'fault')} took effect`,
  ];
  const verdict = results.verdict === 'invalid' && results.kind === 'liveness' ? 'stuck' : results.verdict;
  return { verdict, sentence: headline, extent, cause, advice };
}
