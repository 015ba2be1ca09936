import { commonestErrorOf } from '../../../src/history/commonest-error-of.js';
import { isFaultEvent } from '../../../src/history/faults.js';
import { phaseStart } from '../../../src/history/notes.js';
import type { History } from '../../../src/history/history.js';
import type { OpError } from '../../../src/history/op.js';
import { OUTCOME } from '../../../src/history/table/index.js';
import type { Checker, UnknownReason } from '../../../src/plugin/checker.js';
import type { Workload } from '../../../src/plugin/workload.js';
import { clip } from '../../shared/text.js';

const MAX_NAME = 28;
/** These HTTP statuses are about the login, the route or the load, so they are never an operation's result. */
const NOT_ABOUT_DATA: readonly number[] = [401, 405, 407, 408, 421, 425, 429];

/**
 * Keeps a liveness checker from calling a system stuck that did not work in the first place. That is a problem of
 * its setup, and says nothing about how it recovers. Nor is a service stuck whose client takes its answers for errors.
 */
export function unlessNeverServed(
  checker: Checker,
  workload: Pick<Workload, 'operations'>,
  mayBeSetUpWrong = true,
): Checker {
  return {
    ...checker,
    async check(history, context) {
      const result = await checker.check(history, context);
      if (result.valid !== false) return result;
      const ofSetup = mayBeSetUpWrong ? neverServed(history, workload) : undefined;
      const reason = neverOpened(history) ?? ofSetup ?? rejected(history, workload);
      return reason === undefined ? result : { ...result, valid: 'unknown', anomalies: [], reason };
    },
  };
}

/** An adapter whose clients never connected has sent nothing to the system. */
function neverOpened({ clients, table }: History): UnknownReason | undefined {
  if (clients.rows.some((row) => table.errorOf(row)?.code !== 'open-failed')) return undefined;
  const error = commonestErrorOf(clients);
  if (error === undefined) return undefined;
  return {
    kind: 'too-little-evidence',
    brief: 'No client ever connected, so nothing was tested.',
    message: `Connecting mostly ended with "${error.text}"`,
    advice: "Check that the client's connect returns, and raise --call-timeout if it is slow.",
  };
}

/** Finds an operation that was tried before the first fault, and that no node served in the whole run. */
function neverServed(history: History, workload: Pick<Workload, 'operations'>): UnknownReason | undefined {
  const { notes, clients, table } = history;
  const firstFault = notes.find(isFaultEvent)?.index ?? Infinity;
  for (const [f, operations] of clients.groupBy((row) => table.names[table.f[row] as number] as string)) {
    const refusal = workload.operations[f]?.refusal;
    const early = operations.invokedBefore(firstFault);
    const isServed = operations.rows.some(
      (row) => table.outcome[row] === OUTCOME.ok || (refusal !== undefined && table.errorOf(row)?.code === refusal),
    );
    if (isServed || early.length === 0) continue;
    const error = commonestErrorOf(early);
    return {
      kind: 'too-little-evidence',
      brief: `${clip(f, MAX_NAME)} never succeeded, not even without a fault, so the setup is wrong.`,
      message: error === undefined ? 'It got no answer' : `It mostly ended with "${error.text}"`,
      advice: "Check the nodes' logs, the account's permissions, and that the database has room for more data.",
    };
  }
  return undefined;
}

/** Finds an operation whose final calls the service has mostly turned down, while its client reported no result. */
function rejected(history: History, workload: Pick<Workload, 'operations'>): UnknownReason | undefined {
  const { notes, clients, table } = history;
  const finalIndex = phaseStart(notes, 'final')?.index ?? Infinity;
  const unserved = clients.invokedAfter(finalIndex).where((row) => table.outcome[row] !== OUTCOME.ok);
  const inDoubt = unserved.filter(
    ({ invoke, completion }) =>
      workload.operations[invoke.f]?.mayBeRejected === true &&
      completion?.type === 'info' &&
      mayBeResult(statusIn(completion.error)),
  );
  const example = inDoubt.at(0);
  if (example === undefined || 2 * inDoubt.length <= unserved.length) return undefined;
  const f = clip(example.invoke.f, MAX_NAME);
  const status = statusIn(example.completion?.error);
  return {
    kind: 'too-little-evidence',
    brief: `The service answered ${f} with status ${status}, but the client did not say what that means.`,
    message: 'By default, only false after status 409, 410, 412 or 422 counts as a result',
    advice:
      `If that answer is correct, let ${f} return a result instead of throwing, and add ` +
      `statuses: { ${status}: 'result' } to that operation in the workload. Otherwise the service is stuck.`,
  };
}

function mayBeResult(status: number): boolean {
  return status >= 400 && status < 500 && !NOT_ABOUT_DATA.includes(status);
}

/** The HTTP status that an error stands for, or NaN. */
function statusIn(error: OpError | undefined): number {
  return Number(/^http-(\d+)$/.exec(error?.code ?? '')?.[1]);
}
