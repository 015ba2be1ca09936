import type { Cluster } from '../../src/control/cluster.js';
import { getsClients } from '../../src/control/tiers.js';
import { FaultlineError } from '../../src/errors.js';
import { clients, timeLimit, type Generator } from '../../src/generator/index.js';
import { canonical } from '../../src/history/canonical.js';
import { changesData } from '../../src/history/changes.js';
import { History } from '../../src/history/history.js';
import { isClientOp, type Op } from '../../src/history/op.js';
import { partWords, servedInPart } from '../../src/history/served-in-part.js';
import type { Checker } from '../../src/plugin/checker.js';
import type { Client } from '../../src/plugin/client.js';
import { recoveryLimitMs } from '../../src/plugin/limits.js';
import type { Run } from '../../src/plugin/system.js';
import type { Workload } from '../../src/plugin/workload.js';
import { stretched } from '../../src/time/timeout-factor.js';
import { judge } from '../../runner/registry/built-ins.js';
import { promisesOf } from '../../runner/registry/models.js';
import { promisedCheckers } from '../../runner/registry/promised.js';
import { keysWrittenSince } from '../../runner/run/record/awaited-reads.js';
import { catchUp } from '../../runner/run/record/catch-up.js';
import { EventLog } from '../../runner/run/record/event-log.js';
import { interpret } from '../../runner/run/record/interpreter.js';
import { Recorder } from '../../runner/run/record/recorder.js';
import { clientSettings } from '../../runner/run/record/recording.js';
import { endOf } from '../../runner/run/record/run-nodes.js';
import { closeWithin } from '../../runner/run/record/worker.js';
import type { Remedies } from '../../runner/run/target-traits.js';
import { defined } from '../../runner/shared/defined.js';
import { turns, type Bookmark, type TurnOptions } from './turns.js';
import { unserved } from './unserved.js';

/** The same as the default of --call-timeout. */
const CALL_TIMEOUT_MS = 2000;
/** The number of additional operations used to find out which weaker promise holds. */
const EXTRA_OPERATIONS = 200;
const LIMITS = { timeLimitMs: 20_000, memoryLimitBytes: 2 ** 30 };

/** Performs small batches of operations on real nodes, and records and checks them as a run does. */
export class DoctorTrial {
  readonly run: Run;
  readonly remedies: Remedies;
  readonly #workload: Workload;
  readonly #signal: AbortSignal;
  readonly #log = new EventLog();
  /** Counts the calls to `settle`, so that each writes unique values. */
  #rounds = 0;
  readonly #recorder: Recorder;
  readonly #bookmark: Bookmark;
  /** Processes with an operation in progress. */
  readonly #busy = new Set<number>();
  /** Reusable clients by thread. Keeping them ensures that connections are open when nodes are paused or killed. */
  readonly #idle = new Map<number, { readonly process: number; readonly client: Client }>();
  #processes: readonly number[] | undefined;
  /** Names of operations that kept running after their deadline and grace period. */
  readonly unheeded = new Set<string>();
  /** The number of operations that were still running at their deadline. */
  overdue = 0;
  /** Whether results were wrong before any fault, in which case lost or duplicated writes cannot be detected. */
  wrong = false;
  /** The weaker promise found by `concede`, which replaces the declared one in later checks. */
  #conceded: string | undefined;

  constructor(run: Run, workload: Workload, remedies: Remedies, signal: AbortSignal) {
    this.run = run;
    this.remedies = remedies;
    this.#workload = workload;
    this.#signal = signal;
    this.#recorder = new Recorder(run.clock, (op) => this.#record(op));
    this.#bookmark = { current: workload.generator(run) };
  }

  get nodes(): Cluster['nodes'] {
    return this.run.cluster.nodes;
  }

  /** Performs the workload's next operations and returns their completions. */
  async perform(options: TurnOptions): Promise<readonly Op[]> {
    return this.#interpret(turns(this.#bookmark, options));
  }

  /**
   * Has every client make a change and every node read every key, retrying until they succeed. Returns a description of
   * the operations that never did, if any. Rejects if the cause is a node that exited unexpectedly.
   */
  async settle(): Promise<string | undefined> {
    const firstEvent = this.#log.size;
    const keys = this.#log.keys.filter((key) => key !== undefined);
    const final = this.#workload.final(this.run, keys, this.#rounds++);
    await this.#interpret(timeLimit(this.#recoveryMs, final));
    const operations = History.from(this.#log.all()).clientOperations();
    const refusal = unserved(operations.filter(({ invoke }) => invoke.index >= firstEvent));
    if (refusal === undefined) await this.#catchUp(firstEvent);
    else await this.#throwIfNodeExited();
    return refusal;
  }

  get #recoveryMs(): number {
    return stretched(recoveryLimitMs(this.run.system));
  }

  /** Lets lagging nodes catch up, if a checker waits for that. The final phase began when the log had this size. */
  async #catchUp(firstEvent: number): Promise<void> {
    const awaiting = this.#checkers().filter((checker) => 'awaits' in checker);
    if (awaiting.length === 0) return;
    const boundMs = (): number => this.#recoveryMs;
    const past = { log: this.#log, probed: keysWrittenSince(this.#log, firstEvent) };
    await this.#interpret(catchUp(this.run, awaiting, past, { boundMs }), { final: true });
  }

  async #throwIfNodeExited(): Promise<void> {
    for (const node of this.nodes) {
      if ((await node.state()) !== 'stopped') continue;
      const end = endOf(node, this.run, 'unexpectedly');
      if (end !== undefined) throw end;
    }
  }

  /** Checks the history so far against the workload and the system's promise. Returns the first problem, if any. */
  async complaint(level = this.#conceded): Promise<string | undefined> {
    const { valid, summary, outcomes } = await judge(this.#checkers(level), History.from(this.#log.all()), {
      ...LIMITS,
      nodes: this.nodes.map(({ name }) => name),
      withoutData: this.nodes.filter((node) => !getsClients(node)).map(({ name }) => name),
      nemeses: [],
      livenessBoundMs: this.#recoveryMs,
      concurrency: this.run.concurrency,
    });
    if (valid === true) return undefined;
    const [anomaly] = outcomes.flatMap((outcome) =>
      outcome.status === 'judged' && outcome.result.valid === false ? outcome.result.anomalies : [],
    );
    return anomaly?.message ?? summary;
  }

  /** Describes an operation that has succeeded on only some of the healthy nodes, if there is one. */
  get partlyServed(): string | undefined {
    const [part] = servedInPart(History.from(this.#log.all()).clientOperations());
    return part === undefined ? undefined : partWords(part);
  }

  /** Whether the workload reads and writes registers. */
  get isRegister(): boolean {
    return 'sequential' in promisesOf(this.#workload);
  }

  /**
   * Finds the strongest weaker promise that the history keeps, and uses it for later checks. Returns undefined if none
   * holds or the workload does not support them. It first runs more operations back to back, because a promise that
   * held only by chance would fail in the first real run.
   */
  async concede(): Promise<string | undefined> {
    if (!this.isRegister) return undefined;
    await this.perform({ count: EXTRA_OPERATIONS, together: true });
    for (const promise of Object.keys(promisesOf(this.#workload))) {
      if ((await this.complaint(promise)) !== undefined) continue;
      this.#conceded = promise;
      this.wrong = false;
      return promise;
    }
    return undefined;
  }

  /**
   * Whether a read on one node has returned a value written through another. Works only for registers, whose reads
   * return written values unchanged.
   */
  get shares(): boolean {
    const writes = this.#log.all().filter((op) => op.type === 'invoke' && changesData(op));
    const writers = new Map(writes.map((op) => [canonical(op.value), op.node]));
    const reads = this.#log.all().filter((op) => op.type === 'ok' && !changesData(op));
    return reads.some((read) => {
      const writer = writers.get(canonical(read.value));
      return writer !== undefined && writer !== read.node;
    });
  }

  #checkers(level = this.#conceded): readonly Checker[] {
    const { system, systemOptions, workload, cluster } = this.run;
    return promisedCheckers(this.#workload, level ?? system.promise?.(systemOptions, workload, cluster.nodes.length));
  }

  async #interpret(generator: Generator, marks?: Pick<Op, 'final'>): Promise<readonly Op[]> {
    const first = this.#log.size;
    const settings = clientSettings(this.run, stretched(CALL_TIMEOUT_MS));
    this.#processes = await interpret({
      ...settings,
      ...defined({ processes: this.#processes }),
      generator: clients(generator),
      openClient: async ({ thread, process }, signal) => {
        const client =
          (await this.#takeIdle(thread, process)) ?? (await settings.openClient({ thread, process }, signal));
        return this.#watched(thread, process, client);
      },
      record: (event) => this.#recorder.record({ ...event, ...marks }),
      signal: this.#signal,
    });
    this.#signal.throwIfAborted();
    const completions = [...this.#log.since(first)].filter(({ type }) => type !== 'invoke');
    const bad = completions.find(({ error }) => error?.code === 'bad-outcome');
    if (bad === undefined) return completions;
    const hint = 'Fix this in the adapter. A run has to record such an outcome as unknown.';
    throw new FaultlineError('bad-client', `${bad.f}: ${bad.error?.message ?? ''}`, { hint });
  }

  /** Closes the remaining clients. */
  async close(): Promise<void> {
    const idle = [...this.#idle.values()];
    this.#idle.clear();
    await Promise.all(idle.map(({ client }) => closeWithin(CALL_TIMEOUT_MS, client, this.run.clock)));
  }

  /** A new process does not inherit the client of its thread. */
  async #takeIdle(thread: number, process: number): Promise<Client | undefined> {
    const idle = this.#idle.get(thread);
    this.#idle.delete(thread);
    if (idle === undefined || idle.process === process) return idle?.client;
    await closeWithin(CALL_TIMEOUT_MS, idle.client, this.run.clock);
    return undefined;
  }

  /** Wraps a client to notice overdue operations, and to keep it open for the next batch unless it is in doubt. */
  #watched(thread: number, process: number, client: Client): Client {
    let isReusable = true;
    return {
      invoke: async (call, signal) => {
        this.#busy.add(process);
        isReusable = false;
        try {
          const outcome = await client.invoke(call, signal);
          isReusable = outcome.type !== 'info';
          return outcome;
        } finally {
          this.#busy.delete(process);
          if (signal.aborted) this.overdue++;
        }
      },
      [Symbol.asyncDispose]: async () => {
        if (isReusable) this.#idle.set(thread, { process, client });
        else await client[Symbol.asyncDispose]();
      },
    };
  }

  #record(op: Op): void {
    this.#log.add(op);
    const isCompletion = isClientOp(op) && op.type !== 'invoke';
    if (isCompletion && this.#busy.has(Number(op.process))) this.unheeded.add(op.f);
  }
}
