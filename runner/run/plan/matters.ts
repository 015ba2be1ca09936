import type { RunMatter } from '../../../src/control/machine.js';
import type { Random } from '../../../src/random/random.js';

/**
 * The style of a simulated run.
 * - `everything` uses many nemeses with many kinds of fault.
 * - `focused` repeats a few kinds, because a broad mix rarely produces the same fault twice or two specific faults in a
 *   row.
 * - The others are themes ("matters") with matching nemeses. For example, election bugs need many leader changes, and
 *   durability bugs need many restarts.
 */
export type Style = 'everything' | 'focused' | RunMatter;

/** The relative frequency of each style. */
const SHARES: Readonly<Record<Style, number>> = {
  everything: 1,
  focused: 2,
  leaders: 2,
  disks: 2,
  time: 3,
  members: 1,
  duels: 3,
};

/** Draws a style for a system that supports these themes. */
export function drawStyle(random: Random, matters: readonly RunMatter[] | undefined): Style {
  const isSupported = (style: Style): boolean => {
    const matter = matterOf(style);
    return matter === undefined || matters === undefined || matters.includes(matter);
  };
  const styles = (Object.keys(SHARES) as Style[]).filter(isSupported);
  return random.pick(styles.flatMap((style) => Array.from({ length: SHARES[style] }, () => style)));
}

/** The theme of a style, unless the style has none. */
export function matterOf(style: Style): RunMatter | undefined {
  return style === 'everything' || style === 'focused' ? undefined : style;
}

/** The choices available to runs with a given theme. */
export interface MatterTraits {
  /** The first nemesis is always used. `others` lists how many of the rest may join it; duplicates add weight. */
  readonly nemeses: readonly [string, ...string[]];
  readonly others: readonly number[];
  /** The sequences for runs with rounds. Defaults to all. */
  readonly sequences?: readonly string[];
  /** Operations per second. */
  readonly rates: readonly number[];
  /** How many operations start at the same moment. */
  readonly together: readonly number[];
  /** How many keys are in use at a time. Undefined leaves it to the workload. */
  readonly keys: readonly (number | undefined)[];
  /** For each nemesis, the sets of fault kinds and the fault lengths to draw from. */
  readonly kinds: Readonly<Record<string, readonly (readonly string[])[]>>;
  readonly lengths: Readonly<Record<string, readonly number[]>>;
}

const CHASING = [['leader-after-leader'], ['leader-after-leader'], ['leader-after-leader'], ['moving']] as const;

export const MATTERS: Readonly<Record<RunMatter, MatterTraits>> = {
  leaders: {
    sequences: ['narrow-quorums', 'long-tail', 'leader-after-leader', 'lost-replies', 'revote'],
    nemeses: ['partition', 'kill', 'pause', 'transfer', 'slow', 'packet', 'power', 'members', 'memory'],
    others: [0, 1, 1, 2],
    rates: [15, 25, 50],
    // Gaps appear in the log when a leader fails with several commands in flight.
    together: [1, 5],
    keys: [undefined],
    kinds: { partition: CHASING },
    lengths: { partition: [0.5, 1.5] },
  },
  disks: {
    sequences: ['amnesia', 'blackout', 'ignorant-quorum'],
    nemeses: ['power', 'disk', 'disk', 'kill', 'partition'],
    others: [0, 1, 1, 2],
    rates: [25, 50, 100],
    together: [1],
    keys: [undefined],
    // Test damaged files separately from full or slow disks.
    kinds: {
      power: [
        ['majority', 'all'],
        ['one', 'majority', 'all', 'leader'],
      ],
      disk: [
        ['bit-flip'],
        ['bit-flip'],
        ['bit-flip', 'truncate'],
        ['torn-tail', 'lost-directory'],
        ['full-disk', 'slow-fsync', 'fsync-error'],
      ],
    },
    lengths: { power: [0.1, 0.4], disk: [0.1, 0.4] },
  },
  // Catching a node that still trusts its lease takes frequent requests for a few keys.
  time: {
    sequences: ['depose', 'handover', 'freeze', 'overstay', 'restart-while-cut'],
    nemeses: ['partition', 'slow', 'slow', 'slow', 'transfer', 'transfer', 'transfer', 'clock', 'pause', 'terminate'],
    others: [1, 1, 1, 2],
    rates: [50, 100, 200],
    together: [1],
    keys: [1, 2],
    kinds: {
      partition: [['leader-after-leader'], ['leader-mute'], ['leader-deaf'], ['leader', 'leader-mute', 'leader-deaf']],
      slow: [['to-leader-delay'], ['to-leader-delay', 'one-way-delay']],
    },
    lengths: { partition: [0.2, 0.5, 1], slow: [1, 2] },
  },
  members: {
    sequences: ['members', 'outcast'],
    nemeses: ['members', 'partition', 'kill', 'pause', 'terminate'],
    others: [0, 1, 1, 2],
    rates: [25, 50, 100],
    together: [1],
    keys: [undefined],
    kinds: {},
    lengths: {},
  },
  duels: {
    nemeses: ['kill', 'partition', 'power', 'pause', 'packet'],
    others: [0, 1, 1, 2],
    rates: [50, 100, 400],
    together: [1, 3, 6],
    keys: [1, undefined],
    kinds: {
      kill: [['one'], ['one', 'leader'], ['one', 'majority', 'all']],
      partition: [['moving'], ['swizzle'], ['bridge'], ['leader-after-leader']],
    },
    // A node that restarts immediately still has its earlier messages in flight.
    lengths: { kill: [0.05, 0.2] },
  },
};
