import { existsSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { FaultlineError } from '../../src/errors.js';
import { pluginsInUse } from '../../runner/registry/registered.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import type { RunSummary } from './summary.js';

/** A worker that is silent for this many milliseconds is considered hung. No simulated run takes that long. */
const SILENCE_MS = 300_000;

/** Simulates plans on worker threads, one plan per thread at a time. */
export class Pool implements AsyncDisposable {
  readonly #idle: Worker[] = [];
  readonly #workers = new Set<Worker>();
  readonly #program: URL;
  #waiting: ((worker: Worker) => void)[] = [];
  #over = false;

  /** Starts `size` workers. Their program must reply to each plan with its summary. */
  constructor(
    readonly size: number,
    program = script(),
  ) {
    this.#program = program;
    for (let i = 0; i < size; i++) this.#start();
  }

  /** Runs a plan as soon as a worker is free. Rejects only if the signal is aborted or the worker fails. */
  async run(plan: StoredPlan, signal: AbortSignal): Promise<RunSummary> {
    signal.throwIfAborted();
    if (this.#idle.length === 0 && this.#workers.size < this.size) this.#start();
    const worker = this.#idle.pop() ?? (await new Promise<Worker>((resolve) => this.#waiting.push(resolve)));
    if (signal.aborted) this.#free(worker);
    signal.throwIfAborted();
    let summary: RunSummary;
    try {
      summary = await ask(worker, plan, signal);
    } catch (error) {
      // The worker may still be busy with this plan.
      void worker.terminate();
      throw error;
    }
    if (this.#workers.has(worker)) this.#free(worker);
    return summary;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#over = true;
    this.#waiting = [];
    await Promise.all([...this.#workers].map((worker) => worker.terminate()));
  }

  #start(): void {
    const worker = new Worker(this.#program, { workerData: { plugins: pluginsInUse() } });
    this.#workers.add(worker);
    worker.on('error', () => undefined);
    worker.on('exit', () => this.#gone(worker));
    this.#free(worker);
  }

  /** Removes a worker that exited. It is replaced when there is work to do. */
  #gone(worker: Worker): void {
    this.#workers.delete(worker);
    const at = this.#idle.indexOf(worker);
    if (at >= 0) this.#idle.splice(at, 1);
    if (!this.#over && this.#waiting.length > 0) this.#start();
  }

  #free(worker: Worker): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#idle.push(worker);
    else next(worker);
  }
}

/** Locates the compiled worker next to this file. Tests run from source, so they use the last build. */
function script(): URL {
  const here = new URL('./run-worker.js', import.meta.url);
  return existsSync(here) ? here : new URL('../../dist/commands/search/run-worker.js', import.meta.url);
}

function ask(worker: Worker, plan: StoredPlan, signal: AbortSignal): Promise<RunSummary> {
  return new Promise((resolve, reject) => {
    const end = (): void => {
      clearTimeout(timer);
      worker.off('message', answered);
      worker.off('error', failed);
      worker.off('exit', ended);
      signal.removeEventListener('abort', aborted);
    };
    const fail = (error: Error): void => {
      end();
      reject(error);
    };
    const answered = (summary: RunSummary): void => {
      end();
      resolve(summary);
    };
    const failed = (error: Error): void =>
      fail(
        new FaultlineError('search-worker', `the run with seed ${plan.seed} crashed its thread: ${error.message}`, {
          cause: error,
        }),
      );
    const ended = (): void => fail(new FaultlineError('search-worker', `the thread running seed ${plan.seed} exited`));
    const aborted = (): void => fail(signal.reason as Error);
    const timer = setTimeout(
      () => fail(new FaultlineError('search-worker', `the run with seed ${plan.seed} did not finish in time`)),
      SILENCE_MS,
    );
    worker.on('message', answered);
    worker.on('error', failed);
    worker.on('exit', ended);
    signal.addEventListener('abort', aborted, { once: true });
    worker.postMessage(plan);
  });
}
