import { isRace, TOUR, type Round } from '../../../store/rounds.js';
import { isOpenEnded, SHARDS_MS } from '../../../store/timing.js';
import type { Recording } from '../recording.js';
import type { LoadLength } from './load-length.js';
import type { Place, Places } from './places.js';

/** These sequences are about the whole system. */
const EVERYWHERE = new Set(['blackout', 'stale-arbiter']);
/** After this long, the groups get no further way of losing their leader before the other rounds begin. */
const GROUPS_MS = 120_000;
/** The usual rounds that come before those for unreported shards. A system that names one leader probably has none. */
const ROUNDS_BEFORE = { oneLeader: 12, otherwise: 5 };
/** With --time, the rounds for shards begin no further kind of fault after this share of the load. */
const SHARE_OF_TIME = 0.25;
/** Every node of a smaller system is in every shard's group, or nearly so. */
const LEAST_NODES_FOR_SHARDS = 5;
/** Stands in for a cut from the group. */
const STAND_IN = 'partition/one-from-two';

/** A round, and where it plays. */
export interface Turn {
  readonly round: Round;
  readonly place: Place;
  /** Set for the first faults of each tier and each group. A load without --time does not end before them. */
  readonly isTour?: boolean;
}

/** Decides which round comes next, and in which tier or group. */
export class Playlist {
  readonly #turns: Iterator<Turn, undefined>;
  #upcoming: Turn | undefined;
  /** The number of rounds that have been given a place with elections. */
  #placed = 0;

  constructor(
    private readonly rounds: readonly Round[],
    private readonly recording: Pick<Recording, 'run' | 'plan'>,
    private readonly places: Places,
    private readonly length: LoadLength,
  ) {
    this.#turns = this.#all();
  }

  /** Returns undefined once there is nothing more to play. */
  next(): Turn | undefined {
    const turn = this.#upcoming ?? this.#turns.next().value;
    this.#upcoming = undefined;
    return turn;
  }

  /** Whether some tier or group is still waiting for its first faults. */
  get isTouring(): boolean {
    this.#upcoming ??= this.#turns.next().value;
    return this.#upcoming?.isTour === true;
  }

  *#all(): Generator<Turn, undefined> {
    const { rounds } = this;
    const toured = rounds.findLastIndex(({ sequence }) => sequence === TOUR) + 1;
    const count = this.recording.plan.playsOnce === true ? rounds.length : Infinity;
    for (let i = 0; i < count; i++) {
      const round = rounds[i % rounds.length];
      if (round === undefined) return;
      if (i === 1) yield* this.#inEachGroup();
      if (i === this.#hiddenShardsAt(toured)) yield* this.#atEachNode();
      yield { round, place: this.#placeFor(round), isTour: i < toured };
    }
  }

  #placeFor(round: Round): Place {
    const { whole, withElections } = this.places;
    const hasTargets = round.steps.some(({ fault, tier }) => tier !== undefined || fault.includes(':'));
    if (hasTargets || EVERYWHERE.has(round.sequence)) return whole;
    const roomy = withElections.filter(({ scope }) => scope === undefined || scope.nodes.length > 2);
    const choices = isRace(round) && roomy.length > 0 ? roomy : withElections;
    return choices[this.#placed++ % choices.length] ?? whole;
  }

  *#inEachGroup(): Generator<Turn> {
    const { groups } = this.places;
    const isOneWhole = groups.length === 1 && groups[0]?.scope?.nodes.length === this.recording.plan.nodes;
    if (isOneWhole) return;
    const allowedMs = this.#allowed(GROUPS_MS);
    for (const round of this.recording.plan.shardRounds ?? []) {
      if (this.length.shardsMs > allowedMs) return;
      for (const place of isInside(round) ? this.places.replicatedGroups : groups) {
        if (this.length.shardsMs > 2 * allowedMs) return;
        yield { round, place, isTour: true };
      }
    }
  }

  /** The position in the list at which shards that nobody reports get their rounds, if there may be such shards. */
  #hiddenShardsAt(toured: number): number | undefined {
    const { plan } = this.recording;
    const { groups, whole } = this.places;
    if (groups.length > 0 || plan.deployed?.database !== undefined) return undefined;
    return Math.max(1, toured) + (whole.leaders.hasSeen ? ROUNDS_BEFORE.oneLeader : ROUNDS_BEFORE.otherwise);
  }

  /** Treats each node in turn as the leader of a shard. */
  *#atEachNode(): Generator<Turn> {
    const { plan, run } = this.recording;
    const all = run.cluster.nodes.map(({ name }) => name);
    const places = this.places.withElections.flatMap((place) => {
      const nodes = place.scope?.nodes ?? all;
      return nodes.length < LEAST_NODES_FOR_SHARDS ? [] : nodes.map((node) => ({ ...place, node }));
    });
    const rounds = (plan.shardRounds ?? []).map((round) => (isInside(round) ? withStandIn(round) : round));
    // A stand-in rarely picks the right two nodes, so it gets the time that is left.
    const standIns = rounds.filter(({ steps }) => steps[0]?.fault === STAND_IN);
    for (const round of [...rounds, ...standIns, ...standIns]) {
      for (const place of places) {
        if (this.length.shardsMs > this.#allowed(SHARDS_MS)) return;
        yield { round, place };
      }
    }
  }

  #allowed(mostMs: number): number {
    const { plan } = this.recording;
    return isOpenEnded(plan) ? mostMs : Math.min(mostMs, SHARE_OF_TIME * plan.timeMs);
  }
}

function isInside({ steps }: Round): boolean {
  return steps.some((step) => step.with?.['inside'] === true);
}

function withStandIn(round: Round): Round {
  return { ...round, steps: round.steps.map((step) => ({ ...step, fault: STAND_IN, with: { drop: 'stall' } })) };
}
