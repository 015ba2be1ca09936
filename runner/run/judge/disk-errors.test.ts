import { expect, it } from 'vitest';
import { nemesis, seen, unseen } from '../../../checkers/testing/run-events.js';
import { faultsOf } from '../../../src/history/faults.js';
import { History } from '../../../src/history/history.js';
import { diskErrorAdvice } from './disk-errors.js';
import type { Evidence } from './evidence.js';

function fault(ms: number, name: string, kind: string, effect = seen) {
  const value = { kind, targets: ['n1'], effect };
  return [...nemesis(ms, 'start', value, name), ...nemesis(ms + 10, 'stop', value, name)];
}

it.each([
  ['a full disk', fault(0, 'disk', 'full-disk'), /--nemesis disk\/full-disk,kill\.$/],
  ['a failed sync', fault(0, 'disk', 'fsync-error'), /--nemesis disk\/fsync-error,kill\.$/],
  ['a slow sync', fault(0, 'disk', 'slow-fsync'), /^$/],
  ['an error that met no call', fault(0, 'disk', 'fsync-error', unseen), /^$/],
  ['a kill and then a full disk', [...fault(0, 'kill', 'one'), ...fault(20, 'disk', 'full-disk')], /full-disk,kill/],
  ['a full disk and a kill', [...fault(0, 'disk', 'full-disk'), ...fault(20, 'kill', 'one')], /^$/],
])('says whether a valid run with %s still needs a restart', (_, events, advice) => {
  const { faults } = faultsOf(History.from(events.map((event, index) => ({ ...event, index }))));
  expect(diskErrorAdvice({ history: { faults } } as Evidence) ?? '').toMatch(advice);
});
