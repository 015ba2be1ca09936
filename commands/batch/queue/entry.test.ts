import { expect, it, onTestFinished } from 'vitest';
import { scratchFolder } from '../../../tests/support/command.js';
import { loadEntries } from './entry.js';

const { folder, file } = scratchFolder();

it('drops a shared promise from a search whose workload does not know it, as a campaign does', async () => {
  const entries = '[{ name: registers, workload: register }, { name: ids, workload: unique-ids }]';
  file('suite.yaml', `name: s\ndefaults: { cluster: sim, runs: 10, promise: sequential }\nentries: ${entries}`);
  const before = process.cwd();
  process.chdir(folder);
  onTestFinished(() => process.chdir(before));
  const optionsOf = await loadEntries('suite.yaml', undefined);
  const promiseOf = (entry: string) => optionsOf({ entry, runs: 10 } as Parameters<typeof optionsOf>[0])?.promise;
  expect([promiseOf('registers'), promiseOf('ids')]).toEqual(['sequential', undefined]);
});
