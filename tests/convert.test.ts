import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { main } from '../app/cli/main.js';
import { FORMAT_NAMES, type HistoryFormat } from '../app/formats/formats.js';
import { openHistory } from '../app/formats/import/open-history.js';
import type { Op } from '../src/history/op.js';

const DATA = fileURLToPath(new URL('../../shared/data/', import.meta.url));
const DOCUMENT = readFileSync(new URL('../docs/formats.md', import.meta.url), 'utf8');
const folder = mkdtempSync(join(tmpdir(), 'faultline-convert-'));
afterAll(() => rmSync(folder, { recursive: true }));

interface Ran {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

async function run(argv: readonly string[], stdin = ''): Promise<Ran> {
  let [out, err] = ['', ''];
  const code = await main(argv, {
    out: (text) => void (out += text),
    err: (text) => void (err += text),
    environment: {},
    signal: new AbortController().signal,
    terminal: false,
    columns: 100,
    stdin: Readable.from([Buffer.from(stdin)]),
  });
  return { code, out, err };
}

function file(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

/**
 * A stale read, in every format: process 0 writes 1, process 1 reads 0; a write of 2 is left open, and one of 3 fails.
 */
const STALE: Readonly<Record<HistoryFormat, string>> = {
  ndjson: lines(
    '{"process":0,"type":"invoke","f":"write","value":1}',
    '{"process":0,"type":"ok","f":"write","value":1}',
    '{"process":2,"type":"invoke","f":"write","value":2}',
    '{"process":1,"type":"invoke","f":"read","value":null}',
    '{"process":1,"type":"ok","f":"read","value":0}',
    '{"process":0,"type":"invoke","f":"write","value":3}',
    '{"process":0,"type":"fail","f":"write","value":3,"error":{"code":"refused"}}',
  ),
  json:
    '[{"process":0,"type":"invoke","f":"write","value":1},\n{"process":0,"type":"ok","f":"write","value":1},\n' +
    '{"process":2,"type":"invoke","f":"write","value":2},\n{"process":1,"type":"invoke","f":"read","value":null},\n' +
    '{"process":1,"type":"ok","f":"read","value":0},\n{"process":0,"type":"invoke","f":"write","value":3},\n' +
    '{"process":0,"type":"fail","f":"write","value":3,"error":"refused"}]\n',
  edn:
    '[{:process 0, :type :invoke, :f :write, :value 1}\n {:process 0, :type :ok, :f :write, :value 1}\n' +
    ' {:process 2, :type :invoke, :f :write, :value 2}\n {:process 1, :type :invoke, :f :read, :value nil}\n' +
    ' {:process 1, :type :ok, :f :read, :value 0}\n {:process 0, :type :invoke, :f :write, :value 3}\n' +
    ' {:process 0, :type :fail, :f :write, :value 3, :error :refused}]\n',
  'jepsen-log': lines(
    'starting',
    'INFO  jepsen.util - 0\t:invoke\t:write\t1',
    'INFO  jepsen.util - 0\t:ok\t:write\t1',
    'INFO  jepsen.util - 2\t:invoke\t:write\t2',
    'INFO  jepsen.util - 1\t:invoke\t:read\tnil',
    'INFO  jepsen.util - 1\t:ok\t:read\t0',
    'INFO  jepsen.util - 0\t:invoke\t:write\t3',
    'INFO  jepsen.util - 0\t:fail\t:write\t:refused',
    'done',
  ),
  'jepsen-txt': lines(
    '0  :invoke :write  1',
    '0  :ok :write  1',
    '2  :invoke :write  2',
    '1  :invoke :read  nil',
    '1  :ok :read  0',
    '0\t:invoke\t:write\t3',
    '0\t:fail\t:write\t3\t:refused',
  ),
};

function lines(...all: readonly string[]): string {
  return `${all.join('\n')}\n`;
}

async function opsOf(text: string, options: { readonly keyed?: boolean } = {}): Promise<readonly Op[]> {
  const ops: Op[] = [];
  const { batches } = await openHistory(Readable.from([Buffer.from(text)]), { name: 'written', ...options });
  for await (const batch of batches) ops.push(...batch);
  return ops;
}

const PAIRS = FORMAT_NAMES.flatMap((from) => (['ndjson', 'edn'] as const).map((to) => [from, to] as const));

describe('faultline convert', () => {
  it.each(PAIRS)('reads %s and writes %s, to a file and to standard output', async (from, to) => {
    const source = file(`stale.${from}`, STALE[from]);
    const out = join(folder, `${from}.${to}`);
    const written = await run(['convert', source, '--out', out]);
    expect(written).toEqual({ code: 0, out: '', err: `${out}: 7 events (from ${from})\n` });
    const text = readFileSync(out, 'utf8');
    expect(await run(['convert', '-', '--to', to], STALE[from])).toEqual({ code: 0, out: text, err: '' });
    expect(await run(['convert', source, '--to', to, '--format', from])).toEqual({ code: 0, out: text, err: '' });
    expect(await opsOf(text)).toEqual(await opsOf(STALE.ndjson));
  });

  it('writes the same again from what it wrote', async () => {
    for (const to of ['ndjson', 'edn']) {
      const once = (await run(['convert', '-', '--to', to], STALE.edn)).out;
      expect((await run(['convert', '-', '--to', to], once)).out).toBe(once);
    }
  });

  it('keeps keys: as a field of ndjson, as a tuple of edn', async () => {
    const tuples =
      '{:process 0, :type :invoke, :f :read, :value ["x" nil]}{:process 0, :type :ok, :f :read, :value ["x" [1 2]]}';
    const keyed = (await run(['convert', '-', '--keyed', '--to', 'ndjson'], tuples)).out;
    expect(keyed.split('\n')[1]).toBe(
      '{"index":1,"time":1,"process":0,"type":"ok","f":"read","value":[1,2],"key":"x"}',
    );
    const back = (await run(['convert', '-', '--to', 'edn'], keyed)).out;
    expect(back.split('\n')[1]).toBe('{:type :ok, :f :read, :value ["x" [1 2]], :process 0, :time 1, :index 1}');
    expect(await opsOf(back, { keyed: true })).toEqual(await opsOf(keyed));
    // Nobody but the user knows that it is a tuple.
    expect((await opsOf(back))[1]).toMatchObject({ value: ['x', [1, 2]] });
  });

  it('replaces a file only if it is told to', async () => {
    const out = file('there.ndjson', 'mine');
    const refused = await run(['convert', '-', '--out', out], STALE.edn);
    expect(refused).toMatchObject({ code: 254, out: '' });
    expect(refused.err).toMatch(/there\.ndjson is there already\n.*--force/);
    expect(readFileSync(out, 'utf8')).toBe('mine');
    expect((await run(['convert', '-', '--out', out, '--force'], STALE.edn)).code).toBe(0);
    expect(await opsOf(readFileSync(out, 'utf8'))).toHaveLength(7);
  });

  it.each<readonly [string, string, RegExp]>([
    [
      'broken.ndjson',
      '{"process":0,"type":"invoke","f":"read","value":null}\n{oops}\n',
      /broken\.ndjson:2:2: not JSON/,
    ],
    [
      'broken.edn',
      '[{:process 0, :type :invoke, :f :read}\n {:process 0, :type :okay, :f :read}]',
      /broken\.edn:2:2: "okay" is not a type of event/,
    ],
    ['cut.edn', '[{:process 0, :type :invoke, :f :read}\n', /cut\.edn:2:1: the list of events is not closed/],
    [
      'broken.json',
      '[{"process":0,"type":"invoke","f":"read"},\n {"process":0 "type":"ok"}]',
      /broken\.json:2:15: not JSON/,
    ],
    ['broken.txt', '0 :invoke :read nil\noops\n', /broken\.txt:2:1: expected "process :type :name value"/],
    ['broken.log', 'INFO  jepsen.util - 0 :invoke :write [1 2\n', /broken\.log:1:38: not closed by "\]"/],
    ['page.html', '<html>', /page\.html: not a history of a known format, it begins with "<html>"/],
    [
      'unpaired.edn',
      '{:process 0, :type :ok, :f :read, :value 3}',
      /unpaired\.edn:1:1: process 0 completes read \(ok\) that it did not invoke/,
    ],
  ])('says where %s is malformed, exits 254 and leaves nothing behind', async (name, text, message) => {
    const source = file(name, text);
    const before = readdirSync(folder);
    const ran = await run(['convert', source, '--out', join(folder, 'never.ndjson')]);
    expect(ran.err).toMatch(message);
    expect(ran.err).not.toMatch(/\n\s+at .*:\d+:\d+/);
    expect(ran).toMatchObject({ code: 254, out: '' });
    expect(readdirSync(folder)).toEqual(before);
    const checked = await run(['check', source, '--model', 'register']);
    expect(checked.err).toMatch(message);
    expect(checked.code).toBe(254);
  });

  it('refuses what cannot be written, and leaves nothing behind', async () => {
    mkdirSync(join(folder, 'a-folder'));
    const before = readdirSync(folder);
    for (const out of [join(folder, 'missing', 'x.ndjson'), join(folder, 'a-folder')]) {
      const ran = await run(['convert', '-', '--out', out, '--force'], STALE.edn);
      expect(ran).toMatchObject({ code: 254, out: '' });
      expect(ran.err).toContain(`${out} cannot be written`);
    }
    expect(readdirSync(folder)).toEqual(before);
  });

  it('leaves a file alone that was to be replaced by what is malformed', async () => {
    const out = file('kept.ndjson', STALE.ndjson);
    expect((await run(['convert', '-', '--out', out, '--force'], `${STALE.edn}]`)).code).toBe(254);
    expect(readFileSync(out, 'utf8')).toBe(STALE.ndjson);
    expect(existsSync(`${out}.part`)).toBe(false);
  });

  it('leaves out a last line that was cut off, and says so', async () => {
    const ran = await run(['convert', '-', '--to', 'ndjson'], `${STALE.ndjson}{"process":0,"ty`);
    expect(ran.code).toBe(0);
    expect(ran.err).toMatch(/line 8 was cut off/);
    expect(await opsOf(ran.out)).toHaveLength(7);
  });

  it('names the formats that it knows', async () => {
    const reading = await run(['convert', '-', '--format', 'xml'], STALE.edn);
    expect(reading).toMatchObject({ code: 254 });
    for (const format of FORMAT_NAMES) expect(reading.err).toContain(format);
    expect((await run(['convert', '-', '--to', 'json'], STALE.edn)).err).toMatch(
      /unknown format to write "json".*\n.*ndjson, edn/,
    );
  });
});

/** The same events in every format: `write` a and then b, and a read that sees a; all three as the format has them. */
function rewritten(a: string, b: string): Readonly<Record<HistoryFormat, string>> {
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

/** Events of a register in every format that has places: [process, type, f, value, index, time]. */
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

describe('events whose order contradicts what they say of it', () => {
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

  it('are told by dates, too', async () => {
    const dates = [
      '2026-01-31T12:00:01Z',
      '2026-01-31T12:00:09.5Z',
      '2026-01-31 12:00:02',
      '2026-01-31T13:00:03+01:00',
    ];
    const [, json, edn] = placed(written.map((event, i) => [...event, undefined, dates[i]]));
    for (const [name, text] of [json, edn] as readonly (readonly [string, string])[]) {
      expect((await run(['check', file(name, text), '--model', 'register'])).err).toMatch(
        /time: expected at least 1769860809500000000, found 1769860802000000000/,
      );
      expect(
        (await run(['check', file(name, text.replace(dates[0] ?? '', 'noon')), '--model', 'register'])).err,
      ).toMatch(/:1:\d: time: expected nanoseconds from 0 up, found "noon"/);
    }
  });

  it('are read where times go back by microseconds, and keep them when they are converted', async () => {
    const times = [
      1_766_417_303_100_000_000n,
      1_766_417_303_103_000_000n,
      1_766_417_303_102_999_001n,
      1_766_417_303_105_000_007n,
    ];
    const [ndjson = ['', '']] = placed(written.map((event, i) => [...event, i, i]));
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
function named(one: string, other: string, value: number): Readonly<Record<HistoryFormat, string>> {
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
    FORMAT_NAMES.flatMap((format) =>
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

  it('have keys, and get the argument of what failed back', async () => {
    const history =
      '["w" :invoke :write [7 1]]["w" :ok :write [7 1]]["v" :invoke :write [7 2]]["v" :info :write :timeout]["w" ' +
      ':invoke :read [7 nil]]["w" :ok :read [7 2]]';
    expect((await run(['check', '-', '--model', 'register', '--keyed'], history)).code).toBe(0);
    expect((await run(['convert', '-', '--keyed'], history)).out.split('\n')[3]).toBe(
      '{"index":3,"time":3,"process":"v","type":"info","f":"write","value":2,"key":7}',
    );
  });

  it('are called by numbers that the message explains, however great their own are', async () => {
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
      err: expect.stringContaining('2 events of bob are not judged: no model has an operation "connect"') as string,
    });
    expect(
      await run(['check', '-', '--model', 'register'], connect.replaceAll('bob', 'chaos') + history),
    ).toMatchObject({ code: 0, err: expect.stringContaining('2 events of chaos') as string });
  });

  it('complete what they invoked, like those that have numbers', async () => {
    expect(
      (await run(['check', '-', '--model', 'register'], '{"process":"alice","type":"ok","f":"read","value":1}\n')).err,
    ).toMatch(/event 0: completion of process alice without an invocation/);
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
    FORMAT_NAMES.flatMap((format) => [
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

  it('that no double holds tell keys apart, and may be an initial value', async () => {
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

describe('faultline check', () => {
  it.each(FORMAT_NAMES)('gives the verdict on %s, from a file and from standard input', async (format) => {
    const direct = await run([
      'check',
      file(`judged.${format}`, STALE[format]),
      '--model',
      'register',
      '--init',
      '0',
      '--json',
    ]);
    const piped = await run(['check', '-', '--model', 'register', '--init', '0', '--json'], STALE[format]);
    for (const { code, out } of [direct, piped]) {
      expect(code).toBe(1);
      expect(JSON.parse(out)).toMatchObject({
        valid: false,
        operations: 4,
        anomalies: [{ kind: 'stale-read', ops: [0, 1, 3, 4] }],
      });
    }
  });

  it('takes keyed tuples as registers of their own', async () => {
    const tuples =
      '{:process 0, :type :invoke, :f :write, :value [1 5]}{:process 0, :type :ok, :f :write, :value [1 ' +
      '5]}{:process 0, :type :invoke, :f :read, :value [2 nil]}{:process 0, :type :ok, :f :read, :value [2 nil]}';
    expect((await run(['check', '-', '--model', 'register', '--keyed'], tuples)).code).toBe(0);
    expect(
      (await run(['check', '-', '--model', 'register', '--keyed'], tuples.replace(/\[2 nil\]\}$/, '[2 7]}'))).code,
    ).toBe(1);
  });
});

interface Row {
  readonly file: string;
  readonly expected: string | null;
}

const CORPORA = [
  ['porcupine/jepsen/', 12, 'cas-register'],
  ['knossos/cas-register/', 60, 'cas-register'],
  ['porcupine/kv/', 9, 'kv'],
] as const;

describe.each(CORPORA)('recorded histories of %s', (prefix, most, model) => {
  const present = existsSync(DATA + prefix);

  it.skipIf(!present)(
    `have their verdicts, as they are and converted${present ? '' : ` (skipped: ../shared/data/${prefix} is missing)`}`,
    async () => {
      const rows = (JSON.parse(readFileSync(`${DATA}manifest.json`, 'utf8')) as readonly Row[]).filter(
        (row) => row.file.startsWith(prefix) && existsSync(DATA + row.file),
      );
      const chosen = rows.filter((_, i) => i % Math.ceil(rows.length / most) === 0 || rows.length <= most);
      expect(chosen.length).toBeGreaterThan(1);
      const flags = ['--model', model];
      for (const row of chosen) {
        // Where nothing succeeded, nothing is proved.
        const expected = row.expected !== 'valid' ? 1 : /:ok\b/.test(readFileSync(DATA + row.file, 'utf8')) ? 0 : 2;
        expect([row.file, (await run(['check', DATA + row.file, ...flags])).code]).toEqual([row.file, expected]);
        for (const to of ['ndjson', 'edn']) {
          const { out } = await run(['convert', DATA + row.file, '--to', to]);
          const keyed = to === 'edn' && model === 'kv' ? ['--keyed'] : [];
          expect([row.file, to, (await run(['check', '-', ...flags, ...keyed], out)).code]).toEqual([
            row.file,
            to,
            expected,
          ]);
        }
      }
    },
    120_000,
  );
});

describe('docs/formats.md', () => {
  it('has a section for every format, with an example that reads as that format', async () => {
    const found = [...DOCUMENT.matchAll(/^## `([a-z-]+)`.*\n\n((?: {4}.*\n)+)/gm)].map(
      ([, format = '', example = '']) => ({ format, text: example.replace(/^ {4}/gm, '') }),
    );
    expect(found.map(({ format }) => format)).toEqual([...FORMAT_NAMES]);
    for (const { format, text } of found) {
      const opened = await openHistory(Readable.from([Buffer.from(text)]), { name: format });
      const ops: Op[] = [];
      for await (const batch of opened.batches) ops.push(...batch);
      expect([format, opened.format, ops.map(({ type, f, value }) => [type, f, value])]).toEqual([
        format,
        format,
        [
          ['invoke', 'write', 3],
          ['ok', 'write', 3],
          ['invoke', 'cas', [3, 4]],
          ['fail', 'cas', [3, 4]],
        ],
      ]);
    }
  });
});

describe('a signal', () => {
  const COMMAND = fileURLToPath(new URL('../bin/faultline.js', import.meta.url));
  const LINES =
    '{"process":0,"type":"invoke","f":"read","value":null}\n{"process":0,"type":"ok","f":"read","value":null}\n'.repeat(
      5000,
    );

  /**
   * Starts the command on a history that does not end, and sends the signal once it has taken more of it than a pipe
   * holds.
   */
  async function interrupted(
    args: readonly string[],
  ): Promise<{ readonly code: number | null; readonly signal: NodeJS.Signals | null }> {
    const child = spawn(process.execPath, [COMMAND, ...args], { stdio: ['pipe', 'ignore', 'ignore'] });
    const ended = new Promise<{ readonly code: number | null; readonly signal: NodeJS.Signals | null }>(
      (resolve) => void child.once('exit', (code, signal) => resolve({ code, signal })),
    );
    child.stdin.on('error', () => undefined);
    let taken = 0;
    const feed = (): void => {
      taken++;
      if (!child.stdin.destroyed && child.exitCode === null && child.signalCode === null)
        child.stdin.write(LINES, () => setImmediate(feed));
    };
    feed();
    await vi.waitUntil(() => taken > 20, { timeout: 20_000, interval: 10 });
    child.kill('SIGINT');
    return ended;
  }

  it('ends a conversion with exit code 130, and leaves nothing behind', async () => {
    const out = join(folder, 'endless.ndjson');
    expect(await interrupted(['convert', '-', '--out', out])).toEqual({ code: 130, signal: null });
    expect([existsSync(out), existsSync(`${out}.part`)]).toEqual([false, false]);
  });

  it('ends a check at once', async () => {
    expect(await interrupted(['check', '-', '--model', 'register'])).toEqual({ code: null, signal: 'SIGINT' });
  });
});
