/** What the tiers and groups of a system got in a run, in words for the console and the pages. */
import type { FaultCounts, GroupReach, Reach } from '../../src/history/reach.js';
import { plural } from '../shared/text.js';

/** The faults that a run takes through every tier, if it has them. */
const BASIC_FAULTS = ['kill', 'pause', 'partition'];
/** The console counts more groups than this, and no longer lists them. */
const MAX_LISTED = 6;

/** A short phrase, and whether it names something that was not tested. */
export interface Tag {
  readonly text: string;
  readonly isGap: boolean;
}

/** "kill 2", "partition 1", and "no pause" for a basic fault that is among the `nemeses` of the run. */
export function faultTags(faults: FaultCounts, nemeses: readonly string[] = []): readonly Tag[] {
  const counts = Object.entries(faults).sort(([a], [b]) => a.localeCompare(b));
  if (counts.length === 0) return [{ text: 'no faults', isGap: true }];
  const missing = BASIC_FAULTS.filter((name) => nemeses.includes(name) && !Object.hasOwn(faults, name));
  return [
    ...counts.map(([nemesis, count]) => ({ text: `${nemesis} ${count}`, isGap: false })),
    ...missing.map((nemesis) => ({ text: `no ${nemesis}`, isGap: true })),
  ];
}

/** "faults: 5 in gateway, none in volume · 2 of 3 links cut". Undefined for a system of one tier. */
export function tiersLine({ tiers, pairs }: Reach): string | undefined {
  if (tiers.length === 0) return undefined;
  const counts = tiers.map(({ name, faults }) => `${totalOf(faults) || 'none'} in ${name}`);
  const cut = pairs.filter(({ cuts }) => cuts > 0).length;
  const links = pairs.length === 0 ? '' : ` · ${cut} of ${plural(pairs.length, 'link')} between them cut`;
  return `faults: ${counts.join(', ')}${links}`;
}

/** "failovers: 2 in rs0, none in rs1 · 2 of 2 got faults · 1 of 2 got data". Undefined for a system without groups. */
export function groupsLine({ groups }: Reach): string | undefined {
  if (groups.length === 0) return undefined;
  const share = (has: (group: GroupReach) => boolean): string => `${groups.filter(has).length} of ${groups.length}`;
  const failovers =
    groups.length > MAX_LISTED
      ? `${share((group) => group.failovers > 0)} failed over`
      : `failovers: ${groups.map(({ name, failovers }) => `${failovers || 'none'} in ${name}`).join(', ')}`;
  const gotFaults = ({ faults }: GroupReach): boolean => totalOf(faults) > 0;
  const received = [`${share(gotFaults)} got faults`, ...dataWords(groups)];
  // Only a fault forces a failover. Without one, "none" would contradict the planned changes of leader.
  const couldFailOver = groups.some((group) => gotFaults(group) || group.failovers > 0);
  return (couldFailOver ? [failovers, ...received] : received).join(' · ');
}

export function totalOf(faults: FaultCounts): number {
  return Object.values(faults).reduce((sum, count) => sum + count, 0);
}

/** A group whose status does not show whether it has data counts neither way. */
function dataWords(groups: readonly GroupReach[]): readonly string[] {
  const known = groups.filter(({ hasData }) => hasData !== undefined);
  if (known.length === 0) return [];
  const unknown = known.length < groups.length ? ` (unknown for ${groups.length - known.length} more)` : '';
  return [`${known.filter(({ hasData }) => hasData).length} of ${known.length} got data${unknown}`];
}
