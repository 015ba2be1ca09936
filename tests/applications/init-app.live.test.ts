import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { BIN, run, scratchFolder } from '../support/command.js';
import { put, textOf } from '../fixtures/nightly/machine.js';

const { folder } = scratchFolder();
const start = process.cwd();
beforeEach(() => {
  const project = join(mkdtempSync(join(folder, 'project-')), 'my shop');
  mkdirSync(project);
  process.chdir(project);
});
afterEach(() => process.chdir(start));

const DRAFT = 'my-shop.faultline.mjs';
const SUITE = 'faultline.suite.yaml';
const PROJECT = 'services: { api: { build: . }, db: { image: postgres } }';
const NO_ENGINE = { DOCKER_HOST: `unix://${folder}/none` };
const init = (...words: string[]) => run(['init', ...words], '', { PATH: folder, ...NO_ENGINE });
const built = (...words: string[]) =>
  execa(process.execPath, [BIN, ...words], { env: { ...NO_ENGINE, COLUMNS: '200' }, reject: false, all: true });

describe('init app', () => {
  it('writes a draft for a project that it cannot read, and never replaces it', async () => {
    put('compose.yaml', PROJECT);
    expect((await init('app')).err).toContain('warning: the draft is not fitted');
    put(DRAFT, 'mine');
    expect(await init('app')).toMatchObject({ code: 254 });
    expect(textOf(DRAFT)).toBe('mine');
  });

  it.each([['absent.yaml'], ['--system', 'etcd'], ['a.yaml', '--at', 'localhost:1']])(
    'refuses %s',
    async (...words) => {
      expect(await init('app', ...words)).toMatchObject({ code: 254 });
      expect(existsSync(DRAFT)).toBe(false);
    },
  );
});

describe('at a development server', () => {
  let stop: () => unknown;
  let at: string;
  beforeAll(async () => {
    const program = execa(process.execPath, [join(import.meta.dirname, '../fixtures/dev-server.mjs')], {
      reject: false,
    });
    stop = () => program.kill();
    at = `127.0.0.1:${parseInt(String(await once(program.stdout, 'data')))}`;
  });
  afterAll(() => stop());

  const command = (name: string, ...more: string[]) => built(name, '--at', at, '--app', DRAFT, ...more);

  it('refuses an unedited draft, although its paths exist', async () => {
    expect((await init('app', '--at', at)).err).toContain(`faultline test --at ${at} --app ${DRAFT}`);
    const { exitCode, all } = await command('test');
    expect(all).toContain('still has the example test RENAME_ME');
    expect(exitCode).toBe(254);
  });

  it('passes doctor with the draft and its hints', async () => {
    await init('app');
    const hints = /\/\/ (?=model:|retry:|export async| {2}const| {2}return|}$)/gm;
    put(DRAFT, textOf(DRAFT).replace('RENAME_ME', 'stock').replace(hints, ''));
    const { exitCode, all } = await command('doctor');
    expect(all).toMatch(/stays behind.*Ready: +stock passed.*Next: .* --app my-shop/s);
    expect(exitCode).toBe(0);
  });

  it('lets doctor show the request that fails, in the chosen tests', async () => {
    const test = (path: string): string =>
      `{ actions: { pay: (api, id) => api.post('${path}' + id, { amount: 1 }) },
        read: (api, id) => api.get('/charges/' + id), always: (total) => total >= 0 }`;
    put(DRAFT, `export const tests = { good: ${test('/charges/')}, bad: ${test('/typo/')} };`);
    const [all, chosen] = await Promise.all([command('doctor'), command('doctor', '--tests', 'good')]);
    expect(all.stdout).toMatch(/bad: pay never succeeded\n +pay.*POST \/typo\/.*404.*Not ready/s);
    expect([all.exitCode, chosen.exitCode]).toEqual([1, 0]);
  });

  it('points to init app if a database was expected', async () => {
    expect((await built('doctor', '--at', at)).all).toMatch(/It answers HTTP\..* init app/);
  });
});

describe('the suite of an application', () => {
  const suite = () => parse(textOf(SUITE)) as { defaults: object; entries: object[] };
  beforeEach(() => put('compose.yaml', PROJECT));

  it.each<[string[], string[], object]>([
    [[], ['a.faultline.ts'], { app: 'a.faultline.ts' }],
    [['--app', 'b.mjs'], ['a.faultline.ts', 'b.mjs'], { app: 'b.mjs' }],
    [['--client', 'postgres'], ['a.faultline.ts'], { client: 'postgres' }],
    [['--service', 'db'], ['a.faultline.ts'], { service: 'db' }],
  ])('with %j and %j has the defaults %j', async (words, files, defaults) => {
    for (const name of files) put(name, 'export const tests = {};\nthrow new Error("ran");');
    await init(...words);
    expect(suite().defaults).toEqual({ compose: 'compose.yaml', ...defaults });
  });

  it('yields to a client file', async () => {
    put('a.faultline.mjs', 'export const tests = {};');
    put('client.mjs', "export const nodes = ['db'];");
    await init();
    expect(suite().defaults).toEqual({ compose: 'compose.yaml', client: 'client.mjs' });
  });

  it('runs each of several files that export tests', async () => {
    const app = ['a.faultline.mjs', 'b.faultline.mjs'];
    for (const name of app) put(name, 'export const tests = {};');
    put('db.faultline.mjs', 'export const port = 5432;');
    await init();
    expect(suite().entries).toMatchObject([{ matrix: { app } }, { matrix: { app } }, { matrix: { app } }]);
  });

  it('points to init app if there is no test file', async () => {
    expect((await init('--app', 'absent.mjs')).code).toBe(254);
    expect((await init()).err).toContain('faultline init app');
  });

  it.each([
    ['github', '.github/workflows/faultline.yml'],
    ['gitlab', '.gitlab/faultline.yml'],
  ])('gets a job on %s that installs, builds and then tests', async (service, path) => {
    put('e2e/package.json', '{}');
    put('e2e/a.mjs', "import 'jose';\nprocess.env.API_TOKEN;\nprocess.env.LEVEL ?? 1;\n// process.env.UNUSED");
    put('compose.override.yaml', 'services: {}');
    await init('--app', 'e2e/a.mjs');
    const { err } = await init(service);
    expect(err).toMatch(/ set API_TOKEN.*git add .* e2e\/a.mjs/s);
    expect(err).not.toMatch(/LEVEL|UNUSED/);
    expect(JSON.stringify(parse(textOf(path)))).toMatch(
      /npm install --prefix e2e.*docker compose -f compose.yaml -f compose.override.yaml build.*faultline test/,
    );
  });
});
