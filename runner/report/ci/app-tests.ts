/** The tests of an application in the report of a batch. Each is reported like a run of its own. */
import { groupBy } from '../../../src/history/group-by.js';
import { knownFindings } from '../../analysis/results.js';
import { defined } from '../../shared/defined.js';
import { isKnown } from '../../shared/findings.js';
import { plural, shellWord } from '../../shared/text.js';
import { APP_WORKLOAD, type TestResult } from '../../store/app-tests.js';
import type { ReportedTest } from '../../store/batch-record.js';
import { NodeNames } from '../../store/node-names.js';
import type { StoredResults } from '../../store/schema.js';
import { outcomeOf, type ReportedRun } from '../batch.js';
import { comparisonNote } from '../app-comparison.js';
import { steppingNote, textOfTest } from '../app-trace.js';
import { proofLines } from '../console/app-tests.js';
import { namedResults } from '../named-results.js';

/** What a batch keeps of a run's tests. A failed test takes the headline, so other checks that failed are added. */
export function reportedTests(results: StoredResults): readonly ReportedTest[] | undefined {
  const known = new Set(knownFindings(results).map(({ kind }) => kind));
  const tests = results.tests?.map((test): ReportedTest => {
    const { name, verdict, cause, advice, warning } = test;
    const proof = verdict === 'invalid' ? roundText(test, results) : undefined;
    return {
      name,
      verdict,
      headline: textOfTest(test),
      ...defined({ proof, cause, advice, warning }),
      ...(known.has(name) && { isKnown: true }),
    };
  });
  if (tests?.some(({ verdict }) => verdict === 'invalid') !== true) return tests;
  const others = namedResults(results).checkers.filter(({ name, valid }) => name !== APP_WORKLOAD && valid === false);
  const checks = others.map(({ name, judges, summary, anomalies }): ReportedTest => {
    const areKnown = anomalies.length > 0 && anomalies.every(isKnown);
    return {
      name: `${name} check`,
      verdict: judges === 'liveness' ? 'stuck' : 'invalid',
      headline: summary,
      ...(areKnown && { isKnown: true }),
    };
  });
  return [...tests, ...checks];
}

function roundText(test: TestResult, results: StoredResults): string {
  const lines = proofLines(test, new NodeNames(results), { columns: Infinity, color: false });
  return [lines.join('\n').trimStart(), steppingNote(test), comparisonNote(test)].filter(Boolean).join('\n');
}

/**
 * Splits a run into its findings or its tests. The run itself follows if no test accounts for its verdict, as when it
 * was stuck. A run that must find a known bug stays whole, because only the run has that expectation.
 */
export function casesOf(run: ReportedRun): readonly ReportedRun[] {
  const { tests = [], expected } = run;
  const verdict = run.besidesKnown ?? run.verdict;
  if (tests.length === 0 || expected !== 'valid') return [run, ...furtherCasesOf(run)];
  const isAccountedFor = verdict === 'valid' || tests.some((test) => countedVerdict(test) === verdict);
  const cases = [...tests.map((test) => caseOf(test, run)), ...(isAccountedFor ? [] : [run])];
  return cases.map((one) => ({ ...one, durationMs: run.durationMs / cases.length }));
}

function furtherCasesOf({ name, further = [], seed, expected, tested }: ReportedRun): readonly ReportedRun[] {
  return further.map(({ isKnown, ...finding }) => ({
    ...finding,
    seed,
    expected,
    durationMs: 0,
    ...defined({ tested }),
    name: `${name}: ${finding.name}`,
    outcome: isKnown ? 'passed' : 'failed',
    command: finding.dir === undefined ? finding.command : `faultline replay ${shellWord(finding.dir)}`,
  }));
}

function countedVerdict(test: ReportedTest): ReportedTest['verdict'] {
  return test.isKnown ? 'valid' : test.verdict;
}

function caseOf(test: ReportedTest, run: ReportedRun): ReportedRun {
  const { entry, since, tested, dir, seed, command, durationMs, expected } = run;
  const verdict = run.verdict === 'interrupted' && test.verdict !== 'invalid' ? run.verdict : test.verdict;
  const history = verdict === 'valid' ? {} : defined({ entry, since });
  return {
    ...test,
    ...{ seed, command, durationMs, expected, verdict, ...history, ...defined({ tested, dir }) },
    name: `${run.name}: ${test.name}`,
    outcome: test.isKnown ? 'passed' : outcomeOf(verdict, expected),
    tests: [test],
  };
}

/** A test in all runs of its entry. */
export interface TestTally {
  readonly outcome: 'passed' | 'failed' | 'unknown';
  /** "shop: stock failed in 2 of 10 runs" */
  readonly text: string;
}

const WORDS = { failed: 'failed', unknown: 'proved too little', passed: 'passed' };

/** How each test fared in the runs that ended with a verdict and were expected to pass. */
export function testTallies(runs: readonly ReportedRun[]): readonly TestTally[] {
  const all = runs
    .filter(({ expected, verdict }) => expected === 'valid' && verdict !== 'interrupted')
    .flatMap(({ entry, tests = [] }) => tests.map((test) => ({ entry, ...test })));
  const byName = groupBy(all, ({ entry, name }) => (entry === undefined ? name : `${entry}: ${name}`));
  return [...byName].map(([name, tests]) => {
    const outcomes = groupBy(tests, ({ verdict }) => outcomeOf(verdict, 'valid'));
    const outcome = (['failed', 'unknown'] as const).find((bad) => outcomes.has(bad)) ?? 'passed';
    const share = tests.length === 1 ? '' : ` in ${outcomes.get(outcome)?.length} of ${plural(tests.length, 'run')}`;
    const isSetAside = outcomes.get('failed')?.every((test) => test.isKnown) === true;
    const warning = tests.findLast((test) => test.warning !== undefined)?.warning;
    const text = `${name} ${WORDS[outcome]}${share}${isSetAside ? ' (known)' : ''}`;
    return {
      outcome: isSetAside ? 'passed' : outcome,
      text: warning === undefined ? text : `${text}. Warning: ${warning}`,
    };
  });
}
