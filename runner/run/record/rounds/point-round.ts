import type { Node } from '../../../../src/control/cluster.js';
import { pointIn, type CrashPoint, type PointsNote } from '../../../../src/history/crash-points.js';
import { followErrors } from '../../../../src/plugin/aftermath.js';
import { startWaitMs } from '../../../../src/plugin/limits.js';
import type { FaultEnd, FaultValue } from '../../../../src/plugin/nemesis.js';
import type { Random } from '../../../../src/random/random.js';
import { stretched } from '../../../../src/time/timeout-factor.js';
import { callOff } from '../../../../src/time/within.js';
import { defined } from '../../../shared/defined.js';
import { heldPoint, HOLD_MS } from '../../../steps/triggers/file-operation.js';
import { failsAtPoints, type Round, type Step } from '../../../store/rounds.js';
import { started } from '../deadlines.js';
import type { Recording } from '../recording.js';
import { awaitAftermath } from './aftermath.js';
import { drawIn } from './aim.js';
import { leaveBehind, Maintenance } from './compaction.js';
import type { Place } from './places.js';
import type { PointTable } from './point-table.js';
import { crashableNodes, type PointTours } from './point-tours.js';
import { RoundRecord } from './round-record.js';
import type { RoundContext } from './round-context.js';

const POLL_MS = 20;
/** How long a serving node is watched at the usual load, and then in a burst. */
const PATIENCE_MS = { usual: 700, busy: 2500, most: 10_000 };
/** The burst goes on until it has had this many writes, because a slow machine must reach the same points. */
const LEAST_WRITES = 200;
/**
 * How long a round goes on crashing a node during its starts. It is brief while a serving node has points left, and
 * longest after a lag, which a further round would have to build up again.
 */
const CHAIN_MS = { brief: 1500, long: 30_000, afterLag: 60_000, ofErrors: 5000 };
/**
 * A single node often starts so quickly that most crashes would hit its starts. So it gets one of those for each crash
 * while it serves, and the remaining ones in turns that are short enough for the errors to keep up.
 */
const SINGLE_CHAIN = { brief: { ms: CHAIN_MS.brief, crashes: 1 }, long: { ms: 10_000 } };
/** A node whose clients cannot show that it serves is watched for this long after it is ready. */
const AFTER_READY_MS = 1000;

/** The limits of a chain of crashes during starts. */
interface Chain {
  readonly ms: number;
  readonly crashes?: number;
}

interface PointSetting {
  readonly round: Round;
  readonly place: Place;
  readonly leader: string | undefined;
  readonly tours: PointTours;
  readonly random: Random;
}

/**
 * One round of crash points. It crashes a serving node at the next point that has had no crash yet, and then at such
 * points of its recovery. If no new point comes, the node is crashed anyway, so that it must read its files back.
 *
 * In a round of errors, the fault lets the operation fail, and stops the node a little later.
 */
export class PointRound {
  readonly record: RoundRecord;
  readonly #step: Step;
  readonly #table: PointTable;
  readonly #note: PointsNote;
  readonly #crashed: CrashPoint[] = [];
  readonly #discovered: CrashPoint[] = [];
  readonly #earlierExits: number;
  readonly #fails: boolean;

  constructor(
    private readonly context: RoundContext & { readonly recording: Recording },
    private readonly setting: PointSetting,
  ) {
    const { round, place, tours } = setting;
    this.#step = round.steps[0] as Step;
    this.#table = tours.tableOf(round);
    this.#fails = failsAtPoints(round);
    this.#earlierExits = context.recording.run.cluster.unexpectedExits().length;
    this.#note = {
      ...defined({ tier: this.#step.tier }),
      at: this.#table.role ?? 'leader',
      ...(this.#fails && { fails: true }),
      crashed: this.#crashed,
      discovered: this.#discovered,
    };
    this.record = new RoundRecord(round, place, { timer: context.timer, system: context.recording.run.system });
    this.record.points = this.#note;
  }

  async play(): Promise<void> {
    const { round, tours, leader } = this.setting;
    const node = tours.victimOf(round, this.#note.at, leader);
    const states = await Promise.all(crashableNodes(round, this.context.recording.run).map((each) => each.state()));
    // With a node down already, a further crash could cost the quorum.
    if (node === undefined || states.some((state) => state !== 'running')) return;
    const { context } = this;
    using _aftermath = this.#isSingle
      ? followErrors(context.recording.run, (signal) => awaitAftermath(context, signal))
      : undefined;
    try {
      const hasMore = await this.#playAt(node);
      if (!hasMore || round.points !== undefined) this.#table.finishRole();
      this.record.isUnfinished = this.#table.role !== undefined;
      if (!this.record.isUnfinished) this.record.points = { ...this.#note, isLast: true };
    } finally {
      // The note of an exit may come a little later, and then ends this.
      if (!this.#hasExited(node)) this.context.recording.recovering.delete(node.name);
      await node.disk.cache?.setTrap?.();
    }
  }

  /** Returns whether the node may have further points. */
  #playAt(node: Node): Promise<boolean> {
    if (this.#fails) return this.#failNext(node);
    return this.#step.to.after === 'behind' ? this.#crashWhileCatchingUp(node) : this.#crashWhileServing(node);
  }

  /** The errors of a start matter less, and wait until a serving node has no new points. */
  async #failNext(node: Node): Promise<boolean> {
    const table = this.#table;
    const pinned = this.setting.round.points;
    if (pinned !== undefined) table.hasOnlyStarts = pinned[0]?.phase !== 'serving';
    const point = table.hasOnlyStarts ? undefined : await this.#watchServing(node);
    table.hasOnlyStarts = point === undefined;
    if (table.hasOnlyStarts && !table.owesStarts) return false;
    // Without a point, the fault chooses an operation by itself, and so brings about a start.
    if (!(await this.#crash(node, point))) return false;
    const chainMs = table.hasOnlyStarts || pinned !== undefined ? CHAIN_MS.ofErrors : 0;
    const before = this.#crashed.length;
    const isCutShort = await this.#crashAtStarts(node, 'starting', { ms: chainMs });
    return point !== undefined || (isCutShort && this.#crashed.length > before);
  }

  async #crashWhileServing(node: Node): Promise<boolean> {
    const point = await this.#watchServing(node);
    if (!(await this.#crash(node, point))) return false;
    const isPinned = this.setting.round.points !== undefined;
    const length = point === undefined || isPinned ? 'long' : 'brief';
    const chain = this.#isSingle && !isPinned ? SINGLE_CHAIN[length] : { ms: CHAIN_MS[length] };
    const isCutShort = await this.#crashAtStarts(node, 'starting', chain);
    return point !== undefined || isCutShort;
  }

  /** The same for a node that must install a snapshot. It still needs one after most of these crashes. */
  async #crashWhileCatchingUp(node: Node): Promise<boolean> {
    const { seen } = this.record;
    if (!(await this.#crash(node, undefined))) return false;
    // A second pass would need a second lag.
    this.#table.skipStages();
    seen.snapshot = await leaveBehind(this.context, this.setting.round, [node.name], undefined);
    if (seen.snapshot === true) return this.#crashAtStarts(node, 'catching-up', { ms: CHAIN_MS.afterLag });
    await this.#watchStart(node, 'starting', false);
    return false;
  }

  /** Restarts the node until it gets through without a new point. Returns true if a limit came before that. */
  async #crashAtStarts(node: Node, phase: CrashPoint['phase'], { ms, crashes = Infinity }: Chain): Promise<boolean> {
    const { timer } = this.context;
    const endMs = timer.elapsedMs + ms;
    for (let done = 0; ; done++) {
      const mayCrash = timer.elapsedMs < endMs && done < crashes;
      const point = await this.#watchStart(node, phase, mayCrash);
      if (point === undefined) return !mayCrash;
      if (!(await this.#crash(node, point))) return false;
    }
  }

  async #watchServing(node: Node): Promise<CrashPoint | undefined> {
    const { timer, recording } = this.context;
    await this.#setTrap(node, 'serving');
    using maintenance = new Maintenance(recording, timer.signal);
    do {
      const endMs = timer.elapsedMs + stretched(PATIENCE_MS.usual);
      const point = await this.#watch(node, 'serving', () => timer.elapsedMs >= endMs && maintenance.hasRun);
      if (point !== undefined) return point;
      this.#table.finishStage();
      await this.#setTrap(node, 'serving');
    } while (!this.#table.takesAll);
    return await this.#watchBurst(node);
  }

  async #watchBurst(node: Node): Promise<CrashPoint | undefined> {
    const { timer, bursts, progress } = this.context;
    // A replay knows that its point exists.
    const isExpected = this.setting.round.points?.[0]?.phase === 'serving';
    const enoughWrites = isExpected ? Infinity : progress.writes + LEAST_WRITES;
    const fromMs = timer.elapsedMs;
    const patienceMs = (): number => (progress.writes < enoughWrites ? PATIENCE_MS.most : PATIENCE_MS.busy);
    // Many programs start a new file only after so many writes.
    using _burst = bursts.sustain(this.setting.round);
    return await this.#watch(node, 'serving', () => timer.elapsedMs - fromMs >= stretched(patienceMs()));
  }

  /** Restarts the node, and watches it until it serves or exits. */
  async #watchStart(node: Node, phase: CrashPoint['phase'], mayCrash: boolean): Promise<CrashPoint | undefined> {
    const { timer, recording } = this.context;
    await this.#setTrap(node, phase, mayCrash);
    if (this.#crashed.length > 0) recording.recovering.add(node.name);
    await this.#endFault();

    const over = new AbortController();
    let isStartOver = false;
    const starting = this.#awaitService(node, AbortSignal.any([over.signal, timer.signal]));
    void starting.catch(() => undefined).then(() => (isStartOver = true));
    try {
      return await this.#watch(node, phase, () => isStartOver || this.#hasExited(node));
    } finally {
      callOff(over);
    }
  }

  /** Many programs accept connections before they have read their files. */
  async #awaitService(node: Node, signal: AbortSignal): Promise<void> {
    const { timer, progress, recording } = this.context;
    const { run } = recording;
    const sinceNs = run.clock.now();
    await started(() => run.system.ready(node, run, run.clock.within(startWaitMs(run.system, node), signal)));
    const hasOwnClients = progress.answeredSince(0).includes(node.name);
    const serves = (): boolean => signal.aborted || progress.answeredSince(sinceNs).includes(node.name);
    await timer.until(serves, hasOwnClients ? timer.recoveryMs : AFTER_READY_MS, POLL_MS);
    // A node may serve before its snapshot has arrived.
    if (this.record.seen.snapshot === true) await run.clock.sleep(AFTER_READY_MS, signal);
  }

  /** Without `mayCrash`, the trap only reports the points. */
  async #setTrap({ disk }: Node, phase: CrashPoint['phase'], mayCrash = true): Promise<void> {
    const fails = this.#fails;
    const hasSyncs = fails || this.#nemesis === 'power';
    await disk.cache?.setTrap?.({ ...this.#table.trapFor(phase), hasSyncs, fails, ...(!mayCrash && { only: [] }) });
  }

  /** Returns the point at which the node is held, or undefined if the wait is over first. */
  async #watch(node: Node, phase: CrashPoint['phase'], isOver: () => boolean): Promise<CrashPoint | undefined> {
    const held = await heldPoint(node, this.context.timer, isOver, (seen) => {
      this.#discovered.push(...this.#table.learn(seen.map((point) => ({ phase, ...point }))));
    });
    return held && this.#withStop({ phase, ...held });
  }

  #withStop(point: CrashPoint): CrashPoint {
    if (!this.#fails) return point;
    const onlyKills = this.#step.with?.['stopsBy'] === 'kill';
    return { ...point, stopsBy: onlyKills ? 'kill' : this.#table.stopAfter(point) };
  }

  /** Starts the fault, and returns whether it has brought the node down. If not, the fault is over again. */
  async #crash(node: Node, point: CrashPoint | undefined): Promise<boolean> {
    const { timer, recording } = this.context;
    const { place, random, leader } = this.setting;
    const { hits } = this.record;
    if (point === undefined) await node.disk.cache?.setTrap?.();
    else if (!this.#fails) await recording.run.clock.sleep(HOLD_MS, timer.signal);
    // After a change, a program runs on until its next one, so it may have exited by itself.
    if (this.#hasExited(node)) return false;
    const { kind, drawn } = drawIn(place, this.#step, random.fork(hits.size), recording) ?? {};
    if (kind === undefined) return false;
    const event = recording.recorder.count;
    const value = { kind, order: [node.name], ...drawn, ...this.#step.with, ...defined({ point }), isWatched: true };
    const result = await this.context.callNemesis(this.#nemesis, { f: 'start', value });
    const isDown = result !== undefined && (await node.state()) === 'stopped' && !this.#hasExited(node);
    const timeNs = recording.run.clock.now();
    const times = { dueNs: timeNs, timeNs, reactedNs: Infinity, endingNs: Infinity };
    const targets = [node.name];
    hits.set(hits.size, { nemesis: this.#nemesis, event, targets, leader, rivals: [], hadEffect: false, ...times });
    if (!isDown) await this.#endFault();
    const reached = isDown ? pointIn(result as FaultValue) : undefined;
    if (reached !== undefined) {
      this.#table.noteCrash(reached);
      this.#crashed.push(reached);
    }
    return isDown;
  }

  async #endFault(): Promise<void> {
    const hit = [...this.record.hits.values()].at(-1);
    if (hit === undefined) return;
    const end = await this.context.callNemesis(this.#nemesis, { f: 'stop', value: null });
    hit.hadEffect = (end as Partial<FaultEnd> | undefined)?.effect?.observed === true;
  }

  #hasExited({ name }: Node): boolean {
    const exits = this.context.recording.run.cluster.unexpectedExits();
    return exits.slice(this.#earlierExits).some(({ node }) => node === name);
  }

  get #isSingle(): boolean {
    return this.context.recording.plan.nodes === 1;
  }

  get #nemesis(): string {
    return this.#step.fault.replace(/\/.*/, '');
  }
}
