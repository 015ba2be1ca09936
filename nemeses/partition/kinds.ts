import {
  bridge,
  completeGrudge,
  deafenFirst,
  halves,
  majoritiesRing,
  minoritySize,
  muteFirst,
  oneWay,
  type FaultKind,
  type Grudge,
  type Run,
} from '../../src/index.js';
import { shareOfEachTier, type NodeGroups } from '../../src/internal.js';
import { chases, flaps, moves, swizzles, type CourseKind, type CutStart } from './courses.js';

/** A kind of partition. It either has a fixed `shape` or follows a changing `course`. */
export type PartitionKind = FixedKind | ChangingKind;
export type FixedKind = ShapedKind | IsolatingKind;
export type ChangingKind = CutKind & CourseKind & Targeted;
type ShapedKind = CutKind & Targeted & { readonly shape: (order: readonly string[], groups: NodeGroups) => Grudge };
/** Separates its targets from all other nodes. */
type IsolatingKind = CutKind & { readonly isolates: 'one' | 'minority' };

interface CutKind extends FaultKind {
  /** With fewer nodes, it would cut nothing or be identical to another kind. */
  readonly minNodes: number;
}

interface Targeted {
  /** Returns the nodes to record as targets. */
  readonly targets: (order: readonly string[], groups: NodeGroups) => readonly string[];
}

/** A changing partition lasts longer, because it consists of many cuts. */
const changing = (course: CourseKind): CourseKind & { lengthFactor: number } => ({ ...course, lengthFactor: 2.5 });

const first = (order: readonly string[]): readonly string[] => order.slice(0, 1);
const minority = (order: readonly string[]): readonly string[] => order.slice(0, minoritySize(order.length));
const half = (order: readonly string[]): readonly string[] => order.slice(0, Math.floor(order.length / 2));

/**
 * The nodes outside the largest set that stays connected. If that set is no majority, all nodes are targets, so that
 * nobody expects the service to answer.
 */
function outsiders(order: readonly string[], groups: NodeGroups): readonly string[] {
  const smaller = groups
    .toSorted((a, b) => a.length - b.length)
    .slice(0, -1)
    .flat();
  return smaller.length <= minoritySize(order.length) ? smaller : order;
}

const named = { minNodes: 2, onlyIfNamed: true, targets: outsiders };
const apart = (_: readonly string[], groups: NodeGroups): Grudge => completeGrudge(groups);

export const PARTITION_KINDS = {
  flapping: {
    description: 'Isolates and reconnects one node several times a second.',
    minNodes: 2,
    ...changing(flaps),
    targets: first,
  },
  'one-node': { description: 'Isolates one node from all others.', minNodes: 2, isolates: 'one' },
  'majority-minority': {
    description: 'Separates a minority of the nodes from the majority.',
    minNodes: 5,
    isolates: 'minority',
  },
  halves: { description: 'Splits the nodes into two random halves.', minNodes: 4, shape: halves, targets: half },
  'majorities-ring': {
    description: 'Connects every node to a different majority.',
    minNodes: 4,
    shape: majoritiesRing,
    targets: (order) => order,
  },
  bridge: {
    description: 'Splits the nodes into two halves, with one node connected to both.',
    minNodes: 3,
    shape: bridge,
    targets: first,
  },
  'one-way': {
    description: 'Blocks messages from the majority to a minority, but not the other way.',
    minNodes: 3,
    shape: (order) => oneWay(minority(order), order.slice(minoritySize(order.length))),
    targets: minority,
  },
  leader: {
    description: 'Isolates the leader from all others.',
    minNodes: 2,
    atLeader: true,
    isolates: 'one',
  },
  'leader-minority': {
    description: 'Separates a minority that includes the leader from the majority.',
    minNodes: 5,
    atLeader: true,
    isolates: 'minority',
  },
  'leader-deaf': {
    description: 'Blocks all messages to the leader, which can still send.',
    minNodes: 2,
    atLeader: true,
    shape: deafenFirst,
    targets: first,
  },
  'leader-mute': {
    description: 'Blocks all messages from the leader, which can still receive.',
    minNodes: 2,
    atLeader: true,
    shape: muteFirst,
    targets: first,
  },
  moving: {
    description: 'Cuts off one minority after another, without healing in between.',
    minNodes: 3,
    ...changing(moves),
    targets: (order) => order,
  },
  'leader-after-leader': {
    description: 'Cuts off the leader, then its successor instead, and so on.',
    minNodes: 3,
    atLeader: true,
    ...changing(chases),
    targets: (order) => order,
  },
  swizzle: {
    description: 'Cuts links one by one, then restores them in a different order.',
    minNodes: 3,
    ...changing(swizzles),
    targets: (order) => order,
  },
  split: {
    description: 'Separates named groups from each other and from the rest, as in `split:n1+n2` or `split:n1/n2`.',
    ...named,
    groups: { coversAll: true },
    shape: apart,
  },
  between: {
    description: 'Cuts only the links between named groups, as in `between:n1/n3`. Other nodes still reach all.',
    ...named,
    groups: {},
    shape: apart,
  },
  'from-to': {
    description: 'Blocks messages from one named group to another, as in `from-to:n1/n2+n3`, but not the other way.',
    ...named,
    groups: { max: 2 },
    shape: (_, [senders = [], receivers = []]) => oneWay(receivers, senders),
  },
} satisfies Record<string, PartitionKind>;

/** Returns the targets of a partition that does not change, and the links that it cuts. */
export function cutOf(
  kind: FixedKind,
  { order, groups = [], inside }: CutStart,
  run: Run,
): { readonly targets: readonly string[]; readonly grudge: Grudge } {
  if ('shape' in kind) return { targets: kind.targets(order, groups), grudge: kind.shape(order, groups) };
  const tiers = run.scope === undefined ? run.tiers : undefined;
  const targets = kind.isolates === 'one' ? first(order) : shareOfEachTier(order, minoritySize, tiers);
  const outside = run.scope === undefined || inside === true ? [] : run.cluster.nodes.map(({ name }) => name);
  const rest = [...new Set([...order, ...outside])].filter((node) => !targets.includes(node));
  return { targets, grudge: completeGrudge([targets, rest]) };
}
