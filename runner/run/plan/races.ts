/** Decides whether the rounds of a run steer elections. */
import { usageError } from '../../../src/options/option-spec.js';
import { nemeses } from '../../registry/built-ins.js';
import type { Plan } from '../../store/schema.js';
import { mayFailOver } from './elections.js';
import type { FaultTable } from './fault-table.js';
import { RACE } from './names.js';

export interface RaceChoice {
  /** Whether the nemesis that steers elections joins those of `--nemesis`. */
  readonly addsRaces: boolean;
  /** Why a default run goes without them, and what would help. A system without elections gets no note. */
  readonly racesNote?: string;
}

/** What the options say about races. */
interface RaceRequest {
  /** Whether `--nemesis` is `all`. */
  readonly isAll: boolean;
  /** The first name in `--schedule` that steers elections. */
  readonly schedule: string | undefined;
}

const NO_RACES: RaceChoice = { addsRaces: false };

/** Whether `--nemesis` names the nemesis that steers elections. `all` leaves it to the schedule. */
export function namesRaces(plan: Pick<Plan, 'nemeses'>): boolean {
  return plan.nemeses.some((name) => nemeses[name]?.steers === true);
}

/** Decides whether a run adds races to its nemeses. Throws a usage error if the options ask for them in vain. */
export function planRaces(
  plan: Pick<Plan, 'nemeses'>,
  table: FaultTable,
  { isAll, schedule }: RaceRequest,
): RaceChoice {
  if (!hasRaces()) return NO_RACES;
  if (namesRaces(plan)) {
    requireSteering(`--nemesis ${RACE}`, table);
    return NO_RACES;
  }
  if (schedule !== undefined) {
    requireSteering(`--schedule ${schedule}`, table);
    return { addsRaces: true };
  }
  return isAll ? defaultRaces(table) : NO_RACES;
}

/** Decides whether a run steers elections if neither `--nemesis` nor `--schedule` says so. */
export function defaultRaces(table: FaultTable): RaceChoice {
  if (!hasRaces() || !mayFailOver(table.system, table.run.promise)) return NO_RACES;
  const racesNote = whyNotByDefault(table);
  return racesNote === undefined ? { addsRaces: true } : { addsRaces: false, racesNote };
}

/** A plug-in may have replaced the nemesis with one that does not steer. */
function hasRaces(): boolean {
  return nemeses[RACE]?.steers === true;
}

function requireSteering(option: string, table: FaultTable): void {
  const obstacle = table.rule(RACE, 'steering');
  if (obstacle !== undefined)
    throw usageError(`${option}: ${obstacle.why}`, obstacle.remedy ?? 'Remove it from the options.');
}

function whyNotByDefault(table: FaultTable): string | undefined {
  const obstacle = table.rule(RACE, 'steering');
  const ifNamed = table.rule(RACE, 'system');
  if (obstacle === undefined) return ifNamed && `${ifNamed.why}. Add --schedule races to try them.`;
  // Removing the obstacle would not bring the races into the run.
  if (ifNamed !== undefined) return `${ifNamed.why}.`;
  return `${obstacle.why}. ${obstacle.remedy ?? ''}`.trim();
}
