import { z } from 'zod';
import {
  aimAtLeader,
  grudgeFaults,
  type FaultStart,
  type LinkFault,
  type Random,
  type Run,
} from '../../src/internal.js';
import { SHAPES, sidesOf } from './shapes.js';

/** The parameters of a partition, in addition to its kind and node order. */
export const cutSchema = z.object({
  drop: z.enum(['stall', 'reset']),
  /** Whether a cut in a tier or group leaves the links to all other nodes intact. */
  inside: z.literal(true).optional(),
  /** A cut that does not change first spends at least this long on closing every connection, also each new one. */
  hangUpMs: z.number().positive().optional(),
  downMs: z.number().min(10).optional(),
  upMs: z.number().min(10).optional(),
  stepMs: z.number().min(10).optional(),
  /**
   * The sequence of shapes and node orders for a moving partition. A partition that follows the leader uses only the
   * shapes, with the leader first.
   */
  moves: z
    .array(
      z.object({
        order: z.array(z.string()),
        shape: z.enum(['alone', 'deaf', 'mute', 'minority', 'halves', 'bridge']),
      }),
    )
    .optional(),
  /** For a swizzle, the links as [sender, receiver], in the order they are cut (`stops`) and restored (`goesOn`). */
  stops: z.array(z.array(z.string())).optional(),
  goesOn: z.array(z.array(z.string())).optional(),
});

export type CutStart = FaultStart & z.infer<typeof cutSchema>;
type CourseStart = Omit<z.infer<typeof cutSchema>, 'drop'>;

/** A changing partition, as an initial cut and a repeating sequence of steps. */
export interface Course {
  readonly first: readonly LinkFault[];
  /** Each step replaces the cut after a delay. If `cut` returns undefined, the previous cut stays. */
  readonly steps: readonly {
    readonly afterMs: number;
    readonly cut: (signal: AbortSignal) => Promise<readonly LinkFault[] | undefined>;
  }[];
}

/** A kind of changing partition. `draw` makes the random choices, and `course` turns them into steps. */
export interface CourseKind {
  readonly draw: (nodes: readonly string[], random: Random) => CourseStart;
  readonly course: (start: CourseStart, nodes: readonly string[], drop: Drop, run: Run) => Course;
}

type Drop = 'stall' | 'reset';

/** Step lengths, ranging from a heartbeat to about an election. */
const STEPS_MS = [60, 120, 250, 400] as const;
const LONG_STEPS_MS = [...STEPS_MS, 800] as const;
const MOVES = 8;

type Shape = NonNullable<CourseStart['moves']>[number]['shape'];

/** Returns a function that makes the cuts of one course. */
function cutter({ inside }: CourseStart, drop: Drop, run: Run) {
  return (shape: Shape, order: readonly string[]): readonly LinkFault[] =>
    grudgeFaults(SHAPES[shape](sidesOf(order, run, inside)), drop);
}

function drawMoves(
  nodes: readonly string[],
  random: Random,
  shapes: readonly Shape[],
): NonNullable<CourseStart['moves']> {
  return Array.from({ length: MOVES }, () => ({ order: [...random.shuffle(nodes)], shape: random.pick(shapes) }));
}

/** Adds the system's detection time to each step of a changing cut, so that it notices every one. */
export function noticeable(start: CourseStart, { system: { detectionMs = 0 }, faultLengthMs = 0 }: Run): CourseStart {
  if (faultLengthMs <= detectionMs) return start;
  const step = start.downMs === undefined ? 'stepMs' : 'downMs';
  return { ...start, [step]: (start[step] ?? 0) + detectionMs };
}

/** Repeatedly isolates and reconnects one node. */
export const flaps: CourseKind = {
  draw: (_, random) => ({ downMs: random.pick(STEPS_MS), upMs: random.pick(STEPS_MS) }),
  course: (start, nodes, drop, run) => {
    const { downMs = STEPS_MS[0], upMs = STEPS_MS[0] } = start;
    const first = cutter(start, drop, run)('alone', nodes);
    return {
      first,
      steps: [
        { afterMs: downMs, cut: async () => [] },
        { afterMs: upMs, cut: async () => first },
      ],
    };
  },
};

/** Switches to a different cut at every step, without healing in between. */
export const moves: CourseKind = {
  draw: (nodes, random) => ({
    stepMs: random.pick(LONG_STEPS_MS),
    moves: drawMoves(nodes, random, ['alone', 'alone', 'minority', 'deaf', 'mute', 'halves', 'bridge']),
  }),
  course: (start, _, drop, run) => {
    const { stepMs = STEPS_MS[0], moves: all = [] } = start;
    const cutFor = cutter(start, drop, run);
    const [first = [], ...later] = all.map(({ order, shape }) => cutFor(shape, order));
    return { first, steps: [...later, first].map((faults) => ({ afterMs: stepMs, cut: async () => faults })) };
  },
};

/** Cuts off the current leader in one or both directions, and reconnects it when it cuts off the next. */
export const chases: CourseKind = {
  draw: (nodes, random) => ({
    stepMs: random.pick(STEPS_MS),
    moves: drawMoves(nodes, random, ['alone', 'alone', 'alone', 'minority', 'deaf', 'mute']),
  }),
  course: (start, nodes, drop, run) => {
    const { stepMs = STEPS_MS[0], moves: all = [] } = start;
    const cutFor = cutter(start, drop, run);
    const [first = 'alone', ...later] = all.map(({ shape }) => shape);
    const cut =
      (shape: Shape) =>
      async (signal: AbortSignal): Promise<readonly LinkFault[] | undefined> => {
        const { order, leader } = await aimAtLeader(run, nodes, signal);
        return leader === null ? undefined : cutFor(shape, order);
      };
    return {
      first: cutFor(first, nodes),
      steps: [...later, first].map((shape) => ({ afterMs: stepMs, cut: cut(shape) })),
    };
  },
};

/**
 * Cuts some links one by one and restores them in a different order (swizzle-clogging: Wilson, "Testing Distributed
 * Systems with Deterministic Simulation", Strange Loop 2014).
 */
export const swizzles: CourseKind = {
  draw: (nodes, random) => {
    const links = nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => [from, to]));
    const stops = random.shuffle(links).slice(0, 2 + random.int(links.length - 1));
    return { stepMs: random.pick([20, 60, 120]), stops, goesOn: [...random.shuffle(stops)] };
  },
  course: ({ stepMs = STEPS_MS[0], stops = [], goesOn = [] }, _, drop) => {
    const there = cutsIn(stops, drop);
    const back = cutsIn(goesOn, drop);
    const stopping = there.map((_link, i) => there.slice(0, i + 1));
    const going = back.map((_link, i) => back.slice(i + 1));
    return {
      first: stopping[0] ?? [],
      steps: [...stopping.slice(1), ...going, ...stopping.slice(0, 1)].map((cut) => ({
        afterMs: stepMs,
        cut: async () => cut,
      })),
    };
  },
};

function cutsIn(pairs: readonly (readonly string[])[], drop: Drop): readonly LinkFault[] {
  return pairs.flatMap(([from, to]) => (from === undefined || to === undefined ? [] : [{ from, to, drop }]));
}
