/**
 * Plans how the faults of a run follow each other.
 *
 * A *sequence* is a pattern of faults, such as `depose`, and a *round* plays one sequence or one single fault. A *race*
 * is a sequence that *steers* an election: it holds back messages to decide who wins. A *blend*, such as `mixed`, draws
 * its rounds from several sequences. The *portfolio* takes the blends in turn, one per run. Without rounds, the faults
 * are *independent*, and each nemesis has its own *pace*.
 */
import type { ClusterProvider } from '../../../src/control/provider.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import type { System } from '../../../src/plugin/system.js';
import { Random } from '../../../src/random/random.js';
import { nemeses } from '../../registry/built-ins.js';
import { defined } from '../../shared/defined.js';
import { lookUp } from '../../shared/suggest.js';
import { isRace, TOUR, type Round } from '../../store/rounds.js';
import type { StoredPlan } from '../../store/schema.js';
import { tiersOf } from '../../store/tiers.js';
import { USUAL_LOAD_MS } from '../../store/timing.js';
import type { FaultTable } from './fault-table.js';
import { meansAll, nemesisOfFault, RACE } from './names.js';
import { traitsOfNamed, windowNemeses } from './nemeses.js';
import { BLENDS, INDEPENDENT, openingsOf, PORTFOLIO, portfolioIndex, varied } from './portfolio.js';
import { namesRaces, planRaces } from './races.js';
import { Repertoire } from './repertoire.js';
import { drawRounds, nemesesIn, withEarlyKill, withPowerCuts } from './rounds.js';
import { RACES, SEQUENCES, SLOW_COMMITS_MS } from './sequences.js';
import { hasElections, mayFailOver, suitsIndependent, timingOf } from './timing.js';
import { shardRounds, tourMs, tourOf, type Tour } from './tours.js';
import { hasRoomForWindows, isBundled, isWellKnown, windowsMs, withWindows, type WindowSetting } from './windows.js';

/** Every name that `--schedule` takes. */
export const SCHEDULES: Readonly<Record<string, { readonly description: string }>> = {
  portfolio: { description: `The default on real nodes. Takes turns, one per run: ${PORTFOLIO.join(', ')}.` },
  ...BLENDS,
  ...SEQUENCES,
  [INDEPENDENT]: { description: 'Lets every nemesis inject faults at its own pace, without regard to the others.' },
};

/** Rounds are the default only if --time has room for this many, each of `ROUND_MS` or twice `detectionMs`. */
const MIN_ROUNDS = 4;
const ROUND_MS = 2500;
const MAX_ROUNDS = 120;
/** Without --time, rounds get at least this long. */
const LEAST_LOAD_MS = 30_000;
/** Without --time, the rounds of a slow system may take this many times its `detectionMs`, up to the limit. */
const DETECTIONS = 25;
const MAX_SLOW_LOAD_MS = 300_000;
/** `seesaw` takes ten seconds even if elections are quick, so a blend needs a load of this length for it. */
const SEESAW_LOAD_MS = 40_000;

type Options = Partial<TestOptions>;

interface Setting {
  readonly table: FaultTable;
  readonly provider: ClusterProvider;
  /** The number of the run among those of its command or suite entry, from 0. */
  readonly number: number;
  /** The number of runs after which the workloads repeat. */
  readonly period: number;
}

/** The schedule of a run, and what it can play. */
interface Choice {
  /** Blends and sequences, or only `independent`. */
  readonly schedule: string[];
  /** The sequences that are played once, before all others. */
  readonly openings: readonly string[];
  readonly repertoire: Repertoire;
  readonly tour: Tour | undefined;
  /** Set if faults inside operations and long faults come between the schedule's own rounds. */
  readonly windows: WindowSetting | undefined;
  readonly racesNote: string | undefined;
}

type Length = Pick<StoredPlan, 'timeMs' | 'leastTimeMs'>;

export type PlannedSchedule = Length &
  Pick<StoredPlan, 'schedule' | 'rounds' | 'shardRounds' | 'nemeses' | 'nemesisTraits' | 'namesNemeses' | 'racesNote'> &
  Pick<StoredPlan, 'calmMs' | 'playsOnce'>;

/**
 * Chooses the schedule of a plan and the length of its load, and draws its rounds. Throws a usage error if the run does
 * not allow a schedule that was requested by name.
 */
export function planSchedule(plan: StoredPlan, options: Options, setting: Setting): PlannedSchedule {
  const random = Random.fromSeed(plan.seed).fork('schedule');
  const named = meansAll(options.nemesis) ? {} : { namesNemeses: true };
  // Without rounds, only a single node has a nemesis that the verdict does not require.
  const unchanged = { timeMs: plan.timeMs, nemeses: plan.nemeses, ...(plan.nodes === 1 && named) };

  const choice = chooseSchedule(plan, options, setting, random);
  if (choice === undefined) return unchanged;
  const { schedule } = choice;
  if (schedule[0] === INDEPENDENT) return { schedule, ...unchanged };

  const length = chooseLength(plan, options, choice, setting.table.system, random);
  const sequences = sequencesToPlay(plan, choice, setting.table.system, random);
  const rounds = roundsFor({ ...plan, ...length }, sequences, options, choice, random);
  const forShards = mayHaveShards(plan, choice, setting.table.system)
    ? shardRounds(choice.repertoire.faults, plan.callTimeoutMs)
    : undefined;
  const hasBlend = schedule.some((name) => name in BLENDS);
  return {
    schedule,
    rounds,
    ...defined({ shardRounds: forShards }),
    ...nemesesOf([...rounds, ...(forShards ?? [])], plan, usesEveryNemesis(schedule, options)),
    ...named,
    ...defined({ racesNote: hasBlend ? choice.racesNote : undefined }),
    ...length,
  };
}

// Step 1: the schedule.

/** Returns undefined if the run has no faults, or if it did not ask for a schedule and rounds do not suit it. */
function chooseSchedule(plan: StoredPlan, options: Options, setting: Setting, random: Random): Choice | undefined {
  const { table, provider } = setting;
  const asked = askedSchedule(plan, options);
  if (plan.nemeses.length === 0) return undefined;
  const isDefault = options.schedule === undefined && !namesRaces(plan);
  // A simulation draws its own schedule later.
  if (isDefault && provider.virtual !== undefined) return undefined;
  if (isDefault && !suitsRounds(plan, options, table.system)) return undefined;

  const askedRace = asked.find((name) => name === 'races' || name in RACES);
  const { addsRaces, racesNote } = planRaces(plan, table, { isAll: meansAll(options.nemesis), schedule: askedRace });
  const forRaces = addsRaces ? [RACE] : [];
  const forWindows = meansAll(options.nemesis) ? windowNemeses(table) : [];
  const repertoire = new Repertoire(plan, [...forRaces, ...forWindows], table, random);
  const blends = PORTFOLIO.filter((name) => name !== INDEPENDENT && repertoire.allows(name));
  if (isDefault && blends.length === 0) return undefined;

  const schedule = asked[0] === 'portfolio' ? [portfolioEntry(blends, plan, options, setting)] : [...asked];
  refuseImpossible(schedule, repertoire, plan);
  const hasOpenings = schedule[0] === 'mixed' && (options.time ?? Infinity) > USUAL_LOAD_MS;
  const openings = hasOpenings ? repertoire.sequencesOf(openingsOf(plan)) : [];
  const tiers = schedule.some(isFaultBlend) ? tiersOf(plan) : undefined;
  const tour = tiers && tourOf(tiers, table, options.time);
  const isKnown = isWellKnown(plan, table.system);
  const hasWindows = schedule[0] === 'mixed' && hasRoomForWindows(options.time);
  const { faults } = repertoire;
  const { detectionMs, failover } = table.system;
  const shape = { isKnown, detectionMs, failover, nodes: plan.nodes, tiers };
  const windows = hasWindows ? { ...shape, faults, timeMs: options.time } : undefined;
  return { schedule, openings, repertoire, tour, windows, racesNote };
}

/** Whether a schedule is a general one, as opposed to named sequences or races. */
function isFaultBlend(name: string): boolean {
  return name in BLENDS && name !== 'races';
}

/** Returns the names in `--schedule`, or its default. Throws a usage error for a wrong name or combination. */
function askedSchedule(plan: StoredPlan, { schedule: names }: Options): readonly string[] {
  if (names === undefined) {
    const hasOnlyRaces = namesRaces(plan) && plan.nemeses.length === 1;
    return [hasOnlyRaces ? 'races' : 'portfolio'];
  }
  if (names.length === 0) throw usageError('--schedule: no name given', 'faultline schedules lists them.');
  for (const name of names) lookUp('schedule', name, SCHEDULES);
  const alone = names.find((name) => name === INDEPENDENT || name === 'portfolio');
  if (alone !== undefined && names.length > 1)
    throw usageError(`--schedule ${alone} cannot be mixed with other schedules`, 'Use a separate run or suite entry.');
  return names;
}

/** Whether a run that names no schedule should get rounds. */
function suitsRounds(plan: StoredPlan, options: Options, { detectionMs = 0 }: System): boolean {
  // Single kinds and a fault length describe independent faults.
  if (plan.paces !== undefined || options.faultLength !== undefined) return false;
  // A named nemesis must act, so it counts twice.
  const namedRounds = meansAll(options.nemesis) ? 0 : 2 * plan.nemeses.length;
  const neededMs = Math.max(MIN_ROUNDS, namedRounds) * Math.max(ROUND_MS, 2 * detectionMs);
  return (options.time ?? Infinity) >= neededMs;
}

/** Returns the schedule whose turn it is. Independent faults get a turn only if they can earn a verdict. */
function portfolioEntry(blends: readonly string[], plan: StoredPlan, options: Options, setting: Setting): string {
  if (blends.length === 0) return INDEPENDENT;
  const hasIndependent = !namesRaces(plan) && suitsIndependent(timingOf(plan, options, setting.table.system));
  const entries = hasIndependent ? [...blends, INDEPENDENT] : blends;
  return entries[portfolioIndex(entries.length, setting, options)] ?? INDEPENDENT;
}

function refuseImpossible(schedule: readonly string[], repertoire: Repertoire, { nodes }: StoredPlan): void {
  const refused = schedule.find((name) => !repertoire.allows(name));
  if (refused === undefined) return;
  if (refused === INDEPENDENT)
    throw usageError('--nemesis race plays only in rounds', 'Remove it, or choose another --schedule.');
  const lack = nodes === 1 ? 'more than one node' : 'faults that this run does not have';
  const possible = Object.keys(SCHEDULES).filter((name) => repertoire.allows(name));
  throw usageError(`--schedule ${refused} needs ${lack}`, `Choose from: ${possible.join(', ')}.`);
}

// Step 2: the length of the load.

/** Without --time, this sets only the bounds. The run chooses between them once it has measured an election. */
function chooseLength(plan: StoredPlan, options: Options, choice: Choice, system: System, random: Random): Length {
  const { openings, tour, windows } = choice;
  if (options.time !== undefined) return { timeMs: plan.timeMs };
  // With rounds, --fault-length is the length of an election.
  const detectionMs = options.faultLength ?? system.detectionMs ?? 0;
  const slowMs = Math.min(MAX_SLOW_LOAD_MS, DETECTIONS * detectionMs);
  const commitsMs = openings.includes('slow-commits') ? SLOW_COMMITS_MS : 0;
  // With a failover, the load waits for the end of the tour anyway.
  const waitsForTour = tour === undefined || timingOf(plan, options, system).failover;
  const forTourMs = waitsForTour ? 0 : tourMs(tour.tiers);
  const forWindowsMs = windows === undefined ? 0 : windowsMs(windows, random);
  const extraMs = commitsMs + forTourMs + forWindowsMs;
  // The windows of a known system fit into the usual load.
  const usualMs = USUAL_LOAD_MS + extraMs - (windows?.isKnown === true ? forWindowsMs : 0);
  return { timeMs: Math.max(usualMs, slowMs, plan.timeMs), leastTimeMs: Math.min(usualMs, LEAST_LOAD_MS + extraMs) };
}

// Step 3: the rounds.

function roundsFor(
  plan: StoredPlan,
  sequences: readonly string[],
  options: Options,
  choice: Choice,
  random: Random,
): Round[] {
  const { timeMs } = plan;
  const { schedule, openings, tour, windows } = choice;
  const { faults } = choice.repertoire;
  const isOfPlan = (name: string): boolean => plan.nemeses.includes(name) && nemeses[name]?.steers !== true;
  const ofPlan = [...new Set(faults.map(nemesisOfFault))].filter(isOfPlan);
  const singles = usesEveryNemesis(schedule, options) || tour !== undefined ? ofPlan : [];
  // The run repeats its rounds if they end before the load does.
  const count = Math.min(MAX_ROUNDS, 4 + Math.ceil(timeMs / 2000));
  // A user's first run is of this kind, and must show the main faults with any seed.
  const owesKill = isBundled(plan) && plan.cluster === 'local' && schedule[0] === 'mixed' && options.time === undefined;
  const draw = (length: number): Round[] => {
    const drawn = drawRounds({ openings, sequences, singles, faults, tour, count: length }, random);
    const usual = withOptionalRaces(owesKill ? withEarlyKill(drawn, faults) : drawn, choice, timeMs);
    return windows === undefined ? usual : withWindows(usual, windows, random);
  };
  if (meansAll(options.nemesis)) return draw(count);
  // Each named nemesis must act, and a long list of rounds has one for each.
  const rounds = newNemesesFirst(draw(MAX_ROUNDS));
  const toured = rounds.findLastIndex(({ sequence }) => sequence === TOUR) + 1;
  return rounds.slice(0, toured + Math.max(count, singles.length));
}

/** Whether single faults are added for the nemeses that the sequences do not use. */
function usesEveryNemesis(schedule: readonly string[], options: Options): boolean {
  return schedule.includes('mixed') || !meansAll(options.nemesis);
}

/** The bundled systems have one group. Whether another has several shows only when it runs. */
function mayHaveShards(plan: StoredPlan, { schedule }: Choice, system: System): boolean {
  return (
    !isBundled(plan) && hasElections(plan, system) && mayFailOver(system, plan.promise) && schedule.some(isFaultBlend)
  );
}

function sequencesToPlay(plan: StoredPlan, choice: Choice, system: System, random: Random): readonly string[] {
  const { schedule, repertoire, tour, windows } = choice;
  if (tour !== undefined && !hasElections(plan, system)) return [];
  const scheduled = repertoire.sequencesOf(schedule);
  const missing = repertoire.sequencesOf(requiredRaces(plan, scheduled)).filter((name) => !scheduled.includes(name));
  // A run that is too short for windows has time for only the best few sequences.
  const ordered = windows === undefined ? scheduled : varied(scheduled, random.fork('order'));
  const sequences = [...ordered, ...missing];
  return schedule.some(isFaultBlend) ? withPowerCuts(sequences, repertoire.faults) : sequences;
}

/** The races that --nemesis names must be played, whatever the schedule. If it names no kind, any race will do. */
function requiredRaces(plan: StoredPlan, scheduled: readonly string[]): readonly string[] {
  if (!namesRaces(plan)) return [];
  const namedKinds = plan.paces?.[RACE]?.kinds;
  if (namedKinds !== undefined) return namedKinds;
  return scheduled.some((name) => name in RACES) ? [] : ['races'];
}

/** Races that the user has not named must leave time for the other sequences of a blend. */
function withOptionalRaces(rounds: Round[], { schedule, repertoire }: Choice, timeMs: number): Round[] {
  if (repertoire.needsRounds || schedule.includes('races')) return rounds;
  return rounds.flatMap((round): Round[] => {
    if (!isRace(round) || schedule.includes(round.sequence)) return [round];
    const isTooLong = round.sequence === 'seesaw' && timeMs < SEESAW_LOAD_MS;
    return isTooLong ? [] : [{ ...round, optional: true }];
  });
}

/** Moves the first round of each nemesis to the front, so that all act before the load ends. */
function newNemesesFirst(rounds: readonly Round[]): Round[] {
  const firsts = [...nemesesIn(rounds)].flatMap((name) => rounds.find((round) => nemesesIn([round]).has(name)) ?? []);
  return [...new Set([...firsts, ...rounds])];
}

/** Adds the nemeses that only the rounds have, and drops those that they do not use, unless `keepsAll` is set. */
export function nemesesOf(
  rounds: readonly Round[],
  plan: StoredPlan,
  keepsAll: boolean,
): Pick<StoredPlan, 'nemeses' | 'nemesisTraits'> {
  const used = nemesesIn(rounds);
  const kept = plan.nemeses.filter((name) => keepsAll || used.has(name));
  const added = [...used].filter((name) => !plan.nemeses.includes(name));
  return {
    nemeses: [...kept, ...added],
    nemesisTraits: { ...plan.nemesisTraits, ...traitsOfNamed(added) },
  };
}
