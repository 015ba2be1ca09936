import { expect, it } from 'vitest';
import { answeredBy, History } from '../../../src/internal.js';
import { ndjsonLine } from '../../formats/formats.js';
import { parseOpLine } from '../../formats/parse-op.js';
import { reads, run } from './testing/interpreted.js';

it.each([
  [false, ['n1', 'n3', 'n1']],
  [true, [undefined, 'n3', undefined]],
])('records which node is known to have answered (routes: %s)', async (routes, nodes) => {
  const outcomes = [{ type: 'ok', value: 1 } as const, { type: 'ok', value: 1, node: 'n3' } as const];
  const { ops } = await run({
    threads: 1,
    generator: reads(3),
    nodeOf: () => 'n1',
    routes: () => routes,
    invoke: async () => outcomes.shift() ?? Promise.reject(new Error('no answer')),
  });
  const operations = History.from(ops).clientOperations();
  expect(operations.map(answeredBy)).toEqual(nodes);
  expect(operations.map(({ invoke }) => invoke.node)).toEqual(['n1', 'n1', 'n1']);
  expect(ops.map((op) => parseOpLine(ndjsonLine(op), { file: 'history', line: 2 }))).toEqual(ops);
});
