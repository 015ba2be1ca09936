import { describe, expect, it } from 'vitest';
import { faultsOf, type Tier } from '../../src/internal.js';
import { op, type Event } from '../testing/run-events.js';
import { cut, fault, GATEWAY, historyOf, leads, note, tier } from '../testing/tiered-runs.js';
import { groupShares, lossesOf, tellLoss } from './losses.js';
import type { LostElement } from './lost-element.js';

/** Tells the loss of an element that n1 acknowledged at 10 s. */
function story(tiers: readonly Tier[], ...events: (readonly Event[])[]): string {
  const history = historyOf([op(10_000, 0, 'add', 'ok'), op(60_000, 0, 'read', 'ok'), ...events]);
  const [add, read] = history.clientOperations();
  const lost = add && read ? [{ add, read, key: undefined, wasRead: false }] : [];
  const losses = lossesOf(lost, faultsOf(history).faults, history, tiers);
  return losses.map((loss) => tellLoss(loss)).join();
}

describe('a write that a gateway acknowledged', () => {
  const TIERS = [tier('gateway', 'n1 n2', GATEWAY), tier('store', 'n3 n4 n5')];

  it('can be lost to a crash of the store behind it, but not to that of another gateway', () => {
    const kills = [fault('pause', 'n2', 8, 9), fault('kill', 'n2', 10.2, 10.4), fault('kill', 'n4', 10.5, 12)];
    expect(story(TIERS, ...kills)).toContain('before a fault (kill one of n4, from 10.5 s)');
  });

  it('can be lost to a crash of that gateway, which may have buffered it', () => {
    expect(story(TIERS, fault('kill', 'n1', 10.2, 11), fault('kill', 'n4', 15, 16))).toContain('kill one of n1');
  });

  it('is followed by a new leader only if the fault hit the old one', () => {
    const afterKillOf = (target: string) =>
      story(TIERS, leads(0, 'n3'), fault('kill', target, 11, 14), leads(13, 'n5'));
    expect(afterKillOf('n3')).toContain('n5 became the leader at 13.0 s.');
    expect(afterKillOf('n4')).not.toContain('leader');
  });
});

it('names the successor in the group that the acknowledging node led, not that of another group', () => {
  const before = [leads(0, 'n1', 'a'), leads(0, 'n4', 'b')];
  const after = [leads(11, 'n5', 'b'), leads(12, 'n2', 'a')];
  expect(story([], ...before, cut('n1', 'n2 n3', 9, 14), ...after)).toContain(
    'n2 became the leader of shard a at 12.0 s.',
  );
});

describe('the groups in which writes were lost', () => {
  const groups = (second: number, east: string, other: string) =>
    note(second, 'monitor', 'groups', { east: east.split(' '), 2: other.split(' ') });
  const shares = (nodes: string, ...notes: (readonly Event[])[]) => {
    const elements = nodes.split(' ').map((node) => ({ acknowledgment: { node, time: 10e9 } }) as LostElement);
    return groupShares(elements, historyOf(notes));
  };

  it('are those of the acknowledging nodes at the time', () => {
    expect(shares('n3 n1 n2', groups(1, 'n1 n2', 'n3 n4'), groups(20, 'n2', 'n1 n3 n4'))).toEqual([
      'lost writes acknowledged in east (2) and shard 2 (1)',
    ]);
  });

  it('are left out if a node is in several groups or in none', () => {
    expect(shares('n1 n2', groups(1, 'n1 n2', 'n2 n3'))).toEqual([]);
    expect(shares('n1 n5', groups(1, 'n1 n2', 'n3 n4'))).toEqual([]);
    expect(shares('n1')).toEqual([]);
  });
});
