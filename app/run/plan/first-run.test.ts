import { expect, it } from 'vitest';
import { planRun } from './plan.js';
import { nemesesIn } from './rounds.js';

it('a default run partitions, skews a clock and kills in its first two rounds, with any seed', () => {
  for (let seed = 1; seed <= 20; seed++) {
    const { rounds = [] } = planRun({ links: 'relays' }, seed, 0);
    expect([...nemesesIn(rounds.slice(0, 2))], `seed ${seed}`).toEqual(['partition', 'clock', 'kill']);
  }
});

it('a run without the kill nemesis gets no kill', () => {
  const { rounds = [] } = planRun({ links: 'relays', nemesis: ['partition', 'clock'] }, 1, 0);
  expect([...nemesesIn(rounds)]).toEqual(['partition', 'clock']);
});
