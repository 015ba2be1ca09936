import { isDeepStrictEqual } from 'node:util';
import { labelOf, type Node } from '../../src/control/cluster.js';
import { hasDisposableData } from '../../src/control/ownership.js';
import { FaultlineError, isUsageError } from '../../src/errors.js';
import { isReadStep, stepsOf } from '../../src/history/changes.js';
import { isQueryStep, rangeStepsOf } from '../../src/history/ranges.js';
import { opErrorOf } from '../../src/plugin/client-errors.js';
import type { Client } from '../../src/plugin/client.js';
import { recoveryLimitMs, type LimitedSystem } from '../../src/plugin/limits.js';
import { ABORTED_ON_PURPOSE } from '../../src/plugin/log-transactions.js';
import type { TrialCall, TrialStep } from '../../src/plugin/workload.js';
import { formatDuration, plural } from '../../src/text.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { retry } from '../../src/time/retry.js';
import { stretched, unstretched } from '../../src/time/timeout-factor.js';
import { canPromise } from '../../runner/registry/built-ins.js';
import { EVENTUAL, isLevel, STRICT } from '../../runner/registry/promises.js';
import { checkDurability } from '../durability.js';
import { refuseHiddenErrors } from '../outage/hidden-errors.js';
import type { RelayedOutage } from '../outage/relays.js';
import { firstStartMs, waitFor } from '../recognize/complete.js';
import { adviceOn, HINTS, withStatusAdvice } from './advice.js';
import { newKey } from './calling.js';
import { FileClient } from './client.js';
import { describeError } from './error-text.js';
import { freshCopyOf } from './fresh-copy.js';
import { mistake, orTrustClient, show, USE_ADDRESS } from './mistake.js';
import { isCopy } from './nodes.js';
import { behindRelays, outagesOf } from './outages.js';
import type { ClientFileSession, Hook } from './session.js';
import { longKeyScript, rangeScript } from './shaped-key-scripts.js';
import { hasPlainKeys, isEmpty, isRight, preparationOf, scriptOf, whileRunning } from './trial-script.js';
import type { ValueSizes } from './value-sizes.js';
import { argumentsOf } from './values.js';

const CALL_MS = 5000;
export const SETUP_MS = 60_000;
const RETRY_MS = 250;
const POLL_MS = 25;
/** The code of a setback in which a call has succeeded with the wrong result. */
export const WRONG_ANSWER = 'wrong-answer';
/** How often the script is repeated after a wrong answer, and how long its reads may lag behind then. */
const REPEATS = 5;
const REPEAT_LAG_MS = 200;
const LOWER_SIZE =
  'Lower valueBytes to what the system accepts. A cas has two such values in one request. If the system should ' +
  "accept this size, look for a bug in the node's log.";

/** A failure that may pass with time. */
function setback(message: string, hint = '', code = 'not-ready'): FaultlineError {
  return new FaultlineError(code, message, { hint });
}

/** A setback at a node that has not accepted a change yet, and so may still be starting. */
class NotServing extends FaultlineError {}

/** The usage error for a setback that has not passed. */
function lasting({ code, message, hint = '' }: FaultlineError): FaultlineError {
  return new FaultlineError(code, message, { kind: 'usage', hint });
}

/** The steps of the trial before the load. */
export class ClientFileTrial {
  readonly #script: readonly TrialStep[];
  readonly #limitMs: number;
  /** The node for the checks that need only one. */
  #home: Node;
  /** How long a read may lag behind. */
  #lagMs: number;
  /** The node at which the script has last got a wrong answer. */
  #wrongAt: Node | undefined;
  /** The first node at which a change succeeded. */
  #writer: Node | undefined;
  #hasSucceeded = false;
  /** The nodes whose clients have made a change. */
  readonly #serving = new Set<Node>();
  /** The pause before each change. A transaction may work on an old snapshot, and unlike a read cannot be repeated. */
  #settleMs = 0;

  constructor(
    private readonly session: ClientFileSession,
    private readonly signal: AbortSignal,
  ) {
    const knowsKeys = session.file.adapter === undefined || hasPlainKeys(session.workload, session);
    this.#script = knowsKeys ? scriptOf(session.workload, session) : [];
    this.#home = session.nodes[0] as Node;
    const { system, promise, livenessBoundMs = 0 } = session.run;
    this.#limitMs = Math.max(recoveryLimitMs(system), promise === EVENTUAL ? unstretched(livenessBoundMs) : 0);
    this.#lagMs = this.#limitMs;
  }

  async retry<T>(work: (attempt: number) => Promise<T>, what = 'the trial', limitMs = this.#limitMs): Promise<T> {
    const { clock } = this.session.run;
    const showError = waitFor(what, this.session.run);
    const startNs = clock.now();
    const onError = async (error: unknown): Promise<void> => {
      if (this.signal.aborted || !(error instanceof FaultlineError)) throw error;
      const waitedMs = (clock.now() - startNs) / NS_PER_MS;
      if (waitedMs >= stretched(limitMs) && !(await this.#mayBeStarting(error, waitedMs))) throw lasting(error);
      showError(error);
    };
    const options = { clock, signal: this.signal, pauseMs: Math.min(RETRY_MS, this.#limitMs), onError };
    return retry(work, options).catch((error: unknown) => {
      throw this.signal.aborted ? this.signal.reason : error;
    });
  }

  /** Nodes that faultline has just started may have to create their data, join each other and hold an election. */
  async #mayBeStarting(error: FaultlineError, waitedMs: number): Promise<boolean> {
    const { cluster, system } = this.session.run;
    const { needsPatience }: LimitedSystem = system;
    const isPatient = isCopy(cluster) || (needsPatience === true && hasDisposableData(cluster));
    if (!(error instanceof NotServing) || !isPatient || waitedMs >= stretched(firstStartMs(system.startMs)))
      return false;
    const jobs = await cluster.jobs?.().catch(() => undefined);
    return jobs?.failure === undefined && cluster.unexpectedExits().length === 0;
  }

  async ready(): Promise<void> {
    const hint =
      'ready must return once the cluster is complete, and throw until then. ' +
      'If it ignores a failed request on purpose, let it return true.';
    await this.session.ready(this.#within(CALL_MS)).catch(this.#failure('ready failed', hint));
  }

  /** Takes the nodes in turn, because only one of them may accept writes. */
  async setup(attempt: number): Promise<void> {
    const hint = 'Fix setup. It must also work a second time, as with CREATE TABLE IF NOT EXISTS.';
    await this.session.setups.inTurn(() => this.#callHook('setup', [], attempt, hint), this.signal);
  }

  /** Without keys, a script that has broken off leaves its changes behind. */
  async resetKeyless(attempt: number): Promise<void> {
    if (this.#isKeyless && this.session.functions['setup'] !== undefined) await this.setup(attempt);
  }

  get #isKeyless(): boolean {
    return this.#script.some(({ f }) => this.session.formOf(f).keyless === true);
  }

  async remove(key: string): Promise<void> {
    const stored = this.session.storedKey(key);
    await this.#callHook('remove', [stored], 0, "Fix remove, or the run's keys would stay in the database.");
    this.session.keys.delete(stored);
  }

  /** Calls the file's `create`, if it has one, before the first use of a key. */
  async create(key: string): Promise<void> {
    const { session } = this;
    const { workload, functions, created } = session;
    if (workload.fixedKeys === undefined || functions['create'] === undefined || created.has(key)) return;
    const stored = session.storedKey(key);
    session.keys.add(stored);
    const hint = 'Fix create(db, key). It must also work if the key exists.';
    await this.#callHook('create', [stored], 0, hint);
    created.add(key);
  }

  async #callHook(f: Hook, args: readonly unknown[], attempt: number, hint: string): Promise<void> {
    const { session } = this;
    const node = await session
      .writerFor(session.nodes[attempt % session.nodes.length] as Node, this.signal)
      .catch(this.#failure('no primary was found', HINTS['no-primary']));
    const connection = await session
      .connect(node, this.#within(CALL_MS))
      .catch(this.#failure(`cannot connect to ${labelOf(node)}`, HINTS['open-failed']));
    const limitMs = f === 'remove' ? CALL_MS : SETUP_MS;
    const limit = this.#within(limitMs);
    try {
      await session.callHook(f, connection, args, limit);
    } catch (error) {
      const advice = withStatusAdvice(hint, f, opErrorOf(error).code);
      if (!limit.aborted) return this.#failure(`${f} failed at ${labelOf(node)}`, advice)(error);
      throw setback(
        `${f} did not finish within ${formatDuration(stretched(limitMs))} at ${labelOf(node)}`,
        `Look in ${f} for a request that gets no answer, or a promise that never settles.`,
      );
    } finally {
      await connection[Symbol.asyncDispose]();
    }
  }

  /** Runs the workload's own part of the trial. A call that is always too slow would look like an outage. */
  async examine(): Promise<void> {
    const { run, nodes, workload } = this.session;
    const node = nodes[0] as Node;
    const fastest = new Map<string, number>();
    const timed =
      (client: Client): TrialCall =>
      async (f, key, value = null) => {
        await this.create(key);
        const startNs = run.clock.now();
        const result = await this.#perform(client, node, key, { f, value });
        const isNothing = isDeepStrictEqual(result, []) || (result === null && value === null);
        const kind = isNothing ? `${f} with nothing to return` : f;
        fastest.set(kind, Math.min(fastest.get(kind) ?? Infinity, (run.clock.now() - startNs) / NS_PER_MS));
        return result;
      };
    await workload.examine?.({
      run,
      has: (f) => this.session.has(f),
      newKey: () => newKey(this.session.file),
      withClient: (work) => this.#withClient(node, (client) => work(timed(client))),
      until: (isDone, limitMs) => this.#until(isDone, limitMs),
      setback,
      mistake,
    });
    const { callTimeoutMs = Infinity } = run;
    const [what, ms] = [...fastest].find(([, each]) => each > callTimeoutMs) ?? [];
    if (ms === undefined) return;
    throw setback(
      `${what} takes ${formatDuration(Math.round(ms))}, but the call timeout is ${formatDuration(callTimeoutMs)}`,
      'Let it wait at most 100 ms for messages, or raise --call-timeout.',
    );
  }

  /** Takes the nodes in turn, until the script has passed at one. */
  async runScriptAnywhere(): Promise<void> {
    const { nodes } = this.session;
    await this.retry((attempt) => this.runScript((this.#home = nodes[attempt % nodes.length] as Node), attempt));
  }

  /** Returns the key that it used. */
  async runScript(node: Node, attempt: number): Promise<string> {
    const { workload } = this.session;
    if (attempt > 0 && this.#hasSucceeded && canPromise(workload.name, STRICT))
      this.#settleMs = Math.min(2 * this.#settleMs + RETRY_MS, this.#limitMs / 4);
    if (attempt > 0) await this.resetKeyless(this.session.nodes.indexOf(node));
    const key = newKey(this.session.file);
    await this.#withClient(node, async (client) => {
      for (const step of this.#script) {
        if (step.byRival === true) await this.#withClient(node, (rival) => this.#expect(rival, node, key, step));
        else await this.#expect(client, node, key, step);
      }
    });
    return key;
  }

  /**
   * Whether the script that has got a wrong answer can also pass. The file does the same every time, so the server must
   * have made the difference. Transactions have been repeated already.
   */
  async passesAtTimes(): Promise<boolean> {
    const node = this.#wrongAt;
    if (node === undefined || canPromise(this.session.workload.name, STRICT)) return false;
    this.#lagMs = REPEAT_LAG_MS;
    for (let attempt = 1; attempt <= REPEATS; attempt++) {
      const key = await this.runScript(node, attempt).catch(() => this.signal.throwIfAborted());
      if (key !== undefined) return true;
    }
    return false;
  }

  /** Servers that do not share their data would keep every weak promise and break every strong one. */
  async readElsewhere(node: Node, key: string): Promise<void> {
    const last = this.#script.at(-1);
    if (last === undefined || this.session.isWrite(last)) return;
    const when = `for a key written at ${labelOf(this.session.nodes.at(-1) as Node)}`;
    const hint = 'The nodes do not seem to share their data. Check their replication, or test only one cluster.';
    await this.#withClient(node, (client) => this.#expect(client, node, key, { ...last, when, hint }));
  }

  /** A value that the system refuses would only waste calls, but one that it cannot return in time would look stuck. */
  async tryLargestValues(sizes: ValueSizes): Promise<void> {
    const { session } = this;
    const { clock, callTimeoutMs = Infinity } = session.run;
    const node = session.nodes[0] as Node;
    const steps = sizes.trial.filter(({ needs = [] }) => needs.every((f) => session.has(f)));
    const read = steps.at(-1) as TrialStep;
    const key = newKey(this.session.file);
    try {
      await this.#withClient(node, async (client) => {
        for (const step of steps) await this.#expect(client, node, key, step);
        const startNs = clock.now();
        await this.#perform(client, node, key, read);
        const tookMs = Math.round((clock.now() - startNs) / NS_PER_MS);
        if (tookMs > callTimeoutMs / 2)
          throw setback(`${read.f} takes ${formatDuration(tookMs)}, which is more than half of the call timeout`);
      });
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      const message = `with values of ${plural(sizes.largest, 'byte')}, ${error.message}`;
      const named = setback(message, LOWER_SIZE, error.code);
      throw isUsageError(error) ? error : named;
    }
  }

  async tryScansAndBatches(): Promise<void> {
    const node = this.#writer ?? this.#home;
    await this.#withClient(node, async (client) => {
      for (const step of rangeScript((f) => this.session.has(f))) await this.#expect(client, node, step.key, step);
    });
  }

  /** A system may refuse long keys or cut them off, and then simply gets none. */
  async takesLongKeys(): Promise<boolean> {
    const node = this.#writer ?? this.#home;
    try {
      return await this.#withClient(node, async (client) => {
        for (const step of longKeyScript())
          if (!isRight(this.session, step, await this.#perform(client, node, step.key, step))) return false;
        return true;
      });
    } catch (error) {
      this.signal.throwIfAborted();
      this.session.log(`the load has only short keys: ${describeError(error)}`);
      return false;
    }
  }

  /** A program on this machine gets a second process behind relays, because it may keep its first address. */
  async relayProgram(): Promise<RelayedOutage | undefined> {
    const { session, signal } = this;
    if (session.file.program?.launch.isInside !== false) return undefined;
    return behindRelays(await freshCopyOf(session.file), session, await this.#outageNode(), signal);
  }

  /**
   * Checks a program before anything is written to a server that may not be under test. It is no mistake if the program
   * does not work behind a relay, as with a certificate for the node's name.
   */
  async requireAddress(relayed: RelayedOutage): Promise<void> {
    const { session } = this;
    const step = this.#script.find((each) => !session.isWrite(each)) ?? this.#script[0];
    if (step === undefined) return;
    try {
      await using client = await relayed.open(this.#within(CALL_MS));
      await this.#perform(client, session.nodes[0] as Node, newKey(this.session.file), step);
    } catch (error) {
      this.signal.throwIfAborted();
      return session.log(`the program could not be tried through a relay: ${describeError(error)}`);
    }
    if ((await relayed.report()).connections === 0)
      throw mistake(`${step.f} ignores the address of the node`, USE_ADDRESS);
  }

  async refuseHiddenErrors(relayed: RelayedOutage | undefined): Promise<void> {
    const { session, signal } = this;
    // Each experiment breaks the script off.
    if (this.#isKeyless && session.functions['setup'] === undefined) return;
    const node = await this.#outageNode();
    const reset = (): Promise<void> => this.retry((attempt) => this.resetKeyless(attempt));
    await refuseHiddenErrors({
      run: session.run,
      signal,
      operations: session,
      script: this.#script,
      tried: session.loadTrial.tried,
      outages: () => outagesOf(session, node, signal, relayed),
      newKey: () => reset().then(() => newKey(this.session.file)),
      withClient: (work) => this.#withClient(node, work),
      perform: async (client, key, step) => {
        await this.#prepareFor(client, node, key, step);
        return this.#perform(client, node, key, step);
      },
    });
    await reset();
  }

  async checkDurability(): Promise<void> {
    const { session, signal } = this;
    const { run, file } = session;
    // The word of an adapter holds for any client.
    if (file.durable === undefined && run.system.durable !== undefined) return;
    const canWrite = session.wrongAnswer === undefined && this.#script.some((step) => session.isWrite(step));
    if (!canWrite) return session.loadTrial.watchFiles(file.durable, signal);
    const write = async (): Promise<string[]> => [session.storedKey(await this.runScript(this.#home, 0))];
    await checkDurability({ run, signal, durable: file.durable, write });
  }

  /** One node is enough, because the client's code is the same for all. It must take writes. */
  #outageNode(): Promise<Node> {
    return this.session.writerFor(this.#home, this.signal).catch(() => this.#home);
  }

  /**
   * Without BEGIN, every step commits by itself. That shows if a transaction breaks off, so this one has a last step
   * that throws when the file looks at its value. A file that promises nothing is left to the checker, because it may
   * keep its transactions apart by other means.
   */
  async refusePartialCommits(): Promise<void> {
    const { session } = this;
    const promise = session.file.promise(session.workload.name) ?? '';
    const isAtomic = isLevel(promise) ? promise !== 'read-uncommitted' : session.workload.onlyIfGrouped === true;
    const change = this.#script.find((step) => writesIn(step) > 1);
    const read = this.#script.findLast((step) => !session.isWrite(step));
    const node = this.#writer;
    if (!isAtomic || change === undefined || read === undefined || node === undefined) return;
    const { f, value } = change;
    const key = newKey(this.session.file);
    const stored = session.asStored({ f, key, value });
    const steps = stored.value as readonly unknown[];
    const breakOff = (): never => {
      throw new Error('faultline breaks this transaction off, to see that it is rolled back');
    };
    Object.defineProperty(steps.at(-1), 2, { get: breakOff });
    const connection = await session
      .connect(node, this.#within(CALL_MS))
      .catch(this.#failure(`cannot connect to ${labelOf(node)}`, HINTS['open-failed']));
    await session
      .call(f, connection, argumentsOf(session.formOf(f), stored), this.#within(CALL_MS))
      .catch(() => undefined);
    await connection[Symbol.asyncDispose]();
    await this.#withClient(node, async (client) => {
      const answer = { f, value: await this.#perform(client, node, key, read) };
      const seen = stepsOf(answer) ?? rangeStepsOf(answer) ?? [];
      if (seen.every(([, , found]) => isEmpty(found))) return;
      throw mistake(
        `${f} is not one transaction: its last step threw an error, but an earlier write stayed`,
        'Send BEGIN, all steps and COMMIT over one connection, not through a pool, and roll back after an error. ' +
          'If the function already does, check that the table supports transactions.',
      );
    });
  }

  async probe(node: Node): Promise<void> {
    const steps = [true, false].map((isWrite) => this.#script.find((step) => this.session.isWrite(step) === isWrite));
    // Some clients refuse to add an element twice, so each probe gets a new key.
    // Creating a queue or a partition is slow, so those are reused.
    const key =
      this.session.workload.fixedKeys === undefined ? newKey(this.session.file, 'probe') : `probe-${node.name}`;
    await this.#withClient(node, async (client) => {
      for (const step of steps.filter((each) => each !== undefined)) {
        await this.#prepareFor(client, node, key, step);
        await this.#perform(client, node, key, step);
      }
    });
  }

  async #withClient<T>(node: Node, work: (client: Client) => Promise<T>): Promise<T> {
    const client = new FileClient(this.session, node);
    try {
      await whileRunning(this.#within(CALL_MS), (signal) => client.open(signal)).catch(
        this.#failure(`cannot connect to ${labelOf(node)}`, HINTS['open-failed']),
      );
      return await work(client);
    } finally {
      await client[Symbol.asyncDispose]();
    }
  }

  async #expect(client: Client, node: Node, key: string, step: TrialStep): Promise<void> {
    const { f, expected, when = 'in the trial', hint } = step;
    if (this.#settleMs > 0 && this.session.isWrite(step))
      await this.session.run.clock.sleep(this.#settleMs, this.signal);
    const value = await this.#poll(client, node, key, step);
    if (isRight(this.session, step, value)) return;
    this.#wrongAt = this.#script.includes(step) ? node : undefined;
    const shown = showResult(value, this.session.file.adapter !== undefined);
    const message = `${f} at ${labelOf(node)} returned ${shown} instead of ${show(expected?.[0])} ${when}`;
    throw setback(message, this.session.file.isTrusted ? hint : orTrustClient(this.session.file, hint), WRONG_ANSWER);
  }

  /** Repeats a read until it is right or time is up. Whether it may lag behind is for the checkers to decide. */
  async #poll(client: Client, node: Node, key: string, step: TrialStep): Promise<unknown> {
    await this.#prepareFor(client, node, key, step);
    let value: unknown;
    await this.#until(async () => {
      value = await this.#perform(client, node, key, step);
      const mayCatchUp = !this.session.isWrite(step) || (step.value === null && isEmpty(value));
      return isRight(this.session, step, value) || !mayCatchUp;
    }, this.#lagMs);
    return value;
  }

  async #until(isDone: () => Promise<boolean>, limitMs = this.#limitMs): Promise<boolean> {
    const patience = this.#within(limitMs);
    for (let pauseMs = POLL_MS; ; pauseMs = Math.min(2 * pauseMs, RETRY_MS)) {
      // The last attempt must begin after the time is up, in case the machine has stalled.
      const isLast = patience.aborted;
      if (await isDone()) return true;
      if (isLast) return false;
      await this.session.run.clock.sleep(pauseMs, this.signal);
    }
  }

  /** A read that follows another operation needs that one first, with the same argument, if the client has it. */
  async #prepareFor(client: Client, node: Node, key: string, step: TrialStep): Promise<void> {
    const f = preparationOf(this.session, step);
    if (f !== undefined) await this.#perform(client, node, key, { f, value: step.value });
  }

  async #perform(client: Client, home: Node, key: string, { f, value }: TrialStep): Promise<unknown> {
    const call = { f, key, value };
    const mayRefuse = this.session.formOf(f).refusal !== undefined;
    await this.create(key);
    const limitMs = Math.max(CALL_MS, unstretched(this.session.run.callTimeoutMs ?? 0));
    const outcome = await whileRunning(this.#within(limitMs), (signal) => client.invoke(call, signal));
    const node = this.session.nodes.find(({ name }) => name === outcome.node) ?? home;
    if (outcome.type === 'ok') {
      this.#hasSucceeded = true;
      if (this.session.isWrite(call)) {
        this.#writer ??= node;
        this.#serving.add(home);
      }
      return mayRefuse || outcome.value;
    }
    const { code, message = code } = outcome.error;
    if (code === ABORTED_ON_PURPOSE) return outcome.partial;
    if (outcome.type === 'fail' && mayRefuse && !(code in HINTS)) return false;
    throw this.#setbackAt(
      [home],
      `${f} failed at ${labelOf(node)}: ${message}`,
      HINTS[code] ?? adviceOn(this.session, call, node, outcome.error, this.#writer),
    );
  }

  #failure(what: string, hint?: string): (error: unknown) => never {
    return (error) => {
      const { session } = this;
      throw isUsageError(error) ? error : this.#setbackAt(session.nodes, `${what}: ${describeError(error)}`, hint);
    };
  }

  /** The setback for a request that has failed, and that needs these nodes. */
  #setbackAt(nodes: readonly Node[], message: string, hint = ''): FaultlineError {
    const areServing = nodes.every((node) => this.#serving.has(node));
    return areServing ? setback(message, hint) : new NotServing('not-ready', message, { hint });
  }

  #within(ms: number): AbortSignal {
    return this.session.run.clock.within(ms, this.signal);
  }
}

/** The number of writes in a transaction. */
function writesIn(call: TrialStep): number {
  const writes = stepsOf(call)?.filter((step) => !isReadStep(step));
  return (writes ?? rangeStepsOf(call)?.filter((step) => !isQueryStep(step)) ?? []).length;
}

/** `nothing` is the answer that a result of nothing stands for. */
function showResult(value: unknown, nothing: boolean): string {
  if (value === null) return 'nothing';
  return value === nothing ? `${nothing} or nothing` : show(value);
}
