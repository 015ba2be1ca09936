import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lines, run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const check = (path: string, ...more: string[]) => run(['check', path, '--model', 'cas-register', ...more]);
const piped = (text: string, ...more: string[]) => run(['check', '-', '--model', 'cas-register', ...more], text);

/** A write of 41, a write that crashes, and a read. */
const events = (read: string): string[] => [
  '0\t:invoke\t:write\t41',
  ':nemesis\t:info\t:kill\t#<Unreadable {',
  '0\t:ok\t:write\t41',
  '1\t:invoke\t:cas\t[41 42]',
  '1\t:info\t:cas\t[41 42]\tindeterminate: 10.0.0.7:2379 said "no (\n\tat a.B.c(B.java:7)\nCaused by: {',
  '2\t:invoke\t:read\tnil',
  `2\t:ok\t:read\t${read}`,
];
const record = (logger: string, message: string): string =>
  JSON.stringify({ '@timestamp': '2025-05-06T07:08:09Z', message, logger_name: logger, level: 'INFO' });
const stored = (logger: string, message: string): string =>
  `2025-05-06 07:08:09,010{GMT}\tINFO\t[jepsen worker 0] ${logger}: ${message}`;
const logOf = (read: string, layout = stored): string =>
  lines(
    layout('jepsen.core', 'Running test:\n{:generator ({:type :invoke, :f :read} ...)}'),
    ...events(read).map((event) => layout('jepsen.print', event)),
    layout('jepsen.core', 'Run complete, writing'),
  );

describe('the log of a run of Jepsen', () => {
  it.each<readonly [string, typeof stored]>([
    ['jepsen.log', stored],
    ['the console', (logger, text) => `INFO [2025-05-06 07:08:09,010] jepsen worker 0 - ${logger} ${text}`],
    ['the console of 2014', (logger, text) => `INFO  ${logger} - ${text}`],
    ["Logback's default", (logger, text) => `07:08:09.010 [jepsen worker 0] INFO  ${logger} - ${text}`],
    ['colors', (logger, text) => `\u001b[34mINFO\u001b[0;39m \u001b[36m${logger}\u001b[0m: ${text}\u001b[0m`],
    ['a CI service', (logger, text) => stored(logger, text).replace(/^/gm, '[2025-05-06T07:08:09.1Z] ')],
    ['spaces for tabs', (logger, text) => stored(logger, text).replaceAll('\t', '    ')],
    ['a time before each event', (logger, text) => stored(logger, `[ 99120 ] ${text}`)],
    ['JSON', record],
    ['JSON after a prefix', (logger, text) => `control-1  | ${record(logger, text)}`],
    ["Docker's log file", (logger, text) => JSON.stringify({ log: `${stored(logger, text)}\n`, stream: 'stdout' })],
  ])('is read: %s', async (_, layout) => {
    expect(await check(file('run.log', logOf('42', layout)))).toMatchObject({ code: 0, err: '' });
    expect(await piped(logOf('nil', layout))).toMatchObject({ code: 1, err: '' });
  });

  it.each([
    ['history.txt', (text: string) => text],
    ['history.txt from a CI service', (text: string) => text.replace(/^(?=.)/gm, '2025-05-06T07:08:09.1234567Z ')],
  ])('has the same events as %s', async (_, saved) => {
    const converted = await run(['convert', '-'], saved(lines(...events(':on'))));
    expect(converted.out).toContain('"type":"ok","f":"read","value":"on"');
    expect(converted.out).toContain('10.0.0.7:2379 said');
    expect(await run(['convert', '-'], logOf(':on'))).toEqual(converted);
  });

  it.each([
    ['two runs', logOf('41') + logOf('41'), /:15: the events of a second run begin here\n.*line 12/],
    ['a print limit', logOf('[1 2 ...]'), /:11:\d+: a print limit/],
    ['a byte array', logOf('#object["[B" 0x5e "[B@5e"]'), /:11:\d+: this value has the address of a Java array/],
    ['a value without quotes', logOf('two words'), /:11:\d+: unexpected text after the value/],
    ['an unknown type', logOf('41').replace(':ok', ':okay'), /:5: "okay" is not an event type/],
    ['a damaged logger', logOf('41').replace('print: 0\t:ok', 'pr 0\t:ok'), /:5: an event that is damaged/],
    ['a damaged last event', logOf('41').replace('print: 2\t:ok', 'pr 2\t:ok'), /:11: an event that is damaged/],
    ['joined lines', logOf('41').replace('Unreadable {\n', ''), /:4: two events on one line/],
    [
      'bare events at its end',
      logOf('41').replace(/^.*print: (?=2\t)|^.*Run complete.*\n/gm, ''),
      /:10: an event that/,
    ],
    ['no events', lines(stored('jepsen.core', 'Test crashed!')), /no event line/],
  ])('is refused with %s', async (_, text, message) => {
    expect(await piped(text)).toMatchObject({ code: 254, err: expect.stringMatching(message) as string });
  });

  it('skips the events that an old version repeats in its report', async () => {
    const report = lines('Not linearizable. Linearizable prefix was:', '0\t:invoke\t:write\t41', '0\t:ok\t:write\t41');
    expect(await piped(logOf('nil').replace(/.*Run complete.*\n/, report))).toMatchObject({ code: 1, err: '' });
  });

  it('keeps an escape sequence that is part of a value', async () => {
    expect((await run(['convert', '-'], logOf('"\u001b[1mx"'))).out).toContain('"value":"\\u001b[1mx"');
  });

  it.each(['41', '[4 1]', 'nil'])('warns wherever its last event, a read of %s, is cut off', async (read) => {
    const log = logOf(read).replace(/\n.*\n$/, '');
    for (const text of [log, events(read).join('\n')])
      for (let cut = 1; cut < 15; cut++) {
        const { code, err } = await run(
          ['convert', '-'],
          text.slice(0, Math.max(text.lastIndexOf('\n2') + 7, text.length - cut)),
        );
        expect([cut, code, err]).toEqual([cut, 0, expect.stringContaining('cut off')]);
      }
  });
});

describe('history.txt', () => {
  const call = (process: number, f: string, value: string, type = 'ok'): string =>
    lines(`${process}\t:invoke\t:${f}\t${f === 'read' ? 'nil' : value}`, `${process}\t:${type}\t:${f}\t${value}`);
  /** Two threads, of which the second goes on as `next` after a timeout. */
  const runOf = (next: number): string =>
    call(0, 'read', 'nil') + call(1, 'write', '5', 'info') + call(next, 'read', '5').repeat(20);

  it('is refused if a process that Jepsen replaced comes back', async () => {
    expect(await piped(runOf(3))).toMatchObject({ code: 0 });
    const { code, err } = await piped(runOf(3) + runOf(3));
    expect([code, err]).toEqual([254, expect.stringMatching(/:47: the file seems to hold two runs: process 1/)]);
  });

  it('lets the processes of other tools go on after a timeout', async () => {
    const short = call(0, 'write', '5', 'info') + call(1, 'read', '5') + call(0, 'read', '5');
    expect(await piped(short)).toMatchObject({ code: 0 });
    expect(await piped(runOf(1) + call(3, 'read', '5') + call(1, 'read', '5'))).toMatchObject({ code: 0 });
  });

  it('is refused if its lines were joined', async () => {
    const { code, err } = await piped(runOf(3).replaceAll('\n', ' '));
    expect([code, err]).toEqual([254, expect.stringContaining(':1: two events on one line')]);
  });
});

type Event = readonly [
  process: number,
  type: string,
  f: string,
  value: string | number | null,
  ms?: number,
  index?: number,
];

const ednOf = (history: readonly Event[]): string =>
  lines(
    ...history.map(
      ([process, type, f, value, ms, index]) =>
        `{:process ${process}, :type :${type}, :f :${f}, :value ${String(value ?? 'nil')}` +
        `${ms === undefined ? '' : `, :time ${ms * 1e6}`}${index === undefined ? '' : `, :index ${index}`}}`,
    ),
  );
const ndjsonOf = (history: readonly Event[]): string =>
  lines(
    ...history.map(([process, type, f, value, ms, index]) =>
      JSON.stringify({ process, type, f, value, time: ms === undefined ? ms : ms * 1e6, index }),
    ),
  );

describe("Jepsen's store", () => {
  const put = (path: string, text: string): string => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    return file(path, text);
  };
  const history = (written: string, asked: string, read: string): string =>
    ednOf([
      [0, 'invoke', 'write', written],
      [0, 'ok', 'write', written],
      [0, 'invoke', 'read', asked],
      [0, 'ok', 'read', read],
    ]);
  put('store/kv/20250101/jepsen.log', logOf('nil'));
  put('store/kv/20250101/history.edn', '');
  put('store/kv/20250102/history.txt', lines(...events('41')));
  put('store/kv/20250103/test.jepsen', 'JEPSEN');
  put('store/kv/20250104/history.edn', history('[7 1]', '[7 nil]', '[7 2]'));
  put('store/kv/20250104/independent/7/history.edn', history('1', 'nil', '2'));
  put('store/kv/20250104/independent/8/history.edn', history('1', 'nil', '1'));
  put('store/kv/20250104/jepsen.log', logOf('41'));
  put('store/kv/20250104/results.edn', '{:linear {:op {:type :ok},\n :valid? false}}');
  put('store/kv/20250104/test.edn', '{:name "kv"}');
  put('store/kv/20250104/timeline.html', '<html>');
  put('store/kv/20250104/n1/db.log', 'ready');
  put('store/current', 'kv/20250102');
  put('mine/results.edn', history('1', 'nil', '1'));
  symlinkSync('kv/20250104', join(folder, 'store/latest'));

  it.each([
    ['store/kv/20250101', 1],
    ['store/kv/20250102/', 0],
    ['store/current', 0],
    ['store/latest', 1],
    ['store/latest/independent/8', 0],
    ['mine/results.edn', 0],
  ])('%s is checked and converted', async (path, code) => {
    expect((await check(join(folder, path))).code).toBe(code);
    expect((await run(['convert', join(folder, path)])).code).toBe(0);
  });

  it('has each history in the folder independent checked', async () => {
    const { code, out } = await check(join(folder, 'store/latest/independent'), '--json');
    expect([code, JSON.parse(out)]).toMatchObject([1, [{ valid: false }, { valid: true }]]);
  });

  it.each([
    ['store', /not the folder of one run\n.*kv\/20250104"/],
    ['store/kv/20250103', /only in a binary format/],
    ['store/latest/results.edn', /Jepsen's verdict, not a history\n.*latest\/history\.edn"/],
    ['store/latest/test.edn', /not a history\n.*latest\/history\.edn"/],
    ['store/latest/timeline.html', /not a history\n.*latest\/history\.edn"/],
    ['store/latest/n1/db.log', /not a history\n.*latest\/history\.edn"/],
    ['store/latest/n1', /only a part of a run\n.*latest\/history\.edn"/],
  ])('%s gets a message that says what to pass', async (path, message) => {
    for (const ran of [await check(join(folder, path)), await run(['convert', join(folder, path)])])
      expect(ran).toMatchObject({ code: 254, err: expect.stringMatching(message) as string });
  });
});

describe('times that contradict the order of the lines', () => {
  const lateInvocation = (read: number): Event[] => [
    [0, 'invoke', 'write', 5, 7000, 0],
    [0, 'ok', 'write', 5, 7020, 1],
    [1, 'invoke', 'write', 6, 30, 2],
    [1, 'fail', 'write', 6, 7030, 3],
    [2, 'invoke', 'read', null, 7040, 4],
    [2, 'ok', 'read', read, 7050, 5],
  ];
  const byTime = (history: Event[]): Event[] => history.toSorted((a, b) => Number(a[4]) - Number(b[4]));
  const inPairs: Event[] = [
    [0, 'invoke', 'write', 5, 10],
    [0, 'ok', 'write', 5, 50],
    [1, 'invoke', 'read', null, 20],
    [1, 'ok', 'read', null, 60],
  ];
  const lateCompletion: Event[] = [
    [0, 'invoke', 'write', 5, 10],
    [1, 'invoke', 'read', null, 50],
    [0, 'ok', 'write', 5, 20],
    [1, 'ok', 'read', null, 60],
  ];
  const everywhere = async (history: Event[], ...more: string[]) => [
    await check(file('times.edn', ednOf(history)), ...more),
    await check(file('times.ndjson', ndjsonOf(history)), ...more),
    await piped(ednOf(history), ...more),
  ];

  it.each([
    [0, lateInvocation(5)],
    [1, lateInvocation(6)],
    [0, byTime(lateInvocation(5))],
    [1, byTime(lateInvocation(6))],
  ])('get a warning if each order gives exit code %d', async (code, history) => {
    for (const ran of await everywhere(history))
      expect(ran).toMatchObject({ code, err: expect.stringContaining('same in either order') as string });
  });

  it.each([
    ['a false alarm', inPairs, 'invalid by the order of its lines, and valid by time', 1],
    ['a false alarm by microseconds', inPairs.with(1, [0, 'ok', 'write', 5, 20.25]), 'and valid by time', 1],
    ['a false pass by microseconds', lateCompletion.with(2, [0, 'ok', 'write', 5, 49.75]), 'and invalid by time', 0],
    ['a false pass', lateCompletion, 'is valid by the order of its lines, and invalid by time', 0],
  ])('are refused where the lines could give %s, and the advice works', async (_, history, message, byLines) => {
    for (const ran of await everywhere(history))
      expect(ran).toMatchObject({ code: 254, out: '', err: expect.stringContaining(message) as string });
    for (const [order, code] of [['lines', byLines] as const, ['time', 1 - byLines] as const]) {
      for (const ran of await everywhere(history, '--order', order)) expect(ran).toMatchObject({ code, err: '' });
      const converted = await run(['convert', '-', '--order', order], ednOf(history));
      expect(await piped(converted.out)).toMatchObject({ code, err: '' });
    }
  });

  it('pass without a word if they differ by microseconds that decide nothing', async () => {
    const history = inPairs.with(1, [0, 'ok', 'write', 5, 20.25]).with(3, [1, 'ok', 'read', 5, 60]);
    for (const ran of await everywhere(history)) expect(ran).toMatchObject({ code: 0, err: '' });
  });

  it('do not order operations that touch', async () => {
    const touching = inPairs.with(1, [0, 'ok', 'write', 5, 20]);
    expect((await piped(ednOf(touching), '--order', 'time')).code).toBe(0);
  });

  it('are refused if they belong to two runs', async () => {
    const once = lateInvocation(5);
    for (const history of [once, byTime(once).map((event) => event.slice(0, 5) as unknown as Event)])
      expect((await piped(ednOf([...history, ...history]))).code).toBe(254);
  });
});
