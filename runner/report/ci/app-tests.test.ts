import { describe, expect, it } from 'vitest';
import { APP_WORKLOAD } from '../../store/app-tests.js';
import { batchRecordSchema } from '../../store/batch-record.js';
import type { StoredChecker, StoredResults } from '../../store/schema.js';
import { outcomeOf, type ReportedRun, type RunVerdict } from '../batch.js';
import { batchSummaryText } from '../console/batch-summary.js';
import { failedAppRun, PASSED } from '../testing/app-run.js';
import { reportedTests } from './app-tests.js';
import { junitXml } from './junit.js';
import { githubAnnotator } from './log.js';
import { stepSummary } from './step-summary.js';
import { BATCH, RUN } from './testing/batch.js';

const { results } = failedAppRun();

function runOf(verdict: RunVerdict, changes: Partial<StoredResults> = {}): ReportedRun {
  const tests = reportedTests({ ...results, ...changes }) ?? [];
  return { ...RUN, name: 'shop', entry: 'shop', verdict, outcome: outcomeOf(verdict, 'valid'), tests };
}

const batchOf = (...runs: ReportedRun[]) => ({ ...BATCH, runs, leftOut: [], flaky: [] });

/** The name of each test case, with its result if it did not pass. */
function casesIn(run: ReportedRun): readonly string[] {
  const cases = junitXml(batchOf(run)).split('<testcase').slice(1);
  return cases.map((xml) =>
    [/ name="(.*?)"/, /<(failure|error|skipped)/].flatMap((part) => part.exec(xml)?.[1] ?? []).join(' '),
  );
}

describe('the tests of an application in a batch', () => {
  it('have a JUnit case each, with the round in the failure', () => {
    expect(casesIn(runOf('invalid'))).toEqual(['shop: orders', 'shop: stock failure']);
    const xml = junitXml(batchOf(runOf('invalid')));
    expect(xml).toContain('tests="2" failures="1" errors="0" skipped="0"');
    expect(xml).toMatch(
      /read returned -1\nproof: 2 of 9 rounds.*┌ buy +POST \/buy → 200.*\[wrong\]\ncause: Two calls/s,
    );
  });

  it.each([
    ['valid', []],
    ['stuck', ['shop failure']],
    ['invalid', ['shop failure']],
    ['unknown', ['shop failure']],
    ['crashed', ['shop error']],
  ] as const)('do not hide that the run was %s although they passed', (verdict, ofRun) => {
    expect(casesIn(runOf(verdict, { tests: [PASSED] }))).toEqual(['shop: orders', ...ofRun]);
  });

  it('pass if their failure is known, but do not hide that the rest of the run was undecided', () => {
    const anomalies = [{ kind: 'stock', message: '', ops: [], knownAs: ['stock'] }];
    const run = runOf('invalid', {
      checkers: [{ name: APP_WORKLOAD, judges: 'safety', valid: false, summary: '', anomalies }],
    });
    const tests = ['shop: orders', 'shop: stock'];
    expect(casesIn({ ...run, besidesKnown: 'valid', outcome: 'passed' })).toEqual(tests);
    expect(casesIn({ ...run, besidesKnown: 'unknown', outcome: 'unknown' })).toEqual([...tests, 'shop failure']);
  });

  it('do not hide that the run was also stuck', () => {
    const stuck: StoredChecker = { name: 'liveness', judges: 'liveness', valid: false, summary: '', anomalies: [] };
    const run = runOf('invalid', { checkers: [...results.checkers, stuck] });
    expect(casesIn(run)).toEqual(['shop: orders', 'shop: stock failure', 'shop: liveness check failure']);
  });

  it('fail if they proved too little, and are skipped if the run was interrupted', () => {
    expect(casesIn(runOf('unknown', { tests: [{ ...PASSED, verdict: 'unknown' }] }))).toEqual(['shop: orders failure']);
    expect(casesIn(runOf('interrupted', { tests: [PASSED] }))).toEqual(['shop: orders skipped', 'shop skipped']);
  });

  it('stay one case if the run must find a known bug', () => {
    expect(casesIn({ ...runOf('invalid'), expected: 'invalid', outcome: 'passed' })).toEqual(['shop']);
  });

  it('are counted over the runs and shown with their round in both summaries', () => {
    const batch = batchOf(runOf('invalid'), runOf('valid', { tests: [PASSED, { ...PASSED, name: 'stock' }] }));
    for (const text of [stepSummary(batch), batchSummaryText(batch, { columns: 100, color: false })]) {
      expect(text).toContain('shop: stock failed in 1 of 2 runs');
      expect(text).toContain('shop: orders passed in 2 of 2 runs');
      expect(text).toMatch(/┌ buy +POST \/buy → 200/);
    }
  });

  it('are described once on the console, however many runs they failed in', () => {
    const text = batchSummaryText(batchOf(runOf('invalid'), runOf('invalid')), { columns: 100, color: false });
    expect(text.match(/^shop: stock$/gm)).toHaveLength(1);
    expect(text).toContain('shop: stock failed in 2 of 2 runs');
  });

  it('get an annotation if they failed', () => {
    expect(githubAnnotator().run(runOf('invalid'), {})).toMatch(/^::error title=shop%3A stock%3A invalid::read .*\n$/);
  });

  it('survive the record from which the report of shards is built', () => {
    const run = runOf('invalid');
    expect(batchRecordSchema.shape.runs.parse([run])[0]?.tests).toEqual(run.tests);
  });
});
