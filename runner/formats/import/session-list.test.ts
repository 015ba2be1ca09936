import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import type { OpTable } from '../../../src/history/table/index.js';
import { TransactionBuilder } from '../../../src/history/transactions/builder.js';
import { readPlume } from './sessions.js';

const read = (...lines: string[]) => readPlume(Readable.from([Buffer.from(lines.join('\n'))]), { source: 'h' });
const operationsOf = (table: OpTable) => Array.from(table.f, (_, row) => table.operation(row));

it('builds the same table as its events do', async () => {
  const list = await read('w(7,1,0,0)', 'r(7,1,1,1)', 'r(8,0,0,0)', 'r(7,1,1,-1)', 'w(-8,9007199254740993,1,2)');
  const builder = new TransactionBuilder({ hasLists: false, initial: 0 });
  for (const event of [...list.events(undefined)].flat()) builder.add(event);
  const operations = operationsOf(list.table(0));
  expect(operations).toEqual(operationsOf(builder.build()));
  expect(operations.map(({ completion }) => JSON.stringify(completion?.value))).toEqual([
    '[["w",7,1],["r",8,0]]',
    '[["r",7,1]]',
    '[["r",7,null]]',
    '[["w",-8,"9007199254740993"]]',
  ]);
});

it.each(['w(7,1,0,0))', 'w(7,1,0,0', 'w(7,,0,0)', 'w(7,1,0,0,0)', 'x(7,1,0,0)'])('refuses %s', async (line) => {
  await expect(read(line)).rejects.toThrow('h:1: expected r(…) or w(…)');
});

it('joins the steps of a transaction that others interrupt, in any order of their IDs', async () => {
  const long = '9007199254740993';
  const ids = [5, 7, 5, 2, 9, 7, 2, 9, long, '9007199254740992', long];
  const list = await read(...ids.map((id, n) => `w(${n},1,0,${id})`));
  const keys = operationsOf(list.table(0)).map(({ invoke }) => (invoke.value as number[][]).map(([, key]) => key));
  expect(keys).toEqual([[0, 2], [1, 5], [3, 6], [4, 7], [8, 10], [9]]);
});
