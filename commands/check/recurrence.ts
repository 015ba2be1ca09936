/** Says whether the replays of a run on real nodes have failed like the run. */
import { lineOf } from '../search/summary.js';
import { andList, plural, printable } from '../../runner/shared/text.js';
import type { TestResult } from '../../runner/store/app-tests.js';
import type { StoredPlan, StoredResults } from '../../runner/store/schema.js';

interface Outcome extends Partial<Pick<StoredResults, 'verdict' | 'kind' | 'checkers' | 'nodes'>> {
  readonly tests?: readonly Pick<TestResult, 'name' | 'verdict'>[];
}

/** What a replay of only holds is compared with. Each of its tests has failed once, even if it has passed since. */
export function failureOfHolds({ tests = [] }: Pick<StoredPlan, 'tests'>): Outcome {
  return { verdict: 'invalid', tests: tests.map((name) => ({ name, verdict: 'invalid' })) };
}

/** In a run with `--app`, each test that had failed must have failed in one of the replays. */
export function hasRecurred(before: Outcome, replays: readonly Outcome[]): boolean {
  if (before.verdict !== 'invalid') return false;
  const failed = testsWith('invalid', [before]);
  if (failed.length > 0) return failed.every((name) => testsWith('invalid', replays).includes(name));
  // If the finding quotes no line, any line will do.
  const hasSameLine = (replay: Outcome): boolean => [undefined, lineOf(replay)].includes(lineOf(before));
  const isSame = (replay: Outcome): boolean =>
    replay.kind === before.kind && hasSameLine(replay) && testsWith('invalid', [replay]).length === 0;
  return replays.some((replay) => replay.verdict === 'invalid' && isSame(replay));
}

/** What has become of each test that had failed. Undefined if none had. An exact replay needs no luck. */
export function recurrenceText(before: Outcome, replays: readonly Outcome[], isExact = false): string | undefined {
  const failed = testsWith('invalid', [before]);
  if (failed.length === 0 || replays.length === 0) return undefined;
  const failedNow = testsWith('invalid', replays);
  const again = failed.filter((name) => failedNow.includes(name));
  const others = failed.filter((name) => !again.includes(name));
  const passed = others.filter((name) => testsWith('valid', replays).includes(name));
  const undecided = others.filter((name) => !passed.includes(name));
  const fresh = failedNow.filter((name) => !failed.includes(name));
  const sentence = (label: string, names: readonly string[]) =>
    names.length === 0 ? [] : `${label}: ${andList(names)}.`;
  const caution = 'A race does not show every time, so confirm a fix with --times 3 or more.';
  const sentences = [
    sentence('Failed again', again),
    sentence(`Did not fail in ${replays.length === 1 ? 'this replay' : plural(replays.length, 'replay')}`, passed),
    sentence('Not tested enough to tell', undecided),
    sentence('Failed only in the replay', fresh),
    passed.length > 0 && replays.length < 3 && !isExact ? caution : [],
  ];
  return printable(sentences.flat().join(' '));
}

function testsWith(verdict: TestResult['verdict'], outcomes: readonly Outcome[]): readonly string[] {
  const tests = outcomes.flatMap((outcome) => outcome.tests ?? []);
  return [...new Set(tests.filter((test) => test.verdict === verdict).map(({ name }) => name))];
}
