/** Plays each test with one client and no faults. What goes wrong here is no race, but a mistake or an ordinary bug. */
import { formatDuration } from '../../runner/index.js';
import { clientNodes, labelOf, type Node } from '../../src/control/cluster.js';
import { isAddressedByUser, ownershipOf } from '../../src/control/ownership.js';
import { isUsageError } from '../../src/errors.js';
import type { Op, Operation } from '../../src/history/op.js';
import type { RecordedRequest } from '../../src/history/requests.js';
import { messageWithPlace } from '../../src/plugin/client-errors.js';
import type { Call, Client, Outcome } from '../../src/plugin/client.js';
import { PATIENCE_MS } from '../../src/plugin/limits.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { stretched } from '../../src/time/timeout-factor.js';
import { mistake } from '../../targets/client-file/mistake.js';
import { firstStartMs } from '../../targets/recognize/complete.js';
import type { Session } from '../client.js';
import { Entrances } from './entrances.js';
import { NO_RESPONSE } from '../requests/exchange.js';
import { failureIn, unsettledIn } from '../judge/failure.js';
import { functionsOf, isCompared, READ, SETUP, type Test } from '../file.js';
import { hasWorked, isAction, isAnswered, keyOf, statusOf } from '../round.js';
import { repeatedWhileWrong } from '../repeated-read.js';
import { drawScript } from '../play/script.js';
import { numbered } from '../serial/scenarios.js';
import { ServerLogs } from './server-logs.js';
import { withCalls } from '../proof/steps.js';
import { hintAbout, hintFor, LOG_IN, refuseBlindTest, refuseUnsuccessful } from './trial-mistakes.js';

/** Each request has a shorter limit of its own. */
const CALL_MS = 120_000;
const CHECK_MS = 5000;
const PAUSE_MS = 200;
/** An application may answer with 500 while its migrations are still running. */
const ERRORS_MS = 8000;
/** An action may need others before it, so it gets this many rounds to succeed once. */
const MAX_ROUNDS = 10;
/** What a proxy answers until the application behind it is up. */
const STARTING = [502, 503, 504];

const ORDINARY = 'There was one client and no fault, so this is a mistake in the test or an ordinary bug.';
const LOGIN_FAILED = 'Check its path and its credentials. If that status is harmless, name it in answeredBy.';
const AFTER_ALL =
  'read must work after every action. If one has removed the data, let read return that response, with answeredBy ' +
  'for a 401. Otherwise:';
const SHARED =
  'The test passes alone, but not between the calls of other rounds. Each round needs data of its own: use its id ' +
  'in every path, and reset nothing that other rounds use.';

/** A call of the trial that was not answered. It may be, once the application has started. */
class Setback extends Error {
  constructor(
    readonly mistake: Error,
    readonly isStarting: boolean,
  ) {
    super(mistake.message);
  }
}

/** Throws a usage error that shows the calls, unless every test passes at the first node, and all nodes answer. */
export async function tryTests(session: Session, signal: AbortSignal): Promise<void> {
  const { clock, cluster, system, waiting } = session.run;
  const { isFresh = false } = cluster;
  const logs = await ServerLogs.fromNow(session.run, session.file.prepare !== undefined);
  const startNs = clock.now();
  const entrances = new Entrances(session.file, session.run, signal);
  let answeringNs: number | undefined;
  for (let attempt = 1; ; attempt++) {
    const trial = new Trial(session, attempt, signal);
    try {
      session.forgetTrial();
      await trial.play();
      refuseShortTimeout(session);
      session.isOnTrial = false;
      return;
    } catch (error) {
      signal.throwIfAborted();
      if (await entrances.switchToTls(trial.requests)) continue;
      if (!(error instanceof Setback)) throw entrances.withAlternatives(error, trial.requests);
      if (isFresh) logs.refuseExited();
      if (!error.isStarting) answeringNs ??= clock.now();
      const hasWaited = (sinceNs = Infinity, ms: number): boolean => clock.now() - sinceNs > stretched(ms) * NS_PER_MS;
      const isLate = hasWaited(startNs, firstStartMs(system.startMs));
      if (!isFresh || isLate || hasWaited(answeringNs, ERRORS_MS))
        throw await logs.explain(entrances.withAlternatives(error.mistake, trial.requests), error.isStarting);
      waiting?.(`the application to answer: ${error.message.split('\n').at(-1)?.trim()}`);
      await clock.sleep(PAUSE_MS, signal);
    }
  }
}

/** Under such a timeout, a correct application would seem to be stuck. */
function refuseShortTimeout({ survey, run }: Session): void {
  const { callTimeoutMs = Infinity, adaptsTimeout } = run;
  const neededMs = Math.round(survey.slowestRequestMs());
  if (adaptsTimeout === true || neededMs < callTimeoutMs) return;
  throw mistake(
    `a request takes ${formatDuration(neededMs)}, but the call timeout is ${formatDuration(callTimeoutMs)}`,
    'Raise --call-timeout, or remove it, so that it follows the speed of the application.',
  );
}

interface RoundSetting {
  /** The actions to make once each, instead of random calls. */
  readonly actions?: readonly string[];
  /** With this hint for its failure, the round is also judged. */
  readonly hint?: string;
  readonly halfway?: () => Promise<void>;
}

class Trial {
  /** All that it has sent so far. */
  readonly requests: RecordedRequest[] = [];
  #events = 0;
  #rounds = 0;

  constructor(
    private readonly session: Session,
    private readonly attempt: number,
    private readonly signal: AbortSignal,
  ) {}

  async play(): Promise<void> {
    const { file, run } = this.session;
    const [first, ...others] = clientNodes(run.cluster) as [Node, ...Node[]];
    if (file.login !== undefined) await this.#logIn(first);
    await using client = await this.#open(first);
    for (const test of file.tests) await this.#playAlone(client, test);
    const lasting = file.tests.filter((test) => test.expires !== true);
    if (!file.tests.every(isCompared)) await this.#playNested(client, [...lasting, ...lasting]);
    // Data that expires may not last through the rounds of all other tests.
    for (const test of file.tests.filter((test) => test.expires)) await this.#playNested(client, [test, test]);
    for (const node of others) {
      await using other = await this.#open(node);
      await this.#round(other, file.tests[0] as Test, { hint: ORDINARY });
    }
  }

  async #open(node: Node): Promise<Client> {
    try {
      return await this.session.open(node, this.#deadline);
    } catch (error) {
      if (isUsageError(error)) throw error;
      const message = `connect failed at ${labelOf(node)}: ${messageWithPlace(error)}`;
      throw new Setback(mistake(message, 'Check connect, and the port that it gets.'), true);
    }
  }

  async #logIn(node: Node): Promise<void> {
    const login = await this.#record({ f: 'login', value: null }, () => this.session.logIn(node, this.#deadline));
    if (!hasWorked(login)) throw unanswered('login failed', [login], loginHint(login));
  }

  /** Plays rounds until each function of the test has worked once. */
  async #playAlone(client: Client, test: Test): Promise<void> {
    this.session.run.waiting?.(`a trial of the test ${test.name}`);
    const needed = test.setup === undefined ? functionsOf(test) : [SETUP, ...functionsOf(test)];
    const rounds: (readonly Operation[])[] = [];
    const lacking = (): readonly string[] =>
      needed.filter((f) => !rounds.flat().some((call) => call.invoke.f === f && hasWorked(call)));
    // An action may spoil the round for all others, as a deletion does.
    const maxRounds = isCompared(test) ? 2 * (MAX_ROUNDS + needed.length) : MAX_ROUNDS;
    let lackedBefore = Infinity;
    while (lacking().length > 0 && rounds.length < maxRounds) {
      // Random calls are needed only for an action that needs others before it.
      const isAimed = isCompared(test) && (lacking().length < lackedBefore || rounds.length % 2 === 0);
      lackedBefore = lacking().length;
      rounds.push(await this.#round(client, test, isAimed ? { actions: lacking() } : {}));
    }
    // A wrong path also breaks the rules, and is the better explanation.
    for (const f of lacking()) refuseUnsuccessful(test, f, rounds);
    refuseBlindTest(test, rounds, this.session.hasOwnClient);
    for (const round of rounds) await this.#judge(client, test, round, ORDINARY);
  }

  /** Plays each round in the middle of the one before. In the load, rounds that share data would be false alarms. */
  async #playNested(client: Client, [test, ...inner]: readonly Test[]): Promise<void> {
    if (test === undefined) return;
    // A test without rules may only disturb the others here, and one action is enough for that.
    const actions = isCompared(test) && { actions: [this.session.survey.openerOf(test) ?? READ] };
    await this.#round(client, test, { ...actions, hint: SHARED, halfway: () => this.#playNested(client, inner) });
  }

  async #round(client: Client, test: Test, { actions, hint, halfway }: RoundSetting): Promise<Operation[]> {
    const key = keyOf(test, `t${this.attempt}r${++this.#rounds}`);
    const random = this.session.run.random.fork(`trial ${this.#rounds}`);
    const chosen = actions?.filter((f) => f !== SETUP && f !== READ);
    const calls = chosen === undefined ? drawScript(test, random).flat() : numbered(random.shuffle(chosen));
    const round: Operation[] = [];
    const perform = async (call: Call): Promise<void> => void round.push(await this.#call(client, test, call, round));
    if (test.setup !== undefined) await perform({ f: SETUP, key, value: null });
    for (const [i, call] of calls.entries()) {
      if (i === Math.floor(calls.length / 2)) await halfway?.();
      await perform({ ...call, key });
    }
    if (test.read !== undefined) await perform({ f: READ, key, value: null });
    if (hint !== undefined) await this.#judge(client, test, round, hint);
    return round;
  }

  /** Makes a call that must be answered, unless the test has said that an action or a read may be refused. */
  async #call(client: Client, test: Test, call: Call, earlier: readonly Operation[]): Promise<Operation> {
    const made = await this.#record(call, (invoke) => {
      const perform = (): Promise<Outcome> => client.invoke(call, this.#deadline);
      const setting = {
        test,
        roundNow: () => [...earlier, { invoke }],
        clock: this.session.run.clock,
        limitMs: CALL_MS,
      };
      return call.f === READ ? repeatedWhileWrong(perform, setting) : perform();
    });
    const status = statusOf(made);
    const { type, error } = made.completion ?? {};
    const wasRefused = type === 'fail' && call.f !== SETUP && error?.code !== NO_RESPONSE && (status ?? 0) < 500;
    if (isAnswered(made) || (wasRefused && status !== 401)) return made;
    // Without rules, a 500 for an action that comes out of turn is only a warning, as it is in the load.
    const isOutOfTurn = status === 500 && isAction(made) && earlier.some(isAction);
    if (isOutOfTurn && isCompared(test) && test.noErrors !== true) return made;
    const hint = hintFor(made) ?? (status === undefined && error?.code !== 'exception' ? this.#silence : ORDINARY);
    const mayBeSpoiled = isCompared(test) && call.f === READ && earlier.some(isAction) && status !== undefined;
    throw unanswered(
      `${test.name}: ${call.f} failed`,
      [...earlier, made],
      mayBeSpoiled ? `${AFTER_ALL} ${hint}` : hint,
    );
  }

  get #silence(): string {
    const { cluster } = this.session.run;
    if (isAddressedByUser(ownershipOf(cluster)))
      return 'Check that the server is running, and that the address has https:// if it speaks TLS.';
    return 'If another service or port answers HTTP, export service and port.';
  }

  async #judge(client: Client, test: Test, played: readonly Operation[], hint: string): Promise<void> {
    const { file, run } = this.session;
    const failure = failureIn(test, played, CHECK_MS);
    if (typeof failure === 'object')
      throw mistake(withCalls(`${test.name}: ${failure.text}`, failure.calls), hint + hintAbout(test, failure));
    const settleMs = file.settleMs ?? PATIENCE_MS;
    const limit = run.clock.within(settleMs, this.signal);
    let unsettled = unsettledIn(test, played);
    while (unsettled !== undefined) {
      this.signal.throwIfAborted();
      const message = `${test.name}: after ${formatDuration(stretched(settleMs))}, ${unsettled.text}`;
      if (limit.aborted)
        throw mistake(
          withCalls(message, unsettled.calls),
          `${hint} Is the worker running? If it is slow, export settleMs.`,
        );
      run.waiting?.(`eventually to hold in a trial of the test ${test.name}`);
      await run.clock.sleep(PAUSE_MS, this.signal);
      const read = { f: READ, key: unsettled.wrong.invoke.key ?? '', value: null };
      unsettled = unsettledIn(test, [...played, await this.#call(client, test, read, played)]);
    }
  }

  async #record(call: Call, perform: (invoke: Op) => Promise<Outcome>): Promise<Operation> {
    const event = () => ({ ...call, index: this.#events++, time: this.session.run.clock.now(), process: 0 });
    const invoke = { ...event(), type: 'invoke' as const };
    const outcome = await perform(invoke);
    this.requests.push(...(outcome.requests ?? []));
    this.signal.throwIfAborted();
    return { invoke, completion: { ...event(), ...outcome } };
  }

  get #deadline(): AbortSignal {
    return this.session.run.clock.within(CALL_MS, this.signal);
  }
}

/** The usual hint for a 401 or 403 would ask for a login. */
function loginHint(login: Operation): string {
  const hint = hintFor(login);
  return hint === undefined || hint === LOG_IN || statusOf(login) === 404 ? LOGIN_FAILED : hint;
}

/** The error for the last of these calls. Waiting helps only if the application may not be ready yet. */
function unanswered(message: string, calls: readonly Operation[], hint: string): Error {
  const last = calls.at(-1) as Operation;
  const error = mistake(withCalls(message, calls), hint);
  const status = statusOf(last);
  const code = last.completion?.error?.code;
  if (status === undefined) return new Setback(error, code !== 'exception');
  return status >= 500 ? new Setback(error, STARTING.includes(status)) : error;
}
