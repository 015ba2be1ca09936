import { Readable } from 'node:stream';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import { exactNumber } from '../../../src/history/exact-number.js';
import { jsonOf } from '../../../src/history/json.js';
import { openHistory } from '../import/open-history.js';
import { parsedTable, scannedTable } from '../testing/tables.js';

const NDJSON = { format: 'ndjson' } as const;

const longNumber = fc.bigInt({ min: -(10n ** 19n), max: 10n ** 19n }).map((n) => exactNumber(String(n)));
const value = fc.oneof(
  fc.constant(null),
  fc.boolean(),
  fc.integer(),
  fc.integer({ min: 0, max: 3 }),
  fc.constant(-0),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.maxSafeInteger(),
  longNumber,
  fc.string(),
  fc.constantFrom('', 'x', 'é', '"', '\\', '\u0000', 'a,b]}'),
  fc.tuple(fc.jsonValue(), fc.jsonValue()),
  fc.jsonValue(),
);
const blank = fc.constantFrom('', '', '', ' ', '  ');

/** Generates history lines in many equivalent JSON spellings. */
const lines = fc
  .array(
    fc.record({
      process: fc.nat({ max: 3 }),
      fate: fc.constantFrom('ok', 'ok', 'fail', 'info', 'none'),
      f: fc.constantFrom('read', 'write', 'cas', 'a', 'an operation', 'é'),
      value,
      result: value,
      key: fc.constantFrom<unknown>(
        undefined,
        undefined,
        1,
        'k',
        -3,
        'é',
        exactNumber('9007199254740993'),
        '9007199254740993',
      ),
      node: fc.constantFrom(undefined, 'n1'),
      order: fc.nat(),
      gap: blank,
      error: fc.constantFrom(undefined, 'timeout', { code: 'mismatch' }, { code: 'mismatch', message: 'it holds 3' }),
      stray: fc.constantFrom(undefined, undefined, undefined, 'nemesis/kill'),
    }),
    { maxLength: 30 },
  )
  .map((drafts) => {
    const out: string[] = [];
    let busy = 0;
    for (const { process, fate, f, value: argument, result, key, node, order, gap, error, stray } of drafts) {
      const who = process + 10 * busy;
      if (fate === 'info' || fate === 'none') busy++;
      const line = (type: string, of: unknown): void => {
        const fields = Object.entries({
          process: who,
          type,
          f,
          value: of,
          key,
          node,
          error: type === 'fail' || type === 'info' ? error : undefined,
          index: out.length,
          time: 7 * out.length,
        }).filter(([, field]) => field !== undefined);
        const turned = [...fields.slice(order % fields.length), ...fields.slice(0, order % fields.length)];
        out.push(
          `{${gap}` +
            turned.map(([name, field]) => `"${name}"${gap}:${gap}${jsonOf(field)}`).join(`${gap},${gap}`) +
            `${gap}}${gap}`,
        );
      };
      line('invoke', argument);
      if (stray !== undefined)
        out.push(
          JSON.stringify({
            process: stray,
            type: 'info',
            f: 'start',
            value: { cut: [1] },
            index: out.length,
            time: 7 * out.length,
          }),
        );
      if (fate !== 'none') line(fate, fate === 'ok' ? result : argument);
    }
    return out;
  });

describe('scanning NDJSON', () => {
  it('agrees with the general reader however the lines are formatted', async () => {
    await fc.assert(
      fc.asyncProperty(lines, fc.constantFrom('\n', '\r\n', '\n\n'), fc.boolean(), async (all, end, closed) => {
        const text = all.join(end) + (closed && all.length > 0 ? end : '');
        const ops: Op[] = [];
        const { batches } = await openHistory(Readable.from([text]), { name: 'history', ...NDJSON });
        for await (const batch of batches) ops.push(...batch);
        const { table } = await scannedTable(text, NDJSON);
        const operations = History.from(ops).clientOperations();
        // The columns store neither nodes nor times.
        const known = ({ index, process, type, f, value: of, key, error }: Op): unknown => ({
          index,
          process,
          type,
          f,
          value: type === 'invoke' || type === 'ok' ? of : undefined,
          key,
          error,
        });
        const scanned = Array.from({ length: table.size }, (_, row) => table.operation(row));
        expect(scanned.map(({ invoke, completion }) => [known(invoke), completion && known(completion)])).toEqual(
          operations.map(({ invoke, completion }) => [known(invoke), completion && known(completion)]),
        );
      }),
      { numRuns: 200, seed: 1 },
    );
  });

  it.each([
    ['not JSON', '{"process":0,"type":"invoke","f":"read","value":}\n'],
    ['a text that does not end', '{"process":0,"type":"invoke","f":"read","value":"x}\n'],
    ['a number that JSON does not have', '{"process":0,"type":"invoke","f":"write","value":01}\n'],
    ['an unknown type', '{"process":0,"type":"invokes","f":"read","value":1}\n'],
    ['a missing name', '{"process":0,"type":"invoke","value":1}\n'],
    ['an empty name', '{"process":0,"type":"invoke","f":"","value":1}\n'],
    ['a result that is missing', '{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"ok","f":"read"}\n'],
    [
      'an index that goes back',
      '{"process":0,"type":"invoke","f":"read","index":5}\n{"process":0,"type":"ok","f":"read","value":1,"index":5}\n',
    ],
    [
      'a time that goes back',
      '{"process":0,"type":"invoke","f":"read","time":5}\n{"process":0,"type":"ok","f":"read","value":1,"time":4}\n',
    ],
    ['something after the object', '{"process":0,"type":"invoke","f":"read"} x\n'],
    ['a bad byte', Buffer.from('{"process":0,"type":"invoke","f":"re\xffad"}\n', 'latin1')],
    ['a bad byte in the last line', Buffer.from('{"process":0,"type":"invoke","f":"re\xffad"}', 'latin1')],
    ['joined lines', '{"process":0,"type":"invoke","f":"read"} {"process":1,"type":"invoke","f":"read"}'],
    ['a mistake after a lone CR', '{"process":0,"type":"invoke","f":"read"}\r\r\n{"process":1,}\r'],
  ])('rejects %s with the same message', async (_what, text) => {
    const expected = await parsedTable(text, NDJSON).catch((error: unknown) => error);
    expect(expected).toBeInstanceOf(Error);
    await expect(scannedTable(text, NDJSON)).rejects.toThrow((expected as Error).message);
  });

  it('skips and reports a truncated last line', async () => {
    const text = '{"process":0,"type":"invoke","f":"write","value":1}\n{"process":0,"type":"ok","f":"wri';
    expect(await scannedTable(text)).toMatchObject({ table: { size: 1 }, torn: { line: 2 } });
  });

  it('pairs events as History does', async () => {
    const excerpt = '{"process":0,"type":"ok","f":"read","value":1}\n{"process":0,"type":"invoke","f":"read"}\n';
    await expect(scannedTable(excerpt)).rejects.toThrow(/event 0: completion of process 0 without an invocation/);
    await expect(
      scannedTable('{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"invoke","f":"write","value":2}\n'),
    ).rejects.toThrow(/event 1: process 0 invokes write while its read \(#0\) is still open/);
  });
});
