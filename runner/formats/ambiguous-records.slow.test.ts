import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { run } from '../../tests/support/command.js';

const dir = mkdtempSync(join(tmpdir(), 'faultline-records-'));
afterAll(() => rmSync(dir, { recursive: true }));

function fileWith(name: string, text: string): string {
  writeFileSync(join(dir, name), text);
  return join(dir, name);
}

const AS_IT_IS = fileWith('same.mjs', 'export default (record) => record;\n');
/** Enough records for the scanners to take over. */
const USUAL = 20;

async function check(text: string, ...flags: string[]) {
  const { code, out, err } = await run(['check', '-', '--model', 'register', ...flags], text);
  return { code, text: (out + err).replace(/\s+/g, ' ') };
}

const refusal = (line: number, message: string) => ({
  code: 254,
  text: expect.stringMatching(new RegExp(`standard input:${line}(:\\d+)?: .*${message}`)) as string,
});

type Time = (n: number) => string | number;
const zoned: Time = (n) => new Date(Date.UTC(2031, 4, 1, 10, 0, 0, n)).toISOString();
const local: Time = (n) => String(zoned(n)).replace('Z', '');
const milliseconds: Time = (n) => 1_935_396_000_000 + n;
const seconds: Time = (n) => 1_935_396_000 + n / 1000;

/** A write and many reads. The last read is by another client, which has a clock of its own. */
function operations(usual: Time, last: Time) {
  return Array.from({ length: USUAL + 1 }, (_, n) => {
    const time = n === USUAL ? last : usual;
    const call = n === 0 ? { f: 'write', value: 1, result: null } : { f: 'read', value: null, result: 1 };
    return { process: n === USUAL ? 1 : 0, ...call, start: time(2 * n), end: time(2 * n + 1) };
  });
}

const events = (usual: Time, last: Time) =>
  operations(usual, last).flatMap(({ start, end, value, result, ...call }) => [
    { ...call, type: 'invoke', value, time: start },
    { ...call, type: 'ok', value: result, time: end },
  ]);

const lines = (records: readonly object[]): string => records.map((one) => `${JSON.stringify(one)}\n`).join('');
const edn = (records: readonly object[]): string => lines(records).replace(/"(\w+)":/g, ':$1 ');

describe.each([
  { format: 'NDJSON', write: lines, flags: [] },
  { format: 'EDN', write: edn, flags: [] },
  { format: 'a map', write: lines, flags: ['--map', AS_IT_IS] },
])('with $format', ({ write, flags }) => {
  it.each<[string, Time, Time, string]>([
    ['a date without a zone', zoned, local, 'no zone, but the one at standard input:1'],
    ['a date with a zone', local, zoned, 'has a zone, but the one at standard input:1'],
    ['seconds', milliseconds, seconds, 'is in seconds since 1970'],
    ['milliseconds', seconds, milliseconds, 'is in milliseconds since 1970'],
    ['a number', zoned, (n) => n, 'some operations have a date'],
  ])('refuses %s after other times', async (_, usual, last, message) => {
    expect(await check(write(operations(usual, last)), ...flags)).toEqual(refusal(USUAL + 1, message));
    expect(await check(write(events(usual, last)), ...flags)).toEqual(refusal(2 * USUAL + 1, message));
    expect((await check(write(operations(usual, usual)), ...flags)).code).toBe(0);
    expect((await check(write(events(usual, last)), ...flags, '--order', 'lines')).code).toBe(0);
  });

  it('accepts a clock that counts through several magnitudes', async () => {
    const growing: Time = (n) => Math.round(1.2e9 * 1000 ** (n / (2 * USUAL)));
    expect((await check(write(operations(growing, growing)), ...flags)).code).toBe(0);
  });

  it.each([
    [{ client: 7 }, 'process is 1, but client is 7'],
    [{ output: 2 }, 'result is 1, but output is 2'],
    [{ end: undefined, end_ms: 9, start: undefined, start_ns: 8 }, 'start_ns and end_ms have different units'],
  ])('refuses an operation with %j', async (fields, message) => {
    const records = operations(Number, Number).map((one, n) => (n === USUAL ? { ...one, ...fields } : one));
    expect(await check(write(records), ...flags)).toEqual(refusal(USUAL + 1, message));
  });

  it('accepts two names for a field until their values differ', async () => {
    const same = events(Number, Number).map((event) => ({ ...event, client: event.process }));
    expect((await check(write(same), ...flags)).code).toBe(0);
    const different = same.map((event) => ({ ...event, client: 0 }));
    expect(await check(write(different), ...flags)).toEqual(refusal(2 * USUAL + 1, 'but client is 0'));
  });
});

describe.each([[[]], [['--map', AS_IT_IS]]])('a JSON field that occurs twice, with the options %j', (flags) => {
  const withLast = (records: readonly object[], fields: string): string => lines(records).replace(/\}\n$/, fields);

  it('is refused if its values differ', async () => {
    const operation = withLast(operations(Number, Number), ',"result":7}\n');
    expect(await check(operation, ...flags)).toEqual(refusal(USUAL + 1, 'two values for the field result'));
    const event = withLast(events(Number, Number), ',"extra":{"a":1,"a":2}}\n');
    expect(await check(event, ...flags)).toEqual(refusal(2 * USUAL + 2, 'two values for the field a'));
  });

  it('is accepted if they are equal', async () => {
    expect((await check(withLast(operations(Number, Number), ',"result":1.0}\n'), ...flags)).code).toBe(0);
  });
});

it('takes an index or a time of -1 for none', async () => {
  const unset = events(Number, Number).map((event) => ({ ...event, index: -1, time: -1 }));
  expect((await check(lines(unset))).code).toBe(0);
});
