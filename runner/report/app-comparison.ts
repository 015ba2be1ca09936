/** What the console and the report say about a test that was compared with the serial orders of its calls. */
import { andList, plural, showCount } from '../shared/text.js';
import { hasEarlierRead, type TestProof, type TestResult, type TestStep } from '../store/app-tests.js';

/** The proof of a failed test, and those for its further fields. */
export function proofsOf(test: TestResult): readonly TestProof[] {
  return [test, ...(test.others ?? [])];
}

/** The table stands for the read that found the state, unless that is shown beside an earlier read. */
export function stepsToShow({ steps = [], states }: TestProof): readonly TestStep[] {
  const others = steps.filter(({ isWrong }) => isWrong !== true);
  return states === undefined || hasEarlierRead(steps) ? steps : others;
}

/** Such as "4 of 63 rounds failed". */
export function tallyOf({ alike }: TestProof, { failedRounds, rounds }: TestResult): { text: string; count: number } {
  const count = alike?.rounds ?? failedRounds;
  const where = alike !== undefined && alike.scenarios > 1 ? `, in ${plural(alike.scenarios, 'scenario')}` : '';
  return { text: `${showCount(count)} of ${plural(rounds, 'round')} failed${where}`, count };
}

/** Says what was left out of the comparison. It names at most `limit` fields that vary. */
export function comparisonNote({ compared, verdict }: TestResult, limit = Infinity): string | undefined {
  if (compared === undefined) return undefined;
  const { played, planned, varying, ignored = [], openRounds } = compared;
  const sentences = [
    // The text of a test that has passed says this.
    verdict !== 'valid' && `Played ${showCount(played)} of ${plural(planned, 'scenario')}.`,
    varying.length > 0 && `Not compared, because they vary: ${andList(varying, limit)}.`,
    ignored.length > 0 && `Ignored: ${andList(ignored)}.`,
    openRounds !== undefined && `The serial orders of ${plural(openRounds, 'round')} were not all played.`,
  ];
  return sentences.filter(Boolean).join(' ') || undefined;
}
