/** Decides whether a run crashes its nodes at their file operations, and plans the rounds for that. */
import { isReplicated } from '../../../src/control/tiers.js';
import { FILE_ERROR, namesFileError } from '../../../src/history/file-errors.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { clusters, isBuiltInNemesis } from '../../registry/built-ins.js';
import { defined } from '../../shared/defined.js';
import { CRASH_POINTS, type Round } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import { canForceSnapshot } from '../../store/snapshots.js';
import { tiersOf } from '../../store/tiers.js';
import type { Faults } from './dice.js';
import type { FaultTable } from './fault-table.js';
import { meansAll, nemesisOfFault } from './names.js';
import type { Reason } from './obstacles.js';
import { isDefaultSchedule } from './portfolio.js';
import { losesPowerItself, obstacleToPoints } from './power.js';
import { suitsTier } from './scoped-faults.js';

/** A shorter --time has room for too few points to be worth slowing the disks down. */
export const LEAST_POINTS_TIME_MS = 120_000;
const POWER = 'power/one';
const KILL = 'kill/one';
const ASK_FOR_THEM = `Use --schedule ${CRASH_POINTS}.`;

export type PointOptions = Partial<Pick<TestOptions, 'time' | 'nemesis' | 'schedule' | 'crashPoints'>>;

function namesCrashPoints({ schedule }: PointOptions): boolean {
  return schedule?.includes(CRASH_POINTS) === true;
}

/** Whether the options name something that needs points, so that the nodes must get the layer if they can. */
export function namesPoints(options: PointOptions): boolean {
  return namesCrashPoints(options) || namesFileError(options.nemesis);
}

/** Whether the options call for errors at points, if the nodes can have them. */
export function wantsErrorPoints(options: PointOptions): boolean {
  const { nemesis } = options;
  const namesDisk = nemesis?.includes('disk') === true;
  if (namesCrashPoints(options) && (namesDisk || namesFileError(nemesis))) return true;
  if (!hasDefaultSchedule(options)) return false;
  return namesFileError(nemesis) || ((meansAll(nemesis) || namesDisk) && whyUnwanted(options) === undefined);
}

/** Whether the options call for crash points, if the nodes can have them. */
export function wantsCrashPoints(options: PointOptions): boolean {
  if (namesCrashPoints(options)) return true;
  return leavesFaultsOpen(options) && whyUnwanted(options) === undefined;
}

/** A user who names the faults or the schedule knows that the others are left out. Power failures include points. */
function leavesFaultsOpen(options: PointOptions): boolean {
  const { nemesis } = options;
  return hasDefaultSchedule(options) && (meansAll(nemesis) || nemesis?.includes('power') === true);
}

function hasDefaultSchedule({ schedule = ['portfolio'] }: PointOptions): boolean {
  return schedule.some((name) => name === 'portfolio' || isDefaultSchedule(name));
}

function whyUnwanted({ crashPoints, time = Infinity }: PointOptions): Reason | undefined {
  if (crashPoints === 'off') return { why: '--crash-points is off' };
  return time < LEAST_POINTS_TIME_MS ? { why: '--time is too short', remedy: ASK_FOR_THEM } : undefined;
}

/** A system that simulates its own power failures does not expect another file system under its data. */
function whyNotByDefault({ system }: FaultTable): Reason | undefined {
  if (!losesPowerItself(system)) return undefined;
  return { why: `${system.name} simulates its power failures itself`, remedy: ASK_FOR_THEM };
}

/** The rounds of crash points that a run gets, if its schedule has their family. */
export function pointRounds(options: PointOptions, table: FaultTable, faults: Faults): readonly Round[] {
  if (!wantsCrashPoints(options) || obstacleToPoints(table) !== undefined) return [];
  if (!namesCrashPoints(options) && whyNotByDefault(table) !== undefined) return [];
  const { run, system } = table;
  const candidates = losesPowerItself(system) ? [KILL] : [POWER, KILL];
  const allowed = candidates.filter((fault) => faults.includes(fault) && isBuiltInNemesis(nemesisOfFault(fault)));
  const tiers = tiersOf(run)?.filter(({ keepsData }) => keepsData) ?? [undefined];
  return tiers.flatMap((tier) => {
    const fault = allowed.find((each) => tier === undefined || suitsTier(each, tier, table));
    if (fault === undefined) return [];
    const step = { fault, at: 'any', to: {}, ...defined({ tier: tier?.name }) } as const;
    const round: Round = { sequence: CRASH_POINTS, steps: [step], calm: 0 };
    const hasReplicas = tier === undefined ? run.nodes !== 1 : isReplicated(tier);
    if (!hasReplicas || !canForceSnapshot(system)) return [round];
    const lag = { ...step, at: 'follower', to: { after: 'behind' } } as const;
    return [round, { ...round, steps: [lag], goals: ['snapshot'], optional: true }];
  });
}

/** The rounds in which operations fail. They restart nodes, so a default run gets them only if it may also kill. */
export function errorRounds(options: PointOptions, table: FaultTable, faults: Faults): readonly Round[] {
  if (!wantsErrorPoints(options) || !faults.includes(FILE_ERROR) || !isBuiltInNemesis('disk')) return [];
  if (!namesPoints(options) && whyNotByDefault(table) !== undefined) return [];
  if (meansAll(options.nemesis) && !faults.includes(KILL)) return [];
  // Only a system that promises to sync must cope with the loss of what a sync did not write.
  const evicts = table.row('power').use === 'default' && !losesPowerItself(table.system);
  const mayShutDown = table.rule('terminate', 'system') === undefined;
  const settings = mayShutDown ? { evicts } : { evicts, stopsBy: 'kill' };
  const tiers = tiersOf(table.run)?.filter((tier) => suitsTier(FILE_ERROR, tier, table)) ?? [undefined];
  return tiers.map((tier) => {
    const step = { fault: FILE_ERROR, at: 'any', to: {}, with: settings, ...defined({ tier: tier?.name }) } as const;
    return { sequence: CRASH_POINTS, steps: [step], calm: 0 };
  });
}

/** Notes why a run on real nodes has no crash points, if its user may expect them. */
export function withPointsNote(plan: Plan, options: PointOptions, table: FaultTable): Plan {
  const isExpected = leavesFaultsOpen(options) && plan.nemeses.some((name) => name === 'kill' || name === 'power');
  if (!isExpected || namesCrashPoints(options) || clusters[plan.cluster]?.virtual !== undefined) return plan;
  const reason = obstacleToPoints(table) ?? whyNotByDefault(table) ?? whyUnwanted(options) ?? whyNoRounds(plan);
  if (reason === undefined) return plan;
  return { ...plan, pointsNote: `${reason.why}. ${reason.remedy ?? ''}`.trim() };
}

function whyNoRounds({ rounds }: Plan): Reason | undefined {
  return rounds === undefined ? { why: 'the faults were independent', remedy: ASK_FOR_THEM } : undefined;
}
