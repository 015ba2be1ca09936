import { bareName, isResultName, KAFKA_FIELDS, NAMES, TIME_NAMES, type Fields } from '../fields.js';
import type { ForeignEvent } from '../import/foreign-event.js';
import { NAMES_OF_F, type Operations } from '../import/operations.js';
import { isFlagName } from '../outcome.js';

/** Further forms are left to the full reader, as when each error has a text of its own. */
const MAX_BRANCHES = 64;
const MAX_STEPS = 20_000;
/** Stands for a value that cannot change what an operation means. */
const VARIES = Symbol('varies');
/** The values of these fields can. */
const DECIDING: readonly string[] = [...NAMES_OF_F, ...NAMES.type, ...NAMES.error, 'found', 'exists'];

/** What all operations mean that differ only in their variable fields. Each string names the field for that part. */
export interface CallForm {
  readonly invoke: ForeignEvent;
  readonly completion: ForeignEvent;
  /** Whether they succeeded, and have neither a node nor a mark. */
  readonly isPlain: boolean;
  readonly start: string;
  readonly end: string;
  readonly process: string | undefined;
  readonly key: string | undefined;
  readonly node: string | undefined;
  /** Undefined if the value is always that of `invoke`. */
  readonly argument: string | undefined;
  /** Undefined if the value is always that of `completion`. */
  readonly result: string | undefined;
}

/** A field in a tree of forms. The path from the root gives the fields before it. */
interface Step {
  readonly name: string;
  readonly decides: boolean;
  readonly token: unknown;
  readonly next: Step[];
  /** Of the operations that end with this field. Null if they need the full reader. */
  form: CallForm | null | undefined;
}

/**
 * Learns the few forms in which a map returns its operations. Like the scanner of files, it has no rules of its own:
 * it lets the full reader interpret a sample whose values are markers, and looks where they end up.
 */
export class CallForms {
  readonly #operations: Operations;
  readonly #root = stepFor('', undefined);
  #steps = 0;

  constructor(operations: Operations) {
    this.#operations = operations;
  }

  /** Returns null if the operation needs the full reader. */
  of(output: Fields): CallForm | null {
    let step: Step | undefined = this.#root;
    for (const name in output) {
      step = this.#after(step, name, output[name]);
      if (step === undefined) return null;
    }
    if (step.form === undefined) step.form = this.#learn(output);
    return step.form;
  }

  #after({ next }: Step, name: string, value: unknown): Step | undefined {
    for (let n = 0; n < next.length; n++) {
      const step = next[n] as Step;
      if (step.name === name && step.token === tokenOf(value, step.decides)) return step;
    }
    if (next.length === MAX_BRANCHES || this.#steps === MAX_STEPS) return undefined;
    const step = stepFor(name, value);
    const isPlain = typeof step.token !== 'bigint' && Object(step.token) !== step.token;
    if (!isPlain) return undefined;
    this.#steps++;
    next.push(step);
    return step;
  }

  #learn(output: Fields): CallForm | null {
    if (KAFKA_FIELDS.some((name) => name in output)) return null;
    const sample = { ...output };
    const names = new Map<unknown, string>();
    for (const [name, value] of Object.entries(output)) {
      if (stepFor(name, value).token !== VARIES) continue;
      const marker = (TIME_NAMES.end.includes(bareName(name)) ? 2e6 : 1e6) + names.size;
      sample[name] = marker;
      names.set(marker, name);
    }
    const call = this.#operations.sampleCall(sample);
    const start = names.get(call?.start);
    const end = names.get(call?.end);
    if (call?.completion === undefined || start === undefined || end === undefined) return null;
    const { invoke, completion } = call;
    return {
      invoke,
      completion,
      isPlain: completion.type === 'ok' && (completion.node ?? completion.final ?? completion.error) === undefined,
      start,
      end,
      process: names.get(invoke.process),
      key: names.get(invoke.key),
      node: names.get(Number(invoke.node)),
      argument: names.get(invoke.value),
      result: names.get(completion.value),
    };
  }
}

function stepFor(name: string, value: unknown): Step {
  const decides = DECIDING.includes(bareName(name)) || (isFlagName(name) && !isResultName(name));
  return { name, decides, token: tokenOf(value, decides), next: [], form: undefined };
}

function tokenOf(value: unknown, decides: boolean): unknown {
  return decides || value === undefined || value === null || typeof value === 'boolean' ? value : VARIES;
}
