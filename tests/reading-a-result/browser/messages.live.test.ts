import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { execa } from 'execa';
import type { Browser, Page, ViewportSize } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { staleRead } from '../../../runner/report/messages/testing/stale-read.js';
import { axeSerious, chromiumPath, launch, skipReason, watchErrors } from './browser.js';
import { DESKTOP, layoutProblems, outsideFirstView, PHONE, unreachableByTab } from './layout.js';
import { messagesPage } from '../../../runner/report/messages/testing/recorded.js';

const FAULTLINE = fileURLToPath(new URL('../../../bin/faultline.js', import.meta.url));
const TIMEOUT_MS = 90_000;
const REAL = 'latest/messages.html';
const STUCK = {
  verdict: 'stuck',
  sentence: 'No operation succeeded within 15 s after the last fault had ended, although all five nodes were running.',
  extent: [],
  cause: 'The nodes keep interrupting each other: they started 61,367 elections and won only 3 of them.',
  advice: 'Check that a candidate waits for a random time before it tries again, and read the logs of the nodes.',
} as const;

/** Slanted labels have overlapping bounding boxes, so this compares their letters and then removes the labels. */
const SLANTED_OVERLAPS = `(() => {
  const texts = [...document.querySelectorAll('.drawing text')].filter((text) => text.getBoundingClientRect().width);
  const areas = texts.map((text) => ({ text, box: text.getBBox(), inverse: text.getCTM().inverse() }));
  const slanted = texts.filter((text) => text.hasAttribute('transform'));
  const overlapping = slanted.filter((label) => {
    const { x, y, width, height } = label.getBBox();
    const points = [0, 0.2, 0.4, 0.6, 0.8, 1].flatMap((along) => [0.3, 0.7].map((down) =>
      new DOMPoint(x + width * along, y + height * down).matrixTransform(label.getCTM())));
    return areas.some(({ text, box, inverse }) => text !== label && points.some((point) => {
      const { x, y } = point.matrixTransform(inverse);
      return x > box.x + 1 && x < box.x + box.width - 1 && y > box.y + 1 && y < box.y + box.height - 1;
    }));
  });
  for (const label of slanted) label.remove();
  return overlapping.map((label) => label.textContent);
})()`;

describe.skipIf(chromiumPath === undefined)(`the message diagram${skipReason}`, { timeout: TIMEOUT_MS }, () => {
  let browser: Browser;
  let page: Page;
  let errors: readonly string[];
  let folder = '';
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'faultline-messages-'));
    const input = staleRead({ seed: 1, more: true, busy: 3 });
    const report = 'report.html';
    const answer = { verdict: 'invalid', sentence: 'n1 returned 3, although 7 had been written.', extent: [] } as const;
    writeFileSync(join(folder, 'stale.html'), messagesPage(input, { answer, report, shrunk: true }));
    const ops = input.ops.map((op) => (op.type === 'ok' ? { ...op, type: 'fail' as const } : op));
    writeFileSync(join(folder, 'stuck.html'), messagesPage({ ...input, ops }, { answer: STUCK, report }));
    const run = 'test --cluster sim --seed 5 --time 4s --bug local-read --results'.split(' ');
    await execa(process.execPath, [FAULTLINE, ...run, folder], { reject: false, timeout: TIMEOUT_MS });
    browser = await launch();
    page = await browser.newPage();
    errors = watchErrors(page);
  }, TIMEOUT_MS);
  afterEach(() => expect(errors).toEqual([]));
  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  async function open(file: string, size: ViewportSize = DESKTOP, fragment = ''): Promise<void> {
    await page.goto('about:blank');
    await page.setViewportSize(size);
    await page.goto(pathToFileURL(join(folder, file)).href + fragment);
  }
  const unfold = (): Promise<void> => page.locator('#d0 input').check();
  const description = (): Promise<string | null> => page.locator('.said:visible').textContent();
  const eventually = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: TIMEOUT_MS / 3 });

  async function expectReadable(): Promise<void> {
    // The frame grows to its full height, so that all of the diagram is checked.
    await page.evaluate(`document.querySelector('.screen').style.maxHeight = 'none'`);
    expect(await page.evaluate(SLANTED_OVERLAPS)).toEqual([]);
    expect(await layoutProblems(page)).toEqual([]);
  }

  describe.each([DESKTOP, PHONE])('at $width pixels', (size) => {
    it.each([REAL, 'stale.html', 'stuck.html'])('opens %s with the answer and the operation at fault', async (file) => {
      await open(file, size);
      for (const part of ['h1', '.screen > p', '.top-line [href="report.html"]', '.head', '.picture .culprit'])
        expect(await outsideFirstView(page, part)).toEqual([]);
      await expectReadable();
    });

    it('stays at the operation at fault when it is unfolded', async () => {
      await open(REAL, size);
      await unfold();
      expect(await outsideFirstView(page, '.full .culprit .outcome')).toEqual([]);
      await expectReadable();
    });
  });

  it("leads with the report's finding, and links to the others", async () => {
    await open(REAL);
    const { headline } = JSON.parse(readFileSync(join(folder, 'latest/results.json'), 'utf8')) as { headline: string };
    expect(await page.locator('h1:visible').textContent()).toMatch(/^n\d answered this read without asking anyone$/);
    expect(await page.locator('[href="#d0"]').textContent()).toBe(headline);
    expect(await page.title()).toMatch(/^Messages: .{1,40}$/);
    await page.locator('[href="#d1"]').click();
    await eventually(() => outsideFirstView(page, '#d1 h1, #d1 .culprit')).toEqual([]);
  });

  it('gives the cause and the advice for a stuck run', async () => {
    await open('stuck.html');
    expect(await page.locator('.screen > p:has(b)').allTextContents()).toEqual([
      `Cause: ${STUCK.cause}`,
      `Next: ${STUCK.advice}`,
    ]);
  });

  it('calls a node leader only where it leads', async () => {
    await open('stale.html', { width: 1440, height: 620 });
    await unfold();
    const states = (node: string) => () =>
      page.locator('.full .head g', { hasText: node }).locator('.state').allTextContents();
    await eventually(states('n1')).toEqual(['old leader', '']);
    await eventually(states('n3')).toEqual(['leader', '']);
    await page.locator('.picture').press('Home');
    await eventually(async () => [(await states('n1')())[0], (await states('n3')())[0]]).toEqual([
      'leader',
      'follower',
    ]);
  });

  it('steps on from an operation that a link selected', async () => {
    await open('stale.html');
    await page.locator('.sentence a').nth(1).click();
    await page.locator('.operation:focus').waitFor();
    await page.mouse.move(0, 0);
    await page.keyboard.press('ArrowDown');
    expect(await description()).toMatch(/^process 2 → n3: request write x 7/);
    await page.locator('.wide .culprit').click();
    await page.keyboard.press('ArrowDown');
    expect(await description()).toMatch(/^process 1 → n1: request read x/);
  });

  it('unfolds for a link to a folded message, and highlights the message of a hovered row', async () => {
    await open('stale.html', DESKTOP, '#d0-m0');
    expect(await outsideFirstView(page, '#d0-m0:focus')).toEqual([]);
    await page.locator('summary').click();
    const row = page.locator('[data-target^="d0-m"]').last();
    await row.hover();
    expect(await page.locator('.arrow.lit').getAttribute('id')).toBe(await row.getAttribute('data-target'));
  });

  it('lets the keyboard and screen readers reach everything', async () => {
    await open('stale.html');
    expect(await unreachableByTab(page)).toEqual([]);
    const items = await page.locator('.wide :is(.arrow, .operation) > title').allTextContents();
    expect(await page.getByRole('img', { name: /./ }).count()).toBe(items.length);
    await page.locator('.picture').press('Home');
    const reached = [];
    while (reached.length < items.length) {
      reached.push(await page.locator(':focus > title').textContent());
      await page.keyboard.press('ArrowDown');
    }
    expect(new Set(reached)).toEqual(new Set(items));
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      expect(await axeSerious(page)).toEqual([]);
    }
  });
});
