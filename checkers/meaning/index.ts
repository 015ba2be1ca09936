/**
 * Translates all that the events of a history say into the plain operations that the checkers know: a read that failed
 * with "no such key" found nothing, a cas that returned false failed, and a delete wrote the first value again.
 * docs/guide/history-files.md has the rules.
 */
import {
  canonical,
  OUTCOME,
  tableOf,
  type CheckResult,
  type History,
  type Operation,
  type OpTable,
} from '../../src/internal.js';
import type { AnyModel } from '../linearizable/model.js';
import { isTransactionModel, modelOf, models } from '../linearizable/models/index.js';
import { shorten } from '../shared/brief.js';
import { listOf, showOperation } from '../shared/words.js';
import { reviseAbsence } from './absence.js';
import { DELETE_FOUND, withDeletes } from './deletes.js';
import { saysNothingThere } from './replies.js';
import { reviseResults } from './results.js';
import { revised, Revision, type Doubt, type Meaning } from './revision.js';
import { isDelete, TERMS } from './terms.js';

export { isDelete };

export interface MeaningOptions {
  readonly initial?: unknown;
  /** A run knows what it wrote, and its clients record refusals as failures. Their changes may return anything. */
  readonly isRun?: boolean | undefined;
}

/** The name by which `interpreted` knows a model. A custom model has none, as it interprets its own results. */
export function builtInName(model: AnyModel): string {
  return models[model.name] === model ? model.name : '';
}

/** The model that can check a table that `interpreted` has passed on. */
export function fitted(model: AnyModel, { names }: OpTable): AnyModel {
  const plain = TERMS[builtInName(model)]?.writeName === 'put' && isRenamed(names) ? modelOf('register') : model;
  return names.includes(DELETE_FOUND) ? withDeletes(plain) : plain;
}

/** The most likely meaning of a table. */
export function likelyTable(table: OpTable, model: string, options: MeaningOptions = {}): OpTable {
  return revised(table, revisionOf(table, model, options).likely);
}

/** Checks what a table means. If a violation rests on words that may mean something else, the verdict is unknown. */
export function interpreted<R extends CheckResult | Promise<CheckResult>>(
  table: OpTable,
  model: string,
  options: MeaningOptions,
  check: (table: OpTable) => R,
): R | CheckResult {
  if (isTransactionModel(model)) return check(asTransactions(table));
  if (TERMS[model]?.writeName === 'put' && holdsMoreThanText(table))
    return interpreted(asRegisters(table), 'register', options, check);
  const registers = TERMS[model]?.writeName === 'put' ? asRegistersIfLong(table, options) : undefined;
  if (registers !== undefined) return interpreted(registers, 'register', options, check);
  return judged(revisionOf(table, model, options), (meanings) => check(revised(table, meanings)));
}

/** Like `interpreted`, for checkers of operations in memory. To them, a delete that found the key is only a write. */
export function interpretedOperations<R extends CheckResult | Promise<CheckResult>>(
  history: OpTable | readonly Operation[],
  model: string,
  options: MeaningOptions,
  check: (operations: readonly Operation[]) => R,
): R | CheckResult {
  if (!('operation' in history) && history.every((operation) => isPlain(operation, model, options)))
    return check(history);
  const table = 'operation' in history ? history : tableOf(history);
  return judged(revisionOf(table, model, options), (meanings) => {
    const plain = ([row, meaning]: readonly [number, Meaning]): [number, Meaning] => [
      row,
      meaning.f === DELETE_FOUND ? { ...meaning, f: TERMS[model]?.writeName ?? '' } : meaning,
    ];
    const meant = revised(table, new Map([...meanings].map(plain)));
    return check(Array.from(meant.f, (_, row) => meant.operation(row)));
  });
}

/**
 * Like `interpreted`, for a set, list or counter whose reads may lag. A failed `remove` stays as it is: it would become
 * a `contains`, which says nothing about such a set.
 */
export function interpretedWithLag(
  { table, clients }: History,
  model: string,
  options: MeaningOptions,
  check: (table: OpTable) => CheckResult,
): CheckResult {
  if (clients.every((operation) => isPlain(operation, model, options))) return check(table);
  const revision = revisionOf(table, model, options);
  const isTelling = ([row, { f }]: readonly [number, Meaning]): boolean => (f ?? revision.name(row)) !== 'contains';
  return judged(revision, (meanings) => check(revised(table, new Map([...meanings].filter(isTelling)))));
}

/** Whether an operation needs no interpretation. If none does, no table is built. */
function isPlain({ invoke: { f, value }, completion }: Operation, model: string, { isRun }: MeaningOptions): boolean {
  if (isDelete(model, f)) return false;
  if (completion?.type !== 'ok') return !(completion?.error && saysNothingThere(f, completion.error, isRun));
  if (f === TERMS[model]?.readName) return typeof completion.value !== 'string';
  return isRun === true || completion.value === null || completion.value === value;
}

/** A table is usually asked for twice: to weigh its evidence, and to check it. */
const LAST_REVISION = new WeakMap<OpTable, { readonly question: string; readonly revision: Revision }>();

function revisionOf(table: OpTable, model: string, { initial, ...options }: MeaningOptions): Revision {
  const isRun = options.isRun === true || table.isOfRun === true;
  const question = canonical([model, initial ?? null, isRun]);
  const last = LAST_REVISION.get(table);
  if (last?.question === question) return last.revision;
  const revision = new Revision(table);
  LAST_REVISION.set(table, { question, revision });
  const terms = TERMS[model];
  if (terms === undefined) return revision;
  reviseAbsence(revision, terms, initial ?? null, isRun);
  if (!isRun) reviseResults(revision, terms, initial);
  return revision;
}

/** Checks the likely meanings. A violation stands only if the weakest meanings of all doubtful rows have one too. */
function judged<R extends CheckResult | Promise<CheckResult>>(
  { table, likely, least, doubts, obstacle, withOtherResults }: Revision,
  check: (meanings: ReadonlyMap<number, Meaning>) => R,
): R | CheckResult {
  if (obstacle !== undefined) return unclear(table, obstacle);
  const settled = after(check(likely), (result) => {
    const [firstDoubt] = doubts;
    if (result.valid !== false || firstDoubt === undefined) return result;
    const blamed = new Set(result.anomalies.flatMap(({ ops }) => ops));
    const doubt = doubts.find(({ row }) => blamed.has(table.invoked[row] as number)) ?? firstDoubt;
    const weakest = new Map([...likely, ...least]);
    return after(check(weakest), (lenient) => (lenient.valid === false ? lenient : unclear(table, doubt)));
  });
  return after(settled, (result) => withAcknowledgedRemark(result, withOtherResults));
}

function withAcknowledgedRemark(result: CheckResult, names: ReadonlySet<string>): CheckResult {
  if (names.size === 0) return result;
  const remark = `results of ${listOf([...names])} were taken as acknowledgements`;
  const remarks = [...new Set([...(result.extent?.remarks ?? []), remark])];
  return { ...result, extent: { unit: 'key', ...result.extent, remarks } };
}

/** Handles both kinds of result, because the library checks synchronously and the command asynchronously. */
function after<R extends CheckResult | Promise<CheckResult>>(
  result: R,
  next: (result: CheckResult) => R | CheckResult,
) {
  return (result instanceof Promise ? result.then(next) : next(result)) as R;
}

function unclear(table: OpTable, { row, whether, advice }: Doubt): CheckResult {
  const { recorded = table.operation(row) } = table.operation(row);
  const message = `${showOperation({ ...recorded, recorded })}: it is unclear whether ${whether}`;
  const { index } = recorded.completion ?? recorded.invoke;
  const brief = `The verdict depends on what is meant by the ${shorten(recorded.invoke.f, 30)} of event ${index}.`;
  const reason = { kind: 'too-little-evidence', brief, message: `${message}.`, advice } as const;
  return { valid: 'unknown', summary: message, anomalies: [], reason };
}

const AS_REGISTER = new Map(Object.entries({ get: 'read', put: 'write' }));

/** Whether a key-value store is given values other than strings. Nothing can be appended to those. */
function holdsMoreThanText({ names, f, values, argument, argument2 }: OpTable): boolean {
  const put = names.indexOf('put');
  const isText = (row: number): boolean =>
    argument2[row] === -1 && typeof values.value(argument[row] ?? 0) === 'string';
  return !names.includes('append') && f.some((name, row) => name === put && !isText(row));
}

/** From this size on, the search that strings need takes much longer than the check of registers. */
const LONG = 50_000;

/** Strings that start empty and are only ever replaced by other text are registers, with null for the empty string. */
function asRegistersIfLong(table: OpTable, { initial, isRun }: MeaningOptions): OpTable | undefined {
  const { size, names, f, outcome, values, argument, result, result2 } = table;
  if (size < LONG || isRun === true || (initial ?? '') !== '') return undefined;
  if (!names.includes('put') || !names.every((name) => AS_REGISTER.has(name) || isDelete('kv', name))) return undefined;
  const emptyReads = new Map<number, Meaning>();
  for (let row = 0; row < size; row++) {
    const name = names[f[row] as number];
    if (name === 'put' && values.value(argument[row] as number) === '') return undefined;
    if (name !== 'get' || outcome[row] !== OUTCOME.ok) continue;
    const answer = values.value(result[row] as number);
    if (result2[row] !== -1 || typeof (answer ?? '') !== 'string') return undefined;
    if (answer === '') emptyReads.set(row, { type: 'ok', result: null });
  }
  return revised(asRegisters(table), emptyReads);
}

function asRegisters(table: OpTable): OpTable {
  const renamed = (f: string): string => AS_REGISTER.get(f) ?? f;
  const operation = (row: number): Operation => {
    const recorded = table.operation(row);
    return { ...recorded, invoke: { ...recorded.invoke, f: renamed(recorded.invoke.f) }, recorded };
  };
  return { ...table, names: table.names.map(renamed), operation };
}

function isRenamed(names: readonly string[]): boolean {
  return names.includes('write') && !names.some((f) => AS_REGISTER.has(f));
}

/** Some tests name a transaction after what it does. */
function asTransactions(table: OpTable): OpTable {
  if (table.names.every((name) => name === 'txn')) return table;
  const meanings = new Map<number, Meaning>();
  for (let row = 0; row < table.size; row++) {
    const { f, value } = table.operation(row).invoke;
    if (f !== 'txn' && table.outcome[row] !== OUTCOME.fail && Array.isArray(value)) meanings.set(row, { f: 'txn' });
  }
  return revised(table, meanings);
}
