import { describe, expect, it } from 'vitest';
import type { Op } from '../../src/history/op.js';
import { AnalyzedHistory } from './analyzed-history.js';
import { Tally } from '../report/console/tally.js';

const ops = [
  { f: 'leader', value: { node: 'n1', term: '1' } },
  { f: 'leading', value: { node: 'n1', term: '1', leads: false } },
  { f: 'leading', value: { node: 'n1', term: '1', leads: true } },
  { f: 'leading', value: { node: 'n1', term: '1', leads: false } },
  { f: 'leader', value: { node: 'n2', term: '2' } },
  { f: 'clocks', value: {} },
].map((note, index): Op => ({ index, time: index, process: 'monitor', type: 'info', ...note }));

it('shows a node as leader only while it leads', () => {
  expect(AnalyzedHistory.from(ops).spans.leaders.map(({ node, from, to }) => `${node} ${from}-${to}`)).toEqual([
    'n1 0-1',
    'n1 2-3',
    'n2 4-5',
  ]);
});

it('does the same in the live view', () => {
  const tally = new Tally();
  const leaders = ops.map((op) => {
    tally.add(op);
    return tally.leader?.node;
  });
  expect(leaders).toEqual(['n1', undefined, 'n1', undefined, 'n2', 'n2']);
  expect(tally.leaders).toBe(2);
});

it("shows a term only if it is the system's own", () => {
  const notes = [{ term: '7' }, { term: '1', counted: true }].map((note, index): Op => ({
    ...(ops[0] as Op),
    index,
    value: { node: 'n1', ...note },
  }));
  const tally = new Tally();
  for (const note of notes) tally.add(note);
  expect(tally.recent(2).map(({ words }) => words)).toEqual(['n1 leads', 'n1 leads (term 7)']);
  expect(AnalyzedHistory.from(notes).spans.leaders.map(({ label }) => label)).toEqual(['n1 (term 7)', 'n1']);
});

describe('the leaders of several groups', () => {
  const notes = [
    { f: 'groups', value: { a: ['n1', 'n2'], rs1: ['n2', 'n3'] } },
    { f: 'leader', value: { node: 'n1', term: '1', group: 'a' } },
    { f: 'leader', value: { node: 'n2', term: '1', group: 'rs1' } },
    { f: 'leader', value: { node: 'n3', term: '2', group: 'rs1' } },
    { f: 'leading', value: { node: 'n3', term: '2', group: 'rs1', leads: false } },
    { f: 'clocks', value: {} },
  ].map((note, index): Op => ({ index, time: index, process: 'monitor', type: 'info', ...note }));

  it('lead side by side', () => {
    const { leaders, groups } = AnalyzedHistory.from(notes).spans;
    const reigns = groups.map((group) => [
      group.name,
      ...group.leaders.map((one) => `${one.node} ${one.from}-${one.to}`),
    ]);
    expect(reigns).toEqual([
      ['a', 'n1 1-5'],
      ['rs1', 'n2 2-3', 'n3 3-4'],
    ]);
    expect(leaders).toEqual([]);
  });

  it('do so in the live view', () => {
    const tally = new Tally();
    for (const note of notes) tally.add(note);
    expect([tally.leader, tally.ledGroups]).toEqual([undefined, 'leaders in 1 of 2 groups']);
    expect(tally.recent(4).map(({ words }) => words)).toEqual([
      'n3 is no longer seen to lead rs1',
      'n3 leads rs1 (term 2)',
      'n2 leads rs1 (term 1)',
      'n1 leads shard a (term 1)',
    ]);
  });
});
