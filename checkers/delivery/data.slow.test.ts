import { existsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { CheckResult, Op } from '../../src/internal.js';
import { run } from '../../tests/support/command.js';
import { corporaPresent, DATA, overCorpora, recorded } from '../testing/corpora.js';
import { judged, kindsOf } from './testing/samples.js';

const [CASES, FOUND] = ['../design/poc/streams/cases.jsonl', '../found/'];
const KAFKA = 'jepsen-kafka-tests/';
const VERDICTS = { valid: true, invalid: false, unknown: 'unknown' } as const;
const KINDS: Readonly<Record<string, string>> = {
  unexpected: 'unexpected-element',
  'aborted-read': 'unexpected-element',
  lost: 'lost-acknowledged',
  'lost-write': 'lost-acknowledged',
};

function linesOf<T>(file: string): readonly T[] {
  const lines = recorded(file).trim().split('\n');
  return lines.map((line) => JSON.parse(line) as T);
}

/** The answer of `faultline check` for a recorded file, or for events on its standard input. */
async function check(history: string | readonly object[], ...flags: string[]): Promise<CheckResult> {
  const [file, input] =
    typeof history === 'string' ? [DATA + history, ''] : ['-', history.map((op) => `${JSON.stringify(op)}\n`).join('')];
  const { code, out, err } = await run(['check', file, '--json', ...flags], input);
  expect(code, err).toBeLessThan(3);
  const result = JSON.parse(out) as CheckResult;
  expect(result.valid).toBe([true, false, 'unknown'][code]);
  return result;
}

describe.skipIf(!corporaPresent)(overCorpora('recorded queues'), () => {
  it("from Jepsen's tests get its verdicts, except that nothing confirmed proves nothing", async () => {
    const cases = linesOf<{ checker: string; expected: { 'valid?': boolean }; history: readonly Op[] }>(
      'jepsen-checker-tests/cases.ndjson',
    ).filter(({ checker }) => checker.endsWith('queue'));
    expect(cases).toHaveLength(3);
    for (const { expected, history } of cases) {
      const isConfirmed = history.some(({ type, f }) => type === 'ok' && f === 'enqueue');
      expect((await check(history, '--model', 'queue')).valid).toBe(isConfirmed ? expected['valid?'] : 'unknown');
    }
  });

  it('from a mirrored queue of RabbitMQ lose 71 of 1,135 messages', async () => {
    const result = await check('real/lost71.ndjson', '--model', 'queue');
    expect(result).toMatchObject({ valid: false, extent: { affected: 71, total: 1135 } });
    expect(kindsOf(result)).toEqual(['lost-acknowledged']);
  });

  it('from a quorum queue of RabbitMQ keep their order and deliver 3 messages twice', async () => {
    const under = (promise: string) => check('real/redelivered-but-fine.ndjson', '--model=queue', '--promise', promise);
    expect(await under('at-least-once+fifo')).toMatchObject({ valid: true, details: { counts: { duplicate: 3 } } });
    expect(kindsOf(await under('exactly-once+fifo'))).toEqual(['duplicate']);
  });
});

describe.skipIf(!existsSync(DATA + CASES))(overCorpora('the cases of the specification'), () => {
  interface Case {
    readonly name: string;
    readonly promise: string;
    readonly expect: string;
    readonly history: readonly (readonly [number, Op['type'], string, unknown])[];
  }
  const cases = existsSync(DATA + CASES) ? linesOf<Case>(CASES) : [];

  it('are all there', () => expect(cases.length).toBeGreaterThanOrEqual(50));

  it.each(cases)('$name ($promise): $expect', async ({ promise, history, expect: stated }) => {
    const events = history.map(([process, type, f, value], index) => ({ index, time: index, process, type, f, value }));
    const model = events.some(({ f }) => f === 'enqueue' || f === 'dequeue') ? 'queue' : 'log';
    const [verdict, ...kinds] = stated.split(' ') as [keyof typeof VERDICTS, ...string[]];
    const inMemory = await judged({ model, events }, promise);
    for (const result of [inMemory, await check(events, '--model', model, '--promise', promise)])
      expect([result.valid, ...kindsOf(result)]).toEqual([
        VERDICTS[verdict],
        ...kinds.map((kind) => KINDS[kind] ?? kind).sort(),
      ]);
  });
});

describe.skipIf(!existsSync(DATA + KAFKA))(overCorpora("the histories of Jepsen's Kafka checker"), () => {
  it('get the verdicts that are stored with them', async () => {
    const expected = JSON.parse(recorded(`${KAFKA}expected.json`)) as Readonly<Record<string, string>>;
    const readable = Object.entries(expected).filter(([, stated]) => stated !== 'refused');
    expect(readable.length).toBeGreaterThan(40);
    for (const [name, stated] of readable) {
      const [verdict, ...kinds] = stated.toLowerCase().split(/,? /) as [keyof typeof VERDICTS, ...string[]];
      const result = await check(`${KAFKA}${name}.edn`, '--model=log', '--promise=exactly-once+fifo-per-producer');
      expect([result.valid, ...kindsOf(result)], name).toEqual([VERDICTS[verdict], ...kinds.sort()]);
    }
  });
});

describe.skipIf(!existsSync(DATA + FOUND))(overCorpora('the histories of users'), () => {
  it.each(['queue', 'unordered-queue'])('show a loss by a final drain, as a %s', async (model) => {
    expect((await check(`${FOUND}08-queue-that-is-drained/drained.edn`, '--model', model)).valid).toBe(false);
  });

  it.each([
    ['51-send-that-repeats-its-record/repeated.ndjson', true],
    ['53-polls-of-aborted-transactions/second-copy.edn', false],
    ['54-broker-transactions-pass-unchecked/torn.edn', false],
    ['54-broker-transactions-pass-unchecked/processed-twice.edn', false],
    ['55-assigned-reader-commits-for-the-group/mixed.edn', true],
  ])('of logs: %s is %s', async (file, valid) => {
    expect((await check(FOUND + file, '--model', 'log', '--promise', 'exactly-once')).valid).toBe(valid);
  });

  it('may deliver again as a queue, which the exact model points to', async () => {
    const file = `${FOUND}38-queue-that-delivers-again/again.edn`;
    expect(await check(file, '--model', 'queue')).toMatchObject({ valid: true, details: { counts: { duplicate: 1 } } });
    const { code, out } = await run(['check', DATA + file, '--model', 'unordered-queue']);
    expect([code, out]).toEqual([1, expect.stringMatching(/--model\s+queue/)]);
  });

  it.each([
    ['lagging.edn', true],
    ['lost.edn', false],
  ])('may lag if they are right in the end: %s is %s', async (name, valid) => {
    const file = `${FOUND}39-right-in-the-end/${name}`;
    expect((await check(file, '--model', 'counter', '--promise', 'eventual')).valid).toBe(valid);
  });
});
