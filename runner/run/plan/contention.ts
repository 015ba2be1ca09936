/**
 * Plans the contention with which a load begins on nodes that faultline owns. Races between the threads of one process
 * need many clients on few keys, and no fault. `record/contention.ts` plays it.
 */
import { hasShapedKeys } from '../../../src/history/shaped-keys.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { defined } from '../../shared/defined.js';
import type { StoredFamily } from '../../store/families.js';
import { assumedElectionMs, owedMsOf } from '../../store/round-length.js';
import { CRASH_POINTS, crashesAtPoints } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import { CALM_MS, usualLoadMs } from '../../store/timing.js';
import type { Load } from './load.js';
import { meansAll } from './names.js';
import { INDEPENDENT, MIXED } from './portfolio.js';

type Options = Partial<Pick<TestOptions, 'nemesis'>>;

const LEAST_CLIENTS = 10;
/** A contention ends at the first of its limits. The brief one fits into the calm that every load begins with. */
const BRIEF = { ms: CALM_MS, operations: 3000 };
const LONG = { ms: 12_000, operations: 10_000 };
/** The time for the load of changing shapes. In less than the least, it would try too few of them. */
const SHAPING_MS = { least: 2000, most: 8000 };
/** The share of their load that independent faults can spare. */
const INDEPENDENT_SHARE = 0.25;

/** The number of clients that should contend, if `served` nodes have equally many. */
export function contenders(served: number): number {
  return served * Math.ceil(LEAST_CLIENTS / served);
}

/** Turns the opening burst of a plan into a contention, if the run may have one. The plan must have its schedule. */
export function withContention(plan: Plan, options: Options, load: Load): Plan {
  if (!load.contends) return plan;
  const { concurrency, regularClients = concurrency, rate } = plan;
  const clients = Math.min(concurrency, Math.max(regularClients, contenders(load.served)));
  const spareMs = spareMsOf(plan, options);
  const hasShapes = hasShapedKeys(plan);
  const shapingMs = hasShapes && spareMs / 2 >= SHAPING_MS.least ? Math.min(spareMs / 2, SHAPING_MS.most) : 0;
  const ms = Math.min(LONG.ms, BRIEF.ms + spareMs - shapingMs);
  const { operations } = spareMs > 0 ? LONG : BRIEF;
  const contention = { clients, operations, ...(shapingMs > 0 && { shapingMs }) };
  const burst = { ...(!load.allowsBursts && rate > 0 && { rate }), ms, contention };
  const families = plan.families?.map((family) => afterGivingUp(family, ms + shapingMs - BRIEF.ms));
  return { ...plan, burst, ...defined({ families }) };
}

/** Points that use up their budget leave no time over, so the contention takes its time from there. */
function afterGivingUp(family: StoredFamily, ms: number): StoredFamily {
  const { name, budgetMs } = family;
  return name === CRASH_POINTS && budgetMs !== undefined ? { ...family, budgetMs: budgetMs - ms } : family;
}

/**
 * The time that a load can give up without getting longer. A cluster needs all of it for its failovers, and a user who
 * names faults or sequences wants it spent on those.
 */
function spareMsOf(plan: Plan, { nemesis }: Options): number {
  const { nodes, nemeses, timeMs, rounds, schedule = [], families = [] } = plan;
  if (nodes > 1) return 0;
  if (nemeses.length === 0) return timeMs - BRIEF.ms;
  // The command for a repeat names the default schedule too, and must get the same plan.
  const isUsual = schedule.every((name) => name === MIXED || name === INDEPENDENT);
  if (!isUsual || !meansAll(nemesis)) return 0;
  if (rounds === undefined) return inWholeSeconds(INDEPENDENT_SHARE * timeMs);
  const unitMs = assumedElectionMs(plan);
  // How long the points take shows only in the run.
  const owedMs = owedMsOf({ rounds: rounds.filter((round) => !crashesAtPoints(round)), families }, unitMs);
  return inWholeSeconds(Math.max(0, usualLoadMs(plan, { unitMs, probedMs: 0 }) - owedMs));
}

function inWholeSeconds(ms: number): number {
  return 1000 * Math.floor(ms / 1000);
}
