import { appendFileSync, existsSync, mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { execa } from 'execa';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { listen } from '../../../commands/server/listen.js';
import { RunFolder } from '../../../runner/store/run-folder.js';
import { indexRows } from '../../../runner/store/run-index.js';
import { textFor } from '../../../targets/client-file/value-text.js';
import { BIN, scratchFolder } from '../../support/command.js';
import { github } from '../../fixtures/nightly/github.js';
import { put, textOf, type Morning } from '../../fixtures/nightly/machine.js';
import { axeSerious, chromiumPath, launch, screenshot, skipReason, watchErrors } from './browser.js';
import { DESKTOP, layoutProblems, outsideFirstView, PHONE, unreachableByTab } from './layout.js';

const HOSTILE = '<img src=x onerror=alert(1)> & "more"';
const STORE = { client: 'store/adapter.mjs', workload: 'register', nodes: 1 };
/** The second entry has rounds, so its runs differ in their measured length. Its verdict does not matter. */
const ENTRIES = [
  { ...STORE, name: HOSTILE, nemesis: 'none', time: '1s' },
  { name: 'rounds', nodes: 3, nemesis: 'kill', schedule: 'mixed', time: '6s' },
];

const { folder } = scratchFolder();

describe.skipIf(chromiumPath === undefined)(`the page of a night${skipReason}`, { timeout: 120_000 }, () => {
  const repository = join(folder, 'repository');
  /** The second night's artifact, unpacked somewhere else. */
  const artifact = join(folder, 'an artifact #2');
  let first: Morning;
  let second: Morning;
  let browser: Browser;

  function edit(path: string, from: string | RegExp, to: string): void {
    const text = textOf(join(repository, path));
    expect(text).toMatch(from);
    put(join(repository, path), text.replace(from, to));
  }

  // Two nights of the generated job, with a bug planted between them.
  beforeAll(async () => {
    mkdirSync(repository);
    for (const words of [['adapter', 'store'], [], ['github']])
      await execa(process.execPath, [BIN, 'init', ...words], { cwd: repository, extendEnv: false, env: {} });
    appendFileSync(join(repository, 'store/adapter.mjs'), 'export const trustClient = true;\n');
    put(join(repository, 'faultline.suite.yaml'), JSON.stringify({ name: 'nightly', entries: ENTRIES }));
    edit('.github/workflows/faultline.yml', /shard: \[.*?\]/, 'shard: [1, 2]');
    const cache = new Map<string, string>();
    first = await github({ repository, cache, number: 1, revision: 'aaaaaaa' });
    edit('store/server.mjs', '[200, current]', `[200, '${textFor(-4711, 20)}']`);
    second = await github({ repository, cache, number: 2, revision: 'bbbbbbb' });
    expect(second.codes.at(-1), second.logs.join('\n')).toBe(1);
    renameSync(second.results, artifact);
    browser = await launch();
  }, 300_000);
  afterAll(() => browser.close());

  async function open(url: string, options: BrowserContextOptions = { viewport: DESKTOP }): Promise<Page> {
    const context = await browser.newContext(options);
    const page = await context.newPage();
    const errors = watchErrors(page);
    onTestFinished(async () => {
      await context.close();
      expect(errors).toEqual([]);
    });
    await page.goto(url);
    return page;
  }

  const pageIn = (results: string): string => pathToFileURL(join(results, 'index.html')).href;

  it('is named in the log and in the summary of the job', () => {
    expect(second.logs.at(-1)).toMatch(/^report +results\/index\.html$/m);
    expect(second.summaries?.at(-1)).toContain('`index.html` in the artifact `faultline`');
  });

  it('has nothing to compare with on the first night', async () => {
    const page = await open(pageIn(first.results));
    expect(await page.locator('main').innerText()).toContain('There is no earlier night to compare with.');
  });

  it.each([
    ['light', DESKTOP],
    ['dark', PHONE],
  ] as const)('names the new bug and its revisions on the first screen: %s, at %j', async (colorScheme, viewport) => {
    const page = await open(pageIn(artifact), { colorScheme, viewport });
    await screenshot(page, `night-${colorScheme}-${viewport.width}`);
    const card = '.findings > :first-child';
    expect(await page.locator('h1').innerText()).toMatch(/^\d new finding/);
    expect(await page.locator(card).innerText()).toMatch(/^New\b.*-4711.*between aaaaaaa .* and bbbbbbb /s);
    expect(await outsideFirstView(page, `h1, ${card}`)).toEqual([]);
    expect(await layoutProblems(page)).toEqual([]);
    expect(await axeSerious(page)).toEqual([]);
    expect(await unreachableByTab(page)).toEqual([]);
  });

  it('links only to files in the artifact, and opens the clearest run with the keyboard', async () => {
    const page = await open(pageIn(artifact));
    const links = await page.evaluate<string[]>('[...document.links].map((link) => link.href)');
    const isInArtifact = (path: string): boolean => path.startsWith(artifact) && existsSync(path);
    expect(links.filter((url) => !isInArtifact(fileURLToPath(url)))).toEqual([]);
    // The runs of the first night are only in the index.
    expect(await page.locator('span.box').count()).toBe(ENTRIES.length);
    await page.getByRole('link', { name: 'Open its clearest run' }).first().press('Enter');
    await page.waitForURL(/report\.html$/);
    expect(await page.locator('header').first().innerText()).toContain('-4711');
  });

  it('shows names as text, the faults that no run played, and charts for runs with rounds', async () => {
    const page = await open(pageIn(artifact));
    expect(await page.locator('img').count()).toBe(0);
    for (const part of ['.findings', '#trends', '#runs'])
      expect(await page.locator(part).innerText()).toContain(HOSTILE);
    expect(await page.locator('#untested').innerText()).toContain('wrong clocks');
    const rounds = page.locator('.series', { has: page.getByRole('heading', { name: 'rounds' }) });
    const { dir = '' } = indexRows(artifact).findLast(({ entry }) => entry === 'rounds') ?? {};
    expect(RunFolder.open(join(artifact, dir)).results().rounds).toBeDefined();
    expect(await rounds.getByRole('img', { name: /^Ok per second/ }).count()).toBe(1);
  });

  it('has the same findings in the results browser', async () => {
    const end = new AbortController();
    onTestFinished(() => end.abort());
    const { url } = await listen({ root: artifact, host: '127.0.0.1', port: 0, signal: end.signal });
    const [served, stored] = [await open(url), await open(pageIn(artifact))];
    await served.locator('#site').getByRole('link', { name: 'Night' }).click();
    await served.waitForURL(/night$/);
    expect(await served.locator('.findings').innerText()).toBe(await stored.locator('.findings').innerText());
  });
});
