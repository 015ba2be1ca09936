/** Damages small histories at random, and compares what the ways of reading them make of the result. */
import { gzipSync } from 'node:zlib';
import { expect } from 'vitest';
import { FaultlineError } from '../../../src/errors.js';
import { Random } from '../../../src/random/random.js';
import type { HistoryFormat } from '../formats.js';
import type { ScannedHistory } from '../scan/scan-table.js';
import { parsedTable, scannedTable } from './tables.js';

const OBJECTS = [
  '{"index":0,"time":10,"process":0,"type":"invoke","f":"write","value":3,"key":"a"}',
  '{"index":1,"time":20,"process":1,"type":"invoke","f":"cas","value":[3,-4]}',
  '{"index":2,"time":30,"process":0,"type":"ok","f":"write","value":3,"key":"a"}',
  '{"index":3,"time":40,"process":"nemesis","type":"info","f":"start","value":{"n1":["é\\n",1.5e3]}}',
  '{"index":4,"time":50,"process":1,"type":"fail","f":"cas","value":[3,-4],"error":"mismatch"}',
  '{"index":5,"time":60,"process":0,"type":"invoke","f":"write","value":9007199254740993}',
  '{"index":6,"time":70,"process":1,"type":"invoke","f":"cas","value":[null,true]}',
  '{"index":7,"time":80,"process":1,"type":"ok","f":"cas","value":[null,true]}',
];
const MAPS = OBJECTS.map((text) =>
  text
    .replace(/"(\w+)":/g, ':$1 ')
    .replace(/"([a-z]{2,})"/g, ':$1')
    .replace('null', 'nil'),
);
const ODD_EDN =
  '{:process 2 :type :invoke :f :write ; why\n :value #a/b ^:m #{\\a 1/2 0x1F ##Inf #_ 1 (2N) #:n{:k "\\u00e9"}}}';
const LINES = ['0\t:invoke\t:cas\t[1 "é"]', ':nemesis\t:info\t:start\t{:n 1}', '0\t:fail\t:cas\t[1 "é"]\t:mismatch'];

const SAMPLES: Readonly<Record<HistoryFormat, readonly string[]>> = {
  ndjson: [`${OBJECTS.join('\n')}\n`, OBJECTS.join('\r\n')],
  json: [`[${OBJECTS.join()}]`, OBJECTS.join('\n').replaceAll(',"', ',\n  "')],
  edn: [
    `[${MAPS.join('\n')}]`,
    MAPS.join(' '),
    [...MAPS, ODD_EDN].join('\n'),
    '[0 :invoke :read nil]\n[0 :ok :read 1]',
  ],
  'jepsen-log': ['INFO  jepsen.util - ', 'INFO [2026-01-31 12:00:00,001] jepsen worker 0 - jepsen.util '].map(
    (prefix) => `starting\n${LINES.map((line) => `${prefix}${line}\n`).join('')}`,
  ),
  'jepsen-txt': [`${LINES.join('\n')}\n`],
  plume: ['w(7,1,0,0)\nr(7,1,1,1)\nw(7,2,1,1)\nw(8,3,0,-1)\n'],
  awdit: ['w 7 1\n-----\nr 7 1\n=====\nw 7 2\n'],
  dbcop: [
    '[[{"events":[{"Write":{"variable":7,"version":1}},["r",8,null]],"committed":true}],\n[]]\n',
    '{"info":"a history with a single transaction","data":[[{"events":[["w",7,1]],"committed":false}]]}\n',
  ],
};

const SLIPS = [...'{}[]()",:;#^\\ \t\n\0-.0179ex\uFEFFé', '#_', '\r\n', 'nil', 'null', '1e999', '__proto__', '[[[['];

function damaged(whole: Buffer, random: Random): Buffer {
  const at = random.int(whole.length + 1);
  const other = random.int(whole.length + 1);
  const slip = Buffer.from(random.pick(SLIPS));
  const [inserted, skipped] = random.pick([
    [slip, 0],
    [slip, 1],
    [Buffer.of(random.int(256)), 1],
    [Buffer.of(), 1 + random.int(8)],
    [whole.subarray(other, other + random.int(40)), 0],
    [Buffer.of(), whole.length],
  ] as const);
  const bytes = Buffer.concat([whole.subarray(0, at), inserted, whole.subarray(at + skipped)]);
  return random.int(3) === 0 ? damaged(bytes, random) : bytes;
}

/** Any error but a usage error is passed on. */
async function outcomeOf(reading: Promise<ScannedHistory>): Promise<unknown> {
  try {
    const { table, torn } = await reading;
    return { isTorn: torn !== undefined, rows: Array.from(table.f, (_, row) => table.operation(row)) };
  } catch (error) {
    if (error instanceof FaultlineError && error.exitCode === 254) return 'refused';
    throw error;
  }
}

/** Expects no crash, and the same outcome from the parser and the scanner, in chunks of any size. */
export async function fuzz(format: HistoryFormat, runs: number): Promise<void> {
  const random = Random.fromSeed(format);
  let accepted = 0;
  for (let n = 0; n < runs; n++) {
    const sample = random.pick(SAMPLES[format]);
    const plain = n % 20 === 1 ? Buffer.from(`\uFEFF${sample}`, 'utf16le') : Buffer.from(sample);
    const whole = n % 20 === 0 ? gzipSync(sample) : plain;
    const bytes = damaged(whole, random);
    const shown = JSON.stringify(bytes.toString('latin1'));
    const outcome = await outcomeOf(parsedTable(bytes));
    const chunkBytes = 1 + random.int(60);
    expect(await outcomeOf(parsedTable(bytes, { chunkBytes })), shown).toEqual(outcome);
    expect(await outcomeOf(scannedTable(bytes, n % 2 === 0 ? { chunkBytes } : {})), shown).toEqual(outcome);
    if (outcome !== 'refused') accepted++;
  }
  expect(accepted).toBeGreaterThan(runs / 50);
}
