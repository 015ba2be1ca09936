import { claimsIn, currentStatuses, type LeadClaim } from '../../src/plugin/groups.js';
import { hasOneLeaderPerTerm } from '../../src/plugin/leaders.js';
import type { Run } from '../../src/plugin/system.js';
import { waitUntil } from '../../src/time/wait.js';
import { failure, type DoctorFinding } from './finding.js';

/** The leader is already known, so this only allows for another election. */
const PATIENCE_MS = 5000;

/** Returns a failure if the statuses of healthy nodes do not support the system's `oneLeaderPerTerm`. */
export async function termFailure(run: Run, signal: AbortSignal): Promise<DoctorFinding | undefined> {
  if (!hasOneLeaderPerTerm(run.system, run.systemOptions)) return undefined;
  const find = async () => {
    const current = await claimsOf(run, signal);
    return current.length === 0 ? undefined : current;
  };
  const wait = { clock: run.clock, timeoutMs: PATIENCE_MS, intervalMs: 100, signal };
  const claims = await waitUntil('a term', find, wait).catch(() => signal.throwIfAborted());
  if (claims === undefined) {
    return failure(
      'leader',
      'the system declares oneLeaderPerTerm, but no node reports that it leads a term',
      "Make the leader's status return its role and term, or remove oneLeaderPerTerm.",
    );
  }
  for (const claim of claims) {
    const other = claims.find(
      ({ node, group, term }) => group === claim.group && term === claim.term && node !== claim.node,
    );
    if (other !== undefined) return twoLeaders(claim, other.node);
  }
  return undefined;
}

function twoLeaders({ node, group, term }: LeadClaim, other: string): DoctorFinding {
  const both = `the system declares oneLeaderPerTerm, but ${node} and ${other} both lead term ${term}`;
  if (group !== undefined) {
    const remedy = 'Check that status asks the node that it is given, and that each group has a name of its own.';
    return failure('leader', `${both} of group ${group} without any fault`, remedy);
  }
  const remedy =
    'If they lead different shards, make status return groups. Otherwise check that they form one cluster.';
  return failure('leader', `${both} without any fault`, remedy);
}

/** The claims that have a term, in the order of the nodes. */
async function claimsOf(run: Run, signal: AbortSignal): Promise<readonly LeadClaim[]> {
  const statuses = await currentStatuses(run, signal);
  const claims = run.cluster.nodes.flatMap(({ name }) => claimsIn(name, statuses.get(name) ?? {}));
  return claims.filter(({ term = '' }) => term !== '');
}
