import fc from 'fast-check';
import type { Op } from '../../src/internal.js';
import type { AnyModel } from '../linearizable/model.js';

/** One answer in this many is changed. */
const ONE_IN = 4;

/**
 * Replaces some results with others that the model accepts: the argument (as Jepsen's clients record it), null, a
 * boolean, a number, or another operation's result. This covers results that no machine produces.
 */
export function withAnyAnswers(histories: fc.Arbitrary<readonly Op[]>, model: AnyModel): fc.Arbitrary<readonly Op[]> {
  return histories.chain((ops) =>
    fc.array(fc.nat({ max: 1000 }), { minLength: ops.length, maxLength: ops.length }).map((salts) =>
      ops.map((op, i): Op => {
        const salt = salts[i] ?? 0;
        if (op.type !== 'ok' || salt % ONE_IN !== 0) return op;
        const argument = argumentOf(ops, op);
        const others = ops.filter(({ type, f }) => type === 'ok' && f === op.f).map(({ value }) => value);
        const possible = [argument, null, true, false, 1, 2, ...others].filter((value) =>
          takes(model, op.f, argument, value),
        );
        return { ...op, value: possible[Math.floor(salt / ONE_IN) % Math.max(1, possible.length)] ?? null };
      }),
    ),
  );
}

/** Replaces the result of every operation in the model's `echoes` with its argument. */
export function echoing(histories: fc.Arbitrary<readonly Op[]>, model: AnyModel): fc.Arbitrary<readonly Op[]> {
  return histories.map((ops) =>
    ops.map((op): Op =>
      op.type === 'ok' && model.echoes?.includes(op.f) === true ? { ...op, value: argumentOf(ops, op) } : op,
    ),
  );
}

function argumentOf(ops: readonly Op[], { index, process }: Op): unknown {
  return ops.findLast((other) => other.index < index && other.process === process && other.type === 'invoke')?.value;
}

function takes(model: AnyModel, f: string, argument: unknown, value: unknown): boolean {
  return (
    model.complaint?.({ f, argument, known: true, result: model.silent?.includes(f) === true ? undefined : value }) ===
    undefined
  );
}
