import { expect, it } from 'vitest';
import { failedAppRun, PASSED } from '../../runner/report/testing/app-run.js';
import { compareCheckers } from './comparison.js';
import { runPage } from './pages/run.js';

const { plan, run, results } = failedAppRun();
const files = { plan, run, results, troubles: [] };

it("lists an application's tests on the page of a run without a report", () => {
  const [place, context] = [
    { dir: 'shop/1', path: 'shop/1' },
    { dir: 'shop/1', listed: undefined },
  ];
  expect(runPage({ place, context, files, entries: [] })).toMatch(/Tests<\/h2>.*ran at the same time.*90 answers/s);
});

it('compares two runs of an application test by test', () => {
  const fixed = { ...files, results: { ...results, tests: [PASSED, { ...PASSED, name: 'stock' }] } };
  expect(compareCheckers(files, fixed).filter(({ differs }) => differs)).toEqual([
    { name: 'test stock', values: ['failed: read returned -1', 'passed'], differs: true },
  ]);
});
