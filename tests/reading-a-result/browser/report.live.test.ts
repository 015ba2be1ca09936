import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { renderHtml } from '../../../runner/report/testing/render-html.js';
import { syntheticRun } from '../../../runner/report/testing/synthetic-run.js';
import { axeSerious, chromiumPath, launch, screenshot, skipReason, watchErrors } from './browser.js';

const HOSTILE = `</script><img src=x onerror="document.title='taken over'">`;
const HUGE = 100_000;
const FAULTLINE = fileURLToPath(new URL('../../../bin/faultline.js', import.meta.url));
const TIMEOUT_MS = 60_000;

/** Writes a page to a file. */
function pageOf(folder: string, name: string, html: string): string {
  mkdirSync(folder, { recursive: true });
  const file = join(folder, `${name}.html`);
  writeFileSync(file, html);
  return pathToFileURL(file).href;
}

describe.skipIf(chromiumPath === undefined)(`the report in a browser${skipReason}`, () => {
  let browser: Browser;
  let folder = '';
  beforeAll(async () => {
    browser = await launch();
    folder = mkdtempSync(join(tmpdir(), 'faultline-browser-'));
  }, TIMEOUT_MS);
  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  /** Opens a report and waits for its charts. The page must stay free of errors until the test ends. */
  async function open(
    url: string,
    colorScheme: 'light' | 'dark' = 'light',
    width = 1400,
  ): Promise<{ readonly page: Page; readonly errors: readonly string[] }> {
    const page = await browser.newPage({ viewport: { width, height: 1000 }, colorScheme });
    const errors = watchErrors(page);
    await page.goto(url);
    await page.locator('html[data-ready]').waitFor({ timeout: 20_000 });
    return { page, errors };
  }

  async function expectAccessible(name: string, run: Parameters<typeof renderHtml>[0], words: string): Promise<void> {
    const url = pageOf(folder, name, renderHtml(run));
    for (const [scheme, width] of [
      ['light', 1400],
      ['dark', 420],
    ] as const) {
      const { page, errors } = await open(url, scheme, width);
      expect(await page.locator('h1').textContent()).toContain(words);
      expect(await axeSerious(page)).toEqual([]);
      expect(await page.evaluate('document.documentElement.scrollWidth - innerWidth')).toBeLessThanOrEqual(0);
      await screenshot(page, `report-${name}-${scheme}`);
      expect(errors).toEqual([]);
      await page.close();
    }
  }

  it('is accessible and error-free for a run that is invalid, in both themes and widths', { timeout: TIMEOUT_MS }, () =>
    expectAccessible('invalid', syntheticRun({ seed: 2, operations: 3000, verdict: 'invalid' }), 'INVALID'),
  );

  const empty = { ...syntheticRun({ seed: 3, operations: 10, verdict: 'unknown' }), ops: [] };
  it.each([
    ['valid', syntheticRun({ seed: 1, operations: 3000, clocks: true }), 'VALID'],
    ['unknown', syntheticRun({ seed: 3, operations: 500, verdict: 'unknown' }), 'UNKNOWN'],
    ['empty', { ...empty, results: { ...empty.results, operations: [], faults: [], events: 0 } }, 'UNKNOWN'],
  ])(
    'is accessible and error-free for a run that is %s, in both themes and widths',
    { tags: 'long', timeout: TIMEOUT_MS },
    expectAccessible,
  );

  it(
    'escapes untrusted text',
    async () => {
      const { page, errors } = await open(
        pageOf(
          folder,
          'hostile',
          renderHtml(syntheticRun({ seed: 4, operations: 300, verdict: 'invalid', hostile: HOSTILE, clocks: true })),
        ),
      );
      expect(await page.title()).toContain('INVALID');
      expect(await page.locator('img').count()).toBe(0);
      await page.locator('#show-operations').check();
      await page.locator('#events [data-operation]').first().click();
      await expect.poll(() => page.locator('#said').textContent()).toContain('</script><img');
      expect(errors).toEqual([]);
      await page.close();
    },
    TIMEOUT_MS,
  );

  it(
    'registers a click on an event that is redrawn while the button is down',
    async () => {
      const { page, errors } = await open(
        pageOf(folder, 'click', renderHtml(syntheticRun({ seed: 4, operations: 300 }))),
      );
      await page.locator('#events .event[data-operation]').nth(3).hover();
      await page.mouse.down();
      await page.locator('#events').dispatchEvent('scroll');
      await page.mouse.up();
      await expect.poll(() => page.locator('#said').textContent()).not.toBe('');
      expect(errors).toEqual([]);
      await page.close();
    },
    TIMEOUT_MS,
  );

  it(
    'jumps from a finding of a real run to the timeline, and navigates from there',
    async () => {
      const results = join(folder, 'results');
      // Exit code 1: a violation was found.
      await expect(
        promisify(execFile)(process.execPath, [
          FAULTLINE,
          'test',
          '--cluster',
          'sim',
          '--seed',
          '6',
          '--bug',
          'local-read',
          '--workload',
          'register',
          '--results',
          results,
        ]),
      ).rejects.toMatchObject({ code: 1 });
      const report = pathToFileURL(join(results, 'latest', 'report.html')).href;
      const { page, errors } = await open(report);
      const said = page.locator('#said');
      const matched = page.locator('#matched');

      // The finding and its context are readable without a script or a click.
      const headline = await page.locator('h1').innerText();
      const [, node = '?', value = '?'] = /(n\d) returned (\S+) for k\d+, although/.exec(headline) ?? [];
      expect(await page.locator('header .wrong').textContent()).toContain(`${node} read → ${value} ✗`);
      expect(await page.locator('.steps a').first().getAttribute('href')).toBe('explain.html#key=0');

      await page.locator('.jump').first().click();
      await expect.poll(() => said.textContent()).toMatch(/^Finding 1 of \d+: /);
      await page.keyboard.press('f');
      await expect.poll(() => said.textContent()).toMatch(/\nread → \w+/);
      const all = await page.locator('#events-count').textContent();
      // The address lags behind the view: wait for that of the finding, then for the next one.
      await page.waitForURL(/&op=\d+/);
      const findingAddress = page.url();
      await page.keyboard.press('n');
      await page.waitForURL(({ href }) => href !== findingAddress);
      await expect.poll(() => said.textContent()).toMatch(/process \d+, key k\d, node n\d/);
      await expect.poll(() => page.locator('.event.chosen').count()).toBeGreaterThan(0);
      await expect.poll(() => page.url()).toMatch(/#at=[\d.]+-[\d.]+&op=\d+/);
      const address = page.url();
      const words = await said.textContent();

      await page.getByRole('button', { name: 'Whole run', exact: true }).click();
      await expect.poll(() => page.locator('#events-count').textContent()).not.toBe(all);
      await page.locator('#filter-f').selectOption('write');
      await expect.poll(() => matched.textContent()).toMatch(/^[\d,]+ of [\d,]+ operations match/);
      await page.locator('#filter-words').fill('timeout');
      await expect.poll(() => page.locator('.event.unknown, .event.fail').count()).toBeGreaterThan(0);
      await page.locator('#group-by').selectOption('key');
      await page.locator('#timeline-canvas').focus();
      for (const key of ['+', 'ArrowRight', '-', '0', 'Escape']) await page.keyboard.press(key);
      await expect.poll(() => said.textContent()).toBe('');

      // The URL restores the same view in another window.
      const other = await open(address);
      await expect.poll(() => other.page.locator('#said').textContent()).toBe(words);
      expect([...errors, ...other.errors]).toEqual([]);
      await screenshot(page, 'report-real');
      await other.page.close();
      await page.close();
    },
    TIMEOUT_MS,
  );

  it(
    'links only to files that exist',
    async () => {
      const latest = join(folder, 'results', 'latest');
      const { page } = await open(pathToFileURL(join(latest, 'report.html')).href);
      const links = await page.evaluate<readonly string[]>(
        "[...document.querySelectorAll('a[href]')].map((anchor) => anchor.getAttribute('href'))",
      );
      expect(links.length).toBeGreaterThan(10);
      for (const link of links)
        expect(
          link.startsWith('#')
            ? await page.locator(link).count()
            : Number(existsSync(join(latest, link.replace(/#.*/, '')))),
          link,
        ).toBe(1);
      await page.close();
    },
    TIMEOUT_MS,
  );

  it(`opens a run of ${HUGE} operations, and scrolls through it`, { tags: 'long', timeout: TIMEOUT_MS }, async () => {
    const html = renderHtml(syntheticRun({ seed: 5, operations: HUGE, verdict: 'invalid' }));
    const url = pageOf(folder, 'huge', html);
    const { page, errors } = await open(url);
    // Measured from the start of navigation, to exclude the time it takes to open a window.
    const ready = await page.evaluate<number>('performance.now()');
    expect(await page.locator('#matched').textContent()).toBe('100,000 operations');
    const frames = await page.evaluate<readonly number[]>(`(async () => {
      const canvas = document.getElementById('timeline-canvas');
      const frames = [];
      for (let n = 0; n < 40; n++) {
        canvas.dispatchEvent(new KeyboardEvent('keydown', { key: n < 3 ? '+' : 'ArrowRight' }));
        const started = performance.now();
        await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
        frames.push(performance.now() - started);
      }
      return frames.sort((a, b) => a - b);
    })()`);
    process.stdout.write(
      `report of ${HUGE} operations: ${(html.length / 1e6).toFixed(1)} MB, ready after ${Math.round(ready)} ms; ` +
        `a frame while scrolling: median ${Math.round(frames[20] ?? 0)} ms, ` +
        `slowest ${Math.round(frames.at(-1) ?? 0)} ms\n`,
    );
    await screenshot(page, 'report-huge');
    expect(errors).toEqual([]);
    await page.close();
  });
});
