import { clientNodes } from '../../../../src/control/cluster.js';
import { changesData } from '../../../../src/history/changes.js';
import type { FaultCourse, FaultEnd, FaultValue } from '../../../../src/plugin/nemesis.js';
import type { Random } from '../../../../src/random/random.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import { heeding } from '../../../../src/time/within.js';
import { defined } from '../../../shared/defined.js';
import { stopsNode, type Round, type Step, type When } from '../../../store/rounds.js';
import type { Recording } from '../recording.js';
import { awaitHealing } from '../restart-exited.js';
import type { AdminWatch } from './admin-watch.js';
import { drawIn, orderFor } from './aim.js';
import type { Bursts } from './bursts.js';
import { compactLogs, leaveBehind } from './compaction.js';
import type { Place } from './places.js';
import type { ClientProgress } from './client-progress.js';
import { quorumMakesProgress } from './quorum-progress.js';
import type { Standby } from './standby.js';
import { RoundRecord, type Hit } from './round-record.js';
import type { Patience, RoundTimer } from './round-timer.js';

/** The longest wait for a new leader, in elections, unless the step sets another. */
const MOST = 5;
/** The wait for an election if no leader is known and clients notice nothing, in elections. An outage doubles it. */
const UNNOTICED = 1.5;
/** A pause in the writes is a reaction to a fault only if they succeeded this shortly before it. */
const SERVED_BEFORE_NS = 1000 * NS_PER_MS;
/** The longest wait for another step, in elections. It ends a deadlock between steps that share a nemesis. */
const MOST_FOR_STEP = 20;
/** Delays grow with the length of an election only up to this, because the clients' timeouts do not grow. */
const MAX_DELAY_UNIT_MS = 1500;
/** The writes at a new leader after which most keys in use have changed. */
const FIRST_WRITES = 3;
/** The same for a shard's new leader, which gets only some of the writes. */
const FIRST_WRITES_IN_SHARDS = 12;
/** The writes before a fault during which clients only read. They are too few to wait long for each other. */
const LAST_WRITES = 3;
/** Followers learn of the last commit from a heartbeat, which comes well within this part of an election. */
const UNTIL_IDLE = 0.5;
const WRITES_POLL_MS = 2;
const FAVOR_MS = 40;
const READ_BACK_MS = 200;
/** Writes this shortly before the end of a fault show that the other nodes have taken over. */
const TAKEN_OVER_NS = 2000 * NS_PER_MS;
const STOP_ATTEMPTS = 3;
const STOP_PAUSE_MS = 500;

/** What all rounds of a run share. */
export interface RoundContext {
  readonly recording: Pick<
    Recording,
    'run' | 'parts' | 'recorder' | 'nemeses' | 'callNemesis' | 'changesMembersOfCopy' | 'livenessBoundMs' | 'recoveryMs'
  >;
  readonly timer: RoundTimer;
  readonly admin: AdminWatch;
  readonly progress: ClientProgress;
  readonly standby: Standby;
  readonly bursts: Pick<Bursts, 'sustain'>;
}

/** Makes a round one of those that find out how long a failover takes. */
export interface Probe extends Patience {
  /** The nodes to hit instead of the leader. */
  readonly nodes?: readonly string[];
}

type Milestone = NonNullable<When['after']>;

/** Carries out the steps of one round, which begin together and wait for each other. */
export class RunningRound {
  readonly record: RoundRecord;
  readonly #milestones = new Map<string, AbortController>();
  /** The last step in line for each nemesis, which has one fault at a time. */
  readonly #queues = new Map<string, Promise<void>>();

  constructor(
    private readonly context: RoundContext,
    private readonly round: Round,
    private readonly place: Place,
    private readonly random: Random,
    private readonly probe?: Probe,
  ) {
    this.record = new RoundRecord(round, place, { timer: context.timer, system: context.recording.run.system });
  }

  /** Settles when no call is in progress. If the load ends first, it rejects and leaves its faults in force. */
  async play(): Promise<void> {
    const { steps } = this.round;
    if (steps.some(pausesClients)) await this.#pauseClients();
    if (steps.some(({ idle }) => idle)) await this.context.timer.sleep(UNTIL_IDLE);
    const results = await Promise.allSettled(steps.map((step, i) => this.#step(step, i)));
    const failure = results.find((result) => result.status === 'rejected');
    if (failure !== undefined) throw failure.reason;
  }

  async #step(step: Step, index: number): Promise<void> {
    const [nemesis = ''] = step.fault.split('/');
    try {
      await this.#wait(step.from ?? {}, index);
      const turn = Promise.resolve(this.#queues.get(nemesis)).then(() => this.#inject(nemesis, step, index));
      this.#queues.set(nemesis, turn);
      await turn;
    } finally {
      if (step.standby === true || pausesClients(step)) this.context.standby.release();
      for (const name of ['started', 'replaced', 'wrote', 'behind', 'ending', 'ended'] as const)
        this.#reach(name, index);
    }
  }

  async #inject(nemesis: string, step: Step, index: number): Promise<void> {
    const { recording, timer, standby, admin, progress } = this.context;
    const { run, recorder } = recording;
    const { leaders } = this.place;
    const dueNs = run.clock.now();
    const random = this.random.fork(index);
    const fault = drawIn(this.place, step, random, recording);
    if (fault === undefined) return;
    // Asking would delay a fault that must overlap another, and might already find the successor.
    const host = this.record.hits.get(this.record.hostOf(index) ?? -1);
    const leader = host?.leader ?? (await leaders.current(timer.signal));
    const { rivals } = leaders;
    const order = this.#aim(step, leader, random).filter((node) => fault.scope?.nodes.includes(node) ?? true);
    // Every second round begins in the middle of a call of administration. Those calls pause with the clients.
    const mayMeetCall = index === 0 && admin.hasCalls && !this.round.steps.some(pausesClients);
    if (mayMeetCall && random.float() < 0.5) await admin.meetCall(random);
    const awaited = this.#awaitedOf(index);
    const awaitsElection = [step.to.after, awaited?.after].includes('replaced');
    if (step.standby === true) standby.hold(awaitsElection && leader !== undefined ? undefined : order.slice(0, 1));
    if (step.onlyReads === true) await this.#lastWrites();
    const delayMs = Math.round(Math.min(timer.unitMs, MAX_DELAY_UNIT_MS) * (step.delay ?? 0));
    const lengths = {
      ...(delayMs > 0 ? { delayMs, jitterMs: 0 } : {}),
      ...(step.to.after === 'played' ? { electionMs: timer.unitMs } : {}),
    };
    const { kind, scope, drawn } = fault;
    const start = { kind, order, ...defined({ scope }), ...drawn, ...lengths, ...step.with };
    const { beforeFault } = recording.parts.workload;
    if (beforeFault) await beforeFault({ nemesis, f: 'start', value: start, isFirst: index === 0 }, run, timer.signal);
    const event = recorder.count;
    const value = await recording.callNemesis(nemesis, { f: 'start', value: start });
    const { targets = [] } = (value ?? {}) as Partial<FaultValue>;
    const times = { dueNs, timeNs: run.clock.now(), reactedNs: Infinity, endingNs: Infinity };
    const hit: Hit = { nemesis, event, targets, leader, rivals, hadEffect: false, ...times };
    this.record.hits.set(index, hit);
    this.#reach('started', index);
    if (value !== undefined) {
      if (awaited !== undefined && awaited.after !== step.to.after) await this.#wait(awaited, index);
      await this.#follow(recording.nemeses.get(nemesis)?.course);
      await this.#wait(step.to, index);
      if (step.demandsProgress === true) this.record.isStuck = !(await quorumMakesProgress(this.context, hit));
      if (beforeFault) await beforeFault({ nemesis, f: 'stop', value: null, isFirst: false }, run, timer.signal);
    }
    hit.endingNs = run.clock.now();
    if (nemesis === 'pause') this.record.seen.lease = progress.wroteSince(hit.endingNs - TAKEN_OVER_NS).length > 0;
    this.#reach('ending', index);
    const end = await this.#stop(nemesis);
    hit.hadEffect = end?.effect?.observed === true;
    hit.isPartial = end?.isPartial === true;
    if (step.to.after === 'played') await this.#readBack();
  }

  /** Also waits for the open writes. Those that wait for each other would time out if slow links follow. */
  async #pauseClients(): Promise<void> {
    const { timer, progress, standby } = this.context;
    standby.allowOnly(() => false);
    await timer.until(() => !progress.isWriting, MOST * timer.unitMs);
  }

  /** Lets a few writes through, and returns as soon as they have ended. Only reads follow them. */
  async #lastWrites(): Promise<void> {
    const { timer, progress, standby, recording } = this.context;
    const goal = progress.begunWrites + LAST_WRITES;
    standby.allowOnly(() => progress.begunWrites < goal);
    const haveEnded = (): boolean => progress.begunWrites >= goal && !progress.isWriting;
    await timer.until(haveEnded, MOST * timer.unitMs, WRITES_POLL_MS);
    standby.allowOnly((op) => !changesData(op, recording.run.operations));
  }

  /** Repeats a stop that fails, because the later rounds would play under its fault. */
  async #stop(nemesis: string): Promise<Partial<FaultEnd> | undefined> {
    const { recording, timer } = this.context;
    for (let attempt = 1; ; attempt++) {
      const end = await awaitHealing(recording.callNemesis(nemesis, { f: 'stop', value: null }), nemesis, recording);
      if (end !== undefined || attempt === STOP_ATTEMPTS) return end as Partial<FaultEnd> | undefined;
      await recording.run.clock.sleep(STOP_PAUSE_MS, timer.signal);
    }
  }

  /** Waits for the end of a steered election. The clients pause once its writes are under way. */
  async #follow(course: FaultCourse | undefined): Promise<void> {
    const { timer, standby } = this.context;
    if (course === undefined) return;
    await heeding(timer.signal, course.written);
    standby.favor([]);
    await heeding(timer.signal, course.played);
  }

  /** Reads at every node before new writes hide what a steered election has lost, or a snapshot repairs it. */
  async #readBack(): Promise<void> {
    const { timer, progress, standby, recording } = this.context;
    const { clock, cluster, concurrency } = recording.run;
    const healedNs = clock.now();
    standby.favorReaders(concurrency);
    const served = Math.min(concurrency, clientNodes(cluster).length);
    const allAnswer = (): boolean => progress.servedSince(healedNs).length >= served;
    await timer.until(allAnswer, 2 * timer.unitMs);
    await clock.sleep(READ_BACK_MS, timer.signal);
    standby.release();
  }

  /** Orders the nodes so that the step's targets come first. */
  #aim(step: Step, leader: string | undefined, random: Random): readonly string[] {
    const { cluster, system } = this.context.recording.run;
    const same = this.record.hits.get(step.of ?? 0)?.targets ?? [];
    // If that node is down, no other may take its place.
    if (system.survivesOneLoss === true && step.at === 'same' && stopsNode(step.fault)) return same;
    const { node, scope } = this.place;
    const nodes = random.shuffle(cluster.nodes.map(({ name }) => name));
    const known = node ?? leader;
    const size = scope?.sort === 'group' ? scope.nodes.length : nodes.length;
    return orderFor(step, nodes, {
      leaders: this.probe?.nodes ?? (known === undefined ? [] : [known]),
      leader,
      same,
      // A fault that affects every node singles none out.
      hit: [...this.record.hits.values()].flatMap(({ targets }) => (targets.length < size ? targets : [])),
      front: clientNodes(cluster).map(({ name }) => name),
      local: scope?.nodes ?? [],
    });
  }

  /** The condition of a step on which another step starts, if any. */
  #awaitedOf(index: number): When | undefined {
    for (const { after, step, most } of this.round.steps.map(({ from = {} }) => from))
      if (step === index && (after === 'replaced' || after === 'wrote' || after === 'behind'))
        return defined({ after, most });
    return undefined;
  }

  /** Waits until `when` holds for the step at `index`: for its condition, if it has one, and then for its delay. */
  async #wait(when: When, index: number): Promise<void> {
    const { after, step, most } = when;
    const { timer } = this.context;
    const hit = this.record.hits.get(index);
    const delay = timer.unitsOf(when);
    if (after === undefined) await timer.sleep(delay);
    else if (step === undefined) await this.#awaitOwnCondition(after, most, hit);
    else await this.#awaitOtherStep(after, step);
    const ownStep = step === undefined ? this.round.steps[index] : undefined;
    if (ownStep !== undefined && hit !== undefined) await this.#awaitOverlap(index, hit);
    if (ownStep?.standby === true && hit !== undefined) await this.#askTargets(hit);
    if (ownStep?.writesAtSuccessor === true && after === 'replaced') await this.#writeAtSuccessor();
    if (after === undefined) return;
    if (step === undefined) this.#reach(after, index);
    await timer.sleep(delay);
  }

  /** Keeps a fault in force for those that must overlap it, because even a late one may expose a bug. */
  async #awaitOverlap(index: number, hit: Hit): Promise<void> {
    hit.reactedNs = Math.min(hit.reactedNs, this.context.recording.run.clock.now());
    for (const other of this.round.steps.keys()) {
      if (this.record.hostOf(other) === index) await this.#awaitOtherStep('started', other);
    }
  }

  async #awaitOtherStep(after: Milestone, step: number): Promise<void> {
    const { timer, recording } = this.context;
    const { clock, system } = recording.run;
    const reached = AbortSignal.any([this.#milestone(after, step).signal, timer.signal]);
    const limitMs = MOST_FOR_STEP * timer.unitMs + (system.startMs ?? 0) + (system.members?.restoreMs ?? 0);
    await clock.sleep(limitMs, reached).catch(() => undefined);
  }

  /** `most` limits the wait, in elections. */
  async #awaitOwnCondition(after: Milestone, most: number | undefined, hit: Hit | undefined): Promise<void> {
    if (after === 'behind') this.record.seen.snapshot = await leaveBehind(this.context, hit?.targets ?? [], most);
    if (after === 'compacted') return this.#compact(most, hit);
    if (hit === undefined) return;
    if (after === 'wrote') return this.#firstWrite(hit);
    if (after === 'replaced')
      return this.#election(hit, this.probe?.mostMs ?? (most ?? MOST) * this.context.timer.unitMs);
  }

  /** With `most`, the round goes on while the nodes may still be compacting. */
  async #compact(most: number | undefined, hit: Hit | undefined): Promise<void> {
    const { timer, recording } = this.context;
    const compacting = compactLogs(recording, hit?.targets ?? [], timer.signal).then((note) => {
      this.record.seen.compaction = note !== undefined && note.nodes.length > 0;
    });
    await (most === undefined ? compacting : Promise.race([compacting, timer.sleep(most)]));
    timer.signal.throwIfAborted();
  }

  /** Waits until a node that the fault spared leads. */
  async #election(hit: Hit, limitMs: number): Promise<void> {
    const { timer } = this.context;
    const { leaders, node } = this.place;
    const { event, timeNs, targets, leader } = hit;
    if (!this.record.expectsSuccessor) return timer.sleep(1);
    if (node !== undefined) return timer.sleep(UNNOTICED);
    if (!leaders.hasSeen || this.probe?.nodes !== undefined) return this.#reaction(hit, limitMs);
    let successor: string | undefined;
    let { rivals } = hit;
    const isOver = async (): Promise<boolean> => {
      successor = await leaders.current(timer.signal);
      // A deposed leader that has not noticed it yet is no successor.
      rivals = rivals.filter((rival) => rival === successor || leaders.rivals.includes(rival));
      return successor !== undefined && !targets.includes(successor) && !rivals.includes(successor);
    };
    const isReplaced = await timer.until(isOver, limitMs);
    if (leader === undefined || !targets.includes(leader)) return;
    const ms = timer.msSince(timeNs);
    this.record.elections.push({ fault: event, from: leader, to: isReplaced ? (successor ?? null) : null, ms });
    const isFaultPending = this.#queues.size > this.record.hits.size;
    if (isReplaced && !isFaultPending && this.record.showsUsualElection(hit)) timer.sample(ms, 'leader');
  }

  /** If the system names no leader, only the clients' writes can show an election. */
  async #reaction(hit: Hit, limitMs: number): Promise<void> {
    const { timer, progress, recording } = this.context;
    const { clock } = recording.run;
    const wasServed = progress.wroteSince(hit.timeNs - SERVED_BEFORE_NS).length > 0;
    using outage = progress.follow(hit);
    const quietMs = this.probe?.quietMs ?? UNNOTICED * timer.unitMs;
    const isOver = (): boolean =>
      // A probe goes on, because a quick reaction does not rule out a slow one.
      (this.probe === undefined && wasServed && outage.hasMoved(clock.now())) ||
      (timer.msSince(hit.timeNs) >= quietMs && outage.reaction(clock.now()).writes !== 'stopped');
    await timer.until(isOver, this.probe === undefined ? Math.min(limitMs, 2 * quietMs) : limitMs);
    if (!wasServed) return;
    const reaction = { fault: hit.event, ...outage.reaction(clock.now()) };
    if (reaction.writes === 'resumed') this.record.resumptions++;
    if (!this.#isAlone) return;
    this.record.reactions.push(reaction);
    if (reaction.writes === 'resumed') timer.sample(reaction.ms, 'outage');
  }

  /** Any other fault in the round could be the reason for a pause in the writes. */
  get #isAlone(): boolean {
    return this.#queues.size === 1 && this.record.hits.size === 1;
  }

  /** Lets the log of the old leader grow, and keeps that of the new one as short as possible. */
  async #firstWrite(hit: Hit): Promise<void> {
    const { timer, progress, standby } = this.context;
    if (hit.leader !== undefined) standby.favor(hit.targets);
    await this.#election(hit, MOST * timer.unitMs);
    const successor = this.record.elections.at(-1)?.to;
    const { writes } = progress;
    if (typeof successor === 'string') {
      standby.favor([successor]);
      await timer.until(() => progress.writes > writes, 2 * timer.unitMs, WRITES_POLL_MS);
    }
    standby.release();
  }

  /** Waits for writes that the targets miss, and then lets their clients ask for them before anything else happens. */
  async #askTargets({ targets }: Hit): Promise<void> {
    const { timer, progress, standby } = this.context;
    const { writes } = progress;
    standby.hold(targets);
    await timer.until(() => progress.writes >= writes + FIRST_WRITES, timer.unitMs, WRITES_POLL_MS);
    standby.favor(targets);
    await timer.sleep(FAVOR_MS / timer.unitMs);
    standby.release();
  }

  /** Lets only the clients of the new leader write, because other writes may go to the old one. Only reads follow. */
  async #writeAtSuccessor(): Promise<void> {
    const { timer, progress, standby, recording } = this.context;
    const successor = this.record.elections.at(-1)?.to;
    const goal = progress.writes + FIRST_WRITES_IN_SHARDS;
    standby.release();
    if (typeof successor === 'string') standby.favor([successor]);
    await timer.until(() => progress.writes >= goal, MOST * timer.unitMs, WRITES_POLL_MS);
    standby.allowOnly((op) => !changesData(op, recording.run.operations));
  }

  #reach(name: Milestone, index: number): void {
    this.#milestone(name, index).abort(name);
  }

  /** A controller that is aborted when the step reaches the milestone. */
  #milestone(name: Milestone, index: number): AbortController {
    const controller = this.#milestones.get(`${name} ${index}`) ?? new AbortController();
    this.#milestones.set(`${name} ${index}`, controller);
    return controller;
  }
}

function pausesClients({ onlyReads, writesAtSuccessor, idle }: Step): boolean {
  return onlyReads === true || writesAtSuccessor === true || idle === true;
}
