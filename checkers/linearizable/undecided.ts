/** Says what made a history too hard for the search, and what would help. */
import { capitalized, plural, showCount, type Key } from '../../src/internal.js';
import type { Budget, Limit } from '../shared/budget.js';
import type { Decision } from './decide.js';
import type { AnyModel } from './model.js';
import { models } from './models/index.js';
import type { Obstacle } from './obstacle.js';

type Undecided = Extract<Decision, { valid: 'unknown' }>;

export interface LimitReason {
  readonly kind: `${Limit}-limit`;
  readonly message: string;
  readonly advice?: string;
}

/** From this many operations on, their orders or subsets may be too many to try. */
const MANY = { open: 6, unknown: 8 };
/** A search is stuck once this many configurations, or this share of all, have brought no progress. */
const STUCK = { configurations: 2000, share: 0.1 };

const SETTINGS: Readonly<Record<Limit, string>> = {
  time: '--time-limit',
  memory: '--memory-limit',
  heap: '--max-old-space-size in NODE_OPTIONS',
};

export function limitReason(key: Key | undefined, decision: Undecided, model: AnyModel, budget: Budget): LimitReason {
  const { limit, ordered, completions, visited, obstacle } = decision;
  const progress = `ordering ${showCount(ordered)} of ${plural(completions, 'completion')}`;
  const hit = `${inKey(key)}${limitOf(limit, budget)} was hit after ${progress}`;
  const message = `${hit} and visiting ${plural(visited, 'configuration')}`;
  const kind = `${limit}-limit` as const;
  const raise = `run faultline check with a higher ${SETTINGS[limit]}.`;
  if (obstacle.visited <= Math.min(STUCK.configurations, STUCK.share * visited))
    return { kind, message, advice: `The search was still advancing, so ${raise}` };
  const remedies = remediesFor(obstacle, model);
  const advice = remedies.length === 0 ? capitalized(raise) : `${remedies.join(' ')} You can also ${raise}`;
  return { kind, message: `${message}, ${whereStuck(obstacle)}`, advice };
}

export function inKey(key: Key | undefined): string {
  return key === undefined ? '' : `key ${key}: `;
}

function limitOf(limit: Limit, { timeMs, memoryBytes }: Budget): string {
  if (limit === 'heap') return "Node's heap limit (raise it with NODE_OPTIONS=--max-old-space-size=MIB)";
  return limit === 'time'
    ? `the time limit of ${timeMs / 1000} s`
    : `the memory limit of ${Math.round(memoryBytes / 2 ** 20)} MiB`;
}

function whereStuck({ visited, event, open, unknown }: Obstacle): string {
  const earlier = unknown === 0 ? '' : ` and ${plural(unknown, 'earlier one')} had an unknown outcome`;
  const crowd = `up to ${plural(open, 'operation')} overlapped${earlier}`;
  return `the last ${showCount(visited)} without getting past #${event}, where ${crowd}`;
}

function remediesFor({ open, unknown, hasRepeats }: Obstacle, model: AnyModel): readonly string[] {
  const remedies: string[] = [];
  const isOwn = !Object.hasOwn(models, model.name);
  if (isOwn && model.overwrites === undefined && model.leadsTo === undefined)
    remedies.push(
      'If an operation replaces the whole state, or the state only grows, give the model hints that say so.',
    );
  if (hasRepeats && model.prefersUnique === true) remedies.push('Write each value only once.');
  if (open >= MANY.open) remedies.push('Let fewer clients share a key.');
  if (unknown >= MANY.unknown)
    remedies.push('Record an operation as failed if it certainly had no effect, or change keys after a few timeouts.');
  return remedies;
}
