/** What a plan stores for the checks that look at the nodes instead of the clients: crashes, logs and terms. */
import { patternsOf } from '../../../src/line-kinds.js';
import { hasOneLeaderPerTerm } from '../../../src/plugin/leaders.js';
import type { LogPattern } from '../../../src/plugin/log-patterns.js';
import type { System } from '../../../src/plugin/system.js';
import type { Plan, StoredLogPatterns } from '../../store/schema.js';
import type { Target } from '../target.js';
import { isWellKnown } from '../target-traits.js';
import { losesPowerItself } from './power.js';

/** Matches the characters that have a meaning in a regular expression. */
const SPECIAL_CHARACTERS = /[\\^$.*+?()[\]{}|/]/g;

/** Returns a system's patterns as a plan stores them, or undefined if a run with these bugs searches no log. */
export function plannedPatterns(system: System, bugs: readonly string[] = []): StoredLogPatterns | undefined {
  const { logPatterns = [], ignoredLogPatterns = [] } = system;
  if (logPatterns.length === 0 || expectsCrashes(system, bugs)) return undefined;
  return { found: logPatterns.map(storedPattern), ignored: ignoredLogPatterns.map(storedPattern) };
}

/** Makes unexpected exits findings, unless they are to be expected. */
export function withCrashCheck(plan: Plan, { system, traits }: Target): Plan {
  if (plan.ownership.processes === 'out-of-reach') return plan;
  if (expectsCrashes(system, plan.bugs)) return plan;
  // The patterns of the bundled systems cover all that can end a simulated program.
  if (traits.isBundled && plan.world !== undefined) return plan;
  if (isWellKnown(traits, system)) return { ...plan, checksCrashes: true };
  const logPatterns = {
    found: plan.logPatterns?.found ?? [],
    ignored: system.ignoredLogPatterns?.map(storedPattern) ?? [],
    deaths: patternsOf('death', 'childExit', 'lastLine', 'threadDeath').map(storedPattern),
  };
  return { ...plan, checksCrashes: true, logPatterns };
}

function expectsCrashes({ bugsMayCrash }: System, bugs: readonly string[]): boolean {
  return bugsMayCrash === true && bugs.length > 0;
}

/** The flags g and y would make a search depend on the one before. */
function storedPattern(pattern: LogPattern): StoredLogPatterns['found'][number] {
  if (typeof pattern !== 'string') return { source: pattern.source, flags: pattern.flags.replace(/[gy]/g, '') };
  return { source: pattern.replace(SPECIAL_CHARACTERS, '\\$&'), flags: '' };
}

/** What a plan records about a system that declares `oneLeaderPerTerm`. `power` is the system's `survivesPower`. */
export function plannedTerms(
  system: System,
  power: Plan['survivesPower'],
  options?: unknown,
): Plan['oneLeaderPerTerm'] {
  if (!hasOneLeaderPerTerm(system, options)) return undefined;
  return {
    durable: system.durable !== false,
    survivesPower: power === undefined ? losesPowerItself(system) : power === true,
    detectsDataLoss: system.detectsDataLoss === true,
  };
}
