import { expect, it } from 'vitest';
import { script } from '../../../checkers/testing/script.js';
import { History } from '../../../src/history/history.js';
import { Circumstances } from '../../../src/history/table/circumstances.js';
import { TableBuilder, type TimedTable } from '../../../src/history/table/index.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import type { StoredPlan } from '../../store/schema.js';
import { namesInData } from './names-in-data.js';

const instances = ['a', 'b', 'c', 'd'].map((label) => ({ label, service: label, hasClients: true }));
const PLAN = { nodes: 4, deployed: { instances } } as unknown as StoredPlan;
const EVENTS = script('0 write "n1"', '0 ok "n1"', '0 cas [5,{"to":"n3"}]', '0 fail', '0 read', '0 ok "n2"');

function withColumns(): History {
  const builder = new TableBuilder();
  builder.circumstances = new Circumstances();
  for (const event of EVENTS) builder.add(event);
  return History.ofTable(builder.build() as TimedTable);
}

it.each([
  ['events', History.from(EVENTS)],
  ['columns', withColumns()],
])('finds the names in the arguments of %s, but not in the results', (_, history) => {
  expect(namesInData(PLAN, new AnalyzedHistory(history, undefined))).toEqual(['n1', 'n3']);
});
