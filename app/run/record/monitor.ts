import { FaultlineError } from '../../../src/errors.js';
import { leaderLimitMs } from '../../../src/plugin/limits.js';
import { compareTerms } from '../../../src/plugin/leaders.js';
import type { Node } from '../../../src/control/cluster.js';
import type { NodeStatus, System } from '../../../src/plugin/system.js';
import type { Run } from '../../../src/plugin/run-context.js';
import { heeding } from '../../../src/time/within.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { hashString } from '../../../src/random/random.js';

/** How often the monitor asks every node who leads, and how long it waits if the system does not say, milliseconds. */
const INTERVAL_MS = 200;
const ANSWER_MS = 150;
/** A node that is late so often, and more often than not, is slow. */
const SLOW = 2;
/** A leader that misses this many polls in a row no longer counts as leading. */
const MAX_MISSED_POLLS = 3;

/** How a node has answered so far: in time, and too late although it ran. */
interface Punctuality {
  inTime: number;
  late: number;
}

/** A change of leader as the monitor saw it: what it notes in the history. */
export interface LeaderNote {
  readonly node: string;
  readonly term: string;
}

/** Where the monitor's notes go. */
export interface MonitorNotes {
  leader(note: LeaderNote): void;
  /** The latest leader has stopped leading without a successor, or leads again in the same term. */
  leading?(note: LeaderNote & { readonly leads: boolean }): void;
  /** Left out: the clocks are nobody's concern. */
  clocks?(note: ClocksNote): void;
  /** An abstract state of the cluster, as a hash. */
  state?(fingerprint: number): void;
}

/**
 * Watches who leads and what the nodes' clocks show, from outside, and gathers the counters of the nodes. Never used
 * for a verdict on safety.
 */
export class Monitor implements AsyncDisposable {
  readonly #run: Run;
  readonly #notes: MonitorNotes;
  readonly #clockNotes = new ClockNotes();
  readonly #stop = new AbortController();
  readonly #latest = new Map<string, NodeStatus>();
  /** Nodes that say they lead and name no term, with the number of that claim: the latest is the newest. */
  readonly #claims = new Map<string, string>();
  #claimed = 0;
  readonly #totals = new CounterTotals();
  readonly #punctuality = new Map<string, Punctuality>();
  /** The leader that `primaries` named last, as long as no status tells of one. */
  #primary: string | undefined;
  #term: string | undefined;
  #leader: { readonly note: LeaderNote; leads: boolean; missed: number } | undefined;
  #loop: Promise<void> | undefined;

  constructor(run: Run, notes: MonitorNotes) {
    this.#run = run;
    this.#notes = notes;
  }

  start(): void {
    this.#loop ??= this.#watch();
  }

  /** The last status that each node gave, by name. */
  latest(): ReadonlyMap<string, NodeStatus> {
    return this.#latest;
  }

  /** Asks every node once; those that do not answer in time are left out. */
  async poll(): Promise<void> {
    const { system, cluster } = this.#run;
    const ask = system.status?.bind(system);
    if (ask !== undefined) await this.#askAll(ask);
    // In a simulation every question changes the run, and status tells enough.
    const isKnownFromStatus = this.#term !== undefined && this.#primary === undefined;
    if (cluster.exchange === undefined && !isKnownFromStatus) await this.#notePrimary();
  }

  async #askAll(ask: NonNullable<System['status']>): Promise<void> {
    const { cluster } = this.#run;
    const answers = new Map<string, NodeStatus>();
    // One deadline for all, which is gone when they have answered: to let one pass costs more than all the rest.
    const deadline = new AbortController();
    const late = new FaultlineError('timeout', `no status within ${this.#answerMs} ms`);
    const inTime = this.#run.clock.after(this.#answerMs, () => deadline.abort(late));
    const offsets = await Promise.all(
      cluster.nodes.map(async (node) => {
        const askedMs = this.#run.clock.wallMs();
        const status = await heeding(deadline.signal, ask(node, this.#run, deadline.signal)).catch(() => undefined);
        await this.#notePunctuality(node, status !== undefined, deadline.signal.aborted);
        if (status !== undefined) {
          answers.set(node.name, status);
          this.#note(node.name, status);
        }
        const offset = status === undefined ? undefined : await this.#clockOf(node, status, askedMs);
        return offset === undefined ? [] : ([[node.name, offset]] as const);
      }),
    );
    inTime();
    this.#notes.state?.(fingerprintOf(cluster.nodes.map(({ name }) => answers.get(name))));
    this.#noteLeader();
    if (this.#primary === undefined)
      this.#noteLeading((node) => (answers.has(node) ? answers.get(node)?.leader === node : undefined));
    this.#noteClocks(Object.fromEntries(offsets.flat()));
  }

  /** What all nodes have counted in all their lives; see CounterTotals. */
  exercised(): Readonly<Record<string, number>> {
    return this.#totals.totals();
  }

  /** What to do about nodes that mostly give their status too late, in words; undefined: there are none. */
  slow(): string | undefined {
    const slow = [...this.#punctuality].filter(([, { inTime, late }]) => late >= SLOW && late > inTime);
    if (slow.length === 0) return undefined;
    const names = slow.map(([name]) => name).join(', ');
    const { name: system } = this.#run.system;
    return `${names} returned no status within ${this.#answerMs} ms; raise statusMs in the adapter of ${system}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort(new FaultlineError('stopped', 'the monitor was stopped'));
    await this.#loop;
  }

  get #answerMs(): number {
    return this.#run.system.statusMs ?? ANSWER_MS;
  }

  /** A node that is down or paused is not slow. */
  async #notePunctuality(node: Node, answered: boolean, isLate: boolean): Promise<void> {
    const counts = this.#punctuality.get(node.name) ?? { inTime: 0, late: 0 };
    if (answered) counts.inTime += 1;
    else if (isLate && (await node.state()) === 'running') counts.late += 1;
    this.#punctuality.set(node.name, counts);
  }

  #note(node: string, status: NodeStatus): void {
    this.#latest.set(node, status);
    if (status.leader !== node || status.term !== undefined) this.#claims.delete(node);
    else if (!this.#claims.has(node)) this.#claims.set(node, String(++this.#claimed));
    this.#totals.note(node, status.counters ?? {}, status.life);
  }

  /** As its status has it, or else as the node reads it from the program, if anybody wants to know. */
  async #clockOf(node: Node, { wallMs }: NodeStatus, askedMs: number): Promise<number | undefined> {
    const { clock } = this.#run;
    if (wallMs !== undefined) return offsetMs(wallMs, askedMs, clock.wallMs());
    if (this.#notes.clocks === undefined) return undefined;
    const nowMs = clock.wallMs();
    const programMs = await node.programWallMs?.().catch(() => undefined);
    return programMs === undefined ? undefined : offsetMs(programMs, nowMs, clock.wallMs());
  }

  async #watch(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      await this.poll();
      await this.#run.clock.sleep(INTERVAL_MS, this.#stop.signal).catch(() => undefined);
    }
  }

  /**
   * A leader is a node that says so of itself; of several (an old one that was cut off, say) the one with the newest
   * term.
   */
  #noteLeader(): void {
    const leaders = [...this.#latest].flatMap(([node, { leader, term = this.#claims.get(node) }]) =>
      leader === node && term !== undefined ? [{ node, term }] : [],
    );
    const newest = leaders.sort((a, b) => compareTerms(b.term, a.term))[0];
    if (newest === undefined || newest.term === this.#term) return;
    const isKnown = newest.node === this.#primary;
    if (this.#primary === undefined && this.#term !== undefined && compareTerms(newest.term, this.#term) < 0) return;
    this.#primary = undefined;
    this.#term = newest.term;
    if (!isKnown) this.#noteNewLeader(newest);
  }

  #noteNewLeader(note: LeaderNote): void {
    this.#leader = { note, leads: true, missed: 0 };
    this.#notes.leader(note);
  }

  /** `isLeading` returns undefined if there was no answer. */
  #noteLeading(isLeading: (node: string) => boolean | undefined): void {
    const leader = this.#leader;
    if (leader === undefined) return;
    const answer = isLeading(leader.note.node);
    leader.missed = answer === undefined ? leader.missed + 1 : 0;
    const leads = answer ?? (leader.leads && leader.missed < MAX_MISSED_POLLS);
    if (leads !== leader.leads) this.#notes.leading?.({ ...leader.note, leads });
    leader.leads = leads;
  }

  /** Who leads by `primaries`, where no status has told it yet. Such leaders are numbered as they come. */
  async #notePrimary(): Promise<void> {
    const { system, clock, cluster } = this.#run;
    if (system.primaries === undefined) return;
    const inTime = clock.within(leaderLimitMs(system), this.#stop.signal);
    const leading = await heeding(inTime, system.primaries(this.#run, inTime)).catch(() => undefined);
    const node = leading?.find((name) => cluster.nodes.some((known) => known.name === name));
    if (node === undefined || node === this.#primary) return this.#noteLeading((name) => leading?.includes(name));
    this.#primary = node;
    this.#term = String(++this.#claimed);
    this.#noteNewLeader({ node, term: this.#term });
  }

  #noteClocks(offsets: ClocksNote): void {
    if (this.#notes.clocks !== undefined && this.#clockNotes.due(offsets, this.#run.clock.now()))
      this.#notes.clocks(offsets);
  }
}

/** A smaller change is as likely a slow answer as a moved clock, milliseconds. */
const CHANGE_MS = 5;
const SILENCE_NS = NS_PER_S;

/**
 * How far the wall clock of each node is ahead of the controller's, milliseconds; nodes that gave no answer are left
 * out. What the monitor notes in the history.
 */
export type ClocksNote = Readonly<Record<string, number>>;

/**
 * The offset that an answer shows, milliseconds to a tenth: the clock was read when the question had gone half of its
 * way, give or take the other half.
 */
export function offsetMs(wallMs: number, askedMs: number, answeredMs: number): number {
  return Math.round((wallMs - (askedMs + answeredMs) / 2) * 10) / 10;
}

/**
 * Keeps the history short: a note of the clocks is due when one has moved, was lost or came back, and otherwise once a
 * second.
 */
export class ClockNotes {
  #noted: ClocksNote | undefined;
  #notedNs = 0;

  /**
   * Whether to note these offsets now, nanoseconds of the run; if so, they are what the next ones are compared with.
   */
  due(offsets: ClocksNote, nowNs: number): boolean {
    if (
      this.#noted === undefined
        ? Object.keys(offsets).length === 0
        : nowNs - this.#notedNs < SILENCE_NS && !hasChanged(this.#noted, offsets)
    )
      return false;
    this.#noted = offsets;
    this.#notedNs = nowNs;
    return true;
  }
}

function hasChanged(before: ClocksNote, after: ClocksNote): boolean {
  return [...Object.keys(before), ...Object.keys(after)].some(
    (node) => !(Math.abs((before[node] ?? NaN) - (after[node] ?? NaN)) <= CHANGE_MS),
  );
}

type Counters = Readonly<Record<string, number>>;

/** Counters of the nodes, summed over all nodes and all their lives, as far as they were seen. */
export class CounterTotals {
  /** What each node said last, in its present life. */
  readonly #latest = new Map<string, { readonly life: string | undefined; readonly counters: Counters }>();
  /** Of lives that are over. */
  readonly #past: Counters[] = [];

  /**
   * Takes in what a node says of itself. Counters begin at 0 in each of its lives; where it does not name its life, a
   * counter that has sunk tells of a new one.
   */
  note(node: string, counters: Counters, life?: string): void {
    const last = this.#latest.get(node);
    if (last !== undefined && (last.life !== life || (life === undefined && hasSunk(counters, last.counters))))
      this.#past.push(last.counters);
    this.#latest.set(node, { life, counters });
  }

  /**
   * By name, in the order of the alphabet. At least so much: what a node counted after it was last seen alive is lost
   * with it.
   */
  totals(): Counters {
    const totals = new Map<string, number>();
    for (const counters of [...this.#past, ...[...this.#latest.values()].map((last) => last.counters)]) {
      for (const [name, value] of Object.entries(counters)) totals.set(name, (totals.get(name) ?? 0) + value);
    }
    return Object.fromEntries([...totals].sort(([a], [b]) => (a < b ? -1 : 1)));
  }
}

function hasSunk(now: Counters, before: Counters): boolean {
  return Object.entries(now).some(([name, value]) => value < (before[name] ?? 0));
}

/**
 * A hash of what the nodes' statuses have in common with others of the same sort: the role of each, whether it takes
 * itself for the leader, and the ranks of its term and its gauges among those of all nodes, whoever is who. Undefined:
 * a node that gave none. Two clusters in the same abstract state have the same hash; what was never seen before is
 * worth going on from (after Mallory, CCS 2023, and ModelFuzz, OOPSLA 2025).
 */
export function fingerprintOf(statuses: readonly (NodeStatus | undefined)[]): number {
  const present = statuses.filter((status) => status !== undefined);
  const names = [...new Set(present.flatMap(({ gauges = {} }) => Object.keys(gauges)))].sort();
  const terms = ranks(
    present.map(({ term = '' }) => term),
    (a, b) => compareTerms(a, b) || (a < b ? -1 : 1),
  );
  const gauged = names.map((name) =>
    ranks(
      present.map(({ gauges }) => gauges?.[name] ?? -1),
      (a, b) => a - b,
    ),
  );
  const words = present.map(
    ({ role = '', leader }, i) =>
      `${role} ${leader === undefined ? 'none' : 'some'} ${[terms, ...gauged].map((each) => each[i]).join(' ')}`,
  );
  for (let silent = present.length; silent < statuses.length; silent++) words.push('silent');
  return hashString(words.sort().join('|'));
}

/** The rank of each value among the different ones. */
function ranks<T>(values: readonly T[], compare: (a: T, b: T) => number): readonly number[] {
  const order = [...new Set(values)].sort(compare);
  return values.map((value) => order.indexOf(value));
}
