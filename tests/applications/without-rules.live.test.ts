// @module-tag waiting
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { EXIT } from '../../src/internal.js';
import { run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

async function startServer(bugs: string): Promise<string> {
  const env = { BUGS: bugs, PORT: '0' };
  const server = execa(process.execPath, [join(import.meta.dirname, '../fixtures/dev-server.mjs')], {
    env,
    reject: false,
  });
  afterAll(() => void server.kill());
  const [port] = (await once(server.stdout, 'data')) as [Buffer];
  return `127.0.0.1:${String(port).trim()}`;
}

const [correct, buggy] = await Promise.all([startServer(''), startServer('oversell,lose-update')]);

const source = (more = ''): string => `export const settleMs = 2000;
export const tests = {
  stock: {
    setup: (api, id) => api.put('/products/' + id, { stock: 3 }),
    actions: { buy: (api, id) => api.post('/products/' + id) },
    read: (api, id) => api.get('/products/' + id),
  },
  labels: {
    setup: (api) => api.post('/labels'),
    actions: {
      rename: (api, id, n) => api.patch('/labels/' + id, { name: '<b>' + n }),
      paint: (api, id) => api.patch('/labels/' + id, { color: 'red' }),
      remove: (api, id) => api.delete('/labels/' + id),
    },
    read: (api, id) => api.get('/labels/' + id),
    ${more}
  },
  orders: {
    actions: { order: (api, id, n) => api.post('/orders/' + id, { n }) },
    read: (api, id) => api.get('/orders/' + id),
  },
};`;

async function printed(...argv: string[]) {
  const { code, out, err } = await run(argv);
  return { code, text: `${err}${out}`.replace(/\s+/g, ' ') };
}

async function tested(name: string, text: string, at: string, ...more: string[]) {
  const results = join(folder, name);
  const app = file(`${name}.mjs`, text);
  const outcome = await printed('test', '--at', at, '--app', app, '--seed', '1', '--results', results, ...more);
  const dir = join(results, 'latest');
  const stored = (part: string): string => readFileSync(join(dir, part), 'utf8');
  return { ...outcome, dir, stored };
}

describe('tests without rules', { timeout: 180_000 }, () => {
  it('pass on a correct server, and name what varies', async () => {
    const { code, text } = await tested('correct', source(), correct, '--time', '8s');
    expect(code, text).toBe(EXIT.valid);
    expect(text).toMatch(/✓ stock [\d of]+ scenarios in \d+ rounds/);
    expect(text).toMatch(/Not compared, because they vary: .*\bid\b.*the time in updated/);
    expect(text).not.toContain('Warning');
  });

  it('find races, and show them wherever a finding is shown', async () => {
    // Without --time, the load goes on until the likeliest scenarios are played, however busy the machine is.
    const { code, text, dir, stored } = await tested('buggy', source(), buggy);
    expect(code, text).toBe(EXIT.invalid);
    expect(text).toMatch(/\d+ of \d+ scenarios played/);
    expect(text).toMatch(/stock two calls of buy at once left a state that no serial order gives \(sold and stock\)/);
    expect(text).toContain('sold stock at once 4 -1 buy, then buy 3 0');
    const labels = (JSON.parse(stored('results.json')) as StoredResults).tests!.find(({ name }) => name === 'labels')!;
    const fields = [labels, ...labels.others!].map(({ states }) => states?.columns[0]?.name);
    expect(fields.sort((a = '', b = '') => a.localeCompare(b))).toEqual(['color', 'name']);
    expect(stored('report.html')).toMatch(/<table class="states">.*?<th scope="row">at once<\/th>/s);
    expect(stored('report.html')).not.toContain('"<b>1"');

    const zip = join(folder, 'bundle.zip');
    expect((await printed('bundle', dir, '--out', zip)).code).toBe(0);
    expect(readdirSync(folder)).toContain('bundle.zip');
    expect((await printed('check', dir)).text).toContain('2 tests failed');
  });

  it('decide a race before the first fault, and then end the run', async () => {
    const { code, text, stored } = await tested('early', source(), buggy, '--tests', 'stock', '--nemesis', 'abandon');
    expect(code, text).toBe(EXIT.invalid);
    expect(text).toMatch(/stock has left a wrong state.*stock has failed/);
    expect((JSON.parse(stored('results.json')) as StoredResults).faults).toEqual([]);
  });

  it('prove too little if all rounds share their data', async () => {
    const shared = `export const settleMs = 500;
      let label;
      export const tests = { labels: {
        setup: async (api) => (label ??= await api.post('/labels')),
        actions: { rename: (api, id, n) => api.patch('/labels/' + id, { name: 'name ' + n }) },
        read: (api, id) => api.get('/labels/' + id),
      } };`;
    const { code, text } = await tested('shared', shared, correct, '--time', '2s');
    expect(code, text).toBe(EXIT.unknown);
  });

  it.each([
    ['always: () => true, ignore: ["name"],', 'only a test without rules has fields to ignore'],
    ['expires: true,', 'data that expires cannot be compared with serial orders'],
    ['read: async (api, id) => void (await api.get("/labels/" + id)),', 'read never returns anything'],
  ])('refuse %s', async (fields, message) => {
    const { code, text } = await tested(`refused-${fields.length}`, source(fields), correct, '--tests', 'labels');
    expect(text).toContain(message);
    expect(code).toBe(254);
  });
});
