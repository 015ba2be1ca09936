import { EXIT, FaultlineError } from '../../../src/errors.js';
import type { AssignedDraft } from '../../../src/generator/ask.js';
import { withBigints } from '../../../src/history/data.js';
import type { ProcessId } from '../../../src/history/op.js';
import type { Call, Client, Outcome } from '../../../src/plugin/client.js';
import { type Completion, type WorkerHost, checkedOutcome, thrownError } from './worker.js';
import { Deadline, SignalSource, started } from './deadlines.js';

export interface ClientWorkerOptions {
  /** The client's name in error messages. */
  readonly name: string;
  readonly open: (process: number, signal: AbortSignal) => Promise<Client>;
  readonly invoke: (client: Client, call: Call, signal: AbortSignal) => Promise<Outcome>;
  readonly callTimeoutMs: number;
  /** Returns what a call that begins now gets in addition. */
  readonly extraCallMs?: (() => number) | undefined;
}

/** The initial pause after a client fails to open, in milliseconds. It doubles with each consecutive failure. */
const OPEN_PAUSE_MS = 50;
const MAX_OPEN_PAUSE_MS = 1000;
/** A few immediate failures in a row are normal, as with compare-and-set. Further ones back off exponentially. */
const FREE_FAILURES = 3;
const FAIL_PAUSE_MS = 1;
const MAX_FAIL_PAUSE_MS = 50;
/** A failure that takes longer than this does not count as immediate. */
const AT_ONCE_NS = 5e6;

/** The worker's current task. Comparing task identity detects results that arrive too late. */
interface Task {
  readonly op: AssignedDraft;
  readonly process: ProcessId;
  readonly deadline: Deadline;
  readonly startedNs: number;
  readonly timeoutMs: number;
}

/** Performs the operations of one thread. Its client is opened on demand and closed after an `info` outcome. */
export class ClientWorker {
  readonly #options: ClientWorkerOptions;
  readonly #host: WorkerHost;
  readonly #signals = new SignalSource();
  #client: Client | undefined;
  #opening: Task | undefined;
  #call: Task | undefined;
  #failedOpens = 0;
  #failures = 0;
  #stopped = false;

  constructor(options: ClientWorkerOptions, host: WorkerHost) {
    this.#options = options;
    this.#host = host;
  }

  /** Starts an operation. The worker reports its invocation and completion to the host, then releases the thread. */
  start(op: AssignedDraft, process: ProcessId): void {
    if (op.connection === 'new') this.#drop();
    if (this.#client === undefined) this.#open(op, process);
    else this.#invoke(this.#client, op, process);
  }

  /** The earliest deadline in nanoseconds on the host's clock, or Infinity if there is none. */
  get dueNs(): number {
    return Math.min(this.#call?.deadline.dueNs ?? Infinity, this.#opening?.deadline.dueNs ?? Infinity);
  }

  get hasLongReader(): boolean {
    return this.#call?.op.pauseMs !== undefined;
  }

  /** Enforces the deadlines. `nowNs` is on the host's clock. */
  tick(nowNs: number): void {
    const { callTimeoutMs } = this.#options;
    if (this.#call?.deadline.abandoned(nowNs) === true) {
      const message = timeoutMessage(this.#call.timeoutMs);
      this.#settle(this.#call, { type: 'info', error: { code: 'timeout', message } });
    }
    if (this.#opening?.deadline.abandoned(nowNs) === true)
      void this.#openFailed(this.#opening, `no client within ${callTimeoutMs} ms`);
  }

  /** Immediately records any open operation as `info` with the reason's code. The worker is not used again. */
  stop(reason: FaultlineError): void {
    this.#stopped = true;
    this.#opening?.deadline.abort(reason);
    this.#opening = undefined;
    const call = this.#call;
    if (call === undefined) return;
    this.#call = undefined;
    call.deadline.abort(reason);
    this.#host.completed(call.op, call.process, {
      type: 'info',
      value: call.op.value,
      error: { code: reason.code, message: reason.message },
    });
    this.#host.released(call.op, true);
  }

  /** Releases the worker's resources. Never rejects. */
  async close(): Promise<void> {
    const client = this.#client;
    this.#client = undefined;
    if (client !== undefined) await client[Symbol.asyncDispose]();
  }

  #open(op: AssignedDraft, process: ProcessId): void {
    const opening = this.#task(op, process, this.#options.callTimeoutMs);
    this.#opening = opening;
    started(() => this.#options.open(Number(process), opening.deadline.signal)).then(
      (client) => {
        if (this.#opening !== opening) return this.#host.discard(client);
        this.#opening = undefined;
        this.#failedOpens = 0;
        this.#client = client;
        this.#invoke(client, op, process);
      },
      (error: unknown) => {
        if (this.#opening === opening && isMistake(error)) this.#host.fail(error);
        else void this.#openFailed(opening, thrownError(error, opening.deadline.signal).message ?? 'unknown');
      },
    );
  }

  /** Fails the operation, which never reached the system. The pause keeps a dead node from flooding the history. */
  async #openFailed(opening: Task, message: string): Promise<void> {
    if (this.#opening !== opening) return;
    this.#opening = undefined;
    await this.#pause(Math.min(OPEN_PAUSE_MS * 2 ** this.#failedOpens++, MAX_OPEN_PAUSE_MS));
    if (this.#stopped) return;
    const { op, process } = opening;
    this.#host.invoked(op, process);
    this.#host.completed(op, process, { type: 'fail', value: op.value, error: { code: 'open-failed', message } });
    this.#host.released(op, false);
  }

  #timeoutMsOf({ pauseMs = 0 }: AssignedDraft): number {
    const { callTimeoutMs, extraCallMs } = this.#options;
    return callTimeoutMs + pauseMs + (extraCallMs?.() ?? 0);
  }

  #invoke(client: Client, op: AssignedDraft, process: ProcessId): void {
    const call = this.#task(op, process, this.#timeoutMsOf(op));
    const { signal } = call.deadline;
    this.#host.invoked(op, process);
    // The host stops all workers if recording fails.
    if (this.#stopped) return;
    this.#call = call;
    started(() => this.#options.invoke(client, callOf(op), signal)).then(
      (outcome) => this.#settle(call, checkedOutcome(outcome, this.#options.name)),
      (error: unknown) => {
        const current = this.#call === call;
        this.#settle(call, { type: 'info', error: thrownError(error, signal) });
        if (current && isMistake(error)) this.#host.fail(error);
      },
    );
  }

  #settle(call: Task, outcome: Outcome): void {
    if (this.#call !== call) return;
    this.#call = undefined;
    const { op, process } = call;
    this.#host.completed(op, process, completionOf(op, outcome));
    if (outcome.type === 'fail') return this.#releaseAfterFailure(call);
    this.#failures = 0;
    if (outcome.type === 'info') this.#drop();
    this.#host.released(op, outcome.type === 'info');
  }

  #releaseAfterFailure({ op, startedNs }: Task): void {
    const quick = this.#host.clock.now() - startedNs < AT_ONCE_NS;
    this.#failures = quick ? this.#failures + 1 : 0;
    if (this.#failures <= FREE_FAILURES) return this.#host.released(op, false);
    const pauseMs = Math.min(FAIL_PAUSE_MS * 2 ** (this.#failures - FREE_FAILURES - 1), MAX_FAIL_PAUSE_MS);
    void this.#pause(pauseMs).then(() => {
      if (!this.#stopped) this.#host.released(op, false);
    });
  }

  #drop(): void {
    const client = this.#client;
    this.#client = undefined;
    if (client !== undefined) this.#host.discard(client);
  }

  async #pause(ms: number): Promise<void> {
    await this.#host.clock.sleep(ms, this.#host.ended).catch(() => undefined);
  }

  #task(op: AssignedDraft, process: ProcessId, timeoutMs: number): Task {
    const startedNs = this.#host.clock.now();
    const reason = (): FaultlineError => new FaultlineError('timeout', timeoutMessage(timeoutMs));
    return {
      op,
      process,
      startedNs,
      timeoutMs,
      deadline: new Deadline(this.#signals.next(), startedNs + timeoutMs * 1e6, reason),
    };
  }
}

/** A call that did not succeed repeats its argument, unless it has partial results. */
function completionOf(op: AssignedDraft, outcome: Outcome): Completion {
  if (outcome.type === 'ok') return outcome;
  const { partial, ...rest } = outcome;
  return { value: partial ?? op.value, ...rest };
}

function callOf({ f, key, value, pauseMs }: AssignedDraft): Call {
  const call = key === undefined ? { f, value: withBigints(value) } : { f, key, value: withBigints(value) };
  return pauseMs === undefined ? call : { ...call, pauseMs };
}

/** Whether an error is a mistake in the adapter, which would recur on every call. */
function isMistake(error: unknown): boolean {
  return error instanceof FaultlineError && error.exitCode === EXIT.usage;
}

function timeoutMessage(ms: number): string {
  return `no answer within ${ms} ms`;
}
