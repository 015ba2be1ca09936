import { isReplicated, tierOf, type Tier } from '../../../../src/control/tiers.js';
import type { Op } from '../../../../src/history/op.js';
import type { Scope } from '../../../../src/history/scope.js';
import { within } from '../../../../src/plugin/scoped-run.js';
import type { Recording } from '../recording.js';
import { LeaderWatch } from './leader-watch.js';

/** Where a round plays. Without a scope, that is the whole system. */
export interface Place {
  readonly scope?: Scope;
  /** Follows the leader of this place. */
  readonly leaders: LeaderWatch;
  /** The node that stands in for the leader, because it may lead a shard that nobody reports. */
  readonly node?: string;
}

export function scopeOfTier({ name, nodes }: Tier): Scope {
  return { sort: 'tier', name, nodes };
}

/** The parts of a system in which rounds take turns: its groups, or else its tiers. */
export class Places {
  readonly whole: Place;
  /** By the name and the members of the group. */
  readonly #groups = new Map<string, Place>();

  constructor(private readonly recording: Pick<Recording, 'run' | 'groups'>) {
    this.whole = { leaders: new LeaderWatch(recording.run) };
  }

  observe(op: Op): void {
    this.whole.leaders.observe(op);
    for (const { leaders } of this.#groups.values()) leaders.observe(op);
  }

  /** The groups that the nodes have reported so far. */
  get groups(): readonly Place[] {
    return Object.entries(this.recording.groups).map(([name, nodes]) => this.#group({ sort: 'group', name, nodes }));
  }

  /** The groups in which another node can take over. */
  get replicatedGroups(): readonly Place[] {
    return this.groups.filter(({ scope }) => scope !== undefined && scope.nodes.length > 1);
  }

  /** The places that have an election, or may have one. There is always at least one. */
  get withElections(): readonly Place[] {
    const { replicatedGroups, whole } = this;
    if (replicatedGroups.length > 0) return replicatedGroups;
    const { tiers = [] } = this.recording.run;
    const led = tierOf(whole.leaders.latest ?? '', tiers);
    const candidates = led === undefined ? tiers.filter(isReplicated) : [led];
    return candidates.length === 0 ? [whole] : candidates.map((tier) => ({ ...whole, scope: scopeOfTier(tier) }));
  }

  #group(scope: Scope): Place {
    const key = JSON.stringify(scope);
    const place = this.#groups.get(key) ?? { scope, leaders: new LeaderWatch(within(this.recording.run, scope)) };
    this.#groups.set(key, place);
    return place;
  }
}
