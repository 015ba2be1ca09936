import { currentStatuses, groupsIn } from '../../src/plugin/groups.js';
import { leadersIn } from '../../src/plugin/leaders.js';
import { MAX_GROUPS, viewsByGroup } from '../../src/plugin/statuses.js';
import type { Run } from '../../src/plugin/system.js';
import { andList, plural, showCount } from '../../src/text.js';
import { waitUntil } from '../../src/time/wait.js';
import { defined } from '../../runner/shared/defined.js';
import { failure, ok, type DoctorFinding, type FoundGroup } from './finding.js';

const MAX_SHOWN_GROUPS = 8;
const REMEDY = "In each group, make status return role: 'leader' at the leader, or its node's name in leader.";

/** Checks that one of its members leads each group. */
export async function checkGroups(run: Run, timeoutMs: number, signal: AbortSignal): Promise<DoctorFinding> {
  let problem = '';
  const find = async (): Promise<DoctorFinding | undefined> => {
    const { groups, total } = await currentGroups(run, signal);
    problem = problemWith(groups) ?? '';
    return problem === '' ? { ...ok('leader', describe(groups, total)), groups } : undefined;
  };
  const wait = { clock: run.clock, timeoutMs, intervalMs: 100, signal };
  const finding = await waitUntil('a leader of each group', find, wait).catch(() => signal.throwIfAborted());
  return finding ?? failure('leader', problem, REMEDY);
}

/** Returns the groups that a run follows, and the number of all. */
async function currentGroups(run: Run, signal: AbortSignal) {
  const statuses = await currentStatuses(run, signal);
  const views = viewsByGroup(statuses);
  const groups = groupsIn(statuses).map(({ name, nodes }): FoundGroup => {
    const members = views.get(name);
    const [leader] = members === undefined ? [] : leadersIn(members);
    return { name, nodes, ...defined({ leader, term: members?.get(leader ?? '')?.term }) };
  });
  return { groups, total: views.size };
}

function problemWith(groups: readonly FoundGroup[]): string | undefined {
  if (groups.length === 0) return 'status no longer reports any group';
  const unled = groups.filter(({ leader }) => leader === undefined).map(({ name }) => name);
  if (unled.length > 0) {
    const noun = unled.length === 1 ? 'group' : 'groups';
    return `status shows no leader of the ${noun} ${andList(unled, MAX_SHOWN_GROUPS)}`;
  }
  const astray = groups.find(({ leader = '', nodes }) => !nodes.includes(leader));
  if (astray === undefined) return undefined;
  const { name, leader, nodes } = astray;
  return `the reported leader ${leader} of group ${name} is none of its members, which are ${andList(nodes)}`;
}

/** "n1 leads a (n1, n2, n3); n4 leads b (n3, n4, n5)" */
function describe(groups: readonly FoundGroup[], total: number): string {
  const shown = groups.slice(0, MAX_SHOWN_GROUPS);
  const clauses = shown.map(({ name, leader, nodes }) => `${leader} leads ${name} (${nodes.join(', ')})`);
  if (total > shown.length) clauses.push(`and ${plural(total - shown.length, 'more group')}`);
  if (total > MAX_GROUPS) clauses.push(`a run follows only the first ${MAX_GROUPS} of these ${showCount(total)}`);
  return clauses.join('; ');
}

/** Returns what the checks have found out about groups, for the summary. Empty if there is nothing to say. */
export function groupsRemark(findings: readonly DoctorFinding[]): string {
  const { groups, rivals, detail = '' } = findings.find(({ check }) => check === 'leader') ?? {};
  if (groups !== undefined) return `${detail}.`;
  if (rivals === undefined) return '';
  return `${andList(rivals)} lead at the same time. If they lead different shards or tiers, make status return groups.`;
}
