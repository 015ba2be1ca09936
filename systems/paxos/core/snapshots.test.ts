import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CowMap } from './cow-map.js';
import type { Command, Json, Operation, Slot, WalRecord } from './index.js';
import { applyCommand, createMachine, machineText, readKey, type Machine } from './machine.js';
import { checksum, digestOf, machineOf, takeParts } from './snapshot.js';
import { add, feed, heartbeat, list, upTo } from './testing/snapshot-fixtures.js';
import { b, Solo } from './testing/solo.js';

describe('a frozen map', () => {
  it('keeps its view unchanged while it continues to accept changes', () => {
    type Action = readonly ['set' | 'delete' | 'freeze' | 'thaw', number];
    const action: fc.Arbitrary<Action> = fc.tuple(fc.constantFrom('set', 'set', 'delete', 'freeze', 'thaw'), fc.nat(6));
    fc.assert(
      fc.property(fc.array(action, { maxLength: 60 }), (actions) => {
        const map = new CowMap<number, number>();
        const model = new Map<number, number>();
        let view:
          | { readonly seen: ReadonlyMap<number, number>; readonly then: ReadonlyMap<number, number> }
          | undefined;
        actions.forEach(([kind, key], i) => {
          if (kind === 'set') {
            map.set(key, i);
            model.set(key, i);
          } else if (kind === 'delete') {
            map.delete(key);
            model.delete(key);
          } else if (kind === 'freeze' && view === undefined) view = { seen: map.freeze(), then: new Map(model) };
          else if (kind === 'thaw') {
            map.thaw();
            view = undefined;
          }
          expect(new Map(map)).toEqual(model);
          expect([map.size, map.get(key)]).toEqual([model.size, model.get(key)]);
          if (view !== undefined) expect(new Map(view.seen)).toEqual(view.then);
        });
      }),
    );
    const map = new CowMap();
    map.freeze();
    expect(() => map.freeze()).toThrow(/already frozen/);
  });
});

describe('a snapshot', () => {
  const operation: fc.Arbitrary<Operation> = fc.oneof(
    fc.record({ f: fc.constant('append'), key: fc.constantFrom('a', 'b', 'c'), value: fc.integer() }),
    fc.record({
      f: fc.constant('write'),
      key: fc.constantFrom('a', 'b', '__proto__', ''),
      value: fc.jsonValue({ maxDepth: 2 }) as fc.Arbitrary<Json>,
    }),
    fc.record({ f: fc.constant('add'), key: fc.constantFrom('b', 'n'), value: fc.integer() }),
  );
  const command: fc.Arbitrary<Command> = fc.oneof(
    fc.constant({ kind: 'open-session', nonce: 'x' } as const),
    fc.record({
      kind: fc.constant('operation'),
      op: operation,
      session: fc.record({
        id: fc.integer({ min: 1, max: 6 }),
        seq: fc.integer({ min: 1, max: 5 }),
        firstUnacked: fc.integer({ min: 1, max: 5 }),
      }),
    }),
    fc.record({ kind: fc.constant('operation'), op: operation }),
  );
  const apply = (machine: Machine, commands: readonly Command[], from: Slot): void =>
    commands.forEach((each, i) => void applyCommand(machine, from + i, each));

  it('reflects only earlier commands, even if more are applied while it is taken', () => {
    fc.assert(
      fc.property(fc.array(command, { maxLength: 40 }), fc.array(command, { maxLength: 40 }), (before, after) => {
        const machine = createMachine();
        apply(machine, before, 1);
        const then = machineText(machine);
        const source = takeParts(machine, before.length + 1);
        const parts: string[] = [];
        after.forEach((each, i) => {
          applyCommand(machine, before.length + 1 + i, each);
          const next = source.next();
          if (next.done !== true) parts.push(next.value);
        });
        for (const part of source) parts.push(part);
        const read = machineOf({ slot: before.length + 1, parts }, 'first-reply');
        expect(machineText(read)).toBe(then);
        // Both machines behave the same from here on.
        apply(read, after, before.length + 1);
        expect(machineText(read)).toBe(machineText(machine));
      }),
    );
  });

  it('has parts of bounded size, and splits long lists', () => {
    const machine = createMachine();
    for (let i = 1; i <= 20_000; i++) applyCommand(machine, i, add('long', i));
    for (let i = 1; i <= 5000; i++)
      applyCommand(machine, 20_000 + i, {
        kind: 'operation',
        op: { f: 'write', key: `key ${i}`, value: 'x'.repeat(100) },
      });
    const parts = [...takeParts(machine, 25_000)];
    expect(parts.length).toBeGreaterThan(9);
    expect(Math.max(...parts.map((part) => part.length))).toBeLessThan(80_000);
    expect(machineText(machineOf({ slot: 25_000, parts }, 'first-reply'))).toBe(machineText(machine));
  });

  it('has parts of bounded size even if list elements are large', () => {
    const machine = createMachine();
    for (let i = 1; i <= 30; i++)
      applyCommand(machine, i, { kind: 'operation', op: { f: 'append', key: 'long', value: 'x'.repeat(40_000) } });
    const parts = [...takeParts(machine, 30)];
    expect(Math.max(...parts.map((part) => part.length))).toBeLessThan(2 * 80_000 + 1000);
    expect(machineText(machineOf({ slot: 30, parts }, 'first-reply'))).toBe(machineText(machine));
  });

  it('is rejected if it is malformed or incomplete', () => {
    const machine = createMachine();
    applyCommand(machine, 1, add('x', 1));
    const parts = [...takeParts(machine, 1)];
    expect(() => machineOf({ slot: 2, parts }, 'first-reply')).toThrow(/expected a snapshot of slot 2/);
    expect(() => machineOf({ slot: 1, parts: parts.slice(0, 1) }, 'first-reply')).toThrow(/incomplete: 0 of 1 keys/);
    expect(() => machineOf({ slot: 1, parts: [] }, 'first-reply')).toThrow(/incomplete/);
  });

  it('has a digest that depends on every part and on their order', () => {
    fc.assert(
      fc.property(fc.array(fc.string(), { minLength: 2, maxLength: 5 }), fc.nat(), fc.string(), (parts, at, other) => {
        const i = at % parts.length;
        fc.pre(parts[i] !== other);
        expect(digestOf(1, parts.with(i, other).map(checksum))).not.toBe(digestOf(1, parts.map(checksum)));
        expect(digestOf(2, parts.map(checksum))).not.toBe(digestOf(1, parts.map(checksum)));
      }),
    );
    expect(digestOf(1, ['a', 'b'])).not.toBe(digestOf(1, ['b', 'a']));
    expect(checksum('ab')).not.toBe(checksum('ba'));
  });
});

describe('taking a snapshot', () => {
  it('starts a log segment with a checkpoint, and compacts the log once it is durable', () => {
    const solo = new Solo({ snapshotEvery: 10 });
    solo.receive(2, { ...heartbeat(0, b(3, 2)), leaseMs: 70 });
    const accept = (first: Slot, last: Slot, commit: Slot): void => {
      solo.receive(2, {
        type: 'accept',
        ballot: b(3, 2),
        slot: first,
        commands: Array.from({ length: last - first + 1 }, (_, i) => add('x', first + i)),
        commit,
      });
      solo.sync();
    };
    accept(1, 13, 0);
    accept(14, 14, 10);
    const [at] = solo.checkpoints;
    expect(solo.written.slice(at, (at ?? 0) + 2)).toEqual([
      { type: 'promised', ballot: b(3, 2) },
      { type: 'lease', longestMs: 70 },
    ]);
    expect(
      solo.written.slice((at ?? 0) + 2).flatMap((record) => (record.type === 'accepted' ? [record.slot] : [])),
    ).toEqual([11, 12, 13, 14]);
    solo.wait(5);
    expect([solo.emitted?.slot, solo.state.snapshot, solo.state.log.first]).toEqual([10, undefined, 1]);
    // Later commands are in the log and in the state, not in the snapshot.
    accept(15, 22, 22);
    const saved = solo.saved();
    expect(readKey(machineOf(saved, 'first-reply'), 'x').value).toEqual(upTo(10));
    expect([solo.state.snapshot?.slot, solo.state.log.first]).toEqual([10, 1]);
    // The next snapshot compacts the log only up to the previous one, so a slightly lagging node needs no snapshot.
    accept(23, 23, 23);
    solo.wait(5);
    solo.saved();
    expect([solo.state.snapshot?.slot, solo.state.log.first]).toEqual([23, 11]);
    expect(list(solo)).toEqual(upTo(23));
  });

  it('lets a restart recover the whole state from it and the records since the checkpoint', () => {
    const solo = new Solo({ snapshotEvery: 10 });
    feed(solo, 1, 12);
    solo.wait(5);
    const { emitted } = solo;
    if (emitted === undefined) throw new Error('no snapshot');
    feed(solo, 13, 15);
    const records = solo.written.slice(solo.checkpoints[0]);
    const again = new Solo({ snapshotEvery: 10 }, records, emitted);
    expect([again.state.promised, again.state.log.first, again.state.log.last]).toEqual([b(1, 2), 11, 15]);
    again.receive(2, heartbeat(15));
    expect(machineText(again.state.machine)).toBe(machineText(solo.state.machine));
    // Until the snapshot is durable, recovery uses the whole log.
    const older = new Solo({}, solo.written);
    older.receive(2, heartbeat(15));
    expect(machineText(older.state.machine)).toBe(machineText(solo.state.machine));
  });

  it('emits a few parts at a time', () => {
    const solo = new Solo({ snapshotEvery: 41 });
    const wide = (first: Slot, n: number): void => {
      solo.receive(2, {
        type: 'accept',
        ballot: b(1, 2),
        slot: first,
        commands: Array.from(
          { length: n },
          (_, i) =>
            ({ kind: 'operation', op: { f: 'write', key: `k${first + i}`, value: 'x'.repeat(30_000) } }) as const,
        ),
        commit: first - 1,
      });
      solo.sync();
    };
    wide(1, 20);
    wide(21, 21);
    solo.receive(2, heartbeat(41));
    const had: number[] = [];
    while (solo.emitted === undefined) {
      solo.wait(5);
      had.push(solo.saving.length);
    }
    // About twenty parts of 90,000 characters, two per tick, after the header.
    expect(had.slice(0, 3)).toEqual([3, 5, 7]);
    expect(solo.emitted.parts.length).toBeGreaterThan(13);
  });

  it('starts early when the commands are large', () => {
    const solo = new Solo({ snapshotEvery: 1_000_000 });
    for (let slot = 1; slot <= 35; slot++) {
      solo.receive(2, {
        type: 'accept',
        ballot: b(1, 2),
        slot,
        commands: [{ kind: 'operation', op: { f: 'write', key: 'k', value: 'x'.repeat(1_000_000) } }],
        commit: slot - 1,
      });
      solo.sync();
    }
    expect(solo.state.counters.snapshotsTaken).toBe(1);
  });
});

describe('sessions and slots in a snapshot', () => {
  const session = { id: 1, seq: 1, firstUnacked: 1 };
  const commands: readonly Command[] = [{ kind: 'open-session', nonce: 'n' }, add('x', 1, session), add('x', 2)];

  /** The result of a retry at a node that has restarted from a snapshot of these commands. */
  function afterRestart(bugs: ReadonlySet<string>): Json {
    const solo = new Solo({ snapshotEvery: 3, bugs });
    solo.receive(2, { type: 'accept', ballot: b(1, 2), slot: 1, commands, commit: 0 });
    solo.sync();
    solo.receive(2, heartbeat(3));
    solo.wait(5);
    const { emitted } = solo;
    const records: readonly WalRecord[] = solo.written.slice(solo.checkpoints[0]);
    const again = new Solo({ bugs }, records, emitted);
    again.receive(2, { type: 'accept', ballot: b(1, 2), slot: 4, commands: [add('x', 1, session)], commit: 3 });
    again.sync();
    again.receive(2, heartbeat(4));
    return list(again);
  }

  it('prevent a retry from executing twice after a restart', () => {
    expect(afterRestart(new Set())).toEqual([1, 2]);
    expect(afterRestart(new Set(['dedupe-not-in-snapshot']))).toEqual([1, 2, 1]);
    expect(afterRestart(new Set(['snapshot-off-by-one']))).toEqual([1]);
  });
});
