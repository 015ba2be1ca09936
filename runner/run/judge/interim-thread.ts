import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { ownCall } from '../../../src/fence/own-work.js';
import { jsonOf } from '../../../src/history/json.js';
import type { Op } from '../../../src/history/op.js';
import { hasPluginOf, pluginsInUse } from '../../registry/registered.js';
import { cachedProgram } from '../../shared/package-folder.js';
import { Spare } from '../../shared/spares.js';
import type { StoredPlan } from '../../store/schema.js';
import type { InterimFinding, InterimJudge } from '../record/provision.js';

/** Events are sent in batches of this size, so that no single message holds up the clients. */
const BATCH_EVENTS = 200;

/** What the thread starts with. */
export interface InterimSetup {
  readonly plugins: readonly string[];
}

/** More events, as the journal would store them. With `isAudited`, the thread also checks the history and answers. */
export interface InterimRequest {
  /** Begins a new history. Null only drops the last one. */
  readonly plan?: StoredPlan | null;
  readonly events: readonly string[];
  readonly isAudited?: boolean;
}

/** The thread of the last run, which has loaded the checkers and optimized their code. */
const idle = new Spare<Worker>((worker) => worker.terminate());

/** Runs a `RunningJudge` on a worker thread, because a check on the main thread would hold up clients and relays. */
export class InterimThread implements InterimJudge, AsyncDisposable {
  readonly #worker: Worker;
  readonly #key: string;
  readonly #ended = new AbortController();
  readonly #batch: string[] = [];
  /** The latest check. They run one after the other. */
  #turn: Promise<unknown> = Promise.resolve();
  #openChecks = 0;

  constructor(plan: StoredPlan) {
    // Loading an adapter a second time may have side effects, and most are not needed for a check.
    const plugins = hasPluginOf('workload', 'checker') ? pluginsInUse() : [];
    this.#key = JSON.stringify(plugins);
    const kept = idle.take(this.#key);
    // A thread that has exited has no ID.
    this.#worker = kept !== undefined && kept.threadId >= 0 ? kept : startThread({ plugins });
    this.#worker.on('error', this.#onError).on('exit', this.#onExit).ref();
    this.#send({ plan });
  }

  observe(op: Op): void {
    if (this.#ended.signal.aborted) return;
    this.#batch.push(jsonOf(op));
    if (this.#batch.length >= BATCH_EVENTS) this.#send({});
  }

  check(isAudited: boolean): Promise<readonly InterimFinding[]> {
    this.#openChecks++;
    const checked = this.#turn.then(() => this.#ask(isAudited)).finally(() => this.#openChecks--);
    this.#turn = checked.catch(() => undefined);
    return checked;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const worker = this.#worker;
    // An open check may take long, and its answer would reach the next run.
    const isIdle = this.#openChecks === 0 && !this.#ended.signal.aborted;
    if (!isIdle || !idle.keep(this.#key, () => worker)) return void (await worker.terminate());
    this.#batch.length = 0;
    this.#send({ plan: null });
    this.#ended.abort(new Error('its run has ended'));
    worker.off('error', this.#onError).off('exit', this.#onExit).unref();
  }

  readonly #onError = (error: unknown): void => this.#ended.abort(error);
  readonly #onExit = (): void => this.#ended.abort(new Error('its thread exited'));

  async #ask(isAudited: boolean): Promise<readonly InterimFinding[]> {
    const { signal } = this.#ended;
    signal.throwIfAborted();
    this.#send({ isAudited });
    try {
      const [findings] = (await once(this.#worker, 'message', { signal })) as [readonly InterimFinding[]];
      return findings;
    } catch (error) {
      throw signal.reason ?? error;
    }
  }

  #send(request: Omit<InterimRequest, 'events'>): void {
    this.#worker.postMessage({ ...request, events: this.#batch.splice(0) } satisfies InterimRequest);
  }
}

function startThread(workerData: InterimSetup): Worker {
  const [script, program] = cachedProgram('interim-worker.js');
  // An error between two runs only costs the next one a new thread.
  return ownCall(() => new Worker(script, { argv: [program], workerData })).on('error', () => undefined);
}
