/** Performs the operations of the rounds, by calling the functions of the test file. */
import { clientNodes, type Node } from '../src/control/cluster.js';
import { isAddressedByUser, ownershipOf } from '../src/control/ownership.js';
import { isUsageError } from '../src/errors.js';
import { isNumber } from '../src/history/exact-number.js';
import { isRecord } from '../src/history/is-record.js';
import type { LimitsNote } from '../src/history/notes.js';
import type { Key } from '../src/history/op.js';
import { isSuccess } from '../src/history/requests.js';
import { messageWithPlace } from '../src/plugin/client-errors.js';
import type { Call, Client, Outcome } from '../src/plugin/client.js';
import type { Run } from '../src/plugin/system.js';
import { hashString } from '../src/random/random.js';
import { heeding } from '../src/time/within.js';
import { closerOf, isEmitter, preventResending } from '../targets/client-file/drivers.js';
import { mistake } from '../targets/client-file/mistake.js';
import { apiOf, Users } from './requests/api.js';
import { hasSurprise } from './requests/effect.js';
import { storedRequest } from './proof/excerpts.js';
import { Exchange, type CallSetting } from './requests/exchange.js';
import { Denials } from './denials.js';
import { READ, SETUP, type AppFile, type Test } from './file.js';
import { Connections } from './requests/http.js';
import { Identity } from './requests/identity.js';
import { outcomeOf } from './requests/outcome.js';
import { isHeldKey, isSerialKey, LOGIN, SESSION_LOST, testOf } from './round.js';
import { repeatedWhileWrong } from './repeated-read.js';
import { Routes } from './requests/routes.js';
import { withCalls } from './proof/steps.js';
import { LONGEST_REQUEST_MS, Survey } from './play/survey.js';
import { kindOfRequest, UsualAnswers } from './requests/usual-answers.js';
import { Watchdog } from './requests/watchdog.js';

/** With `retry`, the client gives up on this share of the calls, after at most this multiple of their usual length. */
const GIVING_UP = { share: 0.25, latencies: 1.5 };
/** A request is not repeated before this multiple of its call's time in the trial, or this share of the timeout. */
const PATIENCE = { multiple: 8, share: 0.5 };
const ID_WORD_LENGTH = 10;
const SERIAL_DIGITS = 6;

/** What a round's calls are about. */
interface Subject {
  id: unknown;
  readonly identity: Identity;
  readonly users: Users;
}

/** Where a client makes its calls. */
interface Place {
  readonly node: Node;
  readonly connections: Connections;
  /** What `connect` has returned. */
  readonly driver: unknown;
  readonly signal: AbortSignal;
}

/** A call that has ended. */
interface Performed {
  readonly outcome: Outcome;
  readonly exchange: Exchange;
  /** Whether its requests had no credentials but those of `login`. */
  readonly usesOnlyLogin: boolean;
}

/** Makes a call. With `trustsSession`, a denial is an ordinary answer. */
type Performer = (trustsSession?: boolean) => Promise<Performed>;

type Renewal = 'needless' | 'impossible' | 'failed' | 'done';

/** What the clients of a run share. */
export class Session {
  /** Until the trial has passed, no request is repeated. */
  isOnTrial = true;
  /** Whether the test file makes requests that faultline does not see. */
  hasOwnClient: boolean;
  survey = new Survey();
  /** The exported headers, and on top of them what `login` has got. */
  readonly #exported = new Identity();
  readonly #login = new Identity(this.#exported);
  readonly #subjects = new Map<Key, Subject>();
  /** How long each test's latest successful action took. */
  readonly #latenciesMs = new Map<Test, number>();
  /** The doubtful responses that each function got in the trial. They are ordinary answers for that function. */
  readonly #usual = new Set<string>();
  readonly #answers = new UsualAnswers();
  readonly #denials = new Denials();
  #limits: LimitsNote | undefined;
  #ids = 0;
  #logins = 0;
  #loggingIn: Promise<Outcome> | undefined;

  constructor(
    readonly file: AppFile,
    readonly run: Run,
  ) {
    this.#exported.add(file.headers ?? {});
    this.hasOwnClient = file.connect !== undefined;
  }

  /** Call it before the trial starts over. What an application answers while it is starting is not usual. */
  forgetTrial(): void {
    this.#usual.clear();
    this.#answers.clear();
    this.survey = new Survey();
  }

  /** Ask for them only after the trial. */
  get limits(): LimitsNote {
    return (this.#limits ??= this.survey.limitsFor(this.run, clientNodes(this.run.cluster).length));
  }

  async open(node: Node, signal: AbortSignal): Promise<Client> {
    const { connect } = this.file;
    const connections = this.#newConnections();
    const driver = connect && (await heeding(signal, Promise.resolve(connect(node.endpoint('client')))));
    preventResending(driver);
    // Its calls report a broken connection.
    if (isEmitter(driver)) driver.on('error', () => undefined);
    return {
      invoke: (call, deadline) => this.#invoke(call, { node, connections, driver, signal: deadline }),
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
    using watchdog = this.#newWatchdog(signal);
    const exchange = this.#newExchange(LOGIN, watchdog, { connections, purpose: 'login', retries: false });
    const identity = this.#login;
    const api = apiOf({ exchange, routes: this.#routesOf(node), users: new Users(this.#exported), identity });
    const outcome = await locatedOutcome(LOGIN, LOGIN, exchange, async () => {
      const headers = await this.file.login?.(api);
      if (typeof headers === 'string')
        throw mistake('login returned a string', 'Return headers, such as { authorization: `Bearer ${token}` }.');
      // It may return the body of its response, which need not consist of headers.
      if (isRecord(headers) && Object.values(headers).every(isHeaderValue)) identity.add(headers);
    });
    if (outcome.type === 'ok') this.#logins++;
    return outcome;
  }

  async #invoke(call: Call, place: Place): Promise<Outcome> {
    const { f, key = '' } = call;
    const test = testOf(key, this.file);
    const subject = test && this.#subjectOf(test, key, f);
    if (test === undefined || subject === undefined) return { type: 'fail', error: { code: 'not-set-up' } };
    const perform = (trustsSession = false): Promise<Performed> =>
      this.#perform(test, subject, call, { ...place, trustsSession });
    if (f === READ && this.isOnTrial) return (await this.#readOnTrial(perform, place)).outcome;
    if (f === READ) return await this.#readUntorn(perform, test, key, place);
    const logins = this.#logins;
    const performed = await perform();
    const { outcome } = performed;
    if (!this.isOnTrial) await this.#renewLogin(performed, logins, place);
    if (f !== SETUP) return outcome;
    const ending = endOfSetup(performed);
    if (ending.type === 'ok') this.#subjects.set(key, subject);
    else this.#subjects.delete(key);
    return ending;
  }

  /** A session may end during the trial too. So a doubtful response is usual only if it outlasts a new login. */
  async #readOnTrial(perform: Performer, { node, signal }: Place): Promise<Performed> {
    const known = this.#usual.size;
    const first = await perform();
    const learned = [...this.#usual].slice(known);
    if (learned.length === 0 || this.file.login === undefined) return first;
    for (const entry of learned) this.#usual.delete(entry);
    await this.logIn(node, signal);
    return await perform();
  }

  #readUntorn(perform: Performer, test: Test, key: Key, place: Place): Promise<Outcome> {
    const { clock, operationsOn } = this.run;
    const setting = { test, roundNow: () => operationsOn?.(key) ?? [], clock, limitMs: this.limits.callMs };
    return repeatedWhileWrong(() => this.#read(perform, test, key, place), setting);
  }

  /** Repeats a read after a new login if it is denied. No rule sees a denial that may be about the session. */
  async #read(perform: Performer, test: Test, key: Key, place: Place): Promise<Outcome> {
    const sessionNow = (): string | undefined =>
      this.#loggingIn === undefined ? `${test.name} ${place.node.name} ${this.#logins}` : undefined;
    const logins = this.#logins;
    const session = sessionNow();
    const denied = session === undefined ? [] : this.#denials.soFar(session);
    const first = await perform();
    const isServed = first.outcome.type === 'ok' && first.exchange.requests.every(isSuccess);
    if (isServed && first.usesOnlyLogin && session === sessionNow()) this.#denials.confirm(denied);
    const renewal = await this.#renewLogin(first, logins, place);
    if (renewal !== 'done') return renewal === 'impossible' ? asLost(first) : first.outcome;

    const renewed = sessionNow();
    const second = await perform(this.#denials.isAboutData(key));
    if (!second.usesOnlyLogin) return afterRepeat(first.outcome, asLost(second));
    const isDenied = second.exchange.loggedOut !== undefined;
    if (isDenied && renewed !== undefined && renewed === sessionNow()) this.#denials.note(renewed, key);
    return afterRepeat(first.outcome, second.outcome);
  }

  /** `logins` is the count when the call began. Many calls are denied at once, and one login serves them all. */
  async #renewLogin({ exchange: { loggedOut } }: Performed, logins: number, { node, signal }: Place): Promise<Renewal> {
    if (loggedOut === undefined) return 'needless';
    if (this.file.login === undefined || loggedOut.user !== undefined) return 'impossible';
    if (logins === this.#logins) await this.logIn(node, signal);
    return logins === this.#logins ? 'failed' : 'done';
  }

  async #perform(
    test: Test,
    subject: Subject,
    { f, key = '', value, pauseMs = 0 }: Call,
    place: Place & Pick<CallSetting, 'trustsSession'>,
  ): Promise<Performed> {
    const { connections, signal, node, driver, trustsSession } = place;
    const { id, users } = subject;
    // The calls of a round run at the same time, so the cookies that one of them gets stay with it.
    const identity = f === SETUP ? subject.identity : new Identity(subject.identity);
    const purpose = f === SETUP || f === READ ? f : 'action';
    const retries = purpose === 'action' && test.retry === true && !this.isOnTrial;
    const mayGiveUp = retries && !isSerialKey(key) && !isHeldKey(key);
    const givesUpMs = mayGiveUp ? this.#givesUpMs(test, key, value) : undefined;
    const name = `${test.name}: ${f}`;
    using watchdog = this.#newWatchdog(signal, pauseMs);
    // A request that is held must not be repeated meanwhile.
    const patientMs = isHeldKey(key) ? Infinity : PATIENCE.multiple * this.survey.usualMs(test, f);
    const patienceMs = Math.round(pauseMs + Math.min(patientMs, PATIENCE.share * (watchdog.limitMs - pauseMs)));
    const exchange = this.#newExchange(name, watchdog, {
      connections,
      purpose,
      retries,
      givesUpMs,
      patienceMs,
      trustsSession,
      noveltyOf: purpose === SETUP ? undefined : this.#noveltyIn(name, purpose === READ),
    });
    const routes = this.#routesOf(node);
    const api = this.file.connect === undefined ? apiOf({ exchange, routes, users, identity }) : driver;
    const outcome = await locatedOutcome(name, f, exchange, async () => {
      if (purpose === 'read') return test.read?.(api, id);
      if (purpose === 'action') return test.actions[f]?.(api, id, Number(value));
      return adopt(await test.setup?.(api, String(id)), subject);
    });
    this.hasOwnClient ||= exchange.hasShownUrl;
    const { callMs, requestMs } = watchdog;
    const requests = exchange.requests.length;
    if (purpose === 'action' && requests === 1) this.#latenciesMs.set(test, callMs);
    if (this.isOnTrial && outcome.type === 'ok') this.survey.note(test, f, { callMs, requestMs, requests });
    return { outcome, exchange, usesOnlyLogin: subject.identity.isEmpty && !exchange.hasOwnHeaders };
  }

  /** `pauseMs` is the time for which the call will be held. */
  #newWatchdog(deadline: AbortSignal, pauseMs = 0): Watchdog {
    const { clock, callTimeoutMs = 0 } = this.run;
    const limitMs = this.isOnTrial ? Math.max(LONGEST_REQUEST_MS, callTimeoutMs) : this.limits.requestMs;
    return new Watchdog(clock, limitMs + pauseMs, deadline);
  }

  /** `name` is that of the function, with its test. */
  #newExchange(
    name: string,
    watchdog: Watchdog,
    setting: Omit<CallSetting, 'clock' | 'signal' | 'outcome' | 'isUsual'>,
  ): Exchange {
    const isUsual = (event: string): boolean => {
      const entry = `${name}: ${event}`;
      if (this.isOnTrial) this.#usual.add(entry);
      // A login that registers its user gets "already exists" from its second call on, which the trial has not seen.
      return name === LOGIN || this.#usual.has(entry);
    };
    const timing = { signal: watchdog.signal, onProgress: () => watchdog.renew() };
    return new Exchange({ ...setting, ...timing, clock: this.run.clock, outcome: this.file.outcome, isUsual });
  }

  /** `name` is that of an action or a read, with its test. */
  #noveltyIn(name: string, isRead: boolean): CallSetting['noveltyOf'] {
    return (request, response) => {
      if (!isRead && request.isReadOnly) return undefined;
      const kind = `${name} ${kindOfRequest(request)}`;
      if (this.isOnTrial) this.#answers.learn(kind, response);
      if (this.isOnTrial) return undefined;
      return isRead ? this.#answers.otherFormOf(kind, response) : this.#answers.noveltyOf(kind, response);
    };
  }

  #routesOf(node: Node): Routes {
    return new Routes(node, this.run.cluster, this.file);
  }

  #newConnections(): Connections {
    return new Connections(isAddressedByUser(ownershipOf(this.run.cluster)));
  }

  /** Each attempt at a setup gets a new id. A round without a setup gets its own at its first call. */
  #subjectOf(test: Test, key: Key, f: string): Subject | undefined {
    if (f !== SETUP && (this.#subjects.has(key) || test.setup !== undefined)) return this.#subjects.get(key);
    const [word = 'test'] = /[a-z]+/.exec(test.name.toLowerCase()) ?? [];
    // With a fixed width, no id is the start of another.
    const serial = String(++this.#ids).padStart(SERIAL_DIGITS, '0');
    const id = `${word.slice(0, ID_WORD_LENGTH)}-${hashString(this.run.id).toString(36)}-${serial}`;
    const subject = { id, identity: new Identity(this.#login), users: new Users(this.#exported) };
    if (f !== SETUP) this.#subjects.set(key, subject);
    return subject;
  }

  #givesUpMs(test: Test, key: Key, n: unknown): number | undefined {
    const random = this.run.random.fork(`giving up ${key} ${String(n)}`);
    if (random.float() >= GIVING_UP.share) return undefined;
    return Math.ceil(random.float() * GIVING_UP.latencies * (this.#latenciesMs.get(test) ?? 1));
  }
}

/** Adds to the message of a mistake its function, its line and the requests before it. */
async function locatedOutcome(name: string, f: string, exchange: Exchange, work: () => Promise<unknown>) {
  try {
    return await outcomeOf(exchange, work);
  } catch (error) {
    if (!isUsageError(error)) throw error;
    const requests = exchange.requests.filter(({ status }) => status !== undefined).map(storedRequest);
    const event = { f, value: null, index: 0, time: 0, process: 0 };
    const call = { invoke: { ...event, type: 'invoke' }, completion: { ...event, type: 'ok', requests } } as const;
    throw mistake(
      withCalls(`${name}: ${messageWithPlace(error)}`, requests.length > 0 ? [call] : []),
      error.hint ?? '',
    );
  }
}

/** Takes the id and the headers that a setup has returned, and returns what the history may show of them. */
function adopt(created: unknown, subject: Subject): unknown {
  const { id, headers } = isRecord(created) ? created : {};
  if (isRecord(headers)) subject.identity.add(headers);
  subject.id = id ?? subject.id;
  // An id that is an object may hold a token.
  return isNumber(id) || typeof id === 'string' ? { id } : null;
}

/** A round must not be played on data that was only partly created. */
function endOfSetup({ outcome, exchange }: Performed): Outcome {
  const last = exchange.requests.at(-1);
  if (outcome.type !== 'ok' || last === undefined || last.isExpected === true) return outcome;
  if (!isSuccess(last)) return { ...outcome, type: 'fail', error: { code: `http-${last.status}` } };
  const isPartial = hasSurprise(exchange.answers, exchange.setting.isUsual);
  return isPartial ? { ...outcome, type: 'fail', error: { code: 'partly-refused' } } : outcome;
}

/** Marks a read that was denied, although no login can help it any more. */
function asLost({ outcome, exchange }: Performed): Outcome {
  if (outcome.type === 'ok' || exchange.loggedOut === undefined) return outcome;
  return { ...outcome, error: { ...outcome.error, code: SESSION_LOST } };
}

function afterRepeat(first: Outcome, second: Outcome): Outcome {
  return { ...second, requests: [...(first.requests ?? []), ...(second.requests ?? [])] };
}

function isHeaderValue(value: unknown): boolean {
  return value === undefined || (typeof value === 'string' && /^[\s!-~]*$/.test(value));
}
