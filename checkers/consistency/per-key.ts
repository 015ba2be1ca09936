import { mergeVerdicts, plural, type UnknownReason, type Verdict } from '../../src/internal.js';
import type { Finding } from '../shared/brief.js';
import { atMost, remainingMs, type Budget } from '../shared/budget.js';
import { listOf } from '../shared/words.js';
import { blocksOf, fromNowhere, valueFaults } from './blocks.js';
import { cacheFault } from './cache.js';
import type { Guarantee, LevelResult } from './levels.js';
import { sequential } from './sequential.js';
import { guaranteeFault } from './session-guarantees.js';
import { stepsOf, type Register, type Steps } from './steps.js';

/** The result for one key. */
export interface KeyResult {
  readonly register: Register;
  readonly valid: Verdict;
  readonly anomalies: readonly Finding[];
  /** The reason for an unknown verdict. */
  readonly why?: string;
  /** The limit that its search reached. */
  readonly limit?: UnknownReason['kind'] | undefined;
}

/**
 * Checks every key for cache consistency. Keys with unique values are decided directly and exactly. Keys with repeated
 * values are searched one at a time.
 */
export function cacheOfKeys(history: Steps, budget: Budget): readonly KeyResult[] {
  const results = judgeDirectly(history);
  if (results.length > 1 && results.includes(undefined)) {
    // The keys that are easy leave their time to the others, and to the stronger promise of one order for all keys.
    searchOpenKeys(history, results, atMost(budget, remainingMs(budget) / 4));
    const mayHold = results.some(isOpen) && results.every((result) => result?.valid !== false);
    if (mayHold && isSequential(history, atMost(budget, remainingMs(budget) / 2))) {
      return history.registers.map((register) => ({ register, valid: true, anomalies: [] }));
    }
  }
  searchOpenKeys(history, results, budget);
  return results as readonly KeyResult[];
}

/** The result of each key that needs no search, and undefined for the others. */
function judgeDirectly(history: Steps): (KeyResult | undefined)[] {
  const faults = history.registers.map((register) => valueFaults(history, register));
  const hasFaults = (register: number): boolean => (faults[register] ?? []).length > 0;
  const sound = faults.some(({ length }) => length > 0) ? without(history, hasFaults) : history;
  const blocks = blocksOf(sound);
  return history.registers.map((register, i): KeyResult | undefined => {
    if (hasFaults(i)) return { register, valid: false, anomalies: faults[i] ?? [] };
    if (register.repeated !== undefined) return undefined;
    const fault = cacheFault(history, register, blocks);
    return { register, valid: fault === undefined, anomalies: fault === undefined ? [] : [fault] };
  });
}

/** Replaces the open results by those of a search. Each search gets an equal share of the time that is left. */
function searchOpenKeys(history: Steps, results: (KeyResult | undefined)[], budget: Budget): void {
  let searchesLeft = results.filter(isOpen).length;
  for (const [i, register] of history.registers.entries()) {
    if (!isOpen(results[i])) continue;
    results[i] = bySearch(history, register, atMost(budget, remainingMs(budget) / searchesLeft));
    searchesLeft--;
  }
}

function isOpen(result: KeyResult | undefined): boolean {
  return result === undefined || result.limit === 'time-limit';
}

function isSequential(history: Steps, budget: Budget): boolean {
  return sequential(history, budget).valid === true;
}

/** Merges the results of all keys. */
export function cacheLevel(keys: readonly KeyResult[]): LevelResult {
  return levelOf(keys, 'cache consistent');
}

/**
 * Checks a session guarantee on every key. A key with repeated values is decided only if it is cache consistent, which
 * implies the guarantee, or if it returned a value that was never written.
 */
export function guaranteeLevel(guarantee: Guarantee, history: Steps, cache: readonly KeyResult[]): LevelResult {
  const keys = cache.map((coherent): KeyResult => {
    const { register } = coherent;
    if (coherent.valid === true) return { register, valid: true, anomalies: [] };
    const fault =
      register.repeated === undefined ? guaranteeFault(guarantee, history, register) : fromNowhere(history, register);
    if (fault !== undefined) return { register, valid: false, anomalies: [fault] };
    if (register.repeated === undefined) return { register, valid: true, anomalies: [] };
    return { register, valid: 'unknown', anomalies: [], why: `not applicable because ${register.repeated}` };
  });
  return levelOf(keys, guarantee);
}

function bySearch(history: Steps, register: Register, budget: Budget): KeyResult {
  const operations = register.steps.map((id) => (history.steps[id] as Steps['steps'][number]).operation);
  const [root] = register.versions;
  const alone = stepsOf(operations, history.versions[root as number]?.value);
  const { valid, anomalies, summary, reason } = sequential(alone, { ...budget, timeMs: remainingMs(budget) });
  const keyed = anomalies.map((anomaly) => (register.key === undefined ? anomaly : { ...anomaly, key: register.key }));
  return {
    register,
    valid,
    anomalies: keyed,
    ...(valid === 'unknown' ? { why: `${register.repeated}; ${summary}`, limit: reason?.kind } : {}),
  };
}

/** Marks registers with value faults as having repeated values, so that no blocks are built for them. */
function without(history: Steps, faulty: (register: number) => boolean): Steps {
  return {
    ...history,
    registers: history.registers.map((register, i) => (faulty(i) ? { ...register, repeated: 'faulty' } : register)),
  };
}

function levelOf(keys: readonly KeyResult[], name: string): LevelResult {
  const valid = mergeVerdicts(keys.map((key) => key.valid));
  const bad = keys.filter((key) => key.valid === false);
  const open = keys.flatMap((key) => (key.why === undefined ? [] : [`${nameOf(key)}: ${key.why}`]));
  const summary = valid === 'unknown' ? `undecided: ${listOf(open, 3)}` : summaryOf(name, keys.length, bad);
  return {
    valid,
    summary,
    anomalies: bad.flatMap(({ anomalies }) => anomalies),
    ...(valid === 'unknown' && {
      reason: { kind: keys.find(({ limit }) => limit)?.limit ?? 'repeated-values', message: listOf(open, 3) },
    }),
    extent: { unit: 'key', total: keys.length, affected: bad.length, undecided: open.length },
    detail: { keys: keys.length, violated: bad.length, undecided: open.length },
  };
}

/** Sums up a level that has been decided. `bad` holds the keys that break it. */
function summaryOf(level: string, keys: number, bad: readonly KeyResult[]): string {
  if (bad.length === 0) return `${level} (${plural(keys, 'key')})`;
  if (bad.length > 3) return `not ${level}: ${bad.length} of ${plural(keys, 'key')}`;
  return `not ${level}: ${listOf(bad.map(nameOf))}`;
}

function nameOf({ register: { key } }: KeyResult): string {
  return key === undefined ? 'the register' : `key ${key}`;
}
