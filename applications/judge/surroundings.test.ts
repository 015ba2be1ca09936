import { expect, it } from 'vitest';
import type { Op } from '../../src/history/op.js';
import { NS_PER_S } from '../../src/time/clock.js';
import { Surroundings } from './surroundings.js';

function note(process: Op['process'], f: string, second: number, ms: number): Op {
  return { process, type: 'info', f, value: { ms, parallel: 1 }, time: second * NS_PER_S, index: second };
}

it('prolongs a wait by the stalls that it meets, as they are noted', () => {
  const notes = [note('runner', 'stall', 5, 4000)];
  const surroundings = new Surroundings(notes);
  const dueS = (): number => surroundings.after(10 * NS_PER_S, 20 * NS_PER_S) / NS_PER_S;
  expect(dueS()).toBe(30);
  notes.push(note('runner', 'stall', 1020, 1_000_000), note('runner', 'stall', 1100, 5000));
  expect(dueS()).toBe(1030);
});

it.each([
  ["for most of faultline's own limit", true, 15_000, true],
  ['for a small part of it', true, 5000, false],
  ['for most of a stated limit', false, 15_000, false],
])('tells whether a wait was starved by an overload %s', (_, isOwnLimit, ms, isStarved) => {
  const notes = [...(isOwnLimit ? [note('runner', 'patience', 0, 20_000)] : []), note('monitor', 'overload', 20, ms)];
  expect(new Surroundings(notes).hasStarvedWait(0, 20 * NS_PER_S)).toBe(isStarved);
});
