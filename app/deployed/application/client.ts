/** Performs the operations of the rounds, by calling the functions of the test file. */
import { clientNodes, type Node } from '../../../src/control/cluster.js';
import { isRecord } from '../../../src/history/is-record.js';
import type { Key } from '../../../src/history/op.js';
import type { Call, Client, Outcome } from '../../../src/plugin/client.js';
import type { Run } from '../../../src/plugin/system.js';
import { hashString } from '../../../src/random/random.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { heeding } from '../../../src/time/within.js';
import { closerOf, isEmitter, preventResending } from '../client-file/drivers.js';
import { mistake } from '../client-file/mistake.js';
import { Exchange, type CallSetting } from './exchange.js';
import { READ, SETUP, type AppFile, type Test } from './file.js';
import { Connections } from './http.js';
import { Identity } from './identity.js';
import { outcomeOf } from './outcome.js';
import { testOf } from './round.js';

/** With `retry`, the client gives up on this share of the calls, after at most this multiple of their usual length. */
const GIVING_UP = { share: 0.25, latencies: 1.5 };
const ID_WORD_LENGTH = 10;
const SERIAL_DIGITS = 6;
const UNAUTHORIZED = 401;

/** What a round's calls are about. */
interface Subject {
  readonly id: unknown;
  readonly identity: Identity;
}

/** What the clients of a run share. */
export class Session {
  /** Until the trial has passed, no request is repeated. */
  isOnTrial = true;
  readonly #login = new Identity();
  readonly #subjects = new Map<Key, Subject>();
  /** How long each test's latest successful action took. */
  readonly #latenciesMs = new Map<Test, number>();
  #ids = 0;
  #loggingIn: Promise<Outcome> | undefined;

  constructor(
    readonly file: AppFile,
    readonly run: Run,
  ) {
    this.#login.add(file.headers ?? {});
  }

  async open(node: Node, signal: AbortSignal): Promise<Client> {
    const { connect } = this.file;
    const connections = this.#newConnections();
    const driver = connect && (await heeding(signal, Promise.resolve(connect(node.endpoint('client')))));
    preventResending(driver);
    // Its calls report a broken connection.
    if (isEmitter(driver)) driver.on('error', () => undefined);
    const others = clientNodes(this.run.cluster).filter((other) => other !== node);
    const place = { connections, nodes: [node, ...others], clock: this.run.clock };
    return {
      invoke: (call, deadline) => this.#invoke(call, { ...place, signal: deadline }, driver),
      [Symbol.asyncDispose]: async () => {
        connections[Symbol.dispose]();
        await closerOf(driver)?.();
      },
    };
  }

  /** Calls `login`, unless that is already under way. */
  logIn(node: Node, signal: AbortSignal): Promise<Outcome> {
    return (this.#loggingIn ??= this.#logIn(node, signal).finally(() => (this.#loggingIn = undefined)));
  }

  async #logIn(node: Node, signal: AbortSignal): Promise<Outcome> {
    using connections = this.#newConnections();
    const identity = this.#login;
    const exchange = new Exchange({
      connections,
      nodes: [node],
      identity,
      clock: this.run.clock,
      signal,
      retries: false,
    });
    return await outcomeOf(exchange, async () => {
      const headers = await this.file.login?.(exchange.api);
      if (typeof headers === 'string')
        throw mistake('login returned a string', 'Return headers, such as { authorization: `Bearer ${token}` }.');
      // It may return the body of its response, which need not consist of headers.
      if (isRecord(headers) && Object.values(headers).every(isHeaderValue)) identity.add(headers);
    });
  }

  async #invoke({ f, key = '', value }: Call, place: Place, driver: unknown): Promise<Outcome> {
    const { clock, signal, nodes } = place;
    const test = testOf(key, this.file);
    const subject = test && this.#subjectOf(test, key, f);
    if (test === undefined || subject === undefined) return { type: 'fail', error: { code: 'not-set-up' } };
    const { id } = subject;
    // The calls of a round run at the same time, so the cookies that one of them gets stay with it.
    const identity = f === SETUP ? subject.identity : new Identity(subject.identity);
    const isAction = f !== SETUP && f !== READ;
    const retries = isAction && test.retry === true && !this.isOnTrial;
    const givesUpMs = retries ? this.#givesUpMs(test, key, value) : undefined;
    const exchange = new Exchange({ ...place, identity, retries, givesUpMs });
    const api = this.file.connect === undefined ? exchange.api : driver;
    const startNs = clock.now();
    const outcome = await outcomeOf(exchange, async () => {
      if (f === READ) return test.read?.(api, id);
      if (isAction) return test.actions[f]?.(api, id, Number(value));
      const created = await test.setup?.(api, String(id));
      const { id: chosen, headers } = isRecord(created) ? created : {};
      if (isRecord(headers)) identity.add(headers);
      this.#subjects.set(key, { identity, id: chosen ?? id });
      // An id that is an object may hold a token.
      return typeof chosen === 'number' || typeof chosen === 'string' ? { id: chosen } : null;
    });

    const last = outcome.requests?.at(-1);
    if (isAction && outcome.requests?.length === 1) this.#latenciesMs.set(test, (clock.now() - startNs) / NS_PER_MS);
    // A token may have expired.
    if (outcome.type !== 'ok' && last?.status === UNAUTHORIZED && !this.isOnTrial)
      await this.logIn(nodes[0] as Node, signal);
    if (f !== SETUP) return outcome;
    const isRefused = outcome.type === 'ok' && (last?.status ?? 0) >= 300 && last?.isExpected !== true;
    if (isRefused || outcome.type !== 'ok') this.#subjects.delete(key);
    return isRefused ? { ...outcome, type: 'fail', error: { code: `http-${last?.status}` } } : outcome;
  }

  #newConnections(): Connections {
    return new Connections(this.run.cluster.provider === 'at');
  }

  /** Each attempt at a setup gets a new id. A round without a setup gets its own at its first call. */
  #subjectOf(test: Test, key: Key, f: string): Subject | undefined {
    if (f !== SETUP && (this.#subjects.has(key) || test.setup !== undefined)) return this.#subjects.get(key);
    const [word = 'test'] = /[a-z]+/.exec(test.name.toLowerCase()) ?? [];
    // With a fixed width, no id is the start of another.
    const serial = String(++this.#ids).padStart(SERIAL_DIGITS, '0');
    const id = `${word.slice(0, ID_WORD_LENGTH)}-${hashString(this.run.id).toString(36)}-${serial}`;
    const subject = { id, identity: new Identity(this.#login) };
    if (f !== SETUP) this.#subjects.set(key, subject);
    return subject;
  }

  #givesUpMs(test: Test, key: Key, n: unknown): number | undefined {
    const random = this.run.random.fork(`giving up ${key} ${String(n)}`);
    if (random.float() >= GIVING_UP.share) return undefined;
    return Math.ceil(random.float() * GIVING_UP.latencies * (this.#latenciesMs.get(test) ?? 1));
  }
}

type Place = Pick<CallSetting, 'connections' | 'nodes' | 'clock' | 'signal'>;

function isHeaderValue(value: unknown): boolean {
  return value === undefined || (typeof value === 'string' && /^[\s!-~]*$/.test(value));
}
