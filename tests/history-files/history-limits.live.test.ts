import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import type { HistoryFormat } from '../../runner/formats/formats.js';
import { openHistory } from '../../runner/formats/import/open-history.js';
import { piecewise } from '../../runner/formats/import/pieces.js';
import { parseJson } from '../../src/history/json.js';
import { lines, run, scratchFolder } from '../support/command.js';

const MEBIBYTE = 2 ** 20;
const { file } = scratchFolder();

const object = (type: string, f: string, value: string) => `{"process":0,"type":"${type}","f":"${f}","value":${value}}`;
type Event = readonly [type: string, f: string, value: string];
const TEXTS = {
  ndjson: (events: readonly Event[]) => lines(...events.map((event) => object(...event))),
  json: (events: readonly Event[]) => `[${events.map((event) => object(...event)).join()}]`,
  edn: (events: readonly Event[]) =>
    events.map(([t, f, v]) => `{:process 0 :type :${t} :f :${f} :value ${v}}`).join(''),
  'jepsen-txt': (events: readonly Event[]) => lines(...events.map(([t, f, v]) => `0 :${t} :${f} ${v}`)),
  'jepsen-log': (events: readonly Event[]) =>
    lines(...events.map(([t, f, v]) => `INFO  jepsen.util - 0 :${t} :${f} ${v}`)),
};

async function* repeated(start: string, unit: string, mebibytes: number): AsyncGenerator<Uint8Array> {
  yield Buffer.from(start);
  const chunk = Buffer.alloc(MEBIBYTE, unit);
  for (let n = 0; n < mebibytes; n++) yield chunk;
}

async function eventsIn(source: AsyncIterable<Uint8Array>, format?: HistoryFormat): Promise<number> {
  let events = 0;
  for await (const batch of (await openHistory(source, { name: 'h', ...(format && { format }) })).batches)
    events += batch.length;
  return events;
}

describe('a long event', () => {
  async function expectRefused(format: HistoryFormat, start: string, unit: string): Promise<void> {
    await expect(eventsIn(repeated(start, unit, Infinity), format)).rejects.toThrow(/^h:1.* longer than 64 MiB$/);
  }

  it.each([
    ['ndjson', '{"value":"', 'x'],
    ['jepsen-txt', '0 :invoke :write "', 'x'],
    ['jepsen-log', 'INFO  jepsen.util - 0 :invoke :write "', 'x'],
    ['plume', 'w(', '1'],
    ['awdit', 'w ', '1'],
  ] as const)('in %s is refused even if it never ends', expectRefused);

  it.each([
    ['json', '[{"value":"', 'x'],
    ['edn', '{:value [', '[]'],
  ] as const)('in %s is refused even if it never ends', { tags: 'long' }, expectRefused);

  it('is parsed only a few times', async () => {
    let parsed = 0;
    const reader = {
      held: '',
      begins: { line: 1, column: 1 },
      isClosed: false,
      feed(piece: string) {
        parsed += (this.held += piece).length;
        return [];
      },
    };
    for await (const batch of piecewise(repeated('', 'x', 16), reader, 'h')) expect(batch).toEqual([]);
    expect(parsed).toBeLessThanOrEqual(3 * 16 * MEBIBYTE);
  });

  it('may hold a string of many megabytes beside an exact number', () => {
    expect(parseJson(`[12345678901234567890,"日${'x'.repeat(20 * MEBIBYTE)}"]`)).toHaveLength(2);
  });

  it.each(['ndjson', 'edn'] as const)('in %s is not quoted in full', async (format) => {
    const { code, err } = await run(['convert', '-'], TEXTS[format]([['x'.repeat(10_000), 'read', '1']]));
    // The message, the first record and the draft of a map take about 500 characters each.
    expect([code, err.length < 2000]).toEqual([254, true]);
  });

  it.each(['ndjson', 'edn'] as const)('in %s may not have an endless exponent', async (format) => {
    const convert = (digits: number) =>
      run(['convert', '-'], TEXTS[format]([['invoke', 'write', `1e${'7'.repeat(digits)}`]]));
    expect([await convert(1000), await convert(1001)]).toMatchObject([{ code: 0 }, { code: 254 }]);
  });

  it('is not made of the comments before it', async () => {
    // Each chunk ends within a comment.
    const comments = repeated(`${TEXTS.edn([['invoke', 'read', 'nil']])};`, `${'x'.repeat(1021)}\n; `, 66);
    expect(await eventsIn(comments)).toBe(1);
  });
});

describe.each(Object.entries(TEXTS))('nesting in %s', (_, textOf) => {
  const check = (levels: number) => {
    const nested = (n: number) => `${'['.repeat(levels)}${n}${']'.repeat(levels)}`;
    const text = textOf([
      ['invoke', 'write', nested(1)],
      ['ok', 'write', nested(1)],
      ['invoke', 'read', '0'],
      ['ok', 'read', nested(2)],
    ]);
    const flags = ['--model', 'register', '--verbose'];
    return Promise.all([run(['check', file('deep', text), ...flags]), run(['check', '-', '--json', ...flags], text)]);
  };

  it('is checked and reported at the limit', async () => {
    expect(await check(499)).toMatchObject([{ code: 1 }, { code: 1 }]);
  });

  it.each([501, 100_000])('is refused at %i levels', async (levels) => {
    for (const { code, err } of await check(levels)) expect([code, err]).toEqual([254, expect.stringMatching(/500\s/)]);
  });
});

it('refuses a small gzip file that unpacks to a huge one', async () => {
  const bomb = Buffer.concat(Array<Buffer>(1024).fill(gzipSync(Buffer.alloc(MEBIBYTE / 4, '\n'))));
  const { code, err } = await run(['check', '-', '--model', 'register'], bomb);
  expect([code, err]).toEqual([254, expect.stringContaining('unpacks to more than 500 times its size')]);
});
