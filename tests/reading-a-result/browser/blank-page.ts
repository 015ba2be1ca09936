import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ViewportSize } from 'playwright-core';
import { launch, watchErrors } from './browser.js';

/** Starts a browser with one page, in which `open` shows a text as a file of its own. */
export async function blankPage(size: ViewportSize) {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-pages-'));
  const browser = await launch();
  const page = await browser.newPage();
  let opened = 0;
  return {
    page,
    errors: watchErrors(page),
    open: async (text: string): Promise<void> => {
      const file = join(folder, `${opened++}.html`);
      writeFileSync(file, text);
      await page.setViewportSize(size);
      await page.goto(pathToFileURL(file).href);
    },
    close: async (): Promise<void> => {
      await browser.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
