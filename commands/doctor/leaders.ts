import { groupsOf } from '../../src/plugin/groups.js';
import type { Run, System } from '../../src/plugin/system.js';
import { whoLeads } from '../../src/plugin/who-leads.js';
import { andList } from '../../src/text.js';
import { waitUntil } from '../../src/time/wait.js';
import { defined } from '../../runner/shared/defined.js';
import { failure, ok, type DoctorFinding } from './finding.js';
import { checkGroups } from './groups.js';
import { termFailure } from './terms.js';

/** Time to wait for a leader. If operations succeed, at most one election is needed. */
const ELECTION_MS = 5000;
/** After the first elections, a loser may claim to lead for a moment. */
const SETTLE_MS = 1000;

/** Whether the leader check applies. */
export function hasLeader(system: System, nodeCount: number): boolean {
  return nodeCount > 1 && system.primaries !== undefined;
}

/** Checks that the adapter reports the leader, or that of each group, so that faults can target it. */
export async function checkLeader(run: Run, signal: AbortSignal): Promise<DoctorFinding> {
  const hasGroups = (await groupsOf(run, signal)).length > 0;
  const finding = hasGroups ? await checkGroups(run, ELECTION_MS, signal) : await checkOnlyLeader(run, signal);
  if (finding.status !== 'ok') return finding;
  return (await termFailure(run, signal)) ?? finding;
}

async function checkOnlyLeader(run: Run, signal: AbortSignal): Promise<DoctorFinding> {
  let why = '';
  const find = async (): Promise<string | undefined> => {
    const answer = await whoLeads(run, signal);
    why = answer.why ?? '';
    return answer.leader ?? undefined;
  };
  const wait = { clock: run.clock, timeoutMs: ELECTION_MS, intervalMs: 100, signal };
  const leader = await waitUntil('a leader', find, wait).catch(() => signal.throwIfAborted());
  const node = run.cluster.nodes.find(({ name }) => name === leader);
  if (node === undefined) {
    const remedy =
      'Fix status or primaries in the adapter, or remove them. Until then, faults aimed at the leader hit an ' +
      'arbitrary node.';
    return failure('leader', why, remedy);
  }
  const status = await run.system.status?.(node, run, run.clock.within(ELECTION_MS, signal)).catch(() => undefined);
  const rivals = await lastingRivals(run, signal);
  if (rivals.length > 0) return { ...ok('leader', `the system reports ${andList(rivals)} as leaders`), rivals };
  return { ...ok('leader', `the system reports ${node.name} as the leader`), ...defined({ term: status?.term }) };
}

/** Returns the nodes that keep leading at the same time, if there are several. */
async function lastingRivals(run: Run, signal: AbortSignal): Promise<readonly string[]> {
  if ((await rivalsNow(run, signal)).length === 0) return [];
  await run.clock.sleep(SETTLE_MS, signal);
  return rivalsNow(run, signal);
}

async function rivalsNow(run: Run, signal: AbortSignal): Promise<readonly string[]> {
  const { leader, others = [] } = await whoLeads(run, signal);
  if (others.length === 0) return [];
  return run.cluster.nodes.map(({ name }) => name).filter((name) => name === leader || others.includes(name));
}
