import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { run } from '../../tests/support/command.js';
import { ednOf } from './write-edn.js';

const dir = mkdtempSync(join(tmpdir(), 'faultline-fields-'));
afterAll(() => rmSync(dir, { recursive: true }));

type Event = Record<string, unknown>;
const ednMap = (event: Event): string =>
  `{${Object.entries(event)
    .map(([name, value]) => `:${name} ${ednOf(value)}`)
    .join(', ')}}`;
const WRITERS = {
  ndjson: (events: Event[]) => events.map((event) => `${JSON.stringify(event)}\n`).join(''),
  json: (events: Event[]) => `[${events.map((event) => JSON.stringify(event)).join(',\n')}]`,
  edn: (events: Event[]) => events.map((event) => `${ednMap(event)}\n`).join(''),
};

/** An invocation and its completion, which has the same fields unless `end` replaces them. */
const call = (f: string, value: unknown, end: Event = {}, begin: Event = {}): Event[] => [
  { process: 0, type: 'invoke', f, value, ...begin },
  { process: 0, type: 'ok', f, value, ...begin, ...end },
];
/** The scanner reads an operation only once the parser has seen its name. */
const WARM = [...call('write', 1), ...call('read', null, { value: 1 })];

describe.each(
  Object.entries(WRITERS).flatMap(([format, write]) =>
    ['a file', 'standard input'].map((source) => ({ format, write, source })),
  ),
)('$format from $source', ({ format, write, source }) => {
  async function check(events: Event[], ...flags: string[]) {
    const file = join(dir, `history.${format}`);
    writeFileSync(file, write(events));
    const { code, out, err } = await run(['check', source === 'a file' ? file : '-', ...flags], write(events));
    return { code, text: (out + err).replace(/\s+/g, ' ') };
  }

  it.each<[string, Event[], string]>([
    ['name', call('read', null, { f: 'write', value: 1 }), 'completes write, but it invoked read'],
    ['key', call('read', null, { key: 'b' }, { key: 'a' }), 'completes read of key "a" with key "b"'],
    ['key, after a failure', call('write', 2, { key: 8, type: 'fail' }, { key: 7 }), 'of key 7 with key 8'],
    ['lack of a key', call('write', 2, { key: 'b' }), 'its invocation has no key'],
  ])("refuses a completion that contradicts its invocation's %s", async (_, events, message) => {
    const { code, text } = await check([...WARM, ...events], '--model', 'register');
    expect([code, text]).toEqual([254, expect.stringMatching(new RegExp(`:6:\\d+: process 0 .*${message}`))]);
  });

  it.each(['timed-out', ['timeout', 'no answer'], null])('takes %j in doubt for a reason', async (value) => {
    const events = [...WARM, ...call('write', 2, { type: 'info', value })];
    expect((await check(events, '--model', 'register')).code).toBe(0);
  });

  it('takes the key of a completion without one from its invocation', async () => {
    const events = (seen: unknown) => [
      ...call('write', [4, 9], { value: 'OK' }),
      ...call('read', [4, null], { value: seen }),
    ];
    const verdicts = [
      await check(events(9), '--model', 'register', '--keyed'),
      await check(events(null), '--model', 'register', '--keyed'),
    ];
    expect(verdicts.map(({ code }) => code)).toEqual([0, 1]);
  });

  it('refuses an answer for another key in a pair', async () => {
    const { code, text } = await check(call('read', [4, null], { value: [5, 1] }), '--model', 'register', '--keyed');
    expect([code, text]).toEqual([254, expect.stringContaining('completes read of key 4 with key 5')]);
  });

  it.each([
    [2, 0],
    [1, 1],
  ])('reads a cas as [key from to], before a read of %i', async (seen, code) => {
    const events = [
      ...call('write', ['a', 1]),
      ...call('cas', ['a', 1, 2]),
      ...call('read', ['a', null], { value: ['a', seen] }),
    ];
    expect((await check(events, '--model', 'cas-register', '--keyed')).code).toBe(code);
    expect((await check(events, '--model', 'cas-register')).text).toMatch(/add --keyed/i);
  });

  it('keeps apart keys that are tuples', async () => {
    const events = [...call('write', [['t', 1], 9]), ...call('read', [['t', 2], null])];
    expect((await check(events, '--model', 'register', '--keyed')).code).toBe(0);
  });

  it.each([
    [1, 0],
    [2, 1],
  ])('reads fields by other names, with the result %i', async (result, code) => {
    const events = [
      { ClientId: 3, Type: 'invoke', op: 'write', Key: 'a', arg: 1 },
      { ClientId: 3, Type: 'ok', op: 'write', Key: 'a', result: 'OK' },
      ...call('write', 2, {}, { k: 'b' }),
      { process: 3, type: 'invoke', f: 'read', k: 'a' },
      { process: 3, type: 'ok', f: 'read', result },
    ];
    expect((await check(events, '--model', 'register')).code).toBe(code);
  });

  it('reads types and names that begin with a capital, and a timeout as a type', async () => {
    const events = (seen: number) =>
      [
        ...call('Write', 1, { type: 'Timeout' }, { type: 'Invoke', process: undefined, p: 1 }),
        ...call('Read', null, { type: 'Ok', value: seen }, { type: 'Invoke' }),
      ].map((event) => JSON.parse(JSON.stringify(event)) as Event);
    const codes = [await check(events(1), '--model', 'register'), await check(events(2), '--model', 'register')];
    expect(codes.map(({ code }) => code)).toEqual([0, 1]);
  });

  it.each([
    ['timestamp', (n: number) => n * 1e9],
    ['time_ns', (n: number) => n * 1e9],
    ['time', (n: number) => `2031-05-01T10:00:0${n}Z`],
  ])('does not accuse a read that overlaps a write by its %s', async (name, at) => {
    const events = [
      ...call('write', 1, { [name]: at(5) }, { [name]: at(1) }),
      ...call('read', null, { [name]: at(3) }, { [name]: at(2), process: 1 }),
    ];
    expect((await check(events, '--model', 'register', '--order', 'time')).code).toBe(0);
  });

  it('takes a field that says a read found nothing, or a cas did not swap', async () => {
    const nothing = call('read', null, { value: 0, found: false });
    const unswapped = call('cas', [7, 8], { success: false });
    expect((await check([...nothing, ...WARM, ...unswapped], '--model', 'cas-register')).code).toBe(0);
    const lost = [...WARM, ...call('write', 0), ...nothing];
    expect((await check(lost, '--model', 'cas-register')).code).toBe(1);
  });

  it('takes null and an empty error for absent fields', async () => {
    const events = [...WARM, ...call('read', null, { value: 1 }, { key: null, node: null, error: '', time: null })];
    const { code, text } = await check(events, '--model', 'register');
    expect([code, text]).toEqual([0, expect.not.stringContaining('ignored')]);
  });

  it('names the fields of clients that it ignores', async () => {
    const fault = { process: 'nemesis', type: 'info', f: 'kill', value: null, signal: 9 };
    const read = call('read', null, { value: 1, error: 'timeout' }, { shard: 2, unset: null });
    const events = [...WARM, fault, ...call('write', 1, { latency: 3 }), ...read];
    expect((await check(events, '--model', 'register')).text).toContain(
      'the fields latency, shard and error are ignored',
    );
    expect((await run(['convert', '-'], write(events))).err).toContain('fields that were dropped: latency and shard');
  });

  it('begins a log again for an assignment that says so in a field of its own', async () => {
    const poll = (records: unknown) => call('poll', [['poll']], { value: [['poll', { 0: records }]] });
    const events = [
      ...call('send', [['send', 0, 5]], { value: [['send', 0, [0, 5]]] }),
      ...[...call('assign', [0]), ...poll([[0, 5]])],
      ...[...call('assign', [0], {}, { 'seek-to-beginning?': true }), ...poll([[0, 5]])],
    ];
    expect((await check(events, '--model', 'log')).code).toBe(0);
  });
});

it.each(['ndjson', 'json'] as const)('reads %s whose keywords have kept their colons', async (format) => {
  const events = (seen: number) =>
    [...call('txn', [[':w', ':x', 1]]), ...call('txn', [[':r', ':x', null]], { value: [[':r', ':x', seen]] })].map(
      ({ process, type, value }) => ({
        ':process': process,
        ':type': `:${String(type)}`,
        ':f': ':txn',
        ':value': value,
      }),
    );
  const check = async (seen: number) =>
    (await run(['check', '-', '--model', 'multi-register'], WRITERS[format](events(seen)))).code;
  expect([await check(1), await check(2)]).toEqual([0, 1]);
});
