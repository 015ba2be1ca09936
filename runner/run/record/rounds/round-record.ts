import type { PointsNote } from '../../../../src/history/crash-points.js';
import type { Election, Reaction } from '../../../../src/history/rounds.js';
import type { System } from '../../../../src/plugin/system.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import type { Round } from '../../../store/rounds.js';
import type { Observed } from './goals.js';
import type { Place } from './places.js';
import type { RoundTimer } from './round-timer.js';

/** A fault that takes effect this soon after it was due is on time, however quickly the system reacts. */
const ON_TIME_NS = 300 * NS_PER_MS;

/** A step whose fault is in force. */
export interface Hit {
  readonly nemesis: string;
  readonly event: number;
  /** When it was due, and when it took effect. */
  readonly dueNs: number;
  readonly timeNs: number;
  readonly targets: readonly string[];
  /** The leader before the fault. */
  readonly leader: string | undefined;
  /** The other nodes that claimed to lead before the fault. */
  readonly rivals: readonly string[];
  /** When the system had reacted to it, as by electing a successor. */
  reactedNs: number;
  /** When its healing began. */
  endingNs: number;
  hadEffect: boolean;
  isPartial?: boolean;
  hasMissedCue?: boolean;
}

/** What has happened in a round. `RunningRound` fills it in. */
export class RoundRecord {
  /** By the index of the step. */
  readonly hits = new Map<number, Hit>();
  readonly elections: Election[] = [];
  readonly reactions: Reaction[] = [];
  readonly seen: { snapshot: Observed['snapshot']; compaction: boolean; lease: boolean } = {
    snapshot: 'every-fault',
    compaction: false,
    lease: false,
  };
  /** The failovers that the clients' writes have shown, in a system that names no leader. */
  resumptions = 0;
  points: PointsNote | undefined;
  /** Set if the round has done only a part of its work, and goes on with that when it is played again. */
  isUnfinished = false;
  /** Set if a healthy quorum has made no progress. */
  isStuck = false;

  constructor(
    private readonly round: Round,
    private readonly place: Place,
    private readonly context: { readonly timer: RoundTimer; readonly system: System },
  ) {}

  /** What was seen of the round so far. */
  get observed(): Observed {
    const faults = [...this.hits].map(([index, hit]) => {
      const { nemesis, event, hadEffect, isPartial = false, hasMissedCue = false } = hit;
      return { nemesis, event, hadEffect, isPartial, hasMissedCue, isLate: this.#isLate(index, hit) };
    });
    const lease = this.#mayTakeOver ? this.seen.lease : undefined;
    return { faults, successors: this.#successors, knowsLeader: this.place.leaders.hasSeen, ...this.seen, lease };
  }

  /** With a fixed primary and no leases, no other node can take the writes of a paused one. */
  get #mayTakeOver(): boolean {
    const { failover, mayHaveLeases, leaseMs } = this.context.system;
    return failover !== false || mayHaveLeases === true || leaseMs !== undefined;
  }

  #isLate(index: number, { dueNs, timeNs }: Hit): boolean {
    const host = this.hits.get(this.hostOf(index) ?? -1);
    if (host === undefined) return false;
    return timeNs > host.endingNs || (timeNs > host.reactedNs && timeNs - dueNs > ON_TIME_NS);
  }

  /** The step that the one at `index` must overlap, if any. */
  hostOf(index: number): number | undefined {
    const { steps, goals = [] } = this.round;
    const { after, step } = steps[index]?.from ?? {};
    return after === 'started' && goals.includes('overlap') ? step : undefined;
  }

  get #successors(): Observed['successors'] {
    if (!this.expectsSuccessor || this.place.node !== undefined) return undefined;
    if (!this.place.leaders.hasSeen) return this.resumptions;
    const isReplaced = ({ to, fault }: Election): boolean => {
      const hit = this.#hitAt(fault);
      return to !== null || (hit !== undefined && (this.#successorSince(hit) ?? Infinity) <= hit.endingNs);
    };
    return this.elections.filter(isReplaced).length;
  }

  /** Whether another node could take over where the round plays. */
  get expectsSuccessor(): boolean {
    return this.context.system.failover !== false && this.place.scope?.nodes.length !== 1;
  }

  /**
   * Whether the election after a fault is a fair sample. Later faults do not disturb it if they hit only the nodes
   * that are already gone. A handover is no election.
   */
  showsUsualElection(hit: Hit): boolean {
    const isHarmless = ({ event, nemesis, targets }: Hit): boolean =>
      event > hit.event && nemesis !== 'transfer' && targets.every((node) => hit.targets.includes(node));
    const isUndisturbed = [...this.hits.values()].every((other) => other === hit || isHarmless(other));
    return isUndisturbed && this.place.isAuxiliary !== true;
  }

  #hitAt(event: number | undefined): Hit | undefined {
    return [...this.hits.values()].find((hit) => hit.event === event);
  }

  /** When the monitor first saw a leader that the fault had spared. */
  #successorSince({ timeNs, targets }: Hit): number | undefined {
    return this.place.leaders.noted.find((one) => one.timeNs > timeNs && !targets.includes(one.node))?.timeNs;
  }

  /** Learns from a successor that came after the wait for it had ended. Returns false if one is still missing. */
  learnLate(): boolean {
    const { timer } = this.context;
    const hit = this.#hitAt(this.elections.find(({ to }) => to === null)?.fault);
    if (hit === undefined || timer.hasMeasured) return true;
    const lateNs = this.#successorSince(hit);
    if (lateNs === undefined) return false;
    const ms = Math.round((lateNs - hit.timeNs) / NS_PER_MS);
    if (lateNs <= hit.endingNs) timer.sample(ms, 'leader');
    else timer.bound(ms);
    return true;
  }
}
