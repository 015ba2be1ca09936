import { searchFor } from './filter.js';
import { OUTCOME_LABELS, OUTCOMES } from './format.js';
import { happeningsOf, type Happening } from './happenings.js';
import { atNode, firstFrom, milliseconds, textOf, type Run } from './load.js';
import type { View } from './view.js';

/** The kinds of list entry. */
const KINDS = { invoke: 0, completion: 1, log: 2, happening: 3 } as const;

/** All events in time order: invocations, completions, log lines, and what happened to the system. */
export interface Events {
  readonly time: Float64Array;
  readonly kind: Uint8Array;
  /** The index of an operation, a log line or an element of `happenings`, depending on the kind. */
  readonly of: Int32Array;
  readonly happenings: readonly Happening[];
}

/** An event that is not an invocation or a completion. Its fields are those of `Events`. */
interface OtherEvent {
  readonly time: number;
  readonly kind: number;
  readonly of: number;
}

/** An entry as it is shown. */
export interface Entry extends Happening {
  readonly operation?: number;
}

/** Collects the events of a run. Invocations and completions keep their history order, which is also time order. */
export function eventsOf(run: Run): Events {
  const happenings = happeningsOf(run);
  const others = happenings.map(({ time }, of): OtherEvent => ({ time, kind: KINDS.happening, of }));
  for (let line = 0; line < run.log.time.length; line++)
    others.push({ time: run.log.time[line] ?? 0, kind: KINDS.log, of: line });
  others.sort((a, b) => a.time - b.time);
  return { ...merged(run, others), happenings };
}

/** Merges the other events, which are sorted by time, into those of the operations. In a tie, they come first. */
function merged(run: Run, others: readonly OtherEvent[]): Omit<Events, 'happenings'> {
  const ofOperations = operationEvents(run);
  const count = ofOperations.length + others.length;
  const events = { time: new Float64Array(count), kind: new Uint8Array(count), of: new Int32Array(count) };
  let nextOfOperations = 0;
  let nextOther = 0;
  for (let at = 0; at < count; at++) {
    const code = ofOperations[nextOfOperations];
    const time = code === undefined ? Infinity : timeOf(code, run);
    const other = others[nextOther];
    if (other !== undefined && other.time <= time) {
      events.time[at] = other.time;
      events.kind[at] = other.kind;
      events.of[at] = other.of;
      nextOther++;
    } else if (code !== undefined) {
      events.time[at] = time;
      events.kind[at] = code & 1;
      events.of[at] = code >> 1;
      nextOfOperations++;
    }
  }
  return events;
}

/** The invocations and completions in history order, each coded as twice its operation's index plus its kind. */
function operationEvents({ total, invoke, completion }: Run): readonly number[] {
  const indexOf = (code: number): number => ((code & 1) === KINDS.invoke ? invoke : completion)[code >> 1] ?? -1;
  return Array.from({ length: 2 * total }, (_, code) => code)
    .filter((code) => indexOf(code) >= 0)
    .sort((a, b) => indexOf(a) - indexOf(b));
}

function timeOf(code: number, run: Run): number {
  const times = (code & 1) === KINDS.invoke ? run.start : run.stop;
  return times[code >> 1] ?? 0;
}

/** The kinds of event that the list includes. */
export interface Shown {
  readonly operations: boolean;
  readonly faults: boolean;
  readonly logs: boolean;
}

/**
 * Returns the indices of the events in the visible range that match the filter. Search words apply to all events; the
 * other filter fields apply only to operations. Those that are searched for, selected or in the proof are always shown.
 */
export function visibleEvents(events: Events, view: View, shown: Shown): Int32Array {
  const { run, matches, logMatches, filter, finding, selected, from, to } = view;
  const visible = new Int32Array(events.time.length);
  const has = searchFor(filter.words);
  const showsAll = shown.operations || filter.words !== '';
  const named = new Set([selected, run.incident?.answer, ...(finding?.operations ?? [])]);
  const isVisible = (kind: number, of: number): boolean => {
    if (kind === KINDS.invoke || kind === KINDS.completion) return matches[of] === 1 && (showsAll || named.has(of));
    if (kind === KINDS.log) return shown.logs && logMatches[of] === 1;
    const { source = '', words = '' } = events.happenings[of] ?? {};
    return shown.faults && has(`${source} ${words}`);
  };
  let count = 0;
  for (let n = firstFrom(events.time, from); n < events.time.length && (events.time[n] ?? 0) <= to; n++)
    if (isVisible(events.kind[n] ?? 0, events.of[n] ?? 0)) visible[count++] = n;
  return visible.slice(0, count);
}

/** Formats an event for display. */
export function entryOf(run: Run, events: Events, n: number): Entry {
  const time = events.time[n] ?? 0;
  const of = events.of[n] ?? 0;
  switch (events.kind[n]) {
    case KINDS.invoke:
      return operationEntry(run, of, time, 'invoke', `#${run.invoke[of]} ${textOf(run, run.request[of])}`);
    case KINDS.completion: {
      const outcome = OUTCOMES[run.outcome[of] ?? 0] ?? 'ok';
      const ending = `${OUTCOME_LABELS[run.outcome[of] ?? 0]} after ${milliseconds(time - (run.start[of] ?? 0))}`;
      return operationEntry(run, of, time, outcome, `#${run.completion[of]} ${textOf(run, run.call[of])}: ${ending}`);
    }
    case KINDS.log: {
      const look = run.log.atTurns.has(of) ? 'log turn' : 'log';
      return { time, source: textOf(run, run.log.source[of]), words: run.log.text[of] ?? '', look };
    }
    default:
      return events.happenings[of] ?? { time, source: '', words: '', look: 'log' };
  }
}

function operationEntry(run: Run, operation: number, time: number, look: string, words: string): Entry {
  const [process, node, key] = [run.process, run.node, run.key].map((column) => textOf(run, column[operation]));
  return {
    time,
    source: `process ${process}${node && ` ${atNode(node)}`}${key && ` key ${key}`}`,
    words,
    look,
    operation,
  };
}
