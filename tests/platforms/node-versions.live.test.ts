import { once } from 'node:events';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { engineObstacle } from '../../clusters/docker/testing/engine.js';
import { condaObstacle } from '../../clusters/docker/testing/stand-in.js';
import { CACHE_SPY } from '../support/cache-spy.js';
import { BIN, faultline, lines, scratchFolder } from '../support/command.js';
import { ROOT } from '../support/source-files.js';
import { installNode } from './conda-node.js';

const obstacle = await condaObstacle();
const noEngine = await engineObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder, file } = scratchFolder();

const MAJOR = 26;
/** Node.js begins each warning with its process ID. */
const WARNING = /\(node:\d+\).*/g;

/** It has types, imports a file under its compiled name, and takes two packages from faultline. */
const APP = file(
  'app.faultline.ts',
  lines(
    "import { z } from 'zod';",
    "import { limit } from './limit.js';",
    "const { parse } = require('yaml');",
    'const product = z.object({ sold: z.number() });',
    'export const tests = { stock: {',
    "  setup: (api: any, id: string) => api.put('/products/' + id, parse('stock: 1')),",
    "  actions: { buy: (api: any, id: string) => api.post('/products/' + id) },",
    "  read: (api: any, id: string) => api.get('/products/' + id),",
    '  always: (state: unknown) => product.parse(state).sold <= limit,',
    '} };',
  ),
);
// Node.js can strip types by itself, but cannot compile an enum.
file('limit.ts', lines('enum Stock { One = 1 }', 'export const limit: number = Stock.One;'));

async function startShop(bugs: string): Promise<string> {
  const env = { BUGS: bugs, PORT: '0' };
  const server = execa(process.execPath, [join(ROOT, 'tests/fixtures/dev-server.mjs')], { env, reject: false });
  onTestFinished(() => void server.kill());
  const [port] = (await once(server.stdout, 'data')) as [Buffer];
  return `127.0.0.1:${String(port).trim()}`;
}

function logsIn(results: string): string {
  const names = readdirSync(results, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.log'));
  return names.map((name) => readFileSync(join(results, name), 'utf8')).join('\n');
}

describe.skipIf(obstacle !== undefined)(`another build of Node.js${skipped}`, { timeout: 600_000 }, () => {
  let bin: string;
  let runs = 0;
  const onPath = () => ({ PATH: `${bin}${delimiter}${process.env['PATH']}` });

  beforeAll(async () => {
    bin = join(await installNode(MAJOR, folder), 'bin');
    expect((await execa(join(bin, 'node'), ['--version'])).stdout).toMatch(`v${MAJOR}.`);
  }, 600_000);

  /** Runs a test, and expects its exit code, and no warning from the command or any program that it starts. */
  async function tested(options: string, expectedCode: number) {
    const results = join(folder, `results-${++runs}`);
    const argv = [BIN, 'test', ...options.split(' '), '--results', results];
    const { exitCode, all } = await execa(join(bin, 'node'), argv, { env: onPath(), reject: false, all: true });
    expect(exitCode, all).toBe(expectedCode);
    expect(`${all}\n${logsIn(results)}`.match(WARNING)).toBeNull();
    return { all, history: readFileSync(join(results, 'latest/history.ndjson'), 'utf8') };
  }

  it('finds the bundled service VALID in a short run', { tags: 'long' }, async () => {
    expect((await tested('--nodes 3 --nemesis kill --time 10s --seed 1', 0)).all).toMatch(/\bVALID/);
  });

  it('finds the bundled service VALID with the default options', { tags: 'long' }, async () => {
    expect((await tested('--seed 1', 0)).all).toMatch(/\bVALID/);
  });

  it('finds the race of an application, and passes its twin', async () => {
    const { all } = await tested(`--at ${await startShop('oversell')} --app ${APP} --time 100s --seed 1`, 1);
    expect(all).toContain('breaks always');
    await tested(`--at ${await startShop('')} --app ${APP} --time 2s --seed 1`, 0);
  });

  it('simulates the same history as this Node.js', { tags: 'long' }, async () => {
    const options = '--cluster sim --seed 5 --time 3s --bug local-read';
    const results = join(folder, 'reference');
    await execa(process.execPath, [BIN, 'test', ...options.split(' '), '--results', results], { reject: false });
    const { history } = await tested(options, 1);
    expect(history).toBe(readFileSync(join(results, 'latest/history.ndjson'), 'utf8'));
  });

  it.skipIf(noEngine !== undefined)('finds the node image that another build of Node.js has made', async () => {
    expect(await faultline('image', 'build', '--offline')).toMatchObject({ exitCode: 0 });
    const { all } = await execa(join(bin, 'node'), [BIN, 'image', 'build'], { reject: false, all: true });
    expect(all).toContain('already exists');
  });

  it('stores a code cache at its first check of a file, and uses it at the second', async () => {
    const history = file(
      'short.ndjson',
      lines(
        '{"process":0,"type":"invoke","f":"write","value":1}',
        '{"process":0,"type":"ok","f":"write","value":1}',
        '{"process":0,"type":"invoke","f":"read"}',
        '{"process":0,"type":"ok","f":"read","value":1}',
      ),
    );
    const quick = join(ROOT, 'dist/quick');
    const caches = () => readdirSync(quick).filter((name) => name.startsWith(`check.js.v${MAJOR}.`));
    for (const name of caches()) rmSync(join(quick, name));
    const check = [BIN, 'check', history, '--model', 'register'];
    const { all } = await execa(join(bin, 'node'), check, { all: true });
    expect(all.match(WARNING)).toBeNull();
    expect(caches()).toEqual([expect.stringMatching(/\.cache$/)]);
    const { stderr } = await execa(join(bin, 'node'), ['--require', file('spy.cjs', CACHE_SPY), ...check]);
    expect(JSON.parse(stderr)).toMatchObject({ cached: [true] });
  });
});
