import { expect, it } from 'vitest';
import { runIdOf } from './run.js';

it('gives runs on real nodes different ids, even if they start together with one seed', () => {
  const ids = Array.from({ length: 1000 }, () => runIdOf({ seed: 1, cluster: 'local' }));
  expect(new Set(ids).size).toBe(1000);
});
