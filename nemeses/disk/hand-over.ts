import { waitUntil, whoLeads, type Node, type Run } from '../../src/internal.js';

const HAND_OVER_MS = 4000;
const ASK_EVERY_MS = 300;

/** Makes a node the leader if the system has a command for that, because many systems read only the leader's files. */
export async function handOverTo(node: Node, run: Run, signal: AbortSignal): Promise<void> {
  const { system, clock } = run;
  if (system.transfer === undefined) return;
  const limit = clock.within(HAND_OVER_MS, signal);
  const leads = async (): Promise<boolean> => {
    const { leader } = await whoLeads(run, limit);
    if (leader === node.name) return true;
    if (leader !== null) await system.transfer?.(leader, node, run, limit).catch(() => undefined);
    return false;
  };
  const wait = { clock, timeoutMs: HAND_OVER_MS, intervalMs: ASK_EVERY_MS, signal: limit };
  // A system may rightly keep a damaged node from leading.
  await waitUntil(`the election of ${node.name}`, leads, wait).catch(() => undefined);
}
