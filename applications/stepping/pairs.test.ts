import { expect, it } from 'vitest';
import { readAppFile } from '../file.js';
import { Survey } from '../play/survey.js';
import type { PlannedCall } from '../round.js';
import { Scout } from './pairs.js';
import type { Solo } from './solo.js';

/** A call that succeeds at a path of its action's own. */
function succeeded(call: PlannedCall) {
  const requests = [{ method: 'PUT', path: `/${call.f}`, status: 200 }];
  return { invoke: { ...call, type: 'invoke' }, completion: { ...call, type: 'ok', requests } };
}

it('alternates pairs of different actions with those of an action and the read', async () => {
  const act = () => 0;
  const draft = { actions: { tag: act, rename: act, remove: act }, read: act };
  const [test] = readAppFile('app.mjs', { tests: { test: draft } }).tests;
  const solo = { serial: async (_: unknown, calls: readonly PlannedCall[]) => calls.map(succeeded) };
  const names: string[] = [];
  for await (const scenarios of new Scout(test!, solo as unknown as Solo, new Survey()).scenarios())
    names.push(...scenarios.map(({ pair: [a, b] }) => `${a.f} ${b.f}`));
  expect([...new Set(names)]).toEqual([
    ...['tag tag', 'rename rename', 'remove remove'],
    ...['tag rename', 'tag read', 'tag remove', 'rename read', 'rename remove', 'remove read'],
  ]);
});
