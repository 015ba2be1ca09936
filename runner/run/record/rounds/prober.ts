import { minoritySize } from '../../../../src/control/grudges.js';
import { tiersBeside } from '../../../../src/control/tiers.js';
import { knownGroups } from '../../../../src/plugin/known-groups.js';
import { familiesOf } from '../../../store/families.js';
import type { Round } from '../../../store/rounds.js';
import { awaitsFailover } from '../../../store/timing.js';
import type { Recording } from '../recording.js';
import type { Places } from './places.js';
import type { Recovery } from './recovery.js';
import type { PlacedRound, RoundQueue } from './round-queue.js';
import type { RoundRecord } from './round-record.js';
import type { RoundContext } from './round.js';

const CUT_MINORITY = 'partition/majority-minority';
/** A probe misses the leader if there is none at that moment. */
const LEADER_PROBES = 3;

/** Yields the rounds of the probe, and receives each after it has been played. */
type ProbeRounds = AsyncGenerator<PlacedRound, undefined, RoundRecord>;

/** Finds out how long a failover takes. Each of its rounds depends on what the earlier ones have shown. */
export class Prober {
  #rounds: ProbeRounds | undefined;
  #next: PlacedRound | undefined;
  /** The cuts that are expected after the next one. */
  #laterCuts = 0;

  constructor(
    private readonly context: RoundContext & { readonly recording: Recording },
    private readonly places: Places,
    private readonly recovery: Pick<Recovery, 'allServeSince'>,
  ) {}

  /** Looks for a leader. Call it before the first round. */
  async start(): Promise<void> {
    const round = familiesOf(this.context.recording.plan).find(({ where }) => where === 'leader')?.rounds[0];
    if (round === undefined) return;
    this.#rounds = this.#probe(round);
    this.#next = (await this.#rounds.next()).value;
  }

  /** The rounds that take the leader away, or those that take each minority away. */
  queueFor(where: 'leader' | 'each-minority'): RoundQueue {
    const whereOf = ({ probe }: PlacedRound) => (probe?.nodes === undefined ? 'leader' : 'each-minority');
    return {
      owed: () => {
        const next = this.#next;
        if (next === undefined || whereOf(next) !== where) return [];
        return Array.from({ length: where === 'leader' ? 1 : 1 + this.#laterCuts }, () => next);
      },
      further: () => undefined,
      played: async (_placed, { record }) => {
        this.#next = (await this.#rounds?.next(record))?.value;
      },
    };
  }

  async *#probe(round: Round): ProbeRounds {
    const { timer, recording } = this.context;
    if (recording.run.system.failover === false) {
      // There is nothing to measure, so this is an ordinary fault.
      yield { round, place: this.places.whole };
      return;
    }
    const candidates = this.#candidates;
    yield* this.#tryAll(candidates, round, () => this.#isLed());
    const place = this.places.replicatedGroups.find(({ leaders }) => leaders.hasSeen) ?? this.places.whole;
    for (let i = 0; place.leaders.hasSeen && i < LEADER_PROBES; i++) {
      const record = yield { round, place, probe: timer.leaderPatience };
      const isKnown = await timer.until(() => record.learnLate(), timer.recoveryMs);
      const leader = record.elections[0]?.from;
      if (leader === undefined) continue;
      if (isKnown || !awaitsFailover(recording.plan)) return;
      // Without an election, the other rounds stay short. The followers may still react to a long cut.
      const sets = place.scope === undefined ? candidates : [place.scope.nodes];
      const followers = sets.map((nodes) => nodes.filter((node) => node !== leader));
      return yield* this.#tryAll(followers, round);
    }
  }

  /** The sets of nodes that may have a leader among them. */
  get #candidates(): readonly (readonly string[])[] {
    const { run } = this.context.recording;
    const groups = knownGroups(run);
    const isReplica = (node: string): boolean =>
      groups.length === 0 || groups.some(({ nodes }) => nodes.length > 1 && nodes.includes(node));
    if (run.tiers === undefined) return [run.cluster.nodes.map(({ name }) => name).filter(isReplica)];
    const ungrouped = tiersBeside(groups, run.tiers);
    const grouped = groups.length === 0 ? [] : run.tiers.map(({ nodes }) => nodes.filter(isReplica));
    return [...ungrouped.map(({ nodes }) => nodes), ...grouped];
  }

  async #isLed(): Promise<boolean> {
    const { signal } = this.context.timer;
    const { leaders } = this.places.whole;
    for (const group of this.places.replicatedGroups) {
      if ((await group.leaders.current(signal)) !== undefined) return true;
    }
    if (!leaders.hasSeen && (await leaders.current(signal)) !== undefined) await leaders.detectShards(signal);
    return leaders.hasSeen;
  }

  /** Takes each of the nodes away once, a minority at a time, and watches the clients' writes. */
  async *#tryAll(sets: readonly (readonly string[])[], round: Round, isLed?: () => Promise<boolean>): ProbeRounds {
    const { timer, recording } = this.context;
    const { clock } = recording.run;
    const cuts = this.#minorities(sets, round);
    const { quietMs, mostMs, isShortened } = timer.groupPatience(cuts.length);
    let outageMs = mostMs;
    for (let nodes = cuts.shift(); nodes !== undefined && (await isLed?.()) !== true; nodes = cuts.shift()) {
      const isSeveral = nodes.length > 1;
      const fault = isSeveral ? { fault: CUT_MINORITY } : {};
      // The clients of an old primary must keep writing, so none waits.
      const steps = round.steps.map(({ load: _load, ...step }) => ({ ...step, ...fault }));
      const probe = { nodes, quietMs, mostMs: isSeveral ? quietMs : outageMs };
      this.#laterCuts = cuts.length;
      const { reactions } = yield { round: { ...round, steps }, place: this.places.whole, probe };
      // Shortened cuts cannot earn a verdict. They only measure an election for the other rounds.
      if (isShortened && timer.hasMeasured) return;
      const hasStopped = reactions[0]?.writes === 'stopped';
      // A minority may contain a primary together with its only replica.
      const sharesSet = sets.some((set) => nodes.filter((node) => set.includes(node)).length > 1);
      if (hasStopped && sharesSet) cuts.unshift(...nodes.map((node) => [node]));
      // If the longest wait has not ended one outage, it will not end the next.
      if (hasStopped && !isSeveral) outageMs = quietMs;
      // The nodes that come back must be ready to take over.
      const healedNs = clock.now();
      await clock.sleep(quietMs / 10, timer.signal);
      await timer.until(() => this.recovery.allServeSince(healedNs), quietMs);
    }
  }

  /** Divides each set of nodes into minorities. One cut takes a minority of each set. */
  #minorities(sets: readonly (readonly string[])[], { steps }: Round): (readonly string[])[] {
    const { cluster, system, paces, tiers } = this.context.recording.run;
    const isAllowed = paces?.['partition'] === undefined && system.unbearable?.[CUT_MINORITY] === undefined;
    const cutsSeveral = isAllowed && steps[0]?.fault.startsWith('partition/') === true && cluster.nodes.length >= 5;
    if (!cutsSeveral) return divided(sets.flat(), 1);
    if (tiers === undefined) return divided(sets.flat(), minoritySize(cluster.nodes.length));
    const large = sets.filter(({ length }) => length > 2).map((nodes) => divided(nodes, minoritySize(nodes.length)));
    const length = Math.max(0, ...large.map((minorities) => minorities.length));
    const joined = Array.from({ length }, (_, i) => large.flatMap((minorities) => minorities[i] ?? []));
    // Two nodes have no minority.
    return [...joined, ...sets.filter((nodes) => nodes.length <= 2).flatMap((nodes) => divided(nodes, 1))];
  }
}

/** Divides nodes into parts of at most this size. Neighbors often have the same role or shard, so they stay apart. */
function divided(nodes: readonly string[], size: number): (readonly string[])[] {
  const length = Math.ceil(nodes.length / size);
  return Array.from({ length }, (_, i) => nodes.filter((_node, n) => n % length === i));
}
