/** Finds histories that say nothing about a system, because none of their writes is known to have taken effect. */
import {
  changesData,
  isNumber,
  OUTCOME,
  type Op,
  type Operation,
  type OpTable,
  type ReadsAndWrites,
} from '../../src/internal.js';
import type { AnyModel } from '../linearizable/model.js';
import { isTransactionModel } from '../linearizable/models/index.js';
import { isSameState } from '../linearizable/state-ids.js';
import { madePure } from '../own-model/purity.js';
import { searchable } from '../own-model/searchable.js';
import { builtInName, likelyTable } from '../meaning/index.js';
import { isChangeName, TAKES } from '../meaning/terms.js';
import { because } from './evidence.js';

/** The operations of the built-in models that store no data. */
const NO_WRITES: readonly string[] = [
  ...TAKES,
  'read',
  'get',
  'contains',
  'balances',
  'drain',
  'ack',
  'nack',
  'poll',
  'consume',
  'assign',
  'subscribe',
  'seek',
  'commit',
];
const READING_STEPS: readonly unknown[] = ['r', 'read', 'rp', 'poll', 'select', 'select-for-update'];
/** At most this many writes are searched for the most common error. */
const MAX_SEARCHED = 1000;

/** What is known about the object of a history. */
export interface Subject {
  readonly model?: AnyModel | undefined;
  readonly initial?: unknown;
  readonly declared?: ReadsAndWrites | undefined;
  readonly ignores?: RegExp | undefined;
  /** Set if records were left out of the history, which may have been its writes. */
  readonly isPartial?: boolean | undefined;
}

interface Witness {
  isWrite(invoke: Op): boolean;
  /** Whether an operation that succeeded is a write, or has seen one. */
  showsWrite(invoke: Op, result: unknown): boolean;
}

/** Says why a history proves nothing if it has writes, but none was acknowledged or read. */
export function unseenWrites(recorded: OpTable, subject: Subject): string | undefined {
  const { model, initial, ignores } = subject;
  const table = likelyTable(recorded, model === undefined ? '' : builtInName(model), { initial });
  const witness = witnessOf(subject);
  const writes: Operation[] = [];
  for (let row = 0; row < table.size; row++) {
    const operation = table.operation(row);
    const { invoke, completion } = operation;
    if (ignores?.test(invoke.f) === true) continue;
    if (table.outcome[row] === OUTCOME.ok && witness.showsWrite(invoke, completion?.value)) return undefined;
    if (writes.length < MAX_SEARCHED && witness.isWrite(invoke)) writes.push(operation);
  }
  if (writes.length > 0) return `no write was acknowledged or read${because(writes)}`;
  return subject.isPartial === true ? 'no write is among the records that were not skipped' : undefined;
}

function witnessOf(subject: Subject): Witness {
  const { initial } = subject;
  const byName = witnessByName(subject);
  if (subject.model === undefined) return byName;
  const isOwn = builtInName(subject.model) === '';
  const model = isOwn ? searchable(subject.model, madePure(subject.model)) : subject.model;
  const start = model.init(initial);
  const name = builtInName(model);
  const leavesStart = ({ f, key, value }: Op, known: boolean, result?: unknown): boolean => {
    const next = model.step(start, { f: isTransactionModel(name) ? 'txn' : f, key, argument: value, known, result });
    return next === undefined || !isSameState(model, next, start);
  };
  if (isOwn) {
    // Only its steps tell what the operations of a user's model do. It need not know those that failed.
    return {
      isWrite: (invoke) => isChangeName(invoke.f) || holdsOrThrows(() => leavesStart(invoke, false)),
      showsWrite: (invoke, result) => leavesStart(invoke, result !== undefined, result),
    };
  }
  return {
    isWrite: (invoke) => byName.isWrite(invoke),
    showsWrite: (invoke, result) => {
      if (invoke.f === 'drain') return byName.showsWrite(invoke, result);
      return byName.isWrite(invoke) || leavesStart(invoke, true, result);
    },
  };
}

function holdsOrThrows(test: () => boolean): boolean {
  try {
    return test();
  } catch {
    return true;
  }
}

/** Without a specification, a read has seen a write if it finds data. */
function witnessByName({ model, declared }: Subject): Witness {
  const mayHaveSteps = model === undefined || isTransactionModel(model.name);
  const isWrite = (invoke: Op): boolean => {
    if (declared?.[invoke.f]?.readOnly !== undefined) return changesData(invoke, declared);
    const { f, value } = invoke;
    if (mayHaveSteps && isSteps(value)) return value.some(([step]) => !READING_STEPS.includes(step));
    return !NO_WRITES.includes(f);
  };
  const showsWrite = (invoke: Op, result: unknown): boolean =>
    isWrite(invoke) || countLeaves(result) > countLeaves(invoke.value);
  return { isWrite, showsWrite };
}

function isSteps(value: unknown): value is readonly (readonly unknown[])[] {
  return Array.isArray(value) && value.length > 0 && value.every(Array.isArray);
}

/** Counts the numbers, strings and booleans within a value. */
function countLeaves(value: unknown): number {
  if (value === null || value === undefined) return 0;
  if (typeof value !== 'object' || isNumber(value)) return 1;
  return Object.values(value).reduce((sum: number, part) => sum + countLeaves(part), 0);
}
