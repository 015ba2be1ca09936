import { Readable } from 'node:stream';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isUsageError } from '../../../src/errors.js';
import { ndjsonLine } from '../formats.js';
import { openHistory, type OpenedHistory } from '../import/open-history.js';
import type { PieceEvents } from '../import/pieces.js';
import { JsonRecords } from './json-records.js';
import { openMapped } from './open-mapped.js';
import { parseRecord } from './parse-record.js';
import type { SourceRecord } from './source-record.js';

async function eventsOf(opening: Promise<OpenedHistory>): Promise<readonly string[] | 'refused'> {
  const events: string[] = [];
  try {
    for await (const batch of (await opening).batches) events.push(...batch.map(ndjsonLine));
  } catch (error) {
    if (isUsageError(error)) return 'refused';
    throw error;
  }
  return events;
}

it('reads what a map returns as it reads the same operations from a file', async () => {
  const value = fc.constantFrom<unknown>(null, 0, 1, '', 'ok', false, [1, 2], { a: 1 }, [['send', 0, 1]]);
  const operation = fc.record(
    {
      op: fc.constantFrom('read', 'write', 'cas', 'txn', 'send', 'dequeue'),
      start: fc.constantFrom<unknown>(0, 1, 2.5, '3'),
      end: fc.constantFrom<unknown>(3, 4, 5.5, '6', 7, 8, 9, 0),
      client: fc.constantFrom<unknown>(0, 1, 'c', null),
      key: value,
      node: fc.constantFrom<unknown>('n1', 2),
      value,
      result: value,
      status: fc.constantFrom('ok', 'fail', 'timeout', null),
      error: fc.constantFrom<unknown>('', 'OK', 'not found', { code: 'x' }),
      found: fc.boolean(),
      committed: fc.boolean(),
    },
    { requiredKeys: ['op', 'start', 'end'] },
  );
  const options = { name: 'h', isOperation: () => true };
  const property = fc.asyncProperty(fc.array(operation, { minLength: 2, maxLength: 4 }), async (operations) => {
    const text = () => Readable.from([JSON.stringify(operations)]);
    const mapped = await eventsOf(openMapped(text(), { name: 'map', map: (record) => record }, options));
    expect(mapped).toEqual(await eventsOf(openHistory(text(), options)));
  });
  await fc.assert(property, { numRuns: 2000, seed: 1 });
});

it.each([
  ['{"a":9007199254740993,"b":[-9007199254740995]}', { a: 9007199254740993n, b: [-9007199254740995n] }],
  ['{"a":"9007199254740992","b":9007199254740993}', { a: '9007199254740992', b: 9007199254740993n }],
  ['{"2":9007199254740992,"1":9007199254740993}', { 2: 9007199254740992n, 1: 9007199254740993n }],
  ['{"a":1766900000000000,"b":1e18}', { a: 1766900000000000, b: 10n ** 18n }],
])('keeps the digits in %s', (text, record) => {
  expect(parseRecord(text, 'h', 1)).toEqual(record);
});

describe.each<[string, () => PieceEvents<SourceRecord>, readonly object[]]>([
  [
    '{"x":"[{","ops":[[ {"a":"}"}],\n[1]]}',
    () => new JsonRecords('h', true),
    [
      { data: { a: '}' }, list: 'ops' },
      { data: [1], line: 2 },
    ],
  ],
])('the text %j', (text, newReader, records) => {
  it('has the same records wherever its chunks end', () => {
    for (let cut = 0; cut <= text.length; cut++) {
      const reader = newReader();
      expect([...reader.feed(text.slice(0, cut), false), ...reader.feed(text.slice(cut), true)]).toMatchObject(records);
    }
  });

  it('is refused if it is cut off', () => {
    expect(() => [...newReader().feed(text.slice(0, -1), true)]).toThrow(/closed/);
  });
});
