import { z } from 'zod';
import type { Random, RunMatter } from '../../src/internal.js';

const range = z.tuple([z.number().nonnegative(), z.number().nonnegative()]);

/** The delivery models for messages between nodes. In all but `fifo`, a message can reach a later incarnation. */
export const ORDERS = {
  fifo: 'like TCP: each link delivers in order, and a connection closes when either program exits',
  uniform: 'every message has its own delay and may overtake any other',
  stragglers: 'most messages are fast, but a few of every type arrive long after they are obsolete',
  priorities:
    'every link is fast or very slow and changes speed a few times, ' +
    'like priorities in a scheduler (after PCT, Burckhardt et al., ASPLOS 2010)',
  rounds:
    'messages arrive together at the end of a round, or a whole link loses its round: ' +
    'communication-closed rounds (after Drăgoi et al., OOPSLA 2020)',
  // After ByzzFuzz, OOPSLA 2023.
  sorts:
    'each message type on each link is treated differently, and this changes over time: normal, very slow, ' +
    'mostly lost, or duplicated with a copy that may arrive much later',
} as const;

/**
 * The setting of a simulated world, as stored in the plan. It holds exactly the parameters that are drawn from the
 * seed. Times are in milliseconds, and rates range from 0 to 1.
 */
export const simSettingSchema = z.strictObject({
  network: z
    .strictObject({
      order: z.enum(Object.keys(ORDERS) as [keyof typeof ORDERS, ...(keyof typeof ORDERS)[]]).default('fifo'),
      /**
       * The range of uniform message delays between nodes. With `priorities` it bounds the log-uniform delay of each
       * link, and with `sorts` that of each message type.
       */
      delayMs: range.default([0.2, 2]),
      /**
       * The rates of loss and duplication apart from injected faults. With `rounds`, a link loses whole rounds at this
       * rate. With `sorts`, the rates apply only to the affected message types.
       */
      lossRate: z.number().min(0).max(1).default(0),
      duplicateRate: z.number().min(0).max(1).default(0),
      /** How often speeds change with `priorities` and `sorts`. `roundMs` is the length of a round with `rounds`. */
      changesPerSecond: z.number().nonnegative().default(0.3),
      roundMs: z.number().positive().default(10),
      /** With `stragglers`, the share of messages that are late, by at most the maximum delay. */
      lateRate: z.number().min(0).max(1).default(0.1),
      /**
       * The links, such as `n1>n2`, and the interval to which these settings apply. Elsewhere, messages are fast and
       * never lost. Defaults to all links and the whole run.
       */
      troubled: z.array(z.string()).exactOptional(),
      troubledMs: range.exactOptional(),
      /** The one-way latency between clients and nodes. */
      clientMs: range.default([0.1, 0.6]),
      /** The network's seed. Changing it changes the fate of every message. */
      seed: z.int().default(0),
    })
    .prefault({}),
  disk: z
    .strictObject({
      /** The durations of a write to the page cache, an fsync and a rename. Short ones are more likely. */
      writeMs: range.default([0.01, 0.2]),
      syncMs: range.default([0.2, 6]),
      nameMs: range.default([0.01, 1]),
      /**
       * The probabilities that a power cut tears an unsynced write, leaves zeros of its length, or exposes an
       * intermediate version that was written back.
       */
      torn: z.number().min(0).max(1).default(0.4),
      zeros: z.number().min(0).max(1).default(0.05),
      writeBack: z.number().min(0).max(1).default(0.1),
    })
    .prefault({}),
  clocks: z
    .strictObject({
      /** The clocks' rate error as a fraction of the maximum that the system allows. */
      drift: z.number().min(0).max(1).default(0),
    })
    .prefault({}),
  /** From the start of a program to its first instruction. */
  startMs: range.default([5, 40]),
});

export type SimSetting = z.infer<typeof simSettingSchema>;

/** A quiet world with fast, ordered, reliable messages and no clock drift. */
export const CALM: SimSetting = simSettingSchema.parse({});

/**
 * Draws a setting for swarm testing (Groce et al., ISSTA 2012). Each run gets only some kinds of trouble, a few of them
 * heavily.
 */
export function drawSetting(random: Random, matter?: RunMatter): SimSetting {
  const order = random.pick(
    matter === 'time'
      ? (['fifo', 'fifo', 'fifo', 'stragglers', 'uniform'] as const)
      : ([
          'fifo',
          'fifo',
          'uniform',
          'stragglers',
          'stragglers',
          'stragglers',
          'priorities',
          'rounds',
          'sorts',
          'sorts',
        ] as const),
  );
  return {
    network:
      matter === 'duels' && order !== 'fifo'
        ? drawDuel(random.fork('network'))
        : drawNetwork(order, random.fork('network')),
    disk: drawDisk(random.fork('disk'), matter),
    clocks: { drift: random.fork('clocks').float() < 0.6 ? 1 : 0 },
    startMs: [5, random.fork('start').pick([20, 40, 150])],
  };
}

function drawNetwork(order: SimSetting['network']['order'], random: Random): SimSetting['network'] {
  const clientMs: [number, number] = [0.1, random.pick([0.3, 0.6, 3])];
  const seed = random.int(2 ** 31);
  const quiet = { ...CALM.network, order, clientMs, seed };
  const duplicateRate = random.pick([0, 0, 0.02, 0.2]);
  const lossRate = random.pick([0, 0, 0.005, 0.03]);
  switch (order) {
    case 'fifo':
      return {
        ...quiet,
        delayMs: random
          .pick([
            [0.2, 2],
            [0.2, 1],
            [1, 5],
            [0.1, 10],
            [5, 15],
          ] as const)
          .slice() as [number, number],
        lossRate: random.float() < 0.75 ? 0 : lossRate,
      };
    case 'uniform':
      return { ...quiet, delayMs: [0.1, random.pick([4, 15, 40, 80])], lossRate, duplicateRate };
    case 'stragglers':
      return {
        ...quiet,
        delayMs: [0.2, random.pick([100, 400, 1500])],
        lateRate: random.pick([0.05, 0.2, 0.4]),
        lossRate,
        duplicateRate,
      };
    case 'priorities':
      return {
        ...quiet,
        delayMs: [0.2, random.pick([20, 60, 150])],
        changesPerSecond: random.pick([0.2, 0.5, 1]),
        lossRate: lossRate / 2,
        duplicateRate,
      };
    case 'sorts':
      return {
        ...quiet,
        delayMs: [0.3, random.pick([100, 400, 1500, 4000])],
        changesPerSecond: random.pick([0.2, 0.7, 2]),
        lossRate: random.pick([0.3, 0.8]),
        duplicateRate: random.pick([0, 0.3, 0.8]),
      };
    case 'rounds':
      return { ...quiet, roundMs: random.pick([4, 10, 20]), lossRate: random.pick([0.02, 0.1, 0.2]), duplicateRate };
  }
}

/**
 * For dueling proposers, delays about as long as a proposal are more effective than huge ones, and loss may be high.
 */
function drawDuel(random: Random): SimSetting['network'] {
  return {
    ...drawNetwork('stragglers', random),
    delayMs: [0.1, random.pick([15, 50, 200])],
    lateRate: 0.3,
    lossRate: random.pick([0, 0.1, 0.3]),
    duplicateRate: 0.1,
  };
}

/** Runs that focus on timing get a fast disk, because a slow one hides millisecond races. */
function drawDisk(random: Random, matter: RunMatter | undefined): SimSetting['disk'] {
  const quick = matter === 'time' || matter === 'duels';
  return {
    ...CALM.disk,
    syncMs: random
      .pick(
        quick
          ? ([
              [0.2, 6],
              [0.1, 2],
              [0.1, 2],
            ] as const)
          : ([
              [0.2, 6],
              [0.1, 2],
              [1, 25],
              [0.1, 80],
            ] as const),
      )
      .slice() as [number, number],
    torn: random.pick([0.2, 0.5, 0.9]),
    zeros: random.pick([0, 0.05, 0.3]),
  };
}

/** The same setting with a new network seed. */
export function reseed(setting: unknown, random: Random): SimSetting {
  const world = simSettingSchema.parse(setting ?? {});
  return { ...world, network: { ...world.network, seed: random.int(2 ** 31) } };
}

/** A world in which every message takes a millisecond, and every fsync two. */
const STILL: SimSetting = {
  ...CALM,
  network: { ...CALM.network, delayMs: [1, 1], clientMs: [0.5, 0.5] },
  disk: { ...CALM.disk, writeMs: [0.1, 0.1], syncMs: [2, 2], nameMs: [0.1, 0.1] },
  startMs: [10, 10],
};

/** Candidates for shrinking: entirely quiet settings, and single steps toward one. */
export function calmer(setting: unknown): {
  readonly whole: readonly SimSetting[];
  readonly single: readonly ((setting: unknown) => SimSetting)[];
} {
  const { seed } = simSettingSchema.parse(setting ?? {}).network;
  const seeded = (world: SimSetting): SimSetting => ({ ...world, network: { ...world.network, seed } });
  const step =
    (change: (world: SimSetting) => SimSetting) =>
    (world: unknown): SimSetting =>
      change(simSettingSchema.parse(world ?? {}));
  return {
    whole: [seeded(STILL), seeded(CALM)],
    single: [
      step((world) => ({ ...world, clocks: { drift: 0 } })),
      step((world) => ({ ...world, disk: STILL.disk, startMs: STILL.startMs })),
      step((world) => ({ ...world, network: { ...world.network, lossRate: 0 } })),
      step((world) => ({ ...world, network: { ...world.network, duplicateRate: 0 } })),
      step((world) => ({ ...world, network: { ...world.network, order: 'fifo', delayMs: STILL.network.delayMs } })),
      step((world) => ({
        ...world,
        network: { ...world.network, delayMs: [world.network.delayMs[0], world.network.delayMs[1] / 2] },
      })),
    ],
  };
}

/** The links to which a setting's network trouble applies, in a cluster of `nodes` nodes. */
export function troubledLinks(setting: unknown, nodes: number): readonly string[] {
  const names = Array.from({ length: nodes }, (_, i) => `n${i + 1}`);
  const all = names.flatMap((from) => names.filter((to) => to !== from).map((to) => `${from}>${to}`));
  const { troubled } = simSettingSchema.parse(setting ?? {}).network;
  return troubled === undefined ? all : all.filter((link) => troubled.includes(link));
}

/** Restricts a setting's network trouble to `links`, or to the part of its interval within `timeMs`. */
export function confine(
  setting: unknown,
  { links, timeMs }: { readonly links?: readonly string[]; readonly timeMs?: readonly [number, number] },
): SimSetting {
  const world = simSettingSchema.parse(setting ?? {});
  const { troubledMs: [from, to] = [0, Infinity] } = world.network;
  return {
    ...world,
    network: {
      ...world.network,
      ...(links === undefined ? {} : { troubled: [...links] }),
      ...(timeMs === undefined
        ? {}
        : { troubledMs: [Math.max(from, timeMs[0]), Math.max(from, Math.min(to, timeMs[1]))] }),
    },
  };
}
