// @module-tag long
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { EXIT } from '../../../src/errors.js';
import { faultline, scratchFolder } from '../../support/command.js';
import { axeSerious, chromiumPath, launch, screenshot, skipReason, watchErrors } from './browser.js';
import { DESKTOP, layoutProblems, PHONE } from './layout.js';

const { folder } = scratchFolder();

it.skipIf(chromiumPath === undefined)(`draws the steered round that led to a finding${skipReason}`, async () => {
  const options = '--cluster sim --schedule comeback --bug ballot-reuse-after-restart --seed 1 --time 8s --rate 20';
  const { exitCode, stdout } = await faultline('test', ...options.split(' '), '--results', folder);
  expect(exitCode, stdout).toBe(EXIT.invalid);
  const browser = await launch();
  try {
    const page = await browser.newPage();
    const errors = watchErrors(page);
    await page.goto(pathToFileURL(join(folder, 'latest/report.html')).href);
    expect(await page.locator('header .race').innerText()).toMatch(/(n\d) won term .*\1 was restarted.*✗/s);
    for (const size of [PHONE, DESKTOP]) {
      await page.setViewportSize(size);
      expect(await layoutProblems(page, 'header')).toEqual([]);
    }
    await screenshot(page, 'race');
    expect([await axeSerious(page), errors]).toEqual([[], []]);
  } finally {
    await browser.close();
  }
});
