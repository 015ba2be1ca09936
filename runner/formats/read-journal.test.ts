import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { History } from '../../src/history/history.js';
import { answeredBy, type Op } from '../../src/history/op.js';
import { JournalWriter, readHistory } from './journal.js';
import { readJournal, type JournalOptions } from './read-journal.js';

const folder = mkdtempSync(join(tmpdir(), 'faultline-read-journal-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
let files = 0;

function stored(events: readonly Omit<Op, 'index' | 'time'>[]): string {
  const path = join(folder, `${files++}.ndjson`);
  using journal = new JournalWriter(path);
  for (const [index, event] of events.entries()) journal.append({ index, time: 1000 * index + 7, ...event });
  return path;
}

/** Mostly the first choice, so that the scanner learns a shape and then meets events that depart from it. */
function mostly<T>(usual: fc.Arbitrary<T>, ...rare: fc.Arbitrary<T>[]): fc.Arbitrary<T> {
  return fc.oneof({ arbitrary: usual, weight: 6 * rare.length }, ...rare);
}

const small = fc.nat(3);
const absent = fc.constant(undefined);
const anyValue = mostly<unknown>(
  small,
  fc.constant(null),
  fc.array(small, { maxLength: 3 }),
  fc.jsonValue({ maxDepth: 2 }),
);
const list = fc.array(small, { maxLength: 3 });

function stepsWith(write: string, read: fc.Arbitrary<unknown>) {
  const step = fc.record({
    f: mostly(fc.constantFrom('r', write), fc.constantFrom('read', 'write', 'w')),
    key: small,
    written: small,
    read,
    asked: mostly<unknown>(fc.constant(null), small),
    echoed: mostly<unknown>(absent, small),
  });
  const isRead = (f: string): boolean => f === 'r' || f === 'read';
  return fc.array(step, { maxLength: 3 }).map((steps) => ({
    f: 'txn',
    argument: steps.map(({ f, key, written, asked }) => [f, key, isRead(f) ? asked : written]),
    result: steps.map(({ f, key, written, read, echoed }) => [f, key, isRead(f) ? read : (echoed ?? written)]),
  }));
}

const plainCall = fc.record({ f: fc.constantFrom('read', 'write'), argument: anyValue, result: anyValue });
const marks = fc.record({
  node: fc.constantFrom('n1', 'n2', undefined),
  routed: mostly<true | undefined>(absent, fc.constant(true)),
  final: mostly<true | undefined>(absent, fc.constant(true)),
  readOnly: mostly<boolean | undefined>(absent, fc.boolean()),
  pauseMs: mostly<number | undefined>(absent, small),
});
const error = fc.constantFrom({ code: 'timeout' }, { code: 'refused', message: 'no' }, undefined);
const requests = fc.string().map((path) => [{ method: 'GET', path, node: 'n1' }]);

function eventsOf(call: fc.Arbitrary<{ f: string; argument: unknown; result: unknown }>) {
  const turn = fc.record({
    process: mostly<number | string>(fc.nat(2), fc.constant('monitor')),
    call: mostly(call, plainCall),
    key: fc.constantFrom('k', 7, undefined),
    type: fc.constantFrom('ok', 'ok', 'fail', 'info'),
    marks,
    error,
    requests: mostly<Op['requests']>(absent, requests),
    departure: mostly<object>(fc.constant({}), fc.constantFrom({ f: 'other' }, { key: undefined }, { value: 'why' })),
  });
  return fc.array(turn, { maxLength: 120, size: 'max' }).map((turns) => {
    const open = new Map<number | string, (typeof turns)[number]>();
    return turns.map((next) => {
      const { process, type, marks, error, requests, departure } = next;
      const begun = open.get(process);
      if (begun === undefined) {
        open.set(process, next);
        return { process, type: 'invoke', f: next.call.f, value: next.call.argument, key: next.key, ...marks } as Op;
      }
      open.delete(process);
      const outcome = type === 'ok' ? { value: begun.call.result } : { value: begun.call.argument, error };
      return { process, type, f: begun.call.f, key: begun.key, ...marks, requests, ...outcome, ...departure } as Op;
    });
  });
}

const KINDS: [string, JournalOptions['steps'], Parameters<typeof eventsOf>[0]][] = [
  ['whole values', undefined, plainCall],
  ['lists of items', 'lists', stepsWith('w', anyValue)],
  ['transactions on registers', { hasLists: false }, stepsWith('w', mostly<unknown>(small, fc.constant(null)))],
  ['transactions on lists', { hasLists: true }, stepsWith('append', mostly<unknown>(list, fc.constant(null)))],
];

describe('readJournal', () => {
  it.each(KINDS)('gives back every event exactly from a table of %s', async (_, steps, call) => {
    const isExact = fc.asyncProperty(eventsOf(call), async (events) => {
      const path = stored(events);
      const { ops } = await readHistory(path);
      const { history } = await readJournal(path, { steps });
      expect(history.ops).toEqual(ops);
      expect(history.operations).toEqual(History.from(ops).operations);
      const answerers = Array.from(history.clients.rows, history.table.answeredBy);
      expect(answerers).toEqual(History.from(ops).clientOperations().map(answeredBy));
    });
    await fc.assert(isExact, { seed: 88, numRuns: 30 });
  });

  it('keeps the requests of thousands of calls', async () => {
    const calls = Array.from({ length: 17_000 }, (_, n) => [{ method: 'GET', path: `/é/${n}\n`, node: 'n1' }]);
    const call = { process: 0, f: 'get', value: null };
    const events = calls.flatMap((requests): Omit<Op, 'index' | 'time'>[] => [
      { ...call, type: 'invoke' },
      { ...call, type: 'ok', requests },
    ]);
    const { history } = await readJournal(stored(events));
    expect(Array.from(history.clients, ({ completion }) => completion?.requests)).toEqual(calls);
    expect(history.clients.at(0)?.completion?.requests).toEqual(calls[0]);
  });

  it('gives a plug-in values that no other event shares', async () => {
    const call = { process: 0, f: 'read', value: null };
    const read = [{ ...call, type: 'invoke' } as const, { ...call, type: 'ok', value: [3, { n: 1 }, 2] } as const];
    const { history } = await readJournal(stored([...read, ...read]));
    const first = history.ops[1]?.value as [number, { n: number }, number];
    first[1].n = 5;
    first.pop();
    expect(history.ops[3]?.value).toEqual([3, { n: 1 }, 2]);
    expect(history.event(1)?.value).toEqual([3, { n: 1 }, 2]);
  });
});
