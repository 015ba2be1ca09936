import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { checkLinearizable } from '../../checkers/library.js';
import { Random } from '../../src/random/random.js';
import { run } from '../../tests/support/command.js';
import { BOTH_TIERS, cases } from '../../tests/support/long-runs.js';

interface Call {
  readonly process: number;
  readonly f: string;
  readonly value: number | null;
  readonly result: number | null;
  readonly start: number;
  readonly end: number;
}

const dir = mkdtempSync(join(tmpdir(), 'faultline-ties-'));
afterAll(() => rmSync(dir, { recursive: true }));

function fileWith(name: string, text: string): string {
  writeFileSync(join(dir, name), text);
  return join(dir, name);
}

const AS_IT_IS = fileWith('same.mjs', 'export default (record) => record;\n');
const lines = (records: readonly object[]): string => records.map((one) => `${JSON.stringify(one)}\n`).join('');
const eventsOf = (calls: readonly Call[]) =>
  calls.flatMap(({ start, end, value, result, ...call }) => [
    { ...call, type: 'invoke', value, time: start },
    { ...call, type: 'ok', value: result, time: end },
  ]);

async function check(text: string, ...flags: string[]) {
  const { code, out, err } = await run(['check', '-', '--model', 'register', '--init', 'null', ...flags], text);
  return { code, text: (out + err).replace(/\s+/g, ' ') };
}

const isValidBy = async (text: string, ...flags: string[]) => [true, false][(await check(text, ...flags)).code];

/** Each gets the calls of a process in their order. */
const READERS: Readonly<Record<string, (calls: readonly Call[]) => Promise<unknown>>> = {
  operations: (calls) => isValidBy(lines(calls.toReversed())),
  'sorted operations': (calls) => isValidBy(lines(calls), '--order', 'time'),
  'sorted events': (calls) => isValidBy(lines(eventsOf(calls)), '--order', 'time'),
  'the library': async (calls) => checkLinearizable(calls.toReversed(), 'register', { initial: null }).valid,
  'a map': (calls) => isValidBy(lines(calls), '--map', AS_IT_IS),
};

/** The calls of a process, such as `w1 r1`. Each takes two ticks, and begins when the one before ends. */
const client = (process: number, text: string): Call[] =>
  text.split(' ').map((word, n) => {
    const number = Number(word.slice(1));
    const call = word.startsWith('w')
      ? { f: 'write', value: number, result: null }
      : { f: 'read', value: null, result: number };
    return { process, ...call, start: 10 + 2 * n, end: 12 + 2 * n };
  });

/** Tries every order in which a call follows those that ended earlier, and the earlier ones of its process. */
function isLinearizable(left: readonly Call[], state: number | null = null): boolean {
  const precedes = (a: Call, b: Call): boolean =>
    a.process === b.process ? left.indexOf(a) < left.indexOf(b) : a.end < b.start;
  const canGoFirst = (call: Call): boolean =>
    !left.some((other) => precedes(other, call)) && (call.f === 'write' || call.result === state);
  const hasRest = (call: Call, n: number): boolean => isLinearizable(left.toSpliced(n, 1), call.value ?? state);
  return left.length === 0 || left.some((call, n) => canGoFirst(call) && hasRest(call, n));
}

/** Three processes with two calls each. The reads get their results from an order that ignores the processes. */
function randomCalls(random: Random): Call[] {
  const calls: Call[] = [{ process: 3, f: 'write', value: 0, result: null, start: 1, end: 2 }];
  for (let process = 0; process < 3; process++) {
    let start = 3;
    for (let n = 0; n < 2; n++) {
      // Two calls of one process that take no time would have no order.
      const end = start + (n === process ? random.int(2) : 1);
      const isWrite = process < 2 && random.int(3) > n;
      calls.push({
        process,
        f: isWrite ? 'write' : 'read',
        value: isWrite ? calls.length : null,
        result: null,
        start,
        end,
      });
      start = end;
    }
  }
  const instants = new Map(
    calls.map((call) => [call, 10 * (random.int(2) === 0 ? call.start : call.end) + random.int(10)]),
  );
  const instantOf = (call: Call): number => instants.get(call) as number;
  const writes = calls.filter(({ f }) => f === 'write').sort((a, b) => instantOf(a) - instantOf(b));
  const seenBy = (read: Call) => writes.findLast((write) => instantOf(write) < instantOf(read))?.value ?? null;
  return calls.map((call) => (call.f === 'read' ? { ...call, result: seenBy(call) } : call));
}

describe.each(Object.entries(READERS))('equal times in %s', (name, isValid) => {
  it.each([
    ['a client reads what it has overwritten', ['w1 w2 r1'], false],
    ['the last of several clients does', ['w3 r3 r3 r3', 'r3 r3 r3 r3', 'w1 w2 w3 r1'], false],
    ['each client reads the later write of the other', ['w1 r2', 'w2 r1'], false],
    ['the first client finishes before the second begins', ['w1 r1', 'w2 r2'], true],
    ['a read sees the next write of another client', ['r4 r4', 'w3 w4'], true],
    ['the same happens the other way around', ['w3 w4', 'r4 r4'], true],
  ])('get the right verdict if %s', async (_, clients, expected) => {
    expect(await isValid(clients.flatMap((text, process) => client(process, text)))).toBe(expected);
  });

  it('get the verdict of a search through all orders', BOTH_TIERS, async () => {
    const random = Random.fromSeed(name);
    const verdicts = new Set<boolean>();
    for (let round = 0; round < cases(25); round++) {
      const calls = randomCalls(random);
      verdicts.add(isLinearizable(calls));
      expect(await isValid(calls), lines(calls)).toBe(isLinearizable(calls));
    }
    expect(verdicts.size).toBe(2);
  });
});

it('checks a promise about sessions although the times of all clients touch', async () => {
  const verdict = (last: string) =>
    isValidBy(lines([...client(0, 'w3 r3 r3'), ...client(1, `w1 w2 ${last}`)]), '--promise', 'sequential');
  expect([await verdict('r2'), await verdict('r1')]).toEqual([true, false]);
});

it('counts the operations of a client whose times are all the same', async () => {
  const calls = client(0, 'w1 w2 r1').map((call) => ({ ...call, start: 5, end: 5 }));
  expect(await check(lines(calls))).toEqual({
    code: 0,
    text: expect.stringContaining('equal times leave the order of 3 operations open') as string,
  });
});

it('gives no order to a client whose operations overlap elsewhere', async () => {
  const long = { process: 0, f: 'read', value: null, result: 1, start: 9, end: 20 };
  expect(await isValidBy(lines([long, ...client(0, 'w1 w2 r1')]))).toBe(true);
});
