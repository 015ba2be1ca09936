/** Suites, configuration files and lists of hosts, as editors save them and with the mistakes that people make. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { earlierNames } from '../../commands/batch/suite/combinations.js';
import { readSuiteFile } from '../../commands/batch/suite/read-file.js';
import { readConfigFile } from '../../runner/shared/load-options.js';
import { inputsOf } from '../../clusters/docker/compose/read/variables.js';
import { EXIT } from '../../src/errors.js';
import { HOST_OPTIONS } from '../../src/options/host-options.js';
import { run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const hosts = (value: string) => HOST_OPTIONS.hosts.parse(value, '--hosts');
const HEAD = 'name: n\nentries:\n';

function saved(name: string, text: string, encoding: BufferEncoding): string {
  writeFileSync(join(folder, name), text, encoding);
  return join(folder, name);
}

async function refusal(...argv: string[]): Promise<string> {
  const { code, err } = await run(['test', '--dry-run', ...argv]);
  expect(code, err).toBe(EXIT.usage);
  return err.replace(/\s+/g, ' ');
}

describe.each([
  ['a byte order mark', 'utf8', '\r\n'],
  ['UTF-16', 'utf16le', '\r\n'],
  ['the line ends of an old Mac', 'utf8', '\r'],
] as const)('with %s', (_, encoding, end) => {
  const save = (name: string, text: string) => saved(name, `\uFEFF${text.replaceAll('\n', end)}`, encoding);

  it('a suite is read', async () => {
    const { value } = await readSuiteFile(save('s.yaml', `# ours\n${HEAD}  - name: café\n`));
    expect(value).toEqual({ name: 'n', entries: [{ name: 'café' }] });
  });

  it('a configuration file is read', () => {
    expect(readConfigFile(save('c.json', '{\n"nodes": 3\n}\n')).values).toEqual({ nodes: 3 });
  });

  it('a list of hosts is read', () => {
    expect(hosts(save('hosts', '# ours\nh1\nh2, [::1]:23\n'))).toEqual(['h1', 'h2', '[::1]:23']);
  });
});

describe('a suite', () => {
  const hundred = JSON.stringify(Array.from({ length: 100 }, (_, i) => i + 1));
  const doubling = Array.from({ length: 40 }, (_, i) => `  - &a${i + 1} [*a${i}, *a${i}]\n`).join('');

  it.each([
    ['\t- name: a', ':3: Tabs are not allowed as indentation'],
    ['\u00A0\u00A0- name: a', ':3: an unusual space'],
    ['  - name:\u00A0a\n    nodes: 3', ':3: an unusual space (U+00A0)'],
    ['  -\u202Fname: a', ':3: an unusual space (U+202F)'],
    ['  - name: a\n    nodes: 3\u00A0# odd', ':4: an unusual space'],
    ['  - name: a\n    \u200Bnodes: 3', ':4: an unusual space (U+200B)'],
    ['  - name: a\n    nodes:\u30003', ':4: an unusual space (U+3000)'],
    ['  - name: "a:\u00A0" # b:\u00A0\n    image: c\u00A0d\n    nodes: x', ':5: entry'],
    ['  - name: a\n```', ':4: Plain value cannot start with reserved character `'],
    ['  - name: a\n  ~~~', ':4: All mapping items must start at the same column'],
    ['  - name: a\n    image: |\n      ```\n    nodes: x', ':6: entry'],
    [`  - name: a\n---\n${HEAD}`, ':4: a second document begins here'],
    ['  - name: a\n    name: b', ':4: the key name occurs twice'],
    ['  - name: 1e3', ':3: entry 1: name is 1000, but must be a string Put the value in quotes'],
    ['  - name: a\n    failFast: no', ':4: entry "a": failFast is "no", but must be true or false'],
    ['  - name: a\n    option: { q: [] }', 'option.q is [], but must be a string, a number, true or false'],
    ['  - name: a\n    image: “db”', ':4: the value is in curly quotes'],
    ['  - name: a\n    image: !env IMAGE', ':4: Unresolved tag: !env'],
    ['  - name: {{ name }}', ':3: a key is a list or map'],
    ['  - name: *all', ':3: *all does not refer to an anchor'],
    ['  - &a { name: a, nodes: *a }', ':3: *a does not refer to an anchor'],
    ['  - { name: &a a, <<: *a }', ':3: << is not followed by a map'],
    [`  - &a0 x\n${doubling}`, 'with its aliases expanded, the suite has more than 200,000'],
    [`  - &a ${'x'.repeat(50_000)}\n${'  - *a\n'.repeat(100)}`, 'with its aliases expanded'],
    [`  - &a x\n${'  - *a\n'.repeat(2001)}`, ':2004: the suite has more than 2,000 aliases'],
    [`  - ${'['.repeat(100_000)}`, ':3: nested deeper than 50 levels'],
    [`  - [${','.repeat(300_000)}]`, ':3: the suite has more than 200,000'],
    [`  - name: ${'x'.repeat(2 ** 20)}`, ': the file is larger than the limit of 1 MiB'],
    [`  - { name: a, matrix: { seed: ${hundred}, rate: ${hundred}, time: ${hundred} } }`, 'limit of 10,000 entries'],
    ['  - { name: a, seeds: 4000000000 }', ':3: entry "a": the suite exceeds the limit of 100,000 runs'],
    ['  - { name: a, seeds: 1000, runs: 1000 }', 'limit of 100,000 runs'],
    ['  - 1\n'.repeat(500), 'more than 50 mistakes'],
  ])('is refused with the line of mistake %#', async (entries, message) => {
    expect(await refusal('--suite', file('bad.yaml', HEAD + entries))).toContain(message);
  });

  it.each(['café', 'a # café', '>- # café\n      a'])('in Latin-1 is refused, with the name %j', async (name) => {
    const path = saved('old.yaml', `${HEAD}  - name: ${name}\n`, 'latin1');
    expect(await refusal('--suite', path)).toContain('old.yaml:3: not UTF-8 text');
  });

  it('may use one anchor in hundreds of entries', async () => {
    const { value } = await readSuiteFile(
      file('many.yaml', `${HEAD}  - &a { name: a }\n${'  - <<: *a\n'.repeat(300)}`),
    );
    expect(value).toHaveProperty('entries.300.name', 'a');
  });
});

describe('JSON', () => {
  it.each([
    ['{\n// ours\n"name": "n"}', /:2: not JSON.*JSON has no comments/],
    ['{"name": "n"\n/* ours */}', /:2: not JSON.*JSON has no comments/],
    ['{\n“name”: “n”}', /:2: not JSON.*straight double quotes/],
    ['{\n"name": "C:\\data"}', /:2: not JSON.*each backslash twice/],
    ['{"name": "n",\n"name": "m"}', /:2: the key "?name"? occurs twice/],
    ['{\n"name": "n"\n', /:2: not JSON: the file ends too early/],
    [' \n', /bad.json is empty/],
  ])('%j is refused as a suite and as a configuration file', async (text, message) => {
    for (const flag of ['--suite', '--config']) expect(await refusal(flag, file('bad.json', text))).toMatch(message);
  });

  it('with a trailing comma is refused at the line of the comma', async () => {
    expect(await refusal('--config', file('bad.json', '{\n"nodes": 3,\n}'))).toContain(':2: not JSON: a comma follows');
  });
});

describe('--hosts', () => {
  it.each(['10.0.0.1 h2', '[db]', '- h2', '"h2"', 'h2\u200B'])('refuses the line %j', (line) => {
    expect(() => hosts(file('hosts', `h1\n${line}\n`))).toThrow(/hosts:2: ".*" is not a host/);
  });

  it('does not take a wrong path for a host, nor a long list for a path', () => {
    for (const path of ['lab/hosts', 'absent.txt']) expect(() => hosts(path)).toThrow('there is no such file');
    expect(() => hosts(folder)).toThrow('this is a folder');
    expect(hosts('docs')).toEqual(['docs']);
    expect(hosts(Array.from({ length: 99 }, (_, i) => `host${i}`).join())).toHaveLength(99);
  });
});

it('leaves a compose file whose alias contains itself to Compose', () => {
  expect(inputsOf([file('compose.yaml', 'services: &all\n  db:\n    labels: *all\n')]).variables).toEqual([]);
});

describe('the order of the keys in a matrix', () => {
  it('does not rename an entry that has results', async () => {
    const results = join(folder, 'results');
    const night = async (matrix: string, ...more: string[]) => {
      const suite = file('m.yaml', `${HEAD}  - { name: m, cluster: sim, time: 2s, matrix: { ${matrix} } }`);
      const { out } = await run(['test', '--suite', suite, '--results', results, '--seed', '1', '--json', ...more]);
      return /m \(.*?\)/.exec(out)?.[0];
    };
    expect(await night('nemesis: [none], workload: [register]')).toBe('m (none, register)');
    expect(await night('workload: [register], nemesis: [none]')).toBe('m (none, register)');
  });

  it('keeps combinations apart whose options have the same values', () => {
    const names = ['a (5s, 9s)', 'a (9s, 5s)'];
    expect(names.map(earlierNames(names, ['a (5s, 9s)']))).toEqual(names);
    expect(earlierNames(['a (5s, 9s)'], names)('a (5s, 9s)')).toBe('a (5s, 9s)');
  });
});
