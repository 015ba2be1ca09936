// Suites, and the commands for stored runs, with --app.
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { unzip } from '../../commands/server/testing/unzip.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { EXIT } from '../../src/internal.js';
import { BIN, lines, scratchFolder } from '../support/command.js';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const { folder } = scratchFolder();
const project = join(folder, 'project');
const STOCK = `stock: {
  setup: (api, id) => api.put('/products/' + id, { stock: 3 }),
  actions: { buy: (api, id) => api.post('/products/' + id + '/buy') },
  read: (api, id) => api.get('/products/' + id),
  always: (product) => product.sold <= 3,
}`;
const CHARGES = `charges: {
  actions: { charge: (api, id, n) => api.post('/charges/' + id, { amount: n }) },
  read: (api, id) => api.get('/charges/' + id),
  always: (total) => total >= 0,
}`;
const SECRETS = /walnut|hazel|almond|cashew|a-token-of/;
const LOGIN = `export const headers = { 'x-api-key': 'walnut-7f3a9', 'proxy-authorization': 'Token hazel-7f3a9' };
const asAdmin = { headers: { authorization: \`Bearer \${process.env.ADMIN_JWT}\` } };
export async function login(api) {
  const { token } = await api.post('/login', { user: 'ann', password: 'almond-7f3a9' }, asAdmin);
  return { authorization: 'Bearer ' + token };
}`;
const testFile = (...tests: string[]): string => `${LOGIN}\nexport const tests = { ${tests.join(', ')} };\n`;

function write(name: string, content: string | Buffer): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return dirname(path);
}

async function faultline(cwd: string, command: string, env: Record<string, string> = {}) {
  const options = { cwd, reject: false, all: true, env: { ADMIN_JWT: 'cashew-7f3a9', ...env } } as const;
  const { exitCode, stdout, all } = await execa(process.execPath, [BIN, ...command.split(' ')], options);
  return { code: exitCode, out: stdout, text: all.replace(/\s+/g, ' ') };
}

const stops: (() => Promise<unknown>)[] = [];
afterAll(() => Promise.all(stops.map((stop) => stop())));

async function serve(bugs: string): Promise<string> {
  const script = join(import.meta.dirname, '../fixtures/dev-server.mjs');
  const server = execa(process.execPath, [script], { env: { BUGS: bugs }, reject: false });
  stops.push(() => (server.kill(), server));
  const [port] = (await once(server.stdout, 'data')) as [Buffer];
  return `127.0.0.1:${String(port).trim()}`;
}

let buggy = '';
let fixed = '';
let stored = '';

beforeAll(async () => {
  [buggy, fixed] = await Promise.all([serve('oversell'), serve('')]);
  write('project/shop.mjs', testFile(STOCK, CHARGES));
  const { code, text } = await faultline(project, `test --at ${buggy} --app shop.mjs --time 2s --results ../results`);
  expect(code, text).toBe(EXIT.invalid);
  stored = realpathSync(join(folder, 'results/latest'));
});

describe('options and suites', () => {
  const plansIn = (out: string) => out.split('\n').map((line) => JSON.parse(line) as StoredPlan);
  const suiteWith = (finding: string): string =>
    lines(
      'name: shop',
      `defaults: { at: '${buggy}', time: 2s }`,
      'entries:',
      `  - { name: known, app: ../shop.mjs, tests: [stock], expect: invalid, finding: ${finding} }`,
      '  - { name: sound, app: charges.mjs, time: 1s }',
    );
  beforeAll(() => void write('project/ci/charges.mjs', testFile(CHARGES)));

  it('reads the file from faultline.json, and the tests from a variable', async () => {
    const cwd = write('configured/faultline.json', JSON.stringify({ at: buggy, app: '../project/shop.mjs' }));
    const { out } = await faultline(cwd, 'test --dry-run --json --runs 4 --shard 2/2', { FAULTLINE_TESTS: 'charges' });
    expect(plansIn(out)).toMatchObject(Array(2).fill({ app: '../project/shop.mjs', tests: ['charges'] }));
  });

  it('shows the tests of a plan without judging made-up answers', async () => {
    const { code, text } = await faultline(project, `test --at ${buggy} --app shop.mjs --dry-run`);
    expect(text).toContain('stock: rounds of about 16 calls (buy)');
    expect(code).toBe(EXIT.valid);
  });

  it('runs a suite whose paths start at its own folder', async () => {
    write('project/ci/suite.yaml', suiteWith('stock'));
    const { code, text } = await faultline(folder, 'test --suite project/ci/suite.yaml --results suite-results');
    expect(code, text).toBe(EXIT.valid);
    expect(text).toContain('faults: none');
  });

  it('refuses a finding that names no test of the entry', async () => {
    write('project/ci/wrong.yaml', suiteWith('charges'));
    const { code, text } = await faultline(project, 'test --suite ci/wrong.yaml --dry-run');
    expect(text).toContain('the entry has no test "charges"');
    expect(code).toBe(EXIT.usage);
  });
});

describe('check', () => {
  const checkWith = (name: string, text: string) => faultline(write(`${name}/shop.mjs`, text), `check ${stored}`);

  it('reaches the same verdict from another folder', async () => {
    const { code, out, text } = await faultline(folder, `check ${stored} --json`);
    const { tests, headline } = JSON.parse(readFileSync(join(stored, 'results.json'), 'utf8')) as Record<
      string,
      unknown
    >;
    expect(JSON.parse(out)).toMatchObject({ tests, headline });
    expect(text).not.toContain('has changed');
    expect(code).toBe(EXIT.invalid);
  });

  it('judges by a changed rule, says so, and ignores a new test', async () => {
    const added = CHARGES.replace('charges:', 'refunds:');
    const { code, text } = await checkWith('relaxed', testFile(STOCK.replace('<= 3', '<= 99'), CHARGES, added));
    expect(text).toContain('shop.mjs has changed since the run');
    expect(code, text).toBe(EXIT.valid);
  });

  it.each([
    ['test', testFile(CHARGES), 'no longer has these tests of the run: stock'],
    ['action', testFile(STOCK.replace('buy:', 'order:'), CHARGES), "stock no longer has the run's action buy"],
  ])('refuses a file that lacks a former %s', async (name, content, message) => {
    const { code, text } = await checkWith(name, content);
    expect(text).toContain(message);
    expect(code).toBe(EXIT.usage);
  });

  it('says that the file is gone', async () => {
    const { code, text } = await faultline(folder, `check ${copyOfRun('gone', 'shop.mjs', 'gone.mjs')}`);
    expect(text).toContain('this run needs its test file gone.mjs, which was not found');
    expect(code).toBe(EXIT.usage);
  });
});

/** A copy of the stored run, with a word replaced in its plan. */
function copyOfRun(name: string, word: string, replacement: string): string {
  cpSync(stored, join(folder, name), { recursive: true });
  return write(`${name}/plan.json`, readFileSync(join(stored, 'plan.json'), 'utf8').replaceAll(word, replacement));
}

describe('replay', () => {
  it('repeats a run without faults from another folder, and stops once the test has failed again', async () => {
    const { code, text } = await faultline(folder, `replay ${stored} --times 3 --results replays`);
    expect(text).toContain('Failed again: stock.');
    expect(text).not.toContain('replay 3 of 3');
    expect(code).toBe(EXIT.invalid);
  });

  it('says that the test has passed after a fix', async () => {
    const { code, text } = await faultline(project, `replay ${copyOfRun('fixed', buggy, fixed)} --results ../replays`);
    expect(text).toContain('Did not fail in this replay: stock.');
    expect(code).toBe(EXIT.valid);
  });
});

it('says why it does not shrink the run', async () => {
  const { code, text } = await faultline(project, `shrink ${stored}`);
  expect(text).toContain('it already shows the smallest round');
  expect(code).toBe(EXIT.usage);
});

it.each([
  ['ndjson', '"requests":[{"method":"PUT","path":"/products/'],
  ['edn', ':requests [{:method "PUT", :path "/products/'],
])('keeps the requests in %s', async (format, expected) => {
  const { out, text } = await faultline(folder, `convert ${stored} --to ${format}`);
  expect(out).toContain(expected);
  expect(text).not.toContain('dropped');
});

it('bundles the failed round and the test file without secrets, so that the run repeats elsewhere', async () => {
  const { out } = await faultline(folder, `bundle ${stored} --sources --out report.zip`);
  expect(out).toMatch(/┌ buy +POST \/products\/\S+\/buy → 200/);
  expect(out).toMatch(/✓ charges/);
  expect(out).not.toContain('on key');
  for (const [name, bytes] of unzip(readFileSync(join(folder, 'report.zip')))) {
    expect(SECRETS.exec(String(bytes))?.[0], name).toBeUndefined();
    expect(String(bytes).includes(folder), name).toBe(false);
    write(`there/${name}`, bytes);
  }
  expect(out).toMatch(/^cd project\n(export .*\n)*faultline test .* --app shop\.mjs$/m);
  const { code, text } = await faultline(join(folder, 'there/report/project'), 'replay ../run');
  expect(text).toContain('Failed again: stock.');
  expect(text).not.toContain('Using');
  expect(code).toBe(EXIT.invalid);
});
