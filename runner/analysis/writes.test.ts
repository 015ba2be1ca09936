import { expect, it } from 'vitest';
import { script } from '../../checkers/testing/script.js';
import { History } from '../../src/history/history.js';
import { writesOf } from './writes.js';

it('does not count a write that returned false as acknowledged', () => {
  const bookings = ['true', 'false', 'false'].flatMap((result) => ['0 book', `0 ok ${result}`]);
  const { all, acknowledged } = writesOf(History.from(script(...bookings, '0 read', '0 ok 1')));
  expect([all.length, acknowledged]).toEqual([3, 1]);
});

it('does not count a write that got an error with status 200 as acknowledged', () => {
  const requests = [{ method: 'POST', path: '/', node: 'n1', status: 200, effect: 'unclear' } as const];
  const events = script('0 book', '0 ok 1').map((event) => (event.type === 'ok' ? { ...event, requests } : event));
  const { all, acknowledged } = writesOf(History.from(events));
  expect([all.length, acknowledged]).toEqual([1, 0]);
});
