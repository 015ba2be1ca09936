import { FaultlineError, isNumber, type CheckResult } from '../../src/internal.js';
import { brief, type Finding } from '../shared/brief.js';
import { eventsOf, showOperation } from '../shared/words.js';
import type { ModelOp, AnyModel } from './model.js';
import { whoKnows } from './models/index.js';
import { modelOp, operationOf, type ObjectHistory } from './object-history.js';
import { otherTypesOf, typeQuestion } from '../shared/type-slips.js';

/** Throws FaultlineError `model-operation` (usage) if an operation of the history is not one of the model's. */
export function assertOperations(history: ObjectHistory, model: AnyModel): void {
  const { size, f, names, argument2 } = history;
  const { register } = model;
  const isKnown = names.map((name) => Object.hasOwn(model.operations, name));
  if (!isKnown.includes(false) && model.complaint === undefined) return;
  // The columns tell whether a register operation fits. Only a cas without a pair does not.
  const isCas = names.map((name) => register?.[name] === 'cas');
  for (let op = 0; op < size; op++) {
    const name = f[op] as number;
    const mustAsk = register === undefined || (isCas[name] === true && argument2[op] === -1);
    if (isKnown[name] === false || (mustAsk && model.complaint?.(modelOp(history, op)) !== undefined))
      assertFits(history, op, modelOp(history, op), model);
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
  if (question !== undefined) {
    throw new MistypedAnswer({
      kind: 'mistyped-answer',
      message: `${showOperation(operation)}: ${question} In the model ${model.name}, ${complaint}`,
      ...brief(operation, `{node} {did}: ${question}`),
      ops: eventsOf([operation]),
    });
  }
  const { invoke, completion } = operation;
  const events = completion === undefined ? `event ${invoke.index}` : `events ${invoke.index} and ${completion.index}`;
  const known = Object.entries(model.operations)
    .map(([f, shape]) => `${f} (${shape})`)
    .join('; ');
  const instead = isKnown ? '' : ` ${whoKnows(history.names)}`;
  throw new FaultlineError('model-operation', `${events}: not an operation of the model ${model.name}: ${complaint}`, {
    kind: 'usage',
    hint: `It supports ${known}.${instead}`,
  });
}

/** A result that the model would accept if it had another type. The client may have converted it. */
class MistypedAnswer extends FaultlineError {
  readonly finding: Finding;

  constructor(finding: Finding) {
    super('model-operation', finding.message, {
      kind: 'usage',
      hint: 'Make the client return values with the type they were written with.',
    });
    this.finding = finding;
  }
}

/** Runs `check`, and turns a result of the wrong type into an unknown verdict. */
export async function unlessMistyped(check: () => CheckResult | Promise<CheckResult>): Promise<CheckResult> {
  try {
    return await check();
  } catch (error) {
    const result = mistypedResult(error);
    if (result === undefined) throw error;
    return result;
  }
}

/** The unknown verdict for an error about a result of the wrong type. Undefined for any other error. */
export function mistypedResult(error: unknown): CheckResult | undefined {
  if (!(error instanceof MistypedAnswer)) return undefined;
  return {
    valid: 'unknown',
    summary: error.message,
    anomalies: [error.finding],
    reason: { kind: 'wrong-type', message: error.message },
  };
}

/** If the result would fit as another type, returns a question asking whether the client converted it. */
function typeSlipOf(answer: unknown, fits: (answer: unknown) => boolean): string | undefined {
  for (const wasText of [false, true]) {
    let question: string | undefined;
    const retyped = mapLeaves(answer, (seen) => {
      const [meant] = (typeof seen === 'string') === wasText ? [] : otherTypesOf(seen);
      if (meant === undefined) return seen;
      question ??= typeQuestion(seen, meant);
      return meant;
    });
    if (question !== undefined && fits(retyped)) return question;
  }
  return undefined;
}

function mapLeaves(value: unknown, change: (leaf: unknown) => unknown): unknown {
  if (value === null || typeof value !== 'object' || isNumber(value)) return change(value);
  if (Array.isArray(value)) return value.map((part) => mapLeaves(part, change));
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, mapLeaves(part, change)]));
}
