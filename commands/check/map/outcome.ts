/** What a verdict or a refusal says in addition if the history was read through a map. */
import { FaultlineError, isUsageError } from '../../../src/errors.js';
import type { Anomaly, UnknownReason } from '../../../src/plugin/checker.js';
import type { Place } from '../../../runner/formats/import/text-error.js';
import type { Origins } from '../../../runner/formats/map/origins.js';
import { eventsNamed, simplestFirst } from '../../../runner/shared/findings.js';
import { andList, plural, printable, showCount } from '../../../runner/shared/text.js';
import type { FileResult } from '../answer.js';
import type { MapModule } from './load.js';

/** The place of a record. It has a line if it went through a map, and a file if several were joined. */
interface RecordPlace extends Partial<Place> {
  readonly file?: string;
  readonly output?: number;
}

/** Knows the record from which each event was made. */
export interface Places {
  readonly placeOfEvent: (event: number) => RecordPlace | undefined;
}

/** How a history was read. */
export interface Mapping {
  readonly module: MapModule;
  readonly mapper: {
    readonly origins: Places & Pick<Origins, 'records' | 'skipped' | 'isAllSkipped'>;
    readonly lacksKeys: boolean;
  };
}

interface EventRecord extends RecordPlace {
  readonly event: number;
}

/** A finding, with the records of its events if they went through a map or were joined. */
export type PlacedAnomaly = Anomaly & { readonly records?: readonly EventRecord[] };

export const ALL_SKIPPED_HINT = 'Check the conditions in its function, and that it has a return statement.';
const MAX_ON_PAGE = 12;
/** How the checkers name events in a message: `event 3`, `events 3 and 4`. */
const NAMED_EVENTS = /\bevents? #?(\d+)(?: and #?(\d+))?/;

export function mappingWarnings({ module: { name }, mapper }: Mapping): readonly string[] {
  const { records, skipped } = mapper.origins;
  const warnings: string[] = [];
  if (skipped > 0) warnings.push(`${name} skipped ${showCount(skipped)} of ${plural(records, 'record')}`);
  if (mapper.lacksKeys) warnings.push(`the key that ${name} returns is always undefined, so there is only one object`);
  return warnings.map(printable);
}

/** Adds the lines of records to a result. Withholds the verdict if the map is a draft or has skipped everything. */
export function mappedResult(result: FileResult, { module, mapper: { origins } }: Mapping): FileResult {
  if (origins.isAllSkipped) {
    return withheld({
      brief: 'The map skipped every record, so nothing was checked.',
      message: `the function in ${module.name} returned nothing for ${plural(origins.records, 'record')}`,
      advice: ALL_SKIPPED_HINT,
    });
  }
  if (module.isDraft) {
    return withheld({
      brief: 'The map is still a draft, so there is no verdict.',
      message: `the fields in ${module.name} are guesses`,
      advice: 'Compare them with your records, then delete the line that exports draft.',
    });
  }
  return placedResult(result, origins);
}

/** Adds the places of records to a result. */
export function placedResult(result: FileResult, origins: Places): FileResult {
  const anomalies = result.anomalies.map((anomaly) => ({ ...anomaly, records: recordsOf(anomaly, origins) }));
  const { reason } = result;
  if (reason === undefined) return { ...result, anomalies };
  const brief = reason.brief && { brief: withLines(reason.brief, origins) };
  const message = reason.message && { message: withLines(reason.message, origins) };
  return { ...result, anomalies, reason: { ...reason, ...brief, ...message } };
}

function withheld(why: Required<Pick<UnknownReason, 'brief' | 'message' | 'advice'>>): FileResult {
  return { valid: 'unknown', summary: why.message, anomalies: [], reason: { kind: 'too-little-evidence', ...why } };
}

function recordsOf(anomaly: Anomaly, origins: Places): readonly EventRecord[] {
  const events = [...new Set(eventsNamed(anomaly))].sort((a, b) => a - b);
  return events.flatMap((event) => {
    const place = origins.placeOfEvent(event);
    if (place === undefined) return [];
    const { output: _, ...position } = place;
    return [{ event, ...position }];
  });
}

/** `line 2 (#2 #3) and line 5 (#8 #9)`, for at most the last `limit` events of a finding. Empty without a map. */
export function recordsText({ records = [] }: PlacedAnomaly, limit = Infinity): string {
  const byPlace = new Map<string, string[]>();
  for (const record of records.slice(-limit)) {
    const place = placeText(record);
    byPlace.set(place, [...(byPlace.get(place) ?? []), `#${record.event}`]);
  }
  const places = andList([...byPlace].map(([place, events]) => `${place} (${events.join(' ')})`));
  return records.length > limit ? `… ${places}` : places;
}

/** For the head of a page: where the records of the simplest finding are. */
export function recordRemarks({ anomalies }: FileResult): readonly string[] {
  const [lead] = simplestFirst(anomalies);
  const records = lead === undefined ? '' : recordsText(lead, MAX_ON_PAGE);
  return records === '' ? [] : [`The simplest finding is at ${records}`];
}

function placeText({ file, line, column }: RecordPlace): string {
  const parts = [file && printable(file), line && `line ${line}`, column && `column ${column}`];
  return parts.filter(Boolean).join(' ');
}

/** Adds the lines of records to the refusal of an event. Returns any other error as it is. */
export function placedError(error: unknown, origins: Places): unknown {
  if (!isUsageError(error)) return error;
  const message = withLines(error.message, origins);
  return new FaultlineError(error.code, message, { kind: 'usage', hint: error.hint, cause: error });
}

function withLines(text: string, origins: Places): string {
  return text.replace(NAMED_EVENTS, (words, first: string, second: string | undefined) => {
    const places = [first, second ?? first].flatMap((event) => origins.placeOfEvent(Number(event)) ?? []);
    return places.length === 0 ? words : `${words} (${andList([...new Set(places.map(placeText))])})`;
  });
}
