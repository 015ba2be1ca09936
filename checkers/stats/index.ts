import {
  anyInForce,
  changesData,
  faultsOf,
  tableOf,
  type Anomaly,
  type CheckContext,
  type Checker,
  type CheckResult,
  type History,
  type Op,
  type Operation,
  type UnknownReason,
} from '../../src/index.js';
import {
  isAdminEvent,
  isQueryStep,
  isRunnerNote,
  plural,
  rangeStepsOf,
  stepsOf,
  transactionTable,
} from '../../src/internal.js';
import { fewCommits } from '../shared/aborts.js';
import { groupByName, latenciesOf, outcomesOf, reasonOf, type Latencies, type Outcomes } from '../shared/figures.js';
import { shorten } from '../shared/brief.js';
import { because, evidenceIn, unansweredWords, unjudgedWords, type Evidence, type Unanswered } from './evidence.js';

/** Outcomes and latencies of a group of operations. */
export interface Figures extends Outcomes {
  readonly total: number;
  readonly latencyMs?: Latencies;
}

/** Counts operations by function, outcome and node. Unknown, but never invalid, if the history proves nothing. */
export const stats: Checker = {
  name: 'stats',
  description: [
    'Reports counts and latencies by operation, outcome and node. The verdict is unknown if no operation succeeded,',
    'if an operation was tried at least five times and never answered, if nothing was read, or if nearly all',
    'transactions that write were aborted.',
  ].join(' '),
  judges: 'coverage',
  check: async (history, context) => check(history, context),
};

function check(history: History, { models = [], nodes }: CheckContext): CheckResult {
  const operations = history.clientOperations();
  const byFunction = groupByName(operations, ({ invoke }) => invoke.f);
  const hasLists = models.some(({ name }) => name === 'list-append');
  const table = byFunction.has('txn') ? transactionTable(operations, { hasLists }) : tableOf(operations);
  const evidence = unlessAborted(evidenceIn(table, models, undefined, nodes.length > 0), history);
  const { unanswered, missing, echoes } = evidence;
  const { faults, failed } = faultsOf(history);
  const total = figures(operations);
  // While a quorum is left alone, the other nodes are under a fault.
  const hadCore = history.ops.some((op) => isRunnerNote(op, 'core'));
  // A planned failover can end a connection, just as a fault can.
  const hadAdminCalls = history.ops.some(isAdminEvent);
  const hadLostReplies = history.ops.some(isLostReply);
  const isCalm = faults.length === 0 && failed.length === 0 && !hadCore && !hadAdminCalls && !hadLostReplies;
  const doubtful = isCalm ? operations.filter(isDoubtful) : [];
  const headline = missing ?? (unanswered.length > 0 ? unansweredWords(unanswered) : showTotal(total, doubtful));
  return {
    valid: missing === undefined ? true : 'unknown',
    summary: [headline, ...unjudgedWords(echoes)].join('; '),
    anomalies: [
      ...unanswered.toSorted((a, b) => b.attempts - a.attempts).map(neverSucceeded),
      ...(doubtful.length > 0 ? [doubtWithoutFault(doubtful)] : []),
    ],
    ...(missing !== undefined && { reason: unknownReason(evidence) }),
    details: {
      total,
      byFunction: eachFigures(byFunction),
      byNode: eachFigures(groupByName(operations, ({ invoke }) => invoke.node)),
      duringFaults: figures(operations.filter(({ invoke }) => anyInForce(faults, invoke.time))),
      errors: errorCounts(operations),
    },
  };
}

type Advised = Evidence & Pick<UnknownReason, 'advice'>;

function unlessAborted(evidence: Evidence, history: History): Advised {
  const advice = 'If they conflict with each other, lower --concurrency. Otherwise fix the error that they end with.';
  const writes = history.clientOperations().filter(isCompetingWrite);
  const lack = evidence.missing === undefined ? fewCommits(writes, 'writing transaction', history) : undefined;
  return lack === undefined ? evidence : { ...evidence, lack, advice, missing: lack + because(writes) };
}

/** Among transactions with range queries, those without a query hardly ever conflict. */
function isCompetingWrite({ invoke }: Operation): boolean {
  const competes = stepsOf(invoke) !== undefined || rangeStepsOf(invoke)?.some(isQueryStep) === true;
  return competes && changesData(invoke);
}

/** The note that follows a stepped round in which an application has lost a reply of its database. */
function isLostReply(op: Op): boolean {
  return isRunnerNote(op, 'held') && (op.value as { readonly kind?: unknown } | null)?.kind === 'cut';
}

function isDoubtful({ completion }: Operation): boolean {
  return completion?.type === 'info' && completion.error?.code !== 'interrupted';
}

function showTotal({ total, ok, fail, info, open }: Figures, doubtful: readonly Operation[]): string {
  const remark = doubtful.length === 0 ? '' : `, though there was no fault${because(doubtful)}`;
  return `${plural(total, 'operation')}: ${ok} ok, ${fail} failed, ${info + open} unknown${remark}`;
}

function neverSucceeded({ f, attempts, operations }: Unanswered): Anomaly {
  return {
    kind: 'never-succeeded',
    message: `${f} was tried ${plural(attempts, 'time')} and never succeeded, so it was not tested.`,
    brief: `${shorten(f, 28)} never succeeded in ${plural(attempts, 'attempt')}, so it was not tested.`,
    ops: firstOf(operations),
  };
}

function doubtWithoutFault(doubtful: readonly Operation[]): Anomaly {
  return {
    kind: 'doubt-without-fault',
    message:
      `${plural(doubtful.length, 'operation')} had an unknown outcome though there was no ` +
      `fault${because(doubtful)}. Is the database overloaded, or does the adapter leave something open?`,
    brief: `${plural(doubtful.length, 'operation')} had an unknown outcome, although there was no fault.`,
    ops: firstOf(doubtful),
  };
}

function unknownReason({ lack, advice, untested: [only, ...others] }: Advised): UnknownReason {
  const kind = 'too-little-evidence';
  if (lack !== undefined) return { kind, brief: `Too little was tested: ${lack}.`, ...(advice && { advice }) };
  // The first finding says which operation never succeeded; only the error is new.
  const ending = only && others.length === 0 ? reasonOf(only.operations, 'ended with ') : undefined;
  return ending === undefined ? { kind } : { kind, message: `Its attempts ${ending}` };
}

/** Returns the first few invocations as examples. */
function firstOf(operations: readonly Operation[]): readonly number[] {
  return operations.slice(0, 3).map(({ invoke }) => invoke.index);
}

function figures(operations: readonly Operation[]): Figures {
  const latencyMs = latenciesOf(operations);
  return { total: operations.length, ...outcomesOf(operations), ...(latencyMs === undefined ? {} : { latencyMs }) };
}

function eachFigures(groups: ReadonlyMap<string, readonly Operation[]>): Readonly<Record<string, Figures>> {
  return Object.fromEntries([...groups].map(([name, group]) => [name, figures(group)]));
}

function errorCounts(operations: readonly Operation[]): Readonly<Record<string, number>> {
  const counts = new Map<string, number>();
  for (const { completion } of operations) {
    const code = completion?.error?.code;
    if (code !== undefined) counts.set(code, (counts.get(code) ?? 0) + 1);
  }
  return Object.fromEntries(counts);
}
