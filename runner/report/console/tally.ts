import { adminWords, isAdminEvent } from '../../../src/history/admin.js';
import { isRefusal } from '../../../src/history/answered.js';
import {
  groupsNote,
  isRunnerNote,
  leaderNote,
  leadingNote,
  PROGRESS,
  roundStartNote,
  type LeaderNote,
} from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { faultWords, termWords } from '../../analysis/notes.js';
import { faultNote, nemesisIn, type FaultNote } from '../../../src/history/faults.js';
import { groupWords } from '../../analysis/cut-words.js';
import { plural } from '../../shared/text.js';
import { PLAIN_NAMES, type NodeNames } from '../../store/node-names.js';

/** A notable event in a run. `time` is in nanoseconds since the run started. */
export interface Happening {
  readonly time: number;
  readonly words: string;
}

type DescribeFault = (nemesis: string, note: FaultNote, names: NodeNames) => string;

/** The number of recent events to keep. */
const MAX_RECENT = 8;

/** Counts events as they arrive. Client events are cheap; only the rare nemesis and monitor events need more work. */
export class Tally {
  invoked = 0;
  ok = 0;
  fail = 0;
  /** The failures that are ordinary answers, such as that of a cas whose value did not match. */
  refused = 0;
  info = 0;
  /** The time of the newest event, in nanoseconds since the run started. */
  time = 0;
  /** The leader of the whole system. Undefined while no node leads. */
  leader: LeaderNote | undefined;
  /** The node that leads each group, or undefined while none does. */
  readonly groups = new Map<string, string | undefined>();
  /** The number of leaders of the whole system seen, including the first. */
  leaders = 0;
  /** The active faults, by nemesis. */
  readonly faults = new Map<string, Happening>();
  /** The expected length of a load without --time, once a round has begun. */
  loadMs: number | undefined;
  /** How far the workload has got in this phase, if it says so. */
  progress: string | undefined;
  readonly #recent: Happening[] = [];

  constructor(
    readonly names = PLAIN_NAMES,
    private readonly describe: DescribeFault = faultWords,
  ) {}

  get open(): number {
    return this.invoked - this.ok - this.fail - this.info;
  }

  /** "leaders in 2 of 3 groups". Undefined if the system has no groups. */
  get ledGroups(): string | undefined {
    const led = [...this.groups.values()].filter((node) => node !== undefined).length;
    return this.groups.size === 0 ? undefined : `leaders in ${led} of ${plural(this.groups.size, 'group')}`;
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
    if (op.type === 'fail' && isRefusal(op.f, op.error)) this.refused += 1;
  }

  #note(op: Op): void {
    this.loadMs = roundStartNote(op)?.loadMs ?? this.loadMs;
    if (isRunnerNote(op, PROGRESS)) this.progress = String(op.value);
    if (isRunnerNote(op, 'phase')) this.progress = undefined;
    const groups = groupsNote(op);
    if (groups !== undefined) this.#keepGroups(Object.keys(groups));
    const leader = leaderNote(op);
    if (leader !== undefined) {
      if (leader.group === undefined) this.leaders += 1;
      this.#lead(leader, true);
      this.#remember(op, this.#leaderWords(leader, 'leads') + termWords(leader));
    }
    const leading = leadingNote(op);
    if (leading !== undefined) {
      this.#lead(leading, leading.leads);
      const words = this.#leaderWords(leading, leading.leads ? 'leads' : 'is no longer seen to lead');
      this.#remember(op, leading.leads ? `${words} again` : words);
    }
    const nemesis = nemesisIn(op);
    if (nemesis === undefined || op.type === 'invoke') return;
    if (isAdminEvent(op)) this.#remember(op, adminWords(op));
    else this.#fault(nemesis, op);
  }

  #keepGroups(current: readonly string[]): void {
    const leaders = current.map((group) => [group, this.groups.get(group)] as const);
    this.groups.clear();
    for (const [group, node] of leaders) this.groups.set(group, node);
  }

  #lead(note: LeaderNote, leads: boolean): void {
    if (note.group === undefined) this.leader = leads ? note : undefined;
    else if (leads) this.groups.set(note.group, note.node);
    else if (this.groups.has(note.group)) this.groups.set(note.group, undefined);
  }

  #leaderWords({ node, group }: LeaderNote, verb: string): string {
    return `${this.names.of(node)} ${verb}${group === undefined ? '' : ` ${groupWords(group)}`}`;
  }

  #fault(nemesis: string, op: Op): void {
    const note = faultNote(op.value);
    if (op.error !== undefined || note === undefined) {
      const reason = op.error === undefined ? '' : `: ${op.error.message ?? op.error.code}`;
      this.#remember(op, `${nemesis}: ${op.f} failed${reason}`);
      return;
    }
    const words = this.describe(nemesis, note, this.names);
    if (op.f === 'start') {
      this.faults.set(nemesis, { time: op.time, words });
      this.#remember(op, `begins: ${words}`);
      return;
    }
    this.faults.delete(nemesis);
    const effect = note.effect?.observed === false ? ', without effect' : '';
    const healing = note.healed?.observed === false ? ', healing not confirmed' : '';
    this.#remember(op, `ends: ${words}${effect}${healing}`);
  }

  #remember({ time }: Op, words: string): void {
    this.#recent.push({ time, words });
    if (this.#recent.length > MAX_RECENT) this.#recent.shift();
  }
}
