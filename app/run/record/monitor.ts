import { FaultlineError } from '../../../src/errors.js';
import { ClockNotes, offsetMs, type ClocksNote } from './clock-notes.js';
import { CounterTotals } from './counter-totals.js';
import { leaderLimitMs } from '../../../src/plugin/limits.js';
import { fingerprintOf } from './state-fingerprint.js';
import { compareTerms } from '../../../src/plugin/terms.js';
import type { Node } from '../../../src/control/cluster.js';
import type { NodeStatus, System } from '../../../src/plugin/system.js';
import type { Run } from '../../../src/plugin/run-context.js';
import { heeding } from '../../../src/time/within.js';

/** How often the monitor asks every node who leads, and how long it waits if the system does not say, milliseconds. */
const INTERVAL_MS = 200;
const ANSWER_MS = 150;
/** A node that is late so often, and more often than not, is slow. */
const SLOW = 2;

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
    return `${names} gave no status within ${this.#answerMs} ms: statusMs in the system ${system} allows more`;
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
    if (!isKnown) this.#notes.leader(newest);
  }

  /** Who leads by `primaries`, where no status has told it yet. Such leaders are numbered as they come. */
  async #notePrimary(): Promise<void> {
    const { system, clock, cluster } = this.#run;
    if (system.primaries === undefined) return;
    const inTime = clock.within(leaderLimitMs(system), this.#stop.signal);
    const leading = await heeding(inTime, system.primaries(this.#run, inTime)).catch(() => []);
    const node = leading.find((name) => cluster.nodes.some((known) => known.name === name));
    if (node === undefined || node === this.#primary) return;
    this.#primary = node;
    this.#term = String(++this.#claimed);
    this.#notes.leader({ node, term: this.#term });
  }

  #noteClocks(offsets: ClocksNote): void {
    if (this.#notes.clocks !== undefined && this.#clockNotes.due(offsets, this.#run.clock.now()))
      this.#notes.clocks(offsets);
  }
}
