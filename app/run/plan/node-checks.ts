/** What a plan stores for the two checks that look at the nodes instead of the clients: logs and terms. */
import { hasOneLeaderPerTerm } from '../../../src/plugin/leaders.js';
import type { LogPattern } from '../../../src/plugin/log-patterns.js';
import type { System } from '../../../src/plugin/system.js';
import type { StoredLogPatterns, StoredPlan } from '../../store/schema.js';
import { losesPowerItself } from './power.js';

/** Matches the characters that have a meaning in a regular expression. */
const SPECIAL_CHARACTERS = /[\\^$.*+?()[\]{}|/]/g;

/** Returns a system's patterns as a plan stores them, or undefined if a run with these bugs searches no log. */
export function plannedPatterns(system: System, bugs: readonly string[] = []): StoredLogPatterns | undefined {
  const { logPatterns = [], ignoredLogPatterns = [] } = system;
  const expectsCrashes = system.bugsMayCrash === true && bugs.length > 0;
  if (logPatterns.length === 0 || expectsCrashes) return undefined;
  return { found: logPatterns.map(storedPattern), ignored: ignoredLogPatterns.map(storedPattern) };
}

/** The flags g and y would make a search depend on the one before. */
function storedPattern(pattern: LogPattern): StoredLogPatterns['found'][number] {
  if (typeof pattern !== 'string') return { source: pattern.source, flags: pattern.flags.replace(/[gy]/g, '') };
  return { source: pattern.replace(SPECIAL_CHARACTERS, '\\$&'), flags: '' };
}

/** What a plan records about a system that declares `oneLeaderPerTerm`. `power` is the system's `survivesPower`. */
export function plannedTerms(
  system: System,
  power: StoredPlan['survivesPower'],
  options?: unknown,
): StoredPlan['oneLeaderPerTerm'] {
  if (!hasOneLeaderPerTerm(system, options)) return undefined;
  return {
    durable: system.durable !== false,
    survivesPower: power === undefined ? losesPowerItself(system) : power === true,
    detectsDataLoss: system.detectsDataLoss === true,
  };
}
