import { expect, it } from 'vitest';
import { briefOf, groupFindings } from './findings.js';

const finding = (kind: string, key: string, events: number) => ({
  kind,
  key,
  message: '',
  ops: Array<number>(events).fill(0),
});

it('groups findings by kind, the shortest proof first and those without a proof last', () => {
  const groups = groupFindings([
    finding('not-linearizable', 'a', 1),
    finding('lost-write', 'b', 6),
    finding('stale-read', 'c', 8),
    finding('stale-read', 'd', 4),
    finding('stale-read', 'd', 6),
  ]);
  expect(groups.map(({ label }) => label)).toEqual([
    'stale read: 2 keys',
    'lost write: 1 key',
    'not linearizable: 1 key',
  ]);
  expect(groups[0]?.anomalies[0]?.key).toBe('d');
});

it("shortens the message of a user's checker that gives no brief", () => {
  expect(briefOf({ message: 'x'.repeat(500) })).toBe(`${'x'.repeat(119)}…`);
});
