import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { EXIT } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';
import { repeatIfUnknown } from '../support/repeat.js';

const { folder } = scratchFolder();
const RAFT = ['--plugin', join(import.meta.dirname, '../fixtures/raft/adapter.mjs'), '--system', 'raft'];
let runs = 0;

async function test(...argv: string[]) {
  const results = join(folder, `${++runs}`);
  const { command, exitCode, stdout, stderr } = await faultline('test', ...RAFT, '--results', results, ...argv);
  const all = `${stderr}\n${stdout}`;
  expect([EXIT.valid, EXIT.invalid, EXIT.unknown], all).toContain(exitCode);
  const path = join(results, 'latest');
  const { verdict, kind, faults } = JSON.parse(readFileSync(join(path, 'results.json'), 'utf8')) as StoredResults;
  const steered = faults.flatMap((fault) => (fault.nemesis === 'race' && fault.effect?.observed ? fault.kind : []));
  return { command, exitCode, verdict, kind, steered, path, all };
}

/** Plays a sequence until the clients see the bug. One round is enough unless the machine is busy. */
async function expectFound(bug: string, sequence: string, ...argv: string[]): Promise<string> {
  const ran = await test('--bug', bug, '--schedule', sequence, '--fail-fast', '--time', '150s', ...argv);
  expect(ran, ran.all).toMatchObject({ verdict: 'invalid', kind: 'safety' });
  return ran.path;
}

/** Tests the correct store. The time must be enough to steer every sequence, also on a busy machine. */
async function expectValid(seconds: number, sequences: readonly string[], ...argv: string[]): Promise<void> {
  const ran = await repeatIfUnknown(seconds, (time) => test('--schedule', sequences.join(), '--time', time, ...argv));
  expect(ran.verdict, ran.all).toBe('valid');
  expect(new Set(ran.steered), ran.all).toEqual(new Set(sequences));
}

describe('steered elections on a Raft store', { timeout: 600_000 }, () => {
  it('find a vote that is forgotten at a restart', { tags: 'essential' }, async () => {
    await expectFound('forget-vote-at-restart', 'second-winner');
  });

  it('find nothing if the vote is remembered', { tags: 'essential' }, () => expectValid(12, ['second-winner']));

  it.each([
    ['forget-vote-in-term', 'second-winner', []],
    ['forget-vote-at-restart', 'second-winner', ['-o', 'preVote=true']],
    ['count-old-votes', 'stale-votes', []],
    ['match-whole-log', 'half-repaired', []],
    ['keep-stale-entries', 'half-repaired', []],
    ['commit-old-entries', 'seesaw', []],
  ])('find %s by %s %j', { tags: 'long' }, async (bug, sequence, options) => {
    await expectFound(bug, sequence, ...options);
  });

  it.each([
    'sending=lockstep',
    'preVote=true checkQuorum=true sending=pipelined',
    'transport=http noop=false sending=eager',
    'role=false commit=false reads=log followers=redirect',
  ])('find nothing in the correct store with %s', { tags: 'long' }, (options) => {
    const argv = options.split(' ').flatMap((option) => ['-o', option]);
    return expectValid(90, ['second-winner', 'stale-votes', 'half-repaired', 'seesaw'], ...argv);
  });

  it('find the same bug in a replay', { tags: 'long' }, async () => {
    const path = await expectFound('forget-vote-in-term', 'second-winner');
    const { exitCode, stdout } = await faultline('replay', path, '--times', '5', '--results', join(folder, 'again'));
    expect(exitCode, stdout).toBe(EXIT.invalid);
  });
});
