/** Stored runs that another version wrote, or that were damaged or saved again. */
import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { RunCatalog } from '../../commands/server/catalog.js';
import { trendsPage } from '../../commands/server/pages/trends.js';
import { ResultsMerger } from '../../runner/store/merge.js';
import { readIndex } from '../../runner/store/run-index.js';
import { EXIT } from '../../src/errors.js';
import { run, scratchFolder } from '../support/command.js';

const { folder } = scratchFolder();
const original = join(folder, 'original');

async function command(...argv: string[]) {
  const ran = await run(argv);
  return { ...ran, err: ran.err.replace(/\s+/g, ' ') };
}

beforeAll(async () => {
  const flags = '--cluster sim --bug local-read --workload register --runs 200 --jobs 1 --seed 1 --time 5s';
  expect((await command('test', ...flags.split(' '), '--results', original)).code).toBe(EXIT.invalid);
});

type Change = (text: string) => string | undefined;
let copies = 0;

/** A results folder without an index, whose only run has changed files. Undefined removes a file. */
function changed(change: Change, ...names: string[]) {
  const root = join(folder, `copy${copies++}`);
  const dir = join(root, 'suite/run');
  cpSync(realpathSync(join(original, 'latest')), dir, { recursive: true });
  for (const path of names.map((name) => join(dir, name))) {
    const text = change(readFileSync(path, 'utf8'));
    if (text === undefined) rmSync(path);
    else writeFileSync(path, text);
  }
  return { root, dir };
}

const withFields = (fields: object) => (text: string) => JSON.stringify({ ...(JSON.parse(text) as object), ...fields });
const onWindows = (text: string) => `\uFEFF${text.replaceAll('\n', '\r\n')}`;
const contentsOf = (dir: string) =>
  readdirSync(dir, { withFileTypes: true }).map((at) => at.isFile() && readFileSync(join(dir, at.name), 'utf8'));

const DAMAGES: readonly (readonly [string, Change, RegExp])[] = [
  ['a later format', withFields({ format: 7 }), /it has format 7, but this faultline \(.+\) reads format 1/],
  ['a missing field', withFields({ nodes: undefined, id: undefined }), /json: (nodes|id) is missing/],
  ['its end cut off', (text) => text.slice(0, 60), /json:\d+: not JSON: the file ends too early/],
  ['no text', () => '', /json is empty/],
  ['null', () => 'null', /expected object/],
];

describe.each(DAMAGES)('a file with %s', (_, change, problem) => {
  it.each(['results.json', 'run.json'])('does not keep check from judging the run, if it is %s', async (name) => {
    const { dir } = changed(change, name);
    rmSync(join(dir, 'report.html'));
    const before = contentsOf(dir);
    const { code, err } = await command('check', dir);
    expect([code, err]).toEqual([EXIT.invalid, expect.stringMatching(problem)]);
    expect(contentsOf(dir)).toEqual(before);
  });

  it('makes check point to the history, if it is the plan', async () => {
    const { code, err } = await command('check', changed(change, 'plan.json').dir);
    expect([code, err]).toEqual([EXIT.usage, expect.stringMatching(problem)]);
    expect(err).toContain('history.ndjson --model');
  });

  it('is listed with its problem', async () => {
    const { root } = changed(change, 'results.json');
    const { out, err } = await command('list', '--results', root);
    expect([out, err]).toEqual([expect.stringMatching(/\nunreadable .*suite\/run/), expect.stringMatching(problem)]);
    expect((await command('list', '--results', root, '--json')).out).toContain('"verdict":"unreadable"');
    const { damaged } = new RunCatalog(root).list();
    expect(trendsPage({ runs: [], history: [], damaged }, {}, Boolean)).toMatch(problem);
  });
});

it.each([
  ['a byte order mark and CRLF', onWindows, ['history.ndjson']],
  ['a field of a later version', withFields({ later: [1] }), []],
])('a run with %s is checked without a warning', async (_, change, more) => {
  const { dir } = changed(change, 'results.json', 'run.json', 'plan.json', ...more);
  expect(await command('check', dir)).toMatchObject({ code: EXIT.invalid, err: '' });
});

it('a history that has lost its end counts as interrupted, with a warning', async () => {
  const { dir } = changed((text) => `${text.split('\n', 9).join('\n')}\n`, 'history.ndjson');
  const { code, out, err } = await command('check', dir, '--json');
  expect([code, JSON.parse(out)]).toMatchObject([EXIT.unknown, { interrupted: true }]);
  expect(err).toMatch(/the history has only 9 of the [\d,]+ events/);
});

it('a replay of latest is compared with the run that was the latest before it', async () => {
  const { root, dir } = changed((text) => `${text.split('\n', 9).join('\n')}\n`, 'history.ndjson');
  symlinkSync(dir, join(root, 'latest'));
  expect((await command('replay', join(root, 'latest'), '--results', root)).err).toContain('the history differs');
});

it('a run is replayed from its plan and history alone', async () => {
  const { root, dir } = changed(() => '', 'results.json', 'run.json');
  expect((await command('replay', dir, '--results', root)).err).toContain('the same history');
  const lost = changed(() => undefined, 'history.ndjson');
  expect((await command('replay', lost.dir, '--results', lost.root)).code).toBe(EXIT.usage);
  expect(readdirSync(lost.root)).toEqual(['suite']);
});

it('a run that has lost its plan is listed and merged', async () => {
  const { root } = changed(() => undefined, 'plan.json');
  expect((await command('list', '--results', root)).err).toContain('plan.json: there is no such file');
  new ResultsMerger(join(folder, 'merged')).add(root);
  expect(existsSync(join(folder, 'merged/suite/run/history.ndjson'))).toBe(true);
});

it('an index keeps its first row behind a byte order mark', () => {
  const { root } = changed(String);
  writeFileSync(join(root, 'index.ndjson'), onWindows(readFileSync(join(original, 'index.ndjson'), 'utf8')));
  expect(readIndex(root)).toEqual(readIndex(original));
});

it('refuses to check a history file together with a stored run', async () => {
  const dir = join(original, 'latest');
  const { code, err } = await command('check', join(dir, 'history.ndjson'), dir);
  expect(err).toContain('stored runs are checked one at a time');
  expect(code).toBe(EXIT.usage);
});
