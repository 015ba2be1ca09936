import { describe, expect, it } from 'vitest';
import { compareBallots, epochOf } from './ballot.js';
import type { AcceptedSlot, Ballot, Command, Slot } from './index.js';
import { b, end, FIRST, inSecondEpoch, next, write } from './testing/member-fixtures.js';
import { Solo } from './testing/solo.js';

describe('a candidate', () => {
  const report = (slot: Slot, ballot: Ballot, command: Command): AcceptedSlot => ({ slot, ballot, command });

  it('that finds a stop-sign proposes it, and nothing after it', () => {
    const solo = new Solo();
    const ballot = solo.campaign();
    solo.receive(2, {
      type: 'promise',
      ballot,
      chosenUpTo: 0,
      accepted: [
        report(1, b(0, 1, 3), write(1)),
        report(2, b(0, 1, 3), end(next(FIRST, [], [3]))),
        report(3, b(0, 1, 2), write(9)),
      ],
    });
    expect(solo.take('accept').flatMap(({ to, message }) => (to === 2 ? message.commands : []))).toEqual([
      write(1),
      end(next(FIRST, [], [3])),
    ]);
    solo.sync();
    solo.receive(2, { type: 'accepted', ballot, slots: [[1, 2]] });
    expect([solo.state.membership.epoch, solo.state.role.kind]).toEqual([1, 'candidate']);
  });

  it('ignores values that an earlier epoch left after its stop-sign', () => {
    const solo = new Solo();
    const ballot = solo.campaign();
    // Another node becomes leader, ends the epoch, and disappears.
    solo.receive(2, { type: 'accept', ballot: b(0, 9, 2), slot: 1, commands: [end(next(FIRST, [], [2]))], commit: 0 });
    solo.sync();
    solo.receive(2, { type: 'heartbeat', ballot: b(0, 9, 2), nonce: 1, commit: 1, sentAt: 0, leaseMs: 0 });
    expect(solo.state.membership.epoch).toBe(1);
    expect(compareBallots(ballot, b(0, 9, 2))).toBeLessThan(0);
    solo.sync();
    const later = solo.campaign();
    expect(epochOf(later)).toBe(1);
    solo.receive(3, {
      type: 'promise',
      ballot: later,
      chosenUpTo: 1,
      accepted: [report(2, b(0, 8, 3), write(7)), report(3, b(1, 1, 3), write(8))],
    });
    expect(solo.take('accept')[0]?.message.commands).toEqual([{ kind: 'noop' }, write(8), { kind: 'noop' }]);
  });

  it('ignores promises from non-members, except with removed-node-votes', () => {
    for (const bugs of [[], ['removed-node-votes']]) {
      const solo = new Solo({ bugs: new Set(bugs) }, inSecondEpoch(next(FIRST, [4, 5], [3])));
      solo.wait(5);
      solo.sync();
      solo.wait(401);
      const asked = solo.take('pre-vote').at(-1);
      for (const peer of [2, 4])
        solo.receive(peer, {
          type: 'pre-vote-reply',
          attempt: asked?.message.attempt ?? 0,
          granted: true,
          promised: b(1, 1, 4),
        });
      solo.sync();
      const [prepare] = solo.take('prepare');
      const ballot = prepare?.message.ballot as Ballot;
      for (const node of [2, 3]) solo.receive(node, { type: 'promise', ballot, chosenUpTo: 1, accepted: [] });
      expect(solo.state.role.kind).toBe(bugs.length > 0 ? 'leader' : 'candidate');
    }
  });

  it('stops campaigning if its epoch has ended without it', () => {
    const solo = new Solo();
    const ballot = solo.campaign();
    solo.receive(2, { type: 'promise', ballot, chosenUpTo: 1, accepted: [] });
    const [question] = solo.take('fetch');
    expect(question?.to).toBe(2);
    solo.receive(2, {
      type: 'learn',
      from: 1,
      values: [{ ballot: b(0, 1, 3), command: end(next(FIRST, [4], [])) }],
      chosenUpTo: 1,
    });
    expect([solo.state.role.kind, solo.state.membership.epoch]).toEqual(['follower', 1]);
    solo.sync();
    const again = solo.campaign();
    expect(epochOf(again)).toBe(1);
  });
});

describe('a node in an earlier epoch', () => {
  const second = next(FIRST, [4], []);

  // Found by simulation (seed 42: a new node, 20% loss on the links, and two earlier membership changes).
  it('retries its fetch from a later-epoch node that is not in its configuration', () => {
    const solo = new Solo();
    const beat = (): void =>
      solo.receive(9, {
        type: 'heartbeat',
        ballot: b(2, 1, 9),
        nonce: 1,
        commit: 5,
        sentAt: 0,
        leaseMs: 0,
        members: [{ id: 9, at: 'place-9' }],
      });
    beat();
    expect(solo.take('fetch').map(({ to }) => to)).toEqual([9]);
    // The reply is lost. The fetch is retried on a timer, before the next heartbeat arrives.
    for (let turn = 0; turn < 12; turn++) {
      solo.wait(45);
      beat();
    }
    const asked = solo.take('fetch').map(({ to }) => to);
    expect(asked.length).toBeGreaterThan(0);
    expect(asked.filter((to) => to !== 9)).toEqual([]);
  });

  it.each([
    ['a prepare', { type: 'prepare', ballot: b(1, 1, 2), from: 2 }],
    ['an accept', { type: 'accept', ballot: b(1, 1, 2), slot: 2, commands: [write(1)], commit: 1 }],
    ['a heartbeat', { type: 'heartbeat', ballot: b(1, 1, 2), nonce: 1, commit: 1, sentAt: 0, leaseMs: 100 }],
  ] as const)('answers %s from a later epoch only once the end of its own is durable', (_, message) => {
    const solo = new Solo();
    solo.receive(2, message);
    solo.sync();
    expect([
      solo.take('promise'),
      solo.take('accepted'),
      solo.take('heartbeat-ack'),
      solo.take('nack'),
      solo.state.promised.round,
    ]).toEqual([[], [], [], [], 0]);
    expect(solo.take('fetch').map(({ to, message: { from } }) => [to, from])).toEqual([[2, 1]]);
    solo.receive(2, {
      type: 'learn',
      from: 1,
      values: [
        { ballot: b(0, 1, 2), command: end(second) },
        { ballot: b(1, 1, 2), command: write(1) },
      ],
      chosenUpTo: 2,
    });
    expect([solo.state.membership.epoch, solo.state.applied]).toEqual([1, 2]);
    const kinds = solo.written.map((record) =>
      record.type === 'accepted'
        ? `accepted ${record.slot}`
        : record.type === 'chosen'
          ? `chosen ${record.upTo}`
          : record.type,
    );
    expect(kinds.indexOf('chosen 1')).toBeLessThan(kinds.indexOf('accepted 2'));
    expect(kinds).toContain('chosen 1');
    solo.receive(2, message);
    solo.sync();
    solo.sync();
    expect([...solo.take('promise'), ...solo.take('accepted'), ...solo.take('heartbeat-ack')].length).toBe(1);
    // Whichever prefix of the log survives a restart, the node holds no promise for an epoch it has not entered.
    for (let count = 0; count <= solo.written.length; count++) {
      const { promised, membership } = new Solo({}, solo.written.slice(0, count)).state;
      expect(epochOf(promised)).toBeLessThanOrEqual(membership.epoch);
    }
  });

  it("receives new members' addresses with each heartbeat until it replies in that ballot", () => {
    const solo = new Solo();
    const members = [{ id: 4, at: 'place-4' }];
    solo.receive(4, { type: 'heartbeat', ballot: b(1, 1, 4), nonce: 1, commit: 1, sentAt: 0, leaseMs: 0, members });
    expect(solo.reached).toEqual(members);
    expect(solo.take('fetch').map(({ to }) => to)).toEqual([4]);
    const leader = new Solo({}, inSecondEpoch(next(FIRST, [4], [3])));
    leader.wait(1);
    leader.sync();
    const ballot = leader.lead();
    leader.take('heartbeat');
    leader.wait(20);
    const introductions = (): readonly unknown[] =>
      leader.take('heartbeat').map(({ to, message }) => [to, message.members]);
    expect(introductions()).toEqual([
      [2, members],
      [4, members],
    ]);
    leader.receive(4, { type: 'heartbeat-ack', ballot, nonce: 1, sentAt: 0, leaseMs: 0 });
    leader.wait(20);
    expect(introductions()).toEqual([
      [2, members],
      [4, undefined],
    ]);
  });

  it('learns of the later epoch from a pre-vote reply or a nack', () => {
    const solo = new Solo({}, inSecondEpoch(second));
    solo.wait(2000);
    solo.sent.length = 0;
    solo.receive(3, { type: 'pre-vote', attempt: 5 });
    expect(solo.take('pre-vote-reply').map(({ message }) => message)).toMatchObject([{ granted: false, ahead: 1 }]);
    const outdated = new Solo();
    outdated.wait(401);
    const [asked] = outdated.take('pre-vote');
    outdated.receive(2, {
      type: 'pre-vote-reply',
      attempt: asked?.message.attempt ?? 0,
      granted: false,
      promised: b(1, 3, 2),
      ahead: 1,
    });
    expect(outdated.take('fetch').map(({ to }) => to)).toEqual([2]);
    expect(outdated.state.highestRound).toBe(0);
    const candidate = new Solo();
    const ballot = candidate.campaign();
    candidate.receive(2, { type: 'nack', ballot, promised: b(1, 3, 2) });
    expect(candidate.take('fetch').map(({ to }) => to)).toEqual([2]);
  });

  it('releases the lease it granted when the epoch ends', () => {
    const solo = new Solo();
    solo.receive(2, { type: 'accept', ballot: b(0, 1, 2), slot: 1, commands: [end(second)], commit: 0 });
    solo.sync();
    solo.receive(2, { type: 'heartbeat', ballot: b(0, 1, 2), nonce: 1, commit: 0, sentAt: 0, leaseMs: 5000 });
    solo.sync();
    solo.sent.length = 0;
    solo.receive(3, { type: 'prepare', ballot: b(0, 2, 3), from: 1 });
    expect(solo.take('nack').map(({ message }) => (message.leaseMs ?? 0) > 0)).toEqual([true]);
    solo.receive(2, { type: 'heartbeat', ballot: b(0, 1, 2), nonce: 2, commit: 1, sentAt: 0, leaseMs: 0 });
    solo.receive(3, { type: 'prepare', ballot: b(1, 1, 3), from: 2 });
    solo.sync();
    expect(solo.take('promise').map(({ message }) => message.ballot)).toEqual([b(1, 1, 3)]);
  });

  it('polls the new members for reads that were waiting for the stop-sign', () => {
    const solo = new Solo();
    const asked = solo.request({ kind: 'operation', op: { f: 'read', key: 'x' }, via: 'quorum' });
    const [poll] = solo.take('quorum-read');
    solo.receive(2, {
      type: 'quorum-read-reply',
      id: poll?.message.id ?? 0,
      epoch: poll?.message.epoch ?? '',
      last: 1,
    });
    solo.receive(2, { type: 'accept', ballot: b(0, 1, 2), slot: 1, commands: [end(second)], commit: 0 });
    solo.sync();
    solo.receive(2, { type: 'heartbeat', ballot: b(0, 1, 2), nonce: 1, commit: 1, sentAt: 0, leaseMs: 0 });
    expect([solo.state.membership.epoch, solo.replies.has(asked)]).toEqual([1, false]);
    // A write of the new epoch may have been acknowledged by nodes that were not asked.
    solo.receive(2, { type: 'heartbeat', ballot: b(1, 1, 2), nonce: 1, commit: 1, sentAt: 0, leaseMs: 0 });
    solo.wait(5);
    expect(solo.take('quorum-read').map(({ to }) => to)).toEqual([2, 3, 4]);
  });
});

describe('a non-member', () => {
  it('learns and reports its progress, but campaigns only once it is a member', () => {
    const solo = new Solo({ self: 4 });
    solo.wait(3000);
    expect(solo.take('pre-vote')).toEqual([]);
    expect(solo.replies.get(solo.request({ kind: 'open-session' }))).toMatchObject({
      ok: false,
      code: 'not-member',
      definite: true,
    });
    solo.receive(2, { type: 'heartbeat', ballot: b(0, 1, 2), nonce: 1, commit: 2, sentAt: 0, leaseMs: 0 });
    solo.sync();
    expect(solo.take('heartbeat-ack').map(({ message }) => message.upTo)).toEqual([0]);
    solo.receive(2, {
      type: 'learn',
      from: 1,
      values: [
        { ballot: b(0, 1, 2), command: write(1) },
        { ballot: b(0, 1, 2), command: end(next(FIRST, [4], [1])) },
      ],
      chosenUpTo: 2,
    });
    expect(solo.reached).toContainEqual({ id: 4, at: 'place-4' });
    solo.sync();
    expect(epochOf(solo.campaign())).toBe(1);
  });
});
