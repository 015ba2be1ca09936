// @module-tag long
import { expect, it } from 'vitest';
import { logSample, queueSample } from '../../../checkers/delivery/testing/samples.js';
import { exactNumber } from '../../../src/history/exact-number.js';
import { logStepsOf } from '../../../src/history/log/builder.js';
import type { Op } from '../../../src/history/op.js';
import type { OpTable } from '../../../src/history/table/index.js';
import { Random } from '../../../src/random/random.js';
import { ndjsonLine } from '../formats.js';
import { parsedTable, scannedTable } from '../testing/tables.js';
import { ednLine, ednOf } from '../write-edn.js';

/** The operations of a table, or that it was refused. */
async function contentOf(reading: Promise<{ table: OpTable }>): Promise<unknown> {
  try {
    const { table } = await reading;
    if (!table.names.includes('enqueue')) logStepsOf(table);
    return Array.from(table.f, (_, row) => table.operation(row));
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
    const scanned = await contentOf(scannedTable(text, { format, steps }));
    expect(scanned, text).toEqual(await contentOf(parsedTable(text, { format, steps })));
    if (scanned !== 'refused') accepted++;
  }
  expect(accepted).toBeGreaterThanOrEqual(100);
});
