/** Decides which kinds of a nemesis a run can have, and makes the random choices of their faults. */
import type { Capability } from '../control/capability.js';
import type { Node } from '../control/cluster.js';
import type { Generator } from '../generator/types.js';
import type { ScopedFault } from '../history/scope.js';
import type { Random } from '../random/random.js';
import { whySpared } from './fault-limits.js';
import { faultSchedule, paceFor, type ScheduledKind } from './fault-schedule.js';
import { parseKind, spelledOut, type FaultKind, type NemesisDraft } from './nemesis-draft.js';
import { nodesInScope, scopedRun } from './scoped-run.js';
import type { Run } from './system.js';

/** Implements `Nemesis.drawFault`. */
export function drawFault(draft: NemesisDraft, kind: string, random: Random, run: Run): object | undefined {
  const scoped = run.paces?.[draft.name]?.scoped?.find(({ label }) => label === kind);
  if (scoped !== undefined) return drawScoped(draft, scoped, random, run);
  const isPossible = possibleKinds(draft, run, [kind]).some(({ name }) => name === kind);
  if (!isPossible) return undefined;
  return draft.parameters?.draw(parseKind(draft, kind).kind, random, run) ?? {};
}

/** The schedule of independent faults. Those with a scope come early and often, as other named faults do. */
export function usualSchedule(draft: NemesisDraft, run: Run, random: Random): Generator {
  const nodes = run.cluster.nodes.map(({ name }) => name);
  const { kinds: asked, ...pace } = paceFor(run, draft.name);
  const scoped = run.paces?.[draft.name]?.scoped ?? [];
  const plain = possibleKinds(draft, run, asked ?? []).filter(({ name }) => asked?.includes(name) ?? true);
  const aimed = scoped.flatMap((fault) => {
    const [first] = kindsInScope(draft, fault, run);
    return first === undefined
      ? []
      : { name: fault.label, isFavored: true, ...(fault.kinds.length === 1 && { lengthFactor: first.lengthFactor }) };
  });
  return faultSchedule({
    random,
    pace,
    goesOn: () => draft.owesFaults?.(run) === true,
    kinds: [...plain, ...aimed],
    choose: (kind, chance) => {
      const fault = scoped.find(({ label }) => label === kind);
      if (fault !== undefined) return drawScoped(draft, fault, chance, run);
      return {
        kind,
        order: chance.shuffle(nodes),
        ...draft.parameters?.draw(parseKind(draft, kind).kind, chance, run),
      };
    },
  });
}

/** The nodes that some fault of a nemesis may hit in this run. */
export function possibleTargets(draft: NemesisDraft, run: Run): readonly Node[] {
  const { kinds, scoped = [] } = run.paces?.[draft.name] ?? {};
  const hasOnlyScopes = kinds?.length === 0;
  const isInReach = (node: string): boolean => !hasOnlyScopes || scoped.some(({ scope }) => scope.nodes.includes(node));
  const spared = Object.values(draft.kinds).map((kind) => sparedNodes(draft, spelledOut(kind), run));
  const isSpared = (node: string): boolean => spared.every((nodes) => nodes.includes(node));
  return run.cluster.nodes.filter(({ name }) => isInReach(name) && !isSpared(name));
}

/** Returns the whole value of a start, or undefined if the run allows none of the kinds. */
function drawScoped(draft: NemesisDraft, fault: ScopedFault, random: Random, run: Run): object | undefined {
  const { scope } = fault;
  const kinds = kindsInScope(draft, fault, run);
  if (kinds.length === 0) return undefined;
  const kind = random.pick(kinds).name;
  const order = random.shuffle(scope.nodes);
  return { kind, order, scope, ...draft.parameters?.draw(kind, random, scopedRun(run, scope)) };
}

function kindsInScope(
  draft: NemesisDraft,
  { scope, kinds }: ScopedFault,
  run: Run,
): readonly Required<ScheduledKind>[] {
  return possibleKinds(draft, scopedRun(run, scope), kinds).filter(({ name }) => kinds.includes(name));
}

/** The kinds whose conditions the run meets, and that its system promises to survive. `asked` has the named kinds. */
function possibleKinds(draft: NemesisDraft, run: Run, asked: readonly string[]): readonly Required<ScheduledKind>[] {
  return Object.entries(draft.kinds).flatMap(([name, declared]) => {
    const kind = spelledOut(declared);
    if (run.system.unbearable?.[`${draft.name}/${name}`] !== undefined || !meetsConditions(draft, kind, run)) return [];
    const { onlyIfNamed = false, favored, lengthFactor = 1 } = kind;
    const mustBeNamed = typeof onlyIfNamed === 'function' ? onlyIfNamed(run) : onlyIfNamed;
    const names = mustBeNamed ? asked.filter((text) => parseKind(draft, text).kind === name) : [name];
    if (names.length === 0) return [];
    const factor = typeof lengthFactor === 'number' ? lengthFactor : lengthFactor(run);
    return names.map((name) => ({ name, lengthFactor: factor, isFavored: favored?.(run) ?? onlyIfNamed !== false }));
  });
}

function meetsConditions(draft: NemesisDraft, kind: FaultKind, run: Run): boolean {
  const { cluster, system } = run;
  const { minNodes = 1, needs = [], when } = kind;
  const candidates = nodesInScope(run);
  if (cluster.nodes.length < minNodes || candidates.length < leastInScope(draft, kind)) return false;
  const isSupported = (need: Capability): boolean =>
    cluster.supports(need) || system.capabilities?.includes(need) === true;
  if (!needs.every(isSupported) || when?.(run) === false) return false;
  const spared = sparedNodes(draft, kind, run);
  return candidates.some(({ name }) => !spared.includes(name));
}

/** The nodes that a kind needs in a scope. If it hits only one, the others that it needs may be outside. */
export function leastInScope(draft: NemesisDraft, { minNodes = 1, count, hits }: FaultKind): number {
  const hitsOne = count === undefined && ('start' in draft || hits === 'replicas');
  return hitsOne || minNodes <= 2 ? 1 : minNodes;
}

/** The nodes of the tiers that a kind of fault must not hit. */
export function sparedNodes(draft: NemesisDraft, { needs = [], hits }: FaultKind, run: Run): readonly string[] {
  const demands = { needs: [...draft.needs, ...needs], hits, isNamed: run.paces?.[draft.name]?.kinds !== undefined };
  return (run.tiers ?? []).flatMap((tier) => (whySpared(tier, demands, run.damage) === undefined ? [] : tier.nodes));
}
