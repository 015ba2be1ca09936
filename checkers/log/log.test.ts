import { describe, expect, it } from 'vitest';
import { History, parseJson, type CheckResult, type Op } from '../../src/internal.js';
import { CONTEXT, script } from '../testing/script.js';
import { log } from './index.js';

type Lines = readonly string[];
type Offset = number | string | null;

const call = (process: number, f: string, value: string, result = `ok ${value}`): Lines => [
  `${process} ${f} ${value}`,
  `${process} ${result}`,
];
const send = (value: number, offset: Offset, process = 0): Lines =>
  call(process, 'send', `[["send","p",${value}]]`, `ok [["send","p",[${offset},${value}]]]`);
/** Polls records whose values are their offsets, or pairs of an offset and a value. */
function poll(process: number, ...records: readonly (number | readonly [Offset, number | string])[]): Lines {
  const pairs = records.map((one) => (typeof one === 'number' ? `[${one},${one}]` : `[${one[0]},${one[1]}]`));
  return call(process, 'poll', '[["poll"]]', `ok [["poll",{"p":[${pairs.join(',')}]}]]`);
}
const silentPoll = (process: number): Lines => call(process, 'poll', '[["poll"]]', 'fail');
const fromStart = (process: number): Lines => call(process, 'assign', '{"keys":["p"],"seek":"beginning"}');
const subscribe = (process: number): Lines => call(process, 'subscribe', '["p"]');
const seek = (process: number, offset: number): Lines => call(process, 'seek', `{"p":${offset}}`);
const sends = (count: number, hasOffsets = true): Lines =>
  Array.from({ length: count }, (_, n) => send(n, hasOffsets ? n : null)).flat();
const readAll = (count: number): Lines => [...fromStart(9), ...poll(9, ...Array.from({ length: count }, (_, n) => n))];
const bare = (...values: readonly number[]) => values.map((value) => [null, value] as const);

function judged(promise: string, ...parts: readonly Lines[]): Promise<CheckResult> {
  return log({ promise }).check(History.from(script(...parts.flat())), CONTEXT);
}

/** The briefs of the findings, or else the verdict. */
async function briefsOf(...parts: readonly Lines[]): Promise<unknown> {
  const { valid, anomalies } = await judged('exactly-once+fifo', ...parts);
  return valid === false ? anomalies.map(({ kind, brief }) => `${kind}: ${brief}`).join('\n') : valid;
}

describe('the checker log', () => {
  it('names the record, its place and the events of a loss', async () => {
    const result = await judged('at-least-once', sends(3), fromStart(1), poll(1, 0, 2));
    expect(result.extent).toMatchObject({ total: 3, affected: 1, state: 'lost' });
    expect(result.anomalies).toMatchObject([{ kind: 'lost-acknowledged', key: 'p', ops: [2, 3, 8, 9], culprit: 8 }]);
    expect(result.anomalies[0]?.message).toContain('put 1 at offset 1 in partition p, and a poll (#8–#9, process 1)');
  });

  it('proves a loss by a poll after the send, although an earlier one passed the same offset', async () => {
    const before = [send(0, 0), send(9, 9), fromStart(1), poll(1, 0, 9)];
    const after = [send(1, 0), fromStart(2), poll(2, [0, 1])];
    const { anomalies } = await judged('at-least-once', ...before, send(5, 5), ...after);
    expect(anomalies[0]).toMatchObject({ kind: 'lost-acknowledged', ops: [8, 9, 14, 15] });
  });

  it('counts and shows what the promise allows', async () => {
    const result = await judged('at-most-once', sends(3), fromStart(1), poll(1, 0, 2));
    expect(result).toMatchObject({ valid: true, anomalies: [], details: { counts: { 'lost-acknowledged': 1 } } });
    expect(result.summary).toContain('1 record lost, which at-most-once allows');
    const crossed = await judged('fifo-per-producer', send(1, 1), send(0, 0, 2), readAll(2));
    expect(crossed.summary).toContain('1 record overtaken by another producer, which fifo-per-producer allows');
  });

  it('is not valid if nothing was confirmed, nothing was read, or the end was not reached', async () => {
    expect(await briefsOf(fromStart(1), poll(1))).toBe('unknown');
    expect((await judged('at-most-once', sends(2), fromStart(1), poll(1))).valid).toBe('unknown');
    expect((await judged('at-least-once', sends(2), readAll(1))).reason?.message).toContain('1 in partition p');
  });

  it('finds a tail that was cut off, but not in a log that a reader left early', async () => {
    const kinds = async (...parts: readonly Lines[]) => (await judged('at-least-once', ...parts)).details?.counts;
    expect(await kinds(sends(3), send(7, 1), fromStart(1), poll(1, 0, [1, 7]))).toMatchObject({
      'lost-acknowledged': 2,
    });
    const ahead = [send(5, 5), send(1, 1), fromStart(1), poll(1, 1)];
    expect(await kinds(...ahead)).toEqual({ 'nonmonotonic-send': 1 });
    expect(await kinds(...ahead, poll(1))).toMatchObject({ 'lost-acknowledged': 1 });
  });

  it('counts records that were read and then cut off as gone, and not as reordered', async () => {
    const before = [sends(4), fromStart(1), poll(1, 0, 1, 2)];
    const result = await judged('at-least-once+fifo', ...before, send(7, 1), fromStart(2), poll(2, 0, [1, 7]));
    expect(result.details?.counts).toEqual({ 'lost-acknowledged': 1, vanished: 2, 'inconsistent-offsets': 1 });
    expect(result.extent).toMatchObject({ total: 5, affected: 3, state: 'lost or gone after a read' });
  });

  it('does not take a poll whose result was left out for an empty one', async () => {
    const unrecorded = call(1, 'poll', '[["poll"]]');
    const result = await judged('at-least-once', sends(3), fromStart(1), poll(1, 0), unrecorded, poll(1, 2));
    expect(result.valid).toBe('unknown');
    expect(result.reason?.advice).toContain('1 poll succeeded without a result');
  });

  it('keeps offsets apart that a double cannot', async () => {
    const [a, b, c] = ['9007199254740993001', '9007199254740993002', '9007199254740993003'];
    const sent = [send(0, a), send(1, b), send(2, c), fromStart(1)];
    expect(await briefsOf(...sent, poll(1, [a, 0], [b, 1], [c, 2]))).toBe(true);
    expect(await briefsOf(...sent, poll(1, [a, 0], [c, 2]), fromStart(2), poll(2, [a, 0], [b, 1]))).toBe(
      `poll-skip: A reader skipped record 1 at offset ${b} of partition p, although it is still there.`,
    );
  });

  it.each([5n, 2n ** 53n, 2n ** 53n + 1n, 2n ** 60n])(
    'sees a skip of the offset %s that a poll asks for',
    async (a) => {
      const keyed = (process: number, f: string, value: unknown, result: string): Op[] =>
        (['invoke', 'ok'] as const).map((type) => {
          const text = type === 'ok' ? result : String(value);
          return { index: 0, time: 0, process, type, f, key: 'p', value: parseJson(text) };
        });
      const kindsIf = async (records: string) => {
        const both = `[[${a},0],[${a + 1n},1]]`;
        const sent = [...keyed(0, 'send', 0, `${a}`), ...keyed(0, 'send', 1, `${a + 1n}`)];
        const events = [...sent, ...keyed(1, 'poll', a, records), ...keyed(2, 'poll', a, both)];
        const history = History.from(events.map((event, index) => ({ ...event, index, time: index })));
        return (await log({}).check(history, CONTEXT)).anomalies.map(({ kind }) => kind);
      };
      expect(await kindsIf(`[[${a},0],[${a + 1n},1]]`)).toEqual([]);
      expect(await kindsIf(`[[${a + 1n},1]]`)).toEqual(['poll-skip']);
    },
  );

  it('judges records without offsets by the order in which a reader gets them', async () => {
    const read = (...values: number[]) => briefsOf(sends(3, false), fromStart(1), poll(1, ...bare(...values)));
    expect(await read(0, 1, 2)).toBe(true);
    expect(await read(0, 2)).toMatch(/^lost-acknowledged/);
    expect(await read(0, 1, 1, 2)).toBe('duplicate: Record 1 was sent once, but is in partition p twice.');
    expect(await read(1, 0, 2)).toBe(
      'nonmonotonic-send: Record 1 was sent after 0, but is ahead of it in partition p.',
    );
    const twice = [sends(3, false), fromStart(1), poll(1, ...bare(0, 1, 2)), fromStart(2), poll(2, ...bare(0, 2))];
    expect(await briefsOf(...twice)).toMatch(/^vanished: Record 1 /);
  });

  it('keeps the order of the sends of one operation', async () => {
    const both = call(0, 'txn', '[["send","p",1],["send","p",0]]', 'ok [["send","p",[1,1]],["send","p",[0,0]]]');
    expect(await briefsOf(both, readAll(2))).toMatch(/^nonmonotonic-send: Record 0 was sent after 1/);
  });

  it('allows a copy for each send that did not fail', async () => {
    const unanswered = (outcome: string) => call(3, 'send', '[["send","p",0]]', outcome);
    const rest = [send(0, 1), fromStart(1), poll(1, 0, [1, 0])];
    expect(await briefsOf(unanswered('info'), ...rest)).toBe(true);
    expect(await briefsOf(unanswered('fail'), ...rest)).toMatch(/^duplicate: .* twice: at offset 1 and at offset 0/);
  });

  it('does not blame a reader that passes an aborted record', async () => {
    const aborted = call(0, 'send', '[["send","p",1]]', 'fail');
    expect(await briefsOf(send(0, 0), aborted, send(2, 2), readAll(3), fromStart(1), poll(1, 0, 2))).toBe(
      'unexpected-element: A reader got record 1 from partition p, whose send had failed.',
    );
  });

  it('follows a reader through seeks, assigns and crashes', async () => {
    const then = (...parts: readonly Lines[]) => briefsOf(sends(4), fromStart(1), poll(1, 0, 1), ...parts, readAll(4));
    expect(await then(seek(1, 3), poll(1, 3))).toBe(true);
    expect(await then(seek(1, 0), poll(1, 1))).toMatch(/^poll-skip: A reader skipped record 0 /);
    expect(await then(call(1, 'assign', '["p","q"]'), poll(1, 0))).toMatch(/went back from offset 1 to offset 0/);
    expect(await then(call(1, 'assign', '["q"]'), seek(1, 0), call(1, 'assign', '["p"]'), poll(1, 3))).toBe(true);
    expect(await then(call(1, 'crash', 'null', 'info'), poll(1, 0))).toBe(true);
  });

  it('excuses a gap of a group only by what came before it', async () => {
    const then = (...parts: readonly Lines[]) => briefsOf(sends(4), subscribe(1), ...parts, readAll(4));
    expect(await then(poll(1, 0), silentPoll(1), poll(1, 2))).toBe(true);
    expect(await then(poll(1, 0), poll(1, 2), silentPoll(1))).toMatch(/^group-skip: .* record 1 at offset 1/);
    expect(await then(poll(1, 0), seek(1, 2), poll(1, 2))).toBe(true);
    expect(await then(poll(1, 3), poll(1, 0))).toBe(true);
    expect(await then(poll(1, 0), call(1, 'assign', '["p"]', 'info'), poll(1, 2))).toBe(true);
    expect(await then(poll(1, 0, 1), call(1, 'assign', '["p"]', 'fail'), poll(1, 1), poll(1, 0))).toBe(true);
  });

  it('lets an assigned reader commit for the group whose name it shares', async () => {
    const gap = (member: Lines, other: Lines) => briefsOf(sends(3), member, poll(1, 0), other, poll(2, 1), poll(1, 2));
    const named = (process: number, f: string): Lines => call(process, f, '{"keys":["p"],"group":"g"}');
    expect(await gap(subscribe(1), call(2, 'assign', '["p"]'))).toBe(true);
    expect(await gap(named(1, 'subscribe'), named(2, 'assign'))).toBe(true);
    expect(await gap(named(1, 'subscribe'), call(2, 'assign', '["p"]'))).toMatch(/^group-skip/);
    expect(await gap(subscribe(1), named(2, 'subscribe'))).toMatch(/^group-skip/);
    expect(await briefsOf(sends(3), subscribe(1), poll(1, 0), poll(1, 2), readAll(3))).toMatch(/^group-skip/);
  });

  it('suspects the client if every record comes back as text', async () => {
    const { valid, reason } = await judged('at-least-once', sends(2), fromStart(1), poll(1, [0, '"0"'], [1, '"1"']));
    expect([valid, reason?.kind]).toEqual(['unknown', 'wrong-type']);
  });

  it('counts a record once, however many readers skip it', async () => {
    const readers = Array.from({ length: 300 }, (_, n) => [...fromStart(10 + n), ...poll(10 + n, 0, 499)]);
    const result = await judged('at-least-once', sends(500), ...readers, readAll(500));
    expect(result.details?.counts).toEqual({ 'poll-skip': 498 });
    expect(result.anomalies).toHaveLength(1);
  });

  it.each([
    [call(0, 'send', '7'), 'event 0: malformed send: its value is not a list of steps'],
    [call(0, 'send', '[["send","p"]]'), 'event 0: malformed send: step 1 is not ["send", partition, value]'],
    [call(0, 'txn', '[["poll"],["r","p",1]]'), 'event 0: malformed txn: step 2 is neither a send nor a poll'],
    [send(1, 1.5), 'event 1: malformed send: step 1 has an offset that is neither'],
    [call(0, 'send', '[["send","p",1]]', 'ok [["send","p",[0,2]]]'), 'event 1: malformed send: its result has other'],
    [call(0, 'poll', '[["poll"]]', 'ok [["poll",{"p":[1,2]}]]'), 'event 1: malformed poll: step 1 is a poll whose rec'],
    [call(0, 'assign', '"p"'), 'event 0: malformed assign: it names no list of partitions'],
    [call(0, 'seek', '3'), 'event 0: malformed seek: it does not give an offset for each partition'],
  ])('refuses %j', async (lines, message) => {
    await expect(judged('at-least-once', lines)).rejects.toThrow(message);
  });
});
