import { describe, expect, it } from 'vitest';
import { History, type Anomaly, type AnomalyLogCell, type AnomalyPartition } from '../../../src/internal.js';
import { historyOf, KILL, records, type Call } from '../../delivery/testing/mishaps.js';
import { CONTEXT, script } from '../../testing/script.js';
import { log } from '../index.js';

const PROMISE = 'exactly-once+fifo';

const send = (value: unknown, offset: number | null, node = 'n1'): Call => [0, node, 'send', value, offset];
const poll = (process: number, ...values: unknown[]): Call => [process, 'n2', 'poll', 0, records(...values)];
const call = (process: number, f: string, value: string, result = `ok ${value}`): readonly string[] => [
  `${process} ${f} ${value}`,
  `${process} ${result}`,
];

async function findingIn(history: History, kind: string): Promise<Anomaly | undefined> {
  const { anomalies } = await log({ promise: PROMISE }).check(history, CONTEXT);
  return anomalies.find((anomaly) => anomaly.kind === kind);
}

/** The lines of all partitions of the first finding of a kind. */
async function drawn(history: History, kind: string): Promise<readonly string[]> {
  return (await findingIn(history, kind))?.log?.partitions.flatMap(linesOf) ?? [];
}

function linesOf({ name, columns, rows }: AnomalyPartition): readonly string[] {
  const cellText = ({ value = '-', note, wrong }: AnomalyLogCell): string =>
    value + (note === undefined ? '' : `(${wrong ? '✗ ' : ''}${note})`);
  const lines = rows.map(({ client, isSend, group, node, outcome, alike, cells }) => {
    const head = [client, isSend ? 'sent' : 'read', group, node, outcome, alike && `+${alike}`].filter(Boolean);
    const texts = columns.map((_, n) => cells.filter(({ column }) => column === n).map(cellText)[0] ?? '.');
    return `${head.join(' ')}: ${texts.join(' ')}`;
  });
  const heads = columns.map(({ offset = '?', isAfterGap }) => (isAfterGap ? `| ${offset}` : offset));
  return [`${name}: ${heads.join(' ')}`, ...lines];
}

describe('the drawing of a finding in a log', () => {
  it('shows where a record was confirmed, and what the later readers saw there', async () => {
    const before = [send(411, 0), send(412, 1), send(413, 2), poll(1, 411)];
    const after = [send(530, 1, 'n2'), send(531, 2, 'n2'), poll(1, 411, 530, 531), poll(2, 411, 530, 531)];
    expect(await drawn(historyOf([...before, KILL, ...after], 'p0'), 'lost-acknowledged')).toEqual([
      'p0: 0 1 2',
      'process 0 sent n1: 411 412(✗ lost) 413(✗ lost)',
      'process 0 sent n2: . 530 531',
      'process 1 read n2: 411 530(✗ 412 missing) 531',
      'process 2 read n2: 411 530 531',
    ]);
  });

  it('shows where a log ends that was cut back below a lost record', async () => {
    const history = historyOf([send(7, 0), send(8, 1), send(9, 2), poll(2, 7), KILL, send(10, 0), poll(1, 10)], 'p0');
    expect((await drawn(history, 'lost-acknowledged')).slice(-2)).toEqual([
      'process 0 sent n1: 10(sent later) . .',
      'process 1 read n2: 10(got this far) -(✗ 8 missing) .',
    ]);
  });

  it('gives a reader that comes back another row', async () => {
    const history = historyOf([send(7, 0), send(8, 1), send(9, 2), poll(1, 7, 8, 9), poll(1, 7, undefined, 9)], 'p0');
    expect((await drawn(history, 'vanished')).slice(2)).toEqual([
      'process 1 read n2: 7 8 9',
      'process 1 read n2: 7 -(✗ 8 is gone) 9',
    ]);
  });

  it('places a row by the time at which it got to the offset of the finding', async () => {
    const next: Call = [1, 'n2', 'poll', 1, [[1, 8]]];
    const steps = [send(7, 0), poll(1, 7), send(8, 1), next, send(9, 1)];
    expect((await drawn(historyOf(steps, 'p0'), 'inconsistent-offsets')).slice(1)).toEqual([
      'process 0 sent n1: 7 8(here first)',
      'process 1 read n2: 7 8',
      'process 0 sent n1: . 9(✗ offset reused)',
    ]);
  });

  it('names the group of a reader, and joins its polls', async () => {
    const consume = (offset: number): Call => [1, 'n2', 'consume', 'g', [[offset, offset + 7]]];
    const steps = [send(7, 0), send(8, 1), send(9, 2), consume(0), consume(2), poll(2, 7, 8, 9)];
    expect(await drawn(historyOf(steps, 'p0'), 'group-skip')).toContain('process 1 read g n2: 7 -(✗ skipped) 9');
  });

  it('leaves out what lies between two copies that are far apart', async () => {
    const others = Array.from({ length: 50 }, (_, n) => 100 + n);
    const steps = [send(7, 0), ...others.map((value, n) => send(value, n + 1)), poll(1, 7, ...others, 7)];
    expect(await drawn(historyOf(steps, 'p0'), 'duplicate')).toEqual([
      'p0: 0 1 2 | 49 50 51',
      'process 0 sent n1: 7(first copy) 100 101 148 149 .',
      'process 1 read n2: 7 100 101 148 149 7(✗ second copy)',
    ]);
  });

  it('puts a record without an offset between those that were sent around it', async () => {
    const history = historyOf([send(7, null), send(8, null), send(9, null), poll(1, 7, 9)], 'p0');
    expect(await drawn(history, 'lost-acknowledged')).toEqual([
      'p0: 0 ? 1',
      'process 0 sent n1: 7 8(✗ lost) 9',
      'process 1 read n2: 7 -(✗ 8 missing) 9',
    ]);
  });

  it('shows offsets beyond 2^53 exactly', async () => {
    const [a, b, c] = ['5', '9007199254740993', '18446744073709551615'];
    const put = (value: number, offset: string): readonly string[] =>
      call(0, 'send', `[["send","p",${value}]]`, `ok [["send","p",[${offset},${value}]]]`);
    const start = call(1, 'assign', '{"keys":["p"],"seek":"beginning"}');
    const read = call(1, 'poll', '[["poll"]]', `ok [["poll",{"p":[[${a},1],[${c},3]]}]]`);
    const history = History.from(script(...put(1, a), ...put(2, b), ...put(3, c), ...start, ...read));
    expect((await drawn(history, 'lost-acknowledged'))[0]).toBe(`p: ${a} ${b} ${c}`);
  });

  it('shows each partition of a torn transaction', async () => {
    const events = script(
      ...call(0, 'txn', '[["send","a",1],["send","b",2],["send","c",3]]', 'info'),
      ...call(2, 'send', '[["send","b",4]]', 'ok [["send","b",[0,4]]]'),
      ...call(1, 'assign', '{"keys":["a","c"],"seek":"beginning"}'),
      ...call(1, 'poll', '[["poll"]]', 'ok [["poll",{"a":[[0,1]],"c":[[0,3]]}]]'),
      ...call(2, 'send', '[["send","b",5]]', 'ok [["send","b",[1,5]]]'),
      ...call(3, 'assign', '{"keys":["b"],"seek":"beginning"}'),
      ...call(3, 'poll', '[["poll"]]', 'ok [["poll",{"b":[[0,4],[1,5]]}]]'),
    );
    const lines = await drawn(History.from(events), 'torn-transaction');
    expect(lines.filter((line) => !line.startsWith('process'))).toEqual(['b: ? 0 1', 'a: 0', 'c: 0']);
    expect(lines.join('\n')).toMatch(/not confirmed: 2\(✗ lost\).*1\(sent with 2\).*3\(sent with 2\)/s);
  });

  it('stays small with thousands of readers and long values, and keeps the marks', async () => {
    const long = 'x'.repeat(5000);
    const readers = (from: number, ...values: unknown[]): Call[] =>
      Array.from({ length: 1000 }, (_, n) => poll(from + n, ...values));
    const steps = [
      send(long, 0),
      send(8, 1),
      send(9, 2),
      ...readers(1, long, 8, 9),
      ...readers(2000, long, undefined, 9),
    ];
    const finding = await findingIn(historyOf(steps, 'p0'), 'vanished');
    expect(JSON.stringify(finding?.log).length).toBeLessThan(3000);
    expect(finding?.log?.partitions[0]?.isPartial).toBe(true);
    expect(finding?.log?.partitions.flatMap(linesOf).join('\n')).toMatch(/\+\d+: .* 8 9\n.*-\(✗ 8 is gone\) 9/s);
  });
});
