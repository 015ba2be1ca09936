import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { basename } from 'node:path';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { promiseHooks } from 'node:v8';
import type { Endpoint } from '../../src/control/cluster.js';
import { neverConnected } from '../../src/plugin/client-errors.js';
import { onSocketWrite, whenConnected } from '../../src/plugin/socket-writes.js';
import type { OperationForm } from '../../src/plugin/operation.js';
import { offAbort, onAbort } from '../../runner/shared/abort-callbacks.js';
import { heeding } from '../../src/time/within.js';
import { strayErrors } from '../../runner/shared/stray-errors.js';

/** An HTTP request. It has no status until the response arrives. */
export interface Exchange {
  method?: string;
  /** Whether an earlier request of the same call was still under way when it began. */
  overlaps?: boolean;
  status?: number;
  hasFailed?: boolean;
  /** Set if it failed before there was a connection. */
  isUnsent?: boolean;
}

/** What a function returned, and whether it did so too soon. */
export interface Observed {
  readonly result: unknown;
  /** Whether any of its requests was still under way. */
  readonly isEarly: boolean;
  /** Whether it has sent a request, and has waited for nothing at all. */
  readonly isUnawaited: boolean;
}

/** Background work of a driver stays in the scope of `connect` for good, so the list of requests needs a limit. */
const MAX_EXCHANGES = 1000;
/** How long to wait for the answer to a request that nobody awaits. Some requests have none. */
const LATE_ANSWER_MS = 100;

/** Observes one call into a user's client, to notice failures that the function does not report. */
export class Watch {
  readonly exchanges: Exchange[] = [];
  readonly peers: Endpoint[] = [];

  /** Without `onStrayError`, an unhandled error ends the run. */
  constructor(readonly onStrayError: ((error: unknown) => void) | undefined) {
    subscribeOnce();
  }

  run(work: () => unknown): Promise<unknown> {
    return strayErrors.run(this, async () => await work());
  }

  /** Like `heeding` around `run`, with a fraction of the promises. In a scope, each of them is expensive. */
  runUntil(signal: AbortSignal, work: () => unknown): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const stop = (): void => reject(signal.reason as Error);
      const ending = (settle: (result: unknown) => void) => (result: unknown) => {
        offAbort(signal, stop);
        settle(result);
      };
      // A query builder starts its work only when its `then` is called.
      void strayErrors.run(this, () => Promise.resolve(work()).then(ending(resolve), ending(reject)));
      onAbort(signal, stop);
    });
  }

  /** Until the result is disposed, adds to `peers` the TCP servers that the call writes to. */
  notePeers(): Disposable {
    const stop = this.#onWrite((socket) => whenConnected(socket, (peer) => this.peers.push(peer)));
    return { [Symbol.dispose]: stop };
  }

  /** The status of the last response. An earlier 401 or 404 may be a normal step. */
  get status(): number {
    return this.exchanges.at(-1)?.status ?? 0;
  }

  /**
   * The status on which the result rests. Throws if a request may or may not have taken effect, whatever the function
   * made of it. Only one request counts if the function may try one node after another, or ask several at once.
   */
  certainStatus(triesSeveral: boolean): number {
    const counted = triesSeveral ? [this.#decisive ?? []].flat() : this.exchanges;
    for (const exchange of counted) throwIfInDoubt(exchange);
    return counted.at(-1)?.status ?? 0;
  }

  /** Throws likewise for a function that may wait only for the first of several answers, as with `Promise.any`. */
  throwIfEndedInDoubt(): void {
    const ended = this.exchanges.filter(hasEnded);
    for (const exchange of ended.length > 0 ? ended : this.exchanges) throwIfInDoubt(exchange);
  }

  get #decisive(): Exchange | undefined {
    const { exchanges } = this;
    const hasOverlap = exchanges.some(({ overlaps }) => overlaps);
    const success = hasOverlap ? exchanges.find(({ status = Infinity }) => status < 300) : undefined;
    return success ?? exchanges.findLast(hasEnded) ?? exchanges.at(-1);
  }

  /** Whether the last request may have changed data, and got no response. */
  get hasUnansweredChange(): boolean {
    const last = this.exchanges.at(-1);
    if (last === undefined || last.status !== undefined || last.isUnsent === true) return false;
    return last.method !== 'GET' && last.method !== 'HEAD';
  }

  /**
   * Like `run`, and also finds out whether the function returned while its request was still under way. This is too
   * slow for the load. With `isOneWay`, it need not wait for a request that has no answer.
   */
  async runStrictly(
    file: string | undefined,
    work: () => unknown,
    signal: AbortSignal,
    isOneWay = false,
  ): Promise<Observed> {
    const pending = new Set<Promise<unknown>>();
    const stopHooks = promiseHooks.createHook({
      init: (promise) => void (strayErrors.getStore() === this && pending.add(promise)),
      settled: (promise) => void pending.delete(promise),
    }) as () => void;
    const sent = new Map<Socket, number>();
    let hasSent = false;
    const stopWrites = this.#onWrite((socket) => {
      if (socket.remotePort === undefined) return;
      hasSent = true;
      if (file !== undefined && isCalledFrom(file)) sent.set(socket, socket.bytesRead);
    });
    try {
      // From here, the microtasks of the function run before any tick, and the tick before any I/O.
      await Promise.resolve();
      let hasWaited = false;
      process.nextTick(() => (hasWaited = true));
      const result = await heeding(signal, this.run(work));
      const wasInstant = !hasWaited;
      const unanswered = [...sent].filter(([socket, bytes]) => socket.bytesRead === bytes && socket.writable);
      const answered = this.exchanges.filter(hasEnded).length;
      const leftPromises = pending.size > 0;
      if (unanswered.length > 0) await sleep(LATE_ANSWER_MS);
      // After a stall, the timer fires before the sockets are read.
      await nextTurn().then(nextTurn);
      const neverWaited = wasInstant && (hasSent ? !isOneWay : leftPromises);
      const isAnsweredLate = unanswered.some(([socket, bytes]) => socket.bytesRead > bytes);
      const isEarly = neverWaited || isAnsweredLate || this.exchanges.length > answered;
      return { result, isEarly, isUnawaited: wasInstant && (hasSent || this.exchanges.length > 0) };
    } finally {
      stopHooks();
      stopWrites();
    }
  }

  #onWrite(listener: (socket: Socket) => void): () => void {
    return onSocketWrite((socket) => strayErrors.getStore() === this && listener(socket));
  }
}

function hasEnded({ status, hasFailed }: Exchange): boolean {
  return status !== undefined || hasFailed === true;
}

/** Throws if the request may or may not have taken effect. */
function throwIfInDoubt({ status }: Exchange): void {
  if (status === undefined) throw new Error('an HTTP request got no complete response');
  if (status >= 500 || status === 408) throw statusError(status);
}

/** The statuses that are about the state of the data. A 400, 403 or 404 may as well come from a proxy or a follower. */
const REJECTIONS: readonly number[] = [409, 410, 412, 422];

/** Whether the service turned down an operation of a plug-in, as with 409 for a seat that is sold. */
export function isRejection({ mayBeRejected }: OperationForm, status: number): boolean {
  return mayBeRejected === true && REJECTIONS.includes(status);
}

/** A failed login, a timeout and a rate limit, which say nothing about the data. */
const NEVER_HANDLED: readonly number[] = [401, 403, 408, 429];

/** Whether a function of the file could make a result of a status. */
export function mayBeHandled(status: number): boolean {
  return status >= 400 && status < 500 && !NEVER_HANDLED.includes(status);
}

export function statusError(status: number, cause?: unknown): Error {
  const error = new Error(`the server answered with HTTP status ${status}`, { cause });
  return Object.assign(error, { code: `http-${status}` });
}

let isSubscribed = false;

/** Neither `fetch` nor `node:http` throws at an error status. */
function subscribeOnce(): void {
  if (isSubscribed) return;
  isSubscribed = true;
  const exchanges = new WeakMap<object, Exchange>();
  type Message = { request: { method: string }; response: { statusCode: number }; error: unknown };
  const on = (channels: readonly string[], listener: (message: Message, exchange: Exchange) => void): void => {
    for (const channel of channels)
      subscribe(channel, (message) => listener(message as Message, exchanges.get((message as Message).request) ?? {}));
  };
  on(['undici:request:create', 'http.client.request.start'], ({ request }, exchange) => {
    const watch = strayErrors.getStore();
    if (!(watch instanceof Watch) || watch.exchanges.length >= MAX_EXCHANGES) return;
    exchange.method = request.method;
    exchange.overlaps = !watch.exchanges.every(hasEnded);
    exchanges.set(request, exchange);
    watch.exchanges.push(exchange);
  });
  on(['undici:request:headers', 'http.client.response.finish'], ({ response }, exchange) => {
    exchange.status = response.statusCode;
  });
  on(['undici:request:error', 'http.client.request.error'], ({ error }, exchange) => {
    exchange.hasFailed = true;
    exchange.isUnsent = neverConnected(error);
  });
}

/** Tells the file's own requests from a driver's housekeeping, which the file could not await. */
function isCalledFrom(file: string): boolean {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 50;
  const frames = new Error().stack?.split('\n') ?? [];
  Error.stackTraceLimit = limit;
  const isInFile = (frame: string): boolean => frame.replaceAll('\\', '/').includes(`/${basename(file)}:`);
  return frames.some((frame) => isInFile(frame) && !/at async |node_modules|node:/.test(frame));
}
