import {
  BATCH,
  changesData,
  DELETE_KEY,
  faultsOf,
  inForce,
  isAdminEvent,
  isQueryStep,
  isRunnerNote,
  isTransaction,
  OUTCOME,
  plural,
  rangeStepsOf,
  showCount,
  stepsOf,
  type Anomaly,
  type CheckContext,
  type Checker,
  type CheckResult,
  type History,
  type Op,
  type Operation,
  type OperationList,
  type UnknownReason,
} from '../../src/internal.js';
import { fewCommits } from '../shared/aborts.js';
import { shorten } from '../shared/brief.js';
import {
  groupByName,
  latenciesOf,
  outcomesOf,
  reasonOf,
  type Latencies,
  type Operations,
  type Outcomes,
} from '../shared/figures.js';
import { nameAt } from '../shared/rows.js';
import { because, evidenceIn, unansweredWords, unjudgedWords, type Evidence, type Unanswered } from './evidence.js';

/** These come in short phases, so in a short run all may meet a fault. Their own checker says what was tested. */
const MAY_GO_UNANSWERED = new RegExp(`^(${DELETE_KEY}|${BATCH})$`);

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
  const { table, clients, notes } = history;
  const evidence = unlessAborted(evidenceIn(table, models, MAY_GO_UNANSWERED, nodes.length > 0), history);
  const { unanswered, missing, echoes } = evidence;
  const { faults, failed } = faultsOf(history);
  const total = figures(clients, history);
  // While a quorum is left alone, the other nodes are under a fault.
  const hadCore = notes.some((op) => isRunnerNote(op, 'core'));
  // A planned failover can end a connection, just as a fault can.
  const hadAdminCalls = notes.some(isAdminEvent);
  const hadLostReplies = notes.some(isLostReply);
  const isCalm = faults.length === 0 && failed.length === 0 && !hadCore && !hadAdminCalls && !hadLostReplies;
  const doubtful = clients.where((row) => isCalm && isDoubtful(history, row));
  const active = inForce(faults);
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
      byFunction: figuresBy(history, (row) => nameAt(table, row)),
      byNode: figuresBy(history, table.sentTo),
      duringFaults: figures(
        clients.where((row) => active.any(history.invokedAt(row))),
        history,
      ),
      errors: errorCounts(history),
    },
  };
}

type Advised = Evidence & Pick<UnknownReason, 'advice'>;

function unlessAborted(evidence: Evidence, history: History): Advised {
  const advice = 'If they conflict with each other, lower --concurrency. Otherwise fix the error that they end with.';
  if (evidence.missing !== undefined) return evidence;
  const transactions = history.clients.where((row) => isTransaction(nameAt(history.table, row)));
  const lack = fewCommits(competingWrites(transactions), 'writing transaction', history);
  if (lack === undefined) return evidence;
  return { ...evidence, lack, advice, missing: lack + because(transactions.filter(isCompetingWrite)) };
}

/** Builds them only on demand, because the first few thousand usually show enough commits. */
function* competingWrites(transactions: OperationList): Iterable<Operation> {
  for (const transaction of transactions) if (isCompetingWrite(transaction)) yield transaction;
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

function isDoubtful({ table }: History, row: number): boolean {
  const endedInDoubt = table.outcome[row] === OUTCOME.info && table.completed[row] !== -1;
  return endedInDoubt && table.errorOf(row)?.code !== 'interrupted';
}

function showTotal({ total, ok, fail, info, open }: Figures, doubtful: OperationList): string {
  const remark = doubtful.length === 0 ? '' : `, though there was no fault${because(doubtful)}`;
  const outcomes = `${showCount(ok)} ok, ${showCount(fail)} failed, ${showCount(info + open)} unknown`;
  return `${plural(total, 'operation')}: ${outcomes}${remark}`;
}

function neverSucceeded({ f, attempts, operations }: Unanswered): Anomaly {
  return {
    kind: 'never-succeeded',
    message: `${f} was tried ${plural(attempts, 'time')} and never succeeded, so it was not tested.`,
    brief: `${shorten(f, 28)} never succeeded in ${plural(attempts, 'attempt')}, so it was not tested.`,
    ops: firstOf(operations),
  };
}

function doubtWithoutFault(doubtful: OperationList): Anomaly {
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
function firstOf(operations: Operations): readonly number[] {
  return [...operations.slice(0, 3)].map(({ invoke }) => invoke.index);
}

function figures(operations: OperationList, history: History): Figures {
  const latencyMs = latenciesOf(operations, history);
  return { total: operations.length, ...outcomesOf(operations, history), ...(latencyMs && { latencyMs }) };
}

function figuresBy(history: History, name: (row: number) => string | undefined): Readonly<Record<string, Figures>> {
  const groups = groupByName(history.clients, name);
  return Object.fromEntries([...groups].map(([of, group]) => [of, figures(group, history)]));
}

function errorCounts({ table }: History): Readonly<Record<string, number>> {
  const counts = new Map<string, number>();
  for (let row = 0; row < table.size; row++) {
    const code = table.errorOf(row)?.code;
    if (code !== undefined) counts.set(code, (counts.get(code) ?? 0) + 1);
  }
  return Object.fromEntries(counts);
}
