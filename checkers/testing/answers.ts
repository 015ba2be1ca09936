import fc from 'fast-check';
import type { Op } from '../../src/index.js';
import type { AnyModel } from '../linearizable/models/index.js';

/** One answer in this many is changed. */
const ONE_IN = 4;

/**
 * The same histories with some answers changed to others that the model takes: the argument, as Jepsen's clients write
 * it down, nothing, yes or no, a number, or what another operation was told. So they also hold answers that no machine
 * gives.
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

/** The same histories with every answer that may be an echo, and may say something, changed to the argument. */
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
