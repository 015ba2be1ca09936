import { FaultlineError } from '../../../../src/errors.js';
import type { ClocksNote, LeaderNote, LeadingNote } from '../../../../src/history/notes.js';
import { leaderLimitMs } from '../../../../src/plugin/limits.js';
import { compareTerms } from '../../../../src/plugin/leaders.js';
import type { Node } from '../../../../src/control/cluster.js';
import type { NodeStatus, System, Run } from '../../../../src/plugin/system.js';
import { heeding } from '../../../../src/time/within.js';
import { defined } from '../../../shared/defined.js';
import { ClockNotes, offsetMs } from './clock-notes.js';
import { CounterTotals } from './counter-totals.js';
import { fingerprintOf } from './fingerprint.js';
import { interceptRestarts } from '../intercept-restarts.js';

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
