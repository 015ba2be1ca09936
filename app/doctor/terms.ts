import { claimsToLead, hasOneLeaderPerTerm } from '../../src/plugin/leaders.js';
import { leaderLimitMs } from '../../src/plugin/limits.js';
import type { Run } from '../../src/plugin/system.js';
import { waitUntil } from '../../src/time/wait.js';
import { heeding } from '../../src/time/within.js';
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
  for (const { node, term } of claims) {
    const other = claims.find((claim) => claim.term === term && claim.node !== node);
    if (other !== undefined) {
      return failure(
        'leader',
        `the system declares oneLeaderPerTerm, but ${node} and ${other.node} both lead term ${term} without any fault`,
        'If they lead different shards, make status report on only one. Otherwise check that they form one cluster.',
      );
    }
  }
  return undefined;
}

async function claimsOf(run: Run, signal: AbortSignal) {
  const { system, cluster, clock } = run;
  const claims = cluster.nodes.map(async (node) => {
    const inTime = clock.within(leaderLimitMs(system), signal);
    const status = await heeding(inTime, Promise.resolve(system.status?.(node, run, inTime))).catch(() => undefined);
    return status?.term && claimsToLead(node.name, status) ? [{ node: node.name, term: status.term }] : [];
  });
  return (await Promise.all(claims)).flat();
}
