import {
  bridge,
  deafenFirst,
  halves,
  isolateFirst,
  majoritiesRing,
  minoritySize,
  muteFirst,
  oneWay,
  splitMinority,
  type FaultKind,
  type Grudge,
} from '../../src/index.js';
import { chases, flaps, moves, swizzles, type CourseKind } from './courses.js';

/** A kind of partition: a cut that keeps its `shape`, or one that follows a `course` while it lasts. */
export type PartitionKind = FixedKind | ChangingKind;
export type FixedKind = CutKind & { readonly shape: (order: readonly string[]) => Grudge };
export type ChangingKind = CutKind & CourseKind;

interface CutKind extends FaultKind {
  /** Fewer nodes leave nothing to cut, or the same as another kind. */
  readonly minNodes: number;
  /** The nodes that the fault is about. */
  readonly targets: (order: readonly string[]) => readonly string[];
}

/** A cut that changes lasts longer: it is many cuts. */
const changing = (course: CourseKind): CourseKind & { lengthFactor: number } => ({ ...course, lengthFactor: 2.5 });

const first = (order: readonly string[]): readonly string[] => order.slice(0, 1);
const minority = (order: readonly string[]): readonly string[] => order.slice(0, minoritySize(order.length));
const half = (order: readonly string[]): readonly string[] => order.slice(0, Math.floor(order.length / 2));
const rest = (order: readonly string[], part: (order: readonly string[]) => readonly string[]): readonly string[] =>
  order.slice(part(order).length);

export const PARTITION_KINDS = {
  flapping: {
    description: 'One node is cut off and joined again, several times a second.',
    minNodes: 2,
    ...changing(flaps),
    targets: first,
  },
  'one-node': { description: 'One node is cut off from all others.', minNodes: 2, shape: isolateFirst, targets: first },
  'majority-minority': {
    description: 'A minority of the nodes is cut off from the majority.',
    minNodes: 5,
    shape: splitMinority,
    targets: minority,
  },
  halves: { description: 'The nodes are split into two halves at random.', minNodes: 4, shape: halves, targets: half },
  'majorities-ring': {
    description: 'Every node hears a majority, no two the same one.',
    minNodes: 4,
    shape: majoritiesRing,
    targets: (order) => order,
  },
  bridge: {
    description: 'Two halves that only meet in one node, which hears everybody.',
    minNodes: 3,
    shape: bridge,
    targets: first,
  },
  'one-way': {
    description: 'A minority does not hear the others, but is heard by them.',
    minNodes: 3,
    shape: (order) => oneWay(minority(order), rest(order, minority)),
    targets: minority,
  },
  leader: {
    description: 'The leader is cut off from all others.',
    minNodes: 2,
    atLeader: true,
    shape: isolateFirst,
    targets: first,
  },
  'leader-minority': {
    description: 'The leader and a few others, less than a majority, are cut off from the rest.',
    minNodes: 5,
    atLeader: true,
    shape: splitMinority,
    targets: minority,
  },
  'leader-deaf': {
    description: 'The leader hears nobody; everybody hears the leader.',
    minNodes: 2,
    atLeader: true,
    shape: deafenFirst,
    targets: first,
  },
  'leader-mute': {
    description: 'Nobody hears the leader; the leader hears everybody.',
    minNodes: 2,
    atLeader: true,
    shape: muteFirst,
    targets: first,
  },
  moving: {
    description: 'A minority of the nodes is cut off, and then others, without a pause.',
    minNodes: 3,
    ...changing(moves),
    targets: (order) => order,
  },
  'leader-after-leader': {
    description: 'The leader is cut off, then the next one in its place, and so on.',
    minNodes: 3,
    atLeader: true,
    ...changing(chases),
    targets: (order) => order,
  },
  swizzle: {
    description: 'Single links stop one after the other, and go on in another order.',
    minNodes: 3,
    ...changing(swizzles),
    targets: (order) => order,
  },
} satisfies Record<string, PartitionKind>;
