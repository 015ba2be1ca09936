import { describe, expect, it } from 'vitest';
import type { TestResult } from '../../store/app-tests.js';
import type { Explained, Traced } from '../../store/stepping.js';
import { failedAppRun, PASSED, stockTrace } from '../testing/app-run.js';
import { testLines } from './app-tests.js';
import { traceLines } from './app-trace.js';

const LAYOUT = { columns: 80, color: false };
const textOf = (trace: Explained): string => traceLines(trace, LAYOUT).join('\n');
const [READ, OTHER_READ, OTHER_WRITE, WRITE] = stockTrace().statements as [Traced, Traced, Traced, Traced];

describe('the statements of a round', () => {
  it('stand side by side, and wrap within their columns', () => {
    expect(textOf(stockTrace())).toMatchInlineSnapshot(`
      "
            A: buy                              │ B: buy
            SELECT stock FROM products          │
              WHERE id = <a> → 1                │
            (faultline holds A while B runs)    │
                                                │ SELECT stock FROM products
                                                │   WHERE id = <a> → 1
                                                │ UPDATE products
                                                │   SET stock = stock - 1,
                                                │   sold = sold + 1 WHERE id = <a>
                                                │   → 1 row
            UPDATE products                     │
              SET stock = stock - 1,            │
              sold = sold + 1 WHERE id = <a>    │
              → 1 row                           │
            This shows 4 of 9 statements. Values that the test did not send or read
            appear as <a>, <b> and so on.

          Both read it.
          Usual cure: Lock the row."
    `);
  });

  it('show a hold before a statement where the other call began, and a wait where it was', () => {
    const { mark: _, ...read } = READ;
    const statements: Traced[] = [read, { ...OTHER_WRITE, mark: 'waited' }, { ...WRITE, mark: 'held' }];
    const trace = stockTrace();
    const text = textOf({ ...trace, statements, hold: { ...trace.hold, isBefore: true }, leaseMs: 1000 });
    expect(text).toMatch(
      /SELECT.*holds A past its lease.*│ UPDATE.*│ \(this reply came only after.*went on\)\n +UPDATE/s,
    );
  });

  it('have one column after a lost reply, and name a database besides the one for SQL', () => {
    const job: Traced = { ...WRITE, database: 'redis', protocol: 'redis', text: 'LPUSH jobs 1', mark: 'unsent' };
    const { second: _, ...hold } = stockTrace().hold;
    const text = textOf({ ...stockTrace(), hold, statements: [{ ...WRITE, mark: 'cut' }, job] });
    expect(text).toMatch(/ {6}UPDATE.*the reply is lost\)\s+\(never sent:\)\s+\[redis\] LPUSH.*1 of 9 statements/s);
    expect(text).not.toContain('│');
  });

  it('stay within the width and print no control character, whatever they contain', () => {
    const trace = stockTrace(`\u001b[2J${'x'.repeat(50)}`);
    const lines = traceLines({ ...trace, statements: [...trace.statements, { ...OTHER_READ, database: 'b' }] }, LAYOUT);
    expect(lines.filter((line) => line.length >= 80 || line.includes('\u001b'))).toEqual([]);
  });
});

describe('how far a test was stepped', () => {
  const lineOf = (test: TestResult): string =>
    testLines({ ...failedAppRun().results, tests: [test] }, LAYOUT)
      .join(' ')
      .replace(/\s+/g, ' ');

  it.each([
    [{ holds: 6, cuts: 5, missed: 0 }, 'rounds; 6 holds and 5 lost replies'],
    [{ holds: 3, cuts: 0, missed: 2, isCutShort: true }, 'rounds; 3 holds (2 not reached, unfinished)'],
    [{ holds: 0, cuts: 0, missed: 0 }, 'rounds; no statement to hold'],
    [{ holds: 1, cuts: 0, missed: 0, isChanged: true }, '1 hold The call no longer sends the statement'],
  ] as const)('is in the line of a pass: %o', (stepped, words) => {
    expect(lineOf({ ...PASSED, stepped })).toContain(words);
  });

  it('is mentioned for a failure only if the failure has no statements', () => {
    const failed = { ...failedAppRun().results.tests![1]!, stepped: { holds: 6, cuts: 0, missed: 0 } };
    expect(lineOf(failed)).toContain('6 holds');
    expect(lineOf({ ...failed, trace: stockTrace() })).not.toContain('6 holds');
  });
});
