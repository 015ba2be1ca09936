import type { Node } from '../../../../src/control/cluster.js';
import type { FilePoint, PointsNote } from '../../../../src/history/crash-points.js';
import type { Run } from '../../../../src/plugin/system.js';
import { failsAtPoints, type Round } from '../../../store/rounds.js';
import type { Plan } from '../../../store/schema.js';
import { CRASH_STAGES, ERROR_STAGES, PointTable } from './point-table.js';

/** The nodes that a round of crash points may crash. */
export function crashableNodes({ steps }: Round, { cluster }: Pick<Run, 'cluster'>): readonly Node[] {
  const tier = steps[0]?.tier;
  const inTier = cluster.nodes.filter((node) => tier === undefined || node.tier?.name === tier);
  return inTier.filter(({ disk }) => disk.cache?.setTrap !== undefined);
}

/** What the rounds of crash points remember from one to the next. */
export class PointTours {
  readonly #tables = new Map<Round, PointTable>();
  /** By tier. It stays the same, because the damage of one crash may show only after further ones. */
  readonly #followers = new Map<string | undefined, Node>();
  /** By tier, the points that an ordinary start has passed. */
  readonly #ofStarts = new Map<string | undefined, Map<string, FilePoint>>();

  constructor(
    private readonly recording: { readonly run: Pick<Run, 'cluster' | 'system'>; readonly plan: Pick<Plan, 'life'> },
  ) {}

  /** A round whose table is finished starts over, because the same point meets other data each time. */
  tableOf(round: Round): PointTable {
    const current = this.#tables.get(round);
    if (current?.role !== undefined) return current;
    const tier = round.steps[0]?.tier;
    const ofStarts = this.#ofStarts.get(tier) ?? new Map<string, FilePoint>();
    this.#ofStarts.set(tier, ofStarts);
    const fails = failsAtPoints(round);
    const ofEarlierLives = current === undefined && round.points === undefined ? this.recording.plan.life?.points : [];
    const inherited = ofEarlierLives?.filter((table) => table.tier === tier && (table.fails === true) === fails) ?? [];
    const table = new PointTable({
      roles: this.#rolesOf(round),
      ofStarts: fails ? new Map<string, FilePoint>() : ofStarts,
      stages: fails ? ERROR_STAGES : CRASH_STAGES,
      pinned: round.points,
      exceptFiles: this.recording.plan.life?.withoutFiles,
      done: inherited.flatMap(({ done }) => done),
      pass: current === undefined ? 0 : current.pass + 1,
    });
    this.#tables.set(round, table);
    return table;
  }

  victimOf(round: Round, role: PointsNote['at'], leader: string | undefined): Node | undefined {
    const nodes = crashableNodes(round, this.recording.run);
    if (role === 'leader') return nodes.find(({ name }) => name === leader) ?? nodes[0];
    const tier = round.steps[0]?.tier;
    const follower = this.#followers.get(tier) ?? nodes.findLast(({ name }) => name !== leader);
    if (follower !== undefined) this.#followers.set(tier, follower);
    return follower;
  }

  /** Most points are common to both roles, and the crash of a follower costs no election. */
  #rolesOf(round: Round): readonly PointsNote['at'][] {
    const at = round.steps[0]?.at;
    if (at === 'leader' || at === 'follower') return [at];
    if (crashableNodes(round, this.recording.run).length === 1) return ['leader'];
    // The clients would never notice the damage of a follower that cannot take over.
    return this.recording.run.system.failover === false ? ['leader', 'follower'] : ['follower', 'leader'];
  }
}
