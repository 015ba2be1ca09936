import { statSync } from 'node:fs';
import type { Op } from '../../src/history/op.js';
import { Circumstances } from '../../src/history/table/circumstances.js';
import type { IsOperation, OpTable, TableBuilder } from '../../src/history/table/index.js';
import { FORMATS, type HistoryFormat } from '../formats/formats.js';
import { scannableAs } from '../formats/import/open-history.js';
import type { ReadResult } from '../formats/read-history.js';
import { step, type ReadTimer } from '../formats/read-timer.js';
import { scanHistory } from '../formats/scan/scan-history.js';
import { builderOf, type Stepped } from '../formats/scan/stepped.js';
import type { ModelRow } from '../registry/models.js';
import type { CliContext } from '../shared/context.js';
import { assertTimed, formatOf, isOperation, openInput, readProgress, type FormatFlags } from './history-input.js';

/** The options of `check` that control how a file is read. */
export interface ReadOptions extends FormatFlags {
  readonly init?: { readonly value: unknown } | undefined;
  readonly timer: ReadTimer;
}

interface ReadTable {
  readonly table: OpTable;
  readonly torn: ReadResult['torn'];
  /** For a parsed file, the initial state of `--init`, or else the one that its format prescribes. */
  readonly initial?: unknown;
}

/** Reads a history without taking its values apart. */
export const ANY_ROW: ModelRow = {
  name: '',
  description: '',
  operations: {},
  checkers: [],
  promises: {},
  inFull: true,
};

/**
 * Reads a file's operations into columns. NDJSON, JSON and EDN are scanned directly, without allocating an object per
 * event. The rest is parsed into events first, as is every file if the caller passes a list for its `events`.
 */
export async function readTable(
  source: string,
  options: ReadOptions,
  row: ModelRow,
  context: CliContext,
  events?: Op[],
): Promise<ReadTable> {
  const { format } = formatOf(options);
  const mayScan = events === undefined && source !== '-' && options.order === undefined;
  const scanned = mayScan ? await scanTable(source, scannableAs(source, format), options, row, context) : undefined;
  return scanned ?? parseTable(source, options, row, context, events);
}

/** What a model takes the values of a history apart into, if anything. */
export function stepsOf({ isLog, transactions }: ModelRow, initial: unknown): Stepped | undefined {
  if (isLog) return 'log';
  return transactions && { ...transactions, initial };
}

/** Returns undefined if the file needs the full parser. */
async function scanTable(
  path: string,
  format: HistoryFormat | undefined,
  options: ReadOptions,
  row: ModelRow,
  context: CliContext,
): Promise<ReadTable | undefined> {
  const { timer } = options;
  const isKnown = knownOperations(row);
  const steps = stepsOf(row, options.init?.value);
  const circumstances = row.inFull && new Circumstances();
  const showProgress = readProgress(path, context);
  const onProgress = (bytes: number, total: number): void => {
    showProgress?.(bytes, total);
    timer.reached(bytes, total);
  };
  const inTime = <T>(scan: () => T): T => {
    timer.total = statSync(path).size;
    return step(timer, timer.total, 'bytes', scan);
  };
  if (format === 'ndjson' && options.keyed !== true)
    return inTime(() => scanHistory(path, onProgress, isKnown, steps, circumstances, options));
  if (format !== 'json' && format !== 'edn') return undefined;
  const { scanMaps } = await import('../formats/scan/scan-maps.js');
  const table = inTime(() => scanMaps(path, format, steps, onProgress, isKnown, circumstances, options));
  return table && { table, torn: undefined };
}

async function parseTable(
  source: string,
  options: ReadOptions,
  row: ModelRow,
  context: CliContext,
  events: Op[] | undefined,
): Promise<ReadTable> {
  const { timer, init } = options;
  const isKnown = knownOperations(row);
  const history = await openInput(source, options, context, isKnown);
  const acceptsSessions = row === ANY_ROW || row.transactions?.hasLists === false;
  if (!acceptsSessions) assertTimed(history.format, source);
  const { sessions } = FORMATS[history.format];
  const initial = init === undefined ? sessions?.initial : init.value;
  const builder = builderOf(stepsOf(row, initial), undefined, isKnown);
  builder.circumstances = row.inFull && new Circumstances();
  await addBatches(history.batches, builder, events, timer);
  const table = step(timer, timer.bytes, 'bytes', () => builder.build());
  return { table: Object.assign(table, { hasTime: sessions === undefined }), torn: history.torn(), initial };
}

async function addBatches(
  batches: AsyncIterable<readonly Op[]>,
  builder: TableBuilder,
  events: Op[] | undefined,
  timer: ReadTimer,
): Promise<void> {
  let addedBytes = 0;
  for await (const batch of batches) {
    const add = (): void => {
      for (const op of batch) {
        builder.add(op);
        events?.push(op);
      }
    };
    const batchBytes = batch.length === 0 ? 0 : timer.bytes - addedBytes;
    // Many events may come at once, after sorting, or one that spans many chunks.
    step(timer, batch.length, 'events', () => step(timer, batchBytes, 'bytes', add));
    if (batch.length > 0) addedBytes = timer.bytes;
  }
}

/** Recognizes the operations of this model, which may be a plug-in's, and of all built-in ones. */
function knownOperations({ operations }: ModelRow): IsOperation {
  return (f) => Object.hasOwn(operations, f) || isOperation(f);
}
