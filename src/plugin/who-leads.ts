import { messageOf } from '../errors.js';
import { leaderLimitMs } from './limits.js';
import type { Run } from './run-context.js';

/** How long a system may take then to tell what it has heard: a paused node never answers, and the others may know. */
const TELL_MS = 100;

/** The node that leads now, or why there is none that is known. */
export type LeaderFound =
  | { readonly leader: string; readonly why?: never }
  | { readonly leader: null; readonly why: string };

/** The node that leads now, by the newest term. */
export async function whoLeads(run: Run, signal: AbortSignal): Promise<LeaderFound> {
  const answer = await askPrimaries(run, signal);
  if (typeof answer === 'string') return { leader: null, why: answer };
  const leader = answer.find((name) => run.cluster.nodes.some((node) => node.name === name));
  if (leader !== undefined) return { leader };
  const why = answer.length === 0 ? 'no node leads now' : `${answer.join(', ')} leads, which is no node of the run`;
  return { leader: null, why };
}

/** Who leads, newest first, or why nobody knows. */
async function askPrimaries(run: Run, signal: AbortSignal): Promise<readonly string[] | string> {
  const ask = run.system.primaries?.bind(run.system);
  if (ask === undefined) return `${run.system.name} does not say who leads (its status or primaries would)`;
  const askMs = leaderLimitMs(run.system);
  const bounded = run.clock.within(askMs, signal);
  const late = `${run.system.name} did not say within ${askMs} ms who leads (statusMs in the system allows more)`;
  const silence = new Promise<string>((resolve) => {
    bounded.addEventListener('abort', () => void run.clock.sleep(TELL_MS).then(() => resolve(late)), { once: true });
  });
  try {
    return await Promise.race([ask(run, bounded), silence]);
  } catch (error) {
    return bounded.aborted && !signal.aborted ? late : `asking who leads failed (${messageOf(error)})`;
  }
}
