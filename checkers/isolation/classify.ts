import type { Decision, Dependency, Violation } from './decision.js';
import type { IsolationLevel } from './levels.js';
import { isEarlier, type Steps } from './steps.js';

type Cycle = readonly Dependency[];

/** A cycle's plain name, and its name in the literature. */
interface Name {
  readonly kind: Violation['kind'];
  readonly code: string;
}

// These match the shape of a cycle, such as `rw wr so`. See `shapeOf`.
/** Two `rw` edges in a row. The last edge and the first are neighbors too. */
const ADJACENT_MISSES = /rw rw|^rw.* rw$/;
/** A read that misses a write which its own transaction overwrites: `rw ww`, `rw ww ww`. */
const MISS_THEN_OVERWRITES = /^rw( ww)+$/;

/**
 * Gives a cycle the most specific name that fits.
 *
 * If it rests on an inferred order, the opposite order closes another cycle, and only one of these cases happened. A
 * case that breaks a level which holds would mislead, so another one is shown in its place.
 */
export function classify(history: Steps, dependencies: Cycle, levels: Decision['levels']): Violation {
  const cases = casesOf(dependencies).map((cycle) => rotated(history, cycle));
  const fitting = cases.filter((cycle) => brokenBy(history, cycle).every((level) => levels[level] !== true));
  const [cycle] = fitting.sort((a, b) => missesOf(b).length - missesOf(a).length || a.length - b.length);
  if (cycle === undefined) return { kind: 'dependency-cycle', steps: [], cycle: cases[0]! };
  const { kind, code } = nameOf(history, cycle);
  return { kind, code: code + suffixOf(cycle), steps: stepsOf(kind, cycle), cycle };
}

/** A cycle, and each other case with this cycle as its reason. `known` is the order that needs no second look. */
function casesOf(cycle: Cycle, known?: Cycle): readonly Cycle[] {
  const others = cycle.flatMap((edge) => {
    const other = edge.order?.by === 'inference' ? edge.order.otherwise : undefined;
    if (other === undefined || other === known) return [];
    const otherwise = cycle.map((one): Dependency => (one === edge ? { ...one, order: { by: 'assumption' } } : one));
    const order = { by: 'inference', otherwise } as const;
    return casesOf(
      other.map((one) => (one.order?.by === 'assumption' ? { ...one, order } : one)),
      otherwise,
    );
  });
  return [cycle, ...others];
}

/** Begins a cycle with its earliest `rw` edge, if it has one. */
function rotated({ size }: Steps, cycle: Cycle): Cycle {
  const weight = ({ why, from }: Dependency): number => (why === 'rw' ? 0 : size) + from;
  const begin = cycle.reduce((best, edge, i) => (weight(edge) < weight(cycle[best]!) ? i : best), 0);
  return [...cycle.slice(begin), ...cycle.slice(0, begin)];
}

const shapeOf = (cycle: Cycle): string => cycle.map(({ why }) => why).join(' ');
const missesOf = (cycle: Cycle): Cycle => cycle.filter(({ why }) => why === 'rw');
const hasEdge = (cycle: Cycle, ...kinds: Dependency['why'][]): boolean => cycle.some(({ why }) => kinds.includes(why));
/** Whether the read that begins a rotated cycle comes later in its transaction than the step that ends the cycle. */
const goesBack = (history: Steps, cycle: Cycle): boolean =>
  isEarlier(history, cycle.at(-1)!.toStep!, cycle[0]!.fromStep!);

function hasOneKey({ key }: Steps, cycle: Cycle): boolean {
  return new Set(cycle.flatMap(({ fromStep }) => (fromStep === undefined ? [] : key[fromStep]))).size === 1;
}

/** Levels that forbid a cycle, including the weakest ones that do. */
function brokenBy(history: Steps, cycle: Cycle): readonly IsolationLevel[] {
  const { firstStep, isWrite, key } = history;
  const shape = shapeOf(cycle);
  const lacks = (...kinds: Dependency['why'][]): boolean => !hasEdge(cycle, ...kinds);
  const misses = missesOf(cycle).length;
  const isNonadjacent = !ADJACENT_MISSES.test(shape);
  const isTimeless = lacks('so', 'rt');
  const inTime = cycle.filter(({ fromStep }) => fromStep === undefined);
  const isUpdate = (row: number): boolean => isWrite.subarray(firstStep[row], firstStep[row + 1]).includes(1);
  const keysOf = (row: number): Int32Array => key.subarray(firstStep[row], firstStep[row + 1]);
  const forbids: Partial<Record<IsolationLevel, boolean>> = {
    'read-uncommitted': lacks('wr', 'rw', 'so', 'rt'),
    'read-committed': lacks('rw', 'so', 'rt'),
    'cursor-stability': MISS_THEN_OVERWRITES.test(shape) && hasOneKey(history, cycle),
    'monotonic-atomic-view': shape === 'rw wr' && goesBack(history, cycle),
    'monotonic-view': isTimeless && misses === 1 && goesBack(history, cycle),
    'read-atomic': lacks('rw', 'rt') || shape === 'rw wr' || shape === 'rw so',
    causal: misses === 1 && lacks('ww', 'rt'),
    'consistent-view': isTimeless && misses === 1,
    'parallel-snapshot-isolation': lacks('rt') && misses === 1,
    prefix: isTimeless && cycle.every(({ why }, i) => why !== 'rw' || cycle.at(i - 1)!.why === 'wr'),
    'snapshot-isolation': isTimeless && isNonadjacent,
    'strong-session-snapshot-isolation': lacks('rt') && isNonadjacent,
    'strong-snapshot-isolation': isNonadjacent,
    'update-serializable': isTimeless && cycle.filter(({ from }) => !isUpdate(from)).length <= 1,
    serializable: isTimeless,
    'strong-session-serializable': lacks('rt'),
    'serializable+external-reads': inTime.every(({ to }) => isUpdate(to)),
    'serializable+linearizable-keys': inTime.every(({ from, to }) => keysOf(from).some((k) => keysOf(to).includes(k))),
  };
  return (Object.keys(forbids) as IsolationLevel[]).filter((level) => forbids[level]);
}

/** Names a rotated cycle by the number of reads on it that miss a write. */
function nameOf(history: Steps, cycle: Cycle): Name {
  const misses = missesOf(cycle).length;
  if (misses === 0) return nameWithoutMiss(history, cycle);
  if (misses > 1) return nameWithSeveralMisses(cycle);
  const kind = kindWithOneMiss(history, cycle);
  return { kind, code: kind === 'non-monotonic-view' ? 'G-monotonic' : 'G-single' };
}

function nameWithoutMiss(history: Steps, cycle: Cycle): Name {
  const shape = shapeOf(cycle);
  if (['ww so', 'so ww'].includes(shape)) return { kind: 'monotonic-writes', code: 'G0' };
  if (!hasEdge(cycle, 'wr')) return { kind: 'dirty-write', code: 'G0' };
  const writesBeforeWhatItRead = ['wr so ww', 'so ww wr', 'ww wr so'].includes(shape) && hasOneKey(history, cycle);
  return { kind: writesBeforeWhatItRead ? 'writes-follow-reads' : 'circular-reads', code: 'G1c' };
}

function nameWithSeveralMisses(cycle: Cycle): Name {
  const shape = shapeOf(cycle);
  if (shape === 'rw rw') return { kind: 'write-skew', code: 'G2-item' };
  if (ADJACENT_MISSES.test(shape)) return { kind: 'dependency-cycle', code: 'G2-item' };
  if (shape === 'rw wr rw wr') return { kind: 'long-fork', code: 'G-nonadjacent' };
  return { kind: 'conflicting-snapshots', code: 'G-nonadjacent' };
}

function kindWithOneMiss(history: Steps, cycle: Cycle): Violation['kind'] {
  const shape = shapeOf(cycle);
  const isOnOneKey = hasOneKey(history, cycle);
  if (hasEdge(cycle, 'rt')) return 'stale-read';
  if (MISS_THEN_OVERWRITES.test(shape) && isOnOneKey) return 'lost-update';
  if (shape === 'rw so') return 'read-your-writes';
  if (shape === 'rw wr so' && isOnOneKey) return 'monotonic-reads';
  if (shape === 'rw wr') return isOnOneKey ? 'internal' : 'fractured-read';
  if (!hasEdge(cycle, 'so') && goesBack(history, cycle)) return 'non-monotonic-view';
  return hasEdge(cycle, 'ww') ? 'read-skew' : 'causality-violation';
}

/** The end of a code, if the cycle needs real time or a session. */
function suffixOf(cycle: Cycle): string {
  if (hasEdge(cycle, 'rt')) return '-realtime';
  return hasEdge(cycle, 'so') ? '-process' : '';
}

/** The steps that a violation names beside its cycle. Their meaning is given at ReadFault and CycleFault. */
function stepsOf(kind: Violation['kind'], cycle: Cycle): readonly number[] {
  const read = cycle[0]!.fromStep!;
  const missedWrite = cycle[0]!.toStep!;
  const closingStep = cycle.at(-1)!.toStep!;
  if (kind === 'internal') return [read, closingStep].sort((a, b) => a - b);
  if (kind === 'lost-update') return [read, closingStep, missedWrite];
  return [];
}
