import { existsSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { BIN, run, scratchFolder } from '../support/command.js';
import { put, textOf } from '../fixtures/nightly/machine.js';

const { folder } = scratchFolder();
const start = process.cwd();
beforeEach(() => process.chdir(mkdtempSync(join(folder, 'project-'))));
afterEach(() => process.chdir(start));

const SUITE = 'faultline.suite.yaml';

/** In a new process, because plug-ins cannot be unloaded. */
async function cli(line: string, code = 0): Promise<string> {
  const { exitCode, all } = await execa(process.execPath, [BIN, ...line.split(' ')], { reject: false, all: true });
  expect(exitCode, all).toBe(code);
  return all;
}

describe('faultline init', () => {
  it('says that it tests the bundled service, and does not run an unrelated adapter.js', async () => {
    put('lib/adapter.js', 'throw new Error("ran");');
    expect((await run(['init'])).err).toContain('tests the bundled Paxos service, not your system');
    expect(await run(['init'])).toMatchObject({ code: 254 });
  });

  it('asks which of two adapters to use, and writes a suite that the chosen one passes', { tags: 'long' }, async () => {
    for (const name of ['one', 'two']) await run(['init', 'adapter', name]);
    expect(await cli('init', 254)).toContain(' init --client two/adapter.mjs');
    expect(existsSync(SUITE)).toBe(false);
    expect(await cli('init --system two')).toContain('It tests two (two/adapter.mjs) on the local cluster');
    expect(await cli(`test --suite ${SUITE} --time 3s --seed 1 --shard 1/10`)).toMatch(
      /Testing two .*local node.*\sPlanned faults: /,
    );
  });

  it('follows faultline.json, and leaves the faults and the time to each run', async () => {
    const adapter = textOf(join(import.meta.dirname, '../../examples/adapter/kv.mjs'))
      .replace("name: 'kv'", "name: 'store'")
      .replace('nodes: 1', "nodes: 3, ports: ['client', 'peer'], detectionMs: 20_000")
      .replace("['register']", "['append', 'register']");
    put('store/a #1.mjs', adapter);
    put('faultline.json', '{ "plugin": "store/a #1.mjs" }');
    await cli('init --cluster docker');
    const { defaults } = parse(textOf(SUITE)) as { defaults: object };
    expect(defaults).toEqual({ plugin: 'store/a #1.mjs', system: 'store', cluster: 'docker', workload: 'register' });
  });

  it.each([
    ['', 'node_modules/\nresults/\n'],
    ['test-results/', 'test-results/\nresults/\n'],
    ['a\r\nb', 'a\r\nb\r\nresults/\r\n'],
    ['/results\r\n', '/results\r\n'],
    ['# results/\n', '# results/\nresults/\n'],
  ])('turns the .gitignore %j into %j', async (before, after) => {
    if (before !== '') put('.gitignore', before);
    for (const service of ['github', 'gitlab']) await run(['init', service]);
    expect(textOf('.gitignore')).toBe(after);
  });

  it.each([
    [undefined, /not in package.json/],
    ['file:../faultline', /link to the checkout/],
    ['file:../faultline-1.0.0.tgz', /fresh clone will not have/],
    ['^1.0.0', /not published/],
    ['file:faultline-1.0.0.tgz', /^$/],
    ['git+https://example.com/faultline.git', /^$/],
  ])('checks that CI can install %s', async (faultline, warning) => {
    put('package.json', JSON.stringify({ devDependencies: { faultline } }));
    for (const file of ['package-lock.json', '.git']) put(file, '');
    expect(/warning.*/.exec((await run(['init', 'github'])).err)?.[0] ?? '').toMatch(warning);
  });

  it.each(['github', 'gitlab'])('names every file that the %s job needs', async (service) => {
    expect((await run(['init', service])).err).toMatch(/Commit.*adapter.*package-lock.json.*faultline-\*.tgz/);
  });

  it('warns without a lock file, and below the top of the repository', async () => {
    put('.git', '');
    put('store/package.json', '{ "dependencies": { "faultline": "file:faultline.tgz" } }');
    process.chdir('store');
    expect((await run(['init', 'github'])).err).toMatch(/needs package-lock.json.*top of the repository/s);
  });
});

describe('plugin in a suite', () => {
  it.each([
    ['plugin: ../store/adapter.mjs, system: store', 0, '--client store/adapter.mjs'],
    ['plugin: store/adapter.mjs', 254, 'ci/s.yaml:2: entry "a": plugin: there is no file ci/store/adapter.mjs'],
    ['plugin: [../store/adapter.mjs]', 0, '--client store/adapter.mjs'],
    ['matrix: { plugin: [a.mjs] }', 254, 'belongs under defaults'],
  ])('%s gives exit code %i', async (keys, code, text) => {
    await run(['init', 'adapter', 'store']);
    put('ci/s.yaml', `name: s\nentries: [{ name: a, ${keys} }]\n`);
    expect(await cli('plan --suite ci/s.yaml', code)).toContain(text);
  });
});
