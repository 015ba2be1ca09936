import { messageOf } from '../errors.js';
import { leaderLimitMs, toRaiseLimit } from './limits.js';
import type { Run } from './system.js';
import { stretched } from '../time/timeout-factor.js';

/**
 * Extra time after the timeout for returning partial results. A paused node never responds, but the others may have.
 */
const GRACE_MS = 100;

/** The current leader, or the reason why none is known. */
export type LeaderFound =
  | { readonly leader: string; readonly others?: readonly string[]; readonly why?: never }
  | { readonly leader: null; readonly others?: never; readonly why: string };

/** Finds the current leader. If there are several, it is the one with the newest term, and `others` has the rest. */
export async function whoLeads(run: Run, signal: AbortSignal): Promise<LeaderFound> {
  const answer = await askPrimaries(run, signal);
  if (typeof answer === 'string') return { leader: null, why: answer };
  const [leader, ...others] = new Set(answer.filter((name) => run.cluster.nodes.some((node) => node.name === name)));
  if (leader !== undefined) return others.length === 0 ? { leader } : { leader, others };
  const why =
    answer.length === 0
      ? 'there is currently no leader'
      : `the reported leader ${answer.join(', ')} is not a node of this run`;
  return { leader: null, why };
}

/** Returns the leaders, newest first, or the reason why they are unknown. */
async function askPrimaries(run: Run, signal: AbortSignal): Promise<readonly string[] | string> {
  const ask = run.system.primaries?.bind(run.system);
  if (ask === undefined)
    return `${run.system.name} does not report its leader (add status or primaries to the adapter)`;
  const askMs = leaderLimitMs(run.system);
  const bounded = run.clock.within(askMs, signal);
  const remedy = toRaiseLimit(run.system, 'raise statusMs in the adapter');
  const late = `${run.system.name} did not report its leader within ${stretched(askMs)} ms (${remedy})`;
  const silence = new Promise<string>((resolve) => {
    bounded.addEventListener('abort', () => void run.clock.sleep(GRACE_MS).then(() => resolve(late)), { once: true });
  });
  try {
    return await Promise.race([ask(run, bounded), silence]);
  } catch (error) {
    return bounded.aborted && !signal.aborted ? late : `the leader lookup failed (${messageOf(error)})`;
  }
}
