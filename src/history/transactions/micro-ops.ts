import { FaultlineError } from '../../errors.js';
import { shorten } from '../call-text.js';
import { jsonOf } from '../json.js';
import type { Operation } from '../op.js';
import type { Steps } from './steps.js';
import { UNKNOWN_READ } from './transactions.js';

type Step = readonly [string, unknown, unknown?];

/** The usual names of a transaction. Under any other name, it must have steps to be one. */
const NAMES: readonly string[] = ['txn', 'read', 'write'];
/** The spellings of the steps. */
export const STEP_NAMES = { reads: ['r', 'read'], ofLists: ['append'], ofRegisters: ['w', 'write'] } as const;
const PREDICATE_STEPS: readonly unknown[] = ['rp', 'select', 'insert', 'delete'];
const FOR_PREDICATES = 'For queries by a predicate, use --model predicates.';
const LISTS = { model: 'list-append', shape: 'a list of ["r", key, null] and ["append", key, element]' };
const REGISTERS = { model: 'multi-register', shape: 'a list of ["read", key, null] and ["write", key, value]' };

/** The codes of one step's values. It is reused, because there are millions of steps. */
let codes = new Float64Array(256);

/** A usage error about an operation that may have taken effect and is not a transaction of the model. */
export class MalformedTransaction extends FaultlineError {
  readonly operation: Operation;

  constructor(operation: Operation, model: string, complaint: string, hint: string) {
    const { invoke, completion } = operation;
    const events = completion ? `events ${invoke.index} and ${completion.index}` : `event ${invoke.index}`;
    super('model-operation', `${events}: not an operation of the model ${model}: ${complaint}`, {
      kind: 'usage',
      hint,
    });
    this.operation = operation;
  }
}

/** Adds a row with the steps of an invocation. Returns what is wrong with them, if anything. */
export function ask(steps: Steps, f: string, group: number, value: unknown): string | undefined {
  const { hasLists } = steps;
  const fits = areSteps(value, hasLists) && (value.length > 0 || NAMES.includes(f));
  if (fits) {
    for (const step of value) {
      const key = steps.keyOf(group, steps.codeOf(step[1]));
      steps.add(key, isRead(step[0]) ? UNKNOWN_READ : steps.versionOf(key, steps.codeOf(step[2])));
    }
  }
  steps.endRow();
  if (fits) return undefined;
  if (!isTransaction(f, value)) return `the model has no operation "${f}"`;
  return `the value of a ${NAMES.includes(f) ? f : 'txn'} must be ${(hasLists ? LISTS : REGISTERS).shape}`;
}

/** Fills in the values of a row that completed as `ok`. Returns what is wrong with them, if anything. */
export function answer(steps: Steps, row: number, value: unknown): string | undefined {
  const { hasLists } = steps;
  const differs = 'a txn must return the steps that it was given, with the reads filled in';
  let at = steps.firstStep[row] as number;
  if (!areSteps(value, hasLists) || at + value.length !== steps.firstStep[row + 1]) return differs;
  for (const step of value) {
    const seen = step[2] ?? null;
    const isList = hasLists && isRead(step[0]);
    const values = isList ? elementsOf(seen) : [seen];
    if (values.length > codes.length) codes = new Float64Array(2 * values.length);
    for (let i = 0; i < values.length; i++) codes[i] = steps.codeOf(values[i]);
    const matches = steps.answer(at, !isRead(step[0]), steps.codeOf(step[1]), codes, 0, values.length);
    if (!matches) return differs;
    at++;
    if (isList && seen !== null && seen !== values) return 'a read of a list must return an array';
  }
  return undefined;
}

function elementsOf(list: unknown): readonly unknown[] {
  return Array.isArray(list) ? list : [];
}

function isTransaction(f: string, value: unknown): boolean {
  return NAMES.includes(f) || itemsOf(value).some(Array.isArray);
}

function isRead(f: unknown): boolean {
  return (STEP_NAMES.reads as readonly unknown[]).includes(f);
}

function areSteps(value: unknown, hasLists: boolean): value is readonly Step[] {
  if (!Array.isArray(value)) return false;
  const writes: readonly unknown[] = hasLists ? STEP_NAMES.ofLists : STEP_NAMES.ofRegisters;
  for (const step of value as readonly unknown[]) {
    if (!Array.isArray(step)) return false;
    const f: unknown = step[0];
    if (!(step.length === 3 ? writes.includes(f) || isRead(f) : step.length === 2 && isRead(f))) return false;
  }
  return true;
}

export function refusal(operation: Operation, complaint: string, hasLists: boolean): MalformedTransaction {
  const { model, shape } = hasLists ? LISTS : REGISTERS;
  const { value } = operation.invoke;
  const predicate = itemsOf(value)
    .map((step) => itemsOf(step)[0])
    .find((f) => PREDICATE_STEPS.includes(f)) as string | undefined;
  if (predicate !== undefined) {
    const isOfRegister = predicate === 'delete' && !hasLists;
    const hint = `${isOfRegister ? 'Record the delete of a single key as ["w", key, null]. ' : ''}${FOR_PREDICATES}`;
    return new MalformedTransaction(operation, model, `the predicate step "${predicate}" is not supported`, hint);
  }
  const hint = `It supports txn (${shape}). ${remedy(operation, hasLists)}`;
  return new MalformedTransaction(operation, model, complaint, hint);
}

function remedy({ invoke: { f, value }, completion }: Operation, hasLists: boolean): string {
  const items = itemsOf(value);
  const fits = (steps: unknown): boolean => areSteps(steps, true) || areSteps(steps, false);
  if (!isTransaction(f, value)) return 'This operation is not a transaction.';
  if (areSteps(value, hasLists)) {
    const returned = shorten(jsonOf(completion?.value ?? null), 100);
    return `This one was given ${shorten(jsonOf(value), 100)} and returned ${returned}.`;
  }
  if (items.length === 2 && !fits([items[0]]) && fits(items[1])) return 'This value is a pair [key, steps].';
  const odd = items.find((step) => !fits([step]));
  if (items.length > 0 && odd === undefined) {
    const mixed = areSteps(value, !hasLists) ? '' : ' A history cannot mix the two.';
    return `These are steps of the model ${(hasLists ? REGISTERS : LISTS).model}.${mixed}`;
  }
  return Array.isArray(odd)
    ? `There is no step such as ${shorten(jsonOf(odd), 100)}.`
    : 'This value is not a list of steps.';
}

function itemsOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
