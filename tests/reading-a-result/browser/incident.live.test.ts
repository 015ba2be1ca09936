import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { renderHtml } from '../../../runner/report/testing/render-html.js';
import { twoLeaders } from '../../../runner/report/testing/two-leaders.js';
import { axeSerious, chromiumPath, launch, skipReason, watchErrors } from './browser.js';
import { canvasText, recordCanvasText } from './canvas-text.js';

const LAPTOP = { width: 1280, height: 720 };
const PHONE = { width: 390, height: 844 };
const HOSTILE = '</script><img src=x onerror=alert(1)>';
const POLL = { timeout: 20_000 };

describe.skipIf(chromiumPath === undefined)(`the incident in a browser${skipReason}`, { timeout: 60_000 }, () => {
  let browser: Browser;
  let page: Page;
  let errors: readonly string[];
  let folder = '';
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'faultline-incident-'));
    writeFileSync(join(folder, 'report.html'), renderHtml(twoLeaders()));
    writeFileSync(join(folder, 'hostile.html'), renderHtml(twoLeaders(HOSTILE)));
    browser = await launch();
    page = await browser.newPage({ colorScheme: 'dark' });
    errors = watchErrors(page);
    await recordCanvasText(page);
  }, 60_000);
  afterEach(() => expect(errors).toEqual([]));
  afterAll(async () => {
    await browser.close();
    rmSync(folder, { recursive: true, force: true });
  });

  /** Opens a report and goes to its incident by keyboard. */
  async function open(size = LAPTOP, name = 'report.html'): Promise<void> {
    await page.goto('about:blank');
    await page.setViewportSize(size);
    await page.goto(pathToFileURL(join(folder, name)).href);
    await page.locator('html[data-ready]').waitFor();
    await page.locator('.jump').first().press('Enter');
  }

  /** The lines of the log that are wholly on the screen. */
  function linesInView(): Promise<readonly string[]> {
    return page.evaluate(`new Promise(requestAnimationFrame).then(() => {
      const box = document.getElementById('events').getBoundingClientRect();
      const isInView = ({ top, bottom }) => top >= Math.max(0, box.top) && bottom <= Math.min(innerHeight, box.bottom);
      const lines = [...document.querySelectorAll('.event')].filter((line) => isInView(line.getBoundingClientRect()));
      return lines.map((line) => [...line.children].slice(1).map((cell) => cell.textContent).join(' '));
    })`);
  }

  const expectLine = (line: string) => expect.poll(linesInView, POLL).toContain(line);

  it.each([LAPTOP, PHONE])('shows both leaders and the promotion on one screen of $width pixels', async (size) => {
    await open(size);
    await expectLine('n2 promoted to primary');
    const stage = await page.locator('#stage').boundingBox();
    const bottom = (stage?.y ?? 0) + (stage?.height ?? 0);
    const labels = (await canvasText(page, 'timeline-canvas')).filter(({ y }) => y > 0 && y < bottom);
    expect(labels.map(({ text }) => text)).toEqual(expect.arrayContaining(['primary, term 1', 'primary, term 2']));
    expect(await page.evaluate('document.documentElement.scrollWidth - innerWidth')).toBeLessThanOrEqual(0);
    expect(await axeSerious(page)).toEqual([]);
  });

  it('searches operations and log lines together, and keeps the place of a line that was clicked', async () => {
    await open();
    await page.locator('#filter-words').fill('22');
    await expect
      .poll(() => page.locator('#matched').textContent(), POLL)
      .toBe('1 of 2 operations and 39 of 1,200 log lines match');
    await expectLine('process 19 at n2 key k1 #11 write 22');
    await page.locator('#filter-words').fill('n3 tick 180');
    await page.locator('.event', { hasText: 'tick 180' }).click();
    await page.locator('#filter-words').fill('');
    await expectLine('n3 role: replica, term 2');
  });

  it('follows the keyboard to the next changes of role, and back to the incident', async () => {
    await open();
    for (const key of ['r', 'r', 'r']) await page.keyboard.press(key);
    await expectLine('n1 role: replica, term 2');
    expect(await page.locator('#said').textContent()).toContain('22.0000 s · n1 · role: replica, term 2');
    await page.keyboard.press('End');
    await expectLine('n1 tick 293');
    const labels = await canvasText(page, 'timeline-canvas');
    expect(labels.map(({ text }) => text)).toContain('earlier, at 19.00 s · k1 at n2: write 22');
    await page.locator('#show-incident').press('Enter');
    await expectLine('n2 promoted to primary');
  });

  it('shows hostile roles and log lines as text', async () => {
    await open(LAPTOP, 'hostile.html');
    await expectLine(`n2 promoted to ${HOSTILE}`);
    await page.keyboard.press('r');
    await expectLine(`n2 role: ${HOSTILE}, term 2`);
    expect(await page.locator('img').count()).toBe(0);
  });
});
