// @module-tag long
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { renderHtml, type RecordedRun } from '../../../runner/report/testing/render-html.js';
import { runWithProof, staleRead, stuckRun, type Call } from '../../../runner/report/testing/proofs.js';
import { syntheticRun } from '../../../runner/report/testing/synthetic-run.js';
import { axeSerious, chromiumPath, launch, skipReason } from './browser.js';
import { DESKTOP, layoutProblems, outsideFirstView, PHONE, unreachableByTab } from './layout.js';

const TIMEOUT_MS = 60_000;
/** The results browser puts a bar of this height above the report. */
const NAVIGATION = 40;
const NUMBERS = Array.from({ length: 500 }, (_, i) => 1000 + i);
const TRANSACTION = NUMBERS.map((n) => ['append', 'x', n]);

/** Operations with long keys and values, and every outcome. */
function longCalls(count: number): readonly Call[] {
  const calls = NUMBERS.slice(0, count - 1).map((n): Call => ({
    f: n % 2 === 0 ? 'txn' : 'compare-and-set',
    key: `accounts/europe/${n}`,
    value: n % 2 === 0 ? TRANSACTION : 'w'.repeat(300),
    type: n % 5 === 1 ? 'info' : n % 5 === 2 ? 'fail' : 'ok',
  }));
  return [...calls, { f: 'read', result: NUMBERS }];
}

describe.skipIf(chromiumPath === undefined)(`the first view of a report${skipReason}`, { timeout: TIMEOUT_MS }, () => {
  let browser: Browser;
  let page: Page;
  let folder: string;
  let opened = 0;
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'faultline-first-view-'));
    browser = await launch();
    page = await browser.newPage({ permissions: ['clipboard-read', 'clipboard-write'] });
  }, TIMEOUT_MS);
  afterAll(async () => {
    await browser.close();
    rmSync(folder, { recursive: true, force: true });
  });

  async function open(run: RecordedRun): Promise<void> {
    const file = join(folder, `${opened++}.html`);
    writeFileSync(file, renderHtml({ ...run, messages: 'messages.html' }));
    await page.goto(pathToFileURL(file).href);
    await page.locator('html[data-ready]').waitFor();
  }

  async function expectInFirstView(...selectors: readonly string[]): Promise<void> {
    for (const size of [DESKTOP, PHONE]) {
      await page.setViewportSize({ ...size, height: size.height - NAVIGATION });
      for (const selector of ['h1', '.steps > *', ...selectors])
        expect(await outsideFirstView(page, selector)).toEqual([]);
      expect(await layoutProblems(page, 'header')).toEqual([]);
    }
  }

  it.each([1, 4, 9, 22])('holds a whole proof of %i operations with long values', async (count) => {
    await open(runWithProof(longCalls(count)));
    expect(await page.locator('header .operation').count()).toBe(count);
    await expectInFirstView('header .operation', 'header .wrong-mark');
  });

  it('draws the arrows of a cycle between its operations, readable at every width', async () => {
    const reason = `a long reason ${'that goes on '.repeat(9)}${'x'.repeat(80)}`;
    const edges = [2, 4, 6, 8, 10].flatMap((from) => ({ from, to: (from % 10) + 2, reason }));
    await open(runWithProof(longCalls(5), { edges: [...edges, { from: 4, to: 8, reason }] }));
    expect(await page.locator('header .arrows .head').count()).toBe(6);
    for (const size of [DESKTOP, PHONE]) {
      await page.setViewportSize(size);
      expect(await layoutProblems(page, 'header')).toEqual([]);
    }
    expect(await axeSerious(page)).toEqual([]);
  });

  it.each([
    ['a stuck run', stuckRun(), ['#cause', '#advice']],
    ['an unknown run', syntheticRun({ seed: 1, operations: 100, verdict: 'unknown' }), ['#advice']],
    ['a finding without operations', runWithProof([{ f: 'read' }], { ops: [] }), ['.steps [href="#findings"]']],
  ])('holds the next step and the progress for %s', async (_, run, selectors) => {
    await open(run);
    await expectInFirstView('.progress', ...selectors);
  });

  it('shows what a valid run has tested and what it has not, in both themes and on a phone', async () => {
    const valid = syntheticRun({ seed: 1, operations: 100 });
    await open({ ...valid, plan: { ...valid.plan, leftOut: { power: '<img src=x> is not durable' } } });
    await expectInFirstView('#advice', '#coverage .tested', '#coverage .untested h2');
    const row = page.getByRole('row', { name: 'Power failures' });
    expect(await row.textContent()).toContain('Left out because <img src=x> is not durable.');
    for (const [size, colorScheme] of [
      [DESKTOP, 'light'],
      [PHONE, 'dark'],
    ] as const) {
      await page.setViewportSize(size);
      await page.emulateMedia({ colorScheme });
      expect(await layoutProblems(page, 'header')).toEqual([]);
      expect(await axeSerious(page)).toEqual([]);
    }
  });

  it('gives a screen reader the proof as a list', async () => {
    await open(staleRead());
    expect((await page.locator('header').getByRole('list').ariaSnapshot()).replace(/\s+/g, ' ')).toMatch(
      /n1 .*write 22 .*ended at 1\.0050 s.* n2 .*read → null .*wrong answer ?, began at 2\.0000 s.*at the time: pause/,
    );
  });

  it('can be used by keyboard, and is accessible with everything unfolded', async () => {
    await open(syntheticRun({ seed: 2, operations: 100, verdict: 'invalid' }));
    for (const key of ['Tab', 'Enter', 'Tab']) await page.keyboard.press(key);
    expect(await page.locator('#timeline :focus').count()).toBe(1);
    await page.evaluate("document.querySelectorAll('details').forEach((details) => (details.open = true))");
    expect(await unreachableByTab(page)).toEqual([]);
    for (const [size, colorScheme] of [
      [DESKTOP, 'dark'],
      [PHONE, 'light'],
    ] as const) {
      await page.setViewportSize(size);
      await page.emulateMedia({ colorScheme });
      expect(await layoutProblems(page, 'section:not(#timeline)')).toEqual([]);
      expect(await axeSerious(page)).toEqual([]);
    }
  });

  it('copies the command, or selects it where there is no clipboard', async () => {
    const run = staleRead();
    await open(run);
    await page.locator('#copy-command').click();
    await page.getByText('Copied').waitFor();
    expect(await page.evaluate('navigator.clipboard.readText()')).toBe(run.plan.command);
    await page.evaluate('delete Navigator.prototype.clipboard');
    await page.locator('#copy-command').click();
    await page.getByText('Press Ctrl+C').waitFor();
    expect(await page.evaluate('getSelection().toString().trim()')).toBe(run.plan.command);
  });
});
