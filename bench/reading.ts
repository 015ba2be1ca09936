import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { ednOf } from '../runner/formats/write-edn.js';
import { lookUp } from '../runner/shared/suggest.js';
import { storeEvents } from '../checkers/isolation/testing/store.js';
import type { Op, ProcessId } from '../src/internal.js';
import { showCount } from '../src/text.js';
import { generate } from './histories.js';
import { logRow } from './streams.js';
import { STORE } from './transactions.js';
import { inTurn, optionOf, printProcess, runCommand, verdictOf, writeHistory } from './whole-process.js';

type Item = Readonly<Record<string, unknown>>;

/** A way to write a history. */
interface Form {
  readonly label: string;
  /** Its records, if they are not plain events. */
  readonly records?: (events: Iterable<Op>) => Iterable<Item>;
  readonly line?: (record: Item) => string;
  readonly isKeyed?: true;
  readonly isPacked?: true;
  readonly isPiped?: true;
  /** Spreads its records over several files, for `--join`. It is then compared with the last form in one file. */
  readonly split?: Split;
}

/** The number of the file for a record, given the part of all records that come before it. */
type Split = (record: Item, position: number) => number;

/** Forms of one history. Each is compared with the first. */
interface Part {
  readonly model: string;
  readonly events: (operations: number) => Iterable<Op>;
  /** The part of `--operations` that its history has. */
  readonly share: number;
  readonly forms: readonly Form[];
}

// The time of an event, as programs write it. Events are 125 microseconds apart.
const BEGINNING_SECONDS = 1_766_900_000;
const microsecondsOf = ({ index }: Op): number => BEGINNING_SECONDS * 1e6 + 125 * index;
const count = ({ index }: Op): number => 1 + index;
const seconds = (op: Op): number => microsecondsOf(op) / 1e6;
const floatSeconds = (op: Op): number => seconds(op) + 1e-6 / 3;
const nanoseconds = (op: Op): number => 1000 * microsecondsOf(op);
const date = (op: Op): string => {
  const microseconds = String(microsecondsOf(op) % 1000).padStart(3, '0');
  return new Date(microsecondsOf(op) / 1000).toISOString().replace('Z', `${microseconds}Z`);
};

const hex = (n: number, factor: number): string => (Math.imul(n, factor) >>> 0).toString(16).padStart(8, '0');
const uuid = (n: number): string =>
  `${hex(n, 0x9e3779b1)}-4b1d-4c6e-a9f0-${hex(n, 0x85ebca6b)}${hex(n, 0xc2b2ae35).slice(4)}`;

/** As Python's `json.dumps` writes it. */
const spaced = (record: Item): string =>
  JSON.stringify(record).replace(/"(:)|(,)"/g, (mark) => mark.replace(/[:,]/, '$& '));
const edn = (record: Item): string =>
  `{${Object.entries(record)
    .map(([name, value]) => `:${name} ${ednOf(value)}`)
    .join(', ')}}`;

const plain = ({ process, type, f, value }: Op): Item => ({ process, type, f, value });
const paired = (op: Op): Item => ({ ...plain(op), value: [op.key, op.value] });

function each(recordOf: (op: Op) => Item): (events: Iterable<Op>) => Iterable<Item> {
  return function* (events) {
    for (const op of events) yield recordOf(op);
  };
}

const timed = (timeOf: (op: Op) => unknown) => each((op) => ({ ...plain(op), time: timeOf(op) }));
const valued = (valueOf: (n: number) => unknown) =>
  each((op) => ({ ...plain(op), value: typeof op.value === 'number' ? valueOf(op.value) : op.value }));

/** One record for each operation, in the order in which they ended. */
function whole(recordOf: (invoke: Op, completion: Op) => Item): (events: Iterable<Op>) => Iterable<Item> {
  return function* (events) {
    const open = new Map<ProcessId, Op>();
    for (const op of events) {
      if (op.type === 'invoke') open.set(op.process, op);
      else yield recordOf(open.get(op.process) as Op, op);
    }
  };
}

const spans = (timeOf: (op: Op) => unknown) =>
  whole((invoke, completion) => ({
    process: invoke.process,
    f: invoke.f,
    value: invoke.value,
    ...(completion.type === 'ok' ? { result: completion.value } : { type: completion.type }),
    start: timeOf(invoke),
    end: timeOf(completion),
  }));

const PLAIN: Form = { label: 'plain NDJSON events' };
const OF_STEPS: readonly Form[] = [
  PLAIN,
  { label: '  with dates', records: timed(date) },
  { label: '  start and end in fractional seconds', records: spans(seconds) },
];
const registers = (operations: number) => generate({ kind: 'uniq', clients: 10, operations, valid: true });

const byClient =
  (files: number): Split =>
  ({ process }) =>
    Number(process) % files;
const rotated =
  (files: number): Split =>
  (_, position) =>
    Math.floor(position * files);
/** Ten clients have ten files each. */
const ROTATED_BY_CLIENT: Split = ({ process }, position) => 10 * (Number(process) % 10) + Math.floor(position * 10);

const joinedForms = (label: string, records: NonNullable<Form['records']>): readonly Form[] => [
  { label, records },
  { label: '  --join of 2 files with their own clients', records, split: byClient(2) },
  { label: '  --join of 100 files of a rotated log', records, split: rotated(100) },
  { label: '  --join of 10 rotated files for each of 10 clients', records, split: ROTATED_BY_CLIENT },
];

const PARTS: Readonly<Record<string, Part>> = {
  forms: {
    model: 'register',
    events: registers,
    share: 1,
    forms: [
      PLAIN,
      { label: '  one record for each operation, with start and end', records: spans(count) },
      { label: '  times in fractional seconds', records: timed(seconds) },
      { label: '  times as ISO dates', records: timed(date) },
      { label: '  objects as values', records: valued((n) => ({ id: n, by: `client-${n % 10}` })) },
      { label: '  UUIDs as values', records: valued(uuid) },
      { label: '  gzip', isPacked: true },
      { label: '  standard input', isPiped: true },
    ],
  },
  mixed: {
    model: 'register',
    events: registers,
    share: 1,
    forms: [
      PLAIN,
      { label: '  start and end as dates, with CR LF', records: spans(date), line: (r) => `${JSON.stringify(r)}\r` },
      { label: "  start and end from Python's time.time()", records: spans(floatSeconds), line: spaced },
      {
        label: '  start and end in nanoseconds, client after client',
        records: (events) => [...spans(nanoseconds)(events)].sort((a, b) => Number(a.process) - Number(b.process)),
      },
      {
        label: '  start and end with other names, an ID and no process',
        records: whole((invoke, completion) => ({
          id: uuid(invoke.index),
          op: invoke.f.toUpperCase(),
          [invoke.f === 'read' ? 'output' : 'input']: completion.value,
          call_ms: count(invoke),
          return_ms: count(completion),
          success: true,
          error: '',
        })),
      },
      {
        label: '  events with other names and named clients',
        records: each((op) => ({
          timestamp: date(op),
          client: `c${op.process}`,
          status: op.type,
          op: op.f,
          v: op.value,
        })),
      },
      {
        label: "  Porcupine's operations",
        records: whole((invoke, completion) => ({
          ClientId: invoke.process,
          Input: { Op: invoke.f, Key: 'x', Value: invoke.value ?? 0 },
          Call: nanoseconds(invoke),
          Output: { Value: completion.value },
          Return: nanoseconds(completion),
        })),
      },
      { label: '  EDN', line: edn },
      { label: '  EDN with start and end', records: spans(count), line: edn },
      { label: '  EDN with gzip, on standard input', line: edn, isPacked: true, isPiped: true },
    ],
  },
  keyed: {
    model: 'register',
    events: (operations) => generate({ kind: 'uniq', clients: 10, operations, keys: 100, valid: true }),
    share: 1,
    forms: [
      { label: 'plain NDJSON events of 100 keys', records: each((op) => ({ ...plain(op), key: op.key })) },
      { label: '  keys in the values, with --keyed', records: each(paired), isKeyed: true },
      { label: '  the same in EDN', records: each(paired), line: edn, isKeyed: true },
    ],
  },
  join: {
    model: 'register',
    events: registers,
    share: 1,
    forms: [
      ...joinedForms('events with times in one file', timed(microsecondsOf)),
      ...joinedForms('operations with start and end in one file', spans(microsecondsOf)),
    ],
  },
  transactions: {
    model: 'list-append',
    events: (transactions) => storeEvents({ ...STORE, hasLists: true, transactions }),
    share: 1 / 3,
    forms: OF_STEPS,
  },
  log: { model: 'log', events: (operations) => logRow('log').events(operations, 0), share: 1, forms: OF_STEPS },
};

/**
 * Times `faultline check` on the same operations, written as people's own programs write them. `--only=forms,log` runs
 * some of the parts, `--operations=300000` sets the length of the histories, and `--rounds=3` the number of runs.
 */
export async function benchReading(): Promise<void> {
  const operations = Number(optionOf('operations') ?? 300_000);
  const names = optionOf('only')?.split(',') ?? Object.keys(PARTS);
  process.stdout.write(
    'reading: `faultline check` as a whole process (medians, the ratio of processor time to plain NDJSON or, for ' +
      '--join, to one file, and the size of the input)\n',
  );
  const dir = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  try {
    for (const name of names) await measure(lookUp('part', name, PARTS), operations, dir);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

async function measure({ model, events, share, forms }: Part, length: number, dir: string): Promise<void> {
  const operations = Math.round(share * length);
  const inputs: (readonly string[])[] = [];
  for (const [n, form] of forms.entries())
    inputs.push(await written(form, events(operations), join(dir, `history-${n}`)));
  const runs = forms.map(({ isKeyed, isPiped, split }, n) => () => {
    const paths = inputs[n] ?? [];
    const args = ['check', ...(isPiped ? ['-'] : paths), '--model', model];
    if (isKeyed) args.push('--keyed');
    if (split) args.push('--join');
    return runCommand(args, isPiped && paths[0]);
  });
  const all = await inTurn(Number(optionOf('rounds') ?? 3), runs);
  process.stdout.write(`${model}, ${showCount(operations)} operations\n`);
  for (const [n, measured] of all.entries()) {
    const isJoined = forms[n]?.split !== undefined;
    const base = all[isJoined ? forms.slice(0, n).findLastIndex(({ split }) => split === undefined) : 0];
    const ratio = measured.processorSeconds / (base?.processorSeconds ?? NaN);
    const megabytes = (inputs[n] ?? []).reduce((sum, path) => sum + statSync(path).size, 0) / 2 ** 20;
    const memory = isJoined ? `, ${(measured.megabytes / (base?.megabytes ?? NaN)).toFixed(2)} x the memory` : '';
    const more = ` ${ratio.toFixed(2).padStart(6)} x ${megabytes.toFixed(0).padStart(5)} MB${memory}`;
    printProcess(forms[n]?.label ?? '', verdictOf(measured, true), measured, more);
  }
}

/** Writes a history in a form, and returns the paths of its files. */
async function written(form: Form, events: Iterable<Op>, path: string): Promise<readonly string[]> {
  const { records = each(plain), line, isPacked, split } = form;
  if (split === undefined) {
    await writeHistory(records(events), path, line);
    if (isPacked) writeFileSync(path, gzipSync(readFileSync(path)));
    return [path];
  }
  const all = [...records(events)];
  const files = Map.groupBy(all, (record, n) => split(record, n / all.length));
  for (const [n, ofFile] of files) await writeHistory(ofFile, `${path}-${n}`, line);
  return [...files.keys()].map((n) => `${path}-${n}`);
}
