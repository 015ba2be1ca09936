/** Whether the answers in a history have anything to do with what was written. */
import { canonical } from '../../../src/history/canonical.js';
import { isReadStep, type TransactionStep } from '../../../src/history/changes.js';
import type { Op } from '../../../src/history/op.js';
import { OUTCOME, type OpTable } from '../../../src/history/table/index.js';
import { isObject, opened } from './paths.js';

/** The operations of the built-in models that answer with what others have written. */
const READS: readonly string[] = ['read', 'get', 'dequeue', 'drain', 'pop', 'extract-min', 'balances'];
/** Answers that take more values than this are no placeholders or status codes. */
const MAX_PLACEHOLDERS = 4;

export const isRead = (f: string): boolean => READS.includes(f);

export function isSteps(value: unknown): value is readonly TransactionStep[] {
  const isStep = (step: unknown): boolean => Array.isArray(step) && step.length === 3 && typeof step[0] === 'string';
  return Array.isArray(value) && value.length > 0 && value.every(isStep);
}

/** What an answer has found. For a transaction, these are the values of its reads. */
function foundIn(answer: unknown): unknown {
  return isSteps(answer) ? answer.filter(isReadStep).map(([, , value]) => value) : answer;
}

/** Whether a value is what programs write into a field that they do not use. */
export function isBlank(value: unknown): boolean {
  const found = foundIn(value);
  if (Array.isArray(found)) return found.every(isBlank);
  return !found || (isObject(found) && Object.keys(found).length === 0);
}

/** The values that operations were given, and their parts. */
export class Written {
  readonly #texts = new Set<string>();
  /** The fields of the objects that were written, if they had several. */
  readonly #fields = new Set<string>();

  get isEmpty(): boolean {
    return this.#texts.size === 0;
  }

  add({ f, key, value }: Pick<Op, 'f' | 'key' | 'value'>): void {
    if (isRead(f)) return;
    if (isSteps(value)) {
      for (const step of value) if (!isReadStep(step)) this.addValue(step[2]);
    } else if (isObject(value)) {
      const names = Object.keys(value).filter((name) => value[name] !== key);
      if (names.length > 1) for (const name of names) this.#fields.add(name);
      this.addValue([value, ...names.map((name) => value[name])]);
    } else {
      this.addValue(value);
    }
  }

  addValue(value: unknown): void {
    for (const part of [value, ...[value].flat()]) if (!isBlank(part)) this.#texts.add(canonical(part));
  }

  /** Whether an answer is a written value, lists one, or has the form of one, as a torn object has. */
  explains(answer: unknown): boolean {
    if (isBlank(answer)) return false;
    const found = foundIn(answer);
    if (this.#texts.has(canonical(found))) return true;
    if (Array.isArray(found)) return found.some((item) => this.explains(item));
    return isObject(found) && Object.keys(found).every((name) => this.#fields.has(name));
  }
}

/**
 * Of the operations with these names, those that never answer with a written value, but only with objects or with a few
 * constants. In most histories, the first rows clear all names.
 */
export function unexplainedNames(table: OpTable, names: readonly string[]): readonly string[] {
  const written = new Written();
  const suspects = new Map(names.map((name) => [name, new Map<string, unknown>()]));
  for (let row = 0; row < table.size && suspects.size > 0; row++) {
    const { invoke, completion } = table.operation(row);
    written.add(invoke);
    const constants = suspects.get(invoke.f);
    const answer = completion?.value;
    if (constants === undefined || table.outcome[row] !== OUTCOME.ok || isBlank(answer)) continue;
    if (opened(answer) === undefined) constants.set(canonical(answer), answer);
    if (written.explains(answer) || constants.size > MAX_PLACEHOLDERS) suspects.delete(invoke.f);
  }
  // A read may have begun before the write that it saw.
  const unexplained = [...suspects].filter(
    ([, constants]) => ![...constants.values()].some((v) => written.explains(v)),
  );
  return unexplained.map(([name]) => name);
}
