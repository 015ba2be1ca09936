import { describe, expect, it } from 'vitest';
import type { Slot } from './index.js';
import { applyCommand, createMachine, machineText } from './machine.js';
import type { SnapshotPart } from './messages.js';
import { checksum, digestOf, takeParts, type Snapshot } from './snapshot.js';
import { add, feed, heartbeat, list, upTo } from './testing/snapshot-fixtures.js';
import { b, noop, Solo } from './testing/solo.js';

/** A snapshot of a list with the given number of elements. */
function listOf(slot: Slot, elements = slot): Snapshot {
  const machine = createMachine();
  for (let i = 1; i <= elements; i++) applyCommand(machine, i, add('x', i));
  const parts = [...takeParts(machine, slot)];
  return { slot, parts, digest: digestOf(slot, parts.map(checksum)) };
}

function partsOf({ slot, parts, digest }: Snapshot): SnapshotPart[] {
  return parts.map((data, part) => ({
    type: 'snapshot-part',
    digest,
    slot,
    part,
    of: parts.length,
    data,
    sum: checksum(data),
  }));
}

/** A follower of node 2 that has applied `slots` appends to x. */
function follower(slots: number, changes: ConstructorParameters<typeof Solo>[0] = {}): Solo {
  const solo = new Solo(changes);
  feed(solo, 1, slots);
  return solo;
}

/** Takes two snapshots, so that the log is compacted up to the first. */
function compacted(changes: ConstructorParameters<typeof Solo>[0] = {}): Solo {
  const solo = follower(0, { snapshotEvery: 10, ...changes });
  for (const last of [10, 20]) {
    feed(solo, last - 9, last);
    solo.wait(5);
    solo.saved();
  }
  solo.sent.length = 0;
  return solo;
}

describe('a node whose slots are compacted', () => {
  it('answers a fetch with batches of snapshot parts, or from the log if the lag is small', () => {
    const solo = compacted();
    expect(solo.state.log.first).toBe(11);
    solo.receive(3, { type: 'fetch', from: 11 });
    expect(solo.take('learn').map(({ message }) => [message.from, message.values.length])).toEqual([[11, 10]]);
    solo.receive(3, { type: 'fetch', from: 10 });
    const parts = solo.take('snapshot-part');
    expect(parts.map(({ to, message }) => [to, message.slot, message.part, message.of])).toEqual([
      [3, 20, 0, 2],
      [3, 20, 1, 2],
    ]);
    solo.receive(3, { type: 'fetch-snapshot', digest: parts[0]?.message.digest ?? '', part: 1, from: 1 });
    expect(solo.take('snapshot-part').map(({ message }) => message.part)).toEqual([1]);
  });

  it('keeps serving a snapshot in transfer for a while after taking a newer one', () => {
    const solo = compacted();
    const { digest = '' } = solo.state.snapshot ?? {};
    feed(solo, 21, 30);
    solo.wait(5);
    solo.saved();
    const asked = (): readonly Slot[] => {
      solo.sent.length = 0;
      solo.receive(3, { type: 'fetch-snapshot', digest, part: 1, from: 1 });
      return solo.take('snapshot-part').map(({ message }) => message.slot);
    };
    expect(asked()).toEqual([20]);
    solo.wait(900);
    expect(asked()).toEqual([20]);
    solo.wait(1001);
    expect(asked()).toEqual([30, 30]);
  });

  it('keeps a snapshot for its reader through any number of newer ones', () => {
    const solo = compacted();
    const { digest = '' } = solo.state.snapshot ?? {};
    for (let slot = 21; slot <= 60; slot += 10) {
      feed(solo, slot, slot + 9);
      solo.wait(5);
      solo.saved();
      solo.sent.length = 0;
      solo.receive(3, { type: 'fetch-snapshot', digest, part: 1, from: 1 });
      expect(solo.take('snapshot-part').map(({ message }) => message.slot)).toEqual([20]);
    }
    expect(solo.state.lent.map(({ snapshot }) => snapshot.slot)).toEqual([50, 20]);
  });

  it('answers from the log when asked for a snapshot that it does not have', () => {
    const solo = compacted();
    solo.receive(3, { type: 'fetch-snapshot', digest: 'of another node', part: 3, from: 15 });
    expect(solo.take('learn').map(({ message }) => [message.from, message.values.length])).toEqual([[15, 6]]);
  });

  it('reports its chosen prefix in a promise, so compacted slots do not look empty', () => {
    const promised = (solo: Solo) => {
      solo.receive(3, { type: 'prepare', ballot: b(9, 3), from: 1 });
      solo.sync();
      return solo.take('promise')[0]?.message;
    };
    expect(promised(compacted())).toEqual({ type: 'promise', ballot: b(9, 3), chosenUpTo: 20, accepted: [] });
    const bug = promised(compacted({ bugs: new Set(['promise-omits-compacted']) }));
    expect([bug?.chosenUpTo, bug?.accepted.map(({ slot }) => slot)]).toEqual([
      0,
      [11, 12, 13, 14, 15, 16, 17, 18, 19, 20],
    ]);
    // With the bug, a lagging candidate fills chosen slots with no-ops.
    const candidate = new Solo();
    const ballot = candidate.campaign();
    candidate.receive(2, { type: 'promise', ballot, chosenUpTo: bug?.chosenUpTo ?? 0, accepted: bug?.accepted ?? [] });
    expect(candidate.take('accept')[0]?.message.commands.slice(0, 10)).toEqual(Array(10).fill(noop));
  });

  it('acknowledges a proposal for a compacted slot once the implied promise is durable', () => {
    const solo = compacted();
    solo.receive(3, {
      type: 'accept',
      ballot: b(5, 3),
      slot: 9,
      commands: [add('x', 9), add('x', 10), add('x', 11)],
      commit: 8,
    });
    expect(solo.take('accepted')).toEqual([]);
    solo.sync();
    expect(solo.take('accepted').map(({ message }) => message.slots)).toEqual([[[9, 11]]]);
    expect([solo.state.promised, solo.state.log.first]).toEqual([b(5, 3), 11]);
    const only = compacted();
    only.receive(3, { type: 'accept', ballot: b(6, 3), slot: 9, commands: [add('x', 9)], commit: 8 });
    only.sync();
    expect(only.written.at(-1)).toEqual({ type: 'promised', ballot: b(6, 3) });
  });
});

describe('a node that lags behind a snapshot', () => {
  /** A follower with three slots, which has asked node 2 for more. */
  function lagging(changes: ConstructorParameters<typeof Solo>[0] = {}): Solo {
    const solo = follower(3, changes);
    solo.receive(2, heartbeat(30));
    expect(solo.take('fetch').map(({ to, message }) => [to, message.from])).toEqual([[2, 4]]);
    return solo;
  }

  it('installs it whole once it is durable, and keeps only its promise and later accepted values', () => {
    const solo = lagging();
    solo.receive(3, { type: 'accept', ballot: b(2, 3), slot: 7, commands: [add('x', 'lost')], commit: 0 });
    solo.receive(3, { type: 'accept', ballot: b(2, 3), slot: 22, commands: [add('x', 22)], commit: 0 });
    solo.sync();
    const [first, second] = partsOf(listOf(20));
    if (first === undefined || second === undefined) throw new Error('two parts');
    solo.receive(2, first);
    solo.receive(2, second);
    expect([solo.state.applied, list(solo)]).toEqual([3, upTo(3)]);
    solo.wait(5);
    expect([solo.state.applied, solo.emitted?.slot]).toEqual([3, 20]);
    const [at = 0] = solo.checkpoints;
    expect(solo.written.slice(at)).toEqual([
      { type: 'promised', ballot: b(2, 3) },
      { type: 'accepted', slot: 22, ballot: b(2, 3), command: add('x', 22) },
    ]);
    solo.saved();
    expect([solo.state.applied, list(solo), solo.state.promised, solo.state.log.first, solo.state.log.last]).toEqual([
      20,
      upTo(20),
      b(2, 3),
      21,
      22,
    ]);
    expect(solo.state.log.get(22)?.command).toEqual(add('x', 22));
    expect(solo.state.counters.snapshotsInstalled).toBe(1);
  });

  it('refetches lost or corrupted parts, and accepts each part once', () => {
    const machine = createMachine();
    for (let i = 1; i <= 40; i++)
      applyCommand(machine, i, { kind: 'operation', op: { f: 'write', key: `k${i}`, value: 'x'.repeat(70_000) } });
    const parts = [...takeParts(machine, 40)];
    const messages = partsOf({ slot: 40, parts, digest: digestOf(40, parts.map(checksum)) });
    const solo = lagging();
    const send = (i: number): void => solo.receive(2, messages[i] as SnapshotPart);
    for (const i of [0, 1, 1, 3, 2, 0]) send(i);
    expect(solo.state.receiving?.parts.length).toBe(3);
    solo.receive(2, { ...(messages[3] as SnapshotPart), data: (messages[3]?.data ?? '').replace('x', 'y') });
    expect([solo.state.receiving?.parts.length, solo.state.counters.snapshotPartsBad]).toEqual([3, 1]);
    solo.take('fetch');
    solo.wait(50);
    solo.receive(2, heartbeat(40));
    expect(solo.take('fetch-snapshot').map(({ message }) => message.part)).toEqual([3]);
    for (const i of [3, 4, 5, 6]) send(i);
    expect(solo.take('fetch-snapshot')).toEqual([]);
    // The eighth part was the last one requested.
    send(7);
    expect(solo.take('fetch-snapshot').map(({ message }) => message.part)).toEqual([8]);
    for (let i = 8; i < messages.length; i++) send(i);
    for (let n = 0; n < 40 && solo.emitted === undefined; n++) solo.wait(5);
    solo.saved();
    expect(machineText(solo.state.machine)).toBe(machineText(machine));
  });

  it('resumes the transfer from another node that has the same snapshot', () => {
    const [first, second] = partsOf(listOf(20));
    if (first === undefined || second === undefined) throw new Error('two parts');
    const solo = lagging();
    solo.receive(2, first);
    solo.receive(3, heartbeat(30, b(3, 3)));
    solo.wait(50);
    expect(solo.take('fetch-snapshot').map(({ to, message }) => [to, message.part, message.from])).toEqual([[3, 1, 4]]);
    solo.receive(3, second);
    solo.wait(5);
    solo.saved();
    expect([solo.state.applied, list(solo)]).toEqual([20, upTo(20)]);
  });

  it('ignores a snapshot that is outdated or was not requested', () => {
    const late = (changes: ConstructorParameters<typeof Solo>[0] = {}): Solo => {
      const solo = lagging(changes);
      const [first, second] = partsOf(listOf(10));
      if (first === undefined || second === undefined) throw new Error('two parts');
      solo.receive(2, first);
      // Meanwhile it has learned more.
      solo.receive(2, {
        type: 'learn',
        from: 4,
        values: Array.from({ length: 9 }, (_, i) => ({ ballot: b(1, 2), command: add('x', 4 + i) })),
        chosenUpTo: 12,
      });
      solo.receive(2, second);
      solo.wait(10);
      return solo;
    };
    const solo = late();
    expect([solo.state.applied, list(solo), solo.emitted, solo.state.receiving]).toEqual([
      12,
      upTo(12),
      undefined,
      undefined,
    ]);
    // With the bug, the state rolls back and slots 11 and 12 are not reapplied.
    const careless = late({ bugs: new Set(['install-older-snapshot']) });
    expect([careless.state.applied, list(careless)]).toEqual([12, upTo(10)]);
    const stranger = lagging();
    for (const part of partsOf(listOf(20))) stranger.receive(3, part);
    expect([stranger.state.receiving, stranger.state.received]).toEqual([undefined, undefined]);
  });

  it('discards a snapshot that became outdated while it was being saved', () => {
    const solo = lagging();
    for (const part of partsOf(listOf(10))) solo.receive(2, part);
    solo.wait(5);
    solo.receive(2, {
      type: 'learn',
      from: 4,
      values: Array.from({ length: 9 }, (_, i) => ({ ballot: b(1, 2), command: add('x', 4 + i) })),
      chosenUpTo: 12,
    });
    solo.saved();
    expect([solo.state.applied, list(solo), solo.state.snapshot?.slot]).toEqual([12, upTo(12), 10]);
  });

  it('completes phase 1 only after learning the reported chosen prefix, by snapshot if needed', () => {
    const solo = follower(3);
    const ballot = solo.campaign();
    solo.receive(3, {
      type: 'promise',
      ballot,
      chosenUpTo: 20,
      accepted: [{ slot: 21, ballot: b(1, 2), command: add('x', 21) }],
    });
    expect([solo.state.role.kind, solo.take('fetch').map(({ to }) => to)]).toEqual(['candidate', [3]]);
    for (const part of partsOf(listOf(20))) solo.receive(3, part);
    solo.wait(5);
    expect(solo.state.role.kind).toBe('candidate');
    solo.saved();
    expect(solo.state.role.kind).toBe('leader');
    expect(solo.take('accept').map(({ message }) => [message.slot, message.commands])).toContainEqual([
      21,
      [add('x', 21), noop],
    ]);
  });

  it('forgets nothing that it promised or acknowledged (the bug install-resets-acceptor does)', () => {
    const installed = (changes: ConstructorParameters<typeof Solo>[0] = {}): Solo => {
      const solo = lagging(changes);
      solo.receive(3, { type: 'prepare', ballot: b(5, 3), from: 4 });
      solo.sync();
      for (const part of partsOf(listOf(20))) solo.receive(2, part);
      solo.wait(5);
      solo.saved();
      solo.sent.length = 0;
      // The leader of a lower ballot, which the promise has deposed.
      solo.receive(2, { type: 'accept', ballot: b(4, 2), slot: 21, commands: [noop], commit: 20 });
      solo.sync();
      return solo;
    };
    const solo = installed();
    expect([solo.take('nack').length, solo.take('accepted').length]).toEqual([1, 0]);
    const careless = installed({ bugs: new Set(['install-resets-acceptor']) });
    expect([careless.take('nack').length, careless.take('accepted').length]).toEqual([0, 1]);
  });
});
