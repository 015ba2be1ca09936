import { expect, it } from 'vitest';
import {
  clocksNote,
  corePhaseOf,
  groupDataNote,
  groupsNote,
  leaderNote,
  leadingNote,
  phaseOf,
  phaseStart,
  rolesNote,
  roundEndNote,
  roundStartNote,
} from './notes.js';
import type { Op } from './op.js';

function note(process: Op['process'], f: string, value: unknown, index = 0): Op {
  return { index, time: index, process, type: 'info', f, value };
}

const LEADER = { node: 'n1', term: '3', counted: true, since: 5 };
const END = { elections: [{ fault: 4, from: 'n1', to: null, ms: 9 }], reactions: [], unitMs: 9, unitFrom: 'guess' };
const NOTES = [
  ['runner', 'phase', 'heal', phaseOf],
  ['runner', 'round', { number: 1, sequence: 'probe', leader: null }, roundStartNote],
  ['runner', 'round-end', END, roundEndNote],
  ['monitor', 'leader', LEADER, leaderNote],
  ['monitor', 'leading', { ...LEADER, leads: false }, leadingNote],
  ['monitor', 'roles', [{ node: 'n1', after: 1, seen: 2, leads: true, role: 'leader', term: '3' }], rolesNote],
  ['monitor', 'groups', { a: ['n1', 'n2'] }, groupsNote],
  ['monitor', 'group-data', { a: true, b: false }, groupDataNote],
  ['monitor', 'clocks', { n1: -20, n2: 0 }, clocksNote],
] as const;

it.each(NOTES)('reads the note of the %s named %s, and no other event', (process, f, value, read) => {
  expect(read(note(process, f, value))).toEqual(value);
  const others = [note(0, f, value), note('nemesis/kill', f, value), note(process, 'other', value)];
  const malformed = [null, 'text', 7].map((wrong) => note(process, f, wrong));
  expect([...others, ...malformed].flatMap((op): unknown => read(op) ?? [])).toEqual([]);
});

it('tolerates fields of the wrong type', () => {
  expect(leaderNote(note('monitor', 'leader', { node: 'n1', term: 3, since: 'x' }))).toEqual({ node: 'n1', term: '3' });
  expect(leaderNote(note('monitor', 'leader', { node: 1, term: '3' }))).toBeUndefined();
  expect(clocksNote(note('monitor', 'clocks', { n1: '20' }))).toBeUndefined();
  expect(roundEndNote(note('runner', 'round-end', { elections: [null] }))).toEqual({ elections: [], reactions: [] });
});

it('finds the phases of a run', () => {
  const plan = { core: ['n1', 'n2'], ailments: { n3: 'cut' } };
  const [core, start] = [note('runner', 'phase', 'core', 0), note('runner', 'core', plan, 1)];
  const end = note('runner', 'phase', 'final', 2);
  const ops = [core, start, end];
  expect([phaseStart(ops, 'final'), phaseStart(ops, 'done')]).toEqual([end, undefined]);
  expect(corePhaseOf(ops)).toEqual({ ...plan, start, end });
  expect(corePhaseOf([core, start])).toEqual({ ...plan, start, end: undefined });
  expect(corePhaseOf([core, end])).toBeUndefined();
});
