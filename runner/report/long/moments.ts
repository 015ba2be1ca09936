/** The moments of a long run around which its report shows everything. */
import type { History } from '../../../src/history/history.js';
import { OUTCOME } from '../../../src/history/table/index.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { storyTimes } from '../../shared/findings.js';
import { forEachCompleted } from '../charts/completed.js';
import type { Stretch } from '../charts/shares.js';
import type { ReportFinding } from '../html/finding.js';
import { abridged } from '../html/proof.js';

/** Of a longer proof, only the first and the last operations get their surroundings. */
const MOST_OF_PROOF = 12;

export interface Moment {
  /** In nanoseconds. */
  readonly time: number;
  /** What happened then, as a noun phrase. */
  readonly what: string;
}

/** When the operations of a finding began and ended, and the times of its story. */
export function timesOf(finding: ReportFinding): readonly number[] {
  const operations = [...abridged(finding, MOST_OF_PROOF), ...(finding.lost ? [finding.lost] : [])];
  const times = operations.flatMap(({ invoke, completion = invoke }) => [invoke.time, completion.time]);
  return [...times, ...storyTimes(finding.anomaly).slice(-MOST_OF_PROOF)];
}

/** What is worth a look in any run: the start and the end of the longest wait for a success, and the healing. */
export function landmarksOf({ recorded, spans }: AnalyzedHistory): readonly Moment[] {
  const healing = spans.phases.find(({ label }) => label === 'heal')?.from;
  const wait = longestWait(recorded, healing ?? spans.end);
  const what = 'the longest wait for a success';
  return [
    ...(wait === undefined ? [] : [wait.from, wait.to].map((time) => ({ time, what }))),
    healing === undefined ? { time: spans.end, what: 'the end' } : { time: healing, what: 'the healing' },
  ];
}

/** The longest time from one success to the next, or to `end`. Undefined if nothing succeeded before then. */
function longestWait(history: History, end: number): Stretch | undefined {
  let longest = { from: 0, to: 0 };
  let last = -1;
  const waitedUntil = (time: number): void => {
    if (last >= 0 && time - last > longest.to - longest.from) longest = { from: last, to: time };
    last = time;
  };
  forEachCompleted(history, (outcome, _invoked, ended) => {
    if (outcome === OUTCOME.ok && ended <= end) waitedUntil(ended);
  });
  waitedUntil(end);
  return longest.to > longest.from ? longest : undefined;
}
