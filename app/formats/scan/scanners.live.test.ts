// @module-tag long
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, expect, it } from 'vitest';
import { logSample, queueSample } from '../../../checkers/delivery/testing/samples.js';
import { exactNumber } from '../../../src/history/exact-number.js';
import { logStepsOf } from '../../../src/history/log/builder.js';
import type { Op } from '../../../src/history/op.js';
import type { OpTable } from '../../../src/history/table/index.js';
import { Random } from '../../../src/random/random.js';
import { ndjsonLine } from '../formats.js';
import { openHistory } from '../import/open-history.js';
import { ednLine, ednOf } from '../write-edn.js';
import { scanHistory } from './scan-history.js';
import { scanMaps } from './scan-maps.js';
import { builderOf } from './stepped.js';

const dir = mkdtempSync(join(tmpdir(), 'faultline-scan-'));
const file = join(dir, 'history');
afterAll(() => rmSync(dir, { recursive: true }));

/** The operations of a table, or that it was refused. */
async function contentOf(read: () => Promise<OpTable | undefined>): Promise<unknown> {
  try {
    const table = await read();
    if (table !== undefined && !table.names.includes('enqueue')) logStepsOf(table);
    return table && Array.from(table.f, (_, row) => table.operation(row));
  } catch {
    return 'refused';
  }
}

/** Histories in the form of the workload `log`. */
function keyedEvents(random: Random): Op[] {
  const offset = (): unknown => random.pick([0, 7, 70, null, 2 ** 53 - 1, exactNumber('9007199254740993')]);
  const value = (): unknown => random.pick([1, 22, 'a', -3, null]);
  const records = (): unknown => Array.from({ length: random.int(3) }, () => [offset(), value()]);
  return Array.from({ length: 10 }, (_, process) => {
    const [f, argument, result] = random.pick([
      ['send', value(), offset()],
      ['poll', offset(), records()],
      ['consume', 'g1', records()],
      ['assign', offset(), value()],
    ] as const);
    const common = { process, f, key: random.pick(['p0', 1]), time: 0 };
    return [
      { ...common, index: 2 * process, type: 'invoke', value: argument } as const,
      { ...common, index: 2 * process + 1, type: 'ok', value: result } as const,
    ];
  }).flat();
}

const SAMPLES = {
  logs: (seed: string) => logSample(seed, { operations: 10, doubt: 0.1, partitions: [0, 'p1'] }).events,
  'keyed logs': (seed: string) => keyedEvents(Random.fromSeed(seed)),
  queues: (seed: string) => queueSample(seed, { operations: 10, doubt: 0.1 }).events,
};
const LINES = {
  ndjson: ndjsonLine,
  edn: ({ key, ...op }: Op) => ednLine(op).replace(/}$/, key === undefined ? '}' : `, :key ${ednOf(key)}}`),
};
/** As Python and Clojure write them. */
const OTHER_LINES = {
  ndjson: (op: Op) => LINES.ndjson(op).replace(/[,:]/g, '$& '),
  edn: (op: Op) =>
    LINES.edn(op)
      .replace(/\["(send|poll)"/g, '[:$1')
      .replace(/"(\d+)" \[/g, '$1 ['),
};

it.each([
  ['logs', 'ndjson'],
  ['logs', 'edn'],
  ['keyed logs', 'ndjson'],
  ['keyed logs', 'edn'],
  ['queues', 'ndjson'],
  ['queues', 'edn'],
] as const)('the scanner of %s agrees with the parser of %s, also if a byte is wrong', async (kind, format) => {
  const steps = kind === 'queues' ? undefined : 'log';
  const random = Random.fromSeed(format);
  let accepted = 0;
  for (let n = 0; n < 300; n++) {
    const whole = SAMPLES[kind](`scan ${n}`)
      .map((op) => `${(n % 2 === 0 ? LINES : OTHER_LINES)[format](op).trimEnd()}\n`)
      .join('');
    const at = random.int(whole.length - 2);
    const slip = random.pick(['', ' ', '0', ',', '[', ']', 'x', '-', '"', ':', '{', '}']);
    const text = n % 3 === 0 ? whole : whole.slice(0, at) + slip + whole.slice(at + random.int(2));
    writeFileSync(file, text);
    const scanned = await contentOf(async () =>
      format === 'edn' ? scanMaps(file, format, steps) : scanHistory(file, undefined, undefined, steps).table,
    );
    if (scanned === undefined) continue;
    const parsed = await contentOf(async () => {
      const builder = builderOf(steps);
      const { batches } = await openHistory(Readable.from([Buffer.from(text)]), { name: file, format });
      for await (const batch of batches) for (const op of batch) builder.add(op);
      return builder.build();
    });
    expect(scanned, text).toEqual(parsed);
    if (scanned !== 'refused') accepted++;
  }
  expect(accepted).toBeGreaterThanOrEqual(100);
});
