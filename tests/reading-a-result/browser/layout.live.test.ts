import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it } from 'vitest';
import { chromiumPath, launch, skipReason } from './browser.js';
import { layoutProblems, outsideFirstView, PHONE, unreachableByTab } from './layout.js';

const narrow = (style: string): string =>
  `<p style="width:40px;white-space:nowrap;${style}"><b>a rather long text</b></p>`;

describe.skipIf(chromiumPath === undefined)(`the layout checks${skipReason}`, () => {
  let page: Page;
  beforeAll(async () => {
    const browser = await launch();
    page = await browser.newPage({ viewport: PHONE });
    return () => browser.close();
  }, 60_000);

  it.each([
    ['overlap', '<p style="height:0;margin:0">one</p>two'],
    ['overlap', '<svg><text y="20">one</text><text x="9" y="24">two</text></svg>'],
    ['cut off', narrow('overflow:hidden')],
    ['cut off', '<svg width="30"><text y="20">a long text</text></svg>'],
    ['scrolls sideways', '<p style="width:500px">wide</p>'],
    ['no visible text', '<p hidden>one</p>'],
  ])('report "%s" for %s', async (problem, html) => {
    await page.setContent(html);
    expect(await layoutProblems(page)).toEqual([expect.stringContaining(problem)]);
  });

  it('accept text that scrolls, ends in an ellipsis, is folded away or is for screen readers', async () => {
    const styles = ['overflow:auto', 'overflow:hidden;text-overflow:ellipsis', 'overflow:hidden;height:1px'];
    await page.setContent(`<details><summary>more</summary>a<p>b</p></details>${styles.map(narrow).join('')}`);
    expect(await layoutProblems(page)).toEqual([]);
  });

  it('report elements that are below the window, scrolled out of their frame or missing', async () => {
    await page.setContent(`<h1>top</h1>${narrow('overflow:auto')}<h2 style="margin-top:900px">low</h2>`);
    expect(await outsideFirstView(page, 'h1')).toEqual([]);
    for (const selector of ['h2', 'b', 'h3']) expect(await outsideFirstView(page, selector)).toHaveLength(1);
  });

  it('report what Tab does not reach', async () => {
    await page.setContent('<button>one</button><a href="#">two</a><span role="button">three</span>');
    expect(await unreachableByTab(page)).toEqual([]);
    expect(await unreachableByTab(page, 'button, span')).toEqual([expect.stringContaining('three')]);
  });
});
