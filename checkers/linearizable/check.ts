import {
  mergeVerdicts,
  tableOf,
  type Anomaly,
  type CheckResult,
  type Key,
  type Operation,
  type OpTable,
  type Verdict,
} from '../../src/index.js';
import { atMost, budgetOf, expired, remainingMs, type Budget } from '../shared/budget.js';
import { typeSlips } from '../shared/type-slips.js';
import { count, eventsOf, grouped, listOf } from '../shared/words.js';
import { coreAmong, coreBefore, type Core } from './core.js';
import { decide, type Context, type Decision } from './decide.js';
import { ignoredResults, resultsOf } from './entries.js';
import { explainCore } from './explain-search.js';
import { explainUnique } from './explain-unique.js';
import { firstInvalidPrefix, prefixOf } from './prefix.js';
import { staleReads, staleWords } from './stale-reads.js';
import { explainedByCore, explainedByOperations, type Ending, type Explained } from './explanation.js';
import { Kinds } from './kinds.js';
import { modelOf, type AnyModel } from './models/index.js';
import {
  objectsOf,
  operationOf,
  TOGETHER,
  type ObjectHistory,
  type Quick,
  type Results,
  type Violation,
} from './object-history.js';
import { withoutUnseen } from './part.js';
import type { Limit } from './search.js';
import { States } from './states.js';
import { UniqueChecker, type UniqueFault } from './unique.js';
import { assertOperations } from './validate.js';

/** Limits and conventions of a check. */
export interface CheckOptions {
  /** State of an object that nothing was done to; undefined: the model's own. */
  readonly initial?: unknown;
  readonly timeLimitMs: number;
  readonly memoryLimitBytes: number;
  /** `search` leaves out the near-linear algorithms, for comparison. Default: auto. */
  readonly algorithm?: 'auto' | 'search';
  /**
   * False: only the verdict is wanted, without operations at fault or an explanation; an invalid history takes less
   * time.
   */
  readonly explain?: boolean;
  /** How the `ok` values of additions and appends are taken; default: found out from the operations. */
  readonly results?: Results;
}

/** What was found for one key, as data for results.json. */
export interface KeyFinding {
  readonly key?: Key;
  readonly valid: Verdict;
  /** `unique`: register of unique values, linear; `quick`: the model's own near-linear algorithm. */
  readonly algorithm: 'unique' | 'quick' | 'search';
  readonly operations: number;
  /** Configurations that a search visited. */
  readonly visited?: number;
  /** Of an invalid key: operations that are impossible together, as events in order. */
  readonly counterexample?: readonly Operation[];
  /** Of a search: completions that could be put in order, of how many, and what was possible then. */
  readonly prefix?: { readonly completions: number; readonly of: number; readonly states?: readonly string[] };
  /** Of an invalid key: what can be drawn of it. */
  readonly explained?: Explained;
}

/** Milliseconds spent at most on making a counterexample of one key small, and for how many keys that is done. */
const SHRINK_MS = 4000;
const SHRUNK_KEYS = 5;
/**
 * The same for finding where the order of a key ends that a near-linear algorithm found invalid, and operations that it
 * may have.
 */
const ENDING_MS = 1000;
const MOST_FOR_ENDING = 50_000;

/** What was found for one key, in data and in words. */
export interface Judged {
  readonly finding: KeyFinding;
  readonly anomaly?: Anomaly;
  /** Why it is unknown. */
  readonly limit?: string;
}

/** The same as checkTable, for operations as objects. */
export function checkOperations(
  operations: readonly Operation[],
  model: string | AnyModel,
  options: CheckOptions,
): CheckResult {
  return checkTable(tableOf(operations), model, options);
}

/**
 * Judges a history against a model, each key on its own (Herlihy & Wing: linearizability is local). A key with unique
 * written values goes to the linear algorithm for registers or to the model's own, any other to the search, the small
 * ones first. Throws FaultlineError (usage) for an unknown model and for operations that the model does not know.
 */
export function checkTable(table: OpTable, model: string | AnyModel, options: CheckOptions): CheckResult {
  const parts = new Parts(table, modelOf(model), options);
  return parts.result(parts.hard.map((object) => parts.search(object)));
}

/**
 * The same, with the objects that need a search (by number, the small ones first) given to somebody else, who may come
 * back to `here` for any of them.
 */
export async function checkParts(
  table: OpTable,
  model: AnyModel,
  options: CheckOptions,
  search: (hard: readonly number[], here: (object: number) => Judged) => Promise<readonly Judged[]>,
): Promise<CheckResult> {
  const parts = new Parts(table, model, options);
  return parts.result(await search(parts.hard, (object) => parts.search(object)));
}

/** The objects of a table: those that a linear algorithm decides, at once, and the others. */
class Parts {
  /** Numbers of the objects that need a search, the small ones first. */
  readonly hard: readonly number[];
  readonly #table: OpTable;
  readonly #model: AnyModel;
  readonly #objects: readonly ObjectHistory[];
  readonly #judge: Judge;
  readonly #quick: readonly Judged[];
  readonly #initial: unknown;

  constructor(table: OpTable, model: AnyModel, options: CheckOptions) {
    this.#table = table;
    this.#initial = options.initial;
    this.#model = model;
    const results = options.results ?? resultsOf(table, model);
    this.#objects = objectsOf(table, results, ignoredResults(model, results));
    this.#judge = new Judge(table, model, options, budgetOf(options));
    const quick: Judged[] = [];
    const hard: number[] = [];
    for (const [i, object] of this.#objects.entries()) {
      assertOperations(object, model);
      const judged = options.algorithm === 'search' ? undefined : this.#judge.quickly(object);
      if (judged === undefined) hard.push(i);
      else quick.push(judged);
    }
    this.#quick = quick;
    this.hard = hard.sort((a, b) => (this.#objects[a]?.size ?? 0) - (this.#objects[b]?.size ?? 0));
  }

  search(object: number): Judged {
    return this.#judge.bySearch(this.#objects[object] as ObjectHistory);
  }

  result(searched: readonly Judged[]): CheckResult {
    const slips = typeSlips(this.#table, this.#initial);
    return resultOf(
      [...this.#quick, ...searched].map((judged) => withSlips(judged, slips)),
      this.#model,
      this.#table.size,
    );
  }
}

/** Judges the objects of one table, which share what was learnt of the model. */
export class Judge {
  readonly #model: AnyModel;
  readonly #budget: Budget;
  readonly #context: Context;
  readonly #unique: UniqueChecker | undefined;
  readonly #explains: boolean;
  readonly #searchesOnly: boolean;
  #shrunk = 0;

  constructor(table: OpTable, model: AnyModel, { initial, algorithm, explain = true }: CheckOptions, budget: Budget) {
    this.#explains = explain;
    this.#searchesOnly = algorithm === 'search';
    this.#model = model;
    this.#budget = budget;
    const kinds = new Kinds(model, table.values);
    this.#context = { model, initial, kinds, states: new States(model, kinds) };
    if (model.register !== undefined) this.#unique = new UniqueChecker(model, initial, table.names, table.values);
  }

  quickly(object: ObjectHistory): Judged | undefined {
    const operations = object.size;
    if (this.#unique !== undefined) {
      const result = this.#unique.check(object);
      if (result.kind === 'not-applicable') return undefined;
      const base = { ...keyed(object.key), algorithm: 'unique' as const, operations };
      if (result.kind === 'valid' || !this.#explains) return { finding: { ...base, valid: result.kind === 'valid' } };
      const roles = this.#model.register ?? {};
      const { fault, history } = firstFault(object, result.fault, this.#unique);
      const explanation = explainUnique(fault, this.#unique, history, roles);
      const all = staleWords(staleReads(object, roles, this.#model.init(this.#context.initial)), object.key);
      const anomaly =
        all === undefined
          ? explanation.anomaly
          : { ...explanation.anomaly, message: `${explanation.anomaly.message} ${all}` };
      return this.#violated(object, base, anomaly, explanation.operations);
    }
    return this.#judged(object, this.#model.quick?.(object, this.#context.initial));
  }

  /** What an algorithm of the model's own found; undefined: nothing. */
  #judged(object: ObjectHistory, result: Quick | undefined): Judged | undefined {
    if (result === undefined || result.kind === 'not-applicable') return undefined;
    const operations = object.size;
    const base = { ...keyed(object.key), algorithm: 'quick' as const, operations };
    if (result.kind === 'valid' || !this.#explains) return { finding: { ...base, valid: result.kind === 'valid' } };
    const { kind, operations: suspects } = result.violation;
    return kind === TOGETHER
      ? this.#impossibleTogether(object, base, suspects)
      : this.#violatedBy(object, base, result.violation);
  }

  #impossibleTogether(object: ObjectHistory, base: Omit<KeyFinding, 'valid'>, suspects: readonly number[]): Judged {
    const smaller =
      this.#shrunk++ < SHRUNK_KEYS
        ? coreAmong(object, this.#context, suspects, atMost(this.#budget, SHRINK_MS))
        : undefined;
    return this.#explained(
      object,
      base,
      smaller ?? { operations: [...new Set(suspects)].sort((a, b) => a - b), minimal: false },
    );
  }

  #violatedBy(
    object: ObjectHistory,
    base: Omit<KeyFinding, 'valid'>,
    { kind, message, operations }: Violation,
  ): Judged {
    const counterexample = [...new Set(operations)].sort((a, b) => a - b).map((i) => operationOf(object, i));
    return this.#violated(object, base, { kind, message, ops: eventsOf(counterexample) }, counterexample);
  }

  #violated(
    object: ObjectHistory,
    base: Omit<KeyFinding, 'valid'>,
    anomaly: Omit<Anomaly, 'key'>,
    counterexample: readonly Operation[],
  ): Judged {
    const explained = explainedByOperations(
      object,
      this.#context,
      anomaly.message,
      counterexample,
      this.#budget,
      this.#ending(object, counterexample),
    );
    return {
      finding: { ...base, valid: false, counterexample, explained },
      anomaly: { ...anomaly, ...keyed(object.key) },
    };
  }

  /**
   * Where no order of the whole object goes on, which a near-linear algorithm does not tell. Undefined if that would
   * take long, or is elsewhere: there may be several violations.
   */
  #ending(object: ObjectHistory, counterexample: readonly Operation[]): Ending | undefined {
    if (object.size > MOST_FOR_ENDING || this.#shrunk++ >= SHRUNK_KEYS) return undefined;
    const decision = decide(object, this.#context, atMost(this.#budget, ENDING_MS));
    if (decision.valid !== false) return undefined;
    const { stuck } = decision;
    if (stuck === undefined) return undefined;
    const last = Math.max(
      ...counterexample.map(({ completion }) => (completion?.type === 'ok' ? completion.index : -1)),
    );
    return operationOf(object, stuck.op).completion?.index === last
      ? { stuck, completions: decision.completions }
      : undefined;
  }

  bySearch(object: ObjectHistory): Judged {
    const base = { ...keyed(object.key), algorithm: 'search' as const, operations: object.size };
    const budget = this.#budget;
    if (expired(budget))
      return {
        finding: { ...base, valid: 'unknown', visited: 0 },
        limit: `${inKey(object.key)}not begun within ${budget.timeMs / 1000} s`,
      };
    const thorough = this.#searchesOnly
      ? undefined
      : this.#model.thorough?.(object, this.#context.initial, atMost(budget, remainingMs(budget) / 2));
    const judged = this.#judged(object, thorough);
    if (judged !== undefined) return judged;
    const seen = withoutUnseen(object, this.#model);
    const decision = decide(seen, this.#context, budget, this.#explains);
    const found = { ...base, visited: decision.visited };
    if (decision.valid === true) return { finding: { ...found, valid: true } };
    if (decision.valid === 'unknown')
      return {
        finding: { ...found, valid: 'unknown', prefix: { completions: decision.ordered, of: decision.completions } },
        limit: limitInWords(object.key, decision, budget),
      };
    const { stuck, completions } = decision;
    if (stuck === undefined) return { finding: { ...found, valid: false } };
    const core =
      this.#shrunk++ < SHRUNK_KEYS ? coreBefore(seen, this.#context, stuck, atMost(budget, SHRINK_MS)) : undefined;
    return this.#explained(
      seen,
      { ...found, prefix: { completions: stuck.steps, of: completions, states: stuck.states } },
      core,
      { stuck, completions },
    );
  }

  #explained(
    history: ObjectHistory,
    found: Omit<KeyFinding, 'valid'>,
    core: Core | undefined,
    ending?: Ending,
  ): Judged {
    const { anomaly, operations } = explainCore(history, core, ending);
    const explained =
      core === undefined
        ? undefined
        : explainedByCore(history, this.#context, core, anomaly.message, this.#budget, ending);
    return {
      finding: {
        ...found,
        valid: false,
        counterexample: operations,
        ...(explained === undefined ? {} : { explained }),
      },
      anomaly: { ...anomaly, ...keyed(history.key) },
    };
  }
}

/** What is wrong with a register first, of all that may be: leaves the checker as that was found. */
function firstFault(
  object: ObjectHistory,
  fault: UniqueFault,
  unique: UniqueChecker,
): { readonly fault: UniqueFault; readonly history: ObjectHistory } {
  const first = firstInvalidPrefix(object, (prefix) => unique.check(prefix).kind === 'invalid');
  const found = unique.check(first);
  if (found.kind !== 'invalid') return { fault, history: object };
  if (found.fault.kind !== 'never-written') return { fault: found.fault, history: first };
  // Who writes the value has begun only later, perhaps: then that is what is wrong.
  const writer = unique.writerOf(object, found.fault.value);
  const longer = writer === undefined ? first : prefixOf(object, (object.inv[writer] as number) + 1);
  const told = unique.check(longer);
  return told.kind === 'invalid' ? { fault: told.fault, history: longer } : { fault, history: object };
}

/** With the likely cause in whatever says what is wrong. */
function withSlips(judged: Judged, slips: ReturnType<typeof typeSlips>): Judged {
  if (judged.anomaly === undefined) return judged;
  const anomaly = slips(judged.anomaly);
  const { explained } = judged.finding;
  return {
    ...judged,
    anomaly,
    finding:
      explained === undefined
        ? judged.finding
        : { ...judged.finding, explained: { ...explained, message: anomaly.message } },
  };
}

function limitInWords(key: Key | undefined, decision: Extract<Decision, { valid: 'unknown' }>, budget: Budget): string {
  return (
    `${inKey(key)}${limitOf(decision.limit, budget)} was hit with ${grouped(decision.ordered)} of ` +
    `${count(decision.completions, 'completion')} in order, after ${count(decision.visited, 'configuration')}`
  );
}

function limitOf(limit: Limit, { timeMs, memoryBytes }: Budget): string {
  if (limit === 'heap') return "Node's own limit for objects (NODE_OPTIONS=--max-old-space-size=MIB raises it)";
  return limit === 'time'
    ? `the time limit of ${timeMs / 1000} s`
    : `the memory limit of ${Math.round(memoryBytes / 2 ** 20)} MiB`;
}

function resultOf(judged: readonly Judged[], model: AnyModel, operations: number): CheckResult {
  const valid = mergeVerdicts(judged.map(({ finding }) => finding.valid));
  const bad = judged.filter(({ finding }) => finding.valid === false);
  const limits = judged.flatMap(({ limit }) => limit ?? []);
  const scope = judged.length === 1 && judged[0]?.finding.key === undefined ? '' : `${count(judged.length, 'key')}, `;
  const size = `${scope}${count(operations, 'operation')}`;
  const summary =
    valid === true
      ? `linearizable as ${model.name} (${size})`
      : valid === 'unknown'
        ? `undecided: ${listOf(limits, 3)}`
        : `not linearizable as ${model.name}: ${bad.length === 1 ? badKey(bad) : `${bad.length} of ${count(judged.length, 'key')}`} (${size})`;
  const byAlgorithm = (algorithm: KeyFinding['algorithm']): number =>
    judged.filter(({ finding }) => finding.algorithm === algorithm).length;
  return {
    valid,
    summary,
    anomalies: judged.flatMap(({ anomaly }) => anomaly ?? []).sort((a, b) => (a.ops.at(-1) ?? 0) - (b.ops.at(-1) ?? 0)),
    details: {
      model: model.name,
      operations,
      keys: judged.length,
      unique: byAlgorithm('unique'),
      quick: byAlgorithm('quick'),
      searched: byAlgorithm('search'),
      findings: judged.map(({ finding }) => finding).filter((finding) => finding.valid !== true),
      ...(limits.length === 0 ? {} : { limits }),
    },
  };
}

function badKey(bad: readonly Judged[]): string {
  const key = bad[0]?.finding.key;
  return key === undefined ? (bad[0]?.anomaly?.kind ?? '') : `key ${key}`;
}

function keyed(key: Key | undefined): { readonly key?: Key } {
  return key === undefined ? {} : { key };
}

function inKey(key: Key | undefined): string {
  return key === undefined ? '' : `key ${key}: `;
}
