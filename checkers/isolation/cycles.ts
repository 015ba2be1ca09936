/** Finds short cycles in a level's graph, and translates them into dependencies between transactions. */
import type { Dependency, Order } from './decision.js';
import { INNER, ONWARD, RT, RW, SO, WR, WW, type Graph } from './graph.js';
import type { LevelGraph } from './level-graph.js';
import { linkOf, type Link, type Pair } from './links.js';
import { overwritten, readFrom } from './observed.js';
import { NONE, writeOf } from './steps.js';

/** The limits of the search for short cycles. They count steps, so that a history always gets the same explanation. */
const STARTS = 1000;
const WORK = 1_000_000;
/** How many ranks below a known cycle the search for a shorter one goes. */
const SLACK = 100;
/** How deep the reasons for inferred orders are nested, and the most links of a cycle that gets them. */
const DEPTH = 3;
const MAX_NESTING = 24;

/** The shortest cycles through a sample of the edges that close cycles. */
export function shortCycles({ graph, closing }: LevelGraph): readonly (readonly Link[])[] {
  const cycles: (readonly Link[])[] = [];
  const stride = Math.ceil(closing.length / STARTS);
  for (let i = 0; i < closing.length; i += stride) {
    cycles.push(shortCycleNear(graph, closing[i]!).map((edge) => linkOf(graph, edge)));
    if (graph.work >= WORK) break;
  }
  return cycles;
}

/** The shortest cycle through an edge that closes one, or a still shorter cycle through one of its `rw` edges. */
function shortCycleNear(graph: Graph, closing: number): readonly number[] {
  const rankOfTarget = (edge: number): number => graph.rank[graph.targetOf(edge)]!;
  const first = cycleThrough(graph, closing, rankOfTarget(closing))!;
  const floor = first.reduce((lowest, edge) => Math.min(lowest, rankOfTarget(edge)), Infinity);
  let best = first;
  let bestLength = lengthOf(graph, first);
  // The edge may lie on a long cycle only because the pass took a detour. Anomalies are where reads miss writes.
  for (const edge of first.slice(1, STARTS)) {
    if (bestLength <= 2 || graph.work > 2 * WORK) break;
    if (graph.kindOf(edge) !== RW) continue;
    const shorter = cycleThrough(graph, edge, floor, bestLength - 2);
    if (shorter === undefined) continue;
    best = shorter;
    bestLength = lengthOf(graph, shorter);
  }
  return best;
}

/** `limit` is the greatest length of the path that leads back to the edge. */
function cycleThrough(graph: Graph, edge: number, floor: number, limit?: number): readonly number[] | undefined {
  const path = graph.path(graph.targetOf(edge), graph.from[edge]!, floor - SLACK, limit);
  return path && [edge, ...path];
}

function lengthOf(graph: Graph, cycle: readonly number[]): number {
  return cycle.filter((edge) => graph.kindOf(edge) < INNER).length;
}

/** The dependencies of a cycle. `refuted` is the order that it proves, if it supposes the opposite one. */
export function dependenciesOf(
  level: LevelGraph,
  cycle: readonly Link[],
  depth = 0,
  refuted?: Pair,
): readonly Dependency[] {
  const { history } = level;
  const inferred = (pair: Pair): Order => {
    if (isOpposite(pair, refuted)) return { by: 'assumption' };
    if (pair.because === undefined || depth === DEPTH || cycle.length > MAX_NESTING) return { by: 'inference' };
    return { by: 'inference', otherwise: dependenciesOf(level, pair.because, depth + 1, pair) };
  };
  const hops = shortened(level, hopsOf(level, withoutDetours(level, cycle)));
  return hops.map(({ from, to, kind, step, pair }): Dependency => {
    if (kind === SO) return { from, to, why: 'so' };
    if (kind === RT) return inRealTime(level, from, to);
    if (kind === WR) return readFrom(history, step);
    const key = history.key[step]!;
    const fromStep = kind === RW ? step : writeOf(history, from, key);
    const later = writeOf(history, to, key);
    return overwritten(history, fromStep, later, pair ? inferred(pair) : afterUpdates(level, later));
  });
}

function isOpposite(a: Pair | undefined, b: Pair | undefined): boolean {
  return a !== undefined && a.earlier === b?.later && a.later === b.earlier;
}

/** Turns links between nodes into hops between transactions. A hop has the kind and step of its first link. */
function hopsOf(level: LevelGraph, links: readonly Link[]): readonly Link[] {
  const isTransaction = (node: number): boolean => node < level.exit(0);
  const begin = links.findIndex(({ from }) => isTransaction(from));
  const hops: Link[] = [];
  for (const link of [...links.slice(begin), ...links.slice(0, begin)]) {
    if (link.kind === INNER) continue;
    const from = Math.floor(link.from / level.points);
    const to = Math.floor(link.to / level.points);
    const beginsHop = link.kind !== ONWARD && isTransaction(link.from);
    if (beginsHop) hops.push({ ...link, from, to });
    else hops.push({ ...hops.pop()!, to, pair: link.pair });
  }
  return hops;
}

/** If all of real time counts, so do sessions, and they are the plainer reason. */
function inRealTime({ history, rules }: LevelGraph, from: number, to: number): Dependency {
  const isSession = rules.time === 'all' && history.process[from] === history.process[to];
  return { from, to, why: isSession ? 'so' : 'rt' };
}

/** Why a write follows the updates that stem from the last known state: in between, it would be a lost update. */
function afterUpdates({ history, chains }: LevelGraph, write: number): Order | undefined {
  const { steps, key, next, source, firstStep, rowOf } = history;
  if (chains.chainOf[write]! < history.keys) return undefined;
  let known = steps + key[write]!;
  while (next[known] !== NONE) known = next[known]!;
  const update = chains.next[known]!;
  if (update === NONE) return undefined;
  const read = source.indexOf(known, firstStep[rowOf[update]!]);
  const otherwise = [overwritten(history, read, write), overwritten(history, write, update, { by: 'assumption' })];
  return { by: 'inference', otherwise };
}

/** If a cycle passes a transaction's start and, elsewhere, its commit, the edge between the two is shorter. */
function withoutDetours(level: LevelGraph, cycle: readonly Link[]): readonly Link[] {
  if (level.points === 1) return cycle;
  const leaving = new Map(cycle.map(({ from }, i) => [from, i]));
  const at = cycle.findIndex(
    ({ from, kind }) => from < level.exit(0) && from % 2 === 0 && kind !== INNER && leaving.has(from + 1),
  );
  if (at < 0) return cycle;
  const start = cycle[at]!.from;
  const rest = leaving.get(start + 1)!;
  const kept = rest < at ? cycle.slice(rest, at) : [...cycle.slice(rest), ...cycle.slice(0, at)];
  return withoutDetours(level, [{ from: start, to: start + 1, kind: INNER, step: 0 }, ...kept]);
}

/** Leaves out the transactions that only continue a session, real time, or the observed order of one key. */
function shortened(level: LevelGraph, hops: readonly Link[]): readonly Link[] {
  const begin = hops.findIndex((hop, i) => !continues(level, hops.at(i - 1)!, hop));
  const ordered = begin < 0 ? hops : [...hops.slice(begin), ...hops.slice(0, begin)];
  const kept: Link[] = [];
  for (const [i, hop] of ordered.entries()) {
    const before = kept.at(-1);
    const after = ordered[(i + 1) % ordered.length]!;
    if (before !== undefined && canMerge(level, before, hop, after)) kept[kept.length - 1] = { ...before, to: hop.to };
    else kept.push(hop);
  }
  return kept;
}

function canMerge(level: LevelGraph, before: Link, hop: Link, after: Link): boolean {
  // Two rw edges in a row would make a cycle that snapshot isolation allows.
  const makesRwPair = before.kind === RW && after.kind === RW;
  const makesLoop = before.from === hop.to;
  return continues(level, before, hop) && !makesRwPair && !makesLoop;
}

/** Whether two hops in a row imply a single one, of the same kind as the first. */
function continues({ history: { key }, rules }: LevelGraph, first: Link, second: Link): boolean {
  if (first.kind === SO || first.kind === RT) return second.kind === first.kind && rules.time !== 'keys';
  const isOrderObserved = first.pair === undefined && second.pair === undefined;
  return first.kind !== WR && second.kind === WW && key[first.step] === key[second.step] && isOrderObserved;
}
