import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { AnalyzedHistory } from '../../runner/analysis/analyzed-history.js';
import { suffices } from '../../commands/cli/quick-check.js';
import { readHistory } from '../../runner/formats/read-history.js';
import { bugCatalogues } from '../../runner/registry/bug-catalogues.js';
import { systems } from '../../runner/registry/built-ins.js';
import { clockChart } from '../../runner/report/charts/clock.js';
import { latencyChart } from '../../runner/report/charts/latency.js';
import { throughputChart } from '../../runner/report/charts/throughput.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { CACHE_SPY } from '../support/cache-spy.js';
import { BIN, lines, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const ndjson = file(
  'history.ndjson',
  lines('{"process":0,"type":"invoke","f":"read"}', '{"process":0,"type":"ok","f":"read","value":null}'),
);
const edn = file('history.edn', lines('{:process 0, :type :invoke, :f :read}', '{:process 0, :type :ok, :f :read}'));
file(
  'hooks.mjs',
  `import { writeSync } from 'node:fs';
  export function load(url, context, next) { writeSync(2, url + '\\n'); return next(url, context); }`,
);
const tracer = file('tracer.mjs', "(await import('node:module')).register('./hooks.mjs', import.meta.url);");

/** The files that the built command loads, and the modules and packages that were bundled into them. */
async function loadedBy(argv: readonly string[]) {
  const { stderr } = await execa(process.execPath, ['--import', pathToFileURL(tracer).href, BIN, ...argv], {
    cwd: folder,
  });
  const files = stderr.split('\n').filter((url) => url.startsWith('file:'));
  const modules = files.flatMap((url) => {
    const map = new URL(`${url}.map`);
    const isBundled = url.includes('/dist/bundle/') && existsSync(map);
    return isBundled ? (JSON.parse(readFileSync(map, 'utf8')) as { sources: string[] }).sources : [url];
  });
  const packages = new Set(modules.flatMap((path) => /node_modules\/([^/]+)/.exec(path)?.[1] ?? []));
  return { files, modules, packages: [...packages].sort() };
}

describe('the start of a command', () => {
  it.each([
    ['--help', ['--help'], []],
    ['bugs', ['bugs'], []],
    ['list', ['list'], ['zod']],
    ['convert', ['convert', edn, '--to', 'ndjson'], []],
  ])('%s loads few files, and no cluster, nemesis or report', async (_, argv, more) => {
    const { files, modules, packages } = await loadedBy(argv);
    expect(packages).toEqual(['@exodus', 'commander', 'fastest-levenshtein', ...more]);
    expect(modules.filter((path) => /\.\.\/(clusters|nemeses|workloads|runner\/report)\//.test(path))).toEqual([]);
    expect(files.length).toBeLessThanOrEqual(24);
  });

  it('a run draws the charts that jsdom would, without loading it or any other package from its files', async () => {
    const { files } = await loadedBy(
      'test --cluster sim --nemesis clock --time 4s --seed 1 --results drawn'.split(' '),
    );
    expect(files.filter((url) => url.includes('/node_modules/'))).toEqual([]);
    const stored = (name: string) => readFileSync(join(folder, 'drawn/latest', name), 'utf8');
    const { ops } = await readHistory(join(folder, 'drawn/latest/history.ndjson'));
    const { nemesisTraits } = JSON.parse(stored('plan.json')) as StoredPlan;
    expect(stored('latency.svg')).toBe(latencyChart(AnalyzedHistory.from(ops)));
    expect(stored('throughput.svg')).toBe(throughputChart(AnalyzedHistory.from(ops)));
    expect(stored('clock.svg')).toBe(clockChart(AnalyzedHistory.from(ops, nemesisTraits)));
  });

  it('bugs lists the catalogue of every system without loading it', () => {
    const withBugs = Object.values(systems).filter(({ bugs = [] }) => bugs.length > 0);
    expect([...bugCatalogues.values()]).toEqual(withBugs.map(({ name, bugs, controls }) => ({ name, bugs, controls })));
  });
});

describe('the quick bundle', () => {
  const spy = file('spy.cjs', CACHE_SPY);
  async function check(history: string, bin = BIN, flags: readonly string[] = []) {
    const argv = [...flags, '--require', spy, bin, 'check', history, '--model', 'register'];
    const { stdout, stderr } = await execa(process.execPath, argv, { cwd: folder, env: { NODE_OPTIONS: '' } });
    return { stdout, ...(JSON.parse(stderr) as { cached: boolean[]; modules: string[] }) };
  }

  // If another release of Node.js made the build, the first plain check stores the caches.
  beforeAll(async () => {
    for (const history of [ndjson, edn])
      await execa(process.execPath, [BIN, 'check', history, '--model', 'register'], { env: { NODE_OPTIONS: '' } });
  });

  it.each([ndjson, edn])('checks with compiled code, and without the slow modules of Node (%#)', async (history) => {
    const { stdout, cached, modules } = await check(history);
    expect(stdout).toContain('✓ VALID');
    expect(new Set(cached)).toEqual(new Set([true]));
    expect(modules.filter((name) => / (.*esm\/module_job|child_process|net|worker_threads)$/.test(name))).toEqual([]);
  });

  it('has no path of this machine in its cache, from where it would get into stack traces', () => {
    const quick = join(BIN, '../../dist/quick');
    expect(readdirSync(quick).filter((name) => readFileSync(join(quick, name)).includes(quick))).toEqual([]);
  });

  it('compiles the source under other flags of V8', async () => {
    const { stdout, cached } = await check(ndjson, BIN, ['--no-opt']);
    expect(stdout).toContain('✓ VALID');
    expect(cached).not.toContain(true);
  });

  it('ignores the cache of a source that has changed, even if its length has not', async () => {
    const copy = join(folder, 'copy');
    for (const path of ['package.json', 'bin', 'dist/quick', 'dist/bundle/faultline.js'])
      cpSync(join(BIN, '../..', path), join(copy, path), { recursive: true });
    const script = join(copy, 'dist/quick/check.js');
    writeFileSync(script, readFileSync(script, 'utf8').replaceAll('Checked ', 'Changed '));
    expect((await check(ndjson, join(copy, 'bin/faultline.js'))).stdout).toMatch(/^Changed /);
  });

  describe("with a user's model", () => {
    const sourceOf = (apply: string, first = '') => `${first}import { defineModel } from 'faultline';
      export const model = defineModel({ name: 'own', operations: { read: '' }, init: () => null,
        apply: ${apply} });`;
    const run = (name: string, source: string) => {
      const argv = ['--require', spy, BIN, 'check', ndjson, '--model', file(name, source)];
      return execa(process.execPath, argv, { cwd: folder, reject: false, all: true });
    };

    it.each([
      ['plain.mjs', ''],
      ['importing.mjs', "import 'node:path';\n"],
    ])('starts no thread to load it: %s', async (name, first) => {
      const { stdout, stderr } = await run(name, sourceOf('(state) => ({ state, result: state })', first));
      expect(stdout).toContain('model own');
      expect(stderr).not.toContain('esm/hooks');
    });

    it('gives it anyOf and wrong without the main bundle', async () => {
      const source = sourceOf("() => anyOf([wrong('nothing may be read')])");
      const { stdout, stderr } = await run('refusing.mjs', source.replace('defineModel', 'anyOf, defineModel, wrong'));
      expect(stdout).toMatch(/INVALID .*nothing may be read/);
      expect(stderr).not.toContain('dist/bundle');
    });

    it.each([
      ['malformed.mjs', '(state) => {{', 'Fix this syntax error.'],
      ['throwing.mjs', '(state) => state.nothing', 'throwing.mjs:3'],
    ])('says what is wrong with %s', async (name, apply, words) => {
      const { exitCode, all } = await run(name, sourceOf(apply));
      expect(exitCode).toBeGreaterThan(2);
      expect(all).toContain(words);
      expect(all).not.toContain('data:text');
    });
  });

  it('leaves plug-ins, pages and stored runs to the main bundle', () => {
    const serves = (words: readonly string[], environment = {}) => suffices(['check', ndjson, ...words], environment);
    expect(serves(['--model', 'register', '--json'])).toBe(true);
    expect(serves(['--plugin=./mine.mjs'])).toBe(false);
    expect(serves([], { FAULTLINE_PLUGIN: './mine.mjs' })).toBe(false);
    expect(serves(['--config', file('with-plugin.json', '{"plugin": ["./mine.mjs"]}')])).toBe(false);
    expect(serves(['--explain=page.html'])).toBe(false);
    expect(serves([folder])).toBe(false);
  });
});
