/**
 * Tries an adapter before the load. The trial ends a run only for a mistake that no server can cause. Errors and wrong
 * answers are left to the load, which may prove a bug with them.
 */
import { isDeepStrictEqual } from 'node:util';
import { clientNodes, type Node } from '../../src/control/cluster.js';
import { isUsageError, messageOf } from '../../src/errors.js';
import { hasSteps } from '../../src/history/changes.js';
import type { ExactCall } from '../../src/plugin/call-rules.js';
import type { Client, Outcome } from '../../src/plugin/client.js';
import { recoveryLimitMs } from '../../src/plugin/limits.js';
import type { ClientAdapter } from '../../src/plugin/system.js';
import type { TrialStep, Workload } from '../../src/plugin/workload.js';
import { retry } from '../../src/time/retry.js';
import { isBuiltInWorkload, workloads } from '../../runner/registry/built-ins.js';
import { mistake, show } from '../client-file/mistake.js';
import { missingAwait } from '../client-file/rules.js';
import { isRight, scriptOf, untilLimit } from '../client-file/trial-script.js';
import { isConverted, wasApplied } from '../client-file/values.js';
import type { Observed } from '../client-file/watch.js';
import { checkDurability } from '../durability.js';
import { refuseHiddenErrors } from '../outage/hidden-errors.js';
import { waitFor } from '../recognize/complete.js';
import type { AdapterSession } from './session.js';
import { FAR_NUMBER, TrialClients, watchFor } from './trial-clients.js';

const CALL_MS = 5000;
const RETRY_MS = 100;
/** How long a read may lag behind. */
const LAG_MS = 500;
const POLL_MS = 25;
/** How many missing keys must give the same answer, before that counts as the usual one. */
const MISSING_KEYS = 5;
/** How many refusals in a row must look like successes, before the adapter is blamed. */
const REFUSALS = 5;

/** What the function of the last call returned, and the HTTP status that it got. */
interface Returned {
  readonly result?: unknown;
  readonly status?: number | undefined;
}

/** The server has answered, but not as the script expects. */
class WrongAnswer extends Error {}

/** Throws a usage error that names the adapter's mistake. */
export async function tryAdapter(session: AdapterSession, adapter: ClientAdapter, signal: AbortSignal): Promise<void> {
  const { run, loadTrial } = session;
  const workload = workloads[run.workload];
  // Deadlines do not keep the process alive, so it would exit silently on a promise that never settles.
  using _alive = setInterval(() => undefined, 60_000);
  session.isOnTrial = true;
  try {
    if (workload !== undefined && hasPlainKeys(workload, session))
      return await new AdapterTrial(session, adapter, scriptOf(workload, session), signal).run();
  } catch (error) {
    signal.throwIfAborted();
    if (isUsageError(error)) throw error;
    run.log(`the trial of the adapter ended early: ${messageOf(error)}`);
  } finally {
    session.isOnTrial = false;
  }
  await loadTrial.watchFiles(run.system.durable, signal);
}

/** Makes the checks for which the trial had no script. Throws a usage error that names the adapter's mistake. */
export async function examineAdapter(session: AdapterSession, adapter: ClientAdapter, signal: AbortSignal) {
  using _alive = setInterval(() => undefined, 60_000);
  const clients = new TrialClients(session, adapter, (exact) => session.follow(exact, watchFor(session)));
  await session.loadTrial.finish(clients, signal);
}

/** An adapter need only know the keys of the load. So it is tried only where the load makes up ever new ones. */
function hasPlainKeys({ name, fixedKeys, trial = [] }: Workload, session: AdapterSession): boolean {
  if (!isBuiltInWorkload(name) || fixedKeys !== undefined) return false;
  return trial.every((step) => session.understands(step.f) && !session.formOf(step.f).keyless && !hasSteps(step));
}

class AdapterTrial {
  readonly #nodes: readonly Node[];
  #node: Node;
  #keyCount = 0;
  readonly #clients: TrialClients;
  #last: Returned = {};

  constructor(
    private readonly session: AdapterSession,
    adapter: ClientAdapter,
    private readonly script: readonly TrialStep[],
    private readonly signal: AbortSignal,
  ) {
    this.#clients = new TrialClients(session, adapter, this.#follow);
    this.#nodes = clientNodes(session.run.cluster);
    this.#node = this.#nodes[0] as Node;
  }

  /** One node is enough, because the adapter's code is the same for all. */
  async run(): Promise<void> {
    const { session, signal } = this;
    const { clock, system } = session.run;
    const showError = waitFor('the trial', session.run);
    const patience = clock.within(recoveryLimitMs(system), signal);
    const onError = (error: unknown): void => {
      if (isUsageError(error) || error instanceof WrongAnswer || patience.aborted) throw error;
      showError(error);
    };
    const attempt = async (count: number): Promise<void> => {
      this.#node = this.#nodes[count % this.#nodes.length] as Node;
      await this.#withClient((client) => this.#examineMissingKeys(client));
      await this.#withClient((client) => this.#runScript(client));
    };
    try {
      await retry(attempt, { clock, signal, pauseMs: RETRY_MS, onError });
    } catch (error) {
      // A write that does not wait for its answer may have caused the wrong one.
      if (error instanceof WrongAnswer) await this.#refuseHiddenErrors();
      throw error;
    }
    await this.#refuseHiddenErrors();
    const write = async (): Promise<string[]> => [await this.#withClient((client) => this.#runScript(client))];
    await checkDurability({ run: session.run, signal, durable: system.durable, write });
  }

  #refuseHiddenErrors(): Promise<void> {
    const { session, script, signal } = this;
    return refuseHiddenErrors({
      run: session.run,
      signal,
      operations: session,
      script,
      tried: session.loadTrial.tried,
      outages: () => this.#clients.outagesAt(this.#node),
      newKey: async () => this.#newKey(),
      withClient: (work) => this.#withClient(work),
      perform: (client, key, step) => this.#perform(client, key, step),
    });
  }

  /** Finds out how a missing key looks. A write comes first, because a server that is not ready looks different. */
  async #examineMissingKeys(client: Client): Promise<void> {
    const { session, script } = this;
    const [read, write] = script;
    if (read === undefined || write === undefined || session.isWrite(read)) return;
    await this.#perform(client, this.#newKey(), write);
    const answers: { readonly outcome: Outcome; readonly status: number | undefined }[] = [];
    while (answers.length < MISSING_KEYS) {
      const outcome = await this.#invoke(client, this.#newKey(), read);
      answers.push({ outcome, status: this.#last.status });
    }
    const [usual] = answers;
    if (usual === undefined || !answers.every((answer) => isDeepStrictEqual(answer, usual))) return;
    const { outcome, status } = usual;
    if (outcome.type !== 'ok') {
      session.missingStatus = status;
      return;
    }
    if (isRight(session, read, outcome.value) || !standsForNothing(outcome.value)) return;
    throw mistake(`${read.f} returned ${show(outcome.value)} ${read.when}`, read.hint ?? '');
  }

  /** Returns the key that it used. */
  async #runScript(client: Client): Promise<string> {
    const key = this.#newKey();
    for (const step of this.script) {
      const play = (player: Client): Promise<void> => this.#play(player, key, step);
      await (step.byRival === true ? this.#withClient(play) : play(client));
    }
    return key;
  }

  async #play(client: Client, key: string, step: TrialStep): Promise<void> {
    try {
      await this.#expect(client, key, step);
    } catch (error) {
      const missesRefusal = error instanceof WrongAnswer && step.expected?.[0] === false;
      if (missesRefusal && saysYes(step.f, this.#last.result) === false)
        await this.#explainRefusal(step, this.#last.result);
      throw error;
    }
  }

  /**
   * An operation that had to be refused has returned something like 0 or nothing. In an adapter, that means success. So
   * either the server has wrongly accepted it, or the adapter has not reported the refusal. Throws unless there is
   * evidence against the server.
   */
  async #explainRefusal(refused: TrialStep, refusal: unknown): Promise<void> {
    const { session, script } = this;
    const { f, when } = refused;
    const report = `${f} returned ${show(refusal)} ${when}`;
    const rule = `An adapter reports a refusal only with false, or by throwing failed(code).`;
    const accepted = script.find((step) => step.f === f && step.expected?.[0] === true);
    const success = accepted && (await this.#afterPreparing(accepted, async () => this.#last.result));
    if (accepted !== undefined && saysYes(f, success) === true)
      throw mistake(`${report}, and ${show(success)} ${accepted.when}`, `${rule} Compare, as in rowCount === 1.`);
    const read = script.slice(0, script.indexOf(refused)).findLast((step) => !session.isWrite(step));
    const isUnreported = async (client: Client, key: string, result: unknown): Promise<boolean> =>
      result === true && (read === undefined || isRight(session, read, await this.#poll(client, key, read)));
    // The adapter does the same every time, whereas a server may fail now and then, and a lease may run out.
    for (let attempt = 0; attempt < REFUSALS; attempt++)
      if (!(await this.#afterPreparing(refused, isUnreported))) return;
    throw mistake(
      `${report}, ${read === undefined ? 'which counts as a success' : 'and had no effect'}`,
      `${rule} Let ${f} return true if it took effect, and false if not.`,
    );
  }

  /** Makes a call on a new key, after the changes that precede it in the script, and then looks at the result. */
  async #afterPreparing<T>(
    step: TrialStep,
    look: (client: Client, key: string, result: unknown) => Promise<T>,
  ): Promise<T> {
    const key = this.#newKey();
    const changes = this.script
      .slice(0, this.script.indexOf(step))
      .filter((earlier) => this.session.isWrite(earlier) && earlier.expected?.[0] !== false);
    return this.#withClient(async (client) => {
      for (const change of changes) await this.#perform(client, key, change);
      const finish = async (player: Client): Promise<T> => look(player, key, await this.#perform(player, key, step));
      return step.byRival === true ? this.#withClient(finish) : finish(client);
    });
  }

  async #expect(client: Client, key: string, step: TrialStep): Promise<void> {
    const value = await this.#poll(client, key, step);
    if (isRight(this.session, step, value)) return;
    throw new WrongAnswer(`${step.f} returned ${show(value)} instead of ${show(step.expected?.[0])} ${step.when}`);
  }

  async #poll(client: Client, key: string, step: TrialStep): Promise<unknown> {
    const { session, signal } = this;
    const patience = session.run.clock.within(LAG_MS, signal);
    for (;;) {
      const isLast = patience.aborted || session.isWrite(step);
      const value = await this.#perform(client, key, step);
      if (isLast || isRight(session, step, value)) return value;
      await session.run.clock.sleep(POLL_MS, signal);
    }
  }

  /** Returns the result, which is true or false if the operation may be refused. Throws after any other failure. */
  async #perform(client: Client, key: string, step: TrialStep): Promise<unknown> {
    const { refusal } = this.session.formOf(step.f);
    const outcome = await this.#invoke(client, key, step);
    if (outcome.type === 'ok') return refusal !== undefined || outcome.value;
    if (outcome.type === 'fail' && outcome.error.code === refusal) return false;
    // An adapter may report a refusal with a code of its own, or like any other error.
    if (step.expected?.[0] === false) return false;
    throw new Error(`${step.f} failed: ${outcome.error.message ?? outcome.error.code}`);
  }

  #invoke(client: Client, key: string, { f, value }: TrialStep): Promise<Outcome> {
    this.#last = {};
    return untilLimit(this.#within(CALL_MS), (signal) => client.invoke({ f, key, value }, signal));
  }

  /** The rules of the load, and a closer look at the call. */
  readonly #follow = async (exact: ExactCall): Promise<Outcome> => {
    const { session } = this;
    const { f } = exact.call;
    const watch = watchFor(session);
    let observed: Observed;
    try {
      observed = await watch.runStrictly(undefined, exact.perform, this.#within(CALL_MS));
    } catch (error) {
      return session.outcomeOfError(exact, watch, error);
    }
    const { result, isUnawaited } = observed;
    // A read may come from a cache that is refreshed in the background.
    if (isUnawaited && !isConverted(session.formOf(f))) throw missingAwait(f);
    this.#last = { result, status: watch.decisive?.status };
    return session.outcomeOfResult(exact, watch, result);
  };

  async #withClient<T>(work: (client: Client) => Promise<T>): Promise<T> {
    await using client = await untilLimit(this.#within(CALL_MS), (signal) => this.#clients.open(this.#node, signal));
    return await work(client);
  }

  #newKey(): string {
    return `k${FAR_NUMBER + this.#keyCount++}`;
  }

  #within(ms: number): AbortSignal {
    return this.session.run.clock.within(ms, this.signal);
  }
}

/** Whether a value is a usual way to say that there is none. A server with a bug may have made up any other. */
function standsForNothing(value: unknown): boolean {
  return [value].flat().every((item) => item === 0 || item === -1 || typeof item === 'string');
}

/** How a client file would be understood. Undefined if it would not be. */
function saysYes(f: string, result: unknown): boolean | undefined {
  try {
    return wasApplied(f, result);
  } catch {
    return undefined;
  }
}
