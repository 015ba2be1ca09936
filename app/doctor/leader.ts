import { whoLeads } from '../../src/plugin/who-leads.js';
import type { Run } from '../../src/plugin/run-context.js';
import { waitUntil } from '../../src/time/wait.js';
import { failure, ok, type Finding } from './finding.js';

/** Where operations succeed, a leader is known at once, or after one election. */
const ELECTION_MS = 5000;

/** The system says who leads, so that faults at the leader can find it. */
export async function checkLeader(run: Run, signal: AbortSignal): Promise<Finding> {
  let why = '';
  const find = async (): Promise<string | undefined> => {
    const found = await whoLeads(run, signal);
    why = found.why ?? '';
    return found.leader ?? undefined;
  };
  const wait = { clock: run.clock, timeoutMs: ELECTION_MS, intervalMs: 100, signal };
  const leader = await waitUntil('a leader', find, wait).catch(() => signal.throwIfAborted());
  if (typeof leader === 'string') return ok('leader', `${leader} leads, as the system says`);
  const remedy = 'Without it faults at the leader hit any node: mend status or primaries, or leave them out.';
  return failure('leader', why, remedy);
}
