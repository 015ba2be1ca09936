import { FaultlineError } from '../../../src/errors.js';
import type { ClocksNote, LeaderNote, LeadingNote } from '../../../src/history/notes.js';
import { leaderLimitMs } from '../../../src/plugin/limits.js';
import { compareTerms } from '../../../src/plugin/leaders.js';
import type { Node } from '../../../src/control/cluster.js';
import type { NodeStatus, System, Run } from '../../../src/plugin/system.js';
import { heeding } from '../../../src/time/within.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { hashString } from '../../../src/random/random.js';
import { defined } from '../../shared/defined.js';
import { interceptRestarts } from './intercept-restarts.js';

/** The polling interval and the default status timeout, in milliseconds. */
const INTERVAL_MS = 200;
const ANSWER_MS = 150;
/** A node is slow if it is late at least this many times, and more often than not. */
const SLOW = 2;
/** A leader that misses this many polls in a row no longer counts as leading. */
const MAX_MISSED_POLLS = 3;

/** How often a running node has responded on time and too late. */
interface Punctuality {
  inTime: number;
  late: number;
}

/** The latest leader, and what was last noted about it. */
interface Leader {
  readonly note: LeaderNote;
  leads: boolean;
  /** The number of polls in a row that it has missed. */
  missed: number;
  /** Whether it was restarted since it last answered. */
  wasRestarted: boolean;
}

/** Callbacks for the monitor's observations. */
export interface MonitorNotes {
  leader(note: LeaderNote): void;
  /** The latest leader has stopped leading without a successor, or leads again in the same term. */
  leading?(note: LeadingNote): void;
  /** If omitted, clocks are not monitored. */
  clocks?(note: ClocksNote): void;
  /** An abstract state of the cluster, as a hash. */
  state?(fingerprint: number): void;
}

/** Polls the nodes for their leader, clocks and counters. Only `ClaimWatch` turns the answers into evidence. */
export class Monitor implements AsyncDisposable {
  readonly #run: Run;
  readonly #notes: MonitorNotes;
  readonly #clockNotes = new ClockNotes();
  readonly #stop = new AbortController();
  readonly #latest = new Map<string, NodeStatus>();
  /** Sequence numbers for nodes that claim to lead without reporting a term. The latest claim counts as newest. */
  readonly #claims = new Map<string, string>();
  #claimed = 0;
  /** Since when the nodes that were passed over have claimed to lead. They may lead other shards. */
  #passedOver = new Map<string, number>();
  readonly #totals = new CounterTotals();
  readonly #punctuality = new Map<string, Punctuality>();
  /** The last leader returned by `primaries`. Used until a status reports one. */
  #primary: string | undefined;
  #term: string | undefined;
  #leader: Leader | undefined;
  #loop: Promise<void> | undefined;
  /** Shared by all polls, because a stack trace is expensive. */
  #late: FaultlineError | undefined;

  constructor(run: Run, notes: MonitorNotes) {
    this.#run = run;
    this.#notes = notes;
  }

  /**
   * Readers of the history end a leader's span at the fault that kills it, so they need a note if it leads again. Polls
   * alone miss that if the restart is quick, or if `primaries` names the node even while it is down.
   */
  watchRestarts(): void {
    const { cluster } = this.#run;
    // In simulation, waiting for a node's state would reorder the events of the run.
    if (cluster.exchange !== undefined) return;
    for (const node of cluster.nodes) this.#watchRestartsOf(node);
  }

  start(): void {
    this.#loop ??= this.#watch();
  }

  /** Returns the latest status of each node, by name. */
  latest(): ReadonlyMap<string, NodeStatus> {
    return this.#latest;
  }

  /** Polls every node once, skipping those that do not respond in time. */
  async poll(): Promise<void> {
    const { system, cluster } = this.#run;
    const ask = system.status?.bind(system);
    if (ask !== undefined) await this.#askAll(ask);
    // In simulation, every extra request changes the run, and the status is sufficient.
    const isKnownFromStatus = this.#term !== undefined && this.#primary === undefined;
    if (cluster.exchange === undefined && !isKnownFromStatus) await this.#notePrimary();
  }

  async #askAll(ask: NonNullable<System['status']>): Promise<void> {
    const { cluster } = this.#run;
    const answers = new Map<string, NodeStatus>();
    // Share one deadline and cancel it afterward. Letting it expire costs more than the rest of the poll.
    const deadline = new AbortController();
    const late = (this.#late ??= new FaultlineError('timeout', `no status within ${this.#answerMs} ms`));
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
        return status === undefined ? undefined : await this.#clockOf(node, status, askedMs);
      }),
    );
    inTime();
    this.#notes.state?.(fingerprintOf(cluster.nodes.map(({ name }) => answers.get(name))));
    this.#noteLeader();
    if (this.#primary === undefined)
      this.#noteLeading((node) => (answers.has(node) ? answers.get(node)?.leader === node : undefined));
    this.#noteClocks(offsets);
  }

  /** Returns the counters summed over all nodes and incarnations. See CounterTotals. */
  exercised(): Readonly<Record<string, number>> {
    return this.#totals.totals();
  }

  /** Returns a warning with a remedy if some nodes usually return their status too late. */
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

  #watchRestartsOf(node: Node): void {
    interceptRestarts(node, async (restart) => {
      const leader = this.#leader;
      const isLeaderDown = leader?.note.node === node.name && (await node.state()) === 'stopped';
      await restart();
      if (isLeaderDown) leader.wasRestarted = true;
    });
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

  /** Returns a node's clock offset from its status or, failing that and if clocks are monitored, from its program. */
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

  /** Records a new leader. If several nodes claim to lead, as during a partition, the newest term wins. */
  #noteLeader(): void {
    const leaders = [...this.#latest].flatMap(([node, { leader, term }]): readonly LeaderNote[] => {
      const claim = this.#claims.get(node);
      if (claim !== undefined) return [{ node, term: claim, counted: true }];
      return leader === node && term !== undefined ? [{ node, term }] : [];
    });
    const newest = leaders.sort((a, b) => compareTerms(b.term, a.term))[0];
    const since = this.#primary === undefined ? this.#passOver(leaders.map(({ node, term }) => `${node} ${term}`)) : {};
    if (newest === undefined || newest.term === this.#term) return;
    const isKnown = newest.node === this.#primary;
    if (this.#primary === undefined && this.#term !== undefined && compareTerms(newest.term, this.#term) < 0) return;
    this.#primary = undefined;
    this.#term = newest.term;
    if (!isKnown) this.#noteNewLeader({ ...newest, ...since });
  }

  /** Remembers all claims but the first. Returns since when the first has been passed over, if it has. */
  #passOver([first = '', ...others]: readonly string[]): Pick<LeaderNote, 'since'> {
    const before = this.#passedOver;
    const nowNs = this.#run.clock.now();
    this.#passedOver = new Map(others.map((claim) => [claim, before.get(claim) ?? nowNs]));
    return defined({ since: before.get(first) });
  }

  #noteNewLeader(note: LeaderNote): void {
    this.#leader = { note, leads: true, missed: 0, wasRestarted: false };
    this.#notes.leader(note);
  }

  /** `isLeading` returns undefined if there was no answer. */
  #noteLeading(isLeading: (node: string) => boolean | undefined): void {
    const leader = this.#leader;
    if (leader === undefined) return;
    const answer = isLeading(leader.note.node);
    leader.missed = answer === undefined ? leader.missed + 1 : 0;
    const leads = answer ?? (leader.leads && leader.missed < MAX_MISSED_POLLS);
    const isBack = leader.wasRestarted && answer === true;
    if (leads !== leader.leads || isBack) this.#notes.leading?.({ ...leader.note, leads });
    leader.leads = leads;
    if (answer !== undefined) leader.wasRestarted = false;
  }

  /** Finds the leader through `primaries` while no status reports one. Such leaders get consecutive numbers. */
  async #notePrimary(): Promise<void> {
    const { system, clock, cluster } = this.#run;
    if (system.primaries === undefined) return;
    const inTime = clock.within(leaderLimitMs(system), this.#stop.signal);
    const leading = await heeding(inTime, system.primaries(this.#run, inTime)).catch(() => undefined);
    const node = leading?.find((name) => cluster.nodes.some((known) => known.name === name));
    const since = leading === undefined ? {} : this.#passOver(leading);
    if (node === undefined || node === this.#primary) return this.#noteLeading((name) => leading?.includes(name));
    this.#primary = node;
    this.#term = String(++this.#claimed);
    this.#noteNewLeader({ node, term: this.#term, counted: true, ...since });
  }

  #noteClocks(inNodeOrder: readonly (number | undefined)[]): void {
    if (this.#notes.clocks === undefined) return;
    const offsets: Record<string, number> = {};
    this.#run.cluster.nodes.forEach(({ name }, i) => {
      if (inNodeOrder[i] !== undefined) offsets[name] = inNodeOrder[i];
    });
    if (this.#clockNotes.due(offsets, this.#run.clock.now())) this.#notes.clocks(offsets);
  }
}

/** A smaller change may come from a slow response instead of the clock. In milliseconds. */
const CHANGE_MS = 5;
const SILENCE_NS = NS_PER_S;

/**
 * Estimates a clock offset in milliseconds, rounded to a tenth. It assumes that the clock was read halfway through the
 * round trip, so the error is at most half of that trip.
 */
export function offsetMs(wallMs: number, askedMs: number, answeredMs: number): number {
  return Math.round((wallMs - (askedMs + answeredMs) / 2) * 10) / 10;
}

/** Limits clock notes to one per second, unless a clock moves, disappears or returns. */
export class ClockNotes {
  #noted: ClocksNote | undefined;
  #notedNs = 0;

  /** Whether to record these offsets at `nowNs` on the run's clock. If so, they become the new baseline. */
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

/** Sums the observed counters over all nodes and incarnations. */
export class CounterTotals {
  /** The latest counters of each node's current incarnation. */
  readonly #latest = new Map<string, { readonly life: string | undefined; readonly counters: Counters }>();
  /** The last counters of earlier incarnations. */
  readonly #past: Counters[] = [];

  /**
   * Records a node's counters, which start at 0 in each incarnation. If the node does not identify its incarnation in
   * `life`, a decreasing counter indicates a restart.
   */
  note(node: string, counters: Counters, life?: string): void {
    const last = this.#latest.get(node);
    if (last !== undefined && (last.life !== life || (life === undefined && hasSunk(counters, last.counters))))
      this.#past.push(last.counters);
    this.#latest.set(node, { life, counters });
  }

  /** Returns the totals sorted by name. They are lower bounds, because counts after a node's last poll are lost. */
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
 * Hashes the cluster's abstract state: each node's role, whether it knows a leader, and the ranks of its term and
 * gauges among all nodes. Node identities are ignored, and an undefined status means that the node did not respond. A
 * search continues from states it has not seen before (after Mallory, CCS 2023, and ModelFuzz, OOPSLA 2025).
 */
export function fingerprintOf(statuses: readonly (NodeStatus | undefined)[]): number {
  const present = statuses.filter((status) => status !== undefined);
  const names: string[] = [];
  for (const { gauges = {} } of present)
    for (const name of Object.keys(gauges)) if (!names.includes(name)) names.push(name);
  const terms = ranks(
    present.map(({ term = '' }) => term),
    (a, b) => compareTerms(a, b) || (a < b ? -1 : 1),
  );
  const gauged = names.sort().map((name) =>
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

/** Returns the rank of each value among the distinct values. */
function ranks<T>(values: readonly T[], compare: (a: T, b: T) => number): readonly number[] {
  if (values.every((value) => value === values[0])) return values.map(() => 0);
  const order = [...new Set(values)].sort(compare);
  return values.map((value) => order.indexOf(value));
}
