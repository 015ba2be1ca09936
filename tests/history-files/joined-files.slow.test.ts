import { describe, expect, it } from 'vitest';
import { lines, run, scratchFolder } from '../support/command.js';

type Fields = Readonly<Record<string, unknown>>;
type Call = readonly [f: string, value: unknown, start: number, end?: number];

const { file } = scratchFolder();
let files = 0;
const saved = (records: readonly Fields[]): string =>
  file(`client-${files++}.ndjson`, lines(...records.map((record) => JSON.stringify(record))));

async function check(paths: readonly string[], ...flags: readonly string[]) {
  const { code, out, err } = await run(['check', ...paths, '--model', 'register', ...flags], '', { COLUMNS: '1000' });
  return { code, out: out.replace(/\s+/g, ' '), err: err.replace(/\s+/g, ' ') };
}

const asOperations = (calls: readonly Call[], more: Fields, clock: (time: number) => unknown = Number) =>
  calls.map(([f, value, start, end]) => ({ f, key: 'x', value, start: clock(start), end: end && clock(end), ...more }));
const asEvents = (calls: readonly Call[], more: Fields, clock: (time: number) => unknown = Number) =>
  calls.flatMap(([f, value, start, end = Infinity]) => [
    { type: 'invoke', f, key: 'x', value: f === 'read' ? null : value, time: clock(start), ...more },
    { type: 'ok', f, key: 'x', value, time: clock(end), ...more },
  ]);
/** Times that differ only in their nanoseconds. */
const asDate = (time: number): string => `2026-01-31T12:00:00.${String(time).padStart(9, '0')}Z`;

const first = (seen: string): readonly Call[] => [
  ['write', 'a', 10, 15],
  ['read', seen, 50, 55],
];
const SECOND: readonly Call[] = [
  ['write', 'b', 20, 25],
  ['read', 'b', 30, 35],
];

describe.each([
  ['operations', asOperations, asOperations, Number],
  ['events', asEvents, asEvents, Number],
  ['both forms', asEvents, asOperations, Number],
  ['both forms with dates', asOperations, asEvents, asDate],
])('one file for each client, with %s', (_, ofFirst, ofSecond, clock) => {
  const pathsFor = (seen: string, one: Fields = { process: 1 }, two: Fields = { process: 2 }): readonly string[] => [
    saved(ofFirst(first(seen), one, clock)),
    saved(ofSecond(SECOND, two, clock)),
  ];

  it('is one history with --join, whose findings name the files', async () => {
    const paths = pathsFor('a');
    expect(await check(paths, '--join')).toMatchObject({
      code: 1,
      out: expect.stringContaining(`${paths[0]} line 1 (#`) as string,
    });
    expect(await check(paths.toReversed(), '--join')).toMatchObject({ code: 1 });
    expect(await check(pathsFor('b'), '--join')).toMatchObject({ code: 0, err: '' });
  });

  it('goes through a map', async () => {
    const map = file('map.mjs', 'export default (record) => record;');
    const { code, out } = await check(pathsFor('a'), '--join', '--map', map);
    expect([code, out]).toEqual([1, expect.stringMatching(/client-\d+\.ndjson line \d \(#/)]);
  });

  it('keeps apart clients that have the same number', async () => {
    const paths = pathsFor('b', { process: 0 }, { process: 0 });
    const err = expect.stringContaining('counts as several clients') as string;
    expect(await check(paths, '--join', '--promise', 'sequential')).toMatchObject({ code: 0, err });
  });

  it('is refused without --join, unless the files are said to be separate', async () => {
    const refused = { code: 254, out: '', err: expect.stringContaining('add --join') as string };
    expect(await check(pathsFor('a'))).toMatchObject(refused);
    expect(await check(pathsFor('a', { process: 'alice' }, { process: 'bob' }))).toMatchObject(refused);
    expect(await check(pathsFor('a'), '--separate')).toMatchObject({ code: 0, err: '' });
  });

  it('is refused with the same clients only if its times are dates', async () => {
    const { code } = await check(pathsFor('a', { process: 1 }, { process: 1 }));
    expect(code).toBe(clock === asDate ? 254 : 0);
  });

  it('is checked file by file if they have other keys or other times', async () => {
    const later = saved(ofSecond(SECOND, { process: 2 }, (time) => clock(time + 10_000)));
    const separate = [pathsFor('a', { process: 1 }, { process: 2, key: 'y' }), [pathsFor('a')[0] as string, later]];
    for (const paths of separate) expect(await check(paths)).toMatchObject({ code: 0, err: '' });
  });
});

it('tells a client from the process that continues another after a timeout', async () => {
  const paths = [
    saved(asOperations([['write', 'c', 1], ...first('a')], { process: 1 })),
    saved(asOperations(SECOND, { process: 2 })),
  ];
  expect((await check(paths)).err).toContain('add --join');
  expect(await check(paths, '--join')).toMatchObject({ code: 1, err: '' });
});

it('takes equal times with fractions as concurrent', async () => {
  const writer: readonly Call[] = [
    ['write', 'a', 0.1, 0.15],
    ['write', 'b', 0.2, 0.9],
  ];
  for (const start of [0.3, 0.4, 0.6, 0.7, 0.8]) {
    const reader: readonly Call[] = [
      ['read', 'a', start, start + 0.01],
      ['read', 'a', 0.9, 1.1],
    ];
    const paths = [saved(asOperations(writer, { process: 1 })), saved(asOperations(reader, { process: 2 }))];
    expect(await check(paths, '--join')).toMatchObject({ code: 0 });
  }
});

it('warns of a file that is empty', async () => {
  const { err } = await check([saved(asOperations(SECOND, { process: 2 })), saved([])], '--join');
  expect(err).toContain('has no events to join');
});

it('joins files without times only for promises that need none', async () => {
  const timeless = (calls: readonly Call[], process: number) => saved(asEvents(calls, { process, time: undefined }));
  const paths = [timeless(first('b'), 1), timeless(SECOND, 2)];
  expect(await check(paths, '--join')).toMatchObject({
    code: 254,
    err: expect.stringContaining('does not record') as string,
  });
  expect(await check(paths, '--join', '--promise', 'sequential')).toMatchObject({ code: 0 });
});

it('refuses files that have no common clock, and a file that is named twice', async () => {
  const path = saved(asOperations(first('a'), { process: 1 }));
  const others = {
    'does not record the time': saved(asEvents(SECOND, { process: 2, time: undefined })),
    'has other times': saved(asOperations(SECOND, { process: 2 }, asDate)),
    'named twice': path,
  };
  for (const [message, other] of Object.entries(others))
    expect(await check([path, other], '--join')).toMatchObject({
      code: 254,
      err: expect.stringContaining(message) as string,
    });
});
