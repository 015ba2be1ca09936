/** Opens the files of `--join` as one history. */
import type { Op } from '../../src/history/op.js';
import type { ReadOp } from '../../src/history/table/index.js';
import type { Stamp } from '../../runner/formats/event-order.js';
import { sessionsOf } from '../../runner/formats/formats.js';
import { joined, type Joined, type Part } from '../../runner/formats/join.js';
import { Period } from '../../runner/formats/period.js';
import type { ModelRow } from '../../runner/registry/models.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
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

export interface JoinedInput extends OpenedInput {
  readonly hasTime: boolean;
  readonly places: Places;
}

type ReadPart = Part & Pick<OpenedInput, 'format' | 'mapping'>;

/** Reads all files, and prints their warnings. Throws a usage error. */
export async function openJoined(
  paths: readonly string[],
  flags: FormatFlags,
  row: ModelRow,
  context: CliContext,
): Promise<JoinedInput> {
  const parts: ReadPart[] = [];
  for (const path of paths) {
    const ofPart = { ...flags, order: undefined, glimpse: new Glimpse(path) };
    const part = await readPart(path, ofPart, row, context).catch(async (error: unknown) => {
      throw await withMapOffer(error, path, ofPart, Object.keys(row.operations));
    });
    parts.push(part);
  }
  const { events, hasTime, renamed } = await joined(parts, formatOf(flags).order, flags.timer);
  warnOfRenamed(renamed, context);

  const sources = events.map(({ part, indexInPart }) => [part, indexInPart] as const);
  const places = placesIn(
    parts.map(({ name, mapping }) => ({ name, mapping })),
    sources,
  );
  const mapping = mappingOf(parts, places);
  async function* batches(): AsyncGenerator<readonly Op[]> {
    yield events;
  }
  const { format } = parts[0] as ReadPart;
  return { format, batches: batches(), torn: () => undefined, hasTime, places, ...(mapping && { mapping }) };
}

async function readPart(path: string, flags: FormatFlags, row: ModelRow, context: CliContext): Promise<ReadPart> {
  const { input, options } = inputOf(path, flags, context, knownOperations(row));
  const stamps: Stamp[] = [];
  const period = new Period();
  const history = await openThrough(flags.map, input, { ...options, period, onStamp: (stamp) => stamps.push(stamp) });
  const events: ReadOp[] = [];
  for await (const batch of history.batches) for (const op of batch) events.push(op);
  warnOfTornLine(history.torn(), context, `${printable(path)}: `);
  if (events.length === 0) notice(context, `faultline: ${printable(path)} has no events to join`);
  const { format, mapping } = history;
  const hasOwnClock = sessionsOf(format) !== undefined || period.operations?.isLogical === true;
  const hasTime = !hasOwnClock && !events.some(({ isAssumed }) => isAssumed);
  return { name: path, events, stamps, period, hasTime, format, ...(mapping && { mapping }) };
}

function warnOfRenamed(renamed: Joined['renamed'], context: CliContext): void {
  if (renamed.length === 0) return;
  const listed = renamed.slice(0, MAX_LISTED).map(({ file, old, process }) => `${old} of ${file} is now ${process}`);
  const examples = [...listed, ...(renamed.length > MAX_LISTED ? ['and so on'] : [])].join(', ');
  notice(context, printable(`faultline: the same process in several files counts as several clients: ${examples}`));
}

/** `sources` has the number of the file for each event, and the event's index there. */
function placesIn(
  parts: readonly { readonly name: string; readonly mapping: Mapping | undefined }[],
  sources: readonly (readonly [number, number])[],
): Places {
  return {
    placeOfEvent: (event) => {
      const [number = -1, index = -1] = sources[event] ?? [];
      const part = parts[number];
      return part && { ...part.mapping?.mapper.origins.placeOfEvent(index), file: part.name };
    },
  };
}

/** Sums up what a map has done with all files. */
function mappingOf(parts: readonly ReadPart[], { placeOfEvent }: Places): Mapping | undefined {
  const module = parts[0]?.mapping?.module;
  if (module === undefined) return undefined;
  const mappers = parts.flatMap(({ mapping }) => mapping?.mapper ?? []);
  const records = mappers.reduce((sum, { origins }) => sum + origins.records, 0);
  const skipped = mappers.reduce((sum, { origins }) => sum + origins.skipped, 0);
  const origins = { records, skipped, isAllSkipped: records > 0 && skipped === records, placeOfEvent };
  return { module, mapper: { origins, lacksKeys: mappers.every(({ lacksKeys }) => lacksKeys) } };
}
