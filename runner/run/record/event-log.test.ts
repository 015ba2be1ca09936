import { describe, expect, it } from 'vitest';
import { exactNumber } from '../../../src/history/exact-number.js';
import type { Op } from '../../../src/history/op.js';
import { EventLog } from './event-log.js';

/** Each key lasts for 100 events, except that every 1,500th event returns to the first. Every 70th is a note. */
function eventAt(index: number): Op {
  if (index % 70 === 0) return { index, time: index, process: 'runner', type: 'info', f: 'news', value: 'a\nb' };
  const key = index % 1500 === 1 ? 0 : Math.floor(index / 100);
  const value = [index, 'a\nb', exactNumber('12345678901234567890')];
  return { index, time: index, process: 0, type: 'ok', f: 'read', key, value };
}

describe('an event log', () => {
  const events = Array.from({ length: 4500 }, (_, index) => eventAt(index));
  const log = new EventLog(1000);
  for (const event of events) log.add(event);

  it('lets go of the older events, and gives them back unchanged', () => {
    const all = log.all();
    expect(all).toEqual(events);
    expect(all[1]).not.toBe(events[1]);
    expect(all.at(-1)).toBe(events.at(-1));
  });

  it('makes an excerpt of some keys and all notes', () => {
    const wanted = events.filter(({ key }) => key === undefined || key === 0 || key === 20);
    expect(log.excerpt([20, 0, 'unused'])).toEqual(wanted);
  });

  it.each([0, 999, 1000, 2500, log.size])("has the clients' events since it had %i", (size) => {
    expect([...log.since(size)]).toEqual(events.filter(({ key }) => key !== undefined).slice(size));
  });

  it('divides keys into batches by their events', () => {
    expect([...log.batches([1, 2, 3, 4, 5], 200)]).toEqual([[1, 2], [3, 4], [5]]);
    expect([...log.batches([1, 2], 10)]).toEqual([[1], [2]]);
  });
});
