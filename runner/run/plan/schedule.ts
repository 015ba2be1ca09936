/**
 * Plans how the faults of a run follow each other.
 *
 * A *sequence* is a pattern of faults, such as `depose`, and a *round* plays one sequence or one single fault. A *race*
 * is a sequence that steers an election: it holds back messages to decide who wins. The schedule selects *families* of
 * rounds from the table in `families.ts`. Without rounds, the faults are *independent*: each nemesis has its own pace.
 */
import { FILE_ERROR } from '../../../src/history/file-errors.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { Shard, TestOptions } from '../../../src/options/test-options.js';
import type { System } from '../../../src/plugin/system.js';
import { Random } from '../../../src/random/random.js';
import { defined } from '../../shared/defined.js';
import { lookUp } from '../../shared/suggest.js';
import { COMPLETE } from '../../store/families.js';
import { owedMsOf } from '../../store/round-length.js';
import { CRASH_POINTS, crashesAtPoints, nemesesIn, type Round } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import { GUESSED_ELECTION_MS, USUAL_LOAD_MS } from '../../store/timing.js';
import type { PlannedSchedule, ScheduleSetting } from '../target.js';
import { dealt } from './deal.js';
import { expectsFailover } from './elections.js';
import { FAMILIES, LEAST_TIME_MS } from './families.js';
import { drawFamilies, type DrawnFamilies, type FamilyRule } from './family.js';
import { meansAll, RACE } from './names.js';
import { traitsOfNamed, windowNemeses } from './nemeses.js';
import {
  INDEPENDENT,
  inDividedBatch,
  inPortfolio,
  isDefaultSchedule,
  MIXED,
  PORTFOLIO,
  SUBJECTS,
  type Assignment,
} from './portfolio.js';
import { obstacleToPoints } from './power.js';
import { cyclesOneKind } from './power-cycles.js';
import { namesRaces, planRaces } from './races.js';
import { Available, nemesisForRounds } from './available.js';
import { RoundDrawer } from './round-drawer.js';
import { shapeOf, type RunShape } from './run-shape.js';
import { RACES, SEQUENCES } from './sequences.js';
import { suitsIndependent, timingOf } from './timing.js';

/** Every name that `--schedule` takes. */
export const SCHEDULES: Readonly<Record<string, { readonly description: string }>> = {
  portfolio: { description: `Takes turns, one whole schedule per run: ${PORTFOLIO.join(', ')}.` },
  [MIXED]: { description: 'Plays the sequences that find the most bugs, and lets every nemesis take effect.' },
  [COMPLETE]: { description: 'Plays every sequence that fits the system, beginning with those that mixed leaves out.' },
  ...SUBJECTS,
  [CRASH_POINTS]: { description: 'Crashes a node before and after each of its operations on each kind of file.' },
  ...SEQUENCES,
  [INDEPENDENT]: { description: 'Lets every nemesis inject faults at its own pace, without regard to the others.' },
};

/** Rounds are the default only if --time has room for this many, each of `ROUND_MS` or twice `detectionMs`. */
export const MIN_ROUNDS = 4;
export const ROUND_MS = 2500;
/** Without --time, rounds get at least this long. */
const LEAST_LOAD_MS = 30_000;
/** Without --time, the rounds of a slow system may take this many times its `detectionMs`, up to the limit. */
const DETECTIONS = 25;
const MAX_SLOW_LOAD_MS = 300_000;
/** Few systems elect a leader more quickly, so their owed rounds take at least as long as with this. */
const QUICK_ELECTION_MS = 300;

const NO_CRASHES = { why: 'this run kills no node that keeps data', remedy: 'Add kill or power to --nemesis.' };

type Options = Partial<TestOptions>;

/** The schedule of a run, and what it can play. */
interface Choice {
  readonly schedule: string[];
  readonly part: Shard | undefined;
  readonly available: Available;
  readonly racesNote: string | undefined;
}

type Length = Pick<Plan, 'timeMs' | 'leastTimeMs'>;

/**
 * Chooses the schedule of a plan and the length of its load, and draws its rounds. Throws a usage error if the run does
 * not allow a schedule that was requested by name. `added` has the families that the target adds to the usual ones.
 */
export function planSchedule(
  plan: Plan,
  options: Options,
  setting: ScheduleSetting,
  added: readonly FamilyRule[] = [],
): PlannedSchedule {
  const random = Random.fromSeed(plan.seed).fork('schedule');
  const named = meansAll(options.nemesis) ? {} : { namesNemeses: true };
  // Without rounds, only a single node has a nemesis that the verdict does not require.
  const unchanged = {
    timeMs: plan.timeMs,
    nemeses: plan.nemeses,
    nemesisTraits: plan.nemesisTraits,
    ...(plan.nodes === 1 && named),
  };

  const choice = chooseSchedule(plan, options, setting, random, added.length > 0);
  if (choice === undefined) return unchanged;
  const { schedule, part, available, racesNote } = choice;
  if (schedule[0] === INDEPENDENT) return { schedule, ...unchanged };

  const run = shapeOf(plan, schedule, options, available);
  const whole = drawRounds(run, available, random, options.time ?? USUAL_LOAD_MS, added);
  const drawn = part === undefined ? whole : partOf(whole, part, run, available, added);
  const sequences = run.isGeneral ? allSequences(plan, options, available, random) : undefined;
  const missingExports = setting.target.missingExports(plan);
  return {
    schedule,
    ...drawn,
    ...nemesesOf(drawn.rounds, plan, run.isDefault || run.namesNemeses),
    ...named,
    ...defined({ part, sequences, racesNote: run.isGeneral && plan.nodes > 1 ? racesNote : undefined }),
    ...defined({ compactsAfter: run.system.compactsAfter }),
    ...(missingExports.length > 0 && { missingExports: [...missingExports] }),
    ...(schedule.join() === CRASH_POINTS && options.time === undefined && { playsOnce: true }),
    ...chooseLength(plan, options, drawn, run.system),
  };
}

/** Returns undefined if the run has no faults, or if it did not ask for a schedule and rounds do not suit it. */
function chooseSchedule(
  plan: Plan,
  options: Options,
  setting: ScheduleSetting,
  random: Random,
  owesRounds: boolean,
): Choice | undefined {
  const { table, target } = setting;
  const asked = askedSchedule(plan, options);
  if (plan.nemeses.length === 0) return undefined;
  const isUnnamed = options.schedule === undefined && nemesisForRounds(plan, table) === undefined;
  // A simulation draws its own schedule later.
  if (isUnnamed && target.provider.virtual !== undefined) return undefined;
  if (isUnnamed && !suitsRounds(plan, options, table.system, owesRounds)) return undefined;

  const askedRace = asked.find((name) => name === 'races' || name in RACES);
  const { addsRaces, racesNote } = planRaces(plan, table, { isAll: meansAll(options.nemesis), schedule: askedRace });
  const forRaces = addsRaces ? [RACE] : [];
  const forWindows = meansAll(options.nemesis) && plan.nodes > 1 ? windowNemeses(table) : [];
  const available = new Available(plan, [...forRaces, ...forWindows], table, random, options);
  const entries = PORTFOLIO.filter((name) => name !== INDEPENDENT && available.allows(name));
  if (isUnnamed && entries.length === 0) return undefined;

  const assigned = asked[0] === 'portfolio' ? assignment(entries, plan, options, setting) : undefined;
  const schedule = assigned === undefined ? [...asked] : [assigned.schedule];
  refuseImpossible(schedule, available, plan);
  return { schedule, part: assigned?.part ?? options.part, available, racesNote };
}

/** Returns the names in `--schedule`, or its default. Throws a usage error for a wrong name or combination. */
function askedSchedule(plan: Plan, { schedule: names }: Options): readonly string[] {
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

/** Whether a run that names no schedule should get rounds. `owesRounds` is set if its target adds some. */
function suitsRounds(plan: Plan, options: Options, { detectionMs = 0 }: System, owesRounds: boolean): boolean {
  // A fault length describes independent faults. So do single kinds, unless they make power cycles or owed rounds.
  if (options.faultLength !== undefined) return false;
  const owesErrors = options.nemesis?.includes(FILE_ERROR) === true;
  if (plan.paces !== undefined && !cyclesOneKind(plan) && !owesRounds && !owesErrors) return false;
  if (plan.nodes === 1 && (options.time ?? Infinity) < LEAST_TIME_MS.usual) return false;
  // A named nemesis must act, so it counts twice.
  const namedRounds = meansAll(options.nemesis) ? 0 : 2 * plan.nemeses.length;
  const neededMs = Math.max(MIN_ROUNDS, namedRounds) * Math.max(ROUND_MS, 2 * detectionMs);
  return (options.time ?? Infinity) >= neededMs;
}

/** Says what a run plays in its turn. Independent faults get a turn only if they can earn a verdict. */
function assignment(withRounds: readonly string[], plan: Plan, options: Options, setting: ScheduleSetting): Assignment {
  const [first, ...subjects] = withRounds;
  if (first === undefined) return { schedule: INDEPENDENT };
  if (options.part !== undefined) return { schedule: first };
  const needsRounds = nemesisForRounds(plan, setting.table) !== undefined;
  const hasIndependent = !needsRounds && suitsIndependent(timingOf(setting.target, plan, options));
  const further = hasIndependent ? [...subjects, INDEPENDENT] : subjects;
  if (first === MIXED && dividesRounds(plan, options, setting)) return inDividedBatch(further, setting, options);
  return inPortfolio([first, ...further], setting, options);
}

/** A single node has no sequences to divide. Its power cycles find a bug by their number. */
function dividesRounds({ nodes }: Plan, { schedule, runs = 1 }: Options, { target }: ScheduleSetting): boolean {
  const isReal = target.provider.virtual === undefined;
  return schedule === undefined && runs > 1 && nodes > 1 && isReal && !target.test.hasFixedFaults;
}

function refuseImpossible(schedule: readonly string[], available: Available, plan: Plan): void {
  const refused = schedule.find((name) => !available.allows(name));
  if (refused === undefined) return;
  if (refused === INDEPENDENT) {
    const nemesis = nemesisForRounds(plan, available.table);
    throw usageError(`--nemesis ${nemesis} plays only in rounds`, 'Remove it, or choose another --schedule.');
  }
  if (refused === CRASH_POINTS) {
    const { why, remedy = 'Choose another --schedule.' } = obstacleToPoints(available.table) ?? NO_CRASHES;
    throw usageError(`--schedule ${refused} cannot be played, because ${why}`, remedy);
  }
  const onOneNode = isDefaultSchedule(refused) ? 'more than one node, or power failures' : 'more than one node';
  const lack = plan.nodes === 1 ? onOneNode : 'faults that this run does not have';
  const possible = Object.keys(SCHEDULES).filter((name) => available.allows(name));
  throw usageError(`--schedule ${refused} needs ${lack}`, `Choose from: ${possible.join(', ')}.`);
}

function drawRounds(
  run: RunShape,
  available: Available,
  random: Random,
  loadMs: number,
  added: readonly FamilyRule[] = [],
): DrawnFamilies {
  const draw = new RoundDrawer({ ...run, playable: (sequences) => available.playable(sequences) }, random);
  return drawFamilies([...FAMILIES, ...added], run, draw, loadMs);
}

/** The parts of a run may differ in their seeds and their workloads, so the list that they deal depends on neither. */
function partOf(
  whole: DrawnFamilies,
  part: Shard,
  run: RunShape,
  available: Available,
  added: readonly FamilyRule[],
): DrawnFamilies {
  const reference = drawRounds({ ...run, hasReplicatedTransactions: false }, available, Random.fromSeed(0), 0, added);
  return dealt(whole, { part, reference, needsEachNemesis: run.namesNemeses || run.nodes === 1 });
}

/** The sequences that the run would play if it had the time. The verdict says how many of them it has left out. */
function allSequences(plan: Plan, { nemesis }: Options, available: Available, random: Random): string[] {
  const run = shapeOf(plan, [COMPLETE], { nemesis }, available);
  const { rounds } = drawRounds(run, available, random.fork('complete'), 0);
  return [...new Set(rounds.map(({ sequence }) => sequence))].filter((name) => name in SEQUENCES);
}

/** Without --time, this sets only the bounds of the usual length. See `usualLoadMs`. */
function chooseLength(plan: Plan, options: Options, drawn: DrawnFamilies, system: System): Length {
  if (options.time !== undefined) return { timeMs: plan.timeMs };
  // With rounds, --fault-length is the length of an election.
  const detectionMs = options.faultLength ?? system.detectionMs ?? 0;
  const slowMs = Math.min(MAX_SLOW_LOAD_MS, DETECTIONS * detectionMs);
  // Without a failover, nothing is measured, so the length of the rounds is known now.
  const electionMs = expectsFailover(plan, system) ? QUICK_ELECTION_MS : detectionMs || GUESSED_ELECTION_MS;
  // A single node has little else to repeat, so it must not be given time for points that it may not have.
  const rounds = plan.nodes === 1 ? drawn.rounds.filter((round) => !crashesAtPoints(round)) : drawn.rounds;
  const owedMs = 1000 * Math.round(owedMsOf({ ...drawn, rounds }, electionMs) / 1000);
  return { timeMs: Math.max(USUAL_LOAD_MS, slowMs, owedMs, plan.timeMs), leastTimeMs: LEAST_LOAD_MS };
}

/** Adds the nemeses that only the rounds have, and drops those that they do not use, unless `keepsAll` is set. */
export function nemesesOf(
  rounds: readonly Round[],
  plan: Plan,
  keepsAll: boolean,
): Pick<Plan, 'nemeses' | 'nemesisTraits'> {
  const used = nemesesIn(rounds);
  const kept = plan.nemeses.filter((name) => keepsAll || used.has(name));
  const added = [...used].filter((name) => !plan.nemeses.includes(name));
  return {
    nemeses: [...kept, ...added],
    nemesisTraits: { ...plan.nemesisTraits, ...traitsOfNamed(added) },
  };
}
