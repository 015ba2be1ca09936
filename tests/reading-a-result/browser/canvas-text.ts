import type { Page } from 'playwright-core';

/** A text on a canvas, in pixels of the window. */
export interface CanvasText {
  readonly text: string;
  readonly left: number;
  readonly right: number;
  readonly y: number;
  /** Whether an opaque rectangle or another text was later drawn over it. */
  readonly covered: boolean;
}

/** Makes each canvas remember the texts of its last frame, which begins with `setTransform`. Call it before `goto`. */
export async function recordCanvasText(page: Page): Promise<void> {
  await page.addInitScript(`{
    const spy = (name, record) => {
      const draw = CanvasRenderingContext2D.prototype[name];
      CanvasRenderingContext2D.prototype[name] = function (...values) {
        record(this, ...values);
        draw.apply(this, values);
      };
    };
    const cover = (pen, x, y, width, height) => {
      if (pen.globalAlpha < 1 || width <= 1) return;
      for (const text of pen.texts)
        text.covered ||= x < text.right && text.left < x + width && y < text.y + 4 && text.y - 4 < y + height;
    };
    spy('setTransform', (pen) => (pen.texts = []));
    spy('fillRect', cover);
    spy('fillText', (pen, text, x, y) => {
      const { width } = pen.measureText(text);
      const left = pen.textAlign === 'right' ? x - width : x;
      cover(pen, left, y - 4, width, 8);
      if (text !== '') pen.texts.push({ text, left, right: left + width, y, covered: false });
    });
  }`);
}

/** The texts on a canvas, once a pending frame has been drawn. */
export function canvasText(page: Page, id: string): Promise<readonly CanvasText[]> {
  return page.evaluate(`new Promise(requestAnimationFrame).then(() => {
    const canvas = document.getElementById('${id}');
    const { x, y } = canvas.getBoundingClientRect();
    const { texts } = canvas.getContext('2d');
    return texts.map((text) => ({ ...text, left: text.left + x, right: text.right + x, y: text.y + y }));
  })`);
}
