import type { Anomaly, Key, Operation, OpTable, ValueTable, Verdict } from '../../src/internal.js';
import { givenBrief, noOrder, type Finding } from '../shared/brief.js';
import { atMost, expired, remainingMs, UNEXPLAINED, withEffort, type Budget, type Limits } from '../shared/budget.js';
import { countBelow } from '../shared/sorted.js';
import { ALL_THE_TIME, type Turn } from '../shared/turns.js';
import { eventsOf } from '../shared/words.js';
import { Accesses } from './accesses.js';
import { conflictAt } from './conflict.js';
import { coreAmong, coreBefore, type Core } from './core.js';
import { decide, Decider, refutedAt, type Context, type Stuck } from './decide.js';
import { explainCore, explainedByCore, explainedByOperations, type Ending, type Explained } from './explanation.js';
import { hasBuiltInRules } from './other-outcomes.js';
import { withoutUnseen } from './part.js';
import { Kinds } from './kinds.js';
import type { AnyModel } from './model.js';
import {
  operationOf,
  TOGETHER,
  type ObjectHistory,
  type Quick,
  type Results,
  type Violation,
} from './object-history.js';
import { withReasons } from './reasons.js';
import { withRepeats } from './repeat-finding.js';
import { States } from './states.js';
import { inKey, limitReason, type LimitReason } from './undecided.js';
import { simplestFinding } from './unique-finding.js';
import { UniqueChecker } from './unique.js';
import { Zones } from './zones.js';

/** Examines what the search of an object has found, and throws if that does not hold. */
export interface Review {
  order(decider: Decider, context: Context): void;
  violation(stuck: Stuck, history: ObjectHistory, context: Context, budget: Budget): void;
}

/** Options for a check. */
export interface CheckOptions extends Limits {
  /** The initial state of each object. Defaults to the model's initial state. */
  readonly initial?: unknown;
  /** `search` skips the near-linear algorithms, for comparison. Defaults to `auto`. */
  readonly algorithm?: 'auto' | 'search';
  /**
   * Set to false to get only the verdict, without a counterexample or explanation. This speeds up invalid histories.
   */
  readonly explain?: boolean;
  /**
   * By default, each key reports only the finding with the fewest operations, and further searches build `explained`
   * for drawing it. Set to false to list every finding and draw none.
   */
  readonly draw?: boolean;
  /** Set to false if nothing will show `details`. The rest of the result is the same, and takes less time. */
  readonly details?: boolean;
  /** Whether the `ok` values of additions and appends are checked. By default, this is inferred from the history. */
  readonly results?: Results;
  /** Set for the history of a run, whose changes may return anything. */
  readonly isRun?: boolean;
  /** Set if the model has hints that may be wrong. */
  readonly review?: Review;
}

/** The result for one key, as stored in results.json. */
export interface KeyFinding {
  readonly key?: Key;
  readonly valid: Verdict;
  /** `unique` is the linear algorithm for registers with unique values. `quick` is the model's own algorithm. */
  readonly algorithm: 'unique' | 'quick' | 'search';
  readonly operations: number;
  /** Configurations that a search visited. */
  readonly visited?: number;
  /** For an invalid key, operations that are impossible together, in order. */
  readonly counterexample?: readonly Operation[];
  /** For a searched key, how many completions could be ordered, their total, and the states possible at that point. */
  readonly prefix?: { readonly completions: number; readonly of: number; readonly states?: readonly string[] };
  /** For an invalid key, the data needed to draw the violation. */
  readonly explained?: Explained;
}

interface Refusal {
  readonly op: number;
  readonly reasons: readonly string[] | undefined;
}

type BaseFinding = Omit<KeyFinding, 'valid'>;

/** The processor time for shrinking one key's counterexample, in milliseconds, and how many keys are shrunk. */
const SHRINK_MS = 4000;
const SHRUNK_KEYS = 5;
/** A larger core that could not be shrunk to the end says less than a conflict of two or three operations. */
const MAX_UNFINISHED_CORE = 6;
/** The time and size limits for finding where a key gets stuck after a near-linear algorithm has rejected it. */
const ENDING_MS = 1000;
const MAX_FOR_ENDING = 50_000;
/** From this size on, searching a key costs more than explaining its violation. */
const LONG = 2000;

/** The result for one key, with its messages. */
export interface Judged {
  readonly finding: KeyFinding;
  /** Earliest first. The finding explains the first one. */
  readonly anomalies?: readonly Finding[];
  /** The reason for an unknown verdict. */
  readonly limit?: LimitReason;
}

/** The search of one object, which may take several turns. */
export interface Inquiry {
  readonly history: ObjectHistory;
  /** The row of an operation, if all completions before its own are known to have an order. */
  reached?: number | undefined;
  /** The time that the model's `thorough` algorithm has found too short, or Infinity if more would not help. */
  thoroughMs?: number;
  /** The search so far. Without it, the next turn starts again. */
  decider?: Decider | undefined;
}

/** Checks the objects of one table. They share a cache of the model's states and transitions. */
export class Judge {
  /** While a violation is being explained, the result to report if that is interrupted. */
  proved: Judged | undefined;
  readonly #model: AnyModel;
  readonly #budget: Budget;
  #context: Context;
  readonly #unique: { readonly checker: UniqueChecker; readonly zones: Zones } | undefined;
  readonly #explains: boolean;
  readonly #draws: boolean;
  readonly #hasDetails: boolean;
  readonly #searchesOnly: boolean;
  readonly #review: Review | undefined;
  #shrunk = 0;
  /** Whether the violation of a searched key has been narrowed. */
  #hasNarrowed = false;
  /** The simplest proof so far, and how many proofs have been the simplest. */
  #simplest = { size: Infinity, last: Infinity, count: 0 };

  constructor(table: OpTable, model: AnyModel, options: CheckOptions, budget: Budget) {
    const { initial, algorithm, explain = true, draw = true, details = true } = options;
    this.#hasDetails = details;
    this.#draws = draw;
    this.#explains = explain;
    this.#searchesOnly = algorithm === 'search';
    this.#review = options.review;
    this.#model = model;
    this.#budget = budget;
    this.#context = contextOf(model, initial, table.values);
    if (model.register === undefined) return;
    const accesses = new Accesses(model, initial, table.names, table.values);
    this.#unique = { checker: new UniqueChecker(accesses), zones: new Zones(accesses) };
  }

  quickly(object: ObjectHistory): Judged | undefined {
    const judged = this.#quickly(object);
    this.proved = undefined;
    return judged;
  }

  /** Searches for one turn. Explaining a violation may take longer. `heldBytes` is the memory of other searches. */
  bySearch(inquiry: Inquiry, turn = ALL_THE_TIME, heldBytes = 0): Judged {
    const judged = this.#refuted(inquiry.history, inquiry.reached) ?? this.#bySearch(inquiry, turn, heldBytes);
    inquiry.reached = undefined;
    this.proved = undefined;
    return judged;
  }

  /** Empties the cache of states and transitions. No earlier search may be resumed afterward. */
  forgetStates(): void {
    const { model, initial, kinds } = this.#context;
    this.#context = contextOf(model, initial, kinds.values);
  }

  /** Searches an object that is known to be invalid. It stays so, even if this search hits a limit. */
  explain(object: ObjectHistory): Judged {
    const known = (this.proved = unexplained(baseOf(object, 'search')));
    const judged = this.bySearch({ history: object });
    return judged.finding.valid === false ? judged : known;
  }

  #quickly(object: ObjectHistory): Judged | undefined {
    if (this.#unique === undefined)
      return this.#judged(object, this.#model.quick?.(object, this.#context.initial, this.#budget));
    const { checker, zones } = this.#unique;
    if (!checker.accesses.load(object)) return undefined;
    const first = zones.firstImpossible(object);
    const base = baseOf(object, 'unique');
    if (first < 0 || !this.#explains) return { finding: { ...base, valid: first < 0 } };
    this.proved = unexplained(base, operationOf(object, (object.events[first] as number) >> 1));
    const plain = simplestFinding(object, checker, first, this.#model.register ?? {});
    const { anomaly, operations } = withRepeats(plain, object, checker.accesses, first);
    const anomalies = [{ ...anomaly, ...keyed(object.key) }];
    this.proved = { finding: { ...base, valid: false, counterexample: operations }, anomalies };
    return { finding: this.#findingOf(object, base, anomaly.message, operations), anomalies };
  }

  /** Converts the result of a model's own algorithm. Returns undefined if it reached no verdict. */
  #judged(object: ObjectHistory, result: Quick | undefined): Judged | undefined {
    if (result === undefined || result.kind === 'not-applicable') return undefined;
    const base = baseOf(object, 'quick');
    if (result.kind === 'valid' || !this.#explains) return { finding: { ...base, valid: result.kind === 'valid' } };
    this.proved = unexplained(base);
    const { violation, others = [] } = result;
    return violation.kind !== TOGETHER
      ? this.#violatedBy(object, base, [violation, ...others])
      : this.#impossibleTogether(object, base, violation.operations);
  }

  #impossibleTogether(object: ObjectHistory, base: BaseFinding, suspects: readonly number[]): Judged {
    this.#shrunk++;
    const smaller =
      this.#shrunk <= SHRUNK_KEYS
        ? coreAmong(object, this.#context, suspects, withEffort(this.#budget, SHRINK_MS))
        : undefined;
    return this.#explained(
      object,
      base,
      smaller ?? { operations: [...new Set(suspects)].sort((a, b) => a - b), minimal: false, needsOthers: true },
    );
  }

  #violatedBy(object: ObjectHistory, base: BaseFinding, violations: readonly Violation[]): Judged {
    const sorted = inOrder(violations.map((found) => ({ ...found, ops: eventsOf(operationsOf(object, found)) })));
    const reported = this.#draws ? [sorted.reduce((a, b) => (b.ops.length < a.ops.length ? b : a))] : sorted;
    const anomalies = reported.map((violation) => ({
      kind: violation.kind,
      ...(violation.title !== undefined && { title: violation.title }),
      message: violation.message,
      ...briefOf(object, violation),
      ops: violation.ops,
      ...(violation.repeat !== undefined && { repeat: violation.repeat }),
      ...keyed(object.key),
    }));
    const first = reported[0] as Violation;
    const plain = (this.proved = { finding: { ...base, valid: false, counterexample: [] }, anomalies });
    const core = this.#coreOf(object, first);
    // Without their premises, the operations named in the message are not a counterexample.
    if (core === undefined && first.premises !== undefined && this.#hasDetails) return plain;
    return {
      finding: this.#findingOf(object, base, first.message, operationsOf(object, core ?? first), core),
      anomalies,
    };
  }

  /** Finds a core for a violation with premises, using only the named operations if they suffice. */
  #coreOf(object: ObjectHistory, { operations, premises }: Violation): Core | undefined {
    if (premises === undefined || !this.#draws || !this.#hasDetails || this.#shrunk >= SHRUNK_KEYS) return undefined;
    const effort = withEffort(this.#budget, SHRINK_MS);
    // Try nearby premises first, because distant ones may prove a different violation.
    const last = Math.max(...operations);
    for (let reach = 0; reach < 8 * object.size && !expired(effort); reach = 8 * reach || 1) {
      const near = premises.filter((op) => Math.abs(op - last) <= reach);
      const core = coreAmong(object, this.#context, [...operations, ...near], effort);
      if (core !== undefined) return core;
    }
    return undefined;
  }

  #findingOf(
    object: ObjectHistory,
    base: BaseFinding,
    message: string,
    counterexample: readonly Operation[],
    core?: Core,
  ): KeyFinding {
    const finding = { ...base, valid: false, counterexample };
    if (!this.#draws) return finding;
    const isAmongFirst = this.#shrunk++ < SHRUNK_KEYS;
    if (!this.#hasDetails) return finding;
    const ending = this.#ending(object, counterexample, isAmongFirst);
    const explained =
      core === undefined
        ? explainedByOperations(object, this.#context, message, counterexample, this.#budget, ending)
        : explainedByCore(object, this.#context, core, message, this.#budget, ending);
    return { ...finding, explained };
  }

  /**
   * Finds the point that no order of the object gets past, which near-linear algorithms do not report. Returns
   * undefined if that takes too long, or if the point belongs to a different violation.
   */
  #ending(object: ObjectHistory, counterexample: readonly Operation[], isAmongFirst: boolean): Ending | undefined {
    const last = Math.max(
      ...counterexample.map(({ completion }) => (completion?.type === 'ok' ? completion.index : -1)),
    );
    const mayLead = this.#mayLead(counterexample.length, last);
    if ((!isAmongFirst && !mayLead) || object.size > MAX_FOR_ENDING) return undefined;
    const decision = decide(object, this.#context, withEffort(this.#budget, ENDING_MS));
    if (decision.valid !== false) return undefined;
    const { stuck } = decision;
    if (stuck === undefined) return undefined;
    return operationOf(object, stuck.op).completion?.index === last
      ? { stuck, completions: decision.completions }
      : undefined;
  }

  /** Whether a proof may become the headline, which gets a full explanation regardless of its key. */
  #mayLead(size: number, last: number): boolean {
    const best = this.#simplest;
    if ((size - best.size || last - best.last) >= 0 || best.count === 2 * SHRUNK_KEYS) return false;
    this.#simplest = { size, last, count: best.count + 1 };
    return true;
  }

  /** Spares a long register the search of its whole history, which only the details need. */
  #refuted(object: ObjectHistory, reached: number | undefined): Judged | undefined {
    if (reached === undefined || this.#hasDetails || !this.#explains || object.size < LONG) return undefined;
    const stuck = refutedAt(object, this.#context, this.#budget, countBelow(object.row, reached));
    if (stuck === undefined) return undefined;
    const base = baseOf(object, 'search');
    this.proved = unexplained(base, operationOf(object, stuck.op));
    return this.#stuck(object, base, { stuck, completions: object.positions - object.size });
  }

  #bySearch(inquiry: Inquiry, turn: Turn, heldBytes: number): Judged {
    const object = inquiry.history;
    const base = baseOf(object, 'search');
    const budget = this.#budget;
    if (inquiry.decider === undefined && expired(budget)) {
      return {
        finding: { ...base, valid: 'unknown', visited: 0 },
        limit: {
          kind: 'time-limit',
          message: `${inKey(object.key)}the search had not begun within ${budget.timeMs / 1000} s`,
        },
      };
    }
    const judged = this.#judged(object, this.#thoroughly(inquiry, turn));
    if (judged !== undefined) return judged;
    const decider = (inquiry.decider ??= new Decider(withoutUnseen(object, this.#model), this.#context));
    const limits = { ...atMost(budget, turn.ms), memoryBytes: budget.memoryBytes - heldBytes };
    const review = this.#review;
    const proves = (): void => void (this.proved = unexplained(base));
    // A review needs the point at which the search is stuck, and nothing is proved before it.
    const explaining = review === undefined ? { budget, onInvalid: proves } : { budget };
    const decision = decider.run(limits, this.#explains || review !== undefined ? explaining : undefined);
    const found = { ...base, visited: decision.visited };
    if (decision.valid === true) {
      review?.order(decider, this.#context);
      return { finding: { ...found, valid: true } };
    }
    if (decision.valid === 'unknown') {
      return {
        finding: { ...found, valid: 'unknown', prefix: { completions: decision.ordered, of: decision.completions } },
        limit: limitReason(object.key, decision, this.#model, budget),
      };
    }
    const { stuck, completions } = decision;
    if (stuck !== undefined) review?.violation(stuck, decider.history, this.#context, budget);
    if (stuck === undefined || !this.#explains) return { finding: { ...found, valid: false } };
    proves();
    return this.#stuck(decider.history, found, { stuck, completions });
  }

  /** The model's slower algorithm cannot be paused, so it gets a long turn, and another only if that is much longer. */
  #thoroughly(inquiry: Inquiry, { shareMs }: Turn): Quick | undefined {
    if (this.#searchesOnly || this.#model.thorough === undefined) return undefined;
    const ms = Math.min(shareMs, remainingMs(this.#budget) / 2);
    if (inquiry.thoroughMs !== undefined && ms <= 2 * inquiry.thoroughMs) return undefined;
    const effort = atMost(this.#budget, ms);
    const result = this.#model.thorough(inquiry.history, this.#context.initial, effort);
    inquiry.thoroughMs = expired(effort) ? ms : Infinity;
    return result;
  }

  #stuck(history: ObjectHistory, found: BaseFinding, ending: Ending): Judged {
    const { stuck, completions } = ending;
    const core = this.#narrowed(history, stuck);
    this.#hasNarrowed ||= core !== undefined;
    const prefix = { completions: stuck.steps, of: completions, states: stuck.states };
    // Otherwise the search was stuck at a correct answer, which has seen the effect of a wrong one.
    const endsThere = core?.operations.includes(stuck.op) !== false;
    const refusal = this.#refusal(history, stuck, core);
    return this.#explained(history, { ...found, prefix }, core, endsThere ? ending : undefined, refusal);
  }

  /** The last answer of a proof, and the reasons that the model gives for refusing it. */
  #refusal(history: ObjectHistory, stuck: Stuck, core: Core | undefined): Refusal {
    const { inv, ret } = history;
    const op = (core?.operations ?? []).reduce((a, b) => ((ret[b] as number) > (ret[a] as number) ? b : a), stuck.op);
    if (op === stuck.op) return { op, reasons: stuck.reasons };
    // The state at the end of the order applies only to an operation that was open then.
    if (stuck.wholeOrder === undefined || (inv[op] as number) >= stuck.end) return { op, reasons: [] };
    const { model, initial, kinds, states } = this.#context;
    const state = stuck.wholeOrder.at(-1)?.state ?? states.id(model.init(initial));
    return { op, reasons: model.reasons && states.reasons([state], kinds.of(history)[op] as number) };
  }

  #narrowed(history: ObjectHistory, stuck: Stuck): Core | undefined {
    const context = this.#context;
    const isAmongFirst = ++this.#shrunk <= SHRUNK_KEYS;
    if (!isAmongFirst && this.#hasNarrowed) return undefined;
    const conflict = hasBuiltInRules(this.#model)
      ? undefined
      : conflictAt({ history, context }, stuck, withEffort(this.#budget, ENDING_MS));
    const effort = { ...withEffort(this.#budget, SHRINK_MS), givesUpEarly: conflict !== undefined };
    const core = isAmongFirst ? coreBefore(history, context, stuck, effort) : undefined;
    const isSmall = core !== undefined && (core.minimal || core.operations.length <= MAX_UNFINISHED_CORE);
    return isSmall ? core : (conflict ?? core);
  }

  #explained(
    history: ObjectHistory,
    found: BaseFinding,
    core: Core | undefined,
    ending?: Ending,
    refusal?: Refusal,
  ): Judged {
    const { anomaly: plain, operations } = explainCore(history, core, ending);
    const anomaly = refusal ? withReasons(plain, operationOf(history, refusal.op), refusal.reasons) : plain;
    const edges = this.#model.cycle?.(history, core?.operations ?? [], this.#context.initial) ?? [];
    // A read that only reveals the order of two writes is a witness, however late it came.
    const linked = operations.filter(({ invoke }) => edges.some(({ from }) => from === invoke.index));
    const cycle = { ...(linked.length > 0 && noOrder(linked)), ...(edges.length > 0 && { edges }) };
    const finding = { ...found, valid: false, counterexample: operations };
    const anomalies = [{ ...anomaly, ...keyed(history.key), ...cycle }];
    this.proved = { finding, anomalies };
    if (core === undefined || !this.#draws || !this.#hasDetails) return this.proved;
    const explained = explainedByCore(history, this.#context, core, anomaly.message, this.#budget, ending);
    return { finding: { ...finding, explained }, anomalies };
  }
}

function contextOf(model: AnyModel, initial: unknown, values: ValueTable): Context {
  const kinds = new Kinds(model, values);
  return { model, initial, kinds, states: new States(model, kinds) };
}

function baseOf({ key, size }: ObjectHistory, algorithm: KeyFinding['algorithm']): BaseFinding {
  return { ...keyed(key), algorithm, operations: size };
}

/** The result for a key that is known to be invalid, and perhaps the first operation that no order includes. */
function unexplained(base: BaseFinding, stuck?: Operation): Judged {
  const message = 'No order of the operations explains their results. The time ran out before the cause was found.';
  const blame =
    stuck === undefined ? { ...givenBrief(message), ops: [] } : { ...noOrder([stuck]), ops: eventsOf([stuck]) };
  const anomaly = { kind: TOGETHER, message, advice: UNEXPLAINED, ...blame, ...keyed(base.key) };
  return { finding: { ...base, valid: false, counterexample: [] }, anomalies: [anomaly] };
}

/** Sorts findings by their last event, which is the order in which they became detectable. */
export function inOrder<A extends Pick<Anomaly, 'ops'>>(anomalies: readonly A[]): readonly A[] {
  return anomalies.toSorted((a, b) => (a.ops.at(-1) ?? 0) - (b.ops.at(-1) ?? 0));
}

/** The operations of a violation as they were recorded, in order of invocation. */
function operationsOf(
  object: ObjectHistory,
  { operations, failed }: Pick<Violation, 'operations' | 'failed'>,
): readonly Operation[] {
  const recorded = [...new Set(operations)].map((op) => operationOf(object, op));
  return recorded.concat(failed ?? []).sort((a, b) => a.invoke.index - b.invoke.index);
}

/** A custom model's algorithm may supply no brief, and may even name no operations. */
function briefOf(object: ObjectHistory, violation: Violation): Pick<Finding, 'brief' | 'culprit'> {
  const { brief, culprit } = violation;
  if (brief !== undefined) return { ...givenBrief(brief), ...(culprit !== undefined && { culprit }) };
  const operations = operationsOf(object, violation);
  return operations.length > 0 ? noOrder(operations) : givenBrief(violation.message);
}

function keyed(key: Key | undefined): { readonly key?: Key } {
  return key === undefined ? {} : { key };
}
