import { expect, it } from 'vitest';
import { readExports } from '../../targets/client-file/exports.js';
import { outcomeOf } from '../../targets/client-file/values.js';
import { clusters } from '../../runner/registry/built-ins.js';
import { decisiveFindings } from '../../runner/analysis/results.js';
import { planRun, runInMemory } from '../support/implied-target.js';

const { signal } = new AbortController();
const host = await clusters['sim']?.examine({ nodeCount: 3, signal });

it.each([
  [[], 'valid', []],
  [['ack-before-chosen'], 'invalid', ['duplicate-id']],
])('a simulated run with the bugs %j is %s', async (bug, verdict, kinds) => {
  const options = { cluster: 'sim', workload: ['unique-ids'], nemesis: ['partition/leader'], nodes: 3, bug };
  const { results } = await runInMemory(planRun({ ...options, time: 10_000, rate: 30 }, 1, 0, host), signal);
  expect([results.verdict, ...new Set(decisiveFindings(results).map(({ kind }) => kind))]).toEqual([verdict, ...kinds]);
});

const recorded = (result: unknown) => outcomeOf({ result: 'identifier' }, { f: 'generate', value: null }, result);

class ObjectId {
  toString(): string {
    return '65f0c1';
  }
}

it.each([
  [0, 0],
  [2n ** 63n, 2n ** 63n],
  ['9007199254740993', '9007199254740993'],
  [
    { node: 1, count: 2 },
    { node: 1, count: 2 },
  ],
  [
    [1, 'a'],
    [1, 'a'],
  ],
  // As text, both bytes would be the replacement character.
  [Buffer.from([0xfe, 0xff]), 'feff'],
  [new ObjectId(), '65f0c1'],
])('records the identifier %o of a client file', (result, value) => {
  expect(recorded(result)).toEqual({ type: 'ok', value });
});

it.each([[undefined], [null], [''], [true], [NaN], [{}], [[]], [new Map()], [new Date(0)], [Buffer.alloc(0)]])(
  'refuses %o, which would look like a duplicate',
  (result) => expect(() => recorded(result)).toThrow('instead of an identifier'),
);

it('refuses a number that has been rounded', () => {
  expect(() => recorded(2 ** 60)).toThrow('has lost its last digits');
});

it('is chosen only by its group, so that generate remains an ordinary name', () => {
  const [read, write, generate] = [() => null, () => null, () => 1];
  const chosen = (exports: Record<string, unknown>) => Object.keys(readExports('client.mjs', exports).workloads);
  expect(chosen({ read, write, generate })).toEqual(['register']);
  expect(chosen({ uniqueIds: { generate } })).toEqual(['unique-ids']);
  expect(() => chosen({ generate })).toThrow('only a group chooses the workload unique-ids');
});
