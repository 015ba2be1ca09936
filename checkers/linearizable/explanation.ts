import { answeredBy, canonical, plural, tableOf, type Key, type Operation } from '../../src/internal.js';
import { lastToSucceed, noOrder } from '../shared/brief.js';
import { withEffort, type Budget } from '../shared/budget.js';
import { showCall, eventsOf, listOf, showOperation } from '../shared/words.js';
import { Accesses } from './accesses.js';
import { orderOfSome, type Core } from './core.js';
import { searchOf, type Context, type Stuck } from './decide.js';
import { ignoredResults, objectsOf, operationOf, type ObjectHistory, TOGETHER } from './object-history.js';
import { Kinds } from './kinds.js';
import { orderOf } from './order.js';
import { States } from './states.js';
import { classify } from './timeline.js';
import { UniqueChecker } from './unique.js';
import type { Explanation } from './explain-unique.js';

/** A structured explanation of why a key is not linearizable, for results.json and the interactive view. */
export interface Explained {
  readonly key?: Key;
  readonly model: string;
  readonly message: string;
  /** The brief of the same finding, if it has one. */
  readonly brief?: string;
  /** The conflicting operations and their neighbors, in order of invocation. */
  readonly operations: readonly ExplainedOperation[];
  /** How many operations of the key are not shown. */
  readonly hidden: number;
  /** The IDs of operations that are impossible together. `minimal` says whether each of them is needed. */
  readonly core: readonly number[];
  readonly minimal: boolean;
  /**
   * The operation whose result is definitely wrong, or a register read whose value was gone. For other violations the
   * culprit is unknown, because the operation at which every order ends may be correct.
   */
  readonly blocked?: number;
  /**
   * The tail of one order of the longest linearizable prefix, the states possible at that point, and the completion
   * that no order reaches.
   */
  readonly prefix?: {
    readonly end?: number;
    readonly completions: number;
    readonly of: number;
    readonly order: readonly ExplainedStep[];
    readonly states: readonly string[];
  };
  /** For operations of the core, an order in which the rest of the core is possible without them. */
  readonly without: readonly { readonly operation: number; readonly order: readonly ExplainedStep[] }[];
}

/** An operation of an explanation. */
export interface ExplainedOperation {
  readonly id: number;
  readonly process: number;
  /** The node that answered or, if that is not known, the one that the client was `given`. */
  readonly node?: string;
  readonly given?: string;
  /** `read 7`, `write 9`, `cas 7 → 9`. */
  readonly call: string;
  /** Its event indexes. Without `end`, it may take effect at any time after it begins, or never. */
  readonly begin: number;
  readonly end?: number;
  /** In nanoseconds. */
  readonly beginTime: number;
  readonly endTime?: number;
  /** An `unknown` operation may have taken effect. A `failed` one definitely did not. */
  readonly outcome: 'ok' | 'unknown' | 'failed';
}

/** One operation in an order, and the resulting state. */
export interface ExplainedStep {
  readonly operation: number;
  readonly state: string;
}

/** How many operations are shown before the blocked one, in addition to the core. */
const SHOWN = 40;
/** Configurations that the search for an order without one operation may visit. */
const PATIENCE = 20_000;
const MAX_WITHOUT = 12;
/** How many states a message shows, and how many characters of each. */
const STATES_TOLD = 4;
const MAX_STATE = 80;
/** The time limit for all of these searches together, in milliseconds. */
const ORDERS_MS = 4000;

export function explainedOperation(operation: Operation): ExplainedOperation {
  const { invoke, completion } = operation;
  const type = completion?.type;
  const ended = type === 'ok' || type === 'fail' ? completion : undefined;
  return {
    id: invoke.index,
    process: invoke.process as number,
    ...nodeOf(operation),
    call: showCall(operation),
    begin: invoke.index,
    beginTime: invoke.time,
    ...(ended === undefined ? {} : { end: ended.index, endTime: ended.time }),
    outcome: outcomeOf(operation),
  };
}

/** The node that answered or, if that is not known, the one that the operation was sent to. */
function nodeOf(operation: Operation): Pick<ExplainedOperation, 'node' | 'given'> {
  const node = answeredBy(operation);
  if (node !== undefined) return { node };
  return operation.invoke.node === undefined ? {} : { given: operation.invoke.node };
}

function outcomeOf({ completion }: Operation): ExplainedOperation['outcome'] {
  if (completion?.type === 'ok') return 'ok';
  return completion?.type === 'fail' ? 'failed' : 'unknown';
}

/** Where the search got stuck, and the total number of completions. */
export interface Ending {
  readonly stuck: Stuck;
  readonly completions: number;
}

/**
 * Builds the explanation of a violation whose operations are known. If `ending` is given, it includes the order that
 * leads there.
 */
export function explainedByOperations(
  object: ObjectHistory,
  context: Context,
  message: string,
  core: readonly Operation[],
  budget: Budget,
  ending?: Ending,
): Explained {
  const shown = new Shown(object, core);
  const isRegister = context.model.register !== undefined;
  let before: Partial<Explained> = {};
  if (ending !== undefined) before = endOf(ending, shown, isRegister || core.length === 1);
  else if (isRegister) before = blockedIn(object, core, shown);
  const operations = shown.list;
  const without =
    core.length > MAX_WITHOUT
      ? []
      : core.flatMap((left) =>
          ordersAlone(
            core.filter((other) => other !== left),
            left,
            object,
            context,
            budget,
          ),
        );
  const possible = new Set(without.map(({ operation }) => operation));
  return {
    ...(object.key === undefined ? {} : { key: object.key }),
    model: context.model.name,
    message,
    operations: operations.map(explainedOperation),
    hidden: Math.max(0, object.size - operations.length),
    core: core.map(({ invoke }) => invoke.index),
    minimal: core.every(
      (left) =>
        possible.has(left.invoke.index) ||
        isEssential(
          left,
          core.filter((other) => other !== left),
          object,
          context,
        ),
    ),
    ...before,
    without,
  };
}

/** Finds where a register's proof ends, for keys that were not searched or whose search got stuck elsewhere. */
function blockedIn(object: ObjectHistory, core: readonly Operation[], shown: Shown): Pick<Explained, 'blocked'> {
  const blocked = lastToSucceed(core).invoke.index;
  const end = object.ret.find((_, op) => shown.id(op) === blocked) ?? 0;
  shown.around(Math.min(end + 1, object.positions));
  return { blocked };
}

/**
 * Whether a proof needs an operation, either because the rest is possible without it or because it wrote a value that
 * the rest saw.
 */
function isEssential(
  { invoke, completion }: Operation,
  rest: readonly Operation[],
  object: ObjectHistory,
  context: Context,
): boolean {
  const op = { f: invoke.f, argument: invoke.value, known: completion?.type === 'ok', result: completion?.value };
  const kind = violationAlone(rest, object, context);
  return kind === undefined || (context.model.observes?.(op) !== true && SOURCELESS.test(kind));
}

/** The kinds of violation in which an observed value has no writer. */
const SOURCELESS = /^(never|phantom|wrong-answer)/;

/** Checks the operations as a separate history and returns the kind of violation, if any. */
function violationAlone(
  rest: readonly Operation[],
  object: ObjectHistory,
  { model, initial }: Context,
): string | undefined {
  const table = tableOf(rest);
  const [alone] = objectsOf(table, object.results, ignoredResults(model, object.results));
  if (alone === undefined) return undefined;
  if (model.register !== undefined) {
    const accesses = new Accesses(model, initial, table.names, table.values);
    return accesses.load(alone) ? new UniqueChecker(accesses).faultOf(alone)?.kind : 'not-applicable';
  }
  const quick = model.quick?.(alone, initial);
  if (quick?.kind === 'invalid') return quick.violation.kind;
  return quick?.kind === 'valid' ? undefined : 'not-applicable';
}

/**
 * Orders a few operations as a separate history. Returns an empty list if no order exists, for example because the
 * omitted operation wrote a value that another saw.
 */
function ordersAlone(
  rest: readonly Operation[],
  left: Operation,
  object: ObjectHistory,
  { model, initial }: Context,
  budget: Budget,
): Explained['without'] {
  const table = tableOf(rest);
  const [alone] = objectsOf(table, object.results, ignoredResults(model, object.results));
  if (alone === undefined) return [];
  const kinds = new Kinds(model, table.values);
  const [start = initial] = model.register === undefined ? [] : writtenElsewhere(rest, left);
  const context = { model, initial: start, kinds, states: new States(model, kinds) };
  const classified = classify(alone, kinds);
  const made = searchOf(classified, context, { begin: 0, end: alone.positions });
  if (made === undefined || made.search.run(budget, PATIENCE) !== 'valid') return [];
  const order = orderOf(made.search.path(), made.line, kinds, context.states, classified.kind);
  return [
    {
      operation: left.invoke.index,
      order: order.map(({ op, state }) => ({
        operation: table.invoked[alone.row[op] as number] as number,
        state: context.states.show(state),
      })),
    },
  ];
}

/** Lists the values that `rest` sees but the proof does not write. A short proof omits their writers. */
function writtenElsewhere(rest: readonly Operation[], left: Operation): readonly unknown[] {
  const written = [...rest, left].flatMap(({ invoke: { f, value } }) =>
    f === 'read' ? [] : canonical(f === 'cas' && Array.isArray(value) ? value[1] : value),
  );
  return rest
    .filter(({ invoke, completion }) => invoke.f !== 'write' && completion?.type === 'ok')
    .map(({ invoke: { f, value }, completion }): unknown =>
      f === 'cas' && Array.isArray(value) ? value[0] : completion?.value,
    )
    .filter((value) => !written.includes(canonical(value)));
}

/** Builds the explanation of a violation for which only a core is known. */
export function explainedByCore(
  history: ObjectHistory,
  context: Context,
  core: Core,
  message: string,
  budget: Budget,
  ending?: Ending,
): Explained {
  const shown = new Shown(
    history,
    core.operations.map((op) => operationOf(history, op)),
  );
  const before =
    ending === undefined
      ? {}
      : endOf(ending, shown, core.operations.length === 1 && core.operations[0] === ending.stuck.op);
  if (ending === undefined)
    shown.around(core.operations.reduce((last, op) => Math.max(last, (history.ret[op] as number) + 1), 0));
  const effort = withEffort(budget, ORDERS_MS);
  const without =
    core.operations.length > MAX_WITHOUT || core.isFromOrder
      ? []
      : core.operations.flatMap((left) => {
          const rest = core.operations.filter((op) => op !== left);
          const found = orderOfSome({ history, context }, core, rest, effort);
          return found === undefined
            ? []
            : [{ operation: shown.id(left), order: found.map((step) => shown.step(step)) }];
        });
  return {
    ...(history.key === undefined ? {} : { key: history.key }),
    model: context.model.name,
    message,
    operations: shown.list.map(explainedOperation),
    hidden: history.size - shown.list.length,
    core: core.operations.map((op) => shown.id(op)),
    minimal: core.minimal,
    ...before,
    without,
  };
}

/** The operations of an object that are shown. */
class Shown {
  readonly #history: ObjectHistory;
  readonly #chosen: Map<number, Operation>;

  constructor(history: ObjectHistory, named: readonly Operation[]) {
    this.#history = history;
    this.#chosen = new Map(named.map((operation) => [operation.invoke.index, operation]));
  }

  get list(): readonly Operation[] {
    return [...this.#chosen.values()].sort((a, b) => a.invoke.index - b.invoke.index);
  }

  id(op: number): number {
    const { table, row } = this.#history;
    return table.invoked[row[op] as number] as number;
  }

  /** Returns the event index of an operation's completion. */
  end(op: number): number {
    return operationOf(this.#history, op).completion?.index ?? this.id(op);
  }

  show(op: number): void {
    if (!this.#chosen.has(this.id(op))) this.#chosen.set(this.id(op), operationOf(this.#history, op));
  }

  step({ op, state }: { readonly op: number; readonly state: string }): ExplainedStep {
    this.show(op);
    return { operation: this.id(op), state };
  }

  /** Shows the last operations invoked before a position. */
  around(end: number): void {
    let found = 0;
    for (let position = end - 1; position >= 0 && found < SHOWN; position--) {
      const event = this.#history.events[position] as number;
      if ((event & 1) === 1) continue;
      this.show(event >> 1);
      found++;
    }
  }
}

/** Describes where the search got stuck. `blames` says whether the operation completing there is definitely wrong. */
function endOf({ stuck, completions }: Ending, shown: Shown, blames: boolean): Pick<Explained, 'blocked' | 'prefix'> {
  const order = stuck.order.map((step) => shown.step(step));
  shown.around(stuck.end);
  return {
    ...(blames ? { blocked: shown.id(stuck.op) } : {}),
    prefix: { end: shown.end(stuck.op), completions: stuck.steps, of: completions, order, states: stuck.states },
  };
}

/**
 * Says which operations cannot all be right, and how much of the history can be ordered. It blames no single operation,
 * because the one at which the search stops may be right and an earlier one wrong.
 */
export function explainCore(history: ObjectHistory, core: Core | undefined, ending?: Ending): Explanation {
  const operations = core?.operations.map((op) => operationOf(history, op)) ?? [];
  const end = ending === undefined ? undefined : operationOf(history, ending.stuck.op).completion?.index;
  const what = core === undefined ? 'No order of the operations explains their results.' : inWords(operations, core);
  const before = plural(ending?.stuck.steps ?? 0, 'completion');
  const where = end === undefined ? '' : ` The ${before} before #${end} can be ordered, but no order includes #${end}.`;
  const states = core === undefined || core.isFromOrder ? statesInWords(ending?.stuck.states ?? []) : '';
  const ops = core === undefined && end !== undefined ? [end] : eventsOf(operations);
  const brief = noOrder(operations.length > 0 ? operations : [operationOf(history, ending?.stuck.op ?? 0)]);
  return { anomaly: { kind: TOGETHER, message: what + where + states, ...brief, ops }, operations };
}

function statesInWords(states: readonly string[]): string {
  if (states.length === 0) return '';
  const shown = states
    .slice(0, STATES_TOLD)
    .map((text) => (text.length > MAX_STATE ? `${text.slice(0, MAX_STATE)}…` : text));
  return ` The possible states at that point ${states.length > STATES_TOLD ? 'include' : 'are'}: ${shown.join('; ')}.`;
}

function inWords(operations: readonly Operation[], core: Core): string {
  const { minimal } = core;
  const names = listOf(operations.map(showOperation));
  const anyway = premiseOf(core);
  if (operations.length === 1) return `This operation is impossible, ${anyway}: ${names}.`;
  const [all, alone] =
    operations.length === 2
      ? ['These two operations cannot both be right', 'Each is possible without the other.']
      : [`These ${operations.length} operations cannot all be right`, 'If any one is removed, the rest are possible.'];
  return `${all}, ${anyway}: ${names}.${minimal ? ` ${alone}` : ''}`;
}

/** What a core assumes about the operations outside it. */
function premiseOf({ onTimeSince, needsOthers, hasListedResults }: Core): string {
  if (needsOthers) return 'given the results of the other operations';
  if (hasListedResults) return 'whether or not the other operations took effect';
  if (onTimeSince === undefined) return 'whatever the other operations did';
  return 'unless another operation took effect after it had ended';
}
