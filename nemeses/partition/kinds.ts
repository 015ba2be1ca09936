import {
  completeGrudge,
  knownGroups,
  minoritySize,
  oneWay,
  type FaultKind,
  type Grudge,
  type NodeGroups,
  type Run,
} from '../../src/internal.js';
import { chases, flaps, moves, swizzles, type CourseKind, type CutStart } from './courses.js';
import { SHAPES, sidesOf, type Sides } from './shapes.js';

/** A kind of partition. It either has a fixed `shape` or follows a changing `course`. */
export type PartitionKind = FixedKind | ChangingKind;
export type ChangingKind = CutKind & CourseKind;
export interface FixedKind extends CutKind {
  readonly shape: (sides: Sides, groups: NodeGroups) => Grudge;
  /** Set if it never cuts the links that leave its scope. */
  readonly inside?: true;
}

interface CutKind extends FaultKind {
  /** With fewer nodes, it would cut nothing or be identical to another kind. */
  readonly minNodes: number;
  /** Returns the nodes to record as targets. */
  readonly targets: (sides: Sides, groups: NodeGroups) => readonly string[];
}

/** A changing partition lasts longer, because it consists of many cuts. */
const changing = (course: CourseKind): CourseKind & { lengthFactor: number } => ({ ...course, lengthFactor: 2.5 });

const first = ({ order }: Sides): readonly string[] => order.slice(0, 1);
const minority = (sides: Sides): readonly string[] => sides.minority;
const half = ({ order }: Sides): readonly string[] => order.slice(0, Math.floor(order.length / 2));
const everyone = ({ order }: Sides): readonly string[] => order;

/**
 * The nodes outside the largest set that stays connected. If that set is no majority, all nodes are targets, so that
 * nobody expects the service to answer.
 */
function outsiders({ order }: Sides, groups: NodeGroups): readonly string[] {
  const smaller = groups
    .toSorted((a, b) => a.length - b.length)
    .slice(0, -1)
    .flat();
  return smaller.length <= minoritySize(order.length) ? smaller : order;
}

const named = { minNodes: 2, onlyIfNamed: true, targets: outsiders };
const apart = (_: Sides, groups: NodeGroups): Grudge => completeGrudge(groups);

export const PARTITION_KINDS = {
  flapping: {
    description: 'Isolates and reconnects one node several times a second.',
    minNodes: 2,
    ...changing(flaps),
    targets: first,
  },
  'one-node': { description: 'Isolates one node from all others.', minNodes: 2, shape: SHAPES.alone, targets: first },
  'majority-minority': {
    description: 'Separates a minority of the nodes from the majority.',
    minNodes: 5,
    shape: SHAPES.minority,
    targets: minority,
  },
  halves: { description: 'Splits the nodes into two random halves.', minNodes: 4, shape: SHAPES.halves, targets: half },
  'majorities-ring': {
    description: 'Connects every node to a different majority.',
    minNodes: 4,
    shape: SHAPES.ring,
    targets: everyone,
  },
  bridge: {
    description: 'Splits the nodes into two halves, with one node connected to both.',
    minNodes: 3,
    shape: SHAPES.bridge,
    targets: first,
  },
  'one-way': {
    description: 'Blocks messages from the majority to a minority, but not the other way.',
    minNodes: 3,
    shape: SHAPES.deafMinority,
    targets: minority,
  },
  leader: {
    description: 'Isolates the leader from all others.',
    minNodes: 2,
    atLeader: true,
    shape: SHAPES.alone,
    targets: first,
  },
  'leader-minority': {
    description: 'Separates a minority that includes the leader from the majority.',
    minNodes: 5,
    atLeader: true,
    shape: SHAPES.minority,
    targets: minority,
  },
  'leader-deaf': {
    description: 'Blocks all messages to the leader, which can still send.',
    minNodes: 2,
    atLeader: true,
    shape: SHAPES.deaf,
    targets: first,
  },
  'leader-mute': {
    description: 'Blocks all messages from the leader, which can still receive.',
    minNodes: 2,
    atLeader: true,
    shape: SHAPES.mute,
    targets: first,
  },
  moving: {
    description: 'Cuts off one minority after another, without healing in between.',
    minNodes: 3,
    ...changing(moves),
    targets: everyone,
  },
  'leader-after-leader': {
    description: 'Cuts off the leader, then its successor instead, and so on.',
    minNodes: 3,
    atLeader: true,
    ...changing(chases),
    targets: everyone,
  },
  swizzle: {
    description: 'Cuts links one by one, then restores them in a different order.',
    minNodes: 3,
    ...changing(swizzles),
    targets: everyone,
  },
  'leader-from-group': {
    description:
      'Cuts a leader off from the other members of its group. It still reaches all other nodes. If the system ' +
      'reports groups, the `independent` schedule includes this kind even if it is not named.',
    minNodes: 2,
    atLeader: true,
    onlyIfNamed: (run) => knownGroups(run).length === 0,
    inside: true,
    shape: SHAPES.fromPeers,
    targets: first,
  },
  'one-from-two': {
    description: 'Cuts one node off from two others, and leaves all other links intact.',
    minNodes: 4,
    onlyIfNamed: true,
    shape: SHAPES.fromTwo,
    targets: first,
  },
  split: {
    description: 'Separates named groups from each other and from the rest, as in `split:n1+n2` or `split:n1/n2`.',
    ...named,
    groups: { coversAll: true },
    shape: apart,
  },
  between: {
    description: 'Cuts only the links between named groups, as in `between:n1/n3`. All other links stay intact.',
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
  const sides = sidesOf(order, run, inside);
  return { targets: kind.targets(sides, groups), grudge: kind.shape(sides, groups) };
}
