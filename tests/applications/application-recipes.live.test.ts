// @module-tag waiting
// Runs the recipes of the manual as they are printed.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { EXIT } from '../../src/internal.js';
import { run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const PAGE = readFileSync(join(import.meta.dirname, '../../docs/guide/requests.md'), 'utf8');

async function startServer(bugs: string) {
  const script = join(import.meta.dirname, '../fixtures/styles-server.mjs');
  const server = execa(process.execPath, [script], { env: { BUGS: bugs, FORCE_COLOR: '0' }, reject: false });
  afterAll(() => void server.kill());
  const [line] = (await once(server.stdout, 'data')) as [Buffer];
  const [port = '', providerPort = ''] = String(line).trim().split(' ');
  return { port, providerPort };
}

const [correct, buggy] = await Promise.all([startServer('0'), startServer('1')]);

/** The load ends by itself once its test has failed and no smaller round fails. */
const UNTIL_FOUND = '100s';

async function tested(heading: string, { port, providerPort }: typeof correct, time: string) {
  const [, recipe = ''] = /```js\n(.*?)```/s.exec(PAGE.slice(PAGE.indexOf(`## ${heading}\n`))) ?? [];
  const name = `${heading.replaceAll(' ', '-')}-${port}`;
  const app = file(`${name}.mjs`, recipe.replace('4000', providerPort));
  const options = ['--app', app, '--time', time, '--seed', '1', '--results', join(folder, name)];
  const { code, out, err } = await run(['test', '--at', `http://127.0.0.1:${port}`, ...options]);
  return { code, text: `${err}${out}`.replace(/\s+/g, ' ') };
}

describe.each([
  ['GraphQL', /✗ notes .*Add/],
  ['Forms with a CSRF token', /✗ seats .*guest-\d+.*302/],
  ['Several users', /✗ owners .*first.*second.*\/leave/],
  ['IDs that actions create', /✗ orders .*\/(pay|cancel)/],
  ['An outside service', /✗ charges .*payments/],
])('the recipe "%s"', (heading, proof) => {
  it('passes on a correct application', async () => {
    const { code, text } = await tested(heading, correct, '1s');
    expect(code, text).toBe(EXIT.valid);
  });

  it('finds the race', async () => {
    const { code, text } = await tested(heading, buggy, UNTIL_FOUND);
    expect(text).toMatch(proof);
    expect(code).toBe(EXIT.invalid);
  });
});
