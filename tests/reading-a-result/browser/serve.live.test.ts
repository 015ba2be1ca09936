import { appendFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { Browser, Page, ViewportSize } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { main } from '../../../commands/cli/main.js';
import { listen } from '../../../commands/server/listen.js';
import { storeRuns } from '../../../commands/server/testing/stored-runs.js';
import { RunFolder } from '../../../runner/store/run-folder.js';
import { bulkTmpdir } from '../../support/command.js';
import { axeSerious, chromiumPath, launch, screenshot, skipReason, watchErrors } from './browser.js';
import { DESKTOP, layoutProblems, outsideFirstView, PHONE, unreachableByTab } from './layout.js';

describe.skipIf(chromiumPath === undefined)(`the results browser${skipReason}`, { timeout: 120_000 }, () => {
  const root = mkdtempSync(join(tmpdir(), 'faultline-browser-'));
  const end = new AbortController();
  let browser: Browser;
  let url = '';

  beforeAll(async () => {
    // A run without a report, which has both a previous and a next run.
    symlinkSync(storeRuns(root, { count: 240 })[100] ?? '', join(root, 'middle'));
    for (const bug of [[], ['--bug', 'local-read']])
      await main(
        ['test', '--cluster', 'sim', '--seed', '12', '--results', root, '--name', bug[1] ?? 'correct', ...bug],
        {
          out: () => undefined,
          err: () => undefined,
          environment: {},
          signal: end.signal,
          terminal: false,
          columns: 100,
          stdin: Readable.from([]),
        },
      );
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
    options: { readonly viewport?: ViewportSize; readonly colorScheme?: 'light' | 'dark' } = {},
  ): Promise<void> {
    const context = await browser.newContext({
      baseURL: url,
      viewport: options.viewport ?? DESKTOP,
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

  it('filters while typing, sorts, and compares two runs selected on different pages', async () => {
    await withPage(async (page) => {
      await page.goto('/');
      const rows = page.locator('.runs tbody tr:not(.why)');
      await expect.poll(() => rows.count()).toBe(50);
      await page.keyboard.press('/');
      await page.keyboard.type('nightly replaced');
      await page.getByLabel(/^Verdict/).selectOption('invalid');
      await expect.poll(() => page.url()).toContain('q=nightly+replaced&verdict=invalid');
      await expect
        .poll(async () => new Set(await page.locator('.runs .state').allInnerTexts()))
        .toEqual(new Set(['invalid']));
      expect(await page.locator('h1').innerText()).toMatch(/^(\d+) of \1 matching runs failed$/);
      await rows.first().getByRole('checkbox').check();

      await page.goto('/?page=2');
      await page.getByRole('link', { name: 'p99' }).click();
      await expect.poll(() => page.locator('th[aria-sort=descending]').innerText()).toContain('p99');
      await rows.nth(2).getByRole('checkbox').check();
      await page.getByRole('button', { name: 'Compare' }).click();
      await page.getByRole('heading', { name: 'B is invalid, while A is valid' }).waitFor();
      expect(await page.locator('.card').count()).toBe(2);
      expect(await page.locator('.compared tbody tr:visible').count()).toBeGreaterThan(3);
    });
  });

  it('lists ten thousand runs', { tags: 'long' }, async () => {
    const many = mkdtempSync(join(bulkTmpdir(), 'faultline-browser-many-'));
    onTestFinished(() => rmSync(many, { recursive: true, force: true }), 120_000);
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
  });

  it('follows a run in progress without reloading', async () => {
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
      await live.getByText('not started').waitFor();
      event({ process: 'runner', type: 'info', f: 'phase', value: 'load' });
      event({ process: 'nemesis/kill', type: 'info', f: 'start', value: { kind: 'leader', targets: ['n3'] } });
      event({ process: 0, type: 'ok', f: 'read', value: 1, time: 5e9 });
      await live.getByRole('heading', { name: /2 s of \d+ s/ }).waitFor();
      await live.getByRole('list').getByText('kill leader: n3', { exact: true }).waitFor();
      for (const viewport of [PHONE, DESKTOP]) {
        await page.setViewportSize(viewport);
        expect(await outsideFirstView(page, '.in-force rect')).toEqual([]);
        expect(await layoutProblems(page)).toEqual([]);
      }
      expect(await axeSerious(page)).toEqual([]);
      await screenshot(page, 'serve-live');
      writeFileSync(join(dir, 'results.json'), JSON.stringify(stored.results()));
      writeFileSync(join(dir, 'report.html'), '<!doctype html><title>Report</title>');
      await live.getByRole('link', { name: 'Open the report' }).waitFor();
    });
    rmSync(dir, { recursive: true });
  });

  it('shows the report in a sandbox, where its address, copy button and links work', async () => {
    await withPage(async (page) => {
      await page.goto('/runs/latest#by=node');
      await page.locator('html[data-ready]').waitFor();
      expect(await page.evaluate('origin')).toBe('null');
      expect(await page.locator('#group-by').inputValue()).toBe('node');
      await page.locator('#timeline-canvas').press('+');
      await expect.poll(() => page.evaluate('location.hash')).toContain('at=');
      await page.getByRole('button', { name: 'Copy command' }).click();
      await page.getByText('Copied').waitFor();

      await page.locator('header a[href*="explain.html"]').first().click();
      await page.waitForURL(/explain\.html/);
      await page.locator('#site').getByRole('link', { name: 'Files' }).click();
      await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'zip' }).click()]);
      await page.getByRole('link', { name: 'Compare' }).click();
      await page.getByRole('link', { name: 'correct:' }).click();
      await page.getByText('bugs (none → local-read)').waitFor();
      await page.goto('/?q=nothing+like+this');
      await page.getByRole('searchbox').press('ControlOrMeta+v');
      expect(await page.getByRole('searchbox').inputValue()).toContain('--bug local-read');
    });
  });

  it('filters and sorts the cards on a phone', async () => {
    await withPage(
      async (page) => {
        await page.goto('/');
        await page.getByText('Filter and sort').press('Enter');
        await page.getByLabel(/^Verdict/).selectOption('stuck');
        await page.getByLabel('Sort by').selectOption('seed');
        await page.waitForURL('/?verdict=stuck&sort=seed');
        const seeds = (await page.locator('[data-column=seed]').allInnerTexts()).map(Number);
        expect(seeds.length).toBeGreaterThan(2);
        expect(seeds).toEqual(seeds.toSorted((a, b) => a - b));
      },
      { viewport: PHONE },
    );
  });

  describe.each([
    ['light', DESKTOP],
    ['dark', PHONE],
  ] as const)('%s, at %j', (colorScheme, viewport) => {
    // `keys`: what Tab must reach, where a page has too many similar controls to try them all.
    it.each([
      { name: 'runs', path: '/?q=invalid', first: ['.action', 'tbody:first-of-type td'] },
      {
        name: 'run',
        path: '/runs/latest',
        first: ['header .operation', 'header .steps > *'],
        keys: '#site a, header a',
      },
      {
        name: 'trends',
        path: '/trends?suite=nightly&series=append+under+crashes',
        first: ['.action', '.strip li:first-child'],
        keys: '.actions a, h2 a, .strip li:first-child a',
      },
      { name: 'compare', path: '/compare?run=correct/latest&run=latest', first: ['.card', '.plot:first-child'] },
      { name: 'summary', path: '/runs/middle', first: ['.card', '.command'] },
      { name: 'folder', path: '/files/latest', first: [] },
    ])(
      'the $name page starts with the answer, and is legible and accessible',
      { tags: 'long' },
      async ({ name, path, first, keys }) => {
        await withPage(
          async (page) => {
            await page.goto(path);
            await screenshot(page, `serve-${name}-${colorScheme}-${viewport.width}`);
            for (const selector of ['#site a', 'h1', ...first])
              expect(await outsideFirstView(page, selector)).toEqual([]);
            expect((await page.locator('#site').boundingBox())?.height).toBeLessThan(40);
            expect(await axeSerious(page)).toEqual([]);
            // At the end of the list, the bar for comparing no longer floats above the runs.
            if (name === 'runs') await page.evaluate('scrollTo(0, document.body.scrollHeight)');
            expect(await layoutProblems(page, name === 'run' ? '#site, header' : 'body')).toEqual([]);
            expect(await unreachableByTab(page, keys)).toEqual([]);
          },
          { colorScheme, viewport },
        );
      },
    );
  });
});
