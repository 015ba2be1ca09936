import type { Node } from '../../src/control/cluster.js';
import { isUsageError } from '../../src/errors.js';
import { DAMAGED_VALUE, MALFORMED } from '../../src/history/answered.js';
import { READ_REPLICA } from '../../src/history/replicas.js';
import { BadFailure, Failed, failureOf, messageWithPlace, opErrorOf } from '../../src/plugin/client-errors.js';
import type { Call, Client, Outcome } from '../../src/plugin/client.js';
import { isLogTransaction, partialIn, withPartialResults } from '../../src/plugin/log-transactions.js';
import type { FollowedCall } from '../../src/plugin/routing.js';
import { EVENTUAL, isDelivery, isLevel, letsReadsLag } from '../../runner/registry/promises.js';
import { started } from '../../runner/run/record/deadlines.js';
import type { Identity } from './calling.js';
import { describeError, redact } from './error-text.js';
import { withoutPrefix } from './log-transactions.js';
import { mistake, orTrustClient } from './mistake.js';
import { withoutKeyPrefix } from './ranges.js';
import { resultOf } from './rules.js';
import type { ClientFileSession } from './session.js';
import { argumentsOf, numberOf, numberOfText, outcomeOf } from './values.js';

interface Attempt {
  readonly outcome: Outcome;
  /** The node that faultline chose for the call. Undefined if no primary was found. */
  readonly node: Node | undefined;
  /** The node to which the driver was seen to send the call. */
  readonly routedTo?: string | undefined;
}

const UNFOLLOWED: FollowedCall = { run: (work) => work(), end: () => undefined };

/**
 * One logical client, with a connection to each node that it has needed. Every error after connecting leaves the
 * outcome unknown, because an operation may consist of several requests.
 */
export class FileClient implements Client {
  readonly #connections = new Map<Node, Client>();
  /** Where each operation last succeeded. */
  readonly #nodeOf = new Map<string, Node>();

  constructor(
    private readonly session: ClientFileSession,
    private readonly home: Node,
    private readonly identity?: Identity,
  ) {}

  static async opened(session: ClientFileSession, home: Node, signal: AbortSignal, identity?: Identity) {
    const client = new FileClient(session, home, identity);
    await client.open(signal);
    return client;
  }

  /** Connects ahead of the first call, unless all calls go to the primary. */
  async open(signal: AbortSignal): Promise<void> {
    if (this.#readsAtHome && !this.#connections.has(this.home)) await this.#connectTo(this.home, signal);
  }

  /** Usually, the node is known and connected. That path has few promises, because a scope makes each of them dear. */
  invoke(call: Call, signal: AbortSignal): Promise<Outcome> {
    const node = this.#knownNodeFor(call);
    const connection = node && this.#connections.get(node);
    if (node === undefined || connection === undefined) return this.#connectAndSend(call, node, signal);
    return this.#send(call, node, connection, signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#connections.values()].map((connection) => connection[Symbol.asyncDispose]()));
  }

  /** Until a node is chosen and connected, the call cannot have had an effect. */
  async #connectAndSend(call: Call, knownNode: Node | undefined, signal: AbortSignal): Promise<Outcome> {
    let node = knownNode;
    let connection: Client;
    try {
      node ??= await this.session.writerFor(this.home, signal);
      connection = this.#connections.get(node) ?? (await this.#connectTo(node, signal));
    } catch (error) {
      return this.#recorded(call, { outcome: this.#unsent(node, error), node });
    }
    return await this.#send(call, node, connection, signal);
  }

  #send(call: Call, node: Node, connection: Client, signal: AbortSignal): Promise<Outcome> {
    const { session } = this;
    const followed =
      session.routing?.follow(node, session.storedKey(String(call.key ?? '')) || undefined) ?? UNFOLLOWED;
    return started(() => followed.run(() => connection.invoke(call, signal))).then(
      (outcome) => this.#recorded(call, { outcome, node, routedTo: followed.end() }),
      (error: unknown) => {
        followed.end();
        return this.#recorded(call, { outcome: this.#outcomeOfError(call, error), node });
      },
    );
  }

  #recorded(call: Call, attempt: Attempt): Outcome {
    const { f } = call;
    const hasPrefixes = isLogTransaction(this.session.formOf(f), call);
    const outcome = hasPrefixes ? withoutPrefix(attempt.outcome, this.session.storedKey('')) : attempt.outcome;
    if (outcome.type === 'ok') this.#nodeOf.set(f, attempt.node ?? this.home);
    const redacted = outcome.type === 'ok' ? outcome : { ...outcome, error: redact(outcome.error) };
    const answerer = this.#answererOf(attempt);
    return answerer === undefined ? redacted : { ...redacted, node: answerer };
  }

  #unsent(node: Node | undefined, error: unknown): Outcome {
    if (isUsageError(error)) throw error;
    const code = node === undefined ? 'no-primary' : 'open-failed';
    return { type: 'fail', error: { code, message: describeError(error) } };
  }

  #outcomeOfError(call: Call, error: unknown): Outcome {
    const { session } = this;
    const outcome = this.#meaningOfError(call, error);
    if (!isLogTransaction(session.formOf(call.f), call)) return outcome;
    return withPartialResults(call.f, session.asStored(call), outcome, partialIn(error));
  }

  #meaningOfError(call: Call, error: unknown): Outcome {
    const { session } = this;
    const { f } = call;
    if (isUsageError(error)) throw error;
    if (error instanceof Failed) return { type: 'fail', error: failureOf(f, session.formOf(f), error) };
    if (error instanceof BadFailure)
      return { type: 'info', error: { code: 'bad-outcome', message: messageWithPlace(error) } };
    const type = session.file.adapter?.onlyReads(call, session.run) === true ? 'fail' : 'info';
    return { type, error: { code: opErrorOf(error).code, message: describeError(error) } };
  }

  /** The node to record with an outcome. Undefined means the client's own, or an unknown one if its driver routes. */
  #answererOf({ node, routedTo }: Attempt): string | undefined {
    if (this.session.routes) return routedTo;
    return node === this.home ? undefined : node?.name;
  }

  /**
   * Replicas that promise nothing are not read, because lagging behind is no violation there. An isolation level is
   * about transactions, and says nothing of replicas unless it lets them lag. Nor does a promise of delivery.
   */
  get #readsAtHome(): boolean {
    const { file, run } = this.session;
    const promise = run.promise === EVENTUAL ? EVENTUAL : file.promise(run.workload);
    if (file.primary === undefined) return true;
    return promise !== undefined && !isDelivery(promise) && (!isLevel(promise) || letsReadsLag(promise));
  }

  /** A message's handle and a reader's position belong to one connection, whichever node is the primary by now. */
  #knownNodeFor(call: Call): Node | undefined {
    const { session, home } = this;
    if (call.f === READ_REPLICA) return home;
    const { follows = '', atPrimary = false } = session.formOf(call.f);
    const isLocal = !atPrimary && !session.isWrite(call) && this.#readsAtHome;
    return this.#nodeOf.get(follows) ?? (isLocal ? home : session.knownWriterFor(home));
  }

  async #connectTo(node: Node, signal: AbortSignal): Promise<Client> {
    const { session } = this;
    const connect = (): Promise<Client> => connectTo(session, node, signal, this.identity);
    const connection = await (session.routing?.as(node, connect) ?? connect());
    this.#connections.set(node, connection);
    return connection;
  }
}

async function connectTo(
  session: ClientFileSession,
  node: Node,
  signal: AbortSignal,
  identity?: Identity,
): Promise<Client> {
  const connection = await session.connect(node, signal, identity);
  return {
    [Symbol.asyncDispose]: () => connection[Symbol.asyncDispose](),
    invoke: (call, deadline) => {
      const form = session.formOf(call.f);
      const args = session.file.adapter === undefined ? argumentsOf(form, session.asStored(call)) : [call];
      const answering = session.call(call.f, connection, args, deadline);
      return answering.then((answer) => interpret(session, call, resultOf(form, call, session.isWrite(call), answer)));
    },
  };
}

function interpret(session: ClientFileSession, call: Call, returned: unknown): Outcome {
  const form = session.formOf(call.f);
  const result = session.file.adapter?.spelledOut(form, call, returned) ?? returned;
  const outcome = converted(session, call, result);
  if (form.result === 'pairs' && outcome.type === 'ok')
    return { ...outcome, value: withoutKeyPrefix(outcome.value, session.storedKey('')) };
  if (form.refusal === undefined || outcome.type === 'info') return outcome;
  return session.affirmations.weigh(call.f, returned, outcome, session.isOnTrial);
}

/** After the trial, a result of the wrong form is either the server's fault, or an error that the file let pass. */
function converted(session: ClientFileSession, call: Call, result: unknown): Outcome {
  const form = session.formOf(call.f);
  const toNumber = session.sizes === undefined ? numberOf : numberOfText;
  try {
    // The results of a log's transaction name its partitions as the file knows them.
    return outcomeOf(form, isLogTransaction(form, call) ? session.asStored(call) : call, result, toNumber);
  } catch (error) {
    if (session.isOnTrial || !isUsageError(error)) throw error;
    // Any data is a valid identifier, so only the file can have spoiled it.
    if (form.result === 'identifier') throw error;
    // The trial has shown that the file passes on the longest text whole.
    if (error.code === DAMAGED_VALUE) return { type: 'info', error: { code: DAMAGED_VALUE, message: error.message } };
    if (!session.file.isTrusted) throw mistake(error.message, orTrustClient(session.file, error.hint));
    return { type: 'info', error: { code: MALFORMED, message: error.message } };
  }
}
