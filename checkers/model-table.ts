import {
  LOG_OPERATIONS,
  RANGE_TXN,
  type CheckerRef,
  type CheckResult,
  type Operation,
  type OpTable,
  type ReadsAndWrites,
  type Workload,
} from '../src/internal.js';
import { checkHistory } from './check-history.js';
import { PROMISES as LEVELS, type Level } from './consistency/levels.js';
import { judgeLevel } from './consistency/weaker-promises.js';
import { DELIVERY_PROMISES, keptSentence, parseDelivery, type Delivery } from './delivery/promises.js';
import { EVENTUAL, EVENTUAL_SENTENCE, isEventualModel, type EventualModel } from './eventual/promise.js';
import { implies, ISOLATION_LEVELS, type IsolationLevel } from './isolation/levels.js';
import { LEVEL_SENTENCES } from './isolation/names.js';
import type { CheckOptions } from './linearizable/judge.js';
import type { AnyModel } from './linearizable/model.js';
import {
  isTransactionModel,
  modelOf,
  models,
  usersModelOf,
  type TransactionModel,
} from './linearizable/models/index.js';
import { unlessMistyped } from './linearizable/validate.js';
import { interpreted, interpretedOperations, isDelete } from './meaning/index.js';
import { budgetOf, inTime, withDeadline, within } from './shared/budget.js';
import { runAsync } from './shared/stages.js';

/** What a history can be checked for, and how. */
export interface Guarantee {
  /** What a valid history shows. Default: the checker's summary. */
  readonly sentence?: string;
  /** The checkers, as a workload names them. */
  readonly checkers: readonly CheckerRef[];
  /** The same check on a history in columns, which lets a file have millions of operations. */
  readonly checkTable?: (table: OpTable, options: CheckOptions) => Promise<CheckResult>;
  /** Set if its checkers keep an object for each operation of a run, and so need far more memory. */
  readonly keepsObjects?: boolean;
}

/** A kind of object, with its own guarantee and the promises that a system may make in its place. */
export interface ModelRow extends Guarantee, Pick<AnyModel, 'name' | 'description' | 'operations'> {
  /** The operations of the plug-in's workload that the row stands for. */
  readonly declared?: ReadsAndWrites;
  /** By name, the strongest first. */
  readonly promises: Readonly<Record<string, Guarantee>>;
  /** The names of other checkers that a workload keeps under each of the promises. */
  readonly besides?: readonly string[];
  /** The names of other checkers that its promises replace. */
  readonly replaces?: readonly string[];
  /** The name of a checker that is made for this model, and that a workload may name in place of `checkers`. */
  readonly alias?: string;
  /** What a valid run is free of. Default: "violation". */
  readonly violation?: string;
  /** Set if `checkTable` takes the operations apart as transactions, whatever their names. */
  readonly transactions?: { readonly hasLists: boolean };
  /** Set if `checkTable` takes the operations apart as the sends and polls of a log. */
  readonly isLog?: true;
  /** Set if `checkTable` takes each value apart as a list of statements. */
  readonly hasStatements?: true;
  /** The names of operations that a history may have besides, and that mean nothing for the verdict. */
  readonly ignores?: RegExp;
  /** Set if `checkTable` needs the times and nodes of events, and the events of other processes. */
  readonly inFull?: true;
  /** The specification that `checkTable` uses. */
  readonly sequential?: AnyModel;
}

/** From this size on, the columns that linearizability is checked on save much time and memory. */
const LONG = 50_000;

/** A result for every weaker promise, if a long history of registers is soon proven linearizable. */
async function provenLinearizable(table: OpTable, options: CheckOptions): Promise<CheckResult | undefined> {
  if (table.size < LONG) return undefined;
  const brief = { ...options, timeLimitMs: options.timeLimitMs / 4, explain: false };
  const { valid } = await checkHistory(table, 'cas-register', brief);
  return valid === true ? { valid, summary: 'holds because the history is linearizable', anomalies: [] } : undefined;
}

const REGISTERS: Pick<ModelRow, 'promises' | 'violation'> = {
  violation: 'stale or lost data',
  promises: Object.fromEntries(
    Object.entries(LEVELS).map(([level, sentence]): [string, Guarantee] => [
      level,
      {
        sentence,
        checkers: [{ checker: 'consistency', options: { level } }],
        keepsObjects: true,
        checkTable: async (table, limits) => {
          const options = withDeadline(limits);
          const judge = (meant: readonly Operation[]): CheckResult => judgeLevel(level as Level, meant, options);
          return (
            (await provenLinearizable(table, options)) ??
            inTime(options, () => interpretedOperations(table, 'cas-register', options, judge))
          );
        },
      },
    ]),
  ),
};

/** The isolation levels that imply `weakest`, as the promises of a row. */
function isolationPromises(
  guaranteeOf: (level: IsolationLevel) => Guarantee,
  weakest: IsolationLevel = 'read-uncommitted',
): ModelRow['promises'] {
  const levels = ISOLATION_LEVELS.filter((level) => implies(level, weakest));
  return Object.fromEntries(levels.map((level) => [level, guaranteeOf(level)]));
}

/** The guarantee and the promises of a queue or a log, for the checker of this name. */
function deliveryGuarantees(
  checker: string,
  noun: string,
  checkTable: (table: OpTable, promise: Delivery, options: CheckOptions) => Promise<CheckResult>,
): Guarantee & Pick<ModelRow, 'promises' | 'inFull'> {
  const guaranteeOf = (promise?: string): Guarantee => ({
    sentence: keptSentence(parseDelivery(promise), noun),
    checkers: [{ checker, ...(promise && { options: { promise } }) }],
    checkTable: (table, options) => checkTable(table, parseDelivery(promise), options),
  });
  const promises = Object.fromEntries(Object.keys(DELIVERY_PROMISES).map((name) => [name, guaranteeOf(name)]));
  return { ...guaranteeOf(), promises, inFull: true };
}

const DRAIN =
  'null -> the list of all remaining messages; during a run, a client may return them in batches, and [] only ' +
  'if none remain';

const DELETE = {
  delete: 'null -> whether the key existed, or anything else',
  del: 'the same as `delete`',
  remove: 'the same as `delete`',
};

const QUEUE: ModelRow = {
  name: 'queue',
  description: 'The queue of a broker, which may deliver a message again. `--promise` selects the guarantees to check.',
  operations: {
    enqueue: 'a unique message -> anything',
    dequeue: 'null -> the message taken, or null if none is available',
    ack: 'a message that was dequeued -> anything',
    nack: 'a message that was dequeued and must be delivered again -> anything',
    drain: DRAIN,
  },
  ...deliveryGuarantees('queue', 'message', async (table, promise, options) =>
    interpreted(table, 'queue', options, async (meant) => {
      const { checkQueue } = await import('./queue/index.js');
      return inTime(options, () => checkQueue(meant, promise, options));
    }),
  ),
};

const LOG: ModelRow = {
  name: 'log',
  description:
    'Partitions that keep records at offsets, as in Kafka. Readers are assigned to partitions, or form consumer ' +
    'groups.',
  operations: LOG_OPERATIONS,
  isLog: true,
  besides: ['markers'],
  ignores: /^(crash|debug(-.*)?)$/,
  ...deliveryGuarantees('log', 'record', async (table, promise, options) => {
    const { checkLog } = await import('./log/index.js');
    return inTime(options, () => checkLog(table, promise, options));
  }),
};

/** Adds `drain` to the row of a linearizable queue. */
function withDrain(row: ModelRow): ModelRow {
  const { name, operations, checkTable } = row;
  if (checkTable === undefined || !Object.hasOwn(operations, 'dequeue')) return row;
  return {
    ...row,
    operations: { ...operations, drain: DRAIN },
    inFull: true,
    checkTable: async (table, options) =>
      interpreted(table, name, options, async (meant) => {
        const { checkExactQueue } = await import('./queue/exact.js');
        return checkExactQueue(meant, name === 'fifo-queue', options, (plain) => checkTable(plain, options));
      }),
  };
}

function bankRow(name: string, rule: string): ModelRow {
  const guarantee = {
    sentence: `Every read showed the same total${rule}.`,
    checkers: [{ checker: 'bank', options: { model: name } }],
    keepsObjects: true,
  };
  return {
    name,
    description: `Accounts whose total never changes${rule}. \`--init\` gives the initial balances, or their total.`,
    operations: {
      transfer: '{ from, to, amount } -> anything',
      balances: 'null -> all balances, as a list or as an object by account',
      read: 'the same as `balances`',
    },
    ...guarantee,
    promises: isolationPromises(() => guarantee, 'snapshot-isolation'),
    violation: 'wrong balance',
  };
}

function linearizableRow(model: AnyModel): ModelRow {
  const { name, description, operations } = model;
  return {
    name,
    description,
    operations: isDelete(name, 'delete') ? { ...operations, ...DELETE } : operations,
    sequential: model,
    sentence: `The history is linearizable for the model ${name}.`,
    checkers: [{ checker: 'linearizable', options: { model: name } }],
    checkTable: (table, options) => unlessMistyped(() => checkHistory(table, model, options)),
    ...(model.register === undefined ? { promises: {} } : REGISTERS),
  };
}

/** The row of a model that a user has written. */
export function ownRow(written: AnyModel): ModelRow {
  const model = usersModelOf(written);
  const checkers = [{ checker: 'linearizable', options: { model } }];
  return { ...linearizableRow(model), operations: model.operations, checkers, promises: {} };
}

/** The row of a set, list or counter, whose reads a system may let lag. */
function laggingRow(model: EventualModel): ModelRow {
  const row = linearizableRow(modelOf(model));
  return {
    ...row,
    checkTable: async (table, options) => {
      const result = await unlessMistyped(() => checkHistory(table, model, options));
      if (result.valid !== false || options.explain === false) return result;
      const { withLagHint } = await import('./eventual/lag-hint.js');
      return within(budgetOf(options), () => withLagHint(result, table, model, options)) ?? result;
    },
    promises: { [EVENTUAL]: { sentence: EVENTUAL_SENTENCE, checkers: [{ checker: EVENTUAL, options: { model } }] } },
    // It takes a read that lags for a loss.
    replaces: ['lost'],
    ...(model === 'append-list' && { alias: 'append' }),
    ...(model === 'counter' && { alias: 'counter' }),
  };
}

function transactionRow(model: TransactionModel): ModelRow {
  const guaranteeOf = (level?: IsolationLevel): Guarantee => ({
    checkers: [{ checker: 'isolation', options: { model, ...(level && { level }) } }],
    checkTable: async (table, options) => {
      const { checkTransactions } = await import('./isolation/check.js');
      return runAsync(checkTransactions(table, model, level, options, checkHistory));
    },
  });
  const { name, description, operations } = modelOf(model);
  return {
    name,
    description,
    operations,
    sequential: modelOf(model),
    ...guaranteeOf(),
    transactions: { hasLists: model === 'list-append' },
    promises: isolationPromises(guaranteeOf),
    // A lost write breaks no isolation level, and no level excuses it.
    besides: ['lost'],
  };
}

function predicateGuarantee(level?: IsolationLevel): Guarantee {
  return {
    checkers: [{ checker: 'predicates', ...(level && { options: { level } }) }],
    checkTable: async (table, options) =>
      (await import('./predicates/index.js')).checkPredicates(table, level, options),
  };
}

const PREDICATES: ModelRow = {
  name: 'predicates',
  description: 'A table whose rows change at most once and are queried by predicate, which reveals phantoms.',
  operations: {
    [RANGE_TXN]:
      `steps such as ["select", [1, 2], null] and ["insert", id, bucket] -> the same steps, with each query's rows ` +
      'filled in',
    txn: "the same, or the steps of Elle's closed-predicate",
    init: 'the bucket of each initial row -> anything',
  },
  ...predicateGuarantee(),
  hasStatements: true,
  promises: isolationPromises(predicateGuarantee),
  besides: ['lost'],
};

function sequentialRow(model: AnyModel): ModelRow {
  if (isTransactionModel(model.name)) return transactionRow(model.name);
  if (isEventualModel(model.name)) return laggingRow(model.name);
  return withDrain(linearizableRow(model));
}

const ROWS: readonly ModelRow[] = [
  ...Object.values(models).map(sequentialRow),
  QUEUE,
  LOG,
  bankRow('bank', ', with no negative balance'),
  bankRow('bank-with-overdraft', ''),
  PREDICATES,
];

/** The models that `check --model` accepts. A run finds its rows through the checkers that its workload names. */
export const MODELS: Readonly<Record<string, ModelRow>> = Object.fromEntries(ROWS.map((row) => [row.name, row]));

/** The promises that a run can be checked for, each with its sentence. */
export const PROMISES: Readonly<Record<string, string>> = {
  ...LEVELS,
  ...LEVEL_SENTENCES,
  ...DELIVERY_PROMISES,
  [EVENTUAL]: EVENTUAL_SENTENCE,
};

/** The row that a workload's checker stands for, if any. */
export function modelFor(ref: CheckerRef): ModelRow | undefined {
  const isSame = (named: CheckerRef): boolean =>
    'checker' in named &&
    'checker' in ref &&
    named.checker === ref.checker &&
    named.options?.model === ref.options?.model;
  // Transactions are linearizable if they are strictly serializable.
  const isOf = ({ checkers, sequential, alias }: ModelRow): boolean =>
    checkers.some(isSame) ||
    (alias !== undefined && isSame({ checker: alias })) ||
    (sequential !== undefined && isSame({ checker: 'linearizable', options: { model: sequential.name } }));
  return ROWS.find(isOf);
}

/** The promises that a workload can be checked for: those that the models of all its checkers have. */
export function promisesOf({ checkers }: Pick<Workload, 'checkers'>): ModelRow['promises'] {
  const kept = checkers.flatMap((ref) => modelFor(ref)?.besides ?? []);
  const replaced = checkers.flatMap((ref) => modelFor(ref)?.replaces ?? []);
  const remaining = checkers.filter((ref) => !('checker' in ref && replaced.includes(ref.checker)));
  const promised = Object.entries(PROMISES).flatMap(([name, sentence]) => {
    const instead = remaining.map((ref) =>
      'checker' in ref && kept.includes(ref.checker)
        ? [ref]
        : modelFor(ref)?.promises[name]?.checkers.map((one) => withInit(one, ref)),
    );
    return instead.every((refs) => refs !== undefined) ? [[name, { sentence, checkers: instead.flat() }] as const] : [];
  });
  return Object.fromEntries(promised);
}

/** Gives a promise's checker the initial state of the checker that it stands in for. */
function withInit(ref: CheckerRef, original: CheckerRef): CheckerRef {
  const init = 'checker' in original ? original.options?.init : undefined;
  return 'checker' in ref && init !== undefined ? { ...ref, options: { ...ref.options, init } } : ref;
}
