import { z } from 'zod';
import {
  DELETE_KEY,
  exchangerFor,
  isRecord,
  READ_REPLICA,
  type Call,
  type Client,
  type ClientAdapter,
  type ClientContext,
  type Clock,
  type Endpoint,
  type Exchange,
  type Exchanger,
  type OpError,
  type Outcome,
  type Run,
} from '../../src/internal.js';
import { compiledWhenHot } from '../shared/compiled.js';
import { paxosOptions, type PaxosOptions } from './paxos-options.js';

/** The linearizable read modes. */
const MIXED_READS = ['read-index', 'lease', 'quorum', 'log'] as const;

/** Delay before a retry, in milliseconds. */
const PAUSE_MS = 30;
const POLL_BATCH = 500;

const optionsSchema = compiledWhenHot(paxosOptions);
const sessionId = z.int();

/** The result of a single attempt. */
export type Attempt =
  | { readonly kind: 'done'; readonly value: unknown; readonly at?: number }
  /** A final rejection. A retry would get the same reply as the first execution. */
  | { readonly kind: 'refused'; readonly error: OpError }
  /** This attempt had no effect, although earlier ones may have. */
  | { readonly kind: 'not-taken'; readonly error: OpError; readonly leader?: number }
  /** This attempt may have had, or may still have, an effect. */
  | { readonly kind: 'doubtful'; readonly error: OpError };

/** Errors that result from executing the operation in its session. A retry gets the same error. */
const EXECUTED: ReadonlySet<string> = new Set(['cas-mismatch', 'wrong-type']);

/** Classifies an HTTP exchange. */
export function attemptOf(exchange: Exchange): Attempt {
  if (exchange.kind === 'not-sent')
    return { kind: 'not-taken', error: { code: 'connection-refused', message: exchange.message } };
  if (exchange.kind === 'lost') return { kind: 'doubtful', error: { code: exchange.code, message: exchange.message } };
  const { status, body } = exchange;
  if (status === 200 && isSuccess(body))
    return { kind: 'done', value: body.value ?? null, ...(body.at === undefined ? {} : { at: body.at }) };
  if (!isRefusal(body))
    return { kind: 'doubtful', error: { code: 'bad-answer', message: `status ${status} with an unexpected body` } };
  const { code, message, definite, leader } = body.error;
  const error = { code, message };
  if (!definite) return { kind: 'doubtful', error };
  if (EXECUTED.has(code)) return { kind: 'refused', error };
  return { kind: 'not-taken', error, ...(leader === undefined ? {} : { leader }) };
}

// Validates by hand, because this runs for every operation and a schema would double the client's work.

function isSuccess(body: unknown): body is { readonly value?: unknown; readonly at?: number } {
  return isRecord(body) && isMissingOrNumber(body['at']);
}

function isRefusal(body: unknown): body is {
  readonly error: {
    readonly code: string;
    readonly message: string;
    readonly definite: boolean;
    readonly leader?: number;
  };
} {
  if (!isRecord(body) || !isRecord(body['error'])) return false;
  const { code, message, definite, leader } = body['error'];
  return (
    typeof code === 'string' &&
    typeof message === 'string' &&
    typeof definite === 'boolean' &&
    isMissingOrNumber(leader)
  );
}

function isMissingOrNumber(value: unknown): boolean {
  return value === undefined || Number.isFinite(value);
}

/** Clients of the register service over HTTP: pinned to a node, with a session that makes retries exactly-once. */
export const paxosClients: ClientAdapter = {
  operations: ['read', 'write', 'cas', 'append', 'add', 'generate', 'send', 'poll', 'trim', DELETE_KEY, READ_REPLICA],
  // A seed keeps its history unless it asks for more.
  withholds: (_f, { options, isSimulated }) => isSimulated && optionsSchema().parse(options).allOperations !== true,
  open: async (context, run) => new PaxosClient(context, run, optionsSchema().parse(run.systemOptions)),
};

/** The parts of a run that a client needs. */
export interface PaxosClientSetting {
  /** The nodes' client addresses; the first is the one it is pinned to. */
  readonly endpoints: readonly Endpoint[];
  /** The node names, in the same order. An outcome names the responding node unless it is the first. */
  readonly names?: readonly string[];
  /** Maps a node ID, starting at 1, to its index in `endpoints`. */
  readonly indexOf: (node: number) => number;
  /** Whether the client tries other nodes when its own fails. */
  readonly roams: boolean;
  readonly options: Pick<PaxosOptions, 'reads' | 'attemptTimeoutMs'>;
  readonly clock: Clock;
  readonly http: Exchanger;
}

/**
 * Half of the clients are pinned to their node, so that the history includes replies from partitioned nodes. The others
 * fail over, as a real client library would.
 */
function settingOf({ node, thread, process }: ClientContext, run: Run, options: PaxosOptions): PaxosClientSetting {
  const { nodes } = run.cluster;
  const order = nodes.map((_, i) => nodes[(node.index + i) % nodes.length] ?? node);
  return {
    endpoints: order.map((each) => each.endpoint('client')),
    names: order.map(({ name }) => name),
    indexOf: (number) => order.findIndex((each) => each.index === number - 1),
    roams: Math.floor(thread / nodes.length) % 2 === 1,
    options,
    clock: run.clock,
    http: exchangerFor(run.cluster, String(process)),
  };
}

class PaxosClient implements Client {
  readonly #call: SessionClient;

  constructor(context: ClientContext, run: Run, options: PaxosOptions) {
    this.#call = new SessionClient(settingOf(context, run, options));
  }

  invoke(call: Call, signal: AbortSignal): Promise<Outcome> {
    return this.#call.invoke(call, signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#call[Symbol.dispose]();
  }
}

/** One session with the service. It must not be reused after an unknown (`info`) outcome. */
export class SessionClient implements Disposable {
  readonly #setting: PaxosClientSetting;
  #session: number | undefined;
  #seq = 0;
  #reads = 0;
  /** The highest log slot that this client has seen. */
  #seen = 0;
  /** Index of the node to try next. */
  #at = 0;

  constructor(setting: PaxosClientSetting) {
    this.#setting = setting;
  }

  async invoke(call: Call, signal: AbortSignal): Promise<Outcome> {
    if (call.f === 'read') return this.#read(call, signal);
    if (call.f === READ_REPLICA)
      return this.#attempts('/op', { f: 'read', key: String(call.key), via: 'stale' }, signal);
    // A counter's new total is an identifier.
    if (call.f === 'generate') return this.invoke({ ...call, f: 'add', value: 1 }, signal);
    // A partition of a log is a list, and its offsets count from 1.
    if (call.f === 'send') return this.invoke({ ...call, f: 'append' }, signal);
    if (call.f === 'poll') return this.#poll(call, signal);
    if (this.#session === undefined) {
      const opened = await this.#attempts('/session', {}, signal);
      // If the session was opened but the reply was lost, it is simply never used.
      if (opened.type !== 'ok')
        return { type: 'fail', error: { code: `session-${opened.error.code}`, message: opened.error.message ?? '' } };
      this.#session = sessionId.parse(opened.value);
      this.#seq = 0;
    }
    this.#seq++;
    const outcome = await this.#attempts('/op', operationOf(call, this.#session, this.#seq), signal);
    return outcome.type === 'ok' ? { ...outcome, value: resultOf(call, outcome.value) } : outcome;
  }

  [Symbol.dispose](): void {
    this.#setting.http[Symbol.dispose]();
  }

  async #read(call: Call, signal: AbortSignal): Promise<Outcome> {
    const { reads } = this.#setting.options;
    const via = reads === 'mixed' ? MIXED_READS[this.#reads++ % MIXED_READS.length] : reads;
    const outcome = await this.#attempts(
      '/op',
      { f: 'read', key: String(call.key), via, ...(via === 'stale' ? { after: this.#seen } : {}) },
      signal,
    );
    // A read has no effect, so an unknown outcome counts as a failure.
    return outcome.type === 'info' ? { type: 'fail', error: outcome.error } : outcome;
  }

  async #poll(call: Call, signal: AbortSignal): Promise<Outcome> {
    const outcome = await this.#read(call, signal);
    return outcome.type === 'ok' ? { ...outcome, value: recordsFrom(outcome.value, Number(call.value)) } : outcome;
  }

  /** Retries the request until it gets a conclusive reply or the signal aborts. */
  async #attempts(path: string, body: unknown, signal: AbortSignal): Promise<Outcome> {
    /** The error of an attempt that may have taken effect. Once it is set, only a conclusive reply avoids `info`. */
    let doubt: OpError | undefined;
    for (let attempt = 0; ; attempt++) {
      const result = await this.#attempt(path, body, signal);
      if (result.kind === 'done') {
        this.#seen = Math.max(this.#seen, result.at ?? 0);
        return { type: 'ok', value: result.value, ...this.#elsewhere() };
      }
      if (result.kind === 'refused') return { type: 'fail', error: result.error, ...this.#elsewhere() };
      if (result.kind === 'doubtful') {
        if (result.error.code === 'session-expired') return { type: 'info', error: result.error };
        // Prefer a node's own error to a timeout that interrupts a later attempt.
        if (doubt === undefined || !signal.aborted) doubt = result.error;
      }
      const choices = this.#setting.roams ? this.#setting.endpoints.length : 1;
      // If every node rejected the request, it has failed. An unknown outcome can be resolved only by retrying.
      if (doubt === undefined && attempt + 1 >= choices) return { type: 'fail', error: result.error };
      this.#turn(result);
      const hasTimeLeft = await this.#setting.clock.sleep(PAUSE_MS, signal).then(
        () => true,
        () => false,
      );
      if (hasTimeLeft) continue;
      return doubt === undefined ? { type: 'fail', error: result.error } : { type: 'info', error: doubt };
    }
  }

  /** Names the last node contacted, unless it is the client's own. */
  #elsewhere(): { readonly node?: string } {
    const name = this.#at === 0 ? undefined : this.#setting.names?.[this.#at];
    return name === undefined ? {} : { node: name };
  }

  async #attempt(path: string, body: unknown, signal: AbortSignal): Promise<Attempt> {
    const endpoint = this.#setting.endpoints[this.#at] ?? this.#setting.endpoints[0];
    if (endpoint === undefined)
      return { kind: 'not-taken', error: { code: 'no-node', message: 'there is no node to connect to' } };
    return attemptOf(
      await this.#setting.http.exchange('POST', endpoint, path, body, {
        timeoutMs: this.#setting.options.attemptTimeoutMs,
        signal,
      }),
    );
  }

  #turn(result: Attempt): void {
    if (!this.#setting.roams) return;
    const hint = result.kind === 'not-taken' && result.leader !== undefined ? this.#setting.indexOf(result.leader) : -1;
    this.#at = hint >= 0 && hint !== this.#at ? hint : (this.#at + 1) % this.#setting.endpoints.length;
  }
}

/** Builds an update request. All earlier requests of the session must have been answered. */
function operationOf({ f, key, value }: Call, session: number, seq: number): Readonly<Record<string, unknown>> {
  if (f === DELETE_KEY) return { f: 'delete', key: String(key), session, seq, firstUnacked: seq };
  if (f === 'trim') return { f, key: String(key), value: countBelow(Number(value)), session, seq, firstUnacked: seq };
  if (f !== 'cas') return { f, key: String(key), value, session, seq, firstUnacked: seq };
  if (!Array.isArray(value) || value.length !== 2)
    throw new TypeError(`the value of a cas must be [expected, new], not ${JSON.stringify(value)}`);
  const [from, to] = value as readonly unknown[];
  return { f, key: String(key), from, to, session, seq, firstUnacked: seq };
}

function countBelow(offset: number): number {
  return Math.max(0, offset - 1);
}

/** Returns the next records of a list, without the trimmed ones. */
function recordsFrom(list: unknown, offset: number): readonly (readonly [offset: number, value: unknown])[] {
  const skipped = countBelow(offset);
  const elements: readonly unknown[] = Array.isArray(list) ? list.slice(skipped) : [];
  const records = elements.map((value, i) => [skipped + i + 1, value] as const);
  return records.filter(([, value]) => value !== null).slice(0, POLL_BATCH);
}

/** Write and cas return their argument. Append and add return the server's result. */
function resultOf(call: Call, answer: unknown): unknown {
  return call.f === 'append' || call.f === 'add' ? answer : call.value;
}
