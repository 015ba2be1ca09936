import { adminWords, isAdminEvent } from '../../../src/history/admin.js';
import {
  leaderNote,
  leadingNote,
  phaseOf,
  roundEndNote,
  roundStartNote,
  type LeaderNote,
} from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { isRace } from '../../../src/history/race-scenes.js';
import { faultWords, termWords } from '../../analysis/notes.js';
import { faultNote, nemesisIn } from '../../../src/history/faults.js';
import { PROBE, SHARDS, TOUR } from '../../store/rounds.js';

/** A notable event in a run. `time` is in nanoseconds since the run started. */
export interface Happening {
  readonly time: number;
  readonly words: string;
}

/** The number of recent events to keep. */
const MAX_RECENT = 8;

/** Counts events as they arrive. Client events are cheap; only the rare nemesis and monitor events need more work. */
export class Tally {
  invoked = 0;
  ok = 0;
  fail = 0;
  info = 0;
  /** The time of the newest event, in nanoseconds since the run started. */
  time = 0;
  /** Undefined while no node leads. */
  leader: LeaderNote | undefined;
  /** The number of leaders seen, including the first. */
  leaders = 0;
  /** The active faults, by nemesis. */
  readonly faults = new Map<string, Happening>();
  /** The length of an election, once a round has ended. */
  unitMs = 0;
  #loadNs = 0;
  #probedNs: number | undefined;
  readonly #recent: Happening[] = [];

  get open(): number {
    return this.invoked - this.ok - this.fail - this.info;
  }

  get isProbing(): boolean {
    return this.#probedNs === undefined;
  }

  /** How far into the load the probe and the tours have ended, or how long they have taken so far. */
  get probedMs(): number {
    return ((this.#probedNs ?? this.time) - this.#loadNs) / NS_PER_MS;
  }

  /** Returns the most recent notable events, newest first. */
  recent(count: number): readonly Happening[] {
    return this.#recent.slice(-count).reverse();
  }

  add(op: Op): void {
    this.time = op.time;
    if (typeof op.process !== 'number') this.#note(op);
    else if (op.type === 'invoke') this.invoked += 1;
    else this[op.type] += 1;
  }

  #note(op: Op): void {
    if (phaseOf(op) === 'load') this.#loadNs = op.time;
    const round = roundStartNote(op);
    if (round !== undefined && ![PROBE, TOUR, SHARDS].includes(round.sequence)) this.#probedNs ??= op.time;
    // Without a leader, other rounds come between the long cuts of the probe.
    if (round?.sequence === PROBE && round.leader === null) this.#probedNs = undefined;
    this.unitMs = roundEndNote(op)?.unitMs ?? this.unitMs;
    const leader = leaderNote(op);
    if (leader !== undefined) {
      this.leader = leader;
      this.leaders += 1;
      this.#remember(op, `${leader.node} leads${termWords(leader)}`);
      return;
    }
    const leading = leadingNote(op);
    if (leading !== undefined) {
      this.leader = leading.leads ? leading : undefined;
      this.#remember(op, `${leading.node} ${leading.leads ? 'leads again' : 'no longer leads'}`);
    }
    const nemesis = nemesisIn(op);
    if (nemesis === undefined || op.type === 'invoke') return;
    if (isAdminEvent(op)) this.#remember(op, adminWords(op));
    else this.#fault(nemesis, op);
  }

  #fault(nemesis: string, op: Op): void {
    const note = faultNote(op.value);
    if (op.error !== undefined || note === undefined) {
      const reason = op.error === undefined ? '' : `: ${op.error.message ?? op.error.code}`;
      this.#remember(op, `${nemesis}: ${op.f} failed${reason}`);
      return;
    }
    const words = faultWords(nemesis, note);
    if (op.f === 'start') {
      this.faults.set(nemesis, { time: op.time, words });
      this.#remember(op, `begins: ${words}`);
      return;
    }
    this.faults.delete(nemesis);
    const missed = isRace({ nemesis, kind: note.kind }) ? ', not steered' : ', without effect';
    const effect = note.effect?.observed === false ? missed : '';
    const healing = note.healed?.observed === false ? ', healing not confirmed' : '';
    this.#remember(op, `ends: ${words}${effect}${healing}`);
  }

  #remember({ time }: Op, words: string): void {
    this.#recent.push({ time, words });
    if (this.#recent.length > MAX_RECENT) this.#recent.shift();
  }
}
