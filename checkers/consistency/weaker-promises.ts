import { ifTimeAllows, tableOf, type Clock, type Operation, type Verdict } from '../../src/internal.js';
import { budgetOf, type Budget, type Limits } from '../shared/budget.js';
import { typeSlips } from '../shared/type-slips.js';
import { listOf } from '../shared/words.js';
import { GUARANTEES, LEVELS, type Guarantee, type Level, type LevelResult } from './levels.js';
import { cacheLevel, cacheOfKeys, guaranteeLevel } from './per-key.js';
import { sequential } from './sequential.js';
import { stepsOf, type Steps } from './steps.js';

/** Options for checking weaker promises. */
export interface PromiseOptions {
  /** The state of a key that was never written. Defaults to null. */
  readonly initial?: unknown;
  readonly timeLimitMs: number;
  readonly deadline?: Limits['deadline'];
  /** Defaults to 512 MiB. */
  readonly memoryLimitBytes?: number;
  /** The verdict on linearizability, if known. `true` implies every weaker promise. */
  readonly linearizable?: Verdict;
  readonly clock?: Clock;
}

/** The strongest promise proven to hold, or the list (possibly empty) of session guarantees proven to hold. */
export type Strongest = 'linearizable' | 'sequential' | 'cache' | 'all-session-guarantees' | readonly Guarantee[];

/** The results for all levels. */
export interface WeakerPromises {
  readonly strongest: Strongest;
  /** The undecided levels, strongest first. Any other level stronger than `strongest` is violated. */
  readonly undecided: readonly Level[];
  /** One line. */
  readonly summary: string;
  readonly levels: Readonly<Record<Level, LevelResult>>;
}

const MEMORY_BYTES = 2 ** 29;

/**
 * Finds the promises weaker than linearizability that a history of registers (read, write, cas) keeps. Sequential
 * consistency implies cache consistency, which implies the four mutually independent session guarantees. Throws
 * FaultlineError `model-operation` (usage) for an operation that registers do not have.
 */
export function weakerPromises(operations: readonly Operation[], options: PromiseOptions): WeakerPromises {
  const levels = options.linearizable === true ? implied('linearizable', LEVELS) : judgeAll(operations, options);
  const undecided = LEVELS.filter((level) => levels[level].valid === 'unknown');
  const strongest = strongestOf(levels, options.linearizable);
  return { strongest, undecided, summary: inWords(strongest, undecided), levels };
}

/** Checks a single level. */
export function judgeLevel(level: Level, operations: readonly Operation[], options: PromiseOptions): LevelResult {
  if (options.linearizable === true) return implied('linearizable', [level])[level];
  const history = stepsOf(operations, options.initial);
  const result = checkLevel(level, history, budgetFor(options));
  if (result.anomalies.length === 0) return result;
  // Sequential consistency is not checked key by key, and stops at the first kind of violation.
  const { extent = { unit: 'key', affected: new Set(result.anomalies.flatMap(({ key }) => key ?? [])).size } } = result;
  const anomalies = ifTimeAllows(() => result.anomalies.map(typeSlips(tableOf(operations), options.initial)));
  return { ...result, extent, anomalies: anomalies ?? result.anomalies };
}

function checkLevel(level: Level, history: Steps, budget: Budget): LevelResult {
  if (level === 'sequential') return sequential(history, budget);
  const keys = cacheOfKeys(history, budget);
  return level === 'cache' ? cacheLevel(keys) : guaranteeLevel(level, history, keys);
}

function judgeAll(operations: readonly Operation[], options: PromiseOptions): Readonly<Record<Level, LevelResult>> {
  const history = stepsOf(operations, options.initial);
  const budget = budgetFor(options);
  // Keys with repeated values are searched one by one, so reserve half of the time for them.
  const searches = history.registers.some(({ repeated }) => repeated !== undefined);
  const first = searches ? budgetFor({ ...options, timeLimitMs: options.timeLimitMs / 2 }) : budget;
  const whole = sequential(history, first, options.linearizable !== false);
  if (whole.valid === true) return { sequential: whole, ...implied('sequential', ['cache', ...GUARANTEES]) };
  const keys = cacheOfKeys(history, budget);
  const cache = cacheLevel(keys);
  const found: LevelResult =
    whole.valid === 'unknown' && cache.valid === false
      ? {
          ...whole,
          valid: false,
          summary: 'not sequentially consistent, because it is not cache consistent',
          anomalies: cache.anomalies,
        }
      : whole;
  if (cache.valid === true) return { sequential: found, cache, ...implied('cache', GUARANTEES) };
  const guarantees = Object.fromEntries(
    GUARANTEES.map((guarantee) => [guarantee, guaranteeLevel(guarantee, history, keys)]),
  ) as Record<Guarantee, LevelResult>;
  return { sequential: found, cache, ...guarantees };
}

function budgetFor({ timeLimitMs, memoryLimitBytes = MEMORY_BYTES, deadline, clock }: PromiseOptions): Budget {
  return budgetOf({ timeLimitMs, memoryLimitBytes, deadline }, clock);
}

function implied<L extends Level>(by: string, levels: readonly L[]): Readonly<Record<L, LevelResult>> {
  const stronger = by === 'linearizable' ? by : `${by === 'sequential' ? 'sequentially' : 'cache'} consistent`;
  const result: LevelResult = { valid: true, summary: `holds because the history is ${stronger}`, anomalies: [] };
  return Object.fromEntries(levels.map((level) => [level, result])) as Record<L, LevelResult>;
}

function strongestOf(levels: Readonly<Record<Level, LevelResult>>, linearizable: Verdict | undefined): Strongest {
  if (linearizable === true) return 'linearizable';
  if (levels.sequential.valid === true) return 'sequential';
  if (levels.cache.valid === true) return 'cache';
  const held = GUARANTEES.filter((guarantee) => levels[guarantee].valid === true);
  return held.length === GUARANTEES.length ? 'all-session-guarantees' : held;
}

function inWords(strongest: Strongest, undecided: readonly Level[]): string {
  const open = undecided.length === 0 ? '' : `; undecided: ${listOf(undecided)}`;
  if (strongest === 'linearizable') return 'linearizability, which implies every weaker promise';
  if (strongest === 'sequential') return `sequential consistency${open}`;
  if (strongest === 'cache') return `cache consistency (each key by itself is sequentially consistent)${open}`;
  if (strongest === 'all-session-guarantees') return `all session guarantees${open}`;
  if (strongest.length > 0) return `only ${listOf(strongest)}${open}`;
  return undecided.length === 0 ? 'none' : `none proven${open}`;
}
