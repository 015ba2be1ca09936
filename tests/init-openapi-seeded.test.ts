// @module-tag own-process
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { allowing, IN_COPY, play } from '../applications/openapi/draft/testing/fake-api.js';
import { run, scratchFolder } from './command.js';
import { seededApi, startSeededApi } from './seeded-api.js';

const DRAFT = 'app.faultline.mjs';
const ONLY_IN_COPY = 'export const onlyInCopy = true;';
const SLOW = { timeout: 60_000 };

const { folder } = scratchFolder();
const start = process.cwd();
beforeEach(() => process.chdir(mkdtempSync(join(folder, 'project-'))));
afterEach(() => process.chdir(start));

describe('a draft on a server with data', SLOW, () => {
  it('changes none of it, and neither does its file', async () => {
    const { api, harm } = seededApi();
    const { text } = await api.draft();
    expect(harm()).toEqual([]);

    const other = seededApi();
    for (const n of [1, 2, 104]) await play(text, other.api, n);
    expect(other.harm()).toEqual([]);
    expect(text).not.toContain(ONLY_IN_COPY);
    expect(await play(text, api)).toMatchObject({
      categories: ['setName', 'delete'],
      products: ['setName', 'setStock', 'delete'],
      newOrder: ['create'],
      pages: expect.arrayContaining(['setName']) as unknown,
      rates: expect.arrayContaining(['setFactor']) as unknown,
    });
  });

  it('says what it leaves out, and takes fields from --any-value', async () => {
    const { url, harm } = await startSeededApi();
    const allowed = ['--any-value', 'level,position', '--any-value', 'site'];
    const { code, err } = await run(['init', 'app', '--openapi', '/openapi.json', '--at', url, ...allowed]);
    expect(code, err).toBe(0);
    expect(err).toMatch(/could name existing data:[^]*isbn[^]*payer[^]*--any-value/);
    expect(err).not.toContain('level');
    expect(readFileSync(DRAFT, 'utf8')).toContain('POST /loans (isbn) → 404');
    const harmed = new Set(harm().map((line) => line.split(' ')[0]));
    expect(harmed).toEqual(new Set(['floors', 'tills', 'warehouses']));
  });

  it('needs no copy for the fields that the user has allowed', async () => {
    const { text } = await seededApi().api.draft(allowing('isbn'));
    expect(text).toContain("isbn: '9780000000002'");
    expect(text).not.toContain(ONLY_IN_COPY);
  });
});

describe('a draft on a private copy', SLOW, () => {
  it('tries every guess, so its file is refused elsewhere until the user says otherwise', async () => {
    const { text, summary } = await seededApi().api.draft(IN_COPY);
    expect(text).toContain('//   POST /loans: isbn');
    expect(text).toContain('//   POST /vouchers: it may concern entities that are not new');
    expect(summary.join()).toContain('runs only in a private copy');

    const { api, url } = await startSeededApi();
    writeFileSync(DRAFT, text);
    for (const words of [['test'], ['doctor'], ['test', '--start', 'false']]) {
      const { code, err } = await run([...words, '--at', url, '--app', resolve(DRAFT)]);
      expect(err).toContain(`remove this line from the file: ${ONLY_IN_COPY}`);
      expect(code).toBe(254);
    }
    expect(api.requests).toEqual([]);

    writeFileSync('allowed.mjs', text.replace(ONLY_IN_COPY, ''));
    const { code, err } = await run(['doctor', '--at', url, '--app', resolve('allowed.mjs'), '--tests', 'products']);
    expect(code, err).toBe(0);
  });
});
