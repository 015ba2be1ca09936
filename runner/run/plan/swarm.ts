import type { RunMatter } from '../../../src/control/machine.js';
import { Random } from '../../../src/random/random.js';
import { nemeses } from '../../registry/built-ins.js';
import { defined } from '../../shared/defined.js';
import { askedKinds, scopedFaults } from '../../store/fault-names.js';
import { nemesesIn } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import type { RunParts } from '../record/provision.js';
import { FaultTable } from './fault-table.js';
import { drawStyle, matterOf, MATTERS, type Style } from './matters.js';
import { traitsOfNamed, windowNemeses } from './nemeses.js';
import { concurrencyOn, withDrawnOptions, type Pinned } from './pinned.js';
import { loadOf } from './portfolio.js';
import { allowedFaults, isPossible, suitable } from './available.js';
import { RoundDrawer } from './round-drawer.js';
import { FAULT_SEQUENCES } from './sequences.js';
import { drawRaces } from './simulated-races.js';
import { drawNemeses, drawPaces } from './swarm-faults.js';
import { SHORT_WINDOWS } from './window-sequences.js';

/** The plans that play rounds. Duels have no leader to aim at, so this share of the others makes half of all plans. */
const ROUNDS = { share: 0.64, timeMs: 4000, sequences: 4, leastRate: 50 };
/** One seed in twelve plays faults inside operations. No seed that steers elections is among them. */
const WINDOW_SEEDS = { every: 12, remainder: 9, timeMs: 10_000 };
/** The share of the plans in which a quorum must make progress after the load, while the other nodes stay broken. */
const CORE_SHARE = 0.7;

/** What all draws of one plan share. */
interface Draw {
  readonly parts: RunParts;
  readonly pinned: Pinned;
  /** It is only forked, once for each thing that is drawn. */
  readonly random: Random;
  readonly style: Style;
  /** The theme, if the style is one. */
  readonly matter: RunMatter | undefined;
  readonly nodes: number;
  readonly table: FaultTable;
}

/**
 * Expands the seed of a simulated run into a full configuration (swarm testing, Groce et al., ISSTA 2012). It draws the
 * world, the nemeses with their pace and fault kinds, the node count, the duration and the system's options. Pinned
 * settings are kept. Each draw has its own random stream, so pinning one does not change the others.
 */
export function swarm(plan: Plan, parts: RunParts, pinned: Pinned): Plan {
  const mayHaveRounds = leavesFaultsOpen(plan, pinned);
  const steered = mayHaveRounds ? drawRaces(plan, parts, pinned) : undefined;
  if (steered !== undefined) return steered;

  const draw = beginDraw(plan, parts, pinned);
  const independent = drawIndependent(plan, draw);
  const menu = mayHaveRounds ? drawMenu(plan, draw) : undefined;
  return (menu && withRounds(independent, menu, draw)) ?? independent;
}

/** Whether the user has said nothing about the faults. */
function leavesFaultsOpen({ schedule, faultLengthMs }: Plan, { nemeses, about }: Pinned): boolean {
  return !nemeses && about === undefined && schedule === undefined && faultLengthMs === undefined;
}

/** Draws the style and the number of nodes, on which the other draws depend. */
function beginDraw(plan: Plan, parts: RunParts, pinned: Pinned): Draw {
  const random = Random.fromSeed(plan.seed).fork('swarm');
  const style = pinned.about ?? drawStyle(random.fork('style'), parts.system.simulate?.matters);
  const matter = matterOf(style);
  const drawnNodes = pinned.nodes ? plan.nodes : random.fork('nodes').pick(nodeCountsFor(matter));
  const nodes = Math.max(drawnNodes, nodesForAskedKinds(plan));
  return { parts, pinned, random, style, matter, nodes, table: new FaultTable(parts, { ...plan, nodes }) };
}

/** The numbers of nodes to pick from. Duplicates add weight. */
function nodeCountsFor(matter: RunMatter | undefined): readonly number[] {
  const favorsFive = matter === undefined || matter === 'leaders' || matter === 'members';
  return favorsFive ? [3, 3, 3, 5, 5] : [3, 3, 3, 3, 5];
}

/** The least number of nodes on which every requested kind of fault works. */
function nodesForAskedKinds(plan: Plan): number {
  const needed = Object.entries(askedKinds(plan)).flatMap(([name, kinds]) =>
    kinds.map((kind) => nemeses[name]?.kindNodes?.[kind] ?? 1),
  );
  return Math.max(1, ...needed);
}

/** Draws a run in which each nemesis keeps its own pace. */
function drawIndependent(plan: Plan, draw: Draw): Plan {
  const { parts, pinned, random, style, matter, nodes, table } = draw;
  const names = pinned.nemeses ? plan.nemeses : drawNemeses(plan.nemeses, random.fork('nemeses'), style);
  const options = parts.system.simulate?.draw?.(random.fork('options'), { nodes, ...defined({ matter }) });
  const mayHaveCore = matter !== 'duels' && matter !== 'time';
  return {
    ...plan,
    nodes,
    concurrency: concurrencyOn(nodes, plan),
    nemeses: [...names],
    nemesisTraits: traitsOfNamed(names),
    ...drawLoad(plan, draw),
    ...(matter === 'duels' ? { progress: false } : {}),
    systemOptions: withDrawnOptions(plan, options, pinned),
    world: parts.provider.virtual?.draw(random.fork('world'), matter),
    paces: drawPaces(names, { asked: askedKinds(plan), scoped: scopedFaults(plan), style, nodes, table }, random),
    core: mayHaveCore && random.fork('core').float() < CORE_SHARE,
  };
}

function drawLoad(plan: Plan, { pinned, random, matter }: Draw): Pick<Plan, 'timeMs' | 'rate' | 'together' | 'keys'> {
  const traits = matter && MATTERS[matter];
  const together = random.fork('together').pick(traits?.together ?? [1]);
  const keys = random.fork('keys').pick(traits?.keys ?? [undefined]);
  return {
    timeMs: pinned.time ? plan.timeMs : random.fork('time').pick([3000, 5000, 8000]),
    rate: pinned.rate ? plan.rate : random.fork('rate').pick(traits?.rates ?? [25, 25, 50, 100, 200]),
    ...(together === 1 ? {} : { together }),
    ...defined({ keys }),
  };
}

/** What the rounds of a run are drawn from, and how long they last unless --time says so. */
interface Menu {
  readonly nemeses: readonly string[];
  readonly sequences: readonly string[];
  readonly timeMs: number;
}

/** Returns undefined if the run plays no rounds, which need a leader to aim at and enough time. */
function drawMenu(plan: Plan, { parts, random, matter, nodes, table }: Draw): Menu | undefined {
  const hasLeader = nodes > 1 && parts.system.primaries !== undefined && matter !== 'duels';
  if (!hasLeader || plan.timeMs < ROUNDS.timeMs) return undefined;
  if (plan.seed % WINDOW_SEEDS.every === WINDOW_SEEDS.remainder) {
    const nemeses = [...plan.nemeses, ...windowNemeses(table)];
    return { nemeses, sequences: Object.keys(SHORT_WINDOWS), timeMs: WINDOW_SEEDS.timeMs };
  }
  if (random.fork('schedule').float() >= ROUNDS.share) return undefined;
  const sequences = (matter && MATTERS[matter].sequences) ?? Object.keys(FAULT_SEQUENCES);
  return { nemeses: plan.nemeses, sequences, timeMs: ROUNDS.timeMs };
}

/**
 * Replaces the independent faults of a drawn plan with rounds. The world and the system's options stay. Returns
 * undefined if no sequence is possible.
 */
function withRounds(drawn: Plan, menu: Menu, { pinned, table }: Draw): Plan | undefined {
  const { sequences } = menu;
  const random = Random.fromSeed(drawn.seed).fork('schedule');
  const faults = allowedFaults(menu.nemeses, table);
  const possible = suitable(sequences, table).filter((name) => isPossible(name, faults, random));
  if (possible.length === 0) return undefined;
  const schedule = random.shuffle(possible).slice(0, ROUNDS.sequences);
  const draw = new RoundDrawer({ faults }, random);
  const rounds = [...draw.probe(), ...draw.requested(schedule)];
  const count = 3 * ROUNDS.sequences;
  while (rounds.length < count)
    rounds.push(...draw.requested(random.shuffle(schedule).slice(0, count - rounds.length)));
  const acting = [...nemesesIn(rounds)];
  const load = loadOf(random);
  const { paces: _paces, ...unpaced } = drawn;
  return {
    ...unpaced,
    timeMs: pinned.time ? drawn.timeMs : menu.timeMs,
    schedule,
    rounds,
    nemeses: acting,
    nemesisTraits: traitsOfNamed(acting),
    rereads: load.rereads,
    keys: drawn.keys ?? load.keys,
    concurrency: pinned.concurrency === true ? drawn.concurrency : load.perNode * drawn.nodes,
    rate: pinned.rate ? drawn.rate : Math.max(drawn.rate, ROUNDS.leastRate),
  };
}
