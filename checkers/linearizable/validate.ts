import { FaultlineError } from '../../src/index.js';
import { eventsOf, showOperation } from '../shared/words.js';
import { MistypedAnswer, typeSlipOf } from './mistyped.js';
import type { ModelOp } from './model.js';
import { whoKnows, type AnyModel } from './models/index.js';
import { modelOp, operationOf, type ObjectHistory } from './object-history.js';

/** Throws FaultlineError `model-operation` (usage) if an operation of the history is not one of the model's. */
export function assertOperations(history: ObjectHistory, model: AnyModel): void {
  const { size, f, names } = history;
  const { register } = model;
  // A register's operations are told by their columns alone, which is quicker; whatever looks wrong is asked about.
  const strange = Uint8Array.from(names, (name) =>
    !Object.hasOwn(model.operations, name) || (register === undefined && model.complaint !== undefined)
      ? 1
      : register?.[name] === 'cas'
        ? 2
        : 0,
  );
  for (let i = 0; i < size; i++) {
    const how = strange[f[i] as number] as number;
    if (how === 1 || (how === 2 && (history.argument2[i] as number) < 0))
      assertFits(history, i, modelOp(history, i), model);
  }
}

function assertFits(history: ObjectHistory, op: number, asked: ModelOp, model: AnyModel): void {
  const isKnown = Object.hasOwn(model.operations, asked.f);
  const complaint = isKnown ? model.complaint?.(asked) : `the model has no operation "${asked.f}"`;
  if (complaint === undefined) return;
  const operation = operationOf(history, op);
  const question =
    !isKnown || asked.result === undefined
      ? undefined
      : typeSlipOf(asked.result, (result) => model.complaint?.({ ...asked, result }) === undefined);
  if (question !== undefined)
    throw new MistypedAnswer(
      `${showOperation(operation)}: ${question} By the model ${model.name} ${complaint}`,
      eventsOf([operation]),
    );
  const { invoke, completion } = operation;
  const events = completion === undefined ? `event ${invoke.index}` : `events ${invoke.index} and ${completion.index}`;
  const known = Object.entries(model.operations)
    .map(([f, shape]) => `${f} (${shape})`)
    .join('; ');
  const instead = isKnown ? 'Choose another model or give keyed values as such.' : whoKnows(history.names);
  throw new FaultlineError('model-operation', `${events}: not an operation of the model ${model.name}: ${complaint}`, {
    kind: 'usage',
    hint: `It knows ${known}. ${instead}`,
  });
}
