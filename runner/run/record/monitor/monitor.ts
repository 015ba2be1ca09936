import { FaultlineError } from '../../../../src/errors.js';
import type { ClocksNote, GroupDataNote, RoleChange, SeveralLeadersNote } from '../../../../src/history/notes.js';
import { leaderLimitMs, toRaiseLimit } from '../../../../src/plugin/limits.js';
import type { Node } from '../../../../src/control/cluster.js';
import type { NodeStatus, System, Run } from '../../../../src/plugin/system.js';
import { heeding } from '../../../../src/time/within.js';
import { stretched } from '../../../../src/time/timeout-factor.js';
import { interceptRestarts } from '../intercept-restarts.js';
import { ClockNotes, offsetMs } from './clock-notes.js';
import { CounterTotals } from './counter-totals.js';
import { fingerprintOf } from './fingerprint.js';
import { GroupWatch, type GroupNotes } from './group-watch.js';
import { Leadership } from './leadership.js';
import { RoleWatch, type RolePoll } from './role-watch.js';
import { SeveralLeaders } from './several-leaders.js';

/** The polling interval and the default status timeout, in milliseconds. */
const INTERVAL_MS = 200;
const ANSWER_MS = 150;
/** A node is slow if it is late at least this many times, and more often than not. */
const SLOW = 2;

/** How often a running node has responded on time and too late. */
interface Punctuality {
  inTime: number;
  late: number;
}

/** Callbacks for the monitor's observations. */
export interface MonitorNotes extends GroupNotes {
  groupData?(note: GroupDataNote): void;
  severalLeaders?(note: SeveralLeadersNote): void;
  roles?(changes: readonly RoleChange[]): void;
  /** If omitted, clocks are not monitored. */
  clocks?(note: ClocksNote): void;
  /** An abstract state of the cluster, as a hash. */
  state?(fingerprint: number): void;
}

/** Polls the nodes for their roles, leaders, clocks and counters. Only `ClaimWatch` turns the answers into evidence. */
export class Monitor implements AsyncDisposable {
  readonly #run: Run;
  readonly #notes: MonitorNotes;
  readonly #clockNotes = new ClockNotes();
  readonly #stop = new AbortController();
  readonly #latest = new Map<string, NodeStatus>();
  readonly #whole: Leadership;
  readonly #groups: GroupWatch;
  readonly #roles: RoleWatch;
  readonly #several = new SeveralLeaders((leaders) => this.#noteSeveralLeaders(leaders));
  readonly #totals = new CounterTotals();
  readonly #punctuality = new Map<string, Punctuality>();
  #loop: Promise<void> | undefined;
  /** Shared by all polls, because a stack trace is expensive. */
  #late: FaultlineError | undefined;

  constructor(run: Run, notes: MonitorNotes) {
    this.#run = run;
    this.#notes = notes;
    this.#whole = new Leadership(run.clock, notes);
    this.#groups = new GroupWatch(run.clock, notes);
    this.#roles = new RoleWatch(run.clock);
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
    const roles = this.#roles.beginPoll();
    if (ask !== undefined) await this.#askAll(ask, roles);
    // In simulation, every extra request changes the run, and the status is sufficient. The trace has the roles.
    if (cluster.exchange !== undefined) return;
    if (!this.#whole.isKnownFromStatus) await this.#askPrimaries(roles);
    const changes = this.#roles.endPoll(roles);
    if (changes.length > 0) this.#notes.roles?.(changes);
  }

  endLoad(): void {
    this.#groups.endLoad();
  }

  /** Polls once more, and notes which groups have received data. */
  async finish(): Promise<void> {
    await this.poll();
    const data = this.#groups.data();
    if (data !== undefined) this.#notes.groupData?.(data);
  }

  async #askAll(ask: NonNullable<System['status']>, roles: RolePoll): Promise<void> {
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
          roles.status(node.name, status);
        }
        return status === undefined ? undefined : await this.#clockOf(node, status, askedMs);
      }),
    );
    inTime();
    this.#notes.state?.(fingerprintOf(cluster.nodes.map(({ name }) => answers.get(name))));
    this.#whole.observe(answers);
    this.#groups.observe(answers);
    this.#several.observe([...answers.keys()].filter((node) => answers.get(node)?.leader === node));
    this.#noteClocks(offsets);
  }

  /** Returns the counters summed over all nodes and incarnations. See CounterTotals. */
  exercised(): Readonly<Record<string, number>> {
    return this.#totals.totals();
  }

  /** Returns what has limited the monitor's view, each with a remedy. */
  warnings(): readonly string[] {
    return [this.#slow(), this.#groups.excess()].filter((warning) => warning !== undefined);
  }

  /** Returns a warning if some nodes usually return their status too late. */
  #slow(): string | undefined {
    const slow = [...this.#punctuality].filter(([, { inTime, late }]) => late >= SLOW && late > inTime);
    if (slow.length === 0) return undefined;
    const names = slow.map(([name]) => name).join(', ');
    const { system } = this.#run;
    const remedy = toRaiseLimit(system, `raise statusMs in the adapter of ${system.name}`);
    return `${names} returned no status within ${this.#answerMs} ms; ${remedy}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort(new FaultlineError('stopped', 'the monitor was stopped'));
    await this.#loop;
  }

  get #answerMs(): number {
    return stretched(this.#run.system.statusMs ?? ANSWER_MS);
  }

  #watchRestartsOf(node: Node): void {
    interceptRestarts(node, async (restart) => {
      const marks = [this.#whole, ...this.#groups.leaderships].flatMap((each) => each.beforeRestart(node.name) ?? []);
      const isDown = marks.length > 0 && (node.restartsByItself ?? (await node.state()) === 'stopped');
      await restart();
      if (isDown) for (const mark of marks) mark();
    });
  }

  /** A node that is down or paused is not slow. Nor is one whose state cannot be read, which must not end the polls. */
  async #notePunctuality(node: Node, answered: boolean, isLate: boolean): Promise<void> {
    const counts = this.#punctuality.get(node.name) ?? { inTime: 0, late: 0 };
    if (answered) counts.inTime += 1;
    else if (isLate && (await node.state().catch(() => undefined)) === 'running') counts.late += 1;
    this.#punctuality.set(node.name, counts);
  }

  #note(node: string, status: NodeStatus): void {
    this.#latest.set(node, status);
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

  /** Finds the leader through `primaries` while no status reports one. */
  async #askPrimaries(roles: RolePoll): Promise<void> {
    const { system, clock, cluster } = this.#run;
    // With groups, `primaries` names their leaders, and none of those leads the whole system.
    if (this.#groups.hasSeenGroups) return this.#whole.observePrimaries([], undefined);
    if (system.primaries === undefined) return;
    const inTime = clock.within(leaderLimitMs(system), this.#stop.signal);
    const leading = await heeding(inTime, system.primaries(this.#run, inTime)).catch(() => undefined);
    if (leading !== undefined) for (const { name } of cluster.nodes) roles.listed(name, leading.includes(name));
    const node = leading?.find((name) => cluster.nodes.some((known) => known.name === name));
    this.#whole.observePrimaries(leading, node);
    this.#several.observe([...new Set(leading)]);
  }

  #noteSeveralLeaders(leaders: SeveralLeadersNote): void {
    // A simulation may start its faults at once.
    const isSimulated = this.#run.cluster.exchange !== undefined;
    if (!isSimulated && !this.#groups.hasSeenGroups) this.#notes.severalLeaders?.(leaders);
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
