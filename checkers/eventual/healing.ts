import {
  faultsOf,
  isAdminEvent,
  type CheckContext,
  type History,
  type Op,
  type RecordedFault,
} from '../../src/internal.js';

/** When the faults of a history began and ended. */
export interface Healing {
  readonly faults: readonly RecordedFault[];
  /** The first and the last event of any nemesis. */
  readonly first: Op | undefined;
  readonly last: Op | undefined;
  /** The start of a fault that was never healed. */
  readonly unhealed: Op | undefined;
  /** The times in which no fault is known to be in force. */
  readonly calms: readonly Calm[];
}

/** In nanoseconds. */
interface Calm {
  readonly from: number;
  readonly to: number;
}

/** Jepsen's customary names for the events of a nemesis: a verb, and perhaps its object, as in `start-partition`. */
const VERB_AND_OBJECT = /^(start|stop|kill|pause|resume|heal)(?:-(.+))?$/;
/** To start one of these ends a fault. */
const PROGRAM = /^(node|db|process)/;

export function healingOf(history: History, traits: CheckContext['nemesisTraits']): Healing {
  const ofNemeses = history.notes.filter(({ process }) => typeof process === 'string' && process.startsWith('nemesis'));
  const events = ofNemeses.filter((op) => !isAdminEvent(op));
  const { faults } = faultsOf(history, traits);
  const open = faults.find(({ endIndex, healed }) => endIndex === undefined || healed?.observed === false);
  const foreign = events.filter(({ process }) => !String(process).startsWith('nemesis/'));
  const { start, ends } = pairedByName(foreign);
  const unhealed = open === undefined ? start : history.event(open.startIndex);
  const last = events.at(-1);
  const isHealedBy = (event: Op): boolean => (event === last ? unhealed === undefined : ends.has(event));
  const calmBefore = (i: number, from: number): Calm => ({ from, to: events[i]?.time ?? Infinity });
  const later = events.flatMap((event, i) => (isHealedBy(event) ? calmBefore(i + 1, event.time) : []));
  return { faults, first: events[0], last, unhealed, calms: [calmBefore(0, -Infinity), ...later] };
}

/**
 * Pairs the events of Jepsen's nemeses by their customary names. A fault of another name counts as over with its last
 * event, because nothing says what would end it. Returns the start of a fault that never ends, and the events that end
 * all faults.
 */
function pairedByName(events: readonly Op[]): { start: Op | undefined; ends: ReadonlySet<Op> } {
  const ends = new Set<Op>();
  const open = new Map<string, Op>();
  // A plain `start` begins a fault, except beside `kill`, where it starts the nodes again.
  const hasKills = events.some(({ f }) => f === 'kill');
  const isRestart = (object: string): boolean =>
    open.has(`kill ${object}`) || (object === '' ? hasKills : PROGRAM.test(object));
  for (const event of events) {
    const [, verb, object = ''] = VERB_AND_OBJECT.exec(event.f) ?? [];
    if (verb === undefined) continue;
    switch (verb) {
      case 'kill':
      case 'pause':
        open.set(`${verb} ${object}`, event);
        break;
      case 'resume':
        open.delete(`pause ${object}`);
        break;
      case 'start':
        if (isRestart(object)) open.delete(`kill ${object}`);
        else open.set(`start ${object}`, event);
        break;
      case 'stop':
      case 'heal':
        if (open.has(`start ${object}`)) open.delete(`start ${object}`);
        else if (verb === 'heal' || object === '') open.clear();
        break;
    }
    if (open.size === 0) ends.add(event);
  }
  return { start: [...open.values()][0], ends };
}
