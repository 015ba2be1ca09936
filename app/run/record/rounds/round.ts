import type { Election } from '../../../../src/history/rounds.js';
import type { FaultValue } from '../../../../src/plugin/nemesis.js';
import type { Random } from '../../../../src/random/random.js';
import type { Round, Step, When } from '../../../store/rounds.js';
import type { Recording } from '../recording.js';
import type { LeaderWatch } from './leader-watch.js';
import type { Service } from './service.js';
import type { Tempo } from './tempo.js';

/** The longest wait for a new leader or a compaction, in elections, unless the step sets another. */
const MOST = 5;
/** The longest wait for another step, in elections. It ends a deadlock between steps that share a nemesis. */
const MOST_FOR_STEP = 20;
/** The writes that count as a compaction if the system does not set `compactsAfter`. */
const COMPACTS_AFTER = 500;

/** What all rounds of a run share. */
export interface Stage {
  readonly recording: Pick<Recording, 'run' | 'parts' | 'recorder' | 'callNemesis'>;
  readonly tempo: Tempo;
  readonly leaders: LeaderWatch;
  readonly service: Service;
}

type Milestone = NonNullable<When['after']>;

/** A step whose fault is in force. */
interface Hit {
  readonly event: number;
  readonly timeNs: number;
  readonly targets: readonly string[];
  /** The leader before the fault. */
  readonly leader: string | undefined;
}

/** Carries out the steps of one round, which begin together and wait for each other. */
export class RunningRound {
  readonly elections: Election[] = [];
  readonly #hits = new Map<number, Hit>();
  readonly #milestones = new Map<string, AbortController>();
  /** The last step in line for each nemesis, which has one fault at a time. */
  readonly #queues = new Map<string, Promise<void>>();

  /** `first` is the node to hit first if no leader is known. */
  constructor(
    private readonly stage: Stage,
    private readonly round: Round,
    private readonly random: Random,
    private readonly first?: string,
  ) {}

  /** Settles when no call is in progress. If the load ends first, it rejects and leaves its faults in force. */
  async play(): Promise<void> {
    const results = await Promise.allSettled(this.round.steps.map((step, i) => this.#step(step, i)));
    const failure = results.find((result) => result.status === 'rejected');
    if (failure !== undefined) throw failure.reason;
  }

  async #step(step: Step, index: number): Promise<void> {
    const [nemesis = '', kind = ''] = step.fault.split(/\/(.*)/s);
    try {
      await this.#wait(step.from ?? {}, index);
      const turn = Promise.resolve(this.#queues.get(nemesis)).then(() => this.#inject(nemesis, kind, step, index));
      this.#queues.set(nemesis, turn);
      await turn;
    } finally {
      for (const name of ['started', 'replaced', 'behind', 'ending', 'ended'] as const) this.#reach(name, index);
    }
  }

  async #inject(nemesis: string, kind: string, step: Step, index: number): Promise<void> {
    const { recording, leaders, tempo } = this.stage;
    const { run, parts, recorder } = recording;
    const random = this.random.fork(index);
    const drawn = parts.nemeses.find(({ name }) => name === nemesis)?.drawFault?.(kind, random, run);
    if (drawn === undefined) return;
    const leader = await leaders.current(tempo.signal);
    const order = this.#aim(step, leader, random);
    const event = recorder.count;
    const value = await recording.callNemesis(nemesis, { f: 'start', value: { kind, order, ...drawn, ...step.with } });
    const { targets = [] } = (value ?? {}) as Partial<FaultValue>;
    this.#hits.set(index, { event, timeNs: run.clock.now(), targets, leader });
    this.#reach('started', index);
    if (value !== undefined) await this.#wait(step.to, index);
    this.#reach('ending', index);
    await recording.callNemesis(nemesis, { f: 'stop', value: null });
  }

  /** Orders the nodes so that the step's targets come first. */
  #aim({ at }: Step, leader: string | undefined, random: Random): readonly string[] {
    const isOfFirst = (node: string): boolean => this.#hits.get(0)?.targets.includes(node) === true;
    const isHit = (node: string): boolean => [...this.#hits.values()].some(({ targets }) => targets.includes(node));
    const prefers: (node: string) => boolean = {
      leader: (node: string) => node === (leader ?? this.first),
      follower: (node: string) => node !== leader && !isHit(node),
      same: isOfFirst,
      others: (node: string) => !isOfFirst(node),
      rest: (node: string) => !isHit(node),
      any: () => true,
    }[at];
    const nodes = random.shuffle(this.stage.recording.run.cluster.nodes.map(({ name }) => name));
    return nodes.sort((a, b) => Number(prefers(b)) - Number(prefers(a)));
  }

  async #wait({ after, step, most, plus = 0 }: When, index: number): Promise<void> {
    const { tempo, service, recording } = this.stage;
    const { clock, system, timeMs } = recording.run;
    const hit = this.#hits.get(index);
    if (after !== undefined && step !== undefined) {
      const reached = AbortSignal.any([this.#milestone(after, step).signal, tempo.signal]);
      await clock.sleep(MOST_FOR_STEP * tempo.unitMs + (system.startMs ?? 0), reached).catch(() => undefined);
    } else if (after === 'replaced' && hit !== undefined) {
      await this.#election(hit, this.round.sequence === 'probe' ? tempo.probeMs : (most ?? MOST) * tempo.unitMs);
    } else if (after === 'behind') {
      const writes = service.writes + (system.compactsAfter ?? COMPACTS_AFTER);
      const limitMs = Math.max((most ?? MOST) * tempo.unitMs, system.compactsAfter === undefined ? 0 : timeMs / 4);
      await tempo.until(() => service.writes > writes, limitMs);
    }
    if (after !== undefined && step === undefined) this.#reach(after, index);
    await tempo.sleep(plus);
  }

  /** Waits until a node that the fault spared leads. If the system names no leader, writes at such a node show it. */
  async #election({ event, timeNs, targets, leader }: Hit, limitMs: number): Promise<void> {
    const { tempo, leaders, service } = this.stage;
    const isSpared = (node: string | undefined): boolean => node !== undefined && !targets.includes(node);
    let successor: string | undefined;
    const isOver = async (): Promise<boolean> =>
      leaders.hasSeen
        ? isSpared((successor = await leaders.current(tempo.signal)))
        : service.wroteSince(timeNs).some(isSpared);
    const isReplaced = await tempo.until(isOver, limitMs);
    const ms = tempo.msSince(timeNs);
    const hitLeader = leader !== undefined && targets.includes(leader);
    if (hitLeader) this.elections.push({ fault: event, from: leader, to: isReplaced ? (successor ?? null) : null, ms });
    // Other faults in the round would distort the measurement.
    if (isReplaced && this.#hits.size === 1 && (hitLeader || !leaders.hasSeen))
      tempo.sample(ms, hitLeader ? 'leader' : 'outage');
    // Writes may go on while the system has not even noticed the fault.
    if (!leaders.hasSeen && this.round.sequence !== 'probe') await tempo.sleep(1.5 - ms / tempo.unitMs);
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
