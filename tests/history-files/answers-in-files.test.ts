import { describe, expect, it } from 'vitest';
import { lines, run, scratchFolder } from '../support/command.js';

const { file } = scratchFolder();

type Event = readonly [type: string, f: string, value: string, error?: string];

/** The events of one client in each format. Values are written as in EDN, and errors are its keywords or lists. */
function inFormats(events: readonly Event[]): readonly (readonly [string, string])[] {
  const asJson = (edn: string): string =>
    edn
      .replaceAll('nil', 'null')
      .replaceAll(' ', ',')
      .replace(/:([\w-]+)/g, '"$1"');
  const json = events.map(
    ([type, f, value, error]) =>
      `{"process":0,"type":"${type}","f":"${f}","value":${asJson(value)}${error ? `,"error":${asJson(error)}` : ''}}`,
  );
  const maps = events.map(
    ([type, f, value, error]) => `{:process 0 :type :${type} :f :${f} :value ${value} :error ${error ?? 'nil'}}`,
  );
  const words = events.map(([type, f, value, error]) =>
    ['0', `:${type}`, `:${f}`, value, error ?? []].flat().join('\t'),
  );
  return Object.entries({
    ndjson: lines(...json),
    json: `[${json.join(',\n')}]`,
    edn: lines(...maps),
    txt: lines(...words),
    log: lines(...words.map((line) => `INFO  jepsen.util - ${line}`)),
  });
}

const done = (f: string, value: string, result = value): readonly Event[] => [
  ['invoke', f, value],
  ['ok', f, result],
];
const failed = (f: string, value: string, error: string): readonly Event[] => [
  ['invoke', f, value],
  ['fail', f, value, error],
];

describe.each([
  ['a missing key', 'register', [...done('write', '8'), ...failed('read', 'nil', ':not-found')], 1, '"not-found"'],
  [
    'a missing key in a tuple',
    'cas-register --keyed',
    [...done('write', '[2 8]'), ...failed('cas', '[2 [8 9]]', '[:key-does-not-exist :k2 :n1]')],
    1,
    'answered cas on key 2 with "key-does-not-exist"',
  ],
  [
    'a poll that may have timed out',
    'fifo-queue',
    [...done('enqueue', '8'), ...failed('dequeue', 'nil', ':exhausted')],
    2,
    'the dequeue of event 3',
  ],
  [
    'a refusal',
    'cas-register',
    [...done('write', '8'), ...done('cas', '[1 2]', 'false'), ...done('read', 'nil', '8')],
    0,
    '1 operation failed',
  ],
  [
    'a delete',
    'kv --keyed',
    [...done('put', '[2 8]'), ...done('del', '[2 nil]'), ...done('get', '[2 nil]', '[2 8]')],
    1,
    'answered get on key 2 with 8',
  ],
  [
    'a transaction of another name',
    'multi-register',
    [...done('fill', '[[:w 2 8]]'), ...done('audit', '[[:r 2 nil]]', '[[:r 2 8]]')],
    0,
    '2 committed transactions',
  ],
])('%s', (name, model, events, code, text) => {
  it.each(inFormats(events))('counts in %s', async (format, history) => {
    const ran = await run(['check', file(`${name}.${format}`, history), '--model', ...model.split(' ')]);
    expect(ran.out.replace(/\s+/g, ' ') + ran.err).toContain(text);
    expect(ran.code).toBe(code);
  });
});

it.each([
  ['register', 'write', 4],
  ['register --promise sequential', 'write', 4],
  ['counter --promise eventual', 'add', 4],
])('takes an error in the history of a run as the run does, for %s', async (model, f, value) => {
  const error = { code: 'exception', message: 'Not Found' };
  const events = [
    { process: 'runner', type: 'info', f: 'phase', value: 'load' },
    ...['invoke', 'ok'].map((type) => ({ process: 0, type, f, value })),
    { process: 'runner', type: 'info', f: 'phase', value: 'final' },
    ...[
      { type: 'ok', value },
      { type: 'fail', error },
    ].flatMap((end) => [{ type: 'invoke' }, end].map((event) => ({ process: 0, f: 'read', value: null, ...event }))),
  ];
  const history = lines(...events.map((event) => JSON.stringify(event)));
  for (const source of ['-', file('of-a-run.ndjson', history)])
    expect((await run(['check', source, '--model', ...model.split(' ')], history)).code).toBe(0);
});
