import { nemeses } from '../../registry/built-ins.js';
import type { Step, When } from '../../store/rounds.js';
import { mayNeedSnapshot } from '../../store/snapshots.js';
import { BARE_QUORUMS } from './bare-quorum-sequences.js';
import type { Dice, Sequence } from './dice.js';
import type { FaultTable } from './fault-table.js';
import { HANGING_DISK } from './hanging-disk.js';
import { INTERRUPTED_REJOIN, INTERRUPTED_REJOIN_SEQUENCE } from './interrupted-rejoin.js';
import { LOGGED_SNAPSHOT } from './logged-snapshot.js';
import { RACE } from './names.js';
import { CONNECTIONS } from './connection-sequences.js';
import { WINDOWS } from './window-sequences.js';

export const CUT = 'partition/one-node';
/** A run that allows this fault also allows other cuts after which some nodes still reach both sides. */
export const PARTIAL_CUT = 'partition/bridge';
const CUT_MINORITY = 'partition/majority-minority';
const SUBTLE = ['disk/misdirected-write', 'disk/lost-write'];

export const replaced = (plus: number): When => ({ after: 'replaced', plus });
const started = (step: number, plus = 0): When => ({ after: 'started', step, plus });
const ending = (step: number, plus = 0): When => ({ after: 'ending', step, plus });
const ended = (step: number, plus = 0): When => ({ after: 'ended', step, plus });
const times = (count: number, step: (i: number) => Step): Step[] => Array.from({ length: count }, (_, i) => step(i));

const succeeded = (step: number, plus = 0): When => ({ after: 'replaced', step, plus });
/** Whether a minority has room for the leader and another node. */
const hasRoomForTwo = ({ run }: FaultTable): boolean => (run.nodes ?? 0) >= 5;
/** A stalled link delivers its messages when it heals, which would bring a node up to date too early. */
const LOSING = { with: { drop: 'reset' } } as const;

/** Slows all links until a step ends. That widens the moments between an election and the first commit. */
const slowly = ({ fault, maybe, between }: Dice, step: number, share = 0.5): readonly Step[] =>
  maybe({ fault: fault('slow/all-delay'), at: 'any', delay: between(0.03, 0.08), to: ending(step) }, share);

/** Sets the leader's clock back during the first step, which prolongs a lease that relies on the wall clock. */
const clockBack = (
  { fault, maybe }: Pick<Dice, 'fault' | 'maybe'>,
  from = started(0),
  to = ending(0),
): readonly Step[] => maybe({ fault: fault('clock/bump'), at: 'leader', from, to, with: { offsetsMs: [-30_000] } }, 1);

/** The sequences that are made of ordinary faults. */
export const FAULT_SEQUENCES: Readonly<Record<string, Sequence>> = {
  depose: {
    description: 'Cuts the leader off and sets its clock back until another node leads, then often kills that node.',
    goals: ['successor', 'overlap'],
    steps: ({ fault, maybe, between }) => [
      { fault: fault(CUT, CUT_MINORITY), at: 'leader', to: replaced(between(0.2, 0.6)), load: 'standby' },
      ...clockBack({ fault, maybe }),
      ...maybe({ fault: fault('kill/one'), at: 'leader', from: ending(0), to: { plus: between(0.3, 1.2) } }),
    ],
  },
  'leader-after-leader': {
    description: 'Cuts off each new leader as the previous one rejoins, so that each leaves its own log tail.',
    goals: ['two-successors'],
    steps: (dice) => {
      const { fault, pick, between } = dice;
      const cuts = times(pick(2, 3), (i) => ({
        fault: fault(CUT, CUT_MINORITY),
        at: 'leader',
        ...(i === 0 ? { from: { plus: 0.2 } } : { from: ended(i - 1), beside: 'others', of: i - 1 }),
        to: replaced(between(0, 0.4)),
      }));
      return [...cuts, ...slowly(dice, cuts.length - 1, 0.4)];
    },
  },
  'narrow-quorums': {
    description: 'Removes each leader with a minority before the previous minority returns: quorums share one node.',
    goals: ['two-successors'],
    steps: (dice) => {
      const { fault, pick, between } = dice;
      const last = pick(1, 2, 2);
      const removals = times(last + 1, (i) => ({
        ...(i % 2 === 0
          ? { fault: fault(CUT_MINORITY), ...LOSING }
          : { fault: fault('pause/minority', 'kill/minority') }),
        at: 'leader',
        ...(i === 0 ? {} : { from: succeeded(i - 1, pick(0, between(0, 0.3))), beside: 'others', of: i - 1 }),
        ...(i === 0 && pick(true, false) && { load: 'standby' }),
        to: i === last ? replaced(0.3) : started(i + 1),
      }));
      return [...removals, ...slowly(dice, last, 0.3)];
    },
  },
  'long-tail': {
    description:
      "Lets uncommitted writes pile up in a minority, which returns right after the next leader's first write.",
    goals: ['successor'],
    steps: (dice) => {
      const { fault, maybe, between } = dice;
      return [
        { fault: fault(CUT_MINORITY), at: 'leader', to: started(1), ...LOSING },
        {
          fault: fault('kill/minority'),
          at: 'leader',
          beside: 'others',
          from: { after: 'wrote', step: 0 },
          to: replaced(0.4),
        },
        ...maybe(
          { fault: fault('pause/majority'), at: 'others', from: started(0), to: { plus: between(1, 2.5) } },
          0.3,
        ),
        ...slowly(dice, 0, 0.7),
      ];
    },
  },
  freeze: {
    description: 'Pauses the leader until another node leads, then lets it answer the requests that waited.',
    goals: ['successor', 'overlap'],
    steps: ({ fault, maybe, between }) => [
      { fault: fault('pause/one'), at: 'leader', to: replaced(between(0.15, 0.4)), load: 'standby' },
      ...maybe({ fault: fault(CUT), at: 'same', from: started(0), to: ended(0, between(0.2, 0.5)) }, 0.8),
    ],
  },
  'late-replies': {
    description: 'Holds back the replies to a leader, pauses it until it is replaced, and delivers them as it resumes.',
    goals: ['successor', 'every-fault'],
    steps: ({ fault, between }) => [
      {
        fault: fault('slow/to-leader-delay'),
        at: 'leader',
        delay: between(1.8, 2.3),
        to: ended(1, 0.1),
        load: 'standby',
      },
      { fault: fault('pause/one'), at: 'leader', from: started(0, 0.45), to: replaced(0.1), load: 'standby' },
    ],
  },
  overstay: {
    description: 'Silences the leader while late replies assure it that it still leads.',
    goals: ['successor', 'every-fault'],
    steps: ({ fault, between }) => [
      { fault: fault('slow/to-leader-delay'), at: 'leader', delay: between(0.4, 0.55), to: ending(1) },
      {
        fault: fault('partition/leader-mute'),
        at: 'same',
        from: started(0, 0.6),
        to: replaced(0.3),
        load: 'standby',
        with: { drop: 'stall' },
      },
    ],
  },
  'half-deaf': {
    description: 'Lets the leader only send or only receive.',
    goals: [],
    steps: ({ fault, between }) => [
      { fault: fault('partition/leader-mute', 'partition/leader-deaf'), at: 'leader', to: { plus: between(1.5, 3) } },
    ],
  },
  bridge: {
    description: 'Splits the cluster so that some nodes see both sides.',
    goals: [],
    steps: ({ fault, maybe, between }) => [
      {
        fault: fault('partition/bridge', 'partition/majorities-ring'),
        at: 'follower',
        to: { plus: between(1.5, 3.5) },
      },
      ...maybe({ fault: fault('pause/one'), at: 'leader', from: { plus: between(0.4, 1.5) }, to: { plus: 0.8 } }),
    ],
  },
  behind: {
    description: 'Keeps followers away until the log is compacted, then removes the leader as they catch up.',
    goals: ['snapshot'],
    patient: true,
    steps: ({ fault, maybe, between }) => [
      {
        fault: fault(CUT_MINORITY, 'partition/one-way', 'kill/minority'),
        at: 'follower',
        to: { after: 'behind' },
        ...LOSING,
      },
      {
        fault: fault('pause/minority', CUT_MINORITY),
        at: 'leader',
        beside: 'others',
        from: ended(0, between(0.1, 0.6)),
        to: replaced(0.6),
      },
      ...maybe({ fault: fault('power/one'), at: 'same', from: started(1), to: {} }),
    ],
  },
  'catch-up': {
    description: 'Keeps a follower down until the log is compacted, then restarts it while it receives the snapshot.',
    goals: ['snapshot'],
    patient: true,
    steps: ({ fault, between }) => [
      { fault: fault('kill/one'), at: 'follower', to: { after: 'behind' } },
      { fault: fault('slow/node-delay'), at: 'same', delay: 0.35, from: ending(0), to: started(3) },
      // A transfer begins after two or three round trips, which cannot be seen from outside.
      { fault: fault('kill/one'), at: 'same', from: ended(0, between(1.8, 2.8)), to: {} },
      { fault: fault('kill/one'), at: 'same', from: ended(2, between(2.6, 3.6)), to: {} },
    ],
  },
  'lost-replies': {
    description: 'Lets followers forward requests but hear nothing, and then catch up over slow links.',
    goals: ['every-fault'],
    steps: ({ fault, between }) => [
      {
        fault: fault('partition/one-way'),
        at: 'follower',
        to: { plus: between(0.7, 1.1) },
        load: 'standby',
        ...LOSING,
      },
      { fault: fault('slow/node-delay'), at: 'same', delay: between(0.3, 0.6), from: ending(0), to: { plus: 1 } },
    ],
  },
  blackout: {
    description: 'Cuts the power to all nodes while writes are being acknowledged.',
    goals: [],
    steps: ({ fault, between }) => [{ fault: fault('power/all'), at: 'leader', to: { plus: between(0, 0.1) } }],
  },
  'restart-while-cut': {
    description: 'Restarts the majority while the leader is cut off, and often all nodes once the cut has healed.',
    goals: ['successor', 'overlap'],
    steps: ({ fault, maybe, between }) => [
      { fault: fault(CUT, CUT_MINORITY), at: 'leader', to: replaced(0.2), load: 'standby' },
      { fault: fault('power/majority'), at: 'others', from: started(0), to: {} },
      ...clockBack({ fault, maybe }),
      ...maybe({ fault: fault('power/all'), at: 'any', from: ended(0, between(0, 0.5)), to: {} }),
    ],
  },
  'ignorant-quorum': {
    description: 'Forms the next quorum from nodes that missed the latest writes and one that has just lost power.',
    goals: ['successor', 'overlap'],
    steps: ({ fault }) => [
      { fault: fault(CUT_MINORITY), at: 'follower', to: started(2), ...LOSING },
      {
        fault: fault('pause/minority'),
        at: 'leader',
        beside: 'others',
        from: { after: 'behind', step: 0, most: 2.5 },
        to: replaced(0.3),
      },
      { fault: fault('power/one'), at: 'rest', from: started(1), to: {} },
    ],
  },
  amnesia: {
    description: 'Forms the next quorum from nodes that missed the latest writes and one whose files are damaged.',
    goals: ['every-fault'],
    suits: ({ system }) => system.detectsDataLoss === true,
    steps: ({ fault, between }) => [
      { fault: fault(CUT_MINORITY), at: 'follower', to: started(2), ...LOSING },
      {
        fault: fault('pause/minority'),
        at: 'leader',
        beside: 'others',
        from: started(0, between(0.2, 0.5)),
        to: ending(2),
      },
      {
        fault: fault('disk/bit-flip', 'disk/lost-directory', ...SUBTLE),
        at: 'rest',
        from: started(1),
        to: { plus: 1.5 },
        with: { whom: 'one' },
      },
    ],
  },
  revote: {
    description: "Restarts a voter before it hears from the winner, and lets the election's absentees ask it again.",
    goals: ['successor', 'overlap'],
    steps: ({ fault, between }) => [
      { fault: fault('kill/minority'), at: 'leader', from: started(3), to: started(2) },
      { fault: fault(CUT_MINORITY), at: 'leader', beside: 'others', from: succeeded(0), to: replaced(0.15), ...LOSING },
      { fault: fault('terminate/one'), at: 'rest', from: started(1), to: {} },
      { fault: fault('slow/all-delay'), at: 'any', delay: between(0.08, 0.15), to: started(2) },
    ],
  },
  members: {
    description: 'Cuts the leader off with a minority while the membership changes.',
    goals: ['every-fault'],
    steps: ({ fault, between }) => [
      { fault: fault(CUT_MINORITY), at: 'leader', to: replaced(between(0.3, 0.8)) },
      {
        fault: fault('members/remove-minority', 'members/remove-minority', 'members/remove-one', 'members/replace'),
        at: 'others',
        from: started(0),
        to: ended(0),
      },
    ],
  },
  outcast: {
    description: 'Cuts the leader off with a node that has been removed, and adds that node again meanwhile.',
    goals: ['every-fault'],
    suits: hasRoomForTwo,
    steps: ({ fault, between }) => [
      { fault: fault('members/remove-minority'), at: 'follower', to: started(1, between(0.3, 1)) },
      { fault: fault(CUT_MINORITY), at: 'leader', beside: 'same', from: started(0, 0.1), to: replaced(0.3) },
    ],
  },
  handover: {
    description: 'Transfers leadership while messages to the old leader are late.',
    goals: ['successor'],
    steps: ({ fault, between }) => [
      {
        fault: fault('slow/to-leader-delay'),
        at: 'leader',
        delay: between(0.3, 0.5),
        to: { ...replaced(0.1), most: 2 },
        load: 'standby',
      },
      { fault: fault('transfer/any'), at: 'leader', from: started(0), to: ending(0) },
    ],
  },
  late: {
    description: "Delays the leader's messages, so that they arrive after another node has taken over.",
    goals: ['successor', 'every-fault'],
    steps: ({ fault, between }) => [
      {
        fault: fault('slow/leader-delay', 'slow/one-way-delay'),
        at: 'leader',
        to: ending(1),
        delay: between(0.3, 1.4),
      },
      { fault: fault('kill/one', 'pause/one'), at: 'leader', from: started(0, between(0.3, 1)), to: replaced(0.3) },
    ],
  },
  damage: {
    description: "Damages one node's files, then removes other nodes.",
    goals: ['every-fault'],
    steps: ({ fault, pick, between }) => [
      {
        fault: fault('disk/bit-flip', 'disk/truncate', 'disk/torn-tail', 'disk/lost-directory', ...SUBTLE),
        at: pick('follower', 'leader'),
        to: { plus: between(0.3, 2) },
      },
      {
        fault: fault('kill/one', CUT),
        at: 'others',
        from: started(0, between(0.2, 1)),
        to: { plus: between(0.3, 1.5) },
      },
    ],
  },
};

const CLOCK_AHEAD: Sequence = {
  description: "Sets the leader's clock forward, lets it write, and replaces it with a node whose clock is right.",
  goals: ['successor', 'every-fault'],
  steps: ({ fault, pick, between }) => [
    { fault: fault('clock/bump'), at: 'leader', to: ending(1), with: { offsetsMs: [pick(2000, 30_000, 300_000)] } },
    { fault: fault(CUT, 'kill/one'), at: 'same', from: started(0, between(0.2, 0.6)), to: replaced(0.5) },
  ],
};

/** A split brain shows only if both sides write, and calls that went to the old leader must time out first. */
const SPLIT_MS = 3500;
/** Long enough for a few long forks at a PostgreSQL standby. */
const SLOW_COMMITS_MS = 20_000;

/** The sequences for systems of a particular shape. */
const SPECIAL: Readonly<Record<string, Sequence>> = {
  'slow-commits': {
    description: "Slows the leader's fsyncs, so that transactions begin and end while others are committing.",
    goals: [],
    steps: ({ fault }) => [
      { fault: fault('disk/slow-fsync'), at: 'leader', to: { ms: SLOW_COMMITS_MS }, with: { delayMs: 20 } },
    ],
  },
  'restart-in-minority': {
    description: "Restarts a cut-off leader's follower, which must then discard entries from before and after that.",
    goals: ['every-fault'],
    suits: hasRoomForTwo,
    steps: ({ fault, between }) => [
      // The first restart picks the follower for the other steps.
      { fault: fault('kill/one'), at: 'follower', to: {} },
      {
        fault: fault(CUT_MINORITY),
        at: 'leader',
        beside: 'same',
        from: ended(0, 1),
        to: { ...ended(2, 1.5), leastMs: SPLIT_MS },
      },
      { fault: fault('kill/one'), at: 'same', from: started(1, between(0.2, 0.5)), to: {} },
    ],
  },
  'last-resort': {
    description: 'Keeps a follower away until it is out of sync, and then leaves it as the only one that could lead.',
    goals: ['every-fault'],
    steps: ({ fault }) => [
      { fault: fault(CUT), at: 'follower', to: started(1), ...LOSING },
      // Writes go on only once the follower has been dropped. A correct system then has no successor.
      {
        fault: fault('pause/majority', 'kill/majority'),
        at: 'others',
        from: started(0, 1.5),
        to: { ...replaced(0.2), most: 1.8 },
      },
    ],
  },
  'stale-arbiter': {
    description:
      'Cuts the leader off together with an arbiter, and sets its clock back as it tries to renew its lease.',
    goals: ['successor', 'overlap'],
    steps: ({ fault, maybe }) => [
      // A minority has nodes of each tier, including the one that elects the leader.
      { fault: fault(CUT_MINORITY), at: 'leader', to: replaced(0.2), with: { drop: 'stall' } },
      // The clock jumps while the leader tries to renew its lease, so that the attempt outlasts the cut.
      ...clockBack({ fault, maybe }, started(0, 0.15), ended(0, 0.5)),
    ],
  },
};

/** After a cut of a few seconds, TCP waits up to this long before it sends again. */
const RECONNECT_MS = 4000;
const COMPACTED: When = { after: 'compacted' };
const canCompact = ({ system }: FaultTable): boolean => system.compact !== undefined;

/** The sequences around the commands of an operator. */
export const MAINTENANCE: Readonly<Record<string, Sequence>> = {
  secession: {
    description: 'Asks a cut-off leader to remove enough nodes to make its own side a majority.',
    goals: ['successor'],
    steps: ({ fault, between }) => [
      { fault: fault(CUT_MINORITY), at: 'leader', to: { ...replaced(between(1, 1.5)), leastMs: SPLIT_MS }, ...LOSING },
      { fault: fault('members/remove-minority'), at: 'others', from: started(0), to: ended(0) },
    ],
  },
  'restart-removed': {
    description: 'Removes a node and restarts it with its old data, then restarts the remaining members.',
    goals: ['every-fault'],
    steps: ({ fault, pick, between }) => [
      { fault: fault('members/remove-one'), at: pick('leader', 'follower'), to: ended(1, 1), with: { restarts: true } },
      { fault: fault('kill/all'), at: 'any', from: started(0, between(1, 1.5)), to: {} },
    ],
  },
  'restart-changed': {
    description: 'Removes nodes, compacts the logs and adds the nodes again, then restarts all nodes.',
    goals: ['every-fault'],
    patient: true,
    steps: ({ fault, between }) => [
      { fault: fault('members/remove-one', 'members/remove-minority'), at: 'follower', to: COMPACTED },
      { fault: fault('power/all'), at: 'any', from: ended(0, between(0, 0.5)), to: {} },
    ],
  },
  'remove-absent': {
    description: 'Removes nodes while they are cut off, and then lets them return without knowing of it.',
    goals: ['every-fault'],
    steps: ({ fault, between }) => [
      { fault: fault(CUT_MINORITY), at: 'follower', to: started(1, between(0, 0.3)), with: { drop: 'stall' } },
      {
        fault: fault('members/remove-minority'),
        at: 'same',
        from: started(0, between(0.8, 1.3)),
        to: { ...ended(0, 1.5), leastMs: RECONNECT_MS },
      },
    ],
  },
  'failed-join': {
    description: 'Kills a new member while it joins, removes it, and then lets it join again.',
    goals: [],
    suits: ({ system }) => system.members?.addAndKill !== undefined,
    steps: ({ fault }) => [{ fault: fault('members/remove-one'), at: 'follower', to: {}, with: { failsToJoin: true } }],
  },
  'last-member': {
    description: 'Shrinks the cluster to one member and grows it again, and restarts all nodes after each change.',
    goals: ['every-fault'],
    suits: ({ system }) => system.members?.shrinksToOne === true,
    patient: true,
    steps: ({ fault, pick, between }) => [
      // Other rounds never draw this kind. It is allowed here if the run allows removals at all.
      {
        fault: fault('members/remove-one') && 'members/remove-all-but-one',
        at: pick('leader', 'follower'),
        to: { ...ended(1, 1.5), leastMs: SPLIT_MS },
        with: { restarts: true },
      },
      { fault: fault('kill/one'), at: 'others', from: started(0, between(0.5, 1)), to: {} },
      { fault: fault('kill/all'), at: 'any', from: ended(0, between(0.5, 1)), to: {} },
    ],
  },
  'restart-idle': {
    description: 'Restarts followers that have a snapshot and an empty log, and soon needs them for a quorum.',
    goals: ['compaction', 'successor'],
    suits: (table) => canCompact(table) && table.system.compactKeepsLog !== true,
    patient: true,
    steps: ({ fault, between }) => [
      { fault: fault('kill/minority'), at: 'follower', from: COMPACTED, to: {}, load: 'idle' },
      {
        fault: fault('kill/minority'),
        at: 'leader',
        beside: 'others',
        from: ended(0, between(0.3, 0.8)),
        to: replaced(0.5),
      },
    ],
  },
  'restart-compacted': {
    description: 'Restarts all nodes just after they have compacted their logs, and again after a few more writes.',
    goals: ['compaction'],
    suits: canCompact,
    patient: true,
    steps: ({ fault, between }) => [
      { fault: fault('power/all'), at: 'any', from: COMPACTED, to: {} },
      { fault: fault('kill/all'), at: 'any', from: ended(0, between(1.5, 2.5)), to: {} },
    ],
  },
  'half-compacted': {
    description: 'Restarts a majority while the nodes are compacting their logs.',
    goals: [],
    suits: canCompact,
    patient: true,
    steps: ({ fault, pick }) => [
      { fault: fault('power/majority'), at: 'leader', from: { ...COMPACTED, most: pick(0.001, 0.01, 0.05) }, to: {} },
    ],
  },
  'restart-caught-up': {
    description: 'Lets followers catch up from a snapshot, restarts them at once, and then needs them for a quorum.',
    goals: ['snapshot'],
    patient: true,
    steps: ({ fault, between }) => [
      { fault: fault('kill/minority'), at: 'follower', to: { after: 'behind' } },
      { fault: fault('power/minority'), at: 'same', from: ended(0, between(0.1, 1)), to: {} },
      { fault: fault('kill/minority'), at: 'leader', beside: 'others', from: ended(1), to: replaced(0.5) },
    ],
  },
};

const SNAPSHOT_RACE = 'half-caught-up';
const RACE_KINDS = nemeses[RACE]?.steers === true ? nemeses[RACE].kinds : {};

/** The sequences that steer elections. Each is a single fault, which kills a majority if it kills at all. */
export const RACES: Readonly<Record<string, Sequence>> = Object.fromEntries(
  Object.entries(RACE_KINDS).map(([kind, description]) => [kind, raceSequence(kind, description)]),
);

function raceSequence(kind: string, description: string): Sequence {
  const maySurvive = (table: FaultTable): boolean => !raceKills(kind) || mayKillMajority(table);
  return {
    description,
    // The fault of a race takes effect only if it reaches its decisive moment.
    goals: [],
    suits: (table) => maySurvive(table) && (kind !== SNAPSHOT_RACE || mayNeedSnapshot(table.system)),
    steps: ({ fault }) => [{ fault: fault(`${RACE}/${kind}`), at: 'leader', to: { after: 'played' } }],
  };
}

function raceKills(kind: string): boolean {
  return nemeses[RACE]?.kindNeeds?.[kind]?.includes('kill') === true;
}

function mayKillMajority(table: FaultTable): boolean {
  const objection = table.rule('kill', 'system') ?? table.rule('kill/majority', 'system', 'deployment');
  return objection === undefined;
}

export const SEQUENCES: Readonly<Record<string, Sequence>> = {
  ...FAULT_SEQUENCES,
  'clock-ahead': CLOCK_AHEAD,
  ...SPECIAL,
  'hanging-disk': HANGING_DISK,
  [INTERRUPTED_REJOIN]: INTERRUPTED_REJOIN_SEQUENCE,
  'logged-snapshot': LOGGED_SNAPSHOT,
  ...BARE_QUORUMS,
  ...MAINTENANCE,
  ...WINDOWS,
  ...CONNECTIONS,
  ...RACES,
};
