import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it } from 'vitest';
import { AnalyzedHistory } from '../../../runner/analysis/analyzed-history.js';
import { decisiveFindings } from '../../../runner/analysis/results.js';
import { walkHtml } from '../../../runner/report/explain/render.js';
import { renderHtml } from '../../../runner/report/testing/render-html.js';
import { longCycle, lostUpdate } from '../../../runner/report/testing/cycles.js';
import { axeSerious, chromiumPath, launch, skipReason, watchErrors } from './browser.js';
import { layoutProblems, outsideFirstView, PHONE } from './layout.js';

const TIMEOUT_MS = 60_000;
const LAPTOP = { width: 1280, height: 800 };

describe.skipIf(chromiumPath === undefined)(`a cycle of transactions${skipReason}`, { timeout: TIMEOUT_MS }, () => {
  let page: Page;
  let folder: string;
  let errors: readonly string[];
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'faultline-cycles-'));
    const browser = await launch();
    page = await browser.newPage({ viewport: LAPTOP });
    errors = watchErrors(page);
    return async () => {
      await browser.close();
      rmSync(folder, { recursive: true, force: true });
    };
  }, TIMEOUT_MS);

  async function open(name: string, text: string, hash = ''): Promise<void> {
    writeFileSync(join(folder, name), text);
    await page.goto(pathToFileURL(join(folder, name)).href + hash);
  }

  it('fits the first screen of the report, and stays readable if it is long', async () => {
    await open('short.html', renderHtml(lostUpdate()));
    expect(await outsideFirstView(page, 'header .cast')).toEqual([]);
    await open('long.html', renderHtml(longCycle(12, ` ${'x'.repeat(200)}`)));
    for (const size of [PHONE, LAPTOP]) {
      await page.setViewportSize(size);
      expect(await layoutProblems(page, 'header')).toEqual([]);
    }
  });

  it('is explained one edge at a time', async () => {
    const findings = [lostUpdate({ brief: 'first' }), lostUpdate({ brief: 'second' })].flatMap(({ results }) =>
      decisiveFindings(results),
    );
    const operations = [...AnalyzedHistory.from(lostUpdate().ops).clients];
    await open('walk.html', walkHtml(findings, { title: 'a file', operations }), '#finding=1');
    const state = async (): Promise<readonly unknown[]> => [
      await page.getByRole('status').textContent(),
      await page.locator('p[data-edge]:visible, .conclusion:visible').count(),
      await page.locator('code.now:visible').allTextContents(),
    ];
    expect(await page.locator('h1').textContent()).toBe('second');
    expect(await state()).toEqual([expect.stringContaining('The whole proof'), 3, []]);
    await page.getByRole('button', { name: 'Forward' }).click();
    const steps = ['read x = [2 3 5]', 'appended 10 to x'];
    expect(await state()).toEqual([expect.stringContaining('1 of 3. T1 must come before T2'), 1, steps]);
    for (const key of ['End', 'ArrowRight']) await page.keyboard.press(key);
    expect(await state()).toEqual([expect.stringContaining('3 of 3. T1 before T2 before T1'), 3, []]);
    await page.keyboard.press('ArrowLeft');
    await page.reload();
    expect(await state()).toEqual([expect.stringContaining('2 of 3. T2 must come before T1'), 2, expect.anything()]);
    await page.emulateMedia({ colorScheme: 'dark' });
    expect(await axeSerious(page)).toEqual([]);
    await page.keyboard.press('n');
    expect(await page.locator('h1').textContent()).toBe('first');
    expect(errors).toEqual([]);
  });
});
