import type { Op } from '../../src/history/op.js';
import { Circumstances } from '../../src/history/table/circumstances.js';
import type { OpTable, TableBuilder } from '../../src/history/table/index.js';
import { FORMATS, sessionsOf } from '../../runner/formats/formats.js';
import { eventsIn, openText, type OpenedHistory } from '../../runner/formats/import/open-history.js';
import type { ReadResult } from '../../runner/formats/read-history.js';
import { step, type ReadTimer } from '../../runner/formats/read-timer.js';
import { canScan, expectedRows, scanTable } from '../../runner/formats/scan/scan-table.js';
import { builderOf, type Stepped } from '../../runner/formats/scan/stepped.js';
import type { ModelRow } from '../../runner/registry/models.js';
import type { CliContext } from '../../runner/shared/context.js';
import { assertTimed, inputOf, knownOperations, openThrough } from './history-input.js';
import type { JoinFlags } from './joined-input.js';
import type { Mapping, Places } from './map/outcome.js';

/** The options of `check` that control how a file is read. */
export interface ReadOptions extends JoinFlags {
  readonly init?: { readonly value: unknown } | undefined;
  readonly timer: ReadTimer;
  /** With `--join`, the paths of all files. */
  readonly joined?: readonly string[] | undefined;
}

interface ReadTable {
  readonly table: OpTable;
  readonly torn: ReadResult['torn'];
  /** For a parsed file, the initial state of `--init`, or else the one that its format prescribes. */
  readonly initial?: unknown;
  readonly mapping?: Mapping | undefined;
  /** For joined files, where each event comes from. */
  readonly places?: Places;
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
  if (options.joined !== undefined) return joinedTable(options.joined, options, row, context, events);
  const isKnown = knownOperations(row);
  const { input, options: opening } = inputOf(source, options, context, isKnown);
  if (options.map !== undefined) {
    const history = await openThrough(options.map, input, { ...opening, mayBlock: true });
    return { ...(await parseTable(history, source, options, row, events)), mapping: history.mapping };
  }
  const mayScan = events === undefined && options.order === undefined;
  const text = await openText(input, { ...opening, mayBlock: mayScan });
  const { format } = text;
  const { sessions } = FORMATS[format];
  if (mayScan && sessions !== undefined && row.transactions?.hasLists === false) {
    const initial = options.init === undefined ? sessions.initial : options.init.value;
    const list = await sessions.read(text.chunks, { ...opening, source: opening.name, lines: text.lines });
    return { table: step(options.timer, Infinity, 'events', () => list.table(initial)), torn: undefined, initial };
  }
  if (!mayScan || !canScan(format)) return parseTable(await eventsIn(text, opening), source, options, row, events);
  return scanTable(text, format, {
    ...opening,
    source: opening.name,
    isOperation: isKnown,
    steps: stepsOf(row, options.init?.value),
    circumstances: row.inFull && new Circumstances(),
  });
}

/** What a model takes the values of a history apart into, if anything. */
export function stepsOf({ isLog, hasStatements, transactions }: ModelRow, initial: unknown): Stepped | undefined {
  if (isLog) return 'log';
  if (hasStatements) return 'lists';
  return transactions && { ...transactions, initial };
}

async function joinedTable(
  paths: readonly string[],
  options: ReadOptions,
  row: ModelRow,
  context: CliContext,
  events: Op[] | undefined,
): Promise<ReadTable> {
  const { expectedRowsIn, openJoined } = await import('./joined-input.js');
  const rows = expectedRowsIn(paths);
  const scanned: { builder?: TableBuilder } = {};
  const newBuilder = (): TableBuilder => (scanned.builder = builderFor(row, options.init?.value, rows));
  const history = await openJoined(paths, options, row, context, events === undefined ? newBuilder : undefined);
  const { mapping, places, hasTime, isOfWholeRecord } = history;
  const read = await parseTable(history, paths[0] as string, options, row, events, scanned.builder);
  const table = Object.assign(read.table, { hasTime: hasTime && read.table.hasTime !== false, isOfWholeRecord });
  return { ...read, table, mapping, places };
}

function builderFor(row: ModelRow, initial: unknown, rows: number): TableBuilder {
  const builder = builderOf(stepsOf(row, initial), rows, knownOperations(row));
  builder.circumstances = row.inFull && new Circumstances();
  return builder;
}

async function parseTable(
  history: OpenedHistory,
  source: string,
  { timer, init }: ReadOptions,
  row: ModelRow,
  events: Op[] | undefined,
  given?: TableBuilder,
): Promise<ReadTable> {
  const acceptsSessions = row === ANY_ROW || row.transactions?.hasLists === false;
  if (!acceptsSessions) assertTimed(history.format, source);
  const sessions = sessionsOf(history.format);
  const initial = init === undefined ? sessions?.initial : init.value;
  const builder = given ?? builderFor(row, initial, expectedRows(timer.total ?? 0));
  await addBatches(history.batches, builder, events, timer);
  const table = step(timer, timer.bytes, 'bytes', () => builder.build());
  const hasTime = sessions === undefined && table.hasTime !== false;
  return { table: Object.assign(table, { hasTime }), torn: history.torn(), initial };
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
