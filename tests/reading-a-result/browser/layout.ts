// Checks of a page's layout. Each returns its problems in words, so a test expects an empty list.
import type { Page } from 'playwright-core';

export const DESKTOP = { width: 1440, height: 900 } as const;
export const PHONE = { width: 390, height: 844 } as const;

/** Pixels by which boxes may overlap or stick out, because of rounding. */
const TOLERANCE = 1.5;
const CONTROLS = 'a[href], button, input, select, textarea, summary, [tabindex]';
const MAX_TAB_PRESSES = 1000;

type Box = Readonly<Record<'left' | 'top' | 'right' | 'bottom', number>>;

// The tests are compiled without the DOM's types; this is the part that the functions run in the page use.
interface PageNode {
  readonly nodeName: string;
  readonly textContent: string;
}
interface PageElement extends PageNode {
  readonly parentElement: PageElement | null;
  readonly childNodes: Iterable<PageNode>;
  readonly outerHTML: string;
  matches(selector: string): boolean;
  checkVisibility(options: object): boolean;
  getBoundingClientRect(): Box;
}
declare const document: {
  readonly activeElement: PageElement;
  querySelectorAll(selector: string): Iterable<PageElement>;
  createRange(): { selectNode(node: PageNode): void; getClientRects(): Iterable<Box> };
};
declare function getComputedStyle(
  element: PageElement,
): Record<'overflowX' | 'overflowY' | 'textOverflow' | 'webkitLineClamp', string>;

/** An element, or one line of a text. */
interface Measured {
  readonly text: string;
  readonly box: Box;
  /** The ancestors that hide their overflow, innermost first. `announced`: by scrolling or with an ellipsis. */
  readonly frames: readonly { readonly box: Box; readonly announced: boolean }[];
}

/** Elements matching a CSS selector that are not wholly in the window as it is scrolled now. No match is a problem. */
export async function outsideFirstView(page: Page, selector: string): Promise<readonly string[]> {
  const { width, height } = page.viewportSize() ?? DESKTOP;
  const window = { left: 0, top: 0, right: width, bottom: height };
  const elements = await page.evaluate(measure, { selector, lines: false });
  if (elements.length === 0) return [`nothing visible matches ${selector}`];
  return elements
    .filter((element) => !contains(intersect(window, visiblePart(element)), element.box))
    .map((element) => `outside the first view: ${describe(element)}`);
}

/** Texts, in HTML or SVG, that overlap or are cut off inside `scope`, and whether the page scrolls sideways. */
export async function layoutProblems(page: Page, scope = 'body'): Promise<readonly string[]> {
  const measured = await page.evaluate(measure, { selector: `:is(${scope}), :is(${scope}) *`, lines: true });
  // Text in a frame of one pixel is meant for screen readers only.
  const lines = measured.filter(({ frames }) => frames.every(({ box }) => hasArea(box)));
  const excess = await page.evaluate<number>(
    'document.documentElement.scrollWidth - document.documentElement.clientWidth',
  );
  return [
    ...(lines.length === 0 ? [`no visible text in ${scope}`] : []),
    ...(excess > 0 ? [`the page scrolls sideways by ${excess} px`] : []),
    ...lines.filter(isCutOff).map((line) => `cut off: ${describe(line)}`),
    ...overlaps(lines),
  ];
}

/** Visible elements that Tab never focuses; by default all controls without `tabindex="-1"`. Moves the focus. */
export async function unreachableByTab(
  page: Page,
  selector = `:is(${CONTROLS}):not(:disabled, [tabindex="-1"])`,
): Promise<readonly string[]> {
  const pending = await page.evaluateHandle((query) => {
    const all = [...document.querySelectorAll(query)];
    return new Set(all.filter((element) => element.checkVisibility({ visibilityProperty: true })));
  }, selector);
  let left = await pending.evaluate((elements) => elements.size);
  if (left === 0) return [`nothing visible matches ${selector}`];
  // Twice around, because frames that scroll take the focus too.
  const presses = Math.min(MAX_TAB_PRESSES, 2 * (await page.locator(CONTROLS).count()) + 10);
  for (let press = 0; press < presses && left > 0; press++) {
    await page.keyboard.press('Tab');
    left = await pending.evaluate((elements) => {
      elements.delete(document.activeElement);
      return elements.size;
    });
  }
  return pending.evaluate((elements) =>
    [...elements].map(({ outerHTML }) => `not reached by Tab: ${outerHTML.slice(0, 100)}`),
  );
}

/** Runs in the page, so it cannot use anything else in this file. */
function measure({ selector, lines }: { selector: string; lines: boolean }): Measured[] {
  const framesOf = (element: PageElement | null): Measured['frames'] => {
    if (element === null || element.matches('body')) return [];
    const outer = framesOf(element.parentElement);
    const { overflowX, overflowY, textOverflow, webkitLineClamp } = getComputedStyle(element);
    if (overflowX === 'visible' && overflowY === 'visible') return outer;
    const { left, top, right, bottom } = element.getBoundingClientRect();
    const announced =
      /auto|scroll/.test(overflowX + overflowY) || textOverflow === 'ellipsis' || webkitLineClamp !== 'none';
    return [{ box: { left, top, right, bottom }, announced }, ...outer];
  };
  const linesOf = (node: PageNode, frames: Measured['frames']): Measured[] => {
    const range = document.createRange();
    range.selectNode(node);
    // Text that ends in an ellipsis has two boxes with the same origin.
    const boxes = new Map([...range.getClientRects()].map((box) => [`${box.left} ${box.top}`, box]));
    return [...boxes.values()].map(({ left, top, right, bottom }) => {
      // A line's box is taller than its letters.
      const leading = (bottom - top) * 0.15;
      return { text: node.textContent, box: { left, top: top + leading, right, bottom: bottom - leading }, frames };
    });
  };
  return [...document.querySelectorAll(selector)]
    .filter((element) => element.checkVisibility({ visibilityProperty: true, opacityProperty: true }))
    .flatMap((element) => {
      if (lines) {
        return [...element.childNodes]
          .filter((node) => node.nodeName === '#text' && node.textContent.trim() !== '')
          .filter(() => !element.matches('details:not([open])'))
          .flatMap((node) => linesOf(node, framesOf(element)));
      }
      const { left, top, right, bottom } = element.getBoundingClientRect();
      return { text: element.textContent, box: { left, top, right, bottom }, frames: framesOf(element.parentElement) };
    });
}

function isCutOff({ box, frames }: Measured): boolean {
  const decisive = frames.find((frame) => !contains(frame.box, box));
  return decisive === undefined ? box.left < -TOLERANCE && box.right > 0 : !decisive.announced;
}

function overlaps(lines: readonly Measured[]): readonly string[] {
  const visible = lines.map((line) => ({ ...line, box: visiblePart(line) })).filter(({ box }) => hasArea(box));
  const problems: string[] = [];
  let above: Measured[] = [];
  for (const line of visible.sort((a, b) => a.box.top - b.box.top)) {
    above = above.filter(({ box }) => box.bottom > line.box.top);
    for (const other of above.filter(({ box }) => hasArea(intersect(box, line.box))))
      problems.push(`overlap: ${describe(other)} and ${describe(line)}`);
    above.push(line);
  }
  return problems;
}

function visiblePart({ box, frames }: Measured): Box {
  return frames.reduce((part, frame) => intersect(part, frame.box), box);
}

function intersect(a: Box, b: Box): Box {
  return {
    left: Math.max(a.left, b.left),
    top: Math.max(a.top, b.top),
    right: Math.min(a.right, b.right),
    bottom: Math.min(a.bottom, b.bottom),
  };
}

function contains(outer: Box, { left, top, right, bottom }: Box): boolean {
  return Math.max(outer.left - left, outer.top - top, right - outer.right, bottom - outer.bottom) <= TOLERANCE;
}

function hasArea({ left, top, right, bottom }: Box): boolean {
  return right - left > TOLERANCE && bottom - top > TOLERANCE;
}

function describe({ text, box }: Measured): string {
  return `"${text.trim().slice(0, 40)}" at ${Math.round(box.left)}, ${Math.round(box.top)}`;
}
