import { FaultlineError } from '../../../src/errors.js';
import type { AssignedDraft } from '../../../src/generator/ask.js';
import type { ProcessId } from '../../../src/history/op.js';
import { type Completion, type Worker, type WorkerHost, thrownError } from './worker.js';
import { Deadline, started } from './deadlines.js';

/** Performs a nemesis operation. The result becomes the completion's value. */
export type NemesisInvoke = (
  call: { readonly f: string; readonly value: unknown },
  signal: AbortSignal,
) => Promise<unknown>;

interface Task {
  readonly op: AssignedDraft;
  readonly process: ProcessId;
  readonly deadline: Deadline;
}

/** Performs the operations of one nemesis. They complete as `info`: a fault is neither right nor wrong. */
export class NemesisWorker implements Worker {
  readonly #invoke: NemesisInvoke;
  readonly #timeoutMs: number;
  readonly #host: WorkerHost;
  #task: Task | undefined;
  #stopped = false;

  constructor(invoke: NemesisInvoke, timeoutMs: number, host: WorkerHost) {
    this.#invoke = invoke;
    this.#timeoutMs = timeoutMs;
    this.#host = host;
  }

  start(op: AssignedDraft, process: ProcessId): void {
    const timeout = (): FaultlineError => new FaultlineError('timeout', `did not finish within ${this.#timeoutMs} ms`);
    const task: Task = {
      op,
      process,
      deadline: new Deadline(new AbortController(), this.#host.clock.now() + this.#timeoutMs * 1e6, timeout),
    };
    const { signal } = task.deadline;
    this.#host.invoked(op, process);
    // The host stops all workers if recording fails.
    if (this.#stopped) return;
    this.#task = task;
    started(() => this.#invoke({ f: op.f, value: op.value }, signal)).then(
      (value) => this.#settle(task, { value: value ?? null }),
      (error: unknown) => this.#settle(task, { error: thrownError(error, signal) }),
    );
  }

  get dueNs(): number {
    return this.#task?.deadline.dueNs ?? Infinity;
  }

  tick(nowNs: number): void {
    const task = this.#task;
    if (task?.deadline.abandoned(nowNs) !== true) return;
    const message = `did not finish within ${this.#timeoutMs} ms and ignored the abort signal`;
    this.#settle(task, { error: { code: 'timeout', message } });
  }

  stop(reason: FaultlineError): void {
    this.#stopped = true;
    const task = this.#task;
    if (task === undefined) return;
    this.#task = undefined;
    task.deadline.abort(reason);
    this.#complete(task, { error: { code: reason.code, message: reason.message } });
  }

  async close(): Promise<void> {
    // A nemesis belongs to the run, which heals it.
  }

  #settle(task: Task, result: Partial<Completion>): void {
    if (this.#task !== task) return;
    this.#task = undefined;
    this.#complete(task, result);
    this.#host.released(task.op, false);
  }

  #complete({ op, process }: Task, result: Partial<Completion>): void {
    this.#host.completed(op, process, { type: 'info', value: op.value, ...result });
  }
}
