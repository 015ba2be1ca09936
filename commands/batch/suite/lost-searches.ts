import type { Suite } from '../../../src/options/suite-schema.js';
import { andList, showCount } from '../../../runner/shared/text.js';
import { isSearch } from '../batch-item.js';
import type { Draft } from './draft.js';

/** Warns if the command line moves searches out of the simulation, where each of their many runs starts real nodes. */
export function lostSearchWarning(drafts: readonly Draft[], { defaults }: Suite): string | undefined {
  const wasSearch = ({ entry, options }: Draft): boolean =>
    isSearch({ ...options, cluster: entry.cluster ?? defaults?.cluster });
  const lost = drafts.filter((draft) => draft.overridden.includes('cluster') && wasSearch(draft));
  const moved = lost.filter(({ options }) => !isSearch(options));
  const [first] = moved;
  if (first === undefined) return undefined;
  const { cluster } = first.options;
  const names = [...new Set(moved.map(({ entry }) => `"${entry.name}"`))];
  const runs = moved.reduce((sum, { seeds, options }) => sum + seeds.length * (options.runs ?? 1), 0);
  return (
    `Warning: ${first.whence('cluster')} turns the simulations of ${andList(names)} into ${showCount(runs)} runs ` +
    `on real nodes. To move only the other entries, write "cluster: ${cluster}" under defaults in the suite instead.`
  );
}
