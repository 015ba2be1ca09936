import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { decisiveFindings } from '../../../runner/analysis/results.js';
import type { Explained } from '../../../runner/report/explain/explained.js';
import { explainHtml } from '../../../runner/report/explain/render.js';
import { explain, HOSTILE, inSequence, STALE_READ } from '../../../runner/report/explain/testing/examples.js';
import type { StoredResults } from '../../../runner/store/schema.js';
import { axeSerious, chromiumPath, launch, skipReason, watchErrors } from './browser.js';
import { DESKTOP, layoutProblems, outsideFirstView, PHONE, unreachableByTab } from './layout.js';

const FAULTLINE = fileURLToPath(new URL('../../../bin/faultline.js', import.meta.url));
const LONG = 'customer-record-'.repeat(10);

const stale = await explain('cas-register', STALE_READ);
const additions = Array.from({ length: 19 }, () => ['add', 1] as const);
const big = await explain('counter', inSequence([...additions, ['read', 18]]));
const long = await explain(
  'register',
  inSequence([
    ['write', `${LONG}A`],
    ['write', `${LONG}B`],
    ['read', `${LONG}A`],
  ]),
);

describe.skipIf(chromiumPath === undefined)(`the explanation in a browser${skipReason}`, () => {
  let page: Page;
  let errors: readonly string[];
  let folder = '';
  let opened = 0;
  beforeAll(async () => {
    const browser = await launch();
    page = await browser.newPage();
    errors = watchErrors(page);
    folder = mkdtempSync(join(tmpdir(), 'faultline-explain-'));
    return async () => {
      await browser.close();
      rmSync(folder, { recursive: true, force: true });
    };
  }, 60_000);
  afterEach(() => expect(errors).toEqual([]));

  async function open(
    keys: readonly Explained[],
    hash = '',
    size: typeof DESKTOP | typeof PHONE = DESKTOP,
  ): Promise<void> {
    const file = join(folder, `${opened++}.html`);
    writeFileSync(file, explainHtml(keys, { title: LONG, report: 'report.html', messages: 'messages.html' }));
    await page.setViewportSize(size);
    await page.goto(pathToFileURL(file).href + hash);
  }
  const texts = (selector: string): Promise<string[]> => page.locator(selector).allTextContents();
  const points = (): Promise<string[]> => texts('#diagram .number');
  const address = (): Promise<string> => page.evaluate('location.hash');
  const ids = (selector: string): Promise<number[]> =>
    page.evaluate(`[...document.querySelectorAll('${selector}')].map(({ dataset }) => Number(dataset.op))`);

  describe.each([DESKTOP, PHONE])('$width pixels wide', (size) => {
    it.each([
      ['a stale read', [stale]],
      ['20 operations below a long headline', [{ ...big, brief: 'a long sentence '.repeat(7) }]],
      ['long values and 60 long keys', Array.from({ length: 60 }, (_, i) => ({ ...long, key: `${LONG}${i}` }))],
    ])('shows the whole proof and the next step in the first view: %s', async (_, keys) => {
      await open(keys, '', size);
      expect(await ids('.op')).toEqual(keys[0]?.core);
      expect(await texts('#stage .label')).toHaveLength(keys[0]?.core.length ?? 0);
      expect(await outsideFirstView(page, 'h1, #claim, .op, #stage .label, #next')).toEqual([]);
      expect((await page.locator('#stage').boundingBox())?.width).toBeGreaterThan(size.width * 0.9);
      expect(await layoutProblems(page)).toEqual([]);
    });

    it('lets the keyboard and screen readers reach everything', async () => {
      await page.emulateMedia({ colorScheme: size === PHONE ? 'dark' : 'light' });
      await open([stale, long], '#step=2', size);
      expect(await layoutProblems(page)).toEqual([]);
      expect(await axeSerious(page)).toEqual([]);
      expect(await page.getByRole('button', { name: /, process \d+, #\d+/ }).count()).toBe(stale.operations.length);
      expect(await unreachableByTab(page, 'a, button, select, .op.core')).toEqual([]);
      await page.focus('#others');
      for (const { id } of stale.operations) {
        await page.keyboard.press('n');
        expect(await ids('.op:focus')).toEqual([id]);
      }
    });
  });

  it('labels folded time, and keeps the ends of long values', async () => {
    await open([long], '', PHONE);
    expect(await texts('.tick')).toContain('2.50 ms');
    expect((await texts('.op .label')).map((label) => label.at(-2))).toEqual(['A', 'B', 'A']);
  });

  it('shows the other operations on request', async () => {
    await open([stale]);
    await page.getByRole('button', { name: /Show \d+ other operations/ }).click();
    await page.reload();
    expect(await ids('.op')).toEqual(stale.operations.map(({ id }) => id));
    expect(await ids('.op.core')).toEqual(stale.core);
    await page.keyboard.press('o');
    expect(await ids('.op')).toEqual(stale.core);
  });

  it('steps through the longest order, keeps the focus, and says where the order ends', async () => {
    const steps = stale.prefix?.order.length ?? 0;
    await open([stale], '#step=2');
    expect(await points()).toEqual(['1', '2']);
    expect(await page.textContent('#steps')).not.toContain('No order');
    await page.press('#go-next', 'ArrowRight');
    expect(await points()).toEqual(['1', '2', '3']);
    expect(await address()).toBe('#step=3');
    expect(await page.textContent('#announcement')).toMatch(/^Step 3: .*, state /);
    for (const key of ['End', 'ArrowRight']) await page.keyboard.press(key);
    expect((await points()).slice(-2)).toEqual([`${steps}`, '×']);
    expect(await address()).toBe(`#step=${steps}`);
    expect(await page.locator('#go-next:focus').count()).toBe(1);
    await page.keyboard.press('Home');
    expect(await points()).toEqual([]);
  });

  it('blames an operation only if the checker does', async () => {
    await open([stale], '#all=1');
    expect(await page.textContent('.end')).toContain('The wrong result may also be another one');
    await open([{ ...stale, blocked: 13 }], '#all=1');
    expect(await page.textContent('.end')).toMatch(/No order can take read 2 before it ends at #14\.$/);
  });

  it('shows the order that is possible without the selected operation', async () => {
    const [without] = stale.without;
    await open([stale], `#op=${without?.operation}&all=1`);
    expect(await points()).toHaveLength(without?.order.length ?? -1);
    expect(await page.textContent('#facts')).toContain('Without this operation the others are possible in this order');
    await page.keyboard.press('Escape');
    expect(await address()).toBe('#all=1');
    expect(await page.textContent('#steps')).toContain('No order');
  });

  it('closes the facts about an operation without a keyboard', async () => {
    await open([stale], '', PHONE);
    await page.click('.op.blocked');
    await page.getByRole('button', { name: 'Close' }).click();
    expect(await ids('.op.chosen')).toEqual([]);
  });

  it.each(['#key=99', '#op=12345&step=7777', '#step=-1', '#key=x&op=%00', '#time=1'])('opens at %s', async (hash) => {
    await open([stale], hash);
    expect(await ids('.op.core')).toEqual(stale.core);
  });

  it('switches to a key without any order, and shows markup in it as text', async () => {
    const { prefix: _, ...bare } = stale;
    const operations = bare.operations.map((op) => ({ ...op, call: HOSTILE, node: HOSTILE }));
    await open([
      stale,
      {
        ...bare,
        operations,
        finding: { kind: 'x', message: '', ops: [], brief: HOSTILE },
        message: HOSTILE,
        without: [],
      },
    ]);
    await page.selectOption('#key', '1');
    expect(await address()).toBe('#key=1');
    for (const selector of ['h1', '#diagram']) expect(await page.textContent(selector)).toContain('</script>');
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.textContent('#steps')).toContain('impossible together');
    await page.press('#others', 'ArrowRight');
    expect(await points()).toEqual([]);
  });

  it('opens a real run on the finding of its headline, and steps through it by mouse and keyboard', async () => {
    const args = [FAULTLINE, 'test', '--cluster', 'sim', '--bug', 'local-read', '--seed', '12', '--results', folder];
    await new Promise((resolve) => execFile(process.execPath, args, resolve));
    const results = JSON.parse(readFileSync(join(folder, 'latest', 'results.json'), 'utf8')) as StoredResults;
    await page.goto(pathToFileURL(join(folder, 'latest', 'explain.html')).href);
    expect(await page.textContent('h1')).toBe(decisiveFindings(results)[0]?.brief);
    await page.locator('#sentence .op-link').first().click();
    expect(await ids('.op.chosen')).toHaveLength(1);
    await page.getByRole('button', { name: 'Step through an order' }).click();
    expect(await page.getAttribute('#go-next:focus', 'aria-disabled')).toBe('false');
    for (const key of ['Home', 'ArrowRight', 't']) await page.keyboard.press(key);
    await page.waitForURL(/step=1&time=1/);
    await page.reload();
    expect((await points()).filter((point) => point !== '×')).toEqual(['1']);
    expect(await page.getAttribute('#by-time', 'aria-pressed')).toBe('true');
  }, 60_000);
});
