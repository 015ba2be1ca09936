// Simulated runs with several lives, and the commands that take their folders.
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { RunFolder } from '../../runner/store/run-folder.js';
import { EXIT } from '../../src/internal.js';
import { BIN, lines, scratchFolder } from '../support/command.js';

const SIMULATION = ['--cluster', 'sim', '--nodes', '5', '--schedule', 'mixed'];
const { folder, file } = scratchFolder();

async function faultline(...words: string[]) {
  const env = { FAULTLINE_LIVES: undefined };
  const { exitCode, all } = await execa({ cwd: folder, env, all: true, reject: false })`node ${BIN} ${words}`;
  return { exitCode, output: all.replaceAll(/\s+/g, ' ') };
}

async function findingsOf(bugs: string, workload: string, seed: number) {
  const root = join(folder, bugs);
  const own = ['--bug', bugs, '--workload', workload, '--seed', String(seed), '--results', root];
  const { exitCode, output } = await faultline('test', ...SIMULATION, ...own);
  expect(exitCode, output).toBe(EXIT.invalid);
  const lead = RunFolder.open(realpathSync(join(root, 'latest')));
  return (lead.results().lives?.findings ?? []).map((one) => ({ ...one, dir: join(lead.dir, '..', one.folder) }));
}

describe('a run with two bugs', { timeout: 180_000 }, () => {
  let findings: Awaited<ReturnType<typeof findingsOf>>;
  let first: string;
  let second: string;

  beforeAll(async () => {
    findings = await findingsOf('local-read,no-dedupe', 'append', 3);
    [first = '', second = ''] = findings.map(({ dir }) => dir);
  }, 180_000);

  it('lists each once', () => expect(findings.map(({ name }) => name)).toEqual(['stale read', 'duplicate']));

  it('replays a later life exactly, and names it after the first', async () => {
    const later = await faultline('replay', second);
    expect(later.exitCode).toBe(EXIT.invalid);
    expect(later.output).toContain('the same history, byte for byte');
    expect((await faultline('replay', first)).output).toMatch(/For the others, use: duplicate: \S+ replay/);
  });

  it('shrinks a later life to its own finding', { tags: 'long' }, async () => {
    const { output } = await faultline('shrink', second, '--results', 'shrunk');
    const { headline } = RunFolder.open(join(folder, 'shrunk/latest')).results();
    expect(headline, output).toMatch(/ twice\.$/);
  });

  it('gives each finding a bundle of its own', async () => {
    for (const dir of [first, second]) expect((await faultline('bundle', dir)).exitCode).toBe(EXIT.valid);
    for (const name of ['paxos-append-3.zip', 'paxos-append-3-life-2.zip'])
      expect(existsSync(join(folder, name)), name).toBe(true);
  });
});

it('lists one bug once, although it gives several kinds of wrong answer', { timeout: 180_000 }, async () => {
  const findings = await findingsOf('ack-before-chosen', 'register', 111_010);
  expect(findings).toHaveLength(1);
  expect(findings[0]?.symptoms).toEqual(expect.arrayContaining(['stale read', 'lost write']));
});

it('shows both findings of a run on the page of its night', { tags: 'long', timeout: 240_000 }, async () => {
  const suite = file(
    'suite.yaml',
    lines(
      'name: night',
      'defaults: { cluster: sim, nodes: 5, schedule: mixed, workload: append, seed: 3 }',
      'entries:',
      '  - { name: two, bug: [local-read, no-dedupe] }',
    ),
  );
  const { exitCode, output } = await faultline('test', '--suite', suite, '--results', 'night');
  expect(exitCode, output).toBe(EXIT.invalid);
  const page = readFileSync(join(folder, 'night/index.html'), 'utf8');
  expect(page).toMatch(/<title>night: 2 findings: duplicate and stale read/);
  expect(page).toMatch(/contains \d+ twice/);
});
