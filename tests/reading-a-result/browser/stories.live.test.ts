// @module-tag long
import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it } from 'vitest';
import { findingsHtml } from '../../../runner/report/explain/render.js';
import { renderHtml } from '../../../runner/report/testing/render-html.js';
import { staleRead } from '../../../runner/report/testing/proofs.js';
import { simplestFirst } from '../../../runner/shared/findings.js';
import { resultAnswer } from '../../../runner/shared/result-answer.js';
import type { StoredChecker } from '../../../runner/store/schema.js';
import { historyOf, KILL, records, type Call } from '../../../checkers/delivery/testing/mishaps.js';
import { checkerOf } from '../../../checkers/index.js';
import { CONTEXT } from '../../../checkers/testing/script.js';
import { blankPage } from './blank-page.js';
import { axeSerious, chromiumPath, skipReason } from './browser.js';
import { layoutProblems, outsideFirstView, PHONE } from './layout.js';

const TIMEOUT_MS = 120_000;
const LAPTOP = { width: 1280, height: 800 };

type Steps = readonly (Call | typeof KILL)[];

const enqueue = (value: unknown): Call => [0, 'n1', 'enqueue', value];
const drain = (...values: unknown[]): Call => [2, 'n2', 'drain', null, values];
const send = (value: number, offset: number): Call => [0, 'n1', 'send', value, offset];
/** Records that have nothing to do with the finding. */
const OTHERS = Array.from({ length: 300 }, (_, i) => 1000 + i);
const longPoll = (...first: unknown[]): Steps => [
  ...OTHERS.map((value, i) => send(value, first.length + i)),
  [2, 'n2', 'poll', 0, records(...first, ...OTHERS)],
];

const CASES: readonly (readonly [string, string, Steps, RegExp])[] = [
  [
    'lost message',
    'queue',
    [enqueue(7), KILL, drain()],
    /Process 0 sent message 7, and n1 confirmed it.*n1 killed.*Process 2 found the queue empty at n2/,
  ],
  [
    'doubled message',
    'queue',
    [enqueue(7), [1, 'n1', 'dequeue', null, 7], [1, 'n1', 'ack', 7], KILL, drain(7)],
    /sent message 7.*n1 delivered message 7 to process 1.*acknowledged.*n1 killed.*✗ n2 .* 7 again, to process 2/,
  ],
  [
    'reordered message',
    'queue',
    [enqueue(7), enqueue(8), ...OTHERS.map(enqueue), KILL, drain(8, 7, ...OTHERS)],
    /sent message 7.*then sent message 8.*n1 killed.*✗ n2 delivered message 8 to process 2, ahead of 7.*message 7/,
  ],
  [
    'lost record',
    'log',
    [send(7, 0), KILL, ...longPoll(undefined)],
    /record 7 to partition p0, and n1 confirmed it at offset 0.*n1 killed.*✗ At n2, process 2 .* without record 7/,
  ],
  [
    'doubled record',
    'log',
    [send(7, 0), KILL, ...longPoll(7, 7)],
    /sent record 7 .* at offset 0.*n1 killed.*✗ At n2, process 2 read record 7 at offset 1: a second copy/,
  ],
  [
    'reordered record',
    'log',
    [send(7, 1), KILL, send(8, 0), ...longPoll(8, 7)],
    /sent record 7 .* at offset 1.*n1 killed.*✗ Process 0 sent record 8 .* at offset 0, ahead of 7/,
  ],
];

/** The report of a run with this history, and the page of `check --explain`. */
async function pagesOf(name: string, steps: Steps, promise = 'exactly-once+fifo'): Promise<readonly [string, string]> {
  const history = historyOf(steps, name === 'log' ? 'p0' : undefined);
  const result = await checkerOf({ checker: name, options: { promise } }).check(history, CONTEXT);
  const base = staleRead();
  const checkers = [{ name, judges: 'safety', ...result } as StoredChecker];
  const verdict = result.valid === true ? 'valid' : 'invalid';
  const results = { ...base.results, verdict, checkers, headline: resultAnswer(result).sentence } as const;
  return [
    renderHtml({ ...base, ops: history.ops, results }),
    findingsHtml(simplestFirst(result.anomalies), { title: 'a file' }),
  ];
}

describe.skipIf(chromiumPath === undefined)(
  `the first screen for a broker${skipReason}`,
  { timeout: TIMEOUT_MS },
  () => {
    let page: Page;
    let errors: readonly string[];
    let open: (text: string) => Promise<void>;
    beforeAll(async () => {
      const blank = await blankPage(LAPTOP);
      ({ page, errors, open } = blank);
      return blank.close;
    }, TIMEOUT_MS);

    const textOf = async (selector: string): Promise<string> =>
      (await page.locator(selector).first().innerText()).replace(/\s+/g, ' ');

    it.each(CASES)('tells the story of a %s', async (_, checker, steps, facts) => {
      for (const text of await pagesOf(checker, steps)) {
        await open(text);
        expect(await textOf('.tale')).toMatch(facts);
        expect(await textOf('.tale')).not.toMatch(/\b1[0-2]\d\d\b/);
        for (const size of [LAPTOP, PHONE]) {
          await page.setViewportSize(size);
          // The drawing of a log comes before its story.
          expect(await outsideFirstView(page, checker === 'log' ? 'h1, .offsets' : 'h1, .tale')).toEqual([]);
        }
      }
    });

    it('names the other kinds of finding, and keeps markup in a message as text', async () => {
      const odd = '<img src=x>'.repeat(9);
      const steps = [enqueue(odd), enqueue(7), enqueue(8), KILL, drain(8, 7, 7)] as const;
      for (const text of await pagesOf('queue', steps)) {
        await open(text);
        expect(await textOf('.tale')).toContain('sent message "<img src=x>');
        expect(await textOf('.besides')).toMatch(/Message 7 was delivered twice.*delivered message 8 before 7/);
        expect(await outsideFirstView(page, '.besides')).toEqual([]);
        await page.emulateMedia({ colorScheme: 'dark' });
        expect(await axeSerious(page)).toEqual([]);
        await page.emulateMedia({ colorScheme: 'light' });
        for (const size of [LAPTOP, PHONE]) {
          await page.setViewportSize(size);
          expect(await layoutProblems(page, '.tale')).toEqual([]);
        }
      }
      expect(errors).toEqual([]);
    });

    it('shows what the promise allowed, and the time to delivery', async () => {
      const [report] = await pagesOf('queue', [enqueue(7), drain(7), drain(7), drain()], 'at-least-once');
      await open(report);
      expect(await textOf('header')).toMatch(
        /1 message came again, which at-least-once allows.*delivery: median 200 ms/,
      );
      expect(await outsideFirstView(page, '.extent, #main-figures')).toEqual([]);
    });
  },
);
