import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { optionKey } from '../../../src/options/option-spec.js';
import { TEST_OPTIONS } from '../../../src/options/test-options.js';
import { combinationsOf } from './combinations.js';
import { defineSuite } from '../../../src/options/define-suite.js';
import { parseSuite } from './mistakes.js';
import { readSuiteFile } from './read-file.js';
import { SUITE_OPTION_KEYS } from '../../../src/options/suite-schema.js';

const folder = mkdtempSync(join(tmpdir(), 'faultline-suite-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function parse(name: string, text: string): Promise<unknown> {
  const file = join(folder, name);
  writeFileSync(file, text);
  return parseSuite(await readSuiteFile(file));
}

/** Returns the error message without the folder. */
async function complaint(name: string, text: string): Promise<string> {
  const error = await parse(name, text).then(
    () => new Error('no error'),
    (reason: unknown) => reason as Error & { readonly hint?: string },
  );
  return `${error.message}${'hint' in error && error.hint !== undefined ? `\n${error.hint}` : ''}`.replaceAll(
    `${folder}/`,
    '',
  );
}

describe('a suite file', () => {
  const suite = {
    name: 'nightly',
    defaults: { time: '60s' },
    entries: [{ name: 'a', matrix: { nemesis: ['kill', ['kill', 'pause']] }, option: { q1: 4 } }],
  };

  it('means the same as YAML, as JSON and as a module', async () => {
    const yaml =
      'name: nightly\ndefaults: { time: 60s }\nentries:\n  - name: a\n    matrix: { nemesis: ' +
      '[kill, [kill, pause]] }\n    option: { q1: 4 }\n';
    expect(await parse('a.yaml', yaml)).toEqual(suite);
    expect(await parse('a.json', JSON.stringify(suite, null, '\t'))).toEqual(suite);
    expect(await parse('a.mjs', `export default ${JSON.stringify(suite)};`)).toEqual(suite);
  });

  it('can share parts through anchors', async () => {
    expect(
      await parse('anchors.yaml', 'name: n\nentries:\n  - &one { name: a, nodes: 3 }\n  - { <<: *one, name: b }\n'),
    ).toMatchObject({ entries: [{ nodes: 3 }, { name: 'b', nodes: 3 }] });
  });

  it.each([
    [
      'name: n\nentries:\n  - name: a\n    workloda: register\n',
      /^x\.yaml:4: entry "a": workloda: there is no such key\. Did you mean workload\?/,
    ],
    [
      'name: n\nentries:\n  - name: a\n    nodes: five\n',
      /^x\.yaml:4: entry "a": nodes is "five", but must be a whole number$/,
    ],
    [
      'name: n\nentries:\n  - name: a\n    expect: wrong\n',
      /^x\.yaml:4: entry "a": expect is "wrong", but must be one of valid, invalid, stuck$/,
    ],
    [
      'name: n\ndefaults:\n  results: here\nentries: [{ name: a }]\n',
      /^x\.yaml:3: defaults\.results: this is an option of the command.*\n.*--results <dir>/,
    ],
    ['name: n\nentries:\n  - nodes: 3\n', /^x\.yaml:3: entry 1: name is missing/],
    ['name: n\ndefaults:\nentries: [{ name: a }]\n', /^x\.yaml:2: defaults is empty, but must be a map of options$/],
    ['name: n\n', /^x\.yaml:1: entries is missing/],
    ['name: a b\nentries: [{ name: a }]\n', /^x\.yaml:1: name is "a b"/],
    ['name: n\nentries:\n  - name: a\n   nodes: 3\n', /^x\.yaml:\d: /],
    ['name: n\nname: m\nentries: [{ name: a }]\n', /^x\.yaml:2: the key name occurs twice/],
    ['', /^x\.yaml is empty/],
    ['- a\n', /^x\.yaml:1 is \["a"\], but must be a suite/],
  ])('with %j is rejected with file, line and key', async (text, message) => {
    expect(await complaint('x.yaml', text)).toMatch(message);
  });

  it('has all its mistakes reported at once, in line order', async () => {
    const text = await complaint(
      'many.yaml',
      'name: n\ntitle: x\nentries:\n  - name: a\n    nodes: five\n    seeds: some\n',
    );
    expect(text.split('\n').map((line) => /many\.yaml(:\d)?/.exec(line)?.[0])).toEqual([
      'many.yaml',
      'many.yaml:2',
      undefined,
      'many.yaml:5',
      'many.yaml:6',
    ]);
  });

  it('gets a hint if it is missing or has no default export', async () => {
    await expect(readSuiteFile(join(folder, 'none.yaml'))).rejects.toThrow(/none\.yaml: there is no such file/);
    await expect(readSuiteFile(join(folder, 'none.mjs'))).rejects.toThrow(/none\.mjs: there is no such file/);
    expect(await complaint('b.mjs', 'export const suite = {};')).toMatch(/no default export\nWrite: export default/);
  });

  it('can set every option of a run', () => {
    const ofTheCommand = [
      'plugin',
      'results',
      'name',
      'suite',
      'shard',
      'queue',
      'workerTimeout',
      'revision',
      'dryRun',
      'junit',
      'artifact',
      'json',
      'turn',
      'yesHarmIt',
    ];
    expect([...SUITE_OPTION_KEYS, ...ofTheCommand].sort()).toEqual(Object.values(TEST_OPTIONS).map(optionKey).sort());
  });

  it('is typed when it is a module', () => {
    expect(
      defineSuite({ name: 'n', entries: [{ name: 'a', time: '5s', matrix: { nodes: [3, 5] }, expect: 'stuck' }] }).name,
    ).toBe('n');
    // @ts-expect-error: there is no such key
    defineSuite({ name: 'n', entries: [{ name: 'a', workloda: 'register' }] });
    // @ts-expect-error: nodes is a number
    defineSuite({ name: 'n', entries: [{ name: 'a', matrix: { nodes: ['many'] } }] });
  });
});

describe('a matrix', () => {
  const names = (...args: Parameters<typeof combinationsOf>): readonly string[] =>
    combinationsOf(...args).chosen.map(({ name }) => name);

  it('yields every combination except the excluded ones', () => {
    const matrix = { workload: ['register', 'append'], nemesis: ['kill', ['kill', 'pause']], nodes: [3] };
    expect(names({ name: 'e', matrix, exclude: [{ workload: 'append', nemesis: 'kill' }] })).toEqual([
      'e (register, kill, nodes 3)',
      'e (register, kill+pause, nodes 3)',
      'e (append, kill+pause, nodes 3)',
    ]);
    expect(names({ name: 'e' })).toEqual(['e']);
  });

  it('runs nothing twice when the command line sets an option', () => {
    expect(
      names(
        { name: 'e', matrix: { workload: ['register', 'append'], nemesis: ['kill', 'pause'] } },
        { workload: 'counter' },
      ),
    ).toEqual(['e (counter, kill)', 'e (counter, pause)']);
  });

  it('reports exclusions that match nothing', () => {
    expect(
      combinationsOf({
        name: 'e',
        matrix: { nodes: [3, 5] },
        exclude: [{ nodes: 5 }, { nodes: 7 }, { workload: 'register' }, {}],
      }).idle,
    ).toEqual([1, 2, 3]);
  });
});
