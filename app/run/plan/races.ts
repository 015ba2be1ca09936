import type { HostReport } from '../../../src/control/host-report.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { System } from '../../../src/plugin/system.js';
import { nemeses } from '../../registry/built-ins.js';
import type { StoredPlan } from '../../store/schema.js';
import { obstacles } from './nemeses.js';
import { RACE } from './sequences.js';
import { withoutLeader } from './timing.js';

type Planned = Pick<StoredPlan, 'nodes' | 'nemeses' | 'promise' | 'deployed' | 'client'>;

/** Whether `--nemesis` names the nemesis that steers elections. `all` leaves it to the schedule. */
export function namesRaces(plan: Pick<StoredPlan, 'nemeses'>): boolean {
  return plan.nemeses.some((name) => nemeses[name]?.steers === true);
}

/** Why the elections of a run cannot be steered, and what would help. */
export function raceObstacle(plan: Planned, system: System, host: HostReport | undefined) {
  if (withoutLeader(system, plan.promise).failover === false) return { why: `${system.name} has no elections` };
  if (plan.nodes < 3) return { why: 'steering needs three nodes', remedy: 'Test five nodes to get all sequences.' };
  if (system.status === undefined) {
    const where = plan.deployed === undefined ? 'Add status to the adapter' : 'Export status from a client file';
    return { why: `${system.name} does not report the roles of its nodes`, remedy: `${where}, with role and term.` };
  }
  if (host === undefined) return undefined;
  const links = host.capabilities.get('links');
  const [obstacle] = obstacles({ needs: ['links'] }, host, system);
  if (obstacle !== undefined || links?.ok !== true) return obstacle;
  if (links.holds === true) return undefined;
  const remedy = 'Run the system on the local cluster or in Docker.';
  return links.holds ?? { why: `the links of the ${host.provider} cluster cannot hold messages back`, remedy };
}

/**
 * Decides whether the rounds of a run may steer elections. If they may not, `racesNote` says why. Throws a usage error
 * if the options ask for it in vain.
 */
export function planRaces(
  plan: Planned,
  { system, host }: { readonly system: System; readonly host: HostReport | undefined },
  { isAll, asked }: { readonly isAll: boolean; readonly asked: string | undefined },
): { readonly nemeses: string[]; readonly racesNote?: string } {
  const unchanged = { nemeses: plan.nemeses };
  if (nemeses[RACE]?.steers !== true) return unchanged;
  const obstacle = raceObstacle(plan, system, host);
  const option = namesRaces(plan) ? `--nemesis ${RACE}` : asked && `--schedule ${asked}`;
  if (obstacle !== undefined && option !== undefined)
    throw usageError(`${option}: ${obstacle.why}`, obstacle.remedy ?? 'Remove it from the options.');
  if (namesRaces(plan)) return unchanged;
  if (asked !== undefined) return { nemeses: [...plan.nemeses, RACE] };
  if (!isAll || withoutLeader(system, plan.promise).failover === false) return unchanged;
  const ifNamed = system.onlyIfNamed?.[RACE];
  // Removing the obstacle would not bring the races into the run.
  if (ifNamed !== undefined && obstacle !== undefined) return { ...unchanged, racesNote: `${ifNamed}.` };
  const { why, remedy = '' } = obstacle ?? { why: ifNamed, remedy: 'Add --schedule races to try them.' };
  if (why === undefined) return { nemeses: [...plan.nemeses, RACE] };
  return { ...unchanged, racesNote: `${why}. ${remedy}`.trim() };
}
