import { once } from 'node:events';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { ownCall } from '../../../src/fence/own-work.js';
import { jsonOf } from '../../../src/history/json.js';
import type { Op } from '../../../src/history/op.js';
import { hasPluginOf, pluginsInUse } from '../../registry/registered.js';
import { packageFolder } from '../../shared/package-folder.js';
import type { StoredPlan } from '../../store/schema.js';
import type { InterimFinding, InterimJudge } from '../record/provision.js';

/** Events are sent in batches of this size, so that no single message holds up the clients. */
const BATCH_EVENTS = 200;

/** What the thread starts with. */
export interface InterimSetup {
  readonly plan: StoredPlan;
  readonly plugins: readonly string[];
}

/** More events, as the journal would store them. With `isAudited`, the thread also checks the history and answers. */
export interface InterimRequest {
  readonly events: readonly string[];
  readonly isAudited?: boolean;
}

/** Runs a `RunningJudge` on a worker thread, because a check on the main thread would hold up clients and relays. */
export class InterimThread implements InterimJudge, AsyncDisposable {
  readonly #worker: Worker;
  readonly #ended = new AbortController();
  readonly #batch: string[] = [];
  /** The latest check. They run one after the other. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(plan: StoredPlan) {
    // Loading an adapter a second time may have side effects, and most are not needed for a check.
    const plugins = hasPluginOf('workload', 'checker') ? pluginsInUse() : [];
    const workerData: InterimSetup = { plan, plugins };
    this.#worker = ownCall(() => new Worker(join(packageFolder(), 'dist/bundle/interim-worker.js'), { workerData }));
    this.#worker.on('error', (error) => this.#ended.abort(error));
    this.#worker.on('exit', () => this.#ended.abort(new Error('its thread exited')));
  }

  observe(op: Op): void {
    if (this.#ended.signal.aborted) return;
    this.#batch.push(jsonOf(op));
    if (this.#batch.length >= BATCH_EVENTS) this.#send({});
  }

  check(isAudited: boolean): Promise<readonly InterimFinding[]> {
    const checked = this.#turn.then(() => this.#ask(isAudited));
    this.#turn = checked.catch(() => undefined);
    return checked;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker.terminate();
  }

  async #ask(isAudited: boolean): Promise<readonly InterimFinding[]> {
    const { signal } = this.#ended;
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
