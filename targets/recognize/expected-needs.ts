import type { Capability } from '../../src/control/capability.js';
import type { Instance } from '../../src/control/deployment.js';
import { namesFileError } from '../../src/history/file-errors.js';
import type { TestOptions } from '../../src/options/test-options.js';
import type { KnownDatabase } from '../../src/plugin/known-database.js';
import { leastNodes, needsOf, type Nemesis } from '../../src/plugin/nemesis.js';
import { nemeses } from '../../runner/registry/built-ins.js';
import { wantsCrashPoints, wantsErrorPoints, type PointOptions } from '../../runner/run/plan/crash-points.js';
import { wantsWatchedReads } from '../../runner/run/plan/watched-reads.js';
import { FULL_DISK } from '../../runner/store/deployed.js';

export type FaultOptions = PointOptions & Partial<Pick<TestOptions, 'option' | 'client'>>;
export type UsualDatabase = Pick<KnownDatabase, 'usuallySurvivesPower' | 'usuallyDurable'>;

/** These put the nodes' data on another file system. The means for all other faults are idle until they are used. */
export const DISK_NEEDS: readonly Capability[] = ['power-loss', 'full-disk'];

/** The schedules whose first run has every nemesis that the system can bear. */
const COMPLETE_SCHEDULES = ['portfolio', 'mixed', 'complete', 'independent'];

/** Everything that the faults of `--nemesis` may need on this many nodes, whatever the database. */
export function possibleNeeds(options: FaultOptions, nodeCount: number): readonly Capability[] {
  const { nemesis: words = ['all'] } = options;
  const names = words.map((word) => word.split('/')[0]);
  const isChosen = ({ name }: Nemesis): boolean => names.includes('all') || names.includes(name);
  const chosen = Object.values(nemeses).filter((nemesis) => isChosen(nemesis) && leastNodes(nemesis) <= nodeCount);
  const watchesFiles = wantsWatchedReads(options) || wantsErrorPoints(options) || namesFileError(words);
  const forFiles = watchesFiles ? (['power-loss'] as const) : [];
  return [...new Set([...needsOf(chosen), ...forFiles])].filter(
    (need) => need !== 'full-disk' || words.includes(FULL_DISK),
  );
}

/** Predicts the needs of a run that cannot be planned yet, because the settings of its database are unknown. */
export function expectedNeeds(
  options: FaultOptions,
  nodes: readonly Instance[],
  database: UsualDatabase | undefined,
  commands: readonly string[] = [],
): readonly Capability[] {
  const { nemesis = ['all'], schedule = ['portfolio'], option = {} } = options;
  const possible = possibleNeeds(options, nodes.length);
  if (!nemesis.includes('all')) return possible;
  const hasEveryNemesis = schedule.some((name) => COMPLETE_SCHEDULES.includes(name));
  const cutsPower = hasEveryNemesis && database?.usuallySurvivesPower?.(nodes, option) === true;
  const isDurable = database !== undefined && database.usuallyDurable?.(commands) !== false;
  const hasPoints = isDurable && wantsCrashPoints(options);
  return possible.filter((need) => need !== 'power-loss' || cutsPower || hasPoints);
}

/** Whether nodes that were prepared for some needs are as good for a run as new ones. */
export function isPreparedFor(needs: readonly Capability[], prepared: readonly Capability[]): boolean {
  const hasSameDisks = DISK_NEEDS.every((need) => needs.includes(need) === prepared.includes(need));
  return hasSameDisks && needs.every((need) => prepared.includes(need));
}
