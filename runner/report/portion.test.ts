import { describe, expect, it } from 'vitest';
import { roundsAndPortion } from '../run/judge/portion.js';
import type { PlayedRounds } from '../store/rounds.js';
import type { Plan } from '../store/schema.js';
import type { ReportedBatch } from './batch.js';
import { sharedGapLines } from './portion.js';
import { untestedText } from './rounds.js';

const ALL = ['depose', 'freeze', 'outcast', 'revote'];

function judged(part: number, owed: readonly string[], played: readonly string[], longestPauseMs: number) {
  const plan = {
    part: { part, of: 2 },
    rounds: owed.map((sequence) => ({ sequence, owed: 'once' })),
    elsewhere: { sequences: ALL.filter((name) => !owed.includes(name)), nemeses: ['clock'] },
  } as unknown as Plan;
  const sequences = ALL.filter((name) => !played.includes(name));
  const rounds = { unreached: ['clock'], untested: { sequences, allSequences: ALL.length, longestPauseMs } };
  return roundsAndPortion(plan, rounds as PlayedRounds, []);
}

const first = judged(1, ['depose', 'freeze'], ['depose'], 1000);
const second = judged(2, ['outcast'], ['outcast'], 5000);
const linesOf = (outcomes: readonly string[], more = {}) => {
  const runs = outcomes.map((outcome, i) => ({ outcome, portion: [first, second][i]?.portion }));
  return sharedGapLines({ name: 'etcd', runs, ...more } as unknown as ReportedBatch);
};

describe('what parts have not tested', () => {
  it('is, for one of them, only what it owns', () => {
    expect(untestedText(first.rounds as PlayedRounds, true)).toBe('Not tested: 1 of 4 fault sequences (freeze).');
  });

  it('appears in one line for the whole batch', () => {
    expect(linesOf(['passed', 'passed'])).toEqual([
      'etcd, all parts together: Not tested: 2 of 4 fault sequences (freeze, revote); pauses over 5.0 s. ' +
        'Owed, but not completed: freeze.',
    ]);
  });

  it('gives no reason for a sequence that has missed its goal in one part, and counted in another', () => {
    const runs = [first, second].map(({ portion }, i) => {
      const missed = [{ sequence: i === 0 ? 'outcast' : 'revote', miss: 'successor' }];
      return { outcome: 'passed', portion: { ...portion, untested: { ...portion?.untested, missed } } };
    });
    const [line] = sharedGapLines({ name: 'etcd', runs } as unknown as ReportedBatch);
    expect(line).toContain('The sequence revote did not count');
  });

  it('includes the rounds of a part that has no verdict', () => {
    expect(linesOf(['passed', 'unknown']).join()).toContain('(freeze, outcast, revote)');
  });

  it('does not include, in a shard, what other shards own', () => {
    expect(linesOf(['passed'], { shard: '1/2' })).toEqual([
      'etcd, all parts together: Owed, but not completed: freeze.',
    ]);
  });
});
