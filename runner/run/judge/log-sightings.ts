/** Places the matching lines of a log in the run, and finds their excuses. */
import { groupBy } from '../../../src/history/group-by.js';
import { exitNote, phaseStart } from '../../../src/history/notes.js';
import { SpanIndex } from '../../../src/history/spans.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { LogTimes } from '../../analysis/log-lines.js';
import { UNKNOWN_STATUS } from '../../shared/exits.js';
import { logMessage } from '../../shared/log-text.js';
import type { LogSize, NodeLog } from '../../store/log-growth.js';
import type { Plan, StoredLogPatterns } from '../../store/schema.js';
import type { TargetTraits } from '../target-traits.js';
import { deathReader, type Death, type DeathReader } from './log-deaths.js';
import { LogExcuses, type Excuse } from './log-excuses.js';
import { matchesIn, type LogMatch } from './log-matches.js';

/** How long after a complaint about its files a program may report its own abort. */
const SEQUEL_NS = 1000 * NS_PER_MS;

/** How far apart the last lines of a program and the note of its exit may be. */
const EXIT_NS = 5000 * NS_PER_MS;

/** How many lines above a match may have its timestamp. */
const TIMESTAMP_LINES = 30;

/** When a line was written: the first event after it and its time in nanoseconds, where known. */
interface Place {
  readonly event: number | undefined;
  readonly time: number | undefined;
}

const NOWHERE: Place = { event: undefined, time: undefined };

/** A match with its place in the run. */
export interface Sighting extends Pick<NodeLog, 'node' | 'path'>, Omit<LogMatch, 'before' | 'after'>, Place {
  readonly excuse: Excuse | undefined;
}

/** What the searches of all logs of a run share. */
export interface LogSearch {
  readonly patterns: StoredLogPatterns;
  readonly readDeath: DeathReader;
  readonly excuses: LogExcuses;
  readonly hasOldLogs: boolean;
  /** The events at which the load began and the run was done. */
  readonly loadEvent: number;
  readonly doneEvent: number;
  /** Undefined if the run does not say when it began. */
  readonly times: LogTimes | undefined;
  /** By node, if it ever exited unexpectedly. */
  readonly exits: ReadonlyMap<string, Exits>;
}

/** The unexpected exits of one node. */
interface Exits {
  /** Their times, with the margin in which the last lines lie. */
  readonly times: SpanIndex<unknown>;
  /** The different lines that say why. */
  readonly lines: readonly string[];
}

export function logSearchOf(
  plan: Plan,
  { hasOldLogs }: TargetTraits,
  patterns: StoredLogPatterns,
  history: AnalyzedHistory,
  zeroWallMs: number | undefined,
): LogSearch {
  const { notes } = history;
  return {
    patterns,
    readDeath: deathReader(patterns),
    excuses: new LogExcuses(plan, history),
    hasOldLogs,
    loadEvent: phaseStart(notes, 'load')?.index ?? 0,
    doneEvent: phaseStart(notes, 'done')?.index ?? Infinity,
    times: zeroWallMs === undefined ? undefined : new LogTimes(history.recorded, zeroWallMs),
    exits: exitsIn(history),
  };
}

function exitsIn({ notes }: AnalyzedHistory): LogSearch['exits'] {
  const all = notes.flatMap((op) => {
    const exit = exitNote(op);
    // An end without a status or a reason must not hide what the log says about it.
    const isBlank = exit?.how === UNKNOWN_STATUS && exit.line === undefined;
    return exit === undefined || isBlank ? [] : { ...exit, time: op.time };
  });
  const exits = new Map<string, Exits>();
  for (const [node, ofNode] of groupBy(all, (exit) => exit.node)) {
    const times = new SpanIndex(ofNode, ({ time }) => [time - EXIT_NS, time + EXIT_NS]);
    exits.set(node, { times, lines: [...new Set(ofNode.flatMap(({ line }) => line ?? []))] });
  }
  return exits;
}

/** Yields the matches of a log, each with its place in the run and its excuse. */
export async function* sightingsIn(log: NodeLog, search: LogSearch): AsyncGenerator<Sighting> {
  const reader = new LogReader(log, search);
  for await (const match of matchesIn(log, search.patterns)) {
    const sighting = reader.sightingOf(match);
    if (sighting === undefined) continue;
    if (!sighting.isDeath || !endedProgram(sighting, search)) yield sighting;
  }
}

/** The checker of crashes judges such a line. The healing may repeat a crash without a note of its own. */
function endedProgram({ node, time, text }: Sighting, search: LogSearch): boolean {
  const exits = search.exits.get(node);
  if (exits === undefined) return false;
  if (time === undefined || exits.times.any(time)) return true;
  const message = logMessage(text).replace(/\.$/, '');
  return exits.lines.some((line) => line.startsWith(message));
}

/** Takes the matches of one log in order, because an earlier line can excuse a later one. */
class LogReader {
  readonly #log: NodeLog;
  readonly #search: LogSearch;
  /** Whether the log's sizes were noted during the run. Otherwise it was copied from a host at the end. */
  readonly #wasWatched: boolean;
  /** The position of the first noted size that includes the current line. */
  #nextSize = 0;
  /** The lines from before the load. A container may print an old log from its volume at each start. */
  readonly #oldLines = new Set<string>();
  #lastComplaint = -Infinity;

  constructor(log: NodeLog, search: LogSearch) {
    this.#log = log;
    this.#search = search;
    const [firstEvent = Infinity] = log.sizes[0] ?? [];
    this.#wasWatched = firstEvent < search.doneEvent;
  }

  sightingOf(found: LogMatch): Sighting | undefined {
    const { line, byte, pattern, isDeath, before } = found;
    const death = isDeath ? this.#search.readDeath(found) : { text: found.text };
    if (death === undefined) return undefined;
    const { text } = death;
    const { node, path } = this.#log;
    const place = this.#placeOf(byte);
    const excuse = this.#excuseFor(text, place) ?? (isDeath ? this.#excuseForDeath(death, place) : undefined);
    const needsTimestamp = excuse === undefined && !this.#wasWatched;
    const time = needsTimestamp ? this.#timestampOf([...before.slice(-TIMESTAMP_LINES), found.text]) : place.time;
    return { line, byte, pattern, isDeath, text, node, path, event: place.event, time, excuse };
  }

  /** Advances to the first noted size of the log that includes this byte. */
  #placeOf(byte: number): Place {
    const { sizes } = this.#log;
    for (; this.#nextSize < sizes.length; this.#nextSize++) {
      const [event, ms, length] = sizes[this.#nextSize] as LogSize;
      if (length > byte) return this.#wasWatched ? { event, time: ms * NS_PER_MS } : NOWHERE;
    }
    return NOWHERE;
  }

  #excuseFor(text: string, { event, time }: Place): Excuse | undefined {
    const { node, sizes } = this.#log;
    const { hasOldLogs, loadEvent, excuses } = this.#search;
    const isAfterLastSize = sizes.length > 0 && this.#nextSize === sizes.length;
    if (isAfterLastSize) return 'late';
    const isBeforeLoad = event !== undefined && event <= loadEvent;
    if (hasOldLogs && isBeforeLoad) this.#oldLines.add(text);
    if (this.#oldLines.has(text)) return 'early';
    const excuse = excuses.excuseFor(node, text, time);
    if (time === undefined) return excuse;
    if (excuse === 'complaint') this.#lastComplaint = time;
    // A program that gives up on its files goes on to report its own abort.
    const isSequel = time <= this.#lastComplaint + SEQUEL_NS;
    return excuse ?? (isSequel ? 'complaint' : undefined);
  }

  #excuseForDeath(death: Death, { event = Infinity, time }: Place): Excuse | undefined {
    const { excuses, loadEvent } = this.#search;
    // While a system starts, one program may be up before another that it needs.
    if (death.mayBeDeliberate === true && event <= loadEvent) return 'early';
    const excuse = excuses.excuseForCrash({ ...death, node: this.#log.node, line: death.text, time, isChild: true });
    return excuse ?? (death.mayHaveSurvived === true ? 'survived' : undefined);
  }

  /** The latest time of some lines, by their timestamps. */
  #timestampOf(lines: readonly string[]): number | undefined {
    const { node } = this.#log;
    const placed = this.#search.times?.place({ source: node, node, lines });
    return placed && Math.max(...placed.map(({ time }) => time));
  }
}
