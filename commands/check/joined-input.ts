/** Reads the files of `--join` as one history. */
import type { Op } from '../../src/history/op.js';
import type { TableBuilder } from '../../src/history/table/index.js';
import { Clock } from '../../runner/formats/clock.js';
import { SAMPLE_BYTES, sessionsOf } from '../../runner/formats/formats.js';
import { eventsIn, openText, type OpenOptions } from '../../runner/formats/import/open-history.js';
import { arranged, type JoinOptions } from '../../runner/formats/join/arrange.js';
import type { Clients } from '../../runner/formats/join/clients.js';
import { Columns } from '../../runner/formats/join/columns.js';
import type { Candidates } from '../../runner/formats/join/logs.js';
import { Part } from '../../runner/formats/join/part.js';
import { Replay } from '../../runner/formats/join/replay.js';
import { byAge } from '../../runner/formats/join/rotation.js';
import { Scanning } from '../../runner/formats/join/scanning.js';
import { sizeOf } from '../../runner/formats/read-history.js';
import { step } from '../../runner/formats/read-timer.js';
import { canScan, expectedRows, scanInto } from '../../runner/formats/scan/scan-table.js';
import type { ModelRow } from '../../runner/registry/models.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { defined } from '../../runner/shared/defined.js';
import { printable } from '../../runner/shared/text.js';
import {
  formatOf,
  inputOf,
  knownOperations,
  openThrough,
  warnOfTornLine,
  withMapOffer,
  type FormatFlags,
  type OpenedInput,
} from './history-input.js';
import { Glimpse } from './map/glimpse.js';
import type { Mapping, Places } from './map/outcome.js';

/** At most this many renamed clients are listed. */
const MAX_LISTED = 3;
const BATCH_EVENTS = 4096;
/** It takes a thread to interrupt a step, so the time limit waits for the end of a file of this size. */
const SHORT_FILE_BYTES = 2 ** 21;

export interface JoinFlags extends FormatFlags, Pick<JoinOptions, 'separate' | 'way'> {
  /** Learns in which ways the files can be the parts of logs. */
  readonly onCandidates?: ((candidates: Candidates) => void) | undefined;
}

export interface JoinedInput extends OpenedInput {
  readonly hasTime: boolean;
  readonly places: Places;
  readonly isOfWholeRecord: (event: number) => boolean;
}

/** What the reading of all files shares. */
interface Reading {
  readonly flags: JoinFlags;
  readonly row: ModelRow;
  readonly context: CliContext;
  readonly columns: Columns;
  readonly scanning: Scanning | undefined;
  readonly clock: Clock;
}

type ReadPart = Omit<OpenedInput, 'batches'> & { readonly part: Part };

/** How many operations to make room for. */
export function expectedRowsIn(paths: readonly string[]): number {
  return expectedRows(paths.reduce((bytes, path) => bytes + (sizeOf(path) ?? 0), 0));
}

/**
 * Reads all files, and prints their warnings. Throws a usage error. With `newBuilder`, the fast scanner reads what
 * it can. If that function has been called, all events go into its builder while the batches, now empty, are read.
 */
export async function openJoined(
  paths: readonly string[],
  flags: JoinFlags,
  row: ModelRow,
  context: CliContext,
  newBuilder?: () => TableBuilder,
): Promise<JoinedInput> {
  const { order, keyed } = formatOf(flags);
  const { timer, separate, way, ties } = flags;
  const isOperation = knownOperations(row);
  const expectedEvents = 2 * expectedRowsIn(paths);
  const columns = new Columns(expectedEvents);
  const scanning = newBuilder && new Scanning(newBuilder, expectedEvents);
  const files = await readParts(paths, { flags, row, context, columns, scanning, clock: new Clock() });

  const filled = files.filter(({ part }) => part.to > part.from);
  const parts = filled.map(({ part }) => part);
  const arrangement = step(timer, columns.size, 'events', () =>
    arranged(parts, columns, { order, separate, way, ties }),
  );
  flags.onCandidates?.(arrangement.candidates);
  warnOfRenamed(arrangement.clients.renamed, context);

  const used = scanning?.isUsed === true ? scanning : undefined;
  const builder = used?.builder;
  const replay = new Replay(arrangement, { isOperation, ...defined({ keyed }) }, used);
  async function* batches(): AsyncGenerator<readonly Op[]> {
    while (!replay.isDone) {
      const batch: Op[] = [];
      timer?.check();
      replay.next(BATCH_EVENTS, (op) => (builder === undefined ? void batch.push(op) : builder.add(op)));
      yield batch;
    }
  }
  const places: Places = { placeOfEvent: (event) => replay.placeOf(event) };
  const isOfWholeRecord = (event: number): boolean => replay.sourceOf(event)?.part.operations !== undefined;
  const mapping = mappingOf(files, places);
  const { format } = (filled[0] ?? files[0]) as ReadPart;
  const { hasTime } = arrangement;
  return {
    format,
    batches: batches(),
    torn: () => undefined,
    hasTime,
    places,
    isOfWholeRecord,
    ...(mapping && { mapping }),
  };
}

async function readParts(paths: readonly string[], reading: Reading): Promise<readonly ReadPart[]> {
  const { flags, row, context, columns, clock } = reading;
  const files: ReadPart[] = [];
  for (const sequence of sequencesOf(paths, flags)) {
    for (const [n, path] of sequence.entries()) {
      const previous = n === 0 ? undefined : files.at(-1);
      const part = new Part(path, columns, formatOf(flags).order ?? 'time', knownOperations(row), previous?.part);
      clock.beginFile();
      const glimpse = new Glimpse(path);
      const ofPart = { ...flags, order: undefined, ties: flags.ties?.forPart(), period: part.period, glimpse };
      const map = previous?.mapping?.module ?? flags.map;
      const file = await readPart(part, map, { ...reading, flags: ofPart }).catch(async (error: unknown) => {
        throw await withMapOffer(error, path, ofPart, Object.keys(row.operations));
      });
      warnOfTornLine(file.torn(), context, `${printable(path)}: `);
      if (part.to === part.from) notice(context, `faultline: ${printable(path)} has no events to join`);
      files.push(file);
    }
  }
  return files;
}

/** The files of a rotated log are read in their order, because a map may remember earlier records. */
function sequencesOf(paths: readonly string[], { order, separate }: JoinFlags): readonly (readonly string[])[] {
  if (separate === true) return paths.map((path) => [path]);
  return order === 'lines' ? [paths] : byAge(paths);
}

async function readPart(
  part: Part,
  map: string | Mapping['module'] | undefined,
  { flags, row, context, scanning, clock }: Reading,
): Promise<ReadPart> {
  const isOperation = knownOperations(row);
  const { input, options } = inputOf(part.name, flags, context, isOperation);
  // Each file allocates several buffers of a chunk's size.
  const opening: OpenOptions = { ...options, clock, collector: part, mayBlock: true, chunkBytes: SAMPLE_BYTES };
  if (map !== undefined) return drained(await openThrough(map, input, opening), part);
  const text = await openText(input, opening);
  const { format } = text;
  if (scanning === undefined || !canScan(format)) return drained(await eventsIn(text, opening), part);
  scanning.turnTo(part);
  const timer = (text.size ?? Infinity) > SHORT_FILE_BYTES ? opening.timer : undefined;
  const scan = { ...opening, timer, source: part.name, isOperation, deferral: scanning };
  const torn = await scanInto(scanning.builder, text, format, scan);
  return { part, format, torn: () => torn };
}

/** A format of sessions has no records to collect, so its events are taken. */
async function drained({ batches, ...history }: OpenedInput, part: Part): Promise<ReadPart> {
  const hasSessions = sessionsOf(history.format) !== undefined;
  for await (const batch of batches)
    if (hasSessions) for (const op of batch) part.add({ ...op, index: undefined, time: undefined, place: { line: 0 } });
  return { ...history, part };
}

function warnOfRenamed(renamed: Clients['renamed'], context: CliContext): void {
  if (renamed.length === 0) return;
  const listed = renamed.slice(0, MAX_LISTED).map(({ file, old, process }) => `${old} of ${file} is now ${process}`);
  const examples = [...listed, ...(renamed.length > MAX_LISTED ? ['and so on'] : [])].join(', ');
  notice(context, printable(`faultline: the same process in several files counts as several clients: ${examples}`));
}

/** Sums up what a map has done with all files. */
function mappingOf(files: readonly ReadPart[], { placeOfEvent }: Places): Mapping | undefined {
  const module = files[0]?.mapping?.module;
  if (module === undefined) return undefined;
  const mappers = files.flatMap(({ mapping }) => mapping?.mapper ?? []);
  const records = mappers.reduce((sum, { origins }) => sum + origins.records, 0);
  const skipped = mappers.reduce((sum, { origins }) => sum + origins.skipped, 0);
  const origins = { records, skipped, isAllSkipped: records > 0 && skipped === records, placeOfEvent };
  return { module, mapper: { origins, lacksKeys: mappers.every(({ lacksKeys }) => lacksKeys) } };
}
