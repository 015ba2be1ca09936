import { describe, expect, it } from 'vitest';
import type { TestStep } from '../../store/app-tests.js';
import { failedAppRun, stockTrace } from '../testing/app-run.js';
import { renderHtml, type RecordedRun } from '../testing/render-html.js';

const bodyOf = (input: RecordedRun): string => /<header>.*<\/footer>/s.exec(renderHtml(input))?.[0] ?? '';

describe('the report of an application', () => {
  const body = bodyOf(failedAppRun());

  it('begins with the test that failed, tells its finding once, and gives the others a line', () => {
    expect(body).toContain('The test stock failed.</h1>');
    expect(body.match(/read returned -1/g)).toHaveLength(1);
    expect(body).toMatch(/ran at the same time.*data-anomaly="0".*Lock it.*90 answers in 9 rounds.*<\/header>/s);
    expect(body).not.toMatch(/leader|election/i);
  });

  it('draws overlapping calls side by side, and marks the repeat and the wrong answer', () => {
    const lanes = body.match(/<li class="lane (ok|wrong).*?<\/li>/g) ?? [];
    const [first, second, read] = lanes.map((lane) => {
      const [, x, width] = /class="call" x="([\d.]+)%" width="([\d.]+)%"/.exec(lane) ?? [];
      return { from: Number(x), to: Number(x) + Number(width) };
    });
    expect(second?.from).toBeLessThan(first?.to ?? 0);
    expect(second?.to).toBeLessThan(read?.from ?? 0);
    expect(lanes.map((lane) => lane.match(/concurrent|503|repeated|wrong answer/g))).toEqual([
      ['concurrent'],
      ['concurrent', '503', 'repeated'],
      ['wrong answer'],
    ]);
  });

  it('has a column for the statements of each call, in which markup stays text', () => {
    const parts = failedAppRun();
    const stepped = { holds: 6, cuts: 0, missed: 0 };
    const trace = stockTrace('<img>');
    const tests = parts.results.tests!.map((test) => ({ ...test, stepped, ...(test.steps && { trace }) }));
    const page = bodyOf({ ...parts, results: { ...parts.results, tests } });
    expect(page).toMatch(/holds A while B runs<\/td><td><\/td><\/tr><tr><td><\/td><td class="sent"><code>SELECT stock/);
    expect(page).toMatch(/Both read it.*Usual cure:.*Lock the row.*90 answers in 9 rounds; 6 holds/s);
    expect(page).not.toContain('<img>');
  });

  it('folds a setup of several requests, and expands a clipped value on a click', () => {
    const parts = failedAppRun();
    const full = { request: 'GET /stock', answer: '200 the whole answer' };
    const changed = (step: TestStep): TestStep => (step.event === 1 ? { ...step, call: 'setup' } : { ...step, full });
    const tests = parts.results.tests!.map((test) => ({ ...test, steps: test.steps?.map(changed) ?? [] }));
    const folded = bodyOf({ ...parts, results: { ...parts.results, tests } });
    expect(folded).toMatch(/<b>setup<\/b>.*?<summary>2 requests<\/summary>/s);
    expect(folded).toMatch(/wrong answer<\/b><\/summary><code class="full">GET \/stock → <b>200 the whole answer/);
  });

  it('keeps the findings of other checkers', () => {
    const parts = failedAppRun();
    const anomalies = [{ kind: 'stuck', message: 'api never answered again', ops: [] }];
    const stuck = { name: 'liveness', judges: 'liveness', valid: false, summary: '', anomalies } as const;
    const results = { ...parts.results, checkers: [...parts.results.checkers, stuck] };
    expect(bodyOf({ ...parts, results })).toContain('api never answered again');
  });

  it("keeps the user's text as text", () => {
    const hostile = bodyOf(failedAppRun('<img src=x>'));
    expect(hostile).toContain('POST /buy&#60;img');
    expect(hostile).not.toContain('<img');
  });
});
