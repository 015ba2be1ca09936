import { describe, expect, it } from 'vitest';
import { lines, run } from '../support/command.js';

const done = (process: number | string, f: string, value: unknown, result = value, node?: string): string[] => [
  JSON.stringify({ process, type: 'invoke', f, value, node }),
  JSON.stringify({ process, type: 'ok', f, value: result, node }),
];
const TWO = [...done(0, 'enqueue', 1), ...done('producer', 'enqueue', 2)];
const drain = (elements: readonly number[], node?: string): string[] => done(1, 'drain', null, elements, node);
const RUNNER = '{"process":"runner","type":"info","f":"phase","value":"load"}';
const taken = (...messages: unknown[]): string[] => messages.flatMap((one) => done(1, 'dequeue', null, one));
const check = (events: readonly string[], ...flags: string[]) =>
  run(['check', '-', '--model', 'queue', ...flags], lines(...events));

describe('check --model queue', () => {
  it.each([
    ['a correct queue', [...TWO, ...drain([2, 1, 2]), ...drain([])], 0, /redeliveries: 1[^]*✓ VALID/],
    [
      'a lost element',
      [...TWO, ...drain([1]), ...drain([])],
      1,
      /confirmed message 2, but[^]*1 of 2 confirmed messages lost/,
    ],
    ['an element from nowhere', [...TWO, ...done(1, 'dequeue', null, 7)], 1, /delivered message 7, which had not been/],
    ['no drain', TWO, 2, /UNKNOWN +The queue was not drained/],
    ['a drain that takes all', [...TWO, ...drain([1])], 1, /confirmed message 2, but/],
    ['a drain of a run, which takes a batch', [RUNNER, ...TWO, ...drain([1])], 2, /not drained[^]*--liveness-bound/],
    ['a node that was not drained', [RUNNER, ...TWO, ...drain([1], 'a'), ...drain([], 'b')], 2, /was not drained/],
    ['no enqueue', drain([]), 2, /UNKNOWN +Nothing was enqueued/],
    ['no operation', ['{"process":"nemesis","type":"info","f":"start"}'], 2, /UNKNOWN +Nothing was enqueued/],
    ['repeated elements', [RUNNER, ...TWO, ...TWO, ...drain([])], 2, /every written value is unique/],
  ])('judges %s', async (_, events, exit, answer) => {
    const { code, out } = await check(events);
    expect(out).toMatch(answer);
    expect(code).toBe(exit);
  });

  it.each([
    [[...TWO, ...done(1, 'take', null, 1), ...drain([])], [], 'the model has no operation "take"'],
    [[...TWO, ...drain([9, 1, 2]), ...drain([])], ['--init', '[9]'], 'a queue that starts empty'],
    [[...done(0, 'enqueue', ['a', 1]), ...done(1, 'dequeue', ['a', null], ['a', 1])], [], 'Add --keyed'],
    [done(0, 'enqueue', null, null), [], 'event 0 enqueues null'],
    [done(0, 'drain', null, 5), [], 'the result of a drain is no list'],
    [TWO, ['--promise', 'at-least-once+at-most-once'], 'both together are exactly-once'],
    [TWO, ['--promise', 'fifo+fifo-per-producer'], 'more than one order'],
    [TWO, ['--promise', 'ordered'], 'Choose a delivery (exactly-once, at-least-once or at-most-once), an order'],
    [TWO, ['--promise', 'linearizable'], 'does not apply to the model queue'],
    [TWO, ['--promise', 'cache'], 'does not apply to the model queue'],
  ])('refuses what would cause a false alarm (%#)', async (events, flags, message) => {
    const { code, err } = await check(events, ...flags);
    expect(err).toContain(message);
    expect(code).toBe(254);
  });

  it('is suggested for a history with an ack', async () => {
    const { err } = await run(['check', '-', '--model', 'fifo-queue'], lines(...TWO, ...done(1, 'ack', 1)));
    expect(err).toContain('Use --model queue.');
  });

  it('takes the two parts of a promise in either order', async () => {
    const { code, out } = await check([...TWO, ...taken(2, 1)], '--promise', 'FIFO + exactly_once', '--json');
    expect([code, JSON.parse(out)]).toMatchObject([1, { level: 'exactly-once+fifo' }]);
  });

  it('keeps queues apart that have the same messages', async () => {
    const pair = (key: string) => [
      ...done(0, 'enqueue', [key, [1, 2]]),
      ...done(1, 'drain', [key, null], [key, [[1, 2]]]),
    ];
    expect((await check([...pair('a'), ...pair('b')], '--keyed', '--promise', 'exactly-once')).code).toBe(0);
  });

  it('tells two consumers that both acknowledge from one that did not', async () => {
    const by = (f: string, message: number) =>
      [1, 2].flatMap((process) => done(process, f, f === 'ack' ? message : null, message));
    const events = [
      ...TWO,
      ...by('dequeue', 1),
      ...by('ack', 1),
      ...by('dequeue', 2),
      ...done(2, 'ack', 2),
      ...drain([]),
    ];
    const { code, out } = await check(events, '--promise', 'exactly-once');
    expect(out).toMatch(/1 message went to two consumers at once[^]*1 message came again for lack of an ack/);
    expect(code).toBe(0);
  });

  it('shows the time to first delivery', async () => {
    const timed = [...TWO, ...taken(1, 2)].map((line, i) => line.replace('{', `{"time":${i * i * 1e6},`));
    expect((await check(timed)).out.replace(/\s+/g, ' ')).toContain('median 24.0 ms, 99 % 40.0 ms, worst 40.0 ms');
  });

  it('prints the extent, the figures and the culprit as JSON', async () => {
    const { out } = await check([...TWO, ...drain([1]), ...drain([])], '--json');
    expect(JSON.parse(out)).toMatchObject({
      model: 'queue',
      extent: { total: 2, affected: 1 },
      figures: [{ value: 2 }, { value: 0 }, { value: 0 }],
      anomalies: [{ ops: [2, 3, 6, 7], culprit: 6 }],
      details: { lost: 1 },
    });
  });
});

describe('the linearizable queues', () => {
  const unknown = (f: string): string[] => ['invoke', 'info'].map((type) => JSON.stringify({ process: 5, type, f }));

  it.each([
    ['unordered-queue', 'a drain that lacks a message', [...TWO, ...drain([1])], 1],
    ['unordered-queue', 'a drain in any order', [...TWO, ...drain([2, 1])], 0],
    ['unordered-queue', 'the batches of a run', [RUNNER, ...TWO, ...drain([2]), ...drain([1]), ...drain([])], 0],
    ['unordered-queue', 'a drain in doubt', [...TWO, ...unknown('drain'), ...drain([])], 0],
    ['fifo-queue', 'a drain in order', [...TWO, ...drain([1, 2])], 0],
    ['fifo-queue', 'a drain out of order', [...TWO, ...drain([2, 1])], 1],
  ])('%s judges %s', async (model, _, events, exit) => {
    expect((await run(['check', '-', '--model', model], lines(...events))).code).toBe(exit);
  });

  it.each(['unordered-queue', 'fifo-queue'])('%s names the model that allows a redelivery', async (model) => {
    const { out } = await run(['check', '-', '--model', model], lines(...TWO, ...taken(1, 1, 2)));
    expect(out.replace(/\s+/g, ' ')).toContain('may deliver a message again? Use --model queue.');
  });
});
