import type { HostReport } from '../../src/control/host-report.js';
import { FaultTable, type FaultedTarget } from '../../runner/run/plan/fault-table.js';
import { LEAST_STEERED_NODES } from '../../runner/run/plan/obstacles.js';
import { defaultRaces } from '../../runner/run/plan/races.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { notChecked, ok, type DoctorFinding } from './finding.js';

/** Whether a default run would steer elections. Undefined for a system that has none. `findings` tell about terms. */
export function racesFinding(
  target: FaultedTarget,
  plan: Pick<StoredPlan, 'nodes' | 'promise' | 'deployed' | 'tiers'>,
  host: HostReport,
  findings: readonly DoctorFinding[],
): DoctorFinding | undefined {
  if (plan.nodes === 1) return undefined;
  const table = new FaultTable(target, { ...plan, cluster: host.provider }, host);
  const { addsRaces, racesNote } = defaultRaces(table);
  if (racesNote !== undefined) return notChecked('races', `Elections will not be steered: ${racesNote}`);
  if (!addsRaces) return undefined;
  const leaders = findings.filter(({ check, status }) => check === 'leader' && status === 'ok');
  if (leaders.length === 0)
    return notChecked('races', 'Elections cannot be steered until a node reports that it leads.');
  if (leaders.some(({ rivals }) => rivals !== undefined))
    return notChecked('races', 'Elections will not be steered while several nodes lead and status returns no groups.');
  const groups = leaders.flatMap((finding) => finding.groups ?? []);
  if (groups.length === 0) return steerable('Elections can be steered', leaders);
  const large = groups.filter(({ nodes }) => nodes.length >= LEAST_STEERED_NODES);
  if (large.length === 0) return notChecked('races', 'Elections will not be steered: no group has three members.');
  const where = large.length === groups.length ? 'each group' : 'each group of three or more members';
  return steerable(`Elections can be steered within ${where}`, large);
}

function steerable(clause: string, leaders: readonly Pick<DoctorFinding, 'term'>[]): DoctorFinding {
  return leaders.some(({ term }) => term !== undefined)
    ? ok('races', `${clause}.`)
    : ok('races', `${clause}, but some sequences need a term, which status does not return.`);
}
