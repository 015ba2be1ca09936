/** What the answer of a run says about replaying its holds. */
import {
  hasFailedOnlyAtHolds,
  holdsText,
  plural,
  showCount,
  type Headline,
  type Plan,
  type StoredResults,
  type TestResult,
} from '../../runner/index.js';

type Answer = Headline & Pick<StoredResults, 'tests'>;

const TO_CHECK_FIX = 'To check a fix in seconds, use faultline replay on this run, which repeats exactly what failed.';
const AFTER_PASS = 'Nothing else was tested, so other races may remain. A full run looks for them.';

/** A failure at a hold gets a pointer to `replay`. A replay of only the holds claims no more than it has played. */
export function withReplayWords(
  answer: Answer,
  { stepping }: Pick<Plan, 'stepping'>,
  results: Pick<StoredResults, 'verdict' | 'checkers'>,
): Answer {
  const { advice, tests = [], ...rest } = answer;
  if (stepping?.isAll !== true) {
    if (!hasFailedOnlyAtHolds({ ...results, tests })) return answer;
    return { ...answer, advice: [TO_CHECK_FIX, advice].filter(Boolean).join(' ') };
  }
  if (results.verdict === 'valid') return { headline: passedText(tests), advice: AFTER_PASS, tests };
  // The usual advice after a failed test is about --tests and --time, which a replay does not have.
  return tests.some(({ verdict }) => verdict === 'invalid') ? { ...rest, tests } : answer;
}

function passedText(tests: readonly TestResult[]): string {
  const sumOf = (name: 'holds' | 'cuts' | 'missed'): number =>
    tests.reduce((sum, { stepped }) => sum + (stepped?.[name] ?? 0), 0);
  const holds = sumOf('holds');
  const cuts = sumOf('cuts');
  const missed = sumOf('missed');
  const played = holdsText(holds, cuts);
  if (missed === 0) return `The replay passed ${played}.`;
  return `Of ${played}, ${showCount(holds + cuts - missed)} passed and ${plural(missed, 'was', 'were')} not reached.`;
}
