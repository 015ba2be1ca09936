/** The words of `--nemesis` that aim faults at a tier, a service or a node, such as `pause/one:gateway`. */
import { isReplicated, type Tier } from '../../../src/control/tiers.js';
import { ANY_KIND, scopeOfTier, type Scope, type ScopedFault } from '../../../src/history/scope.js';
import { plural } from '../../../src/text.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';
import { nemeses } from '../../registry/built-ins.js';
import { whyAllSpared } from './fault-rules.js';
import type { FaultTable } from './fault-table.js';
import { nemesisOfFault } from './names.js';
import { cutsPower } from './power.js';
import { Roster, type NodeSources } from './roster.js';

export const SCOPE_HINT = 'Name the targets after a colon, and join several with +, as in pause/one:n1+n2 or pause:n1.';

/** The parts of such a word. */
export interface ScopedWord {
  readonly word: string;
  readonly nemesis: Nemesis;
  /** Undefined if the word stands for all usual kinds, as `pause:gateway` does. */
  readonly kind: string | undefined;
  readonly names: readonly string[];
}

/** Returns undefined for any other word, including a cut between named groups and a kind with a colon in its name. */
export function parseScoped(word: string, known: Readonly<Record<string, Nemesis>> = nemeses): ScopedWord | undefined {
  const nemesis = known[nemesisOfFault(word)];
  if (nemesis === undefined) return undefined;
  const namesAfter = (start: string) =>
    word
      .slice(start.length + 1)
      .split('+')
      .map((name) => name.trim());
  if (word.startsWith(`${nemesis.name}:`)) return { word, nemesis, kind: undefined, names: namesAfter(nemesis.name) };
  const isStart = (kind: string): boolean => `${word}:`.startsWith(`${nemesis.name}/${kind}:`);
  const [kind] = Object.keys(nemesis.kinds)
    .filter(isStart)
    .sort((a, b) => b.length - a.length);
  if (kind === undefined || word === `${nemesis.name}/${kind}` || nemesis.kindGroups?.[kind] !== undefined)
    return undefined;
  return { word, nemesis, kind, names: namesAfter(`${nemesis.name}/${kind}`) };
}

/** Returns the nodes that a word names. Throws a usage error for an unknown name, or a nemesis that takes none. */
export function scopeOf({ word, nemesis, names }: ScopedWord, sources: NodeSources): Scope {
  const roster = new Roster(word, sources, SCOPE_HINT);
  if (nemesis.kindScopeNodes === undefined || nemesis.steers === true)
    throw roster.error(`${nemesis.name} chooses its own targets`, 'Remove the colon and the names after it.');
  const named = names.flatMap((name) => roster.nodesCalled(name));
  const nodes = roster.nodes.filter((node) => named.includes(node));
  const name = names.join('+');
  const isTier = sources.tiers?.some((tier) => tier.name === name && tier.nodes.join() === nodes.join()) === true;
  return { sort: isTier ? 'tier' : 'service', name, nodes };
}

/**
 * Chooses the kinds that a word stands for. `usual` has those of its nemesis that the run can use without their being
 * named. Throws a usage error if none can hit the scope.
 */
export function scopedFault(
  parsed: ScopedWord,
  usual: readonly string[],
  sources: NodeSources,
  table: FaultTable,
): ScopedFault {
  const { word, nemesis, kind } = parsed;
  const scope = scopeOf(parsed, sources);
  const tiers = sources.tiers?.filter(({ nodes }) => nodes.some((node) => scope.nodes.includes(node))) ?? [];
  const whyNot = (each: string): string | undefined => whyUnfit(nemesis, each, scope, tiers, table);
  const fitting = usual.filter((each) => whyNot(each) === undefined);
  const label = `${kind ?? ANY_KIND}:${scope.name}`;
  if (kind === undefined && fitting.length > 0)
    return { label, scope, kinds: mayHaveLeader(scope, tiers, table) ? fitting : withoutLeaderKinds(fitting, nemesis) };
  if (kind !== undefined && whyNot(kind) === undefined) return { label, scope, kinds: [kind] };

  const why = whyNot(kind ?? usual[0] ?? '') ?? `no kind of ${nemesis.name} is available`;
  const roster = new Roster(word, sources, 'Aim the fault at other nodes.');
  throw fitting.length === 0
    ? roster.error(why)
    : roster.error(why, `For ${scope.name}, choose from: ${fitting.join(', ')}.`);
}

/** Whether a fault, as `nemesis/kind`, can hit a tier and makes sense there. */
export function suitsTier(fault: string, tier: Tier, table: FaultTable): boolean {
  const nemesis = nemeses[nemesisOfFault(fault)];
  if (nemesis === undefined) return false;
  const kind = fault.slice(nemesis.name.length + 1);
  const scope = scopeOfTier(tier);
  if (nemesis.kindScopeNodes === undefined) return false;
  if (nemesis.kindsAtLeader?.includes(kind) === true && !mayHaveLeader(scope, [tier], table)) return false;
  return whyUnfit(nemesis, kind, scope, [tier], table) === undefined;
}

/** `tiers` are those that have a node in the scope. */
function whyUnfit(nemesis: Nemesis, kind: string, scope: Scope, tiers: readonly Tier[], table: FaultTable) {
  // Even a cut of all nodes tests nothing if none of them has data.
  const demanding = cutsPower(nemesis) ? { ...nemesis, kindHits: { [kind]: 'data' as const } } : nemesis;
  const whySpared = whyAllSpared(tiers, demanding, [kind], table.run);
  if (whySpared !== undefined) return whySpared;
  const least = nemesis.kindScopeNodes?.[kind] ?? 1;
  if (scope.nodes.length >= least) return undefined;
  return `it needs ${least} nodes, but ${scope.name} stands for ${plural(scope.nodes.length, 'node')}`;
}

function mayHaveLeader({ nodes }: Scope, tiers: readonly Tier[], { system }: FaultTable): boolean {
  if (system.primaries === undefined || nodes.length === 1) return false;
  return tiers.length === 0 || tiers.some(isReplicated);
}

/** Leaves out the kinds that aim at the leader, unless there are no others. */
function withoutLeaderKinds(kinds: readonly string[], { kindsAtLeader = [] }: Nemesis): readonly string[] {
  const others = kinds.filter((kind) => !kindsAtLeader.includes(kind));
  return others.length === 0 ? kinds : others;
}
