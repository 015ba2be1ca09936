import type { Operation } from '../../src/internal.js';
import type { ModelOp, Model, AnyModel } from '../linearizable/model.js';
import { modelOp, PENDING, type ObjectHistory } from '../linearizable/object-history.js';

interface Step {
  readonly op: ModelOp;
  readonly required: boolean;
  readonly inv: number;
  readonly ret: number;
}

/**
 * Decides linearizability by trying every subset of the indeterminate operations and every order that real time allows.
 * Practical for up to about nine operations. Shares only the model with the checkers. Operations that are not
 * `required` may be omitted even if they succeeded. Set `results` to check results even if all are echoes.
 */
export function bruteForce(
  operations: readonly Operation[],
  model: AnyModel,
  initial?: unknown,
  required: (operation: Operation) => boolean = () => true,
  results?: 'judge',
): boolean {
  const answered = operations.filter(
    ({ invoke, completion }) => completion?.type === 'ok' && model.echoes?.includes(invoke.f) === true,
  );
  const echo =
    results !== 'judge' &&
    answered.every(({ invoke, completion }) => JSON.stringify(invoke.value) === JSON.stringify(completion?.value));
  const steps = operations.flatMap((operation): readonly Step[] => {
    const { invoke, completion } = operation;
    if (completion?.type === 'fail') return [];
    const known = completion?.type === 'ok';
    const judged = known && !(echo && model.echoes?.includes(invoke.f) === true);
    const op: ModelOp = { f: invoke.f, argument: invoke.value, known, result: judged ? completion.value : undefined };
    return [
      { op, required: known && required(operation), inv: invoke.index, ret: known ? completion.index : Infinity },
    ];
  });
  return extend(
    steps.filter(({ op }) => op.known || model.observes?.(op) !== true),
    model,
    model.init(initial),
  );
}

function extend(left: readonly Step[], model: AnyModel, state: unknown): boolean {
  if (!left.some(({ required }) => required)) return true;
  return left.some((step) => {
    if (left.some((other) => other.ret < step.inv && other.required)) return false;
    const next = model.step(state, step.op);
    // Optional operations that ended before this one began can no longer be placed.
    return (
      next !== undefined &&
      extend(
        left.filter((other) => other !== step && other.ret > step.inv),
        model,
        next,
      )
    );
  });
}

/**
 * Like bruteForce, but works on the columns of one object and is practical for up to about ten operations. Shares only
 * the model's `init`, `step` and `key` with the algorithms. Operations that are not `required` may be omitted even if
 * they succeeded.
 */
export function bruteObject(
  history: ObjectHistory,
  model: Model<unknown>,
  initial?: unknown,
  required: (op: number) => boolean = () => true,
): boolean {
  const { size, inv, ret } = history;
  const ops = Array.from({ length: size }, (_, op) => op);
  const must = (op: number): boolean => ret[op] !== PENDING && required(op);
  const asked = ops.map((op) => modelOp(history, op));
  const failed = new Set<string>();
  const extend = (left: readonly number[], state: unknown): boolean => {
    if (!left.some(must)) return true;
    const configuration = `${left.join(',')} ${model.key(state)}`;
    if (failed.has(configuration)) return false;
    const possible = left.some((op) => {
      if (left.some((other) => (ret[other] as number) < (inv[op] as number) && must(other))) return false;
      const next = model.step(state, asked[op] as (typeof asked)[number]);
      // Optional operations that ended before this one began can no longer be placed.
      return (
        next !== undefined &&
        extend(
          left.filter((other) => other !== op && (ret[other] as number) > (inv[op] as number)),
          next,
        )
      );
    });
    if (!possible) failed.add(configuration);
    return possible;
  };
  return extend(ops, model.init(initial));
}
