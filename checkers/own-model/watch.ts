/** Observes what a user's model does during a check, and keeps samples with which it can be probed afterward. */
import { isMarked, statesIn, type Answer, type ModelByAnswers, type Seen } from '../../src/internal.js';
import type { AnyModel, ModelOp } from '../linearizable/model.js';
import { StateIds } from '../linearizable/state-ids.js';

/** What `apply` returns for an operation that is possible. */
export type Applied = Answer<unknown>;

/** A value that many programs return to say no, but that faultline takes for the next state. */
export type No = 'false' | 'null';

interface Reporting {
  step(state: unknown, op: ModelOp, seen: Seen): unknown;
}

const MAX_STATES = 24;
/** A model may stay in a few states forever, and a key takes long to compute. */
const MAX_COMPARED_STATES = 1000;
const MAX_CALLS = 8;
const FUNCTIONS = ['init', 'key', 'show', 'complaint', 'observes', 'overwrites', 'leadsTo', 'blind', 'representatives'];

/** What `attempt` returns if the model throws. */
export const THROWN = Symbol('thrown');

/** A probe may give a model what it never expected. */
export function attempt<T>(probe: () => T): T | typeof THROWN {
  try {
    return probe();
  } catch {
    return THROWN;
  }
}

export function isRefusal(next: unknown): boolean {
  return next === undefined || (isMarked(next) && statesIn(next).length === 0);
}

export function noIn(value: unknown): No | undefined {
  if (value === false) return 'false';
  return value === null ? 'null' : undefined;
}

/** All that a model's `apply` allows. Empty if it has none. */
export function answersOf(model: AnyModel, state: unknown, { f, key, argument }: ModelOp): readonly Applied[] {
  return statesIn((model as Partial<ModelByAnswers<unknown>>).apply?.(state, { f, key, argument }) ?? undefined);
}

/** A copy of a model with another `step`. The original may be an instance of a class. */
export function withStep(model: AnyModel, step: AnyModel['step']): AnyModel {
  const bound = FUNCTIONS.flatMap((name) => {
    const part: unknown = Reflect.get(model, name);
    return typeof part === 'function' ? [[name, part.bind(model) as unknown] as const] : [];
  });
  const { name, description, operations } = model;
  return { ...model, name, description, operations, ...Object.fromEntries(bound), step };
}

export class Watch {
  readonly model: AnyModel;
  readonly initial: unknown;
  /** Some different states, beginning with the initial one. */
  readonly states: readonly unknown[];
  /** Whether `step` has ever allowed no next state. */
  hasRefused = false;
  /** Some operations for which `step` returned each of these. */
  readonly noes = new Map<No, ModelOp[]>();
  /** The names of the operations for which `apply` has given a result. */
  readonly answered = new Set<string>();
  /** By name, some operations whose answers passed only because `apply` gave no result. */
  readonly unchecked = new Map<string, ModelOp[]>();
  readonly #calls = new Map<string, ModelOp[]>();
  readonly #ids: StateIds;
  readonly #hasApply: boolean;
  #compared = 0;
  /** What `apply` returned during the latest step, if that has been reported. It spares a second call. */
  #answer: Parameters<Seen>[0];
  readonly #seen: Seen = (answer) => {
    this.#answer = answer;
  };

  constructor(model: AnyModel, initial: unknown) {
    this.model = model;
    this.#hasApply = 'apply' in model;
    this.#ids = new StateIds({ key: (state) => String(attempt(() => model.key(state))), keyIsHash: true });
    this.states = this.#ids.states;
    for (const state of statesIn(model.init(initial))) this.#noteState(state);
    [this.initial] = this.states;
  }

  /** Some operations of each name. */
  get calls(): readonly ModelOp[] {
    return [...this.#calls.values(), ...this.noes.values()].flat();
  }

  /** The model to check with. It behaves like the original. */
  watched(): AnyModel {
    return withStep(this.model, (state, op) => this.#step(state, op));
  }

  /** What the model's `apply` returns. Of several answers, one without a result matters most. */
  apply(state: unknown, op: ModelOp): Applied | undefined {
    const answers = answersOf(this.model, state, op);
    return answers.length > 1 ? (answers.find(({ result }) => result === undefined) ?? answers[0]) : answers[0];
  }

  #step(state: unknown, op: ModelOp): unknown {
    this.#answer = undefined;
    const next = (this.model as Reporting).step(state, op, this.#seen);
    keep(this.#calls, op.f, op);
    if (isRefusal(next)) {
      this.hasRefused = true;
      return next;
    }
    if (isMarked(next)) for (const one of statesIn(next)) this.#noteState(one);
    else this.#noteState(next);
    if (this.#hasApply) this.#noteResult(state, op);
    else this.#noteNo(next, op);
    return next;
  }

  #noteState(state: unknown): void {
    if (this.states.length === MAX_STATES || this.#compared++ > MAX_COMPARED_STATES) return;
    this.#ids.id(state);
  }

  #noteResult(state: unknown, op: ModelOp): void {
    const hasAnswer = (op.result ?? null) !== null;
    if (!hasAnswer) return;
    const answer = this.#answer === undefined || isMarked(this.#answer) ? this.apply(state, op) : this.#answer;
    if (answer?.result === undefined) keep(this.unchecked, op.f, op);
    else this.answered.add(op.f);
  }

  #noteNo(next: unknown, op: ModelOp): void {
    const no = noIn(next);
    if (no !== undefined) keep(this.noes, no, op);
  }
}

function keep<K>(samples: Map<K, ModelOp[]>, name: K, op: ModelOp): void {
  const kept = samples.get(name);
  if (kept === undefined) samples.set(name, [op]);
  else if (kept.length < MAX_CALLS && !kept.includes(op)) kept.push(op);
}

/** A way in which a model may have let a wrong answer pass. */
export interface Loophole {
  /** The model's `step` without it. */
  readonly step: AnyModel['step'];
  /** What the model does, and how to repair it. */
  readonly cause: string;
  readonly advice: string;
}
