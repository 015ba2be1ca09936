import { describe, expect, it } from 'vitest';
import { createReplica, type Message, type NodeId, type Request } from './index.js';
import { b, read, Solo, soloConfig, write } from './testing/solo.js';

/** Solo's lease duration. With clock error e, a leader relies on L(1 - e)/(1 + e) - 1. */
const LEASE_MS = 150;
const RELIED_MS = (LEASE_MS * 0.98) / 1.02 - 1;

/** A replica that has just granted node 2 a lease. */
function granter(changes: Parameters<typeof soloConfig>[0] = {}): Solo {
  const solo = new Solo(changes);
  solo.receive(2, beat(b(1, 2)));
  solo.sync();
  solo.sync();
  solo.receive(2, beat(b(1, 2), { nonce: 2 }));
  solo.sent.length = 0;
  return solo;
}

function beat(
  ballot: { readonly round: number; readonly node: NodeId },
  changes: { readonly nonce?: number; readonly sentAt?: number; readonly leaseMs?: number } = {},
): Message {
  return { type: 'heartbeat', ballot, nonce: 1, commit: 0, sentAt: 0, leaseMs: LEASE_MS, ...changes };
}

describe('an acceptor that has granted a lease', () => {
  it('withholds promises from other nodes until it expires, and reports the time left', () => {
    const solo = granter();
    solo.wait(100);
    solo.receive(3, { type: 'prepare', ballot: b(5, 3), from: 1 });
    expect(solo.take('nack')).toEqual([
      { to: 3, message: { type: 'nack', ballot: b(5, 3), promised: b(1, 2), leaseMs: 50 } },
    ]);
    expect(solo.state.promised).toEqual(b(1, 2));
    solo.wait(50);
    solo.receive(3, { type: 'prepare', ballot: b(5, 3), from: 1 });
    expect(solo.state.promised).toEqual(b(5, 3));
  });

  it('still promises to the leaseholder', () => {
    const solo = granter();
    solo.receive(2, { type: 'prepare', ballot: b(2, 2), from: 1 });
    expect(solo.state.promised).toEqual(b(2, 2));
  });

  it('neither campaigns nor grants a pre-vote, even after a long silence', () => {
    const solo = granter({ electionTimeoutMs: 50, nodes: [1, 2, 3], leaseMs: 400 });
    solo.receive(2, beat(b(1, 2), { nonce: 3, leaseMs: 400 }));
    solo.sync();
    solo.wait(120);
    solo.take('pre-vote');
    solo.receive(3, { type: 'pre-vote', attempt: 1 });
    expect(solo.take('pre-vote-reply')[0]?.message.granted).toBe(false);
    solo.receive(3, {
      type: 'pre-vote-reply',
      attempt: (solo.state.role as { attempt?: number }).attempt ?? -1,
      granted: true,
      promised: b(0, 0),
    });
    expect(solo.state.role.kind).toBe('pre-candidate');
    expect(solo.state.promised).toEqual(b(1, 2));
    solo.wait(290);
    solo.receive(3, { type: 'pre-vote', attempt: 2 });
    expect(solo.take('pre-vote-reply')[0]?.message.granted).toBe(true);
  });

  it('persists each new maximum lease duration before acknowledging it', () => {
    const solo = new Solo();
    solo.receive(2, beat(b(1, 2)));
    solo.sync();
    expect(solo.take('heartbeat-ack')).toEqual([]);
    solo.sync();
    expect(solo.take('heartbeat-ack')).toHaveLength(1);
    for (const [nonce, leaseMs] of [
      [2, 150],
      [3, 100],
      [4, 151],
    ] as const)
      solo.receive(2, beat(b(1, 2), { nonce, leaseMs }));
    expect(solo.take('heartbeat-ack').map(({ message }) => message.nonce)).toEqual([2, 3]);
    expect(solo.written.filter(({ type }) => type === 'lease')).toEqual([
      { type: 'lease', longestMs: 150 },
      { type: 'lease', longestMs: 151 },
    ]);
  });

  it.each([false, true])('withholds all promises for the longest lease after a restart (with the bug: %s)', (bug) => {
    const records = [
      { type: 'promised', ballot: b(1, 2) },
      { type: 'lease', longestMs: 300 },
      { type: 'lease', longestMs: 200 },
    ] as const;
    const solo = new Solo(bug ? { bugs: new Set(['lease-forgotten-on-restart']) } : {}, records);
    const asked = (): boolean => {
      solo.receive(3, { type: 'prepare', ballot: b(solo.now + 5, 3), from: 1 });
      return solo.state.promised.round === solo.now + 5;
    };
    expect(asked()).toBe(bug);
    solo.wait(299);
    expect(asked()).toBe(bug);
    solo.wait(2);
    expect(asked()).toBe(true);
  });

  it('does not renew it for a leader with a lower ballot', () => {
    const solo = granter();
    solo.receive(3, { type: 'accept', ballot: b(4, 3), slot: 1, commands: [{ kind: 'noop' }], commit: 0 });
    solo.receive(2, beat(b(1, 2), { nonce: 9 }));
    expect(solo.take('heartbeat-ack')).toEqual([]);
    expect(solo.take('nack')).toHaveLength(1);
  });
});

describe('a leader', () => {
  /** A leader whose latest heartbeat is acknowledged by the given nodes after a delay. */
  function leader(
    ackAfterMs: number,
    from: readonly NodeId[] = [2],
    changes: Parameters<typeof soloConfig>[0] = {},
  ): { readonly solo: Solo; readonly sentAt: number } {
    const solo = new Solo(changes);
    const ballot = solo.campaign();
    const others = solo.state.peers;
    for (const node of others) solo.receive(node, { type: 'promise', ballot, chosenUpTo: 0, accepted: [] });
    for (const node of others) solo.receive(node, { type: 'accepted', ballot, slots: [[1, 1]] });
    solo.sync();
    solo.take('heartbeat');
    solo.wait(20);
    const { nonce, sentAt } = solo.take('heartbeat').at(-1)?.message ?? { nonce: 0, sentAt: 0 };
    solo.wait(ackAfterMs);
    for (const node of from) solo.receive(node, { type: 'heartbeat-ack', ballot, nonce, sentAt, leaseMs: LEASE_MS });
    solo.sent.length = 0;
    return { solo, sentAt };
  }

  /** How long after sending the heartbeat the leader still serves reads immediately. */
  function answersFor({ solo, sentAt }: ReturnType<typeof leader>): number {
    for (;;) {
      const id = solo.request(read('lease'));
      if (!solo.replies.has(id)) return solo.now - sentAt;
      solo.now += 1;
      if (solo.now - sentAt > 2000) return Infinity;
    }
  }

  it('serves local reads for less than the granted time, counted from sending the heartbeat', () => {
    for (const delay of [0, 30, 100]) expect(answersFor(leader(delay))).toBe(Math.ceil(RELIED_MS));
    const { solo } = leader(0);
    expect(solo.request(read('lease'))).toBeDefined();
    expect(solo.sent).toEqual([]);
    expect(solo.state.counters).toMatchObject({ leaseReads: 1, leaseMissed: 0 });
  });

  it('confirms reads with a quorum once its lease has expired', () => {
    const { solo } = leader(0);
    solo.now += LEASE_MS;
    const id = solo.request(read('lease'));
    expect(solo.replies.has(id)).toBe(false);
    const { nonce, ballot, sentAt } = solo.take('heartbeat').at(-1)?.message ?? {
      nonce: 0,
      ballot: b(0, 0),
      sentAt: 0,
    };
    solo.receive(3, { type: 'heartbeat-ack', ballot, nonce, sentAt, leaseMs: LEASE_MS });
    expect(solo.replies.get(id)).toMatchObject({ ok: true, value: null });
  });

  it.each([
    [5, 3, 3, 2],
    [5, 4, 2, 1],
    [5, 2, 4, 3],
    [4, 3, 2, 1],
    [3, 3, 1, 0],
  ])('of %i nodes with Q1 = %i, Q2 = %i needs the grants of %i others', (n, q1, q2, needed) => {
    const nodes = Array.from({ length: n }, (_, i) => i + 1);
    const holds = (granted: number): boolean =>
      answersFor(leader(0, nodes.slice(1, 1 + granted), { nodes, q1, q2 })) > 0;
    for (let granted = 0; granted < n; granted++) expect(holds(granted)).toBe(granted >= needed);
  });

  it('has no lease before its barrier is chosen, or if acknowledgments grant none', () => {
    const solo = new Solo();
    const ballot = solo.campaign();
    solo.receive(2, { type: 'promise', ballot, chosenUpTo: 0, accepted: [] });
    const { nonce, sentAt } = solo.take('heartbeat').at(-1)?.message ?? { nonce: 0, sentAt: 0 };
    solo.receive(2, { type: 'heartbeat-ack', ballot, nonce, sentAt, leaseMs: LEASE_MS });
    const early = solo.request(read('lease'));
    expect(solo.replies.has(early)).toBe(false);
    const { solo: other } = leader(0, []);
    other.receive(2, { type: 'heartbeat-ack', ballot, nonce: 1, sentAt: other.now, leaseMs: 0 });
    expect(other.replies.has(other.request(read('lease')))).toBe(false);
  });

  it('withholds promises while it relies on its lease, and has no lease after a restart', () => {
    const { solo } = leader(0);
    solo.receive(3, { type: 'prepare', ballot: b(9, 3), from: 1 });
    expect(solo.take('nack')[0]?.message.leaseMs).toBeGreaterThan(0);
    expect(solo.state.role.kind).toBe('leader');
    expect(createReplica(soloConfig(), { records: solo.written }, solo.now).role.kind).toBe('follower');
  });

  it("uses its lease for a follower's read, which waits until the index is applied", () => {
    const { solo } = leader(0);
    solo.receive(2, { type: 'read-index', id: 4, epoch: 'e', lease: true });
    expect(solo.take('read-index-reply')).toMatchObject([{ to: 2, message: { id: 4, index: 1 } }]);
    expect(solo.take('heartbeat')).toEqual([]);
    solo.receive(2, { type: 'read-index', id: 5, epoch: 'e', lease: false });
    expect(solo.take('read-index-reply')).toEqual([]);
    expect(solo.take('heartbeat')).toHaveLength(2);
  });

  it.each([
    ['lease-from-ack-time', 100, 100 + RELIED_MS],
    ['lease-no-drift-margin', 0, LEASE_MS],
  ] as const)('with the bug %s relies on it for too long', (bug, delay, ms) => {
    expect(answersFor(leader(delay, [2], { bugs: new Set([bug]) }))).toBe(Math.ceil(ms));
  });

  it("keeps campaigning until another node's lease expires", () => {
    const solo = new Solo();
    const ballot = solo.campaign();
    solo.receive(2, { type: 'nack', ballot, promised: b(0, 0), leaseMs: 70 });
    expect(solo.state.role.kind).toBe('candidate');
    solo.wait(45);
    expect(solo.take('prepare').map(({ to }) => to)).toContain(2);
  });
});

describe('leadership transfer', () => {
  const handOver: Request = { kind: 'transfer', to: 3 };

  function leading(): { readonly solo: Solo; readonly ballot: ReturnType<typeof b> } {
    const solo = new Solo();
    const ballot = solo.lead();
    solo.wait(20);
    const { nonce, sentAt } = solo.take('heartbeat').at(-1)?.message ?? { nonce: 0, sentAt: 0 };
    solo.receive(2, { type: 'heartbeat-ack', ballot, nonce, sentAt, leaseMs: LEASE_MS });
    solo.sent.length = 0;
    return { solo, ballot };
  }

  it('drains proposals in flight, makes no new ones, and gives up the lease immediately', () => {
    const { solo, ballot } = leading();
    solo.request(write('under way'));
    const id = solo.request(handOver);
    solo.request(write('too late'));
    expect(solo.take('hand-over')).toEqual([]);
    expect(solo.replies.has(solo.request(read('lease')))).toBe(false);
    solo.sync();
    solo.receive(2, { type: 'accepted', ballot, slots: [[2, 2]] });
    expect(solo.take('hand-over').map(({ to, message }) => [to, message.to])).toEqual([
      [2, 3],
      [3, 3],
    ]);
    expect(
      solo
        .take('accept')
        .flatMap(({ message }) => message.commands)
        .map((command) => JSON.stringify(command))
        .join(),
    ).not.toContain('too late');
    solo.receive(3, { type: 'prepare', ballot: b(9, 3), from: 1 });
    expect(solo.replies.get(id)).toMatchObject({ ok: true, value: 3 });
    expect(solo.state.promised).toEqual(b(9, 3));
  });

  it('resumes leading if no node takes over, using only newly granted leases', () => {
    const { solo, ballot } = leading();
    const id = solo.request(handOver);
    solo.wait(20);
    const before = solo.take('heartbeat').at(-1)?.message;
    expect(before?.leaseMs).toBe(0);
    for (let waited = 0; waited < 200; waited += 20) {
      solo.wait(20);
      const beats = solo.take('heartbeat').at(-1)?.message;
      if (beats !== undefined)
        solo.receive(2, {
          type: 'heartbeat-ack',
          ballot,
          nonce: beats.nonce,
          sentAt: beats.sentAt,
          leaseMs: beats.leaseMs,
        });
    }
    expect(solo.replies.get(id)).toMatchObject({ ok: false, code: 'unavailable', definite: true });
    solo.receive(2, { type: 'heartbeat-ack', ballot, nonce: 1, sentAt: 20, leaseMs: LEASE_MS });
    expect(solo.replies.has(solo.request(read('lease')))).toBe(true);
    const { solo: other, ballot: same } = leading();
    other.request(handOver);
    other.wait(205);
    other.receive(3, { type: 'heartbeat-ack', ballot: same, nonce: 1, sentAt: other.now - 100, leaseMs: LEASE_MS });
    expect(other.replies.has(other.request(read('lease')))).toBe(false);
  });

  it("releases the acceptors' grants, except for later ones", () => {
    const solo = granter();
    solo.receive(2, beat(b(1, 2), { nonce: 3, sentAt: 70 }));
    solo.receive(2, { type: 'hand-over', ballot: b(1, 2), to: 3, sentAt: 60 });
    solo.receive(3, { type: 'prepare', ballot: b(5, 3), from: 1 });
    expect(solo.state.promised).toEqual(b(1, 2));
    solo.receive(2, { type: 'hand-over', ballot: b(1, 2), to: 3, sentAt: 80 });
    solo.receive(3, { type: 'prepare', ballot: b(5, 3), from: 1 });
    expect(solo.state.promised).toEqual(b(5, 3));
  });

  it('makes the target campaign immediately', () => {
    const solo = granter();
    solo.receive(2, { type: 'hand-over', ballot: b(1, 2), to: 1, sentAt: 80 });
    solo.sync();
    expect(solo.take('prepare').map(({ message }) => message.ballot)).toEqual([b(2, 1), b(2, 1)]);
  });

  it('is rejected with a reason if it is not possible', () => {
    const { solo } = leading();
    expect(solo.replies.get(solo.request({ kind: 'transfer', to: 7 }))).toMatchObject({
      ok: false,
      code: 'bad-request',
    });
    expect(solo.replies.get(solo.request({ kind: 'transfer', to: 1 }))).toMatchObject({ ok: true, value: 1 });
    expect(granter().state.role.kind).toBe('follower');
    const follower = granter();
    expect(follower.replies.get(follower.request(handOver))).toMatchObject({
      ok: false,
      code: 'not-leader',
      leader: 2,
    });
    solo.request(handOver);
    expect(solo.replies.get(solo.request(handOver))).toMatchObject({ ok: false, code: 'overloaded' });
  });
});
