import type { RunMatter } from '../../../src/control/machine.js';
import type { Random } from '../../../src/random/random.js';

/**
 * What a run is like. `everything`: many nemeses with many kinds of fault. `focused`: few with few kinds, but these
 * again and again: what needs the same thing twice, or two things in a row, hardly happens where everything does. The
 * others are about one matter, with the nemeses that go with it: what goes wrong when leaders change needs many
 * changes, and what disks lose many restarts.
 */
export type Style = 'everything' | 'focused' | RunMatter;

/** How often each comes up. */
const SHARES: Readonly<Record<Style, number>> = {
  everything: 1,
  focused: 2,
  leaders: 2,
  disks: 2,
  time: 3,
  members: 1,
  duels: 3,
};

/** A style for a system with these matters. */
export function drawStyle(random: Random, matters: readonly RunMatter[] | undefined): Style {
  const styles = (Object.keys(SHARES) as Style[]).filter(
    (style) => style === 'everything' || style === 'focused' || (matters?.includes(style) ?? true),
  );
  return random.pick(styles.flatMap((style) => Array.from({ length: SHARES[style] }, () => style)));
}

/** What the runs about a matter have in common. */
interface MatterTraits {
  /** The first is always there; of the others, which may stand here more than once, as many as `others` says. */
  readonly nemeses: readonly [string, ...string[]];
  readonly others: readonly number[];
  /** Operations a second. */
  readonly rates: readonly number[];
  /** How many of them begin at the same moment. */
  readonly together: readonly number[];
  /** Keys in use at a time; undefined: as the workload likes. */
  readonly keys: readonly (number | undefined)[];
  /** By nemesis: sets of kinds, one of which it keeps to, and the length of its faults. */
  readonly kinds: Readonly<Record<string, readonly (readonly string[])[]>>;
  readonly lengths: Readonly<Record<string, readonly number[]>>;
}

const CHASING = [['leader-after-leader'], ['leader-after-leader'], ['leader-after-leader'], ['moving']] as const;

export const MATTERS: Readonly<Record<RunMatter, MatterTraits>> = {
  leaders: {
    nemeses: ['partition', 'kill', 'pause', 'transfer', 'slow', 'packet', 'power', 'members', 'memory'],
    others: [0, 1, 1, 2],
    rates: [15, 25, 50],
    // Several commands under way when a leader falls leave gaps.
    together: [1, 5],
    keys: [undefined],
    kinds: { partition: CHASING },
    lengths: { partition: [0.5, 1.5] },
  },
  disks: {
    nemeses: ['power', 'disk', 'disk', 'kill', 'partition'],
    others: [0, 1, 1, 2],
    rates: [25, 50, 100],
    together: [1],
    keys: [undefined],
    // Files that are damaged are one matter, disks that are full or slow another.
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
  // Whoever still relies on a lease must be asked while it does: by many, for few keys.
  time: {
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
    // Who comes back at once finds what it has sent still on its way.
    lengths: { kill: [0.05, 0.2] },
  },
};
