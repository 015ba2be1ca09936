/**
 * The checkers as a library: `import { checkLinearizable, registerModel } from 'faultline/checkers'`. It starts no
 * processes, reads no files, and loads no npm packages. See docs/guide/history-files.md for examples.
 */
import {
  assertModel,
  FaultlineError,
  tableOf,
  transactionsOf,
  transactionTableOf,
  type CheckResult,
  type Operation,
  type OpTable,
} from '../src/internal.js';
import { checkHistory, checkHistorySync } from './check-history.js';
import { judgeLevel, PROMISES, type Level } from './consistency/index.js';
import { checkTransactions } from './isolation/check.js';
import type { Coverage, Decision } from './isolation/decision.js';
import { ISOLATION_LEVELS, MAJOR_LEVELS, strongestOf, type IsolationLevel } from './isolation/levels.js';
import { isLevel, spelledPromise, STRICT } from './isolation/names.js';
import {
  acceptHistory,
  acceptTimeless,
  type Accepted,
  type GivenHistory,
  type HistoryCompletion,
} from './library/given-history.js';
import { concluded, judgment, type CallLimits, type Checking } from './library/judgment.js';
import { decisionBySearch, NO_LEVELS } from './library/repeated-values.js';
import type { IsolationResult, LinearizabilityResult, Result } from './library/results.js';
import { timed } from './library/timed.js';
import { checkInParallel } from './linearizable/check.js';
import type { CheckOptions, KeyFinding } from './linearizable/judge.js';
import { isRead, microOpsOf } from './linearizable/micro-ops.js';
import type { AnyModel } from './linearizable/model.js';
import {
  isTransactionModel,
  modelOf,
  ownName,
  TRANSACTION_MODELS,
  usersModelOf,
  whoKnows,
  type TransactionModel,
} from './linearizable/models/index.js';
import { builtInName, interpretedOperations, isDelete } from './meaning/index.js';
import { inTime } from './shared/budget.js';
import { runAsync, runSync, type Stages } from './shared/stages.js';

export {
  anyOf,
  defineModel,
  FaultlineError,
  wrong,
  type Anomaly,
  type AnyOf,
  type Key,
  type ModelByAnswers,
  type ModelBySteps,
  type NextState,
  type Operation,
  type OpType,
  type Verdict,
  type Wrong,
} from '../src/internal.js';
export type { Level } from './consistency/index.js';
// Programs may rely on this list being complete, so the minor levels can only be asked for by name.
export { MAJOR_LEVELS as ISOLATION_LEVELS, type MajorLevel as IsolationLevel } from './isolation/levels.js';
export type { Explained, ExplainedOperation, ExplainedStep } from './linearizable/explanation.js';
export type { Model, ModelOp, AnyModel } from './linearizable/model.js';
export type { GivenHistory, HistoryCompletion, HistoryEvent, HistoryOperation } from './library/given-history.js';
export { Recorder, type Recorded } from './library/recorder.js';
export type { IsolationResult, LinearizabilityResult, LocatedAnomaly, Result } from './library/results.js';
export type { Coverage, KeyFinding };

/** Options for a check. */
export interface LibraryOptions {
  /** The initial state of each object. Defaults to the model's. Null states that it is empty. */
  readonly initial?: unknown;
  /** Trusts the type of an operation even if its error contradicts it, and never takes a pair for [key, value]. */
  readonly asRecorded?: boolean;
  /** Set to true to get the verdict `unknown` where the check would throw FaultlineError `no-verdict`. */
  readonly allowUnknown?: boolean;
  /** The time limit for the whole call, in milliseconds. What is undecided by then is unknown. Defaults to 60,000. */
  readonly timeLimitMs?: number;
  /** The memory limit in bytes. If it is reached, the verdict is unknown. Defaults to 2 GiB. */
  readonly memoryLimitBytes?: number;
  /** Set to false to get only the verdict, without an explanation of an invalid history. Defaults to true. */
  readonly explain?: boolean;
}

/** Options for a check of transactions. `initial` is for registers: one value for all, or an object by name. */
export interface IsolationOptions extends LibraryOptions {
  /** What the keys hold. By default, the steps tell: `append` means lists, and `w` or `write` means registers. */
  readonly model?: TransactionModel | 'rw-register' | AnyModel | undefined;
  /** The level that `valid` and `anomalies` are about. Defaults to the strongest that the history can show. */
  readonly promise?: IsolationLevel | undefined;
}

const NO_FINDINGS = { explained: [], findings: [] };

/**
 * Checks whether a history is linearizable, that is, whether every operation could have taken effect at one instant
 * between its invocation and its completion. Each key is checked separately. `model` is an exported model, the name of
 * one, or a custom model. Throws FaultlineError (usage) for a malformed history, an unknown model, or an operation that
 * the model does not have. Like every check, it throws FaultlineError `no-verdict` where `faultline check` says
 * UNKNOWN: if the history proves nothing, if a violation depends on how it is read, or at a limit.
 *
 * @example checkLinearizable([
 *   { f: 'write', value: 1, start: 0, end: 1 },
 *   { f: 'read', result: 0, start: 2, end: 3 },
 * ], registerModel, { initial: 0 }).valid; // false
 */
export function checkLinearizable(
  history: GivenHistory,
  model: string | AnyModel,
  options: LibraryOptions = {},
): LinearizabilityResult {
  const check = (limits: CallLimits) => runSync(linearizability(history, model, limits, checkHistorySync));
  return concluded(timed({ history, model }, options, NO_FINDINGS, check), options);
}

/** Like checkLinearizable, but uses all cores. This helps with long histories of many keys and a built-in model. */
export async function checkLinearizableParallel(
  history: GivenHistory,
  model: string | AnyModel,
  options: LibraryOptions = {},
): Promise<LinearizabilityResult> {
  const inParallel: Checking['check'] = (table, used, how) => checkHistory(table, used, how, checkInParallel);
  const check = (limits: CallLimits) => runAsync(linearizability(history, model, limits, inParallel));
  return concluded(await timed({ history, model }, options, NO_FINDINGS, check), options);
}

function* linearizability(
  history: GivenHistory,
  model: string | AnyModel,
  limits: CallLimits,
  check: Checking['check'],
): Stages<LinearizabilityResult> {
  const { input, chosen } = accepted(history, model);
  const { result, details } = yield* judgment({ input, model: chosen, hasSeparateKeys: true, tableOf, check }, limits);
  const findings = (details?.findings ?? []) as readonly KeyFinding[];
  return { ...result, explained: findings.flatMap(({ explained }) => explained ?? []), findings };
}

/**
 * Checks a promise weaker than linearizability (see `Level`) on registers with read, write and cas. Each process is a
 * session. Throws FaultlineError (usage) for an unknown level, for a history without processes, and in the same cases
 * as checkLinearizable.
 */
export function checkPromise(level: Level, history: GivenHistory, options: LibraryOptions = {}): Result {
  if (!Object.hasOwn(PROMISES, level)) throw unknown('level', 'promise', level, Object.keys(PROMISES));
  const check = (limits: CallLimits): Result => promiseResult(level, history, limits);
  return concluded(timed({ history }, options, {}, check), options);
}

function promiseResult(level: Level, history: GivenHistory, limits: CallLimits): Result {
  const input = acceptTimeless(
    history,
    (f) => Object.hasOwn(casRegisterModel.operations, f) || isDelete('register', f),
  );
  if (!input.hasProcesses)
    throw new FaultlineError(
      'history-input',
      'operation 0: it has no process, but weaker promises are checked per process',
      { kind: 'usage', hint: 'Give every operation the process that it belongs to.' },
    );
  const check = (table: OpTable, _: AnyModel, how: CheckOptions): CheckResult =>
    inTime(how, () => interpretedOperations(table, 'cas-register', how, (meant) => judgeLevel(level, meant, how)));
  // These promises do not depend on the order of different processes, so equal times need no search.
  const checking = { input: { ...input, tied: undefined }, model: casRegisterModel, hasSeparateKeys: false };
  return runSync(judgment({ ...checking, tableOf, check }, limits)).result;
}

/**
 * Checks whether transactions keep an isolation level (see ISOLATION_LEVELS), and finds the strongest levels that they
 * keep. Each process is a session. Throws FaultlineError (usage) for an unknown level or model, a malformed history, or
 * if a weaker level cannot be decided because a value that was read had been written to its key more than once.
 *
 * @example checkIsolation(history, { promise: 'snapshot-isolation' }).anomalies[0]?.brief;
 */
export function checkIsolation(
  history: GivenHistory | readonly HistoryCompletion[],
  options: IsolationOptions = {},
): IsolationResult {
  const level = spelledPromise(String(options.promise ?? STRICT));
  if (!isLevel(level)) throw unknown('level', 'isolation level', options.promise, ISOLATION_LEVELS);
  const promise = options.promise === undefined ? undefined : level;
  const check = (limits: CallLimits): IsolationResult => levelsResult(promise, history, options, limits);
  return concluded(timed({ history }, options, NO_LEVELS, check), options);
}

function levelsResult(
  promise: IsolationLevel | undefined,
  history: GivenHistory | readonly HistoryCompletion[],
  options: IsolationOptions,
  limits: CallLimits,
): IsolationResult {
  const input = acceptTimeless(history, (f) => f === 'txn' || Object.hasOwn(registerModel.operations, f));
  const { model = inferredModel(input.operations, limits.initial) } = options;
  const name = ownName(typeof model === 'string' ? model : String(model?.name));
  if (!isTransactionModel(name)) throw unknown('model', 'model of transactions', name, TRANSACTION_MODELS);
  const hasLists = name === 'list-append';
  const checking: Checking = {
    input,
    model: modelOf(name),
    hasSeparateKeys: false,
    tableOf: (operations, initial) => transactionTableOf(operations, { hasLists, initial }),
    check: (table, _, how) => runSync(checkTransactions(table, name, promise, how, checkHistorySync)),
  };
  const { result, details, table } = runSync(judgment(checking, limits));
  const anomalies = limits.explain === false ? [] : result.anomalies;
  if (details === undefined) return { ...result, anomalies, ...NO_LEVELS };
  const decision =
    details.levels === undefined
      ? decisionBySearch(transactionsOf(table, { hasLists, initial: limits.initial }), result)
      : (details as Pick<Decision, 'levels' | 'coverage'>);
  const verdicts = MAJOR_LEVELS.map((major) => [major, decision.levels[major]]);
  const levels = Object.fromEntries(verdicts) as IsolationResult['levels'];
  const strongest = strongestOf(MAJOR_LEVELS.filter((major) => levels[major] === true));
  return { ...result, anomalies, levels, strongest, coverage: decision.coverage };
}

/** The first write tells lists from registers. Without one, an initial value or a read of an array does. */
function inferredModel(operations: readonly Operation[], initial: unknown): TransactionModel {
  let readsList = false;
  for (const { invoke, completion } of operations) {
    for (const value of [invoke.value, completion?.value]) {
      for (const [f, , seen] of microOpsOf(value, ['append', 'w', 'write']) ?? []) {
        if (!isRead(f)) return f === 'append' ? 'list-append' : 'multi-register';
        readsList ||= Array.isArray(seen);
      }
    }
  }
  return readsList && (initial ?? null) === null ? 'list-append' : 'multi-register';
}

function unknown(code: 'level' | 'model', what: string, name: unknown, names: readonly string[]): FaultlineError {
  const hint = `Use one of: ${names.join(', ')}.`;
  return new FaultlineError(`unknown-${code}`, `there is no ${what} "${String(name)}"`, { kind: 'usage', hint });
}

function accepted(
  history: GivenHistory,
  model: string | AnyModel,
): { readonly input: Accepted; readonly chosen: AnyModel } {
  const chosen = usersModelOf(typeof model === 'string' ? model : assertModel(Object(model) as AnyModel));
  const name = builtInName(chosen);
  const isKnown = (f: string): boolean => Object.hasOwn(chosen.operations, f) || isDelete(name, f);
  const input = acceptHistory(history, (f) => isKnown(f) || (isTransactionModel(name) && /^(read|write)$/.test(f)));
  const strange = input.operations.find(
    ({ invoke }) => !isKnown(invoke.f) && !(isTransactionModel(name) && Array.isArray(invoke.value)),
  );
  if (strange === undefined) return { input, chosen };
  const known = Object.entries(chosen.operations)
    .map(([f, shape]) => `${f} (${shape})`)
    .join('; ');
  const where = `${input.noun} ${input.at([strange.invoke.index])[0]}`;
  const message = `${where}: the model ${chosen.name} has no operation ${JSON.stringify(strange.invoke.f)}`;
  const hint = `It supports ${known}. ${whoKnows(input.operations.map(({ invoke }) => invoke.f))}`;
  throw new FaultlineError('model-operation', message, { kind: 'usage', hint });
}

/** A register with `read` and `write`. A read returns the last value written. */
export const registerModel: AnyModel = modelOf('register');
/** A register with `read`, `write` and `cas` (compare-and-set), which takes [from, to]. */
export const casRegisterModel: AnyModel = modelOf('cas-register');
/** Registers that `txn` reads and writes atomically. */
export const multiRegisterModel: AnyModel = modelOf('multi-register');
/** Lists that `txn` appends to and reads atomically. */
export const listAppendModel: AnyModel = modelOf('list-append');
/** A string with `get`, `put` and `append`. */
export const appendStringModel: AnyModel = modelOf('append-string');
/** A key-value store of strings with `get`, `put` and `append`. The operation's `key` selects the entry. */
export const kvModel: AnyModel = modelOf('kv');
/** A list with `append` and `read`, which returns the whole list. */
export const appendListModel: AnyModel = modelOf('append-list');
/** A set with `add`, `remove`, `contains` and `read`, which returns the whole set. */
export const setModel: AnyModel = modelOf('set');
/** A counter with `read` and `add`, which takes a number. */
export const counterModel: AnyModel = modelOf('counter');
/** A counter that only grows, with `add` and `read`. */
export const growOnlyCounterModel: AnyModel = modelOf('grow-only-counter');
/** A first-in, first-out queue with `enqueue` and `dequeue`, which returns null if the queue is empty. */
export const fifoQueueModel: AnyModel = modelOf('fifo-queue');
/** An unordered queue (a bag) with `enqueue` and `dequeue`, which returns null if the queue is empty. */
export const unorderedQueueModel: AnyModel = modelOf('unordered-queue');
/** A priority queue with `insert` and `extract-min`, which returns null if the queue is empty. */
export const priorityQueueModel: AnyModel = modelOf('priority-queue');
/** A stack with `push` and `pop`, which returns null if the stack is empty. */
export const stackModel: AnyModel = modelOf('stack');
/** A lock with `acquire` and `release`. Any client may release it. */
export const mutexModel: AnyModel = modelOf('mutex');
/** A lock that only its owner may release. `acquire` and `release` take the owner. */
export const ownerMutexModel: AnyModel = modelOf('owner-mutex');
/** A lock with fencing tokens. `acquire` returns a token, and `release` takes one. */
export const fencedMutexModel: AnyModel = modelOf('fenced-mutex');
/** An ID generator. `generate` never returns the same ID twice. */
export const uniqueIdsModel: AnyModel = modelOf('unique-ids');
/** A value that is decided once. Every proposal returns the decision. */
export const consensusModel: AnyModel = modelOf('consensus');
