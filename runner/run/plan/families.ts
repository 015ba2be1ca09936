/**
 * What a run plays. Each entry is a family of rounds, and says which runs get it and what they owe it.
 *
 * A run first plays the owed rounds, by priority, then the extra ones, and only then repeats. Families of equal rank
 * divide the time by their shares (see `nextRound`). A sequence whose faults the run does not have is left out, and so
 * is one that an earlier family has taken. `npm run finds` measures what a change to this table does. Applications have
 * their own table, in `application.ts`.
 */
import { PRIORITY } from '../../store/families.js';
import {
  CONNECTION_SEQUENCES,
  CRASH_POINTS,
  ERROR_POINTS,
  forHiddenShard,
  REQUEST_SEQUENCES,
} from '../../store/rounds.js';
import { USUAL_LOAD_MS } from '../../store/timing.js';
import type { FamilyRule } from './family.js';
import { INTERRUPTED_REJOIN } from './interrupted-rejoin.js';
import { MID_UPDATE } from './power.js';
import { powerCycle } from './power-cycles.js';
import type { RunShape } from './run-shape.js';
import { leaderLosses, shardRounds } from './shard-rounds.js';
import { tierRounds } from './tier-rounds.js';

/** A shorter --time has room only for failovers. The other two are needed for faults of 5 s and of 22 s. */
export const LEAST_TIME_MS = { usual: 30_000, long: 60_000, longest: 120_000 };

/** In each of these lists, the sequences that find the most bugs come first. */
const OWED_FAILOVERS = [
  'depose',
  'blackout',
  'narrow-quorums',
  'lost-replies',
  'handover',
  'outcast',
  'ignorant-quorum',
  'long-tail',
  'restart-while-cut',
  'freeze',
  'clock-ahead',
  'overstay',
  'amnesia',
];
const EXTRA_FAILOVERS = [
  'revote',
  'leader-after-leader',
  'members',
  'late-replies',
  'late',
  'half-deaf',
  'bridge',
  'damage',
];
const FAILOVERS = [...OWED_FAILOVERS, ...EXTRA_FAILOVERS];
const OWED_RACES = ['second-winner', 'stale-votes', 'half-repaired', 'seesaw'];
const EXTRA_RACES = ['unheard-winner', 'stale-acks', 'comeback', 'half-caught-up'];
const SNAPSHOTS = ['behind', 'catch-up'];
const MEMBERSHIP = [
  'secession',
  'remove-absent',
  'failed-join',
  'last-member',
  'restart-changed',
  'restart-removed',
  'outcast',
];
const COMPACTIONS = ['restart-idle', 'restart-compacted', 'restart-caught-up', 'catch-up', 'half-compacted'];
const TIMEOUTS = ['long-cut', 'long-pause'];
/** A user's first run tests a bundled system, and should take a minute. There, these sequences are only extra. */
const SLOW_FOR_FIRST_RUN = ['held-requests', 'half-repaired', 'seesaw', ...TIMEOUTS];

const POWER_CYCLES = 30;
/** A cut right after an acknowledgment is at no point, so a run with points still owes a few power cycles. */
const CYCLES_BESIDE_POINTS = 4;
const POINTS_SHARE = 60;
const LOSSES = 10;
/** How often a nemesis may try another kind of fault, if none has taken effect. */
const TRIES = 3;

export const FAMILIES: readonly FamilyRule[] = [
  {
    name: 'probe',
    description: 'Measures how long a failover takes. That time is called an election.',
    suits: (run) => run.needsProbe,
    // With nothing to measure, the faults for single requests go first, so that a finding has no other fault to blame.
    priority: (run) => (run.system.failover === false && run.isDefault ? PRIORITY.eachPart : PRIORITY.probe),
    share: 100,
    where: 'leader',
    owed: (draw) => draw.probe(),
  },
  {
    name: 'requested-faults',
    description: 'Injects the faults at named nodes, and those of plug-ins.',
    priority: PRIORITY.requested,
    share: 5,
    owed: (draw, run) => run.requestedFaults.map((fault) => draw.single(fault)),
  },
  {
    name: 'requested-sequences',
    description: 'Plays the sequences that the options name.',
    priority: PRIORITY.requested,
    share: 60,
    owed: (draw, run) => draw.requested(run.requestedSequences),
    repeats: (draw, run, count) => draw.requested(draw.shuffled(run.requestedSequences, count)),
  },
  {
    name: 'requests',
    description: 'Abandons, cuts and delays single requests.',
    suits: (run) => run.isDefault && !isShort(run),
    // These faults find little in databases, and much in services that are built on them.
    priority: (run) => (run.isKnown ? PRIORITY.usual : PRIORITY.early),
    share: 6,
    // A slow service has only about ten writes abandoned in one round.
    owed: (draw, run) =>
      draw.each([...(run.isKnown ? [] : ['abandoned-calls']), ...affordable(REQUEST_SEQUENCES, run)]),
    extra: (draw) => draw.once(REQUEST_SEQUENCES),
    repeats: (draw, _run, count) => draw.repeats(REQUEST_SEQUENCES, count),
  },
  {
    name: 'connections',
    description: 'Loses, delays and resets the messages of clients, whose drivers may then send a write twice.',
    suits: (run) => run.isDefault && !isShort(run),
    priority: PRIORITY.early,
    share: 6,
    isDispensable: (run) => putsPointsFirst(run) && !run.namesNemeses,
    owed: (draw) => draw.once(CONNECTION_SEQUENCES),
  },
  {
    name: 'slow-commits',
    description: 'Lets transactions begin and end while others are committing.',
    suits: (run) => run.isDefault && run.hasReplicatedTransactions && run.fixedTimeMs > USUAL_LOAD_MS,
    priority: PRIORITY.early,
    share: 2,
    owed: (draw) => draw.once(['slow-commits']),
  },
  {
    name: 'arbiters',
    description: 'Misleads the tier that elects the leader of another.',
    suits: (run) => run.isDefault && run.hasArbiters && run.fixedTimeMs > USUAL_LOAD_MS,
    priority: PRIORITY.early,
    share: 5,
    owed: (draw) => draw.once(['stale-arbiter']),
  },
  {
    name: 'replicas-in-sync',
    description: 'Offers a controller a replica that is out of sync as the only possible leader.',
    // If the controller accepts that offer, the user's own data loses writes too.
    suits: (run) => run.isDefault && run.hasElections && run.hasDisposableData && appointsLeaders(run) && !isShort(run),
    priority: PRIORITY.early,
    share: 20,
    owed: (draw, run) => draw.inAnyGroup(draw.once(['last-resort']), run.fixedKeys),
  },
  {
    name: 'shards',
    description: 'Removes the leader of every shard in several ways, if the system reports shards.',
    suits: (run) => run.mayHaveShards,
    priority: PRIORITY.eachPart,
    share: 60,
    budgetMs: (run) => (appointsLeaders(run) ? 60_000 : 120_000),
    where: 'each-group',
    owed: ({ faults }, run) => (appointsLeaders(run) ? leaderLosses(faults, run) : shardRounds(faults, run)),
  },
  {
    name: 'tiers',
    description: 'Kills and pauses a node of every tier, and cuts the tiers apart.',
    priority: PRIORITY.eachPart,
    share: 10,
    owed: ({ faults }, { tiered }) => (tiered === undefined ? [] : tierRounds(tiered, faults)),
  },
  {
    name: CRASH_POINTS,
    description: 'Crashes a node of each tier at every point among its file operations, while maintenance runs.',
    priority: priorityOfPoints,
    share: POINTS_SHARE,
    budgetMs: pointsBudgetMs,
    // A node that restarts is not appointed again before it has caught up, so it matters less what it has kept.
    isDispensable: (run) => run.isDefault && appointsLeaders(run),
    owed: (_draw, run) => run.pointRounds,
  },
  {
    name: ERROR_POINTS,
    description: 'Lets each file operation of a node in each tier fail once, and then restarts that node.',
    priority: priorityOfPoints,
    share: (run) => (putsPointsFirst(run) ? POINTS_SHARE : 20),
    joins: (run) => (putsPointsFirst(run) && !run.namesErrors ? CRASH_POINTS : undefined),
    budgetMs: errorsBudgetMs,
    isDispensable: (run) => run.isDefault && !run.namesErrors && appointsLeaders(run),
    owed: (_draw, run) => run.errorRounds,
  },
  {
    name: 'power-cuts',
    description: 'Cuts the power to all nodes. A run without crash points also gets cuts at random steps of updates.',
    suits: (run) => run.isGeneral && run.hasElections && run.faults.includes(MID_UPDATE),
    share: 15,
    budgetMs: 20_000,
    owed: (draw, run) => [...draw.once(['blackout']), ...times(hasPoints(run) ? 0 : 3, () => draw.midUpdate())],
  },
  {
    name: 'membership',
    description: 'Removes and adds members around cuts and restarts.',
    suits: getsMaintenance,
    share: 30,
    budgetMs: 100_000,
    owed: (draw) => draw.once(MEMBERSHIP),
    repeats: (draw, _run, count) => draw.repeats(MEMBERSHIP, count),
  },
  {
    name: 'compactions',
    description: 'Restarts nodes while they take, send and install snapshots.',
    suits: (run) =>
      getsMaintenance(run) && (run.system.compact !== undefined || run.system.compactsAfter !== undefined),
    share: 25,
    budgetMs: 60_000,
    owed: (draw, run) => draw.once(COMPACTIONS.filter((name) => !isCoveredByPoints(name, run))),
    extra: (draw) => draw.once(COMPACTIONS),
    repeats: (draw, _run, count) => draw.repeats(COMPACTIONS, count),
  },
  {
    name: 'handovers',
    description: 'Transfers leadership, even if the failovers use up their time.',
    suits: getsMaintenance,
    share: 4,
    owed: (draw) => draw.once(['handover']),
  },
  {
    name: 'subject',
    description: "Plays the sequences of the schedule's subject.",
    suits: (run) => run.hasElections,
    share: 60,
    budgetMs: 240_000,
    owed: (draw, run) => draw.once(isShort(run) ? run.subjectSequences : unplayedFirst(run.subjectSequences)),
    repeats: (draw, run, count) => draw.repeats(run.subjectSequences, count),
  },
  {
    name: 'failovers',
    description: 'Combines two or three faults around a change of leader.',
    suits: (run) => run.isDefault && run.hasElections,
    share: 40,
    budgetMs: (run) => (run.isBundled ? 22_000 : 90_000),
    isDispensable: appointsLeaders,
    owed: (draw, run) => draw.once(isShort(run) ? OWED_FAILOVERS : draw.varied(OWED_FAILOVERS)),
    extra: (draw) => draw.once(EXTRA_FAILOVERS),
    repeats: (draw, _run, count) => draw.repeats(FAILOVERS, count),
  },
  {
    name: 'races',
    description: 'Steers elections.',
    suits: (run) => run.isDefault && run.hasElections,
    share: 25,
    budgetMs: (run) => (run.isBundled ? 30_000 : 60_000),
    owed: (draw, run) => draw.once(affordable(OWED_RACES, run)),
    extra: (draw) => draw.once([...OWED_RACES, ...EXTRA_RACES]),
  },
  {
    name: 'snapshots',
    description: 'Keeps followers away until they need a snapshot.',
    suits: (run) => run.isDefault && run.hasElections && !appointsLeaders(run) && !isShort(run),
    share: 6,
    // Crash points let a node install a snapshot at its start. A running node must also update caches and readers.
    owed: (draw, run) => (crashesInSnapshots(run) ? draw.onceWithoutCrashes('behind') : draw.once(['behind'])),
    extra: (draw) => draw.once(SNAPSHOTS),
    repeats: (draw, _run, count) => draw.repeats(SNAPSHOTS, count),
  },
  {
    name: 'log-repairs',
    description: "Makes a node of the user's own system truncate a log that it has partly read back from disk.",
    suits: (run) => run.isDefault && run.hasElections && !run.isKnown && !isShort(run),
    share: 6,
    owed: (draw) => draw.once(['restart-in-minority']),
  },
  {
    name: 'strikes',
    description: 'Stops operations between two steps, and then removes their node.',
    suits: (run) => run.isDefault && !isShort(run),
    share: 8,
    isDispensable: appointsLeaders,
    owed: (draw) => draw.inAnyTier(draw.once(['strike'])),
    repeats: (draw, _run, count) => draw.inAnyTier(draw.repeats(['strike'], count)),
  },
  {
    name: 'timeouts',
    description: 'Outlasts the timeouts of locks and transactions.',
    suits: (run) => run.isDefault && run.fixedTimeMs >= LEAST_TIME_MS.long,
    share: 8,
    budgetMs: 20_000,
    isDispensable: appointsLeaders,
    owed: (draw, run) => draw.inAnyTier(draw.once(affordable(TIMEOUTS, run))),
    extra: (draw) => draw.inAnyTier(draw.once(TIMEOUTS)),
    repeats: (draw, _run, count) => draw.inAnyTier(draw.repeats(TIMEOUTS, count)),
  },
  {
    name: 'leases',
    description: 'Pauses a node for longer than its leases last.',
    suits: (run) => run.isDefault && run.fixedTimeMs >= LEAST_TIME_MS.longest,
    // Stateless servers often exclude each other with leases. With --time, the shorter rounds could use it all up.
    priority: (run) => (run.hasGateways || hasFixedTime(run) ? PRIORITY.early : PRIORITY.usual),
    share: 5,
    // The known systems have no long leases.
    owed: (draw, run) => draw.once(run.isKnown && run.leaseMs === undefined ? [] : ['longest-pause']),
    extra: (draw) => draw.once(['longest-pause']),
  },
  {
    name: 'hanging-disks',
    description: "Lets the leader's disk hang for longer than an election takes.",
    suits: (run) => run.isDefault && run.hasElections && !run.isBundled && run.fixedTimeMs >= LEAST_TIME_MS.long,
    share: 3,
    isDispensable: appointsLeaders,
    owed: (draw) => draw.once(['hanging-disk']),
  },
  {
    name: 'bare-quorums',
    description: 'Disturbs a bare majority, which must recover without the other nodes.',
    suits: (run) => run.isDefault && run.hasElections && !run.isBundled && run.fixedTimeMs >= LEAST_TIME_MS.longest,
    share: 10,
    owed: (draw) => draw.once(['bare-quorum', 'failed-handover']),
    repeats: (draw, _run, count) => draw.repeats(['bare-quorum'], count),
  },
  {
    name: 'long-partitions',
    description: 'Keeps the participants of a transaction apart until they give up on each other.',
    // With fewer nodes, no cut leaves a majority of some shard on each side.
    suits: (run) => run.isDefault && run.fixedTimeMs >= LEAST_TIME_MS.longest && run.nodes >= 5,
    share: 5,
    owed: (draw, run) => draw.inAnyTier(draw.once(run.isKnown ? [] : ['longest-cut'])),
    extra: (draw) => draw.inAnyTier(draw.once(['longest-cut'])),
  },
  {
    name: 'power-cycles',
    description: 'Cuts the power to a single node again and again.',
    suits: (run) => run.hasPowerCycles,
    share: 40,
    budgetMs: 60_000,
    owed: ({ dice }, run) => times(owedCycles(run), (number) => powerCycle(dice, number, hasPoints(run))),
    extra: ({ dice }, run) => times(POWER_CYCLES - owedCycles(run), (number) => powerCycle(dice, number, true)),
  },
  {
    name: 'losses',
    description: 'Loses one node at a time, if that is all that the system survives.',
    suits: (run) => run.isDefault && run.losses.length > 0,
    share: 60,
    budgetMs: 240_000,
    owed: (draw) => draw.each(times(LOSSES, () => INTERRUPTED_REJOIN)),
    repeats: (draw, _run, count) => draw.repeats([INTERRUPTED_REJOIN], count),
  },
  {
    name: 'hidden-shards',
    description: 'Treats every node as the leader of a shard, if the system may have shards that it does not report.',
    suits: (run) => run.mayHaveShards && !run.isKnown,
    share: 10,
    budgetMs: 30_000,
    isCapped: true,
    where: 'each-node',
    owed: ({ faults }, run) => shardRounds(faults, run).map(forHiddenShard),
  },
  {
    name: 'blind-probe',
    description: 'Cuts off every node in turn, if the system names no leader or none has taken over.',
    suits: (run) => run.needsProbe && run.system.failover !== false,
    // VALID depends on these long cuts. They can wait only if the load waits for them.
    priority: (run) => (hasFixedTime(run) ? PRIORITY.probe : PRIORITY.usual),
    share: 100,
    where: 'each-minority',
    // The cuts are made from the probe's round while the run goes on.
    owed: (draw) => draw.probe(),
  },
  {
    // It comes last, because it begins with the nemeses that the other families do not use.
    name: 'single-faults',
    description: 'Lets every nemesis take effect.',
    suits: (run) => run.namesNemeses || run.tiered !== undefined || (run.isDefault && !isShort(run)),
    // The verdict requires an effect of each nemesis that the user has named.
    priority: (run) => (run.namesNemeses && hasFixedTime(run) ? PRIORITY.requested : PRIORITY.usual),
    share: 13,
    owed: (draw, run) => times(TRIES, () => draw.untilEffective(run.nemeses)).flat(),
    repeats: (draw, run, count) => draw.shuffled(run.nemeses, count).map((name) => draw.single(name)),
  },
];

/** A user who tells faultline how to change members or compact logs wants that tested. */
function getsMaintenance(run: RunShape): boolean {
  return run.isDefault && run.hasElections && !run.isBundled && !isShort(run);
}

/** There, every failover waits for a session to expire, and the members of a group hold no votes. */
function appointsLeaders({ system }: RunShape): boolean {
  return system.appointsLeaders === true;
}

/** Most bugs of a single node are in its files. */
function putsPointsFirst(run: RunShape): boolean {
  return run.nodes === 1 && hasPoints(run);
}

function priorityOfPoints(run: RunShape): number {
  return putsPointsFirst(run) ? PRIORITY.points : PRIORITY.usual;
}

/** A single node has one budget for its contention, crashes and errors. It includes what its power cycles give up. */
function pointsBudgetMs(run: RunShape): number | undefined {
  if (!run.isDefault) return undefined;
  if (putsPointsFirst(run)) return run.hasPowerCycles ? 140_000 : 95_000;
  return 60_000 + 30_000 * run.pointRounds.length;
}

/** The known databases are slow to restart, and have met many full disks. */
function errorsBudgetMs(run: RunShape): number | undefined {
  if (!run.isDefault || run.namesErrors || putsPointsFirst(run)) return undefined;
  return run.isKnown ? 15_000 : 30_000;
}

function owedCycles(run: RunShape): number {
  return hasPoints(run) ? CYCLES_BESIDE_POINTS : POWER_CYCLES;
}

function hasPoints({ pointRounds }: RunShape): boolean {
  return pointRounds.length > 0;
}

function crashesInSnapshots({ pointRounds }: RunShape): boolean {
  return pointRounds.some(({ goals }) => goals?.includes('snapshot'));
}

/** Whether a sequence aims by time at steps that the run's crash points hit exactly. */
function isCoveredByPoints(sequence: string, run: RunShape): boolean {
  if (sequence === 'half-compacted') return hasPoints(run);
  return crashesInSnapshots(run) && (sequence === 'catch-up' || sequence === 'restart-caught-up');
}

function affordable(sequences: readonly string[], { isBundled }: RunShape): readonly string[] {
  return isBundled ? sequences.filter((name) => !SLOW_FOR_FIRST_RUN.includes(name)) : sequences;
}

/** The runs about a subject follow a default run, so they begin with what that does not owe. */
function unplayedFirst(sequences: readonly string[]): readonly string[] {
  const isOwed = (name: string): boolean => OWED_FAILOVERS.includes(name) || OWED_RACES.includes(name);
  return [...sequences.filter((name) => !isOwed(name)), ...sequences.filter(isOwed)];
}

/** A short run has time for only the best few sequences. */
function isShort({ fixedTimeMs }: RunShape): boolean {
  return fixedTimeMs < LEAST_TIME_MS.usual;
}

function hasFixedTime({ fixedTimeMs }: RunShape): boolean {
  return fixedTimeMs !== Infinity;
}

function times<T>(count: number, make: (number: number) => T): T[] {
  return Array.from({ length: count }, (_, number) => make(number));
}
