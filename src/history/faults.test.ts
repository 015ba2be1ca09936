import { expect, it } from 'vitest';
import { NEMESES } from '../../nemeses/index.js';
import { CAPABILITIES } from '../control/capability.js';
import { faultNote, faultsOf, pairFaults } from './faults.js';
import { HARMS, USUAL_TRAITS, traitsOf } from './harm.js';
import { History } from './history.js';
import type { Op, Operation } from './op.js';

let index = 0;

function operation(
  f: 'start' | 'stop',
  value: unknown,
  more: Partial<Op> = {},
  process = 'nemesis/members',
): Operation {
  const invoke: Op = { index: index++, time: index, process, type: 'invoke', f, value: null };
  return { invoke, completion: { ...invoke, index: index++, type: 'info', value, ...more } };
}

const end = (observed: boolean): unknown => ({ kind: 'a', effect: { observed: true }, healed: { observed } });

it('pairs each start with its stop, and detects faults that never end', () => {
  const [first, stop, second] = [
    operation('start', { kind: 'a' }),
    operation('stop', end(true)),
    operation('start', { kind: 'b' }),
  ];
  const other = operation('start', { kind: 'c' }, {}, 'nemesis/kill');
  expect(pairFaults([first, other, stop, second]).faults).toEqual([
    { nemesis: 'members', start: first, stop },
    { nemesis: 'kill', start: other, stop: undefined },
    { nemesis: 'members', start: second, stop: undefined },
  ]);
});

it('accepts a later stop only for a fault that was not confirmed healed', () => {
  const start = operation('start', { kind: 'a' });
  const [gone, left, nothing] = [operation('stop', end(true)), operation('stop', end(false)), operation('stop', null)];
  expect(pairFaults([start, left, gone]).faults).toEqual([{ nemesis: 'members', start, stop: gone }]);
  expect(pairFaults([start, left, nothing]).faults).toEqual([{ nemesis: 'members', start, stop: left }]);
  expect(pairFaults([start, gone, left]).faults).toEqual([{ nemesis: 'members', start, stop: gone }]);
  expect(pairFaults([gone]).faults).toEqual([]);
});

it('lists calls that threw separately, without starting or ending a fault', () => {
  const start = operation('start', { kind: 'a' });
  const threw = operation('start', { kind: 'a' }, { error: { code: 'not-over' } });
  const [left, gone] = [operation('stop', end(false)), operation('stop', end(true))];
  expect(pairFaults([start, left, threw, gone])).toEqual({
    faults: [{ nemesis: 'members', start, stop: gone }],
    failed: [threw],
  });
});

it('distinguishes the first attempt to heal a fault from the successful one', () => {
  const [start, left, gone] = [
    operation('start', { kind: 'a' }),
    operation('stop', end(false)),
    operation('stop', end(true)),
  ];
  const history = History.from([start, left, gone].flatMap(({ invoke, completion }) => [invoke, completion as Op]));
  expect(faultsOf(history).faults).toMatchObject([{ undoing: left.invoke.time, ending: gone.invoke.time }]);
});

it('ignores details of the wrong type, and values without a kind', () => {
  const note = faultNote({ kind: 'leader', targets: 'n1', leader: 1, grudge: { n1: 2 }, effect: { observed: 'yes' } });
  expect(note).toMatchObject({ kind: 'leader', targets: [], grudge: undefined, effect: undefined });
  for (const value of [null, 'kill', [], { kind: 1 }]) expect(faultNote(value)).toBeUndefined();
});

it('knows the harm of every capability', () => {
  expect(HARMS.flatMap(([capabilities]) => capabilities).sort()).toEqual(Object.keys(CAPABILITIES).sort());
});

it('describes the nemeses of old runs as they describe themselves', () => {
  expect(traitsOf(NEMESES)).toMatchObject(USUAL_TRAITS);
});

it.each([
  [{ links: [['n1', 'n2']] }, 'disturbed'],
  [{ grudge: { n1: ['n2'] } }, 'partly cut'],
])('takes a jam with %j to leave its target %s', (extent, state) => {
  const { invoke, completion = invoke } = operation(
    'start',
    { kind: 'a', targets: ['n1'], ...extent },
    {},
    'nemesis/jam',
  );
  const history = History.from([invoke, completion]);
  expect(faultsOf(history, { jam: { needs: ['link-delay'] } }).faults[0]?.harm.state).toBe(state);
});
