import { describe, expect, it } from 'vitest';
import { checkLinearizable } from '../../../checkers/library.js';
import { Random } from '../../../src/random/random.js';
import { run } from '../../../tests/support/command.js';
import { BOTH_TIERS, cases } from '../../../tests/support/long-runs.js';

const lines = (records: readonly object[]): string => records.map((one) => `${JSON.stringify(one)}\n`).join('');

async function check(text: string, model: string, ...flags: string[]) {
  const { code, out, err } = await run(['check', '-', '--model', model, ...flags], text);
  return { code, text: (out + err).replace(/\s+/g, ' ') };
}

/** A write that has returned, and then a read that sees `seen`. */
const FORMS: Readonly<Record<string, readonly [model: string, text: (seen: string) => string]>> = {
  'an array in any order': [
    'register',
    (result) =>
      JSON.stringify(
        [
          { f: 'read', result, start: 0.3, end: 0.4 },
          { f: 'write', value: 'a', start: 0.1, end: 0.2 },
        ],
        null,
        2,
      ),
  ],
  'lines with other names': [
    'register',
    (output) =>
      lines([
        {
          client_id: 'alice',
          op: 'write',
          input: 'a',
          call_time: '2031-05-01T10:00:00Z',
          return_time: '2031-05-01T10:00:01Z',
        },
        {
          client_id: 'bob',
          op: 'read',
          output,
          call_time: '2031-05-01T10:00:02Z',
          return_time: '2031-05-01T10:00:03Z',
        },
      ]),
  ],
  'EDN with times that a double would make equal': [
    'register',
    (seen) =>
      '{:f :write, :value "a", :start 1900000000000000001, :end 1900000000000000002}\n' +
      `{:f :read, :result "${seen}", :start 1900000000000000003, :end 1900000000000000004}`,
  ],
  'a read with its result as its value': [
    'register',
    (value) =>
      lines([
        { f: 'write', value: 'a', start: 1, end: 2 },
        { f: 'read', value, start: 3, end: 4 },
      ]),
  ],
  "Porcupine's operations": [
    'kv',
    (Value) =>
      lines([
        { ClientId: 0, Input: { Op: 1, Key: 'k', Value: 'a' }, Call: 5, Output: { Value: '' }, Return: 6 },
        { ClientId: 0, Input: { Op: 1, Key: 'other', Value: 'b' }, Call: 7, Output: {}, Return: 8, Metadata: null },
        { ClientId: 0, Input: { Op: 0, Key: 'k', Value: '' }, Call: 7, Output: { Value }, Return: 9 },
      ]),
  ],
  "Porcupine's events": [
    'kv',
    (Value) =>
      JSON.stringify([
        { ClientId: 0, Kind: false, Value: { Op: 'Put', Key: 'k', Value: 'a' }, Id: 0 },
        { ClientId: 0, Kind: true, Value: {}, Id: 0 },
        { ClientId: 1, Kind: false, Value: { Op: 'Get', Key: 'k' }, Id: 1 },
        { ClientId: 2, Kind: false, Value: { Op: 'Put', Key: 'k', Value: 'c' }, Id: 2 },
        { ClientId: 1, Kind: true, Value: { Value }, Id: 1 },
      ]),
  ],
};

it.each(Object.entries(FORMS))('reads %s', async (_, [model, text]) => {
  expect([(await check(text('a'), model)).code, (await check(text('b'), model)).code]).toEqual([0, 1]);
});

it.each([
  {},
  { end: null },
  { end: -1 },
  { end: 0 },
  { end: 2 ** 63 },
  { end: 4, error: 'timeout' },
  { end: 4, type: 'info' },
])('lets a write with %j take effect later', async (ending) => {
  const records = [
    { process: 0, f: 'write', value: 1, start: 3, ...ending },
    { process: 0, f: 'read', result: null, start: 5, end: 6 },
    { process: 0, f: 'read', result: 1, start: 7, end: 8 },
    { process: 0, f: 'write', value: 2, start: 9, end: 10 },
  ];
  expect((await check(lines(records), 'register')).code).toBe(0);
});

it('gives the verdicts of the library, also where times are equal', BOTH_TIERS, async () => {
  const random = Random.fromSeed('operations');
  const verdicts = new Set<unknown>();
  for (let round = 0; round < cases(100); round++) {
    const records = ['write', 'write', 'read', 'read'].map((f, n) => {
      const start = random.int(6);
      const data = f === 'write' ? { value: n } : { result: random.int(2) };
      return { process: random.int(2), f, ...data, start, end: start + random.int(3) };
    });
    const { valid } = checkLinearizable(records, 'register', { initial: null });
    expect((await check(lines(records), 'register', '--init', 'null')).code, lines(records)).toBe(
      valid === true ? 0 : 1,
    );
    verdicts.add(valid);
  }
  expect(verdicts).toEqual(new Set([true, false]));
});

describe('refusals', () => {
  const write = { f: 'write', value: 1, start: 1, end: 2 };

  it.each<[object, string]>([
    [{ f: 'read', start: 4, end: 3 }, 'ends before it starts'],
    [{ f: 'read', result: 1, start: 4 }, 'has a result, but no end'],
    [{ f: 'read', end: 4 }, 'start: expected a number or a date, found nothing'],
    [{ process: 0, type: 'invoke', f: 'read', start: 4, end: 5 }, 'an event among operations'],
    [{ Input: { Op: 'put', Key: 'k', Version: 3 }, Call: 3, Return: 4 }, 'the field Version of this operation'],
    [{ Input: { Op: 2, Key: 'k', Value: '' }, Call: 3, Return: 4 }, 'the input {"Op":2'],
    [{ Input: 7, Call: 3, Return: 4 }, 'has no name'],
  ])('names the line of %j', async (record, message) => {
    const { code, text } = await check(lines([write, record]), 'register');
    expect([code, text]).toEqual([254, expect.stringContaining(message)]);
    expect(text).toContain('standard input:2:1:');
  });

  it.each<[string, (string | number)[], number]>([
    ['milliseconds after dates', ['2031-05-01T10:00:00Z', '2031-05-01T10:00:01Z', 1_935_396_002_000], 254],
    ['a date after seconds', [1_935_396_000, 1_935_396_001, '2031-05-01T10:00:02Z'], 254],
    ['nanoseconds after dates', ['2031-05-01T10:00:00Z', '2031-05-01T10:00:01Z', 1_935_396_002e9], 0],
    ['dates after a start of 0', [0, '2031-05-01T10:00:01Z', '2031-05-01T10:00:02Z'], 0],
  ])('accepts times only from one clock: %s', async (_, times, code) => {
    const calls = [
      { f: 'write', value: 1 },
      { f: 'write', value: 2 },
      { f: 'read', result: 2 },
    ];
    const records = calls.map((call, n) => ({ ...call, start: times[n], end: times[n] }));
    const expected = code === 0 ? 'VALID' : 'standard input:3:1: start: some operations have a date';
    expect(await check(lines(records), 'register')).toEqual({
      code,
      text: expect.stringContaining(expected) as string,
    });
  });

  it('suggests no --keyed if the keys have a field of their own', async () => {
    const records = [
      { f: 'put', key: 'k', value: 'a', start: 1, end: 2 },
      { f: 'get', key: 'k', result: 'a', start: 3, end: 4 },
    ];
    expect((await check(lines(records), 'register')).text).toMatch(/Use --model [a-z -]+\. $/);
  });

  it('checks a promise about sessions only if it knows them', async () => {
    const read = { process: 0, f: 'read', result: null, end: 4 };
    const verdict = async (start: number) =>
      (
        await check(
          lines([
            { ...write, process: 0 },
            { ...read, start },
          ]),
          'register',
          '--promise',
          'sequential',
        )
      ).code;
    expect([await verdict(3), await verdict(2), await verdict(1)]).toEqual([1, 1, 254]);
  });
});

describe('operations as programs record them', () => {
  /** One after the other, with a value of 1 in place. */
  const after = (...records: object[]): string =>
    lines(
      [{ op: 'write', value: 1 }, ...records].map((one, n) => ({ ...one, invoke_ns: 2 * n + 1, return_ns: 2 * n + 2 })),
    );
  const one = { op: 'read', value: 1 };

  it.each<[string, object[], number]>([
    ['a cas that did not succeed', [{ op: 'cas', value: [2, 3], success: false }, one], 0],
    ['a cas that succeeded', [{ op: 'cas', value: [2, 3], success: true }, one], 1],
    ['a write that did not succeed', [{ op: 'write', value: 2, ok: false }, one], 0],
    ['a read that found nothing', [{ op: 'delete' }, { op: 'read', value: 0, found: false }], 0],
    [
      'a lost key',
      [
        { op: 'write', value: 0 },
        { op: 'read', value: 0, exists: false },
      ],
      1,
    ],
    ['a lost key as an error', [one, { op: 'read', ok: false, error: 'key not found' }], 1],
    ['a write that timed out', [{ op: 'write', value: 2, timeout: true }, one], 0],
    ['a write that did not time out', [{ op: 'write', value: 2, timeout: false }, one], 1],
    ['a write whose error is false', [{ op: 'write', value: 2, error: false }, one], 1],
    ['a flag that is a number', [{ op: 'write', value: 2, ok: 0 }, one], 254],
    ['answers in an unknown field', [{ op: 'read', got: 1 }], 254],
    ['a timeout', [one, { op: 'read', ok: false, error: 'timeout' }], 0],
    ['a read that did not succeed for no reason', [one, { op: 'read', ok: false }], 254],
    [
      'the name as a type',
      [
        { type: 'Write', value: 2 },
        { kind: 'READ', value: 2, status: 'OK' },
      ],
      0,
    ],
    ["Porcupine's output", [{ op: 'delete' }, { Input: { Op: 'read' }, Output: { Value: 0, Found: false } }], 0],
  ])('reads %s', async (_, records, code) => {
    expect(await check(after(...records), 'cas-register')).toEqual({
      code,
      text: expect.not.stringContaining('ignored') as string,
    });
  });

  it("takes Go's zero date for a call that never returned", async () => {
    const at = (second: number) => `2031-05-01T10:00:0${second}Z`;
    const records = [
      { f: 'write', value: 1, start: at(0), end: at(1) },
      { f: 'write', value: 2, start: at(2), end: '0001-01-01T00:00:00Z' },
      { f: 'read', result: 1, start: at(3), end: at(4) },
      { f: 'read', result: 2, start: at(5), end: at(6) },
    ];
    expect((await check(lines(records), 'register')).code).toBe(0);
  });

  it("reads Redis's commands", async () => {
    const commands = [{ op: 'SET', value: 'a' }, { op: 'DEL' }, { op: 'GET', result: 'a' }];
    const text = lines(commands.map((command, n) => ({ ...command, key: 'x', start: 2 * n + 1, end: 2 * n + 2 })));
    expect((await check(text, 'kv')).code).toBe(1);
  });

  it.each([
    [JSON.stringify({ seed: 1, ops: [one] }), `jq '.["ops"]'`],
    [JSON.stringify({ seed: 1, ops: [one] }, null, 2), `jq '.["ops"]'`],
    ['client,op,value,start,end\n0,read,1,1,2\n', 'can be read with --map'],
  ])('says how to rewrite %j', async (text, remedy) => {
    expect(await check(text, 'register')).toEqual({ code: 254, text: expect.stringContaining(remedy) as string });
  });
});
