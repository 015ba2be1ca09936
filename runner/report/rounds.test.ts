import { describe, expect, it } from 'vitest';
import type { PlayedRounds } from '../store/rounds.js';
import type { StoredPlan, StoredResults } from '../store/schema.js';
import { earlyEndText, restCommand, untestedText } from './rounds.js';

const untested = { sequences: ['late', 'bridge'], allSequences: 30, longestPauseMs: 22_000, longestLag: 510 };
const rounds = { unreached: ['disk', 'members'], untested: { ...untested, membership: true } } as PlayedRounds;

describe('what a run has not tested', () => {
  it('fits into one sentence', () => {
    expect(untestedText(rounds)).toBe(
      'Not tested: 2 of 30 fault sequences; disk faults; membership changes; ' +
        'snapshots, unless a lag of 510 writes needs one; pauses over 22.0 s.',
    );
  });

  it('has the names of the sequences in the report', () => {
    expect(untestedText(rounds, true)).toContain('2 of 30 fault sequences (late, bridge);');
  });

  it('has only the nemeses in the results of older versions', () => {
    expect(untestedText({ unreached: ['members'] } as PlayedRounds)).toBe('Not tested: members faults.');
  });
});

describe('the command for the rest', () => {
  const rest = (flags: string, plan = {}, verdict = 'valid') =>
    restCommand(
      { command: `faultline test --seed 7 ${flags}`, schedule: ['mixed'], rate: 50, ...plan } as StoredPlan,
      { verdict, rounds } as StoredResults,
    );

  it('has no limit of time, and keeps a low rate', () => {
    expect(rest('--schedule mixed --time 30s --rate 50')).toBe('faultline test --schedule complete --rate 50');
  });

  it('drops a rate that suits only a short run', () => {
    expect(rest('--schedule mixed --rate 2000', { rate: 2000 })).toBe('faultline test --schedule complete');
  });

  it('is not given after a violation, or if it has just been run', () => {
    expect(rest('--schedule mixed', {}, 'invalid')).toBeUndefined();
    expect(rest('--schedule complete', { schedule: ['complete'], leastTimeMs: 30_000 })).toBeUndefined();
  });
});

it.each([
  [{ missingExports: ['members', 'transfer'] }, /leader handovers.* export members and transfer from the client file/],
  [{ compactFailure: 'compact failed at db: no' }, /No compaction succeeded \(compact failed at db: no\)/],
])('says why %j left something untested', (more, text) => {
  expect(untestedText({ ...rounds, untested: { ...untested, ...more } })).toMatch(text);
});

it.each([
  [undefined, 'after 7.6 s because'],
  [70, 'after 7.6 s because'],
  [8900, 'after 7.6 s (from 8.9 s to 16.5 s) because'],
])('says when a shortened load ended on the clock of the findings, if it began at %s ms', (began, words) => {
  expect(earlyEndText({ shortenedToMs: 7600, shortenedLoadBeganMs: began } as StoredResults)).toContain(words);
});
