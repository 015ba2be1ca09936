import { describe, expect, it } from 'vitest';
import { checkIsolation, checkLinearizable, checkPromise } from '../../checkers/library.js';
import { lines, run, scratchFolder } from '../support/command.js';

type Event = Readonly<Record<string, unknown>>;

const { file } = scratchFolder();
const edn = (data: unknown): string => JSON.stringify(data ?? null).replaceAll('null', 'nil');
const fieldsOf = (event: Event): string[] => Object.entries(event).map(([name, value]) => `:${name} ${edn(value)}`);
const WRITERS = {
  ndjson: (events: readonly Event[]) => lines(...events.map((event) => JSON.stringify(event))),
  json: (events: readonly Event[]) => JSON.stringify(events),
  edn: (events: readonly Event[]) => lines(...events.map((event) => `{${fieldsOf(event).join(', ')}}`)),
};
const AS_WRITTEN = file('as-written.mjs', 'export default (record) => record;');
const WAYS = Object.entries(WRITERS).flatMap(([format, write]) =>
  [[], ['--order', 'lines'], ['--map', AS_WRITTEN]].map((flags) => ({ format, write, flags, how: flags[0] ?? '' })),
);

const call = (process: number, f: string, value: unknown, ending: Event = {}): readonly Event[] => [
  { process, type: 'invoke', f, value },
  { process, type: 'ok', f, value, ...ending },
];
const read = (value: unknown): readonly Event[] => call(0, 'read', null, { value });
const timeout = (f: string, asked: unknown, value: unknown) => call(1, f, asked, { type: 'info', value });
const done = (value: unknown, more: Event = {}): Event => ({ type: 'ok', value, ...more });

const SKEW = [
  done([
    ['r', 'a', null],
    ['append', 'b', 1],
  ]),
  done([
    ['r', 'b', null],
    ['append', 'a', 1],
  ]),
  done([
    ['r', 'a', [1]],
    ['r', 'b', [1]],
  ]),
];

describe.each(WAYS)('$format $how', ({ write, flags }) => {
  async function check(events: readonly Event[], model: string, ...more: readonly string[]) {
    const { code, out, err } = await run(['check', '-', '--model', model, ...flags, ...more], write(events));
    return { code, text: (out + err).replace(/\s+/g, ' ') };
  }

  describe('a timeout with another value', () => {
    const zero = [...call(0, 'write', 1), ...timeout('write', 2, 0)];

    it('goes by its invocation if that explains the history, or if nothing does', async () => {
      expect(await check([...zero, ...read(2)], 'register')).toMatchObject({ code: 0 });
      expect(await check([...read(0), ...zero, ...read(1)], 'register', '--init', '0')).toMatchObject({ code: 0 });
      expect(await check([...zero, ...read(2), ...read(1)], 'register')).toMatchObject({ code: 1 });
      expect(await check([...read(0), ...zero], 'register', '--init', 'null')).toMatchObject({ code: 1 });
    });

    it('may have lost its key too', async () => {
      const events = [...timeout('write', [7, 2], [0, 0]), ...call(0, 'read', [7, null], { value: [7, 2] })];
      expect(await check(events, 'register', '--keyed')).toMatchObject({ code: 0 });
    });

    it.each<[string, readonly Event[]]>([
      ['register', [...zero, ...read(0)]],
      ['register', [...call(0, 'write', 1), ...timeout('write', null, 6), ...read(null)]],
      ['counter', [...call(0, 'add', 1), ...timeout('add', 2, 5), ...read(6)]],
      ['set', [...call(0, 'add', 1), ...timeout('add', 2, 0), ...read([0, 1])]],
      [
        'list-append',
        [
          ...timeout('txn', [['append', 1, 2]], [['append', 1, 0]]),
          ...call(0, 'txn', [['r', 1, null]], { value: [['r', 1, [0]]] }),
        ],
      ],
    ])('is refused if the verdict for a %s depends on it', async (model, events) => {
      const text = expect.stringMatching(/input:\d+.*: process 1 invoked .* unknown outcome for .* --map/) as string;
      expect(await check(events, model)).toEqual({ code: 254, text });
    });
  });

  describe('completions without invocations', () => {
    it('show write skew', async () => {
      const text = expect.stringMatching(/write skew/i) as string;
      expect(await check(SKEW, 'list-append', '--promise', 'serializable')).toEqual({ code: 1, text });
      expect(await check(SKEW, 'list-append', '--promise', 'snapshot-isolation')).toMatchObject({ code: 0 });
    });

    it('have no order but that of their sessions', async () => {
      const stale = (reader: string | number) => [
        done([['r', 'a', [1]]], { process: 2 }),
        { process: 'nemesis', type: 'info', f: 'kill' },
        done([['append', 'a', 1]], { process: 0 }),
        done([['r', 'a', []]], { process: reader }),
      ];
      expect(await check(stale('alice'), 'list-append')).toMatchObject({ code: 0 });
      expect(await check(stale(0), 'list-append')).toMatchObject({ code: 1 });
      const registers = [done(1, { process: 1, f: 'read' }), done(1, { process: 0, f: 'write' })];
      expect(await check(registers, 'register', '--promise', 'sequential')).toMatchObject({ code: 0 });
    });

    it.each([
      [SKEW, ['list-append', '--promise', 'strict-serializable'], 'does not record when transactions ran'],
      [SKEW, ['list-append', '--promise', 'strong-session-serializable'], 'the process is missing'],
      [[done(1, { process: 0, f: 'write' })], ['register'], 'does not record when its operations ran'],
      [[done(1, { process: 0, f: 'enqueue' })], ['queue'], 'does not record when its operations ran'],
      [[done(1, { process: 1, f: 'read' }), ...call(0, 'write', 1)], ['register'], 'invo'],
    ])('are refused where they do not suffice: %#', async (events, [model = '', ...more], message) => {
      expect(await check(events, model, ...more)).toEqual({
        code: 254,
        text: expect.stringContaining(message) as string,
      });
    });

    it('get no real time by a conversion', async () => {
      const { out } = await run(['convert', '-', ...flags], write(SKEW));
      expect(out).not.toContain('invoke');
      expect(await run(['check', '-', '--model', 'list-append'], out)).toMatchObject({ code: 1 });
    });
  });
});

it('lets the library check completions, but not for real time', () => {
  const skew = SKEW.map(({ value }) => ({ type: 'ok', value }) as const);
  const { valid, anomalies, levels } = checkIsolation(skew);
  expect([valid, anomalies[0]?.at, levels['snapshot-isolation']]).toEqual([false, [0, 1], true]);
  expect(() => checkIsolation(skew, { promise: 'strict-serializable' })).toThrow('does not record when');
  const registers = [
    { process: 1, type: 'ok', f: 'read', value: 1 },
    { process: 0, type: 'ok', f: 'write', value: 1 },
  ] as const;
  expect(checkPromise('sequential', registers).valid).toBe(true);
  expect(() => checkLinearizable(registers, 'register')).toThrow('without an invocation');
});
