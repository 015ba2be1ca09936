/** Who cuts the power of a run: the system itself, its cluster, or faultline's layer under each data folder. */
import type { ClusterProvider } from '../../../src/control/provider.js';
import type { HostReport } from '../../../src/control/host-report.js';
import { namesOwedDamage } from '../../../src/history/owed-damage.js';
import { needsOf, type Nemesis } from '../../../src/plugin/nemesis.js';
import type { System } from '../../../src/plugin/system.js';
import { clusters, nemeses } from '../../registry/built-ins.js';
import { listedKinds } from '../../store/fault-names.js';
import type { Plan } from '../../store/schema.js';
import { nemesisOfFault } from './names.js';
import type { Reason } from './obstacles.js';

export const MID_UPDATE = 'power/mid-update';
export const UNSYNCED_RENAME = 'power/unsynced-rename';
export const SECTOR_TAIL = 'power/sector-tail';

/** The kinds of fault that must watch a program's calls, which only the layer under its data folder can. */
export const LAYER_KINDS: readonly string[] = [MID_UPDATE, UNSYNCED_RENAME, SECTOR_TAIL];

export const ZERO_TAIL = 'power/zero-tail';

export const cutsPower = (nemesis: Nemesis | undefined): boolean => nemesis?.needs.includes('power-loss') === true;

/** Whether the system discards its unsynced writes itself. */
export function losesPowerItself(system: System): boolean {
  return system.powerLoss !== undefined || system.capabilities?.includes('power-loss') === true;
}

/** Whether the cluster cuts the power with the layer, if at all. A simulation or a plug-in has its own means. */
export function hasLayer(provider: ClusterProvider | undefined): boolean {
  return provider?.powerLayer === true;
}

export function usesLayer(system: System, provider: ClusterProvider | undefined): boolean {
  return hasLayer(provider) && !losesPowerItself(system);
}

interface Nodes {
  readonly run: { readonly cluster: string; readonly links?: Plan['links'] | undefined };
  readonly host: HostReport | undefined;
}

/** Explains why these nodes cannot be stopped at their file operations, if they cannot. */
export function obstacleToPoints({ run, host }: Nodes): Reason | undefined {
  if (!hasLayer(clusters[run.cluster])) return { why: `the ${run.cluster} cluster cannot watch a program's files` };
  if (run.links === 'relays') return { why: 'the nodes have no mounts of their own', remedy: 'Use --links packets.' };
  if (host === undefined) return undefined;
  const support = host.capabilities.get('power-loss') ?? { ok: false, why: 'the files of the nodes cannot be watched' };
  return support.ok ? undefined : support;
}

/** Whether a run that could get the layer must not. */
export function skipsLayer({ nemeses: names, paces }: Plan, system: System, provider: ClusterProvider): boolean {
  if (!hasLayer(provider)) return false;
  return losesPowerItself(system) || !names.some((name) => needsLayer(nemeses[name], listedKinds(paces?.[name])));
}

/** If only single kinds of a nemesis cut the power, it gets the layer only if one of them is named. */
function needsLayer(nemesis: Nemesis | undefined, namedKinds: readonly string[] = []): boolean {
  return cutsPower(nemesis) || namedKinds.some((kind) => nemesis?.kindNeeds?.[kind]?.includes('power-loss'));
}

/** Whether the words of `--nemesis` or the system rule the layer out, so that the host need not try it. */
export function keepsPower(words: readonly string[] | undefined, system: System): boolean {
  const named = (words ?? []).flatMap((word) => nemeses[nemesisOfFault(word)] ?? []);
  const isList = words !== undefined && !words.includes('all');
  const isLeftOut =
    isList && !needsOf(named).includes('power-loss') && !namesOwedDamage(words) && !words.includes('disk');
  return losesPowerItself(system) || isLeftOut;
}
