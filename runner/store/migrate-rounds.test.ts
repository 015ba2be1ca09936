import { expect, it } from 'vitest';
import { roundsSchema } from './migrate-rounds.js';

const STEP = { fault: 'kill/one', at: 'leader', to: { after: 'replaced', plus: 1 } };
const roundOf = (...steps: object[]) => ({
  sequence: 'own',
  steps: steps.map((step) => ({ ...STEP, ...step })),
  calm: 0,
});

it.each([
  [{ standby: true }, { load: 'standby' }],
  [{ standby: false }, {}],
  [{ onlyReads: true }, { load: 'only-reads' }],
  [{ writesAtSuccessor: true }, { load: 'writes-at-successor' }],
  [{ idle: true }, { load: 'idle' }],
  [{ load: 'idle' }, { load: 'idle' }],
])('reads a step with %j as one with %j', (stored, current) => {
  expect(roundsSchema.parse([roundOf(stored)])).toEqual([roundOf(current)]);
});

it('gives the burst of a round to its steps that have no other load', () => {
  const stored = { ...roundOf({}, { standby: true }), burst: true };
  expect(roundsSchema.parse([stored])).toEqual([roundOf({ load: 'burst' }, { load: 'standby' })]);
});
