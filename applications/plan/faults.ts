/** Plans the faults of a run with `--app`, which has its own table of families. */
import {
  allowedFaults,
  drawFamilies,
  formatDuration,
  isDefaultSchedule,
  meansAll,
  nemesesOf,
  nemesisOfFault,
  PRIORITY,
  RoundDrawer,
  suitsTier,
  tiersOf,
  windowNemeses,
  type Extent,
  type FamilyRule,
  type Plan,
  type PlannedSchedule,
  type FaultRound,
  type ScheduleSetting,
  type Step,
} from '../../runner/index.js';
import { isAddressedByUser } from '../../src/control/ownership.js';
import { usageError } from '../../src/options/option-spec.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { Random } from '../../src/random/random.js';
import { isLasting, type AppFile } from '../file.js';
import { AFTER_LEASE_MS, LONGEST_PAUSE } from '../play/pause-watch.js';
import { scenariosMs } from '../play/scenario-time.js';
import { each, firstFaultRounds, laterFaultRounds, longestPauses, rolesOf, type Roles } from './fault-rounds.js';

/** Without --time, each round of faults is played once. That takes this long only if the services restart slowly. */
const MOST_LOAD_MS = 300_000;
/**
 * The concurrent calls before the first fault, and their greatest share of a shorter --time. The few faults of --at
 * with --start take only seconds, which would leave too little time for races.
 */
const CALM = { ms: 6000, atMs: 20_000, share: 0.2 };
/** The same if a test has no rules. */
const COMPARING = { leastMs: 15_000, share: 0.4 };

/** Without `leaseMs`, the longest pause outlasts leases of this length. */
export const COMMON_LEASE_MS = 30_000;
/** What its round takes beside the pause itself. */
const AROUND_PAUSE_MS = 5000;
/** The longest pauses are left out if they would take more than this share of --time. */
const PAUSES_SHARE = 1 / 3;

/** What the families need to know about a run. */
interface ApplicationRun extends Extent {
  /** False if --schedule asks only for the longest pauses. */
  readonly isDefault: boolean;
  readonly roles: Roles;
  readonly cutsMessages: boolean;
  readonly pauses: readonly FaultRound[];
  readonly pausesMs: number;
  readonly isPlayable: (round: FaultRound) => boolean;
}

export const APPLICATION_FAMILIES: readonly FamilyRule<ApplicationRun>[] = [
  {
    name: 'first-faults',
    description: 'Injects the faults that find the most bugs in applications.',
    suits: (run) => run.isDefault,
    priority: PRIORITY.requested,
    share: 40,
    owed: (_draw, run) => firstFaultRounds(run.roles).filter(run.isPlayable),
  },
  {
    name: 'each-service',
    description: 'Takes faults to each service.',
    priority: PRIORITY.eachPart,
    share: 40,
    // A run in which no fault hits the data cannot be VALID, so the stores are paused in any case.
    owed: (_draw, { isDefault, roles, cutsMessages, isPlayable }) =>
      (isDefault ? laterFaultRounds(roles, cutsMessages) : each(roles.stores, 'pause/one', 2000)).filter(isPlayable),
  },
  {
    name: 'replica-leases',
    description: 'Pauses a replica for longer than its leases last, unless stepping has held its writes past them.',
    suits: (run) => !run.isDefault || run.pausesMs <= PAUSES_SHARE * run.fixedTimeMs,
    // These pauses come last, so that they delay no other fault. With --time, the load might end before that.
    priority: (run) => (run.isDefault && run.fixedTimeMs === Infinity ? PRIORITY.usual : PRIORITY.early),
    share: 20,
    // Stepping may make them needless, unless --schedule asks for them.
    owed: (_draw, { isDefault, pauses }) =>
      isDefault ? pauses.map((round) => ({ ...round, optional: true })) : pauses,
  },
];

/** Returns undefined if the options name other faults or another schedule. */
export function applicationSchedule(
  file: AppFile,
  plan: Plan,
  options: Partial<TestOptions>,
  { target: { instances = [] }, table }: ScheduleSetting,
): PlannedSchedule | undefined {
  const { nemesis, schedule = ['mixed'], time } = options;
  const isDefault = isDefaultSchedule(schedule.join());
  if (!meansAll(nemesis)) return undefined;
  if (!isDefault && schedule.join() !== LONGEST_PAUSE) return undefined;
  const tiers = tiersOf(plan) ?? [];
  const faults = allowedFaults([...plan.nemeses, ...windowNemeses(table)], table);
  const isAllowed = ({ fault, tier }: Step): boolean => {
    if (fault.includes(':')) return faults.some((one) => nemesisOfFault(one) === nemesisOfFault(fault));
    const target = tiers.find(({ name }) => name === tier);
    const isSpared = instances.some((one) => one.tier === tier && one.whyNotStopped !== undefined);
    if (fault.startsWith('kill/') && isSpared) return false;
    return faults.includes(fault) && (target === undefined || suitsTier(fault, target, table));
  };
  const random = Random.fromSeed(plan.seed).fork('schedule');
  const roles = rolesOf(tiers, instances, random);
  const isPlayable = ({ steps }: FaultRound): boolean => steps.every(isAllowed);
  const leaseMs = leaseMsOf(file);
  const pauses = longestPauses(roles, plan, leaseMs).filter(isPlayable);
  const pausesMs = pauses.length * (leaseMs + AFTER_LEASE_MS + AROUND_PAUSE_MS);
  if (!isDefault && time !== undefined) requireTime(time, pausesMs);
  if (!isDefault && pauses.length === 0) return undefined;
  const extent = { isComplete: false, fixedTimeMs: time ?? Infinity };
  const cutsMessages = faults.includes('request/cut');
  const run = { ...extent, isDefault, roles, cutsMessages, pauses, pausesMs, isPlayable };
  const { rounds, families } = drawFamilies(APPLICATION_FAMILIES, run, new RoundDrawer({ faults }, random), 0);
  if (rounds.length === 0) return undefined;
  const comparingMs = comparingMsOf(file, options);
  const timeMs = time ?? MOST_LOAD_MS + pausesMs + comparingMs;
  const fullCalmMs = isAddressedByUser(plan.ownership) ? CALM.atMs : CALM.ms;
  const usualCalmMs = Math.min(fullCalmMs, Math.round(CALM.share * timeMs));
  const calmMs = isDefault ? Math.max(usualCalmMs, comparingMs) : usualCalmMs;
  const length = { timeMs, calmMs, ...(time === undefined && { playsOnce: true as const }) };
  return { schedule: [...schedule], rounds, families, ...nemesesOf(rounds, plan, false), ...length };
}

/** Only the time before the first fault can begin new scenarios, because their serial orders must be undisturbed. */
function comparingMsOf({ tests }: AppFile, options: Partial<TestOptions>): number {
  const likeliestMs = scenariosMs(tests);
  if (likeliestMs === 0) return 0;
  return options.time === undefined
    ? Math.max(COMPARING.leastMs, likeliestMs)
    : Math.round(COMPARING.share * options.time);
}

/** The lease that a pause must outlast. It is 0 if there is none, or if no test could show its loss. */
function leaseMsOf({ tests, leaseMs = COMMON_LEASE_MS }: AppFile): number {
  return tests.some(isLasting) ? leaseMs : 0;
}

/** A pause that is cut short tests no lease. */
function requireTime(timeMs: number, pausesMs: number): void {
  const neededMs = CALM.ms + pausesMs;
  if (pausesMs === 0 || timeMs >= neededMs) return;
  throw usageError(
    `--schedule ${LONGEST_PAUSE} needs a --time of at least ${formatDuration(neededMs)}`,
    'Remove --time, or export a shorter leaseMs from the test file.',
  );
}
