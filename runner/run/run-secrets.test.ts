import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import type { Op } from '../../src/history/op.js';
import { forgetSecrets, knownSecrets } from '../../src/secrets/known.js';
import { JournalWriter } from '../formats/journal.js';
import { readHistory } from '../formats/read-history.js';
import { temporaryFolder } from '../shared/temporary-folder.js';
import { FILES, RunFolder } from '../store/run-folder.js';
import { EventFilter, keepLogFiltered } from './run-secrets.js';

beforeEach(forgetSecrets);

const TOKEN = 'Zq7-ticket-7f3a9c';
const ORDER = '3f2b8c1e-9d4a-4e7b-a6c5-0b1d2e3f4a5b';
const call = { process: 0, f: 'enter', key: 'stock-1a2b3c-000001' };
const requests = [{ method: 'GET', path: `/api/v1/orders/${ORDER}?of=${call.key}`, node: 'n1' }];
const value = { t: TOKEN, createdAt: '2026-01-01T12:00:00.000Z', state: 'out_of_stock' };
const OPS: readonly Op[] = [
  { ...call, index: 0, time: 1, type: 'invoke', value: 1 },
  { ...call, index: 1, time: 2, type: 'ok', value, requests },
];

function record(path: string): EventFilter {
  const filter = new EventFilter({ mayLearnLate: true });
  using journal = new JournalWriter(path);
  for (const op of OPS) journal.append(filter.hide(op));
  return filter;
}

/** The events of a history, with `#` for each stand-in. */
async function storedIn(path: string): Promise<unknown> {
  return JSON.parse(JSON.stringify((await readHistory(path)).ops).replace(/\*\*\*_\w{8}/g, '#'));
}

it('stores nothing that may turn out to be a token while the run goes on', async () => {
  using root = temporaryFolder('faultline-test-');
  const path = join(root.path, FILES.history);
  record(path);
  expect(await storedIn(path)).toEqual([
    OPS[0],
    { ...OPS[1], value: { ...value, t: '#' }, requests: [{ ...requests[0], path: `/api/v1/orders/#?of=${call.key}` }] },
  ]);
});

it.each([
  ['hides a token that was stored before it was known', [TOKEN], '#'],
  ['shows all that was no token', [], TOKEN],
])('in the end %s', async (_, tokens, stored) => {
  using root = temporaryFolder('faultline-test-');
  const path = join(root.path, FILES.history);
  const filter = record(path);
  for (const token of tokens) knownSecrets().addToken(token);
  await filter.settle(path);
  expect(await storedIn(path)).toEqual([OPS[0], { ...OPS[1], value: { ...value, t: stored } }]);
  expect(filter.hasHidden).toBe(tokens.length > 0);
});

it("hides a password in the runner's log as soon as it is known", () => {
  using root = temporaryFolder('faultline-test-');
  const folder = RunFolder.create({ root: root.path, suite: 'a', seed: 1, started: new Date(0) });
  using _filtering = keepLogFiltered(folder);
  folder.write(FILES.log, 'made up Xk4otter\n');
  knownSecrets().addPasswords(['Xk4otter']);
  expect(readFileSync(folder.path(FILES.log), 'utf8')).toBe('made up ********\n');
});
