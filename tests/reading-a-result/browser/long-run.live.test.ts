import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { longRun } from '../../../runner/report/testing/long-run.js';
import { writePages } from '../../../runner/run/report-pages.js';
import { TestResults } from '../../../commands/server/testing/results-folder.js';
import { RunFolder } from '../../../runner/store/run-folder.js';
import { History } from '../../../src/history/history.js';
import { axeSerious, chromiumPath, launch, screenshot, skipReason, watchErrors } from './browser.js';
import { canvasText, recordCanvasText } from './canvas-text.js';

const RUN = 'nightly/20260101T000000.000Z-1';
const TIMELINE = 'timeline-canvas';
const POLL = { timeout: 30_000 };

describe.skipIf(chromiumPath === undefined)(`a long run in a browser${skipReason}`, { timeout: 120_000 }, () => {
  let browser: Browser;
  let folder: TestResults;
  beforeAll(async () => {
    const { ops, ...stored } = longRun({ rounds: 1010, operations: 20, failing: [500] });
    folder = new TestResults();
    for (const [name, value] of Object.entries(stored)) folder.write(`${RUN}/${name}.json`, value);
    folder.write(`${RUN}/history.ndjson`, ops.map((op) => `${JSON.stringify(op)}\n`).join(''));
    await writePages(RunFolder.open(`${folder.root}/${RUN}`), { ...stored, history: History.from(ops), trace: [] });
    browser = await launch();
  }, 120_000);
  afterAll(async () => {
    await browser.close();
    folder[Symbol.dispose]();
  });

  async function newPage(): Promise<Page> {
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    await recordCanvasText(page);
    return page;
  }

  it('opens on its incident, shows the whole night, and leads to the operations near its finding', async () => {
    const page = await newPage();
    const errors = watchErrors(page);
    await page.goto(pathToFileURL(`${folder.root}/${RUN}/report.html`).href);
    await expect.poll(() => textsOf(page), POLL).toContain('proof');
    await page.locator('#zoom-all').click();
    await expect.poll(() => textsOf(page), POLL).toEqual(expect.arrayContaining(['4 h', 'kill', 'in full']));
    await screenshot(page, 'long-run');
    expect(await axeSerious(page)).toEqual([]);

    await page.locator('#omissions li', { hasText: 'the first finding' }).getByRole('link').click();
    await expect.poll(() => textsOf(page), POLL).toContain('15000 s');
    expect(await textsOf(page)).not.toContain('in full');
    await page.locator('#zoom-out').click();
    await expect.poll(() => textsOf(page), POLL).toContain('only in summary');
    expect(await page.locator('#load-stretch').isVisible()).toBe(false);
    expect(errors).toEqual([]);
  });

  it('loads any other stretch in the results browser', async () => {
    const page = await newPage();
    const app = folder.app();
    await page.route('http://localhost/**', async (route) => {
      const response = await app.request(route.request().url());
      const headers = Object.fromEntries(response.headers);
      await route.fulfill({ status: response.status, headers, body: await response.text() });
    });
    await page.goto(`http://localhost/runs/${RUN}#at=9000-9060`);
    await page.getByRole('link', { name: 'Load the operations of this range' }).click();
    await expect.poll(() => page.locator('h1').textContent(), POLL).toBe('9000.0 – 9060.0 s (after 2 h 30 min)');
    await expect.poll(() => textsOf(page), POLL).toContain('9030 s');
    expect(await page.locator('#matched').textContent()).toBe('41 operations in this page');
    await screenshot(page, 'long-run-stretch');
  });
});

async function textsOf(page: Page): Promise<readonly string[]> {
  return (await canvasText(page, TIMELINE)).map(({ text }) => text);
}
