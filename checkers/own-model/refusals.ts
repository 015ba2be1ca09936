/** Tells whether a `step` that returns false or null means a state, or means that the operation is impossible. */
import { canonical, isRecord } from '../../src/internal.js';
import type { ModelOp } from '../linearizable/model.js';
import { listOf } from '../shared/words.js';
import { attempt, isRefusal, noIn, THROWN, type Loophole, type No, type Watch } from './watch.js';

/** A result that no operation has. */
const NONSENSE = '\0no such result';

export function refusalLoophole(watch: Watch): Loophole | undefined {
  const { model } = watch;
  const noes = [...watch.noes.keys()].filter((no) => !isState(no, watch));
  if (noes.length === 0) return undefined;
  return {
    step: (state, op) => {
      const next = model.step(state, op);
      return noes.some((no) => no === noIn(next)) ? undefined : next;
    },
    cause: `the function step of the model ${model.name} returned ${listOf(noes)}, which counts as the next state`,
    advice:
      'Return wrong(reason) or undefined from step if the operation is impossible, and otherwise only the next ' +
      'state. If that is the state, put it into an object, such as { value }.',
  };
}

/** The results of `apply` are compared for the model, so only `step` can fail to refuse. */
export function acceptsAnything(watch: Watch): boolean {
  if ('apply' in watch.model || watch.calls.length === 0) return false;
  const mayRefuse = (next: unknown): boolean => isRefusal(next) || noIn(next) !== undefined;
  return !canRefuse(watch, watch.states, mayRefuse);
}

function isState(no: No, watch: Watch): boolean {
  if (isLike(no, watch.initial)) return canRefuse(watch, watch.states);
  const states = watch.states.filter((state) => !isLike(no, state));
  if (!canRefuse(watch, states)) return false;
  // A model may refuse some operations in one way, and some in another.
  return !punishesWrongResult(no, watch, states) && !dependsOnState(no, watch, states) && canGoOn(no, watch);
}

/** Whether a state has the same type. */
function isLike(no: No, state: unknown): boolean {
  return no === 'null' ? state === null : typeof state === 'boolean';
}

/** Whether `step` refuses any operation, with any result, in these states. If not, it accepts every history. */
function canRefuse(watch: Watch, states: readonly unknown[], refuses = isRefusal): boolean {
  if (watch.hasRefused && states.length === watch.states.length) return true;
  const bare = Object.keys(watch.model.operations).map((f) => ({ f, argument: null, known: true, result: null }));
  const calls = [...watch.calls, ...bare];
  const results = new Set([NONSENSE, true, false, ...calls.flatMap(({ result }) => [result, ...nearMisses(result)])]);
  const probes = calls.flatMap((op) => [op, ...[...results].map((result) => ({ ...op, known: true, result }))]);
  return states.some((state) => probes.some((op) => refuses(stepOf(watch, state, op))));
}

/** Other results of the same type, for a model that throws on nonsense. */
function nearMisses(result: unknown): readonly unknown[] {
  if (typeof result === 'number') return [result + 1, -1];
  if (Array.isArray(result)) return [[], [...(result as unknown[]), NONSENSE]];
  if (!isRecord(result)) return [];
  return Object.entries(result).flatMap(([name, part]) =>
    [NONSENSE, !part, ...nearMisses(part)].map((other) => ({ ...result, [name]: other })),
  );
}

/** Whether an operation that leads to an ordinary state leads to this value once its result is wrong. */
function punishesWrongResult(no: No, watch: Watch, states: readonly unknown[]): boolean {
  const punishes = (state: unknown, op: ModelOp): boolean =>
    isOrdinary(stepOf(watch, state, op)) && noIn(stepOf(watch, state, withNonsense(op))) === no;
  return watch.calls.some((op) => states.some((state) => punishes(state, op)));
}

/** Whether an operation that was not given `false` leads to it from one state, and to an ordinary one from another. */
function dependsOnState(no: No, watch: Watch, states: readonly unknown[]): boolean {
  // Null is also what a conditional delete leaves.
  if (no !== 'false') return false;
  const calls = (watch.noes.get(no) ?? []).filter(({ argument }) => !canonical(argument).includes('false'));
  return calls.some((op) => states.some((state) => isOrdinary(stepOf(watch, state, op))));
}

/** Whether the model can take this value as its state without throwing. */
function canGoOn(no: No, watch: Watch): boolean {
  const state = no === 'null' ? null : false;
  return watch.calls.every((op) => stepOf(watch, state, op) !== THROWN);
}

export const withNonsense = (op: ModelOp): ModelOp => ({ ...op, known: true, result: NONSENSE });
const stepOf = ({ model }: Watch, state: unknown, op: ModelOp): unknown => attempt(() => model.step(state, op));
const isOrdinary = (next: unknown): boolean => !isRefusal(next) && next !== THROWN && noIn(next) === undefined;
