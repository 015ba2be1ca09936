/** Finds the operations for which eventual consistency has no meaning. */
import { isNumber, orList, type Operation } from '../../src/internal.js';
import type { StatedReason } from '../shared/reasons.js';
import { showOperation } from '../shared/words.js';
import { isDone } from './final-reads.js';
import { EVENTUAL_WRITES, isCounter, type EventualModel } from './promise.js';
import { PARTS } from './totals.js';

interface Objection {
  readonly why: string;
  readonly advice: string;
}

const NEEDS_LINEARIZABILITY: Objection = {
  why: 'with this operation, the history must be linearizable and end with reads at every node that agree',
  advice: 'Record such reads, or a history without this operation.',
};
const FIX_THE_TYPE = 'Make the client record values of the type that the model expects.';
const NOT_A_NUMBER: Objection = { why: 'expected a number', advice: FIX_THE_TYPE };
const NOT_A_LIST: Objection = { why: 'expected a list', advice: FIX_THE_TYPE };

/** Reports the first operation that may have taken effect and does not fit the model. */
export function refusalOf(operations: Iterable<Operation>, model: EventualModel): StatedReason | undefined {
  for (const operation of operations) {
    if (operation.completion?.type === 'fail') continue;
    const isRead = operation.invoke.f === 'read';
    const objection = isRead ? objectionToRead(operation, model) : objectionToWrite(operation, model);
    if (objection === undefined) continue;
    return {
      kind: 'wrong-type',
      brief: `The history does not fit the model ${model} under eventual consistency.`,
      message: `${showOperation(operation)}: ${objection.why}`,
      advice: objection.advice,
    };
  }
  return undefined;
}

function objectionToRead(read: Operation, model: EventualModel): Objection | undefined {
  const argument = read.invoke.value;
  const hasTuple = Array.isArray(argument) && argument.length === 2;
  if (hasTuple) return { why: 'a read takes no argument', advice: 'Invoke reads with null.' };
  if (!isDone(read) || read.completion.value === null) return undefined;
  if (isCounter(model)) return isAmount(read.completion.value) ? undefined : NOT_A_NUMBER;
  return Array.isArray(read.completion.value) ? undefined : NOT_A_LIST;
}

function objectionToWrite({ invoke: { f, value } }: Operation, model: EventualModel): Objection | undefined {
  const writes: readonly string[] = EVENTUAL_WRITES[model];
  if (model === 'set' && (f === 'remove' || f === 'contains')) return NEEDS_LINEARIZABILITY;
  if (!writes.includes(f)) {
    const why = `the promise knows only ${orList([...writes, 'read'])}`;
    return { why, advice: 'Record a history without this operation.' };
  }
  if (isCounter(model) && !isAmount(value)) return NOT_A_NUMBER;
  if (model === 'grow-only-counter' && (value as number) < 0)
    return { why: 'the amount is negative', advice: 'Use --model counter.' };
  return undefined;
}

function isAmount(value: unknown): boolean {
  return isNumber(value) && Number.isFinite(Number(value) * PARTS);
}
