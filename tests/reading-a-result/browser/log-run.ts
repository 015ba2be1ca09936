/** The report of a run in which a log breaks its promise. */
import type { History } from '../../../src/history/history.js';
import { historyOf, KILL, type Call } from '../../../checkers/delivery/testing/mishaps.js';
import { judged } from '../../../checkers/delivery/testing/samples.js';
import { resultAnswer } from '../../../runner/shared/result-answer.js';
import type { StoredChecker, StoredResults } from '../../../runner/store/schema.js';
import { staleRead } from '../../../runner/report/testing/proofs.js';
import { renderHtml } from '../../../runner/report/testing/render-html.js';

const AFTERWARD = [410, 411, 530, 531, 532].map((value, n) => [95 + n, value]);

/** n1 confirms 412 at offset 97 and is killed, and n2 puts 530 there. */
export const OVERWRITTEN = historyOf(
  [
    ...[410, 411, 412, 413].map((value, n): Call => [n % 2, 'n1', 'send', value, 95 + n]),
    KILL,
    ...[530, 531, 532].map((value, n): Call => [n % 2, 'n2', 'send', value, 97 + n]),
    ...[2, 3, 4].map((process): Call => [process, 'n2', 'poll', 0, AFTERWARD]),
  ],
  'p0',
);

/** `change` may alter the results before they are shown. */
export async function logReport({ ops }: History, change = (results: StoredResults) => results): Promise<string> {
  const result = await judged({ model: 'log', events: ops }, 'at-least-once');
  const base = staleRead();
  const checkers = [{ name: 'log', judges: 'safety', ...result } as StoredChecker];
  const results = { ...base.results, checkers, headline: resultAnswer(result).sentence };
  return renderHtml({ ...base, ops, results: change(results) });
}
