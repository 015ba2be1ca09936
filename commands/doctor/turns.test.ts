import { expect, it } from 'vitest';
import { gen } from '../../src/internal.js';
import { turns } from './turns.js';

it('leaves an operation that is tied to a connection with its client', () => {
  const current = gen.fromFunction(({ free }) =>
    free.includes(1) ? { f: 'tied', thread: 1, connection: 'same' } : { f: 'any' },
  );
  const { ops } = gen.simulate(gen.clients(turns({ current }, { count: 3 })), { threads: 3, seed: 1 });
  const calls = ops.filter(({ type }) => type === 'ok').map(({ process, f }) => `${process} ${f}`);
  expect(calls).toEqual(['0 any', '1 tied', '2 any']);
});
