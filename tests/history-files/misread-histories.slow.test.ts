import { describe, expect, it } from 'vitest';
import type { EventFormat } from '../../runner/formats/formats.js';
import { lines, run, scratchFolder } from '../support/command.js';
import { EVENT_FORMAT_NAMES } from '../support/sample-histories.js';

const { file } = scratchFolder();

/**
 * The same history in every format: a write of a, a write of b, and a read of a. The values use the format's syntax.
 */
function rewritten(a: string, b: string): Readonly<Record<EventFormat, string>> {
  const events = [
    ['invoke', 'write', a],
    ['ok', 'write', a],
    ['invoke', 'write', b],
    ['ok', 'write', b],
    ['invoke', 'read', null],
    ['ok', 'read', a],
  ] as const;
  const json = events.map(([type, f, value]) => `{"process":0,"type":"${type}","f":"${f}","value":${value ?? 'null'}}`);
  const words = events.map(([type, f, value]) => `0\t:${type}\t:${f}\t${value ?? 'nil'}`);
  return {
    ndjson: lines(...json),
    json: `[${json.join(',\n')}]`,
    edn: lines(...events.map(([type, f, value]) => `{:process 0, :type :${type}, :f :${f}, :value ${value ?? 'nil'}}`)),
    'jepsen-log': lines(...words.map((line) => `INFO  jepsen.util - ${line}`)),
    'jepsen-txt': lines(...words),
  };
}

/** Register events, given as [process, type, f, value, index, time], in every format that records indices or times. */
function placed(
  events: readonly (readonly [
    number | string,
    string,
    string,
    number | null,
    number | undefined,
    number | string | undefined,
  ])[],
): readonly (readonly [string, string])[] {
  const json = events.map(([process, type, f, value, index, time]) =>
    JSON.stringify({ process, type, f, value, index, time }),
  );
  const edn = events.map(
    ([process, type, f, value, index, time]) =>
      `{:process ${process}, :type :${type}, :f :${f}, ` +
      `:value ${value ?? 'nil'}${index === undefined ? '' : `, :index ${index}`}` +
      `${time === undefined ? '' : `, :time ${JSON.stringify(time)}`}}`,
  );
  return [
    ['placed.ndjson', lines(...json)],
    ['placed.json', `[${json.join(',\n')}]`],
    ['placed.edn', lines(...edn)],
  ];
}

describe('events whose order contradicts their indices or times', () => {
  const written = [
    [0, 'invoke', 'write', 1],
    [0, 'ok', 'write', 1],
    [1, 'invoke', 'read', null],
    [1, 'ok', 'read', null],
  ] as const;

  it.each<readonly [string, RegExp, readonly (number | undefined)[], readonly (number | undefined)[]]>([
    [
      'by index',
      /placed\.\w+:3:\d+: index: expected a number above 4, found 2\n.*sort them by index/,
      [1, 4, 2, 3],
      [],
    ],
    ['by time', /placed\.\w+:3:\d+: time: expected at least 9000, found 2000/, [], [1000, 9000, 2000, 3000]],
    ['by time in seconds', /placed\.\w+:3:\d+: time: expected at least 0\.9, found 0\.2/, [], [0.1, 0.9, 0.2, 0.3]],
    ['as two runs', /placed\.\w+:3:\d+: index: expected a number above 1, found 0/, [0, 1, 0, 1], []],
  ])('are refused in every format: %s', async (_how, message, indices, times) => {
    for (const [name, text] of placed(written.map((event, i) => [...event, indices[i], times[i]]))) {
      for (const ran of [
        await run(['check', file(name, text), '--model', 'register']),
        await run(['convert', file(name, text)]),
      ]) {
        expect([name, ran.code, ran.out]).toEqual([name, 254, '']);
        expect(ran.err).toMatch(message);
      }
      expect((await run(['check', '-', '--model', 'register'], text)).code).toBe(254);
    }
  });

  it('are also detected by their dates', async () => {
    const dates = [
      '2026-01-31T12:00:01Z',
      '2026-01-31T12:00:09.5Z',
      '2026-01-31 12:00:02Z',
      '2026-01-31T13:00:03+01:00',
    ];
    const [, json, edn] = placed(written.map((event, i) => [...event, undefined, dates[i]]));
    for (const [name, text] of [json, edn] as readonly (readonly [string, string])[]) {
      expect((await run(['check', file(name, text), '--model', 'register'])).err).toMatch(
        /time: expected at least 1769860809500000000, found 1769860802000000000/,
      );
      expect(
        (await run(['check', file(name, text.replace(dates[0] ?? '', 'noon')), '--model', 'register'])).err,
      ).toMatch(/:1:\d: time: expected a non-negative number of nanoseconds, found "noon"/);
    }
  });

  it('are read where times go back by microseconds, and keep them when they are converted', async () => {
    const times = [
      1_766_417_303_100_000_000n,
      1_766_417_303_103_000_000n,
      1_766_417_303_102_999_001n,
      1_766_417_303_105_000_007n,
    ];
    const [ndjson = ['', '']] = placed(
      [...written.slice(0, 3), [1, 'ok', 'read', 2] as const].map((event, i) => [...event, i, i]),
    );
    const text = ndjson[1].replace(/"time":(\d)/g, (_, i: string) => `"time":${times[Number(i)]}`);
    expect((await run(['check', file('back.ndjson', text), '--model', 'register'])).code).toBe(1);
    const edn = (await run(['convert', '-', '--to', 'edn'], text)).out;
    expect([...edn.matchAll(/:time (\d+)/g)].map(([, time = '']) => BigInt(time))).toEqual(times);
    const back = (await run(['convert', '-', '--to', 'ndjson'], edn)).out;
    expect([...back.matchAll(/"time":(\d+)/g)].map(([, time = '']) => BigInt(time))).toEqual(times);
    expect((await run(['check', '-', '--model', 'register'], back)).code).toBe(1);
  });
});

/** Two clients and a nemesis in every format: the first writes 1, the second 2, and the first reads `value`. */
function named(one: string, other: string, value: number): Readonly<Record<EventFormat, string>> {
  const events = [
    [one, 'invoke', 'write', 1],
    [one, 'ok', 'write', 1],
    ['nemesis-1', 'invoke', 'start', null],
    [other, 'invoke', 'write', 2],
    ['nemesis-1', 'ok', 'start', null],
    [other, 'ok', 'write', 2],
    [one, 'invoke', 'read', null],
    [one, 'ok', 'read', value],
  ] as const;
  const json = events.map(([process, type, f, of]) =>
    JSON.stringify({ process: /^\d+$/.test(process) ? Number(process) : process, type, f, value: of }),
  );
  const who = (process: string): string =>
    /^\d+$/.test(process) ? process : process.includes(' ') ? JSON.stringify(process) : `:${process}`;
  const words = events.map(([process, type, f, of]) => `${who(process)}\t:${type}\t:${f}\t${of ?? 'nil'}`);
  return {
    ndjson: lines(...json),
    json: `[${json.join(',\n')}]`,
    edn: lines(
      ...events.map(
        ([process, type, f, of]) => `{:process ${who(process)}, :type :${type}, :f :${f}, :value ${of ?? 'nil'}}`,
      ),
    ),
    'jepsen-log': lines(...words.map((line) => `INFO  jepsen.util - ${line}`)),
    'jepsen-txt': lines(...words),
  };
}

describe('clients that have names', () => {
  it.each(
    EVENT_FORMAT_NAMES.flatMap((format) =>
      [
        ['worker-1', 'worker-2'],
        ['worker-1', '1'],
        ['7', 'the other'],
      ].map(([one = '', other = '']) => [format, one, other] as const),
    ),
  )('are judged in %s: %s and %s', async (format, one, other) => {
    for (const [value, code] of [
      [1, 1],
      [2, 0],
    ] as const) {
      const history = named(one, other, value)[format];
      expect(await run(['check', file(`named.${format}`, history), '--model', 'register', '--json'])).toMatchObject({
        code,
        out: expect.stringContaining('"operations": 3') as string,
      });
      expect((await run(['check', '-', '--model', 'register'], history)).code).toBe(code);
      for (const to of ['ndjson', 'edn'])
        expect([
          to,
          (await run(['check', '-', '--model', 'register'], (await run(['convert', '-', '--to', to], history)).out))
            .code,
        ]).toEqual([to, code]);
    }
  });

  it('can use keys, and a failed operation keeps its argument', async () => {
    const history =
      '["w" :invoke :write [7 1]]["w" :ok :write [7 1]]["v" :invoke :write [7 2]]["v" :info :write :timeout]["w" ' +
      ':invoke :read [7 nil]]["w" :ok :read [7 2]]';
    expect((await run(['check', '-', '--model', 'register', '--keyed'], history)).code).toBe(0);
    expect((await run(['convert', '-', '--keyed'], history)).out.split('\n')[3]).toBe(
      '{"index":3,"time":3,"process":"v","type":"info","f":"write","value":2,"key":7}',
    );
  });

  it('get numbers that the message explains, even beside very large process numbers', async () => {
    const stale = named('alice', '140735340871680', 1).ndjson;
    expect(await run(['check', '-', '--model', 'register'], stale)).toMatchObject({
      code: 1,
      err: 'faultline: names of the processes: 0 is alice, 1 is 140735340871680\n',
    });
  });

  it('are not called valid if something that they did is left out', async () => {
    const history = named('alice', 'bob', 2).ndjson;
    const connect = lines(
      '{"process":"bob","type":"invoke","f":"connect"}',
      '{"process":"bob","type":"ok","f":"connect","value":null}',
    );
    expect(await run(['check', '-', '--model', 'register'], connect + history)).toMatchObject({
      code: 2,
      err: expect.stringContaining('2 events of bob are not checked: no model has an operation "connect"') as string,
    });
    expect(
      await run(['check', '-', '--model', 'register'], connect.replaceAll('bob', 'chaos') + history),
    ).toMatchObject({ code: 0, err: expect.stringContaining('2 events of chaos') as string });
  });

  it('are left out with a warning if their name starts with nemesis', async () => {
    const read = ['invoke', 'ok'].map((type) => JSON.stringify({ process: 'nemesis-2', type, f: 'read', value: 9 }));
    const history = named('alice', 'bob', 2).ndjson + lines(...read);
    for (const source of ['-', file('nemesis.ndjson', history)]) {
      const { code, err } = await run(['check', source, '--model', 'register'], history);
      expect([code, err]).toEqual([0, expect.stringMatching(/2 events of nemesis-2 are not checked: .*rename it/)]);
    }
  });

  it('are judged in a log that writes their names without a colon', async () => {
    for (const [value, code] of [
      [1, 1],
      [2, 0],
    ] as const) {
      const log = named('0', 'worker-1', value)['jepsen-log'].replaceAll(':worker', 'worker');
      expect((await run(['check', '-', '--model', 'register'], log)).code).toBe(code);
    }
  });

  it('are not taken for a nemesis because they capitalize an operation', async () => {
    const history = named('0', 'bob', 1).ndjson.replace(/(bob.*)write/g, '$1Write');
    expect((await run(['check', '-', '--model', 'register'], history)).code).toBe(2);
  });

  it('complete what they invoked, like those that have numbers', async () => {
    const excerpt = '{"process":"alice","type":"ok","f":"read","value":1}\n{"process":0,"type":"invoke","f":"read"}\n';
    expect((await run(['check', '-', '--model', 'register'], excerpt)).err).toMatch(
      /event 0: completion of process alice without an invocation/,
    );
  });
});

describe('numbers', () => {
  const apart = [
    ['9007199254740992', '9007199254740993'],
    ['-9223372036854775808', '-9223372036854775807'],
    ['0.1234567890123456789', '0.1234567890123456780'],
    ['[9007199254740993 1]', '[9007199254740992 1]'],
    ['9007199254740993', '"9007199254740993"'],
  ] as const;
  const alike = [
    ['1', '1.0'],
    ['1e20', '100000000000000000000'],
    ['9007199254740993', '9007199254740993.0'],
  ] as const;

  it.each(
    EVENT_FORMAT_NAMES.flatMap((format) => [
      ...apart.map((pair) => [format, 'apart', ...pair] as const),
      ...alike.map((pair) => [format, 'alike', ...pair] as const),
    ]),
  )('in %s are kept %s: %s and %s, also once converted', async (format, how, a, b) => {
    const text = (value: string): string => (format.endsWith('json') ? value.replace(' ', ', ') : value);
    const history = rewritten(text(a), text(b))[format];
    const code = how === 'apart' ? 1 : 0;
    expect((await run(['check', file(`numbers.${format}`, history), '--model', 'register'])).code).toBe(code);
    expect((await run(['check', '-', '--model', 'register'], history)).code).toBe(code);
    for (const to of ['ndjson', 'edn']) {
      const { out } = await run(['convert', '-', '--to', to], history);
      expect([to, (await run(['check', '-', '--model', 'register'], out)).code]).toEqual([to, code]);
    }
  });

  it('too large for a double work as keys and as initial values', async () => {
    const keyed = (key: string): string =>
      `{"process":0,"type":"invoke","f":"write","value":1,"key":${key}}\n` +
      `{"process":0,"type":"ok","f":"write","value":1,"key":${key}}\n`;
    const read =
      '{"process":0,"type":"invoke","f":"read","value":null,"key":9007199254740993}\n' +
      '{"process":0,"type":"ok","f":"read","value":1,"key":9007199254740993}\n';
    for (const [key, code] of [
      ['9007199254740993', 0],
      ['9007199254740992', 1],
      ['"9007199254740993"', 1],
    ] as const) {
      expect([key, (await run(['check', file('keys.ndjson', keyed(key) + read), '--model', 'register'])).code]).toEqual(
        [key, code],
      );
      expect([key, (await run(['check', '-', '--model', 'register'], keyed(key) + read)).code]).toEqual([key, code]);
    }
    const initial = '0 :invoke :read nil\n0 :ok :read 9007199254740993\n';
    expect((await run(['check', '-', '--model', 'register', '--init', '9007199254740993'], initial)).code).toBe(0);
    expect((await run(['check', '-', '--model', 'register', '--init', '9007199254740992'], initial)).code).toBe(1);
  });
});
