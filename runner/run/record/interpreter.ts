import { setMaxListeners } from 'node:events';
import { FaultlineError } from '../../../src/errors.js';
import { Schedule } from '../../../src/generator/schedule.js';
import type { Source } from '../../../src/generator/source.js';
import type { AssignedDraft } from '../../../src/generator/ask.js';
import type { ThreadId } from '../../../src/generator/types.js';
import { changesData } from '../../../src/history/changes.js';
import type { Op, ProcessId } from '../../../src/history/op.js';
import type { Clock } from '../../../src/time/clock.js';
import type { CallInterceptor } from '../../../src/plugin/call-interceptor.js';
import type { Call, Client, Outcome } from '../../../src/plugin/client.js';
import type { WorkloadOperation } from '../../../src/plugin/operation.js';
import { Alarm } from './deadlines.js';
import type { Unrecorded } from './recorder.js';
import { ClientWorker } from './worker-client.js';
import { closeWithin, type Completion, type WorkerHost } from './worker.js';

export interface InterpreterOptions {
  readonly generator: Source;
  /** Number of client threads. */
  readonly threads: number;
  /** The initial process of each thread, as returned by the previous call to `interpret`. */
  readonly processes?: readonly number[];
  /** Opens a client for a process. If it rejects, the waiting operation fails with the code `open-failed`. */
  readonly openClient: (
    client: { readonly thread: number; readonly process: number },
    signal: AbortSignal,
  ) => Promise<Client>;
  /** Returns what makes the calls at present, if a fault has come between the workers and their clients. */
  readonly interceptor?: () => CallInterceptor | undefined;
  /** The client's name in error messages. */
  readonly clientName?: string;
  /** Returns the node that a client thread is pinned to, which is recorded with its events. */
  readonly nodeOf?: (thread: number) => string | undefined;
  /** Returns whether the clients may talk to other nodes instead. */
  readonly routes?: () => boolean;
  /** What the workload declares. Events record it, because their readers may not have the workload. */
  readonly operations?: Readonly<Record<string, Pick<WorkloadOperation, 'readOnly' | 'packing'>>> | undefined;
  readonly clock: Clock;
  readonly seed: number | string;
  /** Records an event synchronously. An exception ends the run. */
  readonly record: (event: Unrecorded) => Op;
  /** Called before every invocation for backpressure. If it returns a promise, invocations wait for it. */
  readonly ready?: () => Promise<void> | undefined;
  readonly callTimeoutMs: number;
  /** Returns what a call that begins now gets in addition. */
  readonly extraCallMs?: () => number;
  /** How long a client may take to close. Defaults to 2 s. */
  readonly closeTimeoutMs?: number;
  /** Ends the run: open operations are recorded as `info` with code `interrupted`. */
  readonly signal?: AbortSignal;
}

/** The interpreter yields to timers and sockets after working for this long. */
const TURN_NS = 4e6;
const INTERRUPTED_CLOSE_MS = 250;
export const INTERRUPTED = { code: 'interrupted', message: 'the run ended while this operation was in progress' };

/**
 * Performs a generator's operations. Each client thread is a worker that runs one operation at a time. An invocation is
 * recorded just before the call and a completion directly in its callback, so intervals are as tight as possible and
 * events are in real-time order.
 *
 * Every call has a deadline. A client that ignores its signal is abandoned half a second later. An `info` outcome
 * retires the process, because the operation may still take effect at any time.
 *
 * Resolves with each client thread's final process when the generator and all operations are done, or soon after the
 * signal is aborted. If the generator or `record` throws (FaultlineError `generator-invalid`, `generator-stuck`,
 * `journal-write` and others), open operations are recorded as `info` and the promise rejects with that error.
 */
export async function interpret(options: InterpreterOptions): Promise<readonly number[]> {
  return new Interpreter(options).run();
}

class Interpreter implements WorkerHost {
  readonly clock: Clock;
  readonly #options: InterpreterOptions;
  readonly #schedule: Schedule;
  readonly #workers = new Map<ThreadId, ClientWorker>();
  readonly #nodes: readonly (string | undefined)[];
  readonly #alarm: Alarm;
  readonly #closing = new Set<Promise<void>>();
  readonly #end = new AbortController();
  /** The number of operations assigned to workers and not yet completed. */
  #open = 0;
  #turnNs: number;
  #pumping = false;
  #paused = false;
  #failure: { readonly error: unknown } | undefined;

  constructor(options: InterpreterOptions) {
    const { clock, threads, nodeOf } = options;
    this.#options = options;
    this.clock = clock;
    this.#schedule = new Schedule(options);
    this.#nodes = Array.from({ length: threads }, (_, thread) => nodeOf?.(thread));
    for (let thread = 0; thread < threads; thread++) this.#workers.set(thread, this.#clientWorker(thread));
    this.#alarm = new Alarm(clock, () => this.#resume());
    this.#turnNs = clock.now();
    // Every paused worker listens to this signal. A high listener count is therefore not a leak.
    setMaxListeners(0, this.#end.signal);
  }

  get ended(): AbortSignal {
    return this.#end.signal;
  }

  async run(): Promise<readonly number[]> {
    const { signal } = this.#options;
    const interrupt = (): void => this.#stop();
    signal?.addEventListener('abort', interrupt, { once: true });
    if (signal?.aborted === true) this.#stop();
    const watch = this.#watchDeadlines();
    this.#pump();
    await watch;
    signal?.removeEventListener('abort', interrupt);
    await this.#closeAll();
    if (this.#failure !== undefined) throw this.#failure.error;
    return this.#schedule.processes;
  }

  invoked(op: AssignedDraft, process: ProcessId): void {
    this.#record(op, process, { type: 'invoke', value: op.value });
  }

  completed(op: AssignedDraft, process: ProcessId, completion: Completion): void {
    this.#open--;
    this.#record(op, process, completion);
  }

  released(op: AssignedDraft, retired: boolean): void {
    this.#schedule.release(op.thread, retired);
    this.#awaitOtherAnswers();
    this.#pump();
  }

  discard(client: AsyncDisposable): void {
    const closing = closeWithin(this.#closeMs, client, this.clock).finally(() => this.#closing.delete(closing));
    this.#closing.add(closing);
  }

  get #closeMs(): number {
    return this.#options.signal?.aborted === true ? INTERRUPTED_CLOSE_MS : (this.#options.closeTimeoutMs ?? 2000);
  }

  #clientWorker(thread: number): ClientWorker {
    const { openClient, callTimeoutMs, clientName = 'the client' } = this.#options;
    const open = async (process: number, signal: AbortSignal) => await openClient({ thread, process }, signal);
    const send = (client: Client, call: Call, signal: AbortSignal): Promise<Outcome> =>
      this.#options.interceptor?.()?.(client, call, signal, thread) ?? client.invoke(call, signal);
    const invoke: typeof send = (client, call, signal) => {
      const packing = this.#options.operations?.[call.f]?.packing;
      if (packing === undefined) return send(client, call, signal);
      return send(client, { ...call, value: packing.unpack(call) }, signal).then((outcome) =>
        outcome.type === 'ok' ? { ...outcome, value: packing.pack(call, outcome.value) } : outcome,
      );
    };
    const { extraCallMs } = this.#options;
    return new ClientWorker({ name: clientName, open, invoke, callTimeoutMs, extraCallMs }, this);
  }

  /** Starts operations while the generator has any that are due. All operations start here. */
  #pump(): void {
    if (this.#pumping || this.#paused || this.ended.aborted) return;
    this.#pumping = true;
    try {
      while (this.#begin());
    } catch (error) {
      this.fail(error);
    } finally {
      this.#pumping = false;
    }
  }

  /**
   * Lets the answers that have already arrived be recorded before the next operations start. Those then start in a row,
   * which takes half as many polls of the generator, and wakes a server less often.
   */
  #awaitOtherAnswers(): void {
    if (this.#open === 0 || this.#paused || this.ended.aborted) return;
    const turn = this.clock.turn();
    if (turn !== undefined) this.#pauseFor(turn);
  }

  /** Goes on after a wait, during which the timers and sockets have had their turn. */
  #resume(): void {
    this.#turnNs = this.clock.now();
    this.#pump();
  }

  /** Starts one operation. Returns false if none is due. */
  #begin(): boolean {
    if (this.ended.aborted) return false;
    const now = this.clock.now();
    if (now - this.#turnNs > TURN_NS) {
      const turn = this.clock.turn();
      if (turn !== undefined) return this.#pauseFor(turn);
    }
    const ready = this.#options.ready?.();
    if (ready !== undefined) return this.#pauseFor(ready);
    const decision = this.#schedule.decide(now);
    switch (decision.kind) {
      case 'invoke': {
        this.#open++;
        this.#workers.get(decision.op.thread)?.start(decision.op, decision.process);
        return true;
      }
      case 'wait':
        if (decision.until !== undefined) this.#alarm.set(decision.until);
        return false;
      case 'done':
        this.#interruptLongReaders();
        if (this.#open === 0) this.#stop();
        return false;
    }
  }

  /** They would delay whatever follows the generator by seconds. */
  #interruptLongReaders(): void {
    for (const worker of this.#workers.values())
      if (worker.hasLongReader) worker.stop(new FaultlineError(INTERRUPTED.code, 'the load has ended'));
  }

  #pauseFor(promise: Promise<void>): false {
    this.#paused = true;
    promise.then(
      () => {
        this.#paused = false;
        this.#resume();
      },
      (error: unknown) => this.fail(error),
    );
    return false;
  }

  #record(op: AssignedDraft, process: ProcessId, content: Omit<Completion, 'type'> & Pick<Op, 'type'>): void {
    const { type, value, error, node: answeredBy, requests } = content;
    const event: { -readonly [K in keyof Unrecorded]: Unrecorded[K] } = { process, type, f: op.f, value };
    if (op.key !== undefined) event.key = op.key;
    try {
      const home = typeof op.thread === 'number' ? this.#nodes[op.thread] : undefined;
      const isRouted = home !== undefined && this.#options.routes?.() === true;
      const node = answeredBy ?? (isRouted && type !== 'invoke' ? undefined : home);
      if (node !== undefined) event.node = node;
      if (isRouted) event.routed = true;
      const declared = this.#options.operations;
      if (declared?.[op.f]?.readOnly !== undefined && changesData(op, declared) !== changesData(event))
        event.readOnly = changesData(event);
      if (op.pauseMs !== undefined) event.pauseMs = op.pauseMs;
      if (error !== undefined) event.error = error;
      if (requests !== undefined) event.requests = requests;
      const recorded = this.#options.record(event);
      if (!this.ended.aborted) this.#schedule.tell(recorded);
    } catch (thrown) {
      this.fail(thrown);
    }
  }

  fail(error: unknown): void {
    this.#failure ??= { error };
    this.#stop();
  }

  /** Stops the interpreter and all workers. Idempotent. */
  #stop(): void {
    if (this.ended.aborted) return;
    const reason = new FaultlineError(INTERRUPTED.code, INTERRUPTED.message);
    this.#end.abort(reason);
    this.#alarm.clear();
    for (const worker of this.#workers.values()) worker.stop(reason);
  }

  /** Polls all deadlines. Each is noticed within a twentieth of the timeout, clamped to 1 to 25 ms. */
  async #watchDeadlines(): Promise<void> {
    const { callTimeoutMs } = this.#options;
    const leastMs = Math.min(25, Math.max(1, callTimeoutMs / 20));
    while (!this.ended.aborted) {
      await this.clock
        .sleep(Math.max(leastMs, Math.min(callTimeoutMs, this.#nextDeadlineMs())), this.ended)
        .catch(() => undefined);
      const now = this.clock.now();
      for (const worker of this.#workers.values()) if (!this.ended.aborted) worker.tick(now);
    }
  }

  /** Returns the milliseconds until the earliest deadline. Future calls cannot expire before the timeout. */
  #nextDeadlineMs(): number {
    let dueNs = Infinity;
    for (const worker of this.#workers.values()) dueNs = Math.min(dueNs, worker.dueNs);
    return (dueNs - this.clock.now()) / 1e6;
  }

  async #closeAll(): Promise<void> {
    for (const worker of this.#workers.values()) this.discard({ [Symbol.asyncDispose]: () => worker.close() });
    await Promise.all(this.#closing);
  }
}
