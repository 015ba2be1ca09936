import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { renderHtml } from '../../../runner/report/testing/render-html.js';
import { syntheticRun } from '../../../runner/report/testing/synthetic-run.js';
import type { Op } from '../../../src/history/op.js';
import { chromiumPath, launch, skipReason, watchErrors } from './browser.js';
import { canvasText, recordCanvasText } from './canvas-text.js';

const DESKTOP = { width: 1440, height: 900 };
const PHONE = { width: 390, height: 844 };
const TIMELINE = 'timeline-canvas';
const PROOF = ['x at n1: write 21', 'x at n1: write 22', 'x at n1: read → 21'];

/**
 * A run of 30 s whose simplest finding is stored last: three operations of a millisecond, seconds apart. A disk fault
 * on n3 is partly covered by its kill at 9 s, after which nobody leads. A burst of reads follows the healing.
 */
function report(): string {
  const run = syntheticRun({ seed: 2, operations: 300, verdict: 'invalid' });
  const call = (key: string, f: string, value: number, second: number): readonly Op[] => {
    const common = { index: 0, process: 999, node: 'n1', key, f };
    return [
      { ...common, type: 'invoke', time: second * 1e9, value: f === 'read' ? null : value },
      { ...common, type: 'ok', time: second * 1e9 + 1e6, value },
    ];
  };
  const disk = { index: 0, process: 'nemesis/disk', f: 'start', time: 8.6e9, value: { kind: 'full', targets: ['n3'] } };
  const ops = [
    ...run.ops.filter(({ f, time }) => f !== 'leader' || time < 9e9),
    ...(['invoke', 'info'] as const).map((type): Op => ({ ...disk, type })),
    ...call('x', 'write', 21, 2),
    ...call('x', 'write', 22, 7),
    ...call('x', 'read', 21, 14),
    ...Array.from({ length: 80 }, (_, n) => call('y', 'read', 1, 29.41 + n / 500)).flat(),
  ]
    .sort((a, b) => a.time - b.time)
    .map((op, index) => ({ ...op, index }));
  const anomalies = [0, 'x'].map((key) => ({
    kind: 'stale-read',
    key,
    message: `Stale on ${key}.`,
    ops: ops.filter((op) => op.key === key).map(({ index }) => index),
  }));
  const checkers = run.results.checkers.map((checker, n) => (n === 0 ? { ...checker, anomalies } : checker));
  return renderHtml({ ...run, ops, results: { ...run.results, checkers } });
}

describe.skipIf(chromiumPath === undefined)(`the timeline in a browser${skipReason}`, { timeout: 60_000 }, () => {
  let browser: Browser;
  let page: Page;
  let errors: readonly string[];
  let folder = '';
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'faultline-timeline-'));
    writeFileSync(join(folder, 'report.html'), report());
    browser = await launch();
    page = await browser.newPage({ hasTouch: true, colorScheme: 'dark' });
    errors = watchErrors(page);
    await recordCanvasText(page);
  }, 60_000);
  afterEach(() => expect(errors).toEqual([]));
  afterAll(async () => {
    await browser.close();
    rmSync(folder, { recursive: true, force: true });
  });

  async function open(size = DESKTOP, fragment = '#at=0-99'): Promise<void> {
    await page.goto('about:blank');
    await page.setViewportSize(size);
    await page.goto(pathToFileURL(join(folder, 'report.html')).href + fragment);
    await page.locator('html[data-ready]').waitFor();
    await labels();
  }

  const labels = async (id = TIMELINE): Promise<readonly string[]> =>
    (await canvasText(page, id)).map(({ text }) => text);
  const press = (key: string): Promise<void> => page.locator(`#${TIMELINE}`).press(key);
  const topOf = async (id: string): Promise<number> => (await page.locator(`#${id}`).boundingBox())?.y ?? NaN;
  const said = (): Promise<string> => labels().then(() => page.locator('#said').innerText());

  /** The middle of a label in the timeline. */
  async function find(label: string): Promise<{ readonly x: number; readonly y: number }> {
    const found = (await canvasText(page, TIMELINE)).find(({ text }) => text === label);
    if (found === undefined) throw new Error(`no "${label}" among ${(await labels()).join(' | ')}`);
    return { x: (found.left + found.right) / 2, y: found.y };
  }

  async function drag(from: number, to: number, y: number, beforeRelease?: () => Promise<void>): Promise<void> {
    await page.mouse.move(from, y);
    await page.mouse.down();
    await page.mouse.move(to, y, { steps: 2 });
    await beforeRelease?.();
    await page.mouse.up();
  }

  /** Waits until the address names this range, in whole seconds. */
  async function expectRange(from: number, to: number): Promise<void> {
    const range = (): unknown => /at=([\d.]+)-([\d.]+)/.exec(page.url())?.slice(1).map(Number).map(Math.round);
    await expect.poll(range).toEqual([from, to]);
  }

  it.each([DESKTOP, PHONE])('shows the whole proof of the simplest finding first at $width pixels', async (size) => {
    await open(size);
    await press('a');
    await press('f');
    expect(await said()).toContain('Finding 1 of 2: Stale on x.');
    expect(await labels()).toEqual(expect.arrayContaining(['folded', '5.00 s', '7.00 s']));
    const proof = (await canvasText(page, TIMELINE)).filter(({ text }) => PROOF.includes(text));
    const bottom = Math.min(size.height, await topOf('said'));
    expect(proof.filter(({ left, right, y }) => left > 0 && right < size.width && y > 0 && y < bottom)).toHaveLength(3);
    const first = await find('x at n1: write 21');
    await page.mouse.click(first.x, first.y);
    expect(await said()).toContain('write 21 · ok');
    await page.getByRole('button', { name: 'Next finding' }).click();
    expect(await said()).toContain('Finding 2 of 2');
    await press('A');
    expect(await said()).toContain('Finding 1 of 2');
  });

  it('jumps from a finding, keeps its folds in the address, and unfolds on request', async () => {
    await open();
    await page.locator('.jump').first().click();
    await press('f');
    await page.waitForURL(/op=\d+&finding=1$/);
    const folded = await labels();
    await open(DESKTOP, new URL(page.url()).hash);
    expect(await labels()).toEqual(folded);
    const fold = await find('5.00 s');
    await page.mouse.click(fold.x, fold.y);
    expect(await labels()).toEqual(expect.arrayContaining([...PROOF, '8 s']));
    await press('f');
    expect(await labels()).toEqual(folded);
    await press('Escape');
    expect(await labels()).not.toContain('proof');
  });

  it.each(['overview', TIMELINE, 'latency-canvas'])('selects a time range by dragging on #%s', async (id) => {
    await open();
    await page.locator(`#${id}`).scrollIntoViewIfNeeded();
    await drag((await find('15 s')).x, (await find('5 s')).x, (await topOf(id)) + 28);
    await expectRange(5, 15);
  });

  it('pans with Shift, on the time axis and in the overview; Escape cancels a selection', async () => {
    await open();
    const [at5, at10] = [await find('5 s'), await find('10 s')];
    await drag(at5.x, at10.x, at5.y + 50);
    // A sixth of the run is visible now.
    const second = ((at10.x - at5.x) * 6) / 5;
    await drag(500, 700, at5.y + 50, () => page.keyboard.press('Escape'));
    await page.keyboard.down('Shift');
    await drag(900, 900 - second, at5.y + 50);
    await page.keyboard.up('Shift');
    await drag(900, 900 - 2 * second, at5.y);
    await drag(at10.x, at5.x, (await topOf('overview')) + 10);
    await expectRange(5 + 1 + 2 - 5, 10 + 1 + 2 - 5);
  });

  it('selects, pans and pinches by touch', async () => {
    await open(PHONE);
    const session = await page.context().newCDPSession(page);
    const [{ x, y }, end] = [await find('10 s'), await find('20 s')];
    const swipe = async (from: readonly number[], to: readonly number[]): Promise<void> => {
      for (const [type, xs] of [
        ['touchStart', from],
        ['touchMove', to],
        ['touchEnd', []],
      ] as const)
        await session.send('Input.dispatchTouchEvent', {
          type,
          touchPoints: xs.map((x, id) => ({ x, y: y + 60, id })),
        });
    };
    await swipe([x], [end.x]);
    await expectRange(10, 20);
    const third = end.x - x;
    await swipe([x], [x + third * 1.2]);
    await expectRange(6, 16);
    await swipe([x - third, x], [x - third, x + third]);
    await expectRange(6, 11);
  });

  it('hides the tooltip when the view moves', async () => {
    await open();
    const { x, y } = await find('none known');
    await page.mouse.move(x, y);
    await page.locator('#tip', { hasText: 'leader: none known' }).waitFor();
    await page.locator('#zoom-in').dispatchEvent('click');
    await page.locator('#tip').waitFor({ state: 'hidden' });
  });

  it.each([DESKTOP, PHONE])('draws only whole labels, and stays put when filtered, at $width pixels', async (size) => {
    await open(size);
    const distance = (await topOf('stage')) - (await topOf('timeline'));
    await page.locator('#filter-words').fill('read');
    await page.locator('#matched', { hasText: 'match' }).waitFor();
    expect((await topOf('stage')) - (await topOf('timeline'))).toBe(distance);
    for (const key of ['0', '+', 'a', 'a']) {
      await press(key);
      const texts = await canvasText(page, TIMELINE);
      expect(texts.filter(({ text, covered }) => covered || /^.{0,20}…$/.test(text))).toEqual([]);
    }
  });

  it('hides empty fault rows, and draws killed nodes dark', async () => {
    await open(DESKTOP, '#at=9.2-10');
    expect((await labels()).filter((text) => ['kill', 'partition', 'pause'].includes(text))).toEqual(['kill']);
    const y = (await find('killed')).y - (await topOf(TIMELINE));
    const pixel = `document.getElementById('${TIMELINE}').getContext('2d').getImageData(300, ${y}, 1, 1).data`;
    expect(await page.evaluate(`Math.max(...${pixel}.slice(0, 3))`)).toBeLessThan(40);
  });

  it('leaves the burst after healing out of the throughput scale', async () => {
    await open();
    const texts = await labels('throughput-canvas');
    expect(texts).toContain('400/s after healing ↑');
    expect(Math.max(...texts.filter((text) => text.endsWith('/s')).map(parseFloat))).toBeLessThan(100);
  });
});
