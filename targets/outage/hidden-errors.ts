/**
 * A function that catches errors, or returns before it has an answer, would turn every fault into lost data. So each
 * operation is called while the nodes are unreachable. It may fail or wait. If it reports a result, a client that still
 * reaches the nodes checks that, because the driver may have found a way around the outage.
 */
import type { OutageKind } from '../../src/control/client-place.js';
import { isUsageError, messageOf, type FaultlineError } from '../../src/errors.js';
import { isTransaction } from '../../src/history/changes.js';
import type { Call, Client, Outcome } from '../../src/plugin/client.js';
import { recoveryLimitMs } from '../../src/plugin/limits.js';
import type { Run } from '../../src/plugin/system.js';
import type { TrialStep } from '../../src/plugin/workload.js';
import { unstretched } from '../../src/time/timeout-factor.js';
import { mistake } from '../client-file/mistake.js';
import { isEmpty, isRight, untilLimit, type Operations } from '../client-file/trial-script.js';
import { isConverted } from '../client-file/values.js';
import { patienceMs, type Outage } from './outage.js';

/** The trial of a client file or an adapter, at one node. */
export interface OutageTrial {
  readonly run: Run;
  readonly signal: AbortSignal;
  readonly operations: Operations;
  readonly script: readonly TrialStep[];
  /** Receives the operations that have been seen to fail or wait during an outage, as `nameOf` names them. */
  readonly tried: Set<string>;
  /** Each is used only for the operations that have got around the earlier ones. */
  outages(): AsyncIterable<Outage>;
  /** Returns a key on which the script can begin. */
  newKey(): Promise<string>;
  /** Provides a client that no outage affects. */
  withClient<T>(work: (client: Client) => Promise<T>): Promise<T>;
  /** Returns the result of a step, or throws. */
  perform(client: Client, key: string, step: TrialStep): Promise<unknown>;
}

/** The steps that lead up to one call of an operation, and those that show its effect. */
interface Experiment {
  readonly before: readonly TrialStep[];
  readonly step: TrialStep;
  readonly after: readonly TrialStep[];
}

/** An experiment that has worked before the outage, with a client for each kind of outage. */
interface Subject {
  readonly experiment: Experiment;
  readonly clients: readonly Client[];
}

/** With `unanswered`, the operation has failed or is still waiting. With `unclear`, another step has failed. */
type Finding = 'right' | 'wrong' | 'unanswered' | 'unclear';

export const OPEN_MS = 5000;
/** How long a read may lag behind in the first attempt, and in the others. */
const LAG_MS = 3000;
export const REPEAT_LAG_MS = 100;
export const POLL_MS = 25;
/** A server may miss a value now and then, but a function that hides errors does so every time. */
const ATTEMPTS = 10;
/** How often an experiment may fail for other reasons, such as a busy machine. */
const MAX_MISHAPS = 3;

const SITUATIONS: Readonly<Record<OutageKind, string>> = {
  'hanging-up': 'its connection was closed without an answer',
  silent: 'it got no answer',
  refusing: 'its node was unreachable',
};

/** Throws a usage error if an operation reports a result that it cannot have got. */
export async function refuseHiddenErrors(trial: OutageTrial): Promise<void> {
  let open = experimentsOf(trial);
  if (open.length === 0) return;
  try {
    for await (const outage of trial.outages()) {
      const undecided = await tryUnder(outage, open, trial);
      for (const { step } of open.filter((each) => !undecided.includes(each)))
        trial.tried.add(nameOf(step, trial.operations));
      open = undecided;
      if (open.length === 0) return;
    }
  } catch (error) {
    trial.signal.throwIfAborted();
    if (isUsageError(error)) throw error;
    trial.run.log(`an outage for the client failed: ${messageOf(error)}`);
  }
  trial.run.log(`no outage has reached these operations: ${open.map(({ step }) => step.f).join(', ')}`);
}

/** One for each operation that must ask the server, and whose result or effect the script can see. */
function experimentsOf({ script, operations }: OutageTrial): readonly Experiment[] {
  const isRefused = ({ expected }: TrialStep): boolean => expected?.[0] === false;
  const experiments = new Map<string, Experiment>();
  for (const [index, step] of script.entries()) {
    const isWrite = operations.isWrite(step);
    const name = nameOf(step, operations);
    const end = isWrite ? script.findIndex(({ expected }, i) => i > index && expected !== undefined) : index;
    const tellsNothing = isRefused(step) || (!isWrite && (step.expected?.some(isEmpty) ?? true));
    if (experiments.has(name) || end < 0 || tellsNothing || mayStayLocal(step, script, operations)) continue;
    const before = script.slice(0, index).filter((each) => !isRefused(each));
    experiments.set(name, { before, step, after: script.slice(index + 1, end + 1) });
  }
  return [...experiments.values()];
}

/** Transactions that only read count as an operation of their own. */
export function nameOf(call: Call, operations: Operations): string {
  return `${call.f} ${operations.isWrite(call)}`;
}

/** Whether a call removes the data that it returns, as that of a consumer does. */
export function takes(call: Call, operations: Operations): boolean {
  return call.value === null && isConverted(operations.formOf(call.f)) && operations.isWrite(call);
}

/** It takes time to wait for silence, which only a fault can cause. */
export function kindsToTry({ kinds }: Outage, { nemeses, preparesForFaults }: Run): readonly OutageKind[] {
  return kinds.filter((kind) => kind !== 'silent' || nemeses.length > 0 || preparesForFaults === true);
}

/** A consumer may look only into its driver's buffer, and need not wait for its acknowledgments. */
function mayStayLocal({ f, value }: TrialStep, script: readonly TrialStep[], operations: Operations): boolean {
  const form = operations.formOf(f);
  const prepares = form.refusal === undefined && script.some((other) => operations.formOf(other.f).follows === f);
  return takes({ f, value }, operations) || prepares || form.follows !== undefined || Boolean(form.mayNotWait);
}

/** Returns the experiments that this outage has not decided. */
async function tryUnder(outage: Outage, experiments: readonly Experiment[], trial: OutageTrial) {
  const kinds = kindsToTry(outage, trial.run);
  await using clients = new AsyncDisposableStack();
  const open = async (): Promise<Client> => {
    const limit = trial.run.clock.within(OPEN_MS, trial.signal);
    return clients.use(await untilLimit(limit, (signal) => outage.open(signal)));
  };
  let subjects: readonly Subject[] = await keep(
    experiments.map((experiment) => ({ experiment, clients: [] as Client[] })),
    trial,
    async (subject) => {
      try {
        while (subject.clients.length < kinds.length) subject.clients.push(await open());
      } catch {
        return false;
      }
      return works(subject.experiment, subject.clients[0] as Client, trial);
    },
  );
  for (const [index, kind] of kinds.entries()) {
    if (subjects.length === 0) break;
    await outage.begin(kind);
    subjects = await keep(subjects, trial, (each) =>
      notices(each.experiment, each.clients[index] as Client, kind, trial),
    );
  }
  return experiments.filter((experiment) => !subjects.some((subject) => subject.experiment === experiment));
}

/** Filters the subjects, all at once unless their calls could get in each other's way. */
async function keep<T extends Subject>(all: readonly T[], trial: OutageTrial, test: (subject: T) => Promise<boolean>) {
  const mayClash = trial.script.some(({ f }) => isTransaction(f) || trial.operations.formOf(f).keyless === true);
  const tests: Promise<boolean>[] = [];
  for (const subject of all) {
    if (mayClash) await tests.at(-1);
    tests.push(test(subject));
  }
  await Promise.allSettled(tests);
  const passes = await Promise.all(tests);
  trial.signal.throwIfAborted();
  return all.filter((_, index) => passes[index]);
}

async function works(experiment: Experiment, client: Client, trial: OutageTrial): Promise<boolean> {
  for (let mishaps = 0; mishaps < MAX_MISHAPS; mishaps++) {
    const finding = await play(experiment, client, lagLimitMs(trial), trial);
    if (finding === 'right' || finding === 'wrong') return finding === 'right';
  }
  return false;
}

/** Whether the operation fails or waits during the outage. Throws if it makes up a result instead. */
async function notices(experiment: Experiment, client: Client, kind: OutageKind, trial: OutageTrial): Promise<boolean> {
  const { f } = experiment.step;
  let results = 0;
  const impatient: Client = {
    [Symbol.asyncDispose]: async () => undefined,
    async invoke(call) {
      const { clock } = trial.run;
      const limit = clock.within(unstretched(patienceMs(trial.run)), trial.signal);
      const outcome = await untilLimit(limit, (signal) => client.invoke(call, signal));
      if (!isResult(outcome, trial.operations.formOf(f).refusal)) throw new Error(`${f} has failed`);
      results++;
      return outcome;
    },
  };
  for (let wrongs = 0, mishaps = 0; wrongs < ATTEMPTS; results = 0) {
    const finding = await play(experiment, impatient, wrongs === 0 ? lagLimitMs(trial) : REPEAT_LAG_MS, trial);
    if (finding === 'right') return false;
    if (finding === 'unclear' && ++mishaps === MAX_MISHAPS) return false;
    if (finding === 'wrong') wrongs++;
    if (finding !== 'unanswered') continue;
    if (wrongs === 0 && results === 0) return true;
    // The outage does reach this client, so it cannot have got its earlier results from the server.
    break;
  }
  throw hidden(f, kind);
}

export function isResult(outcome: Outcome, refusal: string | undefined): boolean {
  return outcome.type === 'ok' || (outcome.type === 'fail' && outcome.error.code === refusal);
}

/** `subject` makes the experiment's call, and an ordinary client all others. */
async function play({ before, step, after }: Experiment, subject: Client, lagMs: number, trial: OutageTrial) {
  const playAt = async (client: Client, key: string): Promise<Finding> => {
    // A read that has caught up here should not lag behind for the subject.
    for (const each of trial.operations.isWrite(step) ? before : [...before, step])
      if (!(await becomesRight(client, key, each, lagLimitMs(trial), trial))) return 'unclear';
    const isCorrect = await becomesRight(subject, key, step, lagMs, trial).catch(() => undefined);
    if (isCorrect === undefined) return 'unanswered';
    if (!isCorrect) return 'wrong';
    for (const each of after) if (!(await becomesRight(client, key, each, lagMs, trial))) return 'wrong';
    return 'right';
  };
  return trial
    .newKey()
    .then((key) => trial.withClient((client) => playAt(client, key)))
    .catch((): Finding => 'unclear');
}

/** Repeats a step that changes nothing until its result is right, or the time is up. */
async function becomesRight(client: Client, key: string, step: TrialStep, lagMs: number, trial: OutageTrial) {
  const { run, operations, signal } = trial;
  const patience = run.clock.within(lagMs, signal);
  for (;;) {
    // The last attempt must begin after the time is up, in case the machine has stalled.
    const isLast = patience.aborted;
    const value = await trial.perform(client, key, step);
    if (isRight(operations, step, value)) return true;
    const mayCatchUp = !operations.isWrite(step) || (step.value === null && isEmpty(value));
    if (isLast || !mayCatchUp) return false;
    await run.clock.sleep(POLL_MS, signal);
  }
}

export function lagLimitMs({ run }: Pick<OutageTrial, 'run'>): number {
  return Math.min(LAG_MS, recoveryLimitMs(run.system));
}

export function hidden(f: string, kind: OutageKind): FaultlineError {
  return mistake(
    `${f} hides errors: it reported a result although ${SITUATIONS[kind]}`,
    `Let ${f} wait for the server's answer, and throw if there is none. Look for a catch or a missing await.`,
  );
}
