import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { main } from '../../app/cli/main.js';
import { listen } from '../../app/server/listen.js';
import { storeRuns } from '../../app/server/testing/stored-runs.js';
import { RunFolder } from '../../app/store/run-folder.js';
import { axeSerious, chromiumPath, launch, screenshot, skipReason, watchErrors } from './browser.js';

describe.skipIf(chromiumPath === undefined)(`the results browser${skipReason}`, { timeout: 120_000 }, () => {
  const root = mkdtempSync(join(tmpdir(), 'faultline-browser-'));
  const end = new AbortController();
  let browser: Browser;
  let url = '';

  beforeAll(async () => {
    storeRuns(root, { count: 240 });
    for (const bug of [[], ['--bug', 'local-read']])
      await main(['test', '--cluster', 'sim', '--seed', '5', '--results', root, ...bug], {
        out: () => undefined,
        err: () => undefined,
        environment: {},
        signal: end.signal,
        terminal: false,
        columns: 100,
        stdin: Readable.from([]),
      });
    ({ url } = await listen({ root, host: '127.0.0.1', port: 0, signal: end.signal }));
    browser = await launch();
  }, 120_000);
  afterAll(async () => {
    await browser.close();
    end.abort();
    rmSync(root, { recursive: true, force: true });
  });

  async function withPage(
    look: (page: Page) => Promise<void>,
    options: { readonly width?: number; readonly colorScheme?: 'light' | 'dark' } = {},
  ): Promise<void> {
    const context = await browser.newContext({
      baseURL: url,
      viewport: { width: options.width ?? 1400, height: 900 },
      colorScheme: options.colorScheme ?? 'light',
    });
    try {
      const page = await context.newPage();
      const errors = watchErrors(page);
      await look(page);
      expect(errors).toEqual([]);
    } finally {
      await context.close();
    }
  }

  it('filters as one types, sorts, and compares two runs that were ticked on different pages', async () => {
    await withPage(async (page) => {
      await page.goto('/');
      const rows = page.locator('.runs tbody tr:not(.why)');
      await expect.poll(() => rows.count()).toBe(50);
      await page.keyboard.press('/');
      await page.keyboard.type('nightly replaced');
      await page.getByLabel('Verdict').selectOption('invalid');
      await expect.poll(() => page.url()).toContain('q=nightly+replaced&verdict=invalid');
      await expect
        .poll(async () => new Set(await page.locator('.runs .state').allInnerTexts()))
        .toEqual(new Set(['invalid']));
      await rows.first().getByRole('checkbox').check();

      await page.goto('/?page=2');
      await page.getByRole('link', { name: 'p99' }).click();
      await expect.poll(() => page.locator('th[aria-sort=descending]').innerText()).toContain('p99');
      await rows.nth(2).getByRole('checkbox').check();
      await page.getByRole('button', { name: 'Compare' }).click();
      await page.getByRole('heading', { name: 'Two runs' }).waitFor();
      expect(await page.locator('.verdict').count()).toBe(2);
      expect(await page.locator('.differs').count()).toBeGreaterThan(3);
    });
  });

  it('lists ten thousand runs', async () => {
    const many = mkdtempSync(join(tmpdir(), 'faultline-browser-many-'));
    storeRuns(many, { count: 10_000 });
    const started = performance.now();
    const server = await listen({ root: many, host: '127.0.0.1', port: 0, signal: end.signal });
    const up = performance.now() - started;
    await withPage(async (page) => {
      const asked = performance.now();
      await page.goto(server.url);
      const first = performance.now();
      expect(await page.locator('main').innerText()).toContain('10,000 runs');
      await page.goto(`${server.url}?q=partition&sort=-p99`);
      process.stdout.write(
        `list of 10,000 runs: server up after ${Math.round(up)} ms, the page after ${Math.round(first - asked)} ms ` +
          `more, filtered and sorted after ${Math.round(performance.now() - first)} ms\n`,
      );
    });
    rmSync(many, { recursive: true, force: true });
  });

  it('follows a run in progress without being loaded again', async () => {
    const dir = join(root, 'live', '20990101T000000.000Z-1');
    const event = (op: object): void =>
      appendFileSync(join(dir, 'history.ndjson'), `${JSON.stringify({ time: 3e9, ...op })}\n`);
    const stored = RunFolder.open(join(root, 'latest'));
    mkdirSync(dir, { recursive: true });
    writeFileSync(join(dir, 'plan.json'), JSON.stringify(stored.plan()));
    writeFileSync(
      join(dir, 'run.json'),
      JSON.stringify({ ...stored.run(), controllerPid: process.pid, started: new Date().toISOString() }),
    );
    await withPage(async (page) => {
      await page.goto('/runs/live/20990101T000000.000Z-1');
      const live = page.locator('#live');
      await live.getByText('not begun').waitFor();
      event({ process: 'runner', type: 'info', f: 'phase', value: 'load' });
      event({ process: 'nemesis/kill', type: 'info', f: 'start', value: { kind: 'leader', targets: ['n3'] } });
      await live.getByText('kill leader: n3', { exact: true }).waitFor();
      expect(await axeSerious(page)).toEqual([]);
      await screenshot(page, 'serve-live');
      writeFileSync(join(dir, 'results.json'), JSON.stringify(stored.results()));
      writeFileSync(join(dir, 'report.html'), '<!doctype html><title>Report</title>');
      await live.getByRole('link', { name: 'Report' }).waitFor();
    });
    rmSync(dir, { recursive: true });
  });

  it('shows the stored report, which may run its own script and reach nothing else', async () => {
    await withPage(async (page) => {
      await page.goto('/runs/latest');
      await page.getByRole('link', { name: 'Report', exact: true }).click();
      await page.locator('#timeline-canvas').waitFor();
      expect(await page.evaluate('origin')).toBe('null');
      await page.getByRole('link', { name: 'explain.html' }).click();
      await page.waitForURL('**/explain.html');
    });
  });

  it.each([
    ['light', 1400],
    ['dark', 420],
  ] as const)('has no serious fault of accessibility, %s and %i wide', async (colorScheme, width) => {
    await withPage(
      async (page) => {
        await page.goto('/runs/latest');
        const invalid = new URL(page.url()).pathname.slice('/runs/'.length);
        await page.goto('/?suite=nightly');
        const other = await page.locator('.runs input').first().getAttribute('value');
        const pages = {
          runs: '/',
          run: `/runs/${invalid}`,
          trends: '/trends?suite=nightly',
          compare: `/compare?run=${invalid}&run=${other ?? ''}`,
          files: `/files/${invalid}`,
        };
        for (const [name, path] of Object.entries(pages)) {
          await page.goto(path);
          expect([name, await axeSerious(page)]).toEqual([name, []]);
          expect([name, await page.evaluate('document.documentElement.scrollWidth <= innerWidth')]).toEqual([
            name,
            true,
          ]);
          await screenshot(page, `serve-${name}-${colorScheme}-${width}`);
        }
      },
      { colorScheme, width },
    );
  });
});
