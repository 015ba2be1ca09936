import {
  mergeVerdicts,
  plural,
  showCount,
  tableOf,
  type CheckResult,
  type Clock,
  type Key,
  type Operation,
  type OpTable,
} from '../../src/internal.js';
import { withSoundHints } from '../own-model/hints.js';
import type { Task } from '../own-model/task.js';
import { withEnoughBreadth } from '../own-model/widening.js';
import {
  atMost,
  beforePrinting,
  budgetOf,
  printingMs,
  expired,
  outOfTime,
  remainingMs,
  withDeadline,
  within,
  type Budget,
} from '../shared/budget.js';
import { typeSlips } from '../shared/type-slips.js';
import { listOf } from '../shared/words.js';
import { ignoredResults, Objects, resultsOf, type ObjectHistory } from './object-history.js';
import { inOrder, Judge, type CheckOptions, type Inquiry, type Judged, type KeyFinding } from './judge.js';
import type { AnyModel } from './model.js';
import { modelOf, models } from './models/index.js';
import { plainProver, type PlainProver } from './plain-prover.js';
import { Searches } from './searches.js';
import { assertOperations } from './validate.js';

/** Like checkTable, but takes the operations as objects. */
export function checkOperations(
  operations: readonly Operation[],
  model: string | AnyModel,
  options: CheckOptions,
): CheckResult {
  return checkTable(tableOf(operations), model, options);
}

/**
 * Checks a history against a model. Linearizability is local (Herlihy & Wing), so each key is checked separately. A
 * plain search proves most short keys valid. Of the rest, keys with unique written values use the linear register
 * algorithm or the model's own algorithm. The others are searched in turns, smallest first. Throws FaultlineError
 * (usage) for an unknown model or operation. `clock` measures the time limit and defaults to real time.
 */
export function checkTable(
  table: OpTable,
  model: string | AnyModel,
  options: CheckOptions,
  clock?: Clock,
): CheckResult {
  return withSoundHints({ table, model: modelOf(model), options, clock }, (task) =>
    withEnoughBreadth(task, checkAsGiven),
  );
}

function checkAsGiven({ table, model, options, clock }: Task): CheckResult {
  return new Parts(table, model, options, clock).result();
}

/** Like checkTable, but distributes the keys over worker threads once their search has proved slow. */
export async function checkInParallel(
  table: OpTable,
  model: AnyModel,
  options: CheckOptions,
  clock?: Clock,
): Promise<CheckResult> {
  const limited = withDeadline(options);
  // A worker can only look up built-in models by name.
  if (models[model.name] !== model) return checkTable(table, model, limited, clock);
  const parts = new Parts(table, model, limited, clock);
  if (parts.provesSlow()) await parts.searchInThreads();
  return parts.result();
}

/** The keys that no fast algorithm proves valid, or undefined if the time ran out. Throws what checkTable does. */
export function unprovedKeys(
  table: OpTable,
  model: AnyModel,
  options: CheckOptions,
): ReadonlySet<Key | undefined> | undefined {
  return new Parts(table, model, { ...options, explain: false }).unproved();
}

/** Threads start only for this many operations, and only once a trial of this length fails to halve what is left. */
const MIN_FOR_THREADS = 50_000;
const TRIAL_MS = 500;

/** Splits a table into objects, and immediately decides those that need no general search. */
class Parts {
  readonly #objects: Objects;
  readonly #model: AnyModel;
  readonly #options: CheckOptions;
  readonly #budget: Budget;
  readonly #judge: Judge;
  /** The objects that are left to search, with the indexes of their keys, largest first. */
  readonly #hard: { readonly key: number; readonly history: ObjectHistory }[] = [];
  readonly #prover: PlainProver | undefined;
  /** How many keys each algorithm has judged. Only those that are not valid leave a record. */
  readonly #counts: Counts = { unique: 0, quick: 0, search: 0 };
  readonly #notValid: Judged[] = [];
  /** Whether keys were left unjudged for lack of time. */
  #isCut = false;

  constructor(table: OpTable, model: AnyModel, options: CheckOptions, clock?: Clock) {
    const results = options.results ?? resultsOf(table, model);
    this.#model = model;
    this.#options = { ...options, results };
    this.#budget = budgetOf(options, clock);
    this.#objects = new Objects(table, results, ignoredResults(model, results));
    this.#judge = new Judge(table, model, options, this.#budget);
    const isAuto = options.algorithm !== 'search';
    this.#prover = isAuto ? plainProver(this.#objects, model, options.initial, this.#budget) : undefined;
    this.#stage(() => {
      for (let key = 0; key < table.keys.length && !this.#isCut; key++) {
        if (!this.#objects.has(key)) continue;
        const algorithm = this.#prover?.prove(key);
        if (algorithm === undefined) this.#judgeQuickly(key, isAuto);
        else this.#counts[algorithm]++;
      }
    });
    this.#hard.sort((a, b) => b.history.size - a.history.size || b.key - a.key);
  }

  /**
   * Searches in this thread for as long as that makes good progress. Returns whether enough is left for threads. A
   * trial may be cut short, so it explains nothing, and a key that it finds invalid is searched again.
   */
  provesSlow(): boolean {
    const left = (): number => this.#hard.reduce((sum, { history }) => sum + history.size, 0);
    const mayPay = this.#hard.length > 1 && this.#objects.table.size >= MIN_FOR_THREADS;
    return mayPay && this.#stage(() => this.#stalls(left)) === true;
  }

  unproved(): ReadonlySet<Key | undefined> | undefined {
    if (this.#isCut) return undefined;
    return new Set([
      ...this.#hard.map(({ history }) => history.key),
      ...this.#notValid.map(({ finding }) => finding.key),
    ]);
  }

  #stalls(left: () => number): boolean {
    for (let before = Infinity; this.#hard.length > 1 && !expired(this.#budget);) {
      if (2 * left() > before) return true;
      before = left();
      const budget = atMost(this.#budget, TRIAL_MS);
      const trial = new Judge(this.#objects.table, this.#model, { ...this.#options, explain: false }, budget);
      for (let next = this.#hard.at(-1); next !== undefined; next = this.#hard.at(-1)) {
        const judged = trial.bySearch({ history: next.history });
        if (judged.limit !== undefined) break;
        this.#add(judged.finding.valid === false ? this.#judge.explain(next.history) : judged);
        this.#hard.pop();
      }
    }
    return false;
  }

  async searchInThreads(): Promise<void> {
    const { inThreads } = await import('./parallel.js');
    const keys = this.#hard.map(({ key }) => key).reverse();
    const found = await inThreads(this.#objects.table, this.#model.name, this.#options, keys);
    if (found === undefined) return;
    for (const judged of found) this.#add(judged);
    this.#isCut = found.length < keys.length;
    this.#hard.length = 0;
  }

  /** Searches the objects that are left, and sums up. */
  result(): CheckResult {
    if (this.#hard.length > 0) this.#search();
    const { table } = this.#objects;
    const withTypes = (): readonly Judged[] => {
      const slips = typeSlips(table, this.#options.initial, this.#model.isOwn);
      return this.#notValid.map((judged) => withSlips(judged, slips));
    };
    const budget = budgetOf(beforePrinting(this.#options, this.#notValid.length));
    const notValid = (this.#notValid.length > 0 ? within(budget, withTypes) : undefined) ?? this.#notValid;
    const keys = table.keys.reduce<number>((sum, _, key) => sum + Number(this.#objects.has(key)), 0);
    return resultOf(notValid, this.#counts, this.#model, table, {
      keys,
      ...(this.#isCut && { cut: outOfTime(this.#budget.timeMs).reason }),
    });
  }

  #search(): void {
    const searches = new Searches(this.#judge, this.#budget);
    this.#stage(() => searches.run(this.#inquiries(), this.#hard.length, (judged) => this.#add(judged)));
    for (const judged of searches.waiting.values()) this.#add(judged);
  }

  /** Hands out the objects that are left, for as long as there is time. */
  *#inquiries(): Generator<Inquiry> {
    for (let next = this.#hard.pop(); next !== undefined && !this.#isCut; next = this.#hard.pop()) {
      yield { history: next.history, reached: this.#prover?.reached.get(next.key) };
    }
  }

  /** Runs a loop over keys. If it is interrupted, what it has judged and proved so far stands. */
  #stage<T>(work: () => T): T | undefined {
    const done = this.#isCut ? undefined : within(this.#budget, () => ({ result: work() }));
    if (done !== undefined) return done.result;
    if (this.#judge.proved !== undefined) this.#add(this.#judge.proved);
    this.#judge.proved = undefined;
    this.#isCut = true;
    return undefined;
  }

  #judgeQuickly(key: number, isAuto: boolean): void {
    const history = this.#objects.history(key);
    assertOperations(history, this.#model);
    const judged = isAuto ? this.#judge.quickly(history) : undefined;
    if (judged === undefined) this.#hard.push({ key, history });
    else this.#add(judged);
  }

  #add(judged: Judged): void {
    this.#counts[judged.finding.algorithm]++;
    if (judged.finding.valid === true) return;
    const ms = printingMs(this.#notValid.push(judged));
    this.#isCut ||= ms > 0 && remainingMs(this.#budget) < ms;
  }
}

type Counts = Record<KeyFinding['algorithm'], number>;

/** Adds a likely type mismatch to the findings and the explanation. */
function withSlips(judged: Judged, slips: ReturnType<typeof typeSlips>): Judged {
  const anomalies = judged.anomalies?.map(slips);
  if (anomalies?.[0] === undefined) return judged;
  const { finding } = judged;
  if (finding.explained === undefined) return { finding, anomalies };
  const { message, brief } = anomalies[0];
  return {
    finding: { ...finding, explained: { ...finding.explained, message, brief } },
    anomalies,
  };
}

/** `judged` holds the keys that are not valid. `cut` says why others may not have been judged. */
function resultOf(
  judged: readonly Judged[],
  counts: Counts,
  model: AnyModel,
  table: OpTable,
  { keys, cut }: { readonly keys: number; readonly cut?: CheckResult['reason'] },
): CheckResult {
  const operations = table.size;
  const unjudged = keys - counts.unique - counts.quick - counts.search;
  const valid = mergeVerdicts([...judged.map(({ finding }) => finding.valid), cut === undefined || 'unknown']);
  const bad = judged.filter(({ finding }) => finding.valid === false);
  const lead = model.isOwn ? shortestProof(bad) : undefined;
  const others = judged.filter((one) => one !== lead);
  const open = judged.flatMap(({ limit }) => limit ?? []);
  const reportsCut = cut !== undefined && (unjudged > 0 || judged.length === 0);
  const reasons = reportsCut ? [...open, cut] : open;
  const limits = reasons.map(({ message = '' }) => message);
  // A history without keys is about one object.
  const hasKeys = keys !== 1 || table.keys[table.key[0] as number] !== undefined;
  const size = { keys, hasKeys, operations };
  return {
    valid,
    summary: valid === 'unknown' ? `undecided: ${listOf(limits, 3)}` : summaryOf(model, bad, size),
    anomalies: [...(lead?.anomalies ?? []), ...inOrder(others.flatMap(({ anomalies }) => anomalies ?? []))],
    ...(valid === 'unknown' && reasons[0] && { reason: reasons[0] }),
    ...(hasKeys && { extent: { unit: 'key', total: keys, affected: bad.length, undecided: open.length + unjudged } }),
    details: {
      model: model.name,
      operations,
      keys,
      unique: counts.unique,
      quick: counts.quick,
      searched: counts.search,
      findings: (lead === undefined ? judged : [lead, ...others]).map(({ finding }) => finding),
      ...(limits.length === 0 ? {} : { limits }),
    },
  };
}

/** The earliest of the shortest proofs, which is also the headline of a report. */
function shortestProof(bad: readonly Judged[]): Judged | undefined {
  const eventsOf = ({ anomalies }: Judged): readonly number[] => anomalies?.[0]?.ops ?? [];
  const narrowed = bad.filter((one) => eventsOf(one).length > 1);
  const lastOf = (one: Judged): number => eventsOf(one).at(-1) as number;
  return narrowed.sort((a, b) => eventsOf(a).length - eventsOf(b).length || lastOf(a) - lastOf(b))[0];
}

/** Sums up a history that has been decided. `bad` holds its invalid keys. */
function summaryOf(
  { name }: AnyModel,
  bad: readonly Judged[],
  size: { readonly keys: number; readonly hasKeys: boolean; readonly operations: number },
): string {
  const keys = plural(size.keys, 'key');
  const operations = plural(size.operations, 'operation');
  const scope = size.hasKeys ? `${keys}, ${operations}` : operations;
  const [first] = bad;
  if (first === undefined) return `linearizable as ${name} (${scope})`;
  if (bad.length === 1) return `not linearizable as ${name}: ${keyOrKind(first)} (${scope})`;
  return `not linearizable as ${name}: ${showCount(bad.length)} of ${keys} affected (${operations})`;
}

function keyOrKind({ finding: { key }, anomalies }: Judged): string {
  return key === undefined ? (anomalies?.[0]?.kind ?? '') : `key ${key}`;
}
