import { afterEach, expect, it, vi } from 'vitest';
import { ndjsonLine } from '../../runner/formats/formats.js';
import { ednLine } from '../../runner/formats/write-edn.js';
import { storeHistory } from '../../checkers/isolation/testing/store.js';
import { TableBuilder } from '../../src/history/table/index.js';
import { lines, run, scratchFolder } from '../support/command.js';

const { file } = scratchFolder();
afterEach(() => vi.restoreAllMocks());

// One look at the values of a table of transactions builds a second table, which takes ten times as long as the check.
it.each([
  ['ndjson', undefined, 0],
  ['edn', 'lost-update', 1],
  ['ndjson', 'never-written', 1],
] as const)('check of transactions in %s with the bug %s does not parse all values', async (format, bug, code) => {
  const ops = storeHistory({ transactions: 2000, ...(bug && { bug, bugRate: 0.005 }) });
  const path = file(`history.${format}`, lines(...ops.map(format === 'edn' ? ednLine : ndjsonLine)));
  const added = vi.spyOn(TableBuilder.prototype, 'add');
  expect(await run(['check', path, '--model', 'list-append'])).toMatchObject({ code });
  expect(added).toHaveBeenCalled();
  expect(added.mock.calls.length).toBeLessThan(ops.length / 2);
});
