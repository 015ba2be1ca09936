import { expect, it } from 'vitest';
import { DELETE_KEY, gen, isDoomed, type Op } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { withDeletes } from './deletes.js';

/** The invocations on doomed keys in 40 s, at 100 operations a second. */
function play(outcomeOfWrites: 'ok' | 'info'): readonly Op[] {
  const usual = gen.cycle(gen.concat({ f: 'write', key: 'k0', value: 1 }, { f: 'read', key: 'k0', value: null }));
  const load = gen.timeLimit(40_000, gen.stagger(10, withDeletes(testRun({ deletes: true }), 'write', usual)));
  const model = ({ f }: { f: string }) => ({ type: f === 'write' ? outcomeOfWrites : 'ok', latencyMs: 1 });
  const { ops } = gen.simulate(gen.clients(load), { threads: 4, seed: 1, model });
  return ops.filter(({ type, key }) => type === 'invoke' && isDoomed(key));
}

it('deletes two or more keys a second, and still reads them long afterward', () => {
  const ops = play('ok');
  const deletedNs = new Map(ops.filter(({ f }) => f === DELETE_KEY).map(({ key, time }) => [key, time]));
  const agesNs = ops.filter(({ f }) => f === 'read').map(({ key, time }) => time - Number(deletedNs.get(key)));
  expect(deletedNs.size).toBeGreaterThan(80);
  expect(Math.max(...agesNs)).toBeGreaterThan(25e9);
});

it('deletes no key whose write may still land', () => {
  expect(new Set(play('info').map(({ f }) => f))).toEqual(new Set(['write']));
});
