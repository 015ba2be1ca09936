import { expect, it } from 'vitest';
import { planRun } from '../../../tests/support/implied-target.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { hasBurst, isRace, PROBE } from '../../store/rounds.js';

const SEEDS = [1, 2, 3, 4, 5];

const planOf = (options: Partial<TestOptions>, seed = 1) => planRun({ links: 'relays', ...options }, seed, 0);
const burstsOf = (options: Partial<TestOptions>, seed = 1) => (planOf(options, seed).rounds ?? []).filter(hasBurst);

it('gives a burst to some of the rounds, depending on the seed', () => {
  const rounds = SEEDS.flatMap((seed) => planOf({}, seed).rounds ?? []);
  const share = rounds.filter(hasBurst).length / rounds.length;
  expect(share).toBeGreaterThan(0.2);
  expect(share).toBeLessThan(0.4);
  expect(burstsOf({})).toEqual(burstsOf({}));
});

it.each(SEEDS)('owes a crash during a burst with the seed %i', (seed) => {
  const owed = burstsOf({}, seed).filter((round) => round.owed === 'once');
  expect(owed.map(({ steps }) => steps[0]?.fault)).toContainEqual(expect.stringMatching(/^(kill|power)\//));
});

it('spares the probe, races and rounds that hold clients back', () => {
  const rounds = SEEDS.flatMap((seed) => burstsOf({ schedule: ['complete'] }, seed));
  expect(rounds.filter((round) => round.sequence === PROBE || isRace(round))).toEqual([]);
  expect(rounds.flatMap(({ steps }) => steps).filter(({ load }) => load !== 'burst')).toEqual([]);
});

it.each([{}, { time: 60_000 }])('with %j has bursts, which its command keeps', (options) => {
  expect(burstsOf(options)).not.toEqual([]);
  expect(planOf(options).command).not.toContain('--rate');
});

it('changes nothing else about the rounds', () => {
  const plain = planOf({}).rounds?.map((round) =>
    hasBurst(round) ? { ...round, steps: round.steps.map(({ load: _load, ...step }) => step) } : round,
  );
  expect(plain).toEqual(planOf({ rate: 200 }).rounds);
});

it('has no bursts in a simulation', () => {
  const { rounds } = planRun({ cluster: 'sim', schedule: ['mixed'] }, 1, 0);
  expect(rounds?.some(hasBurst)).toBe(false);
});
