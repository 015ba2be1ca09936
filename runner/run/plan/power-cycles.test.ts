import { expect, it } from 'vitest';
import { Random } from '../../../src/random/random.js';
import { diceOf } from './dice.js';
import { powerCycle } from './power-cycles.js';

it('cuts the power right after an acknowledgment in half of the cycles, and during writes in the others', () => {
  const faults = ['power/one', 'power/mid-update'];
  const dice = diceOf(faults, Random.fromSeed(1));
  const steps = Array.from({ length: 30 }, (_, number) => powerCycle(dice, number, false).steps).flat();
  const afterWrites = steps.filter((step) => step.load === 'only-reads' && step.with?.['abrupt'] === true);
  const duringWrites = steps.filter(({ load }) => load !== 'only-reads');
  expect(afterWrites).toHaveLength(15);
  expect(new Set(duringWrites.map(({ fault }) => fault))).toEqual(new Set(faults));
});
