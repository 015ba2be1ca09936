import { expect, it } from 'vitest';
import { asRefusal } from '../../../src/history/answered.js';
import { UNREAD } from '../../../src/history/notes.js';
import { History, type CheckContext, type Op, type OpError } from '../../../src/internal.js';
import { unreadCheckers } from './unread-keys.js';

it.each<[OpError, string]>([
  [asRefusal('book', { code: 'sold' }), 'return false instead of throwing'],
  [{ code: 'timeout' }, 'Raise --liveness-bound'],
])('after a final phase that read no key and ended with %j, advises: %s', async (error, advice) => {
  const call = { process: 0, f: 'book', key: 'a', value: null };
  const ops: Op[] = [
    { ...call, index: 0, time: 0, type: 'invoke' },
    { ...call, index: 1, time: 1, type: 'fail', error },
    { process: 'runner', index: 2, time: 2, type: 'info', f: UNREAD, value: { count: 50, total: 50, example: 'a' } },
  ];
  const result = await unreadCheckers(History.from(ops))[0]?.check(History.from(ops), {} as CheckContext);
  expect(result?.valid).toBe('unknown');
  expect(result?.reason?.advice).toContain(advice);
});
