import type { HostReport } from '../../../src/control/host-report.js';
import { traitsOf } from '../../../src/history/harm.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { kindsOn } from '../../../src/plugin/nemesis.js';
import { namesNodes } from '../../../src/history/node-groups.js';
import type { System } from '../../../src/plugin/system.js';
import { Random } from '../../../src/random/random.js';
import { clusters, nemeses } from '../../registry/built-ins.js';
import { defined } from '../../shared/defined.js';
import { lookUp } from '../../shared/suggest.js';
import { isRace, type Round } from '../../store/rounds.js';
import type { StoredPlan } from '../../store/schema.js';
import { USUAL_LOAD_MS } from '../../store/timing.js';
import { clusterNeeds, type RunParts } from '../record/provision.js';
import { meansAll, obstacles } from './nemeses.js';
import { BLENDS, INDEPENDENT, openingsOf, PORTFOLIO } from './portfolio.js';
import { LAYER_KINDS, usesLayer } from './power.js';
import { drawRounds, isPossible, nemesesIn, nemesisIn, suitable, withPowerCuts, type Faults } from './rounds.js';
import { namesRaces, planRaces } from './races.js';
import { RACE, RACES, SEQUENCES, SLOW_COMMITS_MS } from './sequences.js';
import { suitsIndependent, timingOf } from './timing.js';

/** Every name that `--schedule` takes. */
export const SCHEDULES: Readonly<Record<string, { readonly description: string }>> = {
  portfolio: { description: `The default on real nodes. Takes turns, one per run: ${PORTFOLIO.join(', ')}.` },
  ...BLENDS,
  ...SEQUENCES,
  [INDEPENDENT]: { description: 'Lets every nemesis inject faults at its own pace, without regard to the others.' },
};

/** Without --time, rounds usually get at most a minute, or this many times `detectionMs` up to five minutes. */
const DETECTIONS = 25;
const MAX_ROUNDS = 120;
/** Rounds are the default only if --time has room for this many, each of `ROUND_MS` or twice `detectionMs`. */
const MIN_ROUNDS = 4;
const ROUND_MS = 2500;
/** `seesaw` takes ten seconds even if elections are quick, so a blend needs a load of this length for it. */
const SEESAW_LOAD_MS = 40_000;

interface Setting extends Pick<RunParts, 'system' | 'provider'> {
  readonly host: HostReport | undefined;
  /** The number of the run within its turn, from 0. */
  readonly number: number;
  /** The number of runs after which the workloads repeat. */
  readonly period: number;
}

export type PlannedSchedule = Pick<
  StoredPlan,
  'schedule' | 'rounds' | 'nemeses' | 'nemesisTraits' | 'namesNemeses' | 'racesNote' | 'timeMs' | 'leastTimeMs'
>;

/**
 * Chooses the schedule of a plan and draws its rounds. Throws a usage error if the run does not allow a schedule that
 * was requested by name.
 */
export function planSchedule(
  plan: StoredPlan,
  options: Partial<TestOptions>,
  { system, provider, host, number, period }: Setting,
): PlannedSchedule {
  const needsRounds = namesRaces(plan);
  const asked = checkedNames(options.schedule ?? [needsRounds && plan.nemeses.length === 1 ? 'races' : 'portfolio']);
  const unchanged = { timeMs: plan.timeMs, nemeses: plan.nemeses };
  const isDefault = options.schedule === undefined && !needsRounds;
  if (plan.nemeses.length === 0) return unchanged;
  if (isDefault && (provider.virtual !== undefined || !suitsRounds(plan, options, system))) return unchanged;
  const random = Random.fromSeed(plan.seed).fork('schedule');
  const isNamed = !meansAll(options.nemesis);
  const { nemeses: able, racesNote } = planRaces(
    plan,
    { system, host },
    { isAll: !isNamed, asked: asked.find((name) => name === 'races' || name in RACES) },
  );
  const faults = plan.nodes === 1 ? [] : allowedFaults({ ...plan, nemeses: able }, system, host);
  // If a system is killed only on request, --schedule is not enough for that.
  const sparesNodes = system.onlyIfNamed?.['kill'] !== undefined && !needsRounds && !plan.nemeses.includes('kill');
  const listed = (name: string): readonly string[] =>
    name in BLENDS || (sparesNodes && name in RACES) ? suitable(BLENDS[name]?.sequences ?? [name], system) : [name];
  const sequencesOf = (name: string): readonly string[] =>
    listed(name).filter((each) => isPossible(each, faults, random.fork('trial')));
  const isAllowed = (name: string): boolean => (name === INDEPENDENT ? !needsRounds : sequencesOf(name).length > 0);
  const blends = PORTFOLIO.filter((name) => name !== INDEPENDENT && isAllowed(name));
  if (isDefault && blends.length === 0) return unchanged;
  const portfolio =
    blends.length === 0 || (!needsRounds && suitsIndependent(timingOf(plan, options, system)))
      ? [...blends, INDEPENDENT]
      : blends;
  const entry = portfolio[entryAt(number, options, portfolio.length, period)] ?? INDEPENDENT;
  const schedule = asked[0] === 'portfolio' ? [entry] : [...asked];
  const refused = schedule.find((name) => !isAllowed(name));
  if (refused === INDEPENDENT)
    throw usageError('--nemesis race plays only in rounds', 'Remove it, or choose another --schedule.');
  if (refused !== undefined)
    throw usageError(
      `--schedule ${refused} needs ${plan.nodes === 1 ? 'more than one node' : 'faults that this run does not have'}`,
      `Choose from: ${Object.keys(SCHEDULES).filter(isAllowed).join(', ')}.`,
    );
  if (schedule[0] === INDEPENDENT) return { schedule, ...unchanged };
  const slowMs = Math.min(300_000, DETECTIONS * (options.faultLength ?? system.detectionMs ?? 0));
  const hasRoom = (options.time ?? Infinity) > USUAL_LOAD_MS;
  const openings = schedule[0] === 'mixed' && hasRoom ? openingsOf(plan).flatMap(sequencesOf) : [];
  const extraMs = openings.includes('slow-commits') ? SLOW_COMMITS_MS : 0;
  const length =
    options.time === undefined
      ? { timeMs: Math.max(USUAL_LOAD_MS + extraMs, slowMs, plan.timeMs), leastTimeMs: 30_000 + extraMs }
      : { timeMs: plan.timeMs };
  const usesAll = schedule.includes('mixed') || isNamed;
  const singles = usesAll ? [...new Set(faults.map(nemesisIn))].filter((name) => !nemeses[name]?.steers) : [];
  const count = Math.min(MAX_ROUNDS, 4 + Math.ceil(length.timeMs / 2000));
  const scheduled = schedule.flatMap(sequencesOf);
  // The races that --nemesis names must be played, whatever the schedule.
  const kinds = plan.paces?.[RACE]?.kinds;
  const hasRace = scheduled.some((name) => name in RACES);
  const named = needsRounds ? (kinds ?? (hasRace ? [] : ['races'])).flatMap(sequencesOf) : [];
  const played = [...scheduled, ...named.filter((name) => !scheduled.includes(name))];
  const sequences = schedule.some((name) => name in BLENDS && name !== 'races')
    ? withPowerCuts(played, faults)
    : played;
  const request = { openings, sequences, singles, faults, count: isNamed ? MAX_ROUNDS : count };
  // Races that the user has not named must leave time for the other sequences of a blend.
  const isOptional = (round: Round): boolean =>
    isRace(round) && !needsRounds && !schedule.includes(round.sequence) && !schedule.includes('races');
  const drawn = drawRounds(request, random).flatMap((round): Round[] => {
    if (!isOptional(round)) return [round];
    return round.sequence === 'seesaw' && length.timeMs < SEESAW_LOAD_MS ? [] : [{ ...round, optional: true }];
  });
  const rounds = isNamed ? newNemesesFirst(drawn).slice(0, Math.max(count, singles.length)) : drawn;
  const used = nemesesIn(rounds);
  const added = [...used].filter((name) => !plan.nemeses.includes(name));
  return {
    schedule,
    rounds,
    nemeses: [...plan.nemeses.filter((name) => usesAll || used.has(name)), ...added],
    nemesisTraits: { ...plan.nemesisTraits, ...traitsOf(added.flatMap((name) => nemeses[name] ?? [])) },
    ...(isNamed ? { namesNemeses: true } : {}),
    ...defined({ racesNote: schedule.some((name) => name in BLENDS) ? racesNote : undefined }),
    ...length,
  };
}

/** Single kinds and a fault length describe independent faults. A named nemesis must act, so it counts twice. */
function suitsRounds(plan: StoredPlan, options: Partial<TestOptions>, { detectionMs = 0 }: System): boolean {
  if (plan.paces !== undefined || options.faultLength !== undefined) return false;
  const rounds = Math.max(MIN_ROUNDS, meansAll(options.nemesis) ? 0 : 2 * plan.nemeses.length);
  return (options.time ?? Infinity) >= rounds * Math.max(ROUND_MS, 2 * detectionMs);
}

/** Counts through a portfolio, and skips an entry whenever the same pairs of entry and workload would come again. */
function entryAt(
  number: number,
  { turn = 1, runs = 1 }: Partial<TestOptions>,
  entries: number,
  period: number,
): number {
  const withSkips = (position: number, cycle: number): number => {
    let lap = entries;
    while (lap % cycle !== 0) lap += entries;
    return position + (lap === entries * cycle ? 0 : Math.floor(position / lap));
  };
  // The workloads also start over with each turn.
  return (withSkips((turn - 1) * runs, period === 1 ? 1 : runs) + withSkips(number, period)) % entries;
}

/** Moves the first round of each nemesis to the front, so that all act before the load ends. */
function newNemesesFirst(rounds: readonly Round[]): Round[] {
  const firsts = [...nemesesIn(rounds)].flatMap((name) => rounds.find((round) => nemesesIn([round]).has(name)) ?? []);
  return [...new Set([...firsts, ...rounds])];
}

function checkedNames(names: readonly string[]): readonly string[] {
  if (names.length === 0) throw usageError('--schedule: no name given', 'faultline schedules lists them.');
  for (const name of names) lookUp('schedule', name, SCHEDULES);
  const alone = names.find((name) => name === INDEPENDENT || name === 'portfolio');
  if (alone !== undefined && names.length > 1)
    throw usageError(`--schedule ${alone} cannot be mixed with other schedules`, 'Use a separate run or suite entry.');
  return names;
}

/** Lists the kinds of fault from which the rounds of a plan may be drawn. */
export function allowedFaults(plan: StoredPlan, system: System, host: HostReport | undefined): Faults {
  const isLayered = usesLayer(system, clusters[plan.cluster]);
  return plan.nemeses.flatMap((name) => {
    const nemesis = nemeses[name];
    if (nemesis?.drawFault === undefined) return [];
    const prepared = clusterNeeds(plan, [nemesis]);
    const named = plan.paces?.[name]?.kinds;
    const isAllowed = (kind: string): boolean =>
      (nemesis.kindNeeds?.[kind] ?? []).every((need) => prepared.includes(need)) &&
      system.unbearable?.[`${name} ${kind}`] === undefined &&
      (named?.includes(kind) ?? nemesis.kindsIfNamed?.includes(kind) !== true) &&
      (isLayered || !LAYER_KINDS.includes(`${name}/${kind}`)) &&
      (host === undefined || obstacles({ needs: nemesis.kindNeeds?.[kind] ?? [] }, host, system).length === 0);
    const kinds = new Set([...kindsOn(plan.nodes, nemesis).filter(isAllowed), ...(named?.filter(namesNodes) ?? [])]);
    return [...kinds].map((kind) => `${name}/${kind}`);
  });
}
