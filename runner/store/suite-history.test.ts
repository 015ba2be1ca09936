import { expect, it } from 'vitest';
import type { RunRow } from './run-row.js';
import { SuiteHistory } from './suite-history.js';

it('looks again only at the entry that has a new run', () => {
  const row = (entry: string, revision: string, verdict: string) =>
    ({ suite: 's', entry, revision, verdict, started: revision }) as RunRow;
  let reads = 0;
  const get = (target: RunRow, field: string): unknown => {
    reads++;
    return Reflect.get(target, field);
  };
  const rows = [new Proxy(row('other', 'a', 'valid'), { get }), row('e', 'a', 'valid'), row('e', 'b', 'valid')];
  const history = new SuiteHistory({ suite: 's', revision: 'b' }, rows);
  expect([history.since('e'), history.flaky()]).toEqual([undefined, []]);
  reads = 0;
  history.add(row('e', 'b', 'invalid'));
  expect([history.since('e'), history.since('other')]).toEqual(['valid until a, invalid since b', undefined]);
  expect(history.flaky()).toMatchObject([{ entry: 'e', revision: 'b' }]);
  expect(reads).toBe(0);
});
