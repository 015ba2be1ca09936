import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterProvider, Leftover } from '../../src/control/provider.js';
import { groupBy } from '../../src/history/group-by.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { plural } from '../../runner/shared/text.js';

/** How long a command waits for the search once its other work is done. */
const GRACE_MS = 250;

/** `6 containers, 3 volumes, 1 network`. */
export function countByKind(leftovers: readonly Leftover[]): string {
  return [...groupBy(leftovers, ({ kind }) => kind)]
    .map(([kind, { length: count }]) => (count > 1 && kind.endsWith('s') ? `${count} ${kind}es` : plural(count, kind)))
    .join(', ');
}

/**
 * Starts searching for leftovers of killed runs, and returns a function that reports them in one line. This is only a
 * hint, so a slow or failed search is ignored.
 */
export function lookForLeftovers(provider: ClusterProvider, context: CliContext): () => Promise<void> {
  const search = (async () => (await provider.leftovers?.()) ?? [])().catch(() => []);
  return async () => {
    const timer = new AbortController();
    const leftovers = await Promise.race([search, sleep(GRACE_MS, [], { signal: timer.signal })]);
    timer.abort();
    if (leftovers.length === 0) return;
    const runs = plural(new Set(leftovers.map(({ runId }) => runId)).size, 'killed run');
    notice(context, `${runs} left ${countByKind(leftovers)}: faultline clean --cluster ${provider.name}`);
  };
}
