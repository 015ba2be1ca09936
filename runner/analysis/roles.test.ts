import { expect, it } from 'vitest';
import type { Op } from '../../src/history/op.js';
import type { TracedState } from '../../src/history/trace.js';
import { notedRoles, roleSpans, tracedRoles, turnsIn } from './roles.js';

const LEADER = { leads: true, role: 'leader', term: '1' };
const FOLLOWER = { leads: false, role: 'follower', term: '2' };
const change = (seen: number, role: object) => ({ node: 'n1', after: seen - 2, seen, ...role });
const note = (time: number, f: string, value: unknown): Op => ({
  index: 0,
  time,
  process: 'monitor',
  type: 'info',
  f,
  value,
});

it('gives a node no role between two polls that differ, or while it does not answer', () => {
  const changes = [change(10, LEADER), change(20, {}), change(30, LEADER), change(40, FOLLOWER)];
  expect(roleSpans(changes, 99).get('n1')).toEqual([
    { node: 'n1', from: 10, to: 18, ...LEADER },
    { node: 'n1', from: 30, to: 38, ...LEADER },
    { node: 'n1', from: 40, to: 99, ...FOLLOWER },
  ]);
  expect(turnsIn([...changes, change(50, { ...FOLLOWER, term: '3' })])).toEqual([change(40, FOLLOWER)]);
});

it('does not take a node that `primaries` leaves out for a follower', () => {
  expect(roleSpans([change(10, { leads: false, listed: true })], 99).get('n1')).toEqual([]);
});

it.each([
  ['1', 9],
  ['0', 10],
])("dates a leader's role by its claim of term %s between two polls", (term, seen) => {
  const notes = [note(9, 'claim', { node: 'n1', term }), note(10, 'roles', [change(10, LEADER)])];
  expect(notedRoles(notes)).toMatchObject([{ seen }]);
});

it('takes the roles of a simulation from its trace, while a node runs', () => {
  const states = ['role leader', 'process paused', 'process running', 'process stopped', 'process running'];
  const trace = states.map((text, atNs) => {
    const [aspect, value] = text.split(' ');
    return { kind: 'state', node: 'n1', atNs, aspect, value } as TracedState;
  });
  const changes = tracedRoles(trace, [note(0.5, 'claim', { node: 'n1', term: '1' })]);
  expect(roleSpans(changes, 99).get('n1')).toEqual([
    { node: 'n1', from: 0, to: 1, ...LEADER },
    { node: 'n1', from: 2, to: 3, ...LEADER },
  ]);
});
