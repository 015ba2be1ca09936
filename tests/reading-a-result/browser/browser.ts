import { accessSync, constants, mkdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { AxeResults } from 'axe-core';
import { chromium, type Browser, type Page } from 'playwright-core';

const SCREENSHOTS = fileURLToPath(new URL('../../../results/screenshots/', import.meta.url));

/** FAULTLINE_CHROMIUM, or a Chromium on PATH. If there is none, the browser tests are skipped. */
export const chromiumPath: string | undefined = findChromium();

/** A suffix for suite titles that explains why they are skipped. */
export const skipReason = chromiumPath === undefined ? ' (skipped: no chromium on PATH or in FAULTLINE_CHROMIUM)' : '';

/** Starts a headless browser with background networking disabled. */
export function launch(): Promise<Browser> {
  if (chromiumPath === undefined)
    return Promise.reject(new Error('Chromium was not found. Install it or set FAULTLINE_CHROMIUM.'));
  return chromium.launch({
    executablePath: chromiumPath,
    args: [
      '--disable-gpu',
      '--disable-quic',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
    ],
  });
}

/** Returns a live list of the page's console errors, script errors and failed requests. */
export function watchErrors(page: Page): readonly string[] {
  const errors: string[] = [];
  page.on(
    'console',
    (message) =>
      void (message.type() === 'error' && errors.push(`console: ${message.text()} (${message.location().url})`)),
  );
  page.on('pageerror', (error) => void errors.push(`script: ${error.message}`));
  // Leaving a page aborts its requests.
  page.on(
    'requestfailed',
    (request) =>
      void (
        request.failure()?.errorText !== 'net::ERR_ABORTED' &&
        errors.push(`request: ${request.url()}: ${request.failure()?.errorText ?? ''}`)
      ),
  );
  return errors;
}

/** Describes the serious and critical accessibility violations that axe-core finds. */
export async function axeSerious(page: Page): Promise<readonly string[]> {
  await page.evaluate(readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8'));
  const { violations } = await page.evaluate<AxeResults>('axe.run()');
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .map(({ id, help, nodes }) => {
      const places = nodes.map(({ target, failureSummary }) => `${target.join(' ')} (${failureSummary ?? ''})`);
      return `${id}: ${help}: ${places.join('; ')}`;
    });
}

/** With SCREENSHOTS=1, saves a full-page screenshot as results/screenshots/<name>.png, which git ignores. */
export async function screenshot(page: Page, name: string): Promise<void> {
  if (process.env['SCREENSHOTS'] !== '1') return;
  mkdirSync(SCREENSHOTS, { recursive: true });
  await page.screenshot({ path: join(SCREENSHOTS, `${name}.png`), fullPage: true });
}

function findChromium(): string | undefined {
  const named = process.env['FAULTLINE_CHROMIUM'];
  if (named !== undefined && named !== '') return named;
  const folders = (process.env['PATH'] ?? '').split(delimiter).filter((folder) => folder !== '');
  return folders
    .flatMap((folder) => ['chromium', 'chromium-browser', 'google-chrome'].map((name) => join(folder, name)))
    .find(isExecutable);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
