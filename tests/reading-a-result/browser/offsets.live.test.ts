import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it } from 'vitest';
import { findingsHtml } from '../../../runner/report/explain/render.js';
import { LOG_FINDINGS } from '../../../checkers/delivery/testing/log-findings.js';
import { historyOf, records } from '../../../checkers/delivery/testing/mishaps.js';
import { judged } from '../../../checkers/delivery/testing/samples.js';
import { blankPage } from './blank-page.js';
import { axeSerious, chromiumPath, screenshot, skipReason } from './browser.js';
import { DESKTOP, layoutProblems, outsideFirstView, PHONE } from './layout.js';
import { logReport, OVERWRITTEN } from './log-run.js';

const TIMEOUT_MS = 120_000;

describe.skipIf(chromiumPath === undefined)(`the drawing of a log${skipReason}`, { timeout: TIMEOUT_MS }, () => {
  let page: Page;
  let errors: readonly string[];
  let open: (text: string) => Promise<void>;
  beforeAll(async () => {
    const blank = await blankPage(DESKTOP);
    ({ page, errors, open } = blank);
    return blank.close;
  }, TIMEOUT_MS);

  /** Checks the light theme on a desktop and the dark one on a phone. */
  async function expectReadable(name: string): Promise<void> {
    for (const [size, colorScheme] of [[DESKTOP, 'light'] as const, [PHONE, 'dark'] as const]) {
      await page.setViewportSize(size);
      await page.emulateMedia({ colorScheme });
      await screenshot(page, `offsets-${name}-${colorScheme}`);
      expect(await layoutProblems(page, '.offsets')).toEqual([]);
      expect(await axeSerious(page)).toEqual([]);
    }
    expect(errors).toEqual([]);
  }

  it('is on the first screen of a report, and leads to the operation of a box', async () => {
    await open(await logReport(OVERWRITTEN));
    await page.waitForSelector('html[data-ready]');
    expect(await outsideFirstView(page, 'h1, header .offsets')).toEqual([]);
    await expectReadable('report');
    await page.locator('header .offsets a', { hasText: '412 missing' }).click();
    await expect.poll(() => page.locator('#said').innerText()).toMatch(/poll.*530/);
  });

  it('is readable for every kind of finding', async () => {
    const findings = LOG_FINDINGS.map(async ([kind, sampleOf]) => {
      for (let seed = 0; seed < 100; seed++) {
        const { anomalies } = await judged(sampleOf(`s${seed}`, 'all'), 'exactly-once+fifo');
        const finding = anomalies.find((anomaly) => anomaly.kind === kind);
        if (finding !== undefined) return finding;
      }
      return expect.fail(`No sample has a ${kind}.`);
    });
    await open(findingsHtml(await Promise.all(findings), { title: 'a file' }));
    expect(await page.locator('.offsets:has(.wrong)').count()).toBe(LOG_FINDINGS.length);
    await expectReadable('kinds');
  });

  it('has room for long values and names', async () => {
    const values = Array.from({ length: 7 }, (_, n) => `<img src=x>${'W'.repeat(99)}${n}`);
    const sends = values.map((value, n) => [0, 'n1', 'send', value, n] as const);
    const poll = [1, 'n2', 'poll', 0, records(...values.map((value, n) => (n === 3 ? undefined : value)))] as const;
    const { ops } = historyOf([...sends, poll], `<b>${'W'.repeat(99)}`);
    const { anomalies } = await judged({ model: 'log', events: ops }, 'at-least-once');
    await open(findingsHtml(anomalies, { title: 'a file' }));
    await expectReadable('long');
  });
});
