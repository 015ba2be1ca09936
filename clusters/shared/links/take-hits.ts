import { NS_PER_MS, type Clock, type MessageHit } from '../../../src/internal.js';
import type { AgentHit, AgentHits } from '../helpers/agent-requests.js';

/** An exchange that takes longer says too little about the agent's clock, and is repeated a few times. */
const QUICK_NS = 2 * NS_PER_MS;
const MOST_EXCHANGES = 5;

/**
 * Takes the hits on the links to a node, and converts their times to the run's clock. The agent may be on another
 * machine, so the quickest exchange with it relates the two clocks.
 */
export async function takeHitsAt(
  to: string,
  agent: { readonly takeHits: () => Promise<AgentHits> },
  clock: Clock,
): Promise<readonly MessageHit[]> {
  const taken: AgentHit[] = [];
  let best = { tookNs: Infinity, offsetNs: 0 };
  for (let i = 0; i < MOST_EXCHANGES && best.tookNs > QUICK_NS; i++) {
    const askedNs = clock.now();
    const { nowMs, hits } = await agent.takeHits();
    const tookNs = clock.now() - askedNs;
    if (tookNs < best.tookNs) best = { tookNs, offsetNs: askedNs + tookNs / 2 - nowMs * NS_PER_MS };
    taken.push(...hits);
    if (taken.length === 0) break;
  }
  return taken.map(({ atMs, ...hit }) => ({ ...hit, to, timeNs: Math.round(atMs * NS_PER_MS + best.offsetNs) }));
}
