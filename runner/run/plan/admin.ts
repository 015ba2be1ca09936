/** Decides which administrative calls a run makes. `--nemesis` names them like faults, as `admin` or `admin/NAME`. */
import type { Deployment } from '../../../src/control/deployment.js';
import type { ClusterProvider } from '../../../src/control/provider.js';
import { ADMIN } from '../../../src/history/admin.js';
import { usageError } from '../../../src/options/option-spec.js';
import { adminCallsOf } from '../../../src/plugin/admin.js';
import type { System } from '../../../src/plugin/system.js';
import { hasBuiltInAdmin, namesAdmin } from '../../registry/built-ins.js';
import { ownershipOn } from '../../registry/cluster-facts.js';
import { lookUp } from '../../shared/suggest.js';
import type { Plan } from '../../store/schema.js';
import { meansAll } from './names.js';

/** Returns the calls of a run, if it makes any. Throws a usage error if `words` name one that it cannot make. */
export function chooseAdmin(
  words: readonly string[] | undefined,
  system: System,
  provider: ClusterProvider,
  deployment?: Deployment,
): Plan['admin'] {
  const offered = adminCallsOf(system);
  const all = Object.keys(offered);
  const isSimulated = provider.virtual !== undefined;
  if (words === undefined || meansAll(words)) {
    // Moving the user's data needs the user's word.
    const isSpared = isSimulated || ownershipOn(provider.name, deployment).data === 'users';
    return isSpared || all.length === 0 || !hasBuiltInAdmin() ? undefined : { calls: all };
  }
  const named = words.filter(namesAdmin);
  if (named.length === 0) return undefined;
  if (all.length === 0) throw notOffered(system);
  if (isSimulated) throw usageError('--nemesis admin needs real nodes', 'Use --cluster local or docker.');
  const calls = named.filter((word) => word !== ADMIN).map((word) => word.slice(ADMIN.length + 1));
  for (const name of calls) lookUp('administrative call', name, offered);
  if (named.includes(ADMIN)) return { calls: all, named: 'all' };
  return { calls: [...new Set(calls)], named: 'each' };
}

/** The words of `--nemesis` that are about faults. */
export function withoutAdmin(words: readonly string[]): readonly string[] {
  const others = words.filter((word) => !namesAdmin(word));
  if (others.length === words.length) return words;
  const alone = others.find((word) => word === 'all' || word === 'none');
  if (alone !== undefined)
    throw usageError(`--nemesis ${alone} cannot be combined with admin`, 'List the faults, as in partition,admin.');
  return others.length === 0 ? ['none'] : others;
}

function notOffered({ name }: System): Error {
  return usageError(
    `--nemesis admin: ${name} offers no administrative calls`,
    "Define them in a client file or an adapter: export const admin = defineAdmin({ ... }), from 'faultline'.",
  );
}
