/** Draws the nemeses of a simulated run with independent faults, and the pace and the kinds of each. */
import { harmOf } from '../../../src/history/harm.js';
import type { ScopedFault } from '../../../src/history/scope.js';
import { kindsOn, type Nemesis } from '../../../src/plugin/nemesis.js';
import type { Random } from '../../../src/random/random.js';
import { nemeses } from '../../registry/built-ins.js';
import { defined } from '../../shared/defined.js';
import type { StoredPace } from '../../store/schema.js';
import type { FaultTable } from './fault-table.js';
import { matterOf, MATTERS, type MatterTraits, type Style } from './matters.js';
import type { AskedKinds } from './nemeses.js';

/** The probability that a nemesis takes part in a run of the style `everything`. */
const SHARE = 0.4;

/**
 * Weights for focused runs. Most failures of distributed systems need a partition or a crash (Alquraan et al., OSDI
 * 2018; Yuan et al., OSDI 2014), and moving partitions reveal more per run than static ones.
 */
const NEED_WEIGHTS = [
  { need: 'links', weight: 10 },
  { need: 'power-loss', weight: 4 },
  { need: 'membership', weight: 4 },
  { need: 'kill', weight: 5 },
  { need: 'pause', weight: 4 },
] as const;
const KIND_WEIGHTS: Readonly<Record<string, number>> = { moving: 5, 'leader-after-leader': 5 };

/** What the paces of a run depend on. */
interface PaceSetting {
  readonly asked: AskedKinds;
  readonly scoped: Readonly<Record<string, readonly ScopedFault[]>>;
  readonly style: Style;
  readonly nodes: number;
  readonly table: FaultTable;
}

/** Draws at least one nemesis: any number for the style `everything`, and at most three otherwise. */
export function drawNemeses(names: readonly string[], random: Random, style: Style): readonly string[] {
  // Every style makes this draw, because leaving it out would change the runs of all known seeds.
  const some = names.filter(() => random.float() < SHARE);
  if (style === 'everything') return some.length > 0 || names.length === 0 ? some : [random.pick(names)];
  const themed = style === 'focused' ? undefined : drawThemed(names, MATTERS[style], random);
  return themed ?? drawFew(names, random.pick([1, 1, 2, 2, 3]), random, nemesisWeight);
}

/** Draws the main nemesis of a theme and some of its others. Returns undefined if the run lacks the main one. */
function drawThemed(names: readonly string[], traits: MatterTraits, random: Random): readonly string[] | undefined {
  const [main, ...others] = traits.nemeses;
  if (!names.includes(main)) return undefined;
  const candidates = random.shuffle(others.filter((name) => names.includes(name)));
  const chosen = [main, ...candidates.slice(0, random.pick(traits.others))];
  return names.filter((name) => chosen.includes(name));
}

/** Draws a pace for each nemesis. Kinds that the user has named replace the drawn ones. */
export function drawPaces(names: readonly string[], setting: PaceSetting, random: Random): Record<string, StoredPace> {
  const paces: Record<string, StoredPace> = {};
  for (const name of names) {
    const nemesis = nemeses[name];
    if (nemesis === undefined) continue;
    const drawable = withDrawableKinds(nemesis, setting.table);
    const pace = drawPace(drawable, setting, random.fork(`pace ${name}`));
    const named = setting.asked[name];
    if (named === undefined) paces[name] = onNodes(setting.nodes, pace, drawable, random.fork(`instead ${name}`));
    else paces[name] = { ...pace, kinds: [...named], ...defined({ scoped: setting.scoped[name] }) };
  }
  return paces;
}

/** Removes the kinds that no seed may draw. If the run cannot use another kind, its nemesis skips that one. */
function withDrawableKinds(nemesis: Nemesis, table: FaultTable): Nemesis {
  const isDrawable = (kind: string): boolean =>
    table.rule(`${nemesis.name}/${kind}`, 'nemesis', 'layer', 'pods') === undefined;
  return { ...nemesis, kinds: Object.fromEntries(Object.entries(nemesis.kinds).filter(([kind]) => isDrawable(kind))) };
}

/** Draws the frequency and length of a nemesis's faults, and often a subset of its kinds. */
function drawPace(nemesis: Nemesis, { style, table }: PaceSetting, random: Random): StoredPace {
  // Every style makes these draws, because leaving one out would change the runs of all known seeds.
  const all = Object.keys(nemesis.kinds);
  const few = drawFew(all, random.pick([1, 1, 1, 2, 3]), random, kindWeight);
  const half = all.filter(() => random.float() < 0.5);
  const aimed = random.pick([0, 0.5, 0.9]);

  const matter = matterOf(style);
  const traits = matter && MATTERS[matter];
  const themedKinds = traits?.kinds[nemesis.name];
  if (themedKinds !== undefined) {
    // Most kinds of a theme aim at the leader. If the system names none, a moving partition replaces them.
    const mustMove = table.system.primaries === undefined && 'moving' in nemesis.kinds;
    return {
      quiet: random.pick([0.05, 0.2]),
      length: random.pick(traits?.lengths[nemesis.name] ?? [0.2, 0.5, 1.5]),
      kinds: [...random.pick(mustMove ? [['moving']] : themedKinds)],
      aimed: harmOf(nemesis).state === 'killed' ? aimed : Math.max(0, aimed - 0.5),
    };
  }

  const isBroad = style === 'everything' || style === 'disks';
  const keepsAllKinds = isBroad && (random.float() < 0.5 || half.length === 0);
  const kinds = isBroad ? half : few;
  return {
    quiet: random.pick(style === 'everything' ? [0.1, 0.4, 1] : [0.05, 0.1, 0.3]),
    length: random.pick(style === 'everything' ? [0.15, 0.5, 1, 2] : [0.1, 0.25, 0.6, 1.5]),
    ...(keepsAllKinds ? {} : { kinds: [...kinds] }),
    aimed,
  };
}

/** Removes fault kinds that need more nodes. If none remains, draws one that fits. */
function onNodes(nodes: number, pace: StoredPace, nemesis: Nemesis, random: Random): StoredPace {
  const possible = kindsOn(nodes, nemesis);
  if (pace.kinds === undefined || possible.length === 0) return pace;
  const kinds = pace.kinds.filter((kind) => possible.includes(kind));
  return { ...pace, kinds: kinds.length > 0 ? kinds : [...drawFew(possible, 1, random, kindWeight)] };
}

/** Draws up to `count` distinct names by weight, and returns them in their original order. */
function drawFew(
  names: readonly string[],
  count: number,
  random: Random,
  weightOf: (name: string) => number,
): readonly string[] {
  const left = [...names];
  const few: string[] = [];
  while (few.length < count && left.length > 0) {
    const lots = left.flatMap((name) => Array.from({ length: weightOf(name) }, () => name));
    const name = random.pick(lots);
    few.push(name);
    left.splice(left.indexOf(name), 1);
  }
  return names.filter((name) => few.includes(name));
}

function kindWeight(kind: string): number {
  return KIND_WEIGHTS[kind] ?? 1;
}

function nemesisWeight(name: string): number {
  return NEED_WEIGHTS.find(({ need }) => nemeses[name]?.needs.includes(need))?.weight ?? 2;
}
