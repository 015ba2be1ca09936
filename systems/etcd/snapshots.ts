/** Works out how far a follower can fall behind before it needs a snapshot. */
import type { Node } from '../../src/internal.js';
import { readableSettingsAt } from './settings.js';

/** What etcd keeps of its log by default, and how many entries it adds between two snapshots. */
const DEFAULT_KEPT = 5000;
const DEFAULT_INTERVAL = 100_000;
/** Since 3.6, etcd shortens its log at this interval, even if it writes no snapshot to the disk. */
const MEMORY_INTERVAL = 100;

/**
 * Returns the number of missed writes after which a follower needs a snapshot, whichever member leads. It is undefined
 * if the settings of a member cannot be read. `versions` has the order of the nodes.
 */
export async function compactsAfter(
  nodes: readonly Node[],
  versions: readonly string[],
  signal: AbortSignal,
): Promise<number | undefined> {
  const lengths = await Promise.all(nodes.map((node, i) => longestLog(node, versions[i] ?? '', signal)));
  return lengths.every((length) => length !== undefined) ? Math.max(...lengths) : undefined;
}

/** The log grows for one interval, and is then cut back to the entries that are kept for slow followers. */
async function longestLog(node: Node, version: string, signal: AbortSignal): Promise<number | undefined> {
  const settings = await readableSettingsAt(node, signal);
  if (settings === undefined) return undefined;
  const isSince = (first: string): boolean => version.localeCompare(first, 'en', { numeric: true }) >= 0;
  const count = async (name: string): Promise<number | undefined> => positive(await settings(name));
  // A version starts in spite of a variable or a key that it does not know.
  const stable = isSince('3.6') ? await count('snapshot-catchup-entries') : undefined;
  const hasExperimental = isSince('3.5.14') && !isSince('3.7');
  const experimental = hasExperimental ? await count('experimental-snapshot-catchup-entries') : undefined;
  const onDisk = (await count('snapshot-count')) ?? DEFAULT_INTERVAL;
  const interval = isSince('3.6') ? Math.min(onDisk, MEMORY_INTERVAL) : onDisk;
  return (experimental ?? stable ?? DEFAULT_KEPT) + interval;
}

/** etcd takes 0 to mean the default. */
function positive(text = ''): number | undefined {
  const value = Number(text);
  return Number.isInteger(value) && value > 0 ? value : undefined;
}
