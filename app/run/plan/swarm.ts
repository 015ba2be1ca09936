import { harmOf, traitsOf } from '../../../src/history/harm.js';
import { kindsOn, type Nemesis } from '../../../src/plugin/nemesis.js';
import { Random } from '../../../src/random/random.js';
import { nemeses as allNemeses } from '../../registry/built-ins.js';
import { defined } from '../../shared/defined.js';
import { askedKinds } from '../../store/fault-names.js';
import type { StoredPace, StoredPlan } from '../../store/schema.js';
import type { RunParts } from '../record/provision.js';
import { FaultTable } from './fault-table.js';
import { drawStyle, MATTERS, type Pinned, type Style } from './matters.js';
import { loadOf } from './portfolio.js';
import { allowedFaults, suitable } from './repertoire.js';
import { drawRounds, isPossible, nemesesIn } from './rounds.js';
import { FAULT_SEQUENCES } from './sequences.js';
import { drawRaces } from './simulated-races.js';

/** The probability that a nemesis takes part in a run of the style `everything`. */
const SHARE = 0.4;
/** The plans that play rounds. Duels have no leader to aim at, so this share of the others makes half of all plans. */
const ROUNDS = { share: 0.64, timeMs: 4000, sequences: 4, leastRate: 50 };

/**
 * Expands the seed of a simulated run into a full configuration (swarm testing, Groce et al., ISSTA 2012). It draws the
 * world, the nemeses with their pace and fault kinds, the node count, the duration and the system's options. Pinned
 * settings are kept. Each draw has its own random stream, so pinning one does not change the others.
 */
export function swarm(plan: StoredPlan, parts: RunParts, pinned: Pinned): StoredPlan {
  const isOpen = !pinned.nemeses && [pinned.about, plan.schedule, plan.faultLengthMs].every((set) => set === undefined);
  const steered = isOpen ? drawRaces(plan, parts, pinned) : undefined;
  if (steered !== undefined) return steered;
  const random = Random.fromSeed(plan.seed).fork('swarm');
  const style = pinned.about ?? drawStyle(random.fork('style'), parts.system.simulate?.matters);
  const matter = style === 'everything' || style === 'focused' ? undefined : style;
  const asked = askedKinds(plan);
  const sizes =
    matter === undefined || matter === 'leaders' || matter === 'members' ? [3, 3, 3, 5, 5] : [3, 3, 3, 3, 5];
  const drawnNodes = pinned.nodes ? plan.nodes : random.fork('nodes').pick(sizes);
  const nodes = Math.max(
    drawnNodes,
    ...Object.entries(asked).flatMap(([name, kinds]) => kinds.map((kind) => allNemeses[name]?.kindNodes?.[kind] ?? 1)),
  );
  const perNode = plan.concurrency / plan.nodes;
  const traits = matter === undefined ? undefined : MATTERS[matter];
  const keys = random.fork('keys').pick(traits?.keys ?? [undefined]);
  const together = random.fork('together').pick(traits?.together ?? [1]);
  const names = pinned.nemeses ? plan.nemeses : drawNemeses(plan.nemeses, random.fork('nemeses'), style);
  const drawn = parts.system.simulate?.draw?.(random.fork('options'), { nodes, ...defined({ matter }) }) ?? {};
  const free = Object.fromEntries(Object.entries(drawn).filter(([name]) => !pinned.options.includes(name)));
  const table = new FaultTable(parts, { ...plan, nodes });
  const nemeses = names.flatMap((name) => allNemeses[name] ?? []).map((nemesis) => withDrawnKinds(nemesis, table));
  const paceOf = (nemesis: Nemesis): StoredPace => {
    const pace = drawPace(nemesis, random.fork(`pace ${nemesis.name}`), style, parts);
    const kinds = asked[nemesis.name];
    if (kinds !== undefined) return { ...pace, kinds: [...kinds] };
    return onNodes(nodes, pace, nemesis, random.fork(`instead ${nemesis.name}`));
  };
  const independent: StoredPlan = {
    ...plan,
    nodes,
    concurrency: Number.isInteger(perNode) ? perNode * nodes : plan.concurrency,
    nemeses: [...names],
    nemesisTraits: traitsOf(nemeses),
    timeMs: pinned.time ? plan.timeMs : random.fork('time').pick([3000, 5000, 8000]),
    rate: pinned.rate ? plan.rate : random.fork('rate').pick(traits?.rates ?? [25, 25, 50, 100, 200]),
    ...(together === 1 ? {} : { together }),
    ...(keys === undefined ? {} : { keys }),
    ...(matter === 'duels' ? { progress: false } : {}),
    systemOptions: { ...free, ...plan.systemOptions },
    world: parts.provider.virtual?.draw(random.fork('world'), matter),
    paces: Object.fromEntries(nemeses.map((nemesis) => [nemesis.name, paceOf(nemesis)])),
    core: random.fork('core').float() < 0.7 && matter !== 'duels' && matter !== 'time',
  };
  const hasLeader = nodes > 1 && parts.system.primaries !== undefined && matter !== 'duels';
  return isOpen && hasLeader && plan.timeMs >= ROUNDS.timeMs && random.fork('schedule').float() < ROUNDS.share
    ? withRounds(independent, plan.nemeses, traits?.sequences ?? Object.keys(FAULT_SEQUENCES), table, pinned)
    : independent;
}

/** Keeps the kinds that a seed may draw. */
function withDrawnKinds(nemesis: Nemesis, table: FaultTable): Nemesis {
  const { name, kinds } = nemesis;
  const isDrawn = (kind: string): boolean => table.rule(`${name}/${kind}`, 'nemesis', 'layer') === undefined;
  return { ...nemesis, kinds: Object.fromEntries(Object.entries(kinds).filter(([kind]) => isDrawn(kind))) };
}

/** Replaces the independent faults of a drawn plan with rounds. The world and the system's options stay. */
function withRounds(
  drawn: StoredPlan,
  able: string[],
  sequences: readonly string[],
  table: FaultTable,
  pinned: Pinned,
): StoredPlan {
  const random = Random.fromSeed(drawn.seed).fork('schedule');
  const plan = { ...drawn, nemeses: able, timeMs: pinned.time ? drawn.timeMs : ROUNDS.timeMs };
  delete plan.paces;
  const faults = allowedFaults(able, table);
  const possible = suitable(sequences, table).filter((name) => isPossible(name, faults, random));
  if (possible.length === 0) return drawn;
  const schedule = random.shuffle(possible).slice(0, ROUNDS.sequences);
  const rounds = drawRounds({ sequences: schedule, singles: [], faults, count: 3 * ROUNDS.sequences }, random);
  const nemeses = [...nemesesIn(rounds)];
  const { perNode, keys, rereads } = loadOf(random);
  return {
    ...plan,
    ...{ schedule, rounds, nemeses, rereads, keys: plan.keys ?? keys },
    nemesisTraits: traitsOf(nemeses.flatMap((name) => allNemeses[name] ?? [])),
    concurrency: pinned.concurrency === true ? plan.concurrency : perNode * plan.nodes,
    rate: pinned.rate ? plan.rate : Math.max(plan.rate, ROUNDS.leastRate),
  };
}

/**
 * Weights for focused runs. Most failures of distributed systems need a partition or a crash (Alquraan et al., OSDI
 * 2018; Yuan et al., OSDI 2014), and moving partitions reveal more per run than static ones.
 */
const NEED_WEIGHTS = [
  ['links', 10],
  ['power-loss', 4],
  ['membership', 4],
  ['kill', 5],
  ['pause', 4],
] as const;
const KIND_WEIGHTS: Readonly<Record<string, number>> = { moving: 5, 'leader-after-leader': 5 };

const kindWeight = (kind: string): number => KIND_WEIGHTS[kind] ?? 1;
const nemesisWeight = (name: string): number =>
  NEED_WEIGHTS.find(([need]) => allNemeses[name]?.needs.includes(need))?.[1] ?? 2;

/** Draws up to `count` distinct names by weight. */
function drawFew(names: readonly string[], count: number, random: Random, weight = kindWeight): readonly string[] {
  const left = [...names];
  const few: string[] = [];
  while (few.length < count && left.length > 0) {
    const lots = left.flatMap((name) => Array.from({ length: weight(name) }, () => name));
    const name = random.pick(lots);
    few.push(name);
    left.splice(left.indexOf(name), 1);
  }
  return names.filter((name) => few.includes(name));
}

/** Draws at least one nemesis: any number for the style `everything`, and at most three otherwise. */
function drawNemeses(names: readonly string[], random: Random, style: Style): readonly string[] {
  const some = names.filter(() => random.float() < SHARE);
  if (style === 'everything') return some.length > 0 || names.length === 0 ? some : [random.pick(names)];
  const [main, ...others] = style === 'focused' ? names : MATTERS[style].nemeses.filter((name) => names.includes(name));
  if (style === 'focused' || main !== MATTERS[style].nemeses[0])
    return drawFew(names, random.pick([1, 1, 2, 2, 3]), random, nemesisWeight);
  const few = [main, ...random.shuffle(others).slice(0, random.pick(MATTERS[style].others))];
  return names.filter((name) => few.includes(name));
}

/** Draws the frequency and length of a nemesis's faults, and often a subset of its kinds. */
function drawPace(nemesis: Nemesis, random: Random, style: Style, { system }: RunParts): StoredPace {
  const { name, kinds } = nemesis;
  const all = Object.keys(kinds);
  const few = drawFew(all, random.pick([1, 1, 1, 2, 3]), random);
  const some = all.filter(() => random.float() < 0.5);
  const aimed = random.pick([0, 0.5, 0.9]);
  const traits = style === 'everything' || style === 'focused' ? undefined : MATTERS[style];
  const sets = traits?.kinds[name];
  if (sets !== undefined) {
    const known = system.primaries === undefined && 'moving' in kinds ? [['moving']] : sets;
    return {
      quiet: random.pick([0.05, 0.2]),
      length: random.pick(traits?.lengths[name] ?? [0.2, 0.5, 1.5]),
      kinds: [...random.pick(known)],
      aimed: harmOf(nemesis).state === 'killed' ? aimed : Math.max(0, aimed - 0.5),
    };
  }
  const kept =
    style !== 'everything' && style !== 'disks' ? few : random.float() < 0.5 || some.length === 0 ? undefined : some;
  return {
    quiet: random.pick(style === 'everything' ? [0.1, 0.4, 1] : [0.05, 0.1, 0.3]),
    length: random.pick(style === 'everything' ? [0.15, 0.5, 1, 2] : [0.1, 0.25, 0.6, 1.5]),
    ...(kept === undefined ? {} : { kinds: [...kept] }),
    aimed,
  };
}

/** Removes fault kinds that need more nodes. If none remains, draws one that fits. */
function onNodes(nodes: number, pace: StoredPace, nemesis: Nemesis, random: Random): StoredPace {
  const possible = kindsOn(nodes, nemesis);
  if (pace.kinds === undefined || possible.length === 0) return pace;
  const kinds = pace.kinds.filter((kind) => possible.includes(kind));
  return { ...pace, kinds: kinds.length > 0 ? kinds : [...drawFew(possible, 1, random)] };
}
