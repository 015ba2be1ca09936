import { mergeVerdicts, type UnknownReason, type Verdict } from '../../src/index.js';
import { plural } from '../../src/internal.js';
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
  const faults = history.registers.map((register) => valueFaults(history, register));
  const sound = faults.every((found) => found.length === 0)
    ? history
    : without(history, (i) => (faults[i] ?? []).length > 0);
  const blocks = blocksOf(sound);
  const found = history.registers.map((register, i): KeyResult | undefined => {
    const wrong = faults[i] ?? [];
    if (wrong.length > 0) return { register, valid: false, anomalies: wrong };
    if (register.repeated !== undefined) return undefined;
    const fault = cacheFault(history, register, blocks);
    return { register, valid: fault === undefined, anomalies: fault === undefined ? [] : [fault] };
  });
  const isOpen = (result: KeyResult | undefined): boolean => result === undefined || result.limit === 'time-limit';
  const round = (time: Budget): void => {
    let searches = found.filter(isOpen).length;
    for (const [i, register] of history.registers.entries())
      if (isOpen(found[i])) found[i] = bySearch(history, register, atMost(time, remainingMs(time) / searches--));
  };
  if (found.length > 1 && found.includes(undefined)) {
    // The keys that are easy leave their time to the others, and to the stronger promise of one order for all keys.
    round(atMost(budget, remainingMs(budget) / 4));
    const mayHold = found.some(isOpen) && found.every((result) => result?.valid !== false);
    if (mayHold && sequential(history, atMost(budget, remainingMs(budget) / 2)).valid === true)
      return history.registers.map((register) => ({ register, valid: true, anomalies: [] }));
  }
  round(budget);
  return found as readonly KeyResult[];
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
  const named = ({ register }: KeyResult): string =>
    register.key === undefined ? 'the register' : `key ${register.key}`;
  const open = keys.flatMap((key) => (key.why === undefined ? [] : [`${named(key)}: ${key.why}`]));
  const summary =
    valid === true
      ? `${name} (${plural(keys.length, 'key')})`
      : valid === false
        ? `not ${name}: ${bad.length > 3 ? `${bad.length} of ${plural(keys.length, 'key')}` : listOf(bad.map(named))}`
        : `undecided: ${listOf(open, 3)}`;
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
