import { plural, type Call, type Client, type FaultlineError, type Outcome, type Run } from '../../src/internal.js';
import { refusal } from '../deployed.js';
import { RECOVERY_MS } from './index.js';
import { EXEMPT, limitReached, type Policy } from './policy.js';
import { BATCH } from './rabbitmq-client.js';
import { BODY, SHOW_POLICIES } from './trial.js';

/** The probe publishes no more messages than this. */
const MAX_PROBED = 20_000;
/** How long a queue may be unused in a run without faults. */
const IDLE_MS = 5000;
const LONG_FAULT_MS = 60_000;

/** What is known about a queue whose policy cannot be read. */
export interface Probed {
  /** How many messages it can hold at least. */
  readonly holds: number;
  /** Whether a message from before the load is still there. */
  isCanaryAlive(signal: AbortSignal): Promise<boolean>;
}

interface Waiting {
  readonly sentMs: number;
  /** Since when it should be in the queue: Infinity before its confirmation, and while a client holds it. */
  readyMs: number;
  /** How often a client has given it back. */
  returns: number;
}

/** The queue grows by at most one message in three operations. This leaves a margin. */
const expectedLength = ({ rate, timeMs }: Run): number => Math.ceil((rate * timeMs) / 2000) + 50;

export function probedLength(run: Run): number {
  return run.rate === 0 ? MAX_PROBED : Math.min(expectedLength(run), MAX_PROBED);
}

function lengthLimit({ limits }: Policy, length: number): 'max-length' | 'max-length-bytes' | undefined {
  if (length > (limits['max-length'] ?? Infinity)) return 'max-length';
  return length * BODY.length > (limits['max-length-bytes'] ?? Infinity) ? 'max-length-bytes' : undefined;
}

/** Refuses the limits that the run is likely to reach. A queue that rejects instead of dropping would look stuck. */
export function refuseLimits(policy: Policy, run: Run): void {
  const { 'message-ttl': ttl = Infinity, expires = Infinity } = policy.limits;
  const idleMs = run.nemeses.length === 0 ? IDLE_MS : 2 * (run.faultLengthMs ?? LONG_FAULT_MS) + RECOVERY_MS;
  const setting = lengthLimit(policy, expectedLength(run));
  if (ttl < run.timeMs) throw limitReached(policy, 'message-ttl', 'so confirmed messages would expire during the run');
  if (expires < idleMs) throw limitReached(policy, 'expires', 'so the broker could delete the queue during the run');
  if (setting !== undefined)
    throw limitReached(policy, setting, `which may grow to ${expectedLength(run)} messages at this --rate and --time`);
}

/** Ends a run whose missing messages the broker may have dropped as it was told. Any other loss reaches the checker. */
export class DropWatch {
  readonly #run: Run;
  readonly #known: Policy | Probed;
  /** The messages that may be in the queue. */
  readonly #waiting = new Map<unknown, Waiting>();
  #longest = 0;
  /** How many deliveries that no client saw may have gone back to the queue. */
  #returns = 0;
  #calls = 0;

  constructor(run: Run, known: Policy | Probed) {
    this.#run = run;
    this.#known = known;
  }

  watch(client: Client): Client {
    let held: Waiting | undefined;
    const giveBack = (): void => {
      if (held !== undefined) Object.assign(held, { readyMs: this.#nowMs(), returns: held.returns + 1 });
      held = undefined;
    };
    return {
      [Symbol.asyncDispose]: () => {
        giveBack();
        return client[Symbol.asyncDispose]();
      },
      invoke: async (call, signal) => {
        const startMs = this.#nowMs();
        if (call.f === 'enqueue') this.#waiting.set(call.value, { sentMs: startMs, readyMs: Infinity, returns: 0 });
        this.#longest = Math.max(this.#longest, this.#waiting.size);
        this.#calls++;
        const outcome = await client.invoke(call, signal).finally(() => this.#calls--);
        giveBack();
        if (call.f === 'dequeue' && outcome.type === 'ok') held = this.#waiting.get(outcome.value);
        if (held !== undefined) held.readyMs = Infinity;
        const drop = await this.#judge(call, outcome, startMs, signal);
        if (drop !== undefined) throw drop;
        return outcome;
      },
    };
  }

  #nowMs(): number {
    return this.#run.clock.now() / 1e6;
  }

  /** Updates which messages may be in the queue. Returns the error that ends the run, if the call shows a drop. */
  async #judge(
    { f, value }: Call,
    outcome: Outcome,
    startMs: number,
    signal: AbortSignal,
  ): Promise<FaultlineError | undefined> {
    if (f === 'enqueue') return this.#afterEnqueue(value, outcome);
    if (f === 'nack') return undefined;
    if (f === 'ack') {
      if (outcome.type !== 'fail') this.#waiting.delete(value);
      return undefined;
    }
    if (outcome.type !== 'ok') {
      const mayHaveReceived = !['open-failed', 'in-use'].includes(outcome.error.code);
      if (mayHaveReceived) this.#returns += f === 'drain' ? BATCH : 1;
      return undefined;
    }
    // A dequeued message stays until it is acknowledged.
    if (f === 'dequeue') return undefined;
    const taken = [outcome.value].flat();
    for (const element of taken) this.#waiting.delete(element);
    // While another call is open, it may hold the messages that seem to be missing.
    const isQueueEmpty = taken.length === 0 && this.#calls === 0;
    return isQueueEmpty ? this.#explainMissing(startMs, signal) : undefined;
  }

  #afterEnqueue(message: unknown, outcome: Outcome): FaultlineError | undefined {
    const sent = this.#waiting.get(message);
    if (outcome.type === 'fail') this.#waiting.delete(message);
    if (outcome.type === 'ok' && sent !== undefined) sent.readyMs = this.#nowMs();
    const isRejected = outcome.type === 'info' && outcome.error.message?.includes('nacked') === true;
    return isRejected ? this.#tooLong('the broker rejects messages') : undefined;
  }

  async #explainMissing(startMs: number, signal: AbortSignal): Promise<FaultlineError | undefined> {
    const known = this.#known;
    const missing = [...this.#waiting.values()].filter(({ readyMs }) => readyMs <= startMs);
    if (missing.length === 0) return undefined;
    const what = `${plural(missing.length, 'confirmed message')} went missing`;
    if ('holds' in known) {
      if (!(await known.isCanaryAlive(signal))) return unseen(`${what}, and so did one in an idle queue (message-ttl)`);
      if (this.#mayExceed(0, missing)) return unseen(`${what} after interrupted deliveries (delivery-limit)`);
      return this.#tooLong(what);
    }
    const { 'message-ttl': ttl = Infinity, 'delivery-limit': limit = Infinity } = known.limits;
    const fresh = missing.filter(({ sentMs }) => this.#nowMs() - sentMs < ttl);
    if (fresh.length === 0) return limitReached(known, 'message-ttl', `and ${what} after waiting that long`);
    if (this.#mayExceed(limit, fresh))
      return limitReached(known, 'delivery-limit', `and ${what} after that many interrupted deliveries`);
    return this.#tooLong(what);
  }

  /** Whether each of these messages may have gone back to the queue more often than a delivery limit allows. */
  #mayExceed(limit: number, messages: readonly Waiting[]): boolean {
    return messages.reduce((sum, { returns }) => sum + Math.max(0, limit + 1 - returns), 0) <= this.#returns;
  }

  #tooLong(what: string): FaultlineError | undefined {
    const known = this.#known;
    const length = this.#longest;
    if ('holds' in known)
      return length > known.holds ? unseen(`${what} once the queue held over ${known.holds} (max-length)`) : undefined;
    const setting = lengthLimit(known, length);
    return setting && limitReached(known, setting, `and ${what} since the queue reached that size`);
  }
}

function unseen(what: string): FaultlineError {
  return refusal(`${what}, which a policy that faultline cannot see may have caused`, `${SHOW_POLICIES} ${EXEMPT}`);
}
