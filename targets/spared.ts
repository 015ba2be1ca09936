import { clientNodes, labelOf, type Cluster } from '../src/control/cluster.js';
import { hasDisposableData, type Owned } from '../src/control/ownership.js';
import { FaultlineError, hintOf, isUsageError, messageOf } from '../src/errors.js';
import { usageError } from '../src/options/option-spec.js';
import type { DeployedSystem } from '../src/plugin/known-database.js';
import { ownershipOn } from '../runner/registry/cluster-facts.js';
import type { TargetNodes } from '../runner/run/target.js';
import { FULL_DISK_SPARED, type SparedKind } from '../runner/run/target-traits.js';
import { andList } from '../runner/shared/text.js';
import { FULL_DISK, type StoredDeployed } from '../runner/store/deployed.js';

/** Few databases promise to survive these, so a violation under them would be a false alarm. */
const DESTRUCTIVE = ['disk/bit-flip', 'disk/truncate', 'disk/lost-directory'];
const DESTRUCTIVE_SPARED = 'faults that destroy files run only if --nemesis names their kind';

const ON_FILES = [...DESTRUCTIVE, FULL_DISK, 'disk/misdirected-write', 'disk/lost-write'];

type Sparing = Pick<DeployedSystem, 'kindsIfNamed'>;

/** The faults that a deployment does not get, because `--nemesis` does not name their kind. A plan stores them. */
export function sparedFaults(cluster: string, nemesis: readonly string[] = []): string[] {
  const ifNamed = ownershipOn(cluster).data === 'disposable' ? [...DESTRUCTIVE, FULL_DISK] : DESTRUCTIVE;
  return ifNamed.filter((fault) => !isNamed(fault, nemesis));
}

/** The same for the nodes that a client file starts. */
export function sparedOwnFaults(nemesis: readonly string[] = []): string[] {
  return DESTRUCTIVE.filter((fault) => !isNamed(fault, nemesis));
}

/** What follows from those faults for the target. */
export function sparingOfOwnNodes(spared: readonly string[]): Pick<TargetNodes, 'spared' | 'unspared'> {
  return {
    spared: spared.map((fault) => ({ fault, use: 'if named', why: DESTRUCTIVE_SPARED })),
    unspared: DESTRUCTIVE.filter((fault) => !spared.includes(fault)),
  };
}

/** The kinds that a command must name again, because the name of their nemesis leaves them out. */
export function unsparedFaults(nemesis: readonly string[] = [], { kindsIfNamed = {} }: Sparing = {}): string[] {
  return [...ON_FILES, ...Object.keys(kindsIfNamed)].filter((fault) => isNamed(fault, nemesis));
}

/** Whether a word of `--nemesis` names a kind, with or without a scope. */
function isNamed(fault: string, words: readonly string[]): boolean {
  return words.some((word) => word === fault || word.startsWith(`${fault}:`));
}

/** Everything that a deployment is spared, with the reasons: what all deployments are, then what its database adds. */
export function sparedKinds(
  { spared, unspared = [] }: StoredDeployed,
  { kindsIfNamed = {} }: Sparing,
): readonly SparedKind[] {
  const kinds: SparedKind[] = [
    { fault: 'disk/torn-tail', use: 'never', why: 'faultline does not know which files are logs' },
  ];
  for (const fault of spared)
    kinds.push({ fault, use: 'if named', why: fault === FULL_DISK ? FULL_DISK_SPARED : DESTRUCTIVE_SPARED });
  for (const [fault, why] of Object.entries(kindsIfNamed)) {
    if (!unspared.includes(fault))
      kinds.push({ fault, use: 'if named', why: `${why}, so --nemesis must name the kind` });
  }
  return kinds;
}

/** Refuses the faults on files that a run names, if the trial write has left every volume of a copy empty. */
export async function requireData(cluster: Owned & Pick<Cluster, 'nodes'>, named: readonly string[] = []) {
  if (!hasDisposableData(cluster) || named.length === 0) return;
  const nodes = clientNodes(cluster);
  const lists = await Promise.all(nodes.map(({ disk }) => disk.list().catch(() => undefined)));
  const areAllEmpty = lists.every((files) => files?.length === 0);
  if (!areAllEmpty) return;
  throw usageError(
    `disk faults are unavailable (${named.join(', ')}): after a trial write, ` +
      `no volume of ${andList(nodes.map(labelOf))} has a file`,
    'Mount a volume where the server keeps its data, or remove these faults from --nemesis.',
  );
}

/** Mentions the small disk in the error of a setup, since nothing in the user's project points to it. */
export function withSmallDisk(error: unknown, cluster: Owned & Pick<Cluster, 'supports'>): unknown {
  const hasSmallDisk = hasDisposableData(cluster) && cluster.supports('full-disk');
  if (!hasSmallDisk || !(error instanceof Error)) return error;
  const small =
    `For ${FULL_DISK}, each data volume of the copy is a tmpfs of at most 1 GiB. If the server wants more free ` +
    'space, lower that setting in a second file (--compose FILE,OVERRIDE), or remove this fault from --nemesis.';
  return new FaultlineError(error instanceof FaultlineError ? error.code : 'setup', messageOf(error), {
    kind: isUsageError(error) ? 'usage' : 'crash',
    hint: [hintOf(error) ?? [], small].flat().join('\n  '),
    cause: error,
  });
}
