import { AsyncLocalStorage } from 'node:async_hooks';
import { clientNodes, labelOf, type Cluster, type Endpoint, type Node } from '../../src/control/cluster.js';
import { FaultlineError, isUsageError } from '../../src/errors.js';
import { asRefusal, looksLikeFailure } from '../../src/history/answered.js';
import { changesData } from '../../src/history/changes.js';
import type { OpError } from '../../src/history/op.js';
import { Failed, looksLikeTypo, messageWithPlace, opErrorOf } from '../../src/plugin/client-errors.js';
import type { Call } from '../../src/plugin/client.js';
import { whyUnreachable } from '../../src/plugin/reach.js';
import { Routing } from '../../src/plugin/routing.js';
import type { Run } from '../../src/plugin/system.js';
import type { OperationForm } from '../../src/plugin/operation.js';
import type { Workload } from '../../src/plugin/workload.js';
import { hide } from '../../src/secrets/hide.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { heeding } from '../../src/time/within.js';
import { workloads } from '../../runner/registry/built-ins.js';
import { started } from '../../runner/run/record/deadlines.js';
import { clip } from '../../runner/shared/text.js';
import { LoadTrial } from '../load-trial.js';
import { resolveHosts } from '../resolve-hosts.js';
import { UnservedCalls } from '../second-opinion/unserved.js';
import { closerOf, isEmitter, membersOf, preventResending } from './drivers.js';
import type { ClientFile } from './exports.js';
import { withPrefix } from './log-transactions.js';
import { callNamed } from '../../runner/shared/stalls/thread-watch.js';
import type { Functions, UserFunction } from './members.js';
import { mistake, show, USE_ADDRESS } from './mistake.js';
import { clientPortOf, fileNode, isCopy, isLoopback, leadsTo, nodesMatching } from './nodes.js';
import { withPauseStep } from './pause-step.js';
import { doubtAboutFailure, missingAwait, type Answer } from './rules.js';
import { Setups } from './setups.js';
import { SIZED_WORKLOADS, ValueSizes } from './value-sizes.js';
import { throwIfError, withKeys } from './values.js';
import { isRejection, statusError, Watch } from './watch.js';

const PRIMARY_INTERVAL_NS = 100 * NS_PER_MS;
/** Runs work that all calls share. Its connections must not be closed when the call that began it is abandoned. */
const outsideOfCalls = AsyncLocalStorage.snapshot();
export const PRIMARY_MS = 2000;
const CLOSE_MS = 500;
const MAX_MESSAGE_LENGTH = 500;
const MAX_LOGGED_ERRORS = 100;

export type Hook = 'setup' | 'create' | 'remove';

/** The result of the file's `connect`. */
export interface Connection extends AsyncDisposable {
  readonly db: unknown;
  /** The error that the driver has emitted, if any. */
  error?: unknown;
}

/** A search for the primary. */
interface Lookup {
  readonly node: Promise<Node>;
  /** The result, once there is one. */
  found?: Node;
  expiresNs: number;
}

/** A client file during one run. All calls into the file go through it. */
export class ClientFileSession {
  readonly workload: Workload;
  readonly functions: Functions;
  /** The nodes that have clients. */
  readonly nodes: readonly Node[];
  readonly clientPlace: Cluster['clientPlace'];
  /** Undefined if the driver cannot be watched, or has no choice because there is only one node. */
  readonly routing: Routing | undefined;
  /** Set if the file gets text instead of numbers. */
  readonly sizes: ValueSizes | undefined;
  /** The keys that may have been written, with their prefix. */
  readonly keys = new Set<string>();
  /** The keys for which the file's `create` has returned, without their prefix. */
  readonly created = new Set<string>();
  readonly loadTrial: LoadTrial = new LoadTrial(this);
  readonly unserved = new UnservedCalls((call, home) => this.loadTrial.note(call, home));
  /** Until the trial has passed, calls are observed closely, and an error that looks like a typo is taken for one. */
  isOnTrial = true;
  /** The wrong answer that has ended the trial, if the server is to blame for it. */
  wrongAnswer: string | undefined;
  readonly #port: string;
  readonly #hosts: Disposable;
  readonly #heldProgram: AsyncDisposable | undefined;
  readonly #logged = new Set<string>();
  readonly #closed = new WeakSet<object>();
  #usesAddress = false;
  /** Set until the file has talked to a node of a copy. */
  #mayMissCopy: boolean;
  #primary: Lookup | undefined;
  /** Deadlines do not keep the process alive, so it would exit silently on a promise that never settles. */
  #keepAlive: NodeJS.Timeout | undefined;
  /** How many calls of `guarded` are in progress. They share the timer. */
  #guards = 0;

  constructor(
    readonly file: ClientFile,
    readonly run: Run,
    readonly setups = new Setups(),
  ) {
    const { cluster, system, workload } = run;
    this.workload = workloads[workload] as Workload;
    this.functions = file.workloads[workload] ?? {};
    if (file.valueBytes !== undefined && SIZED_WORKLOADS.includes(workload))
      this.sizes = new ValueSizes(file.valueBytes, workload, run.seed);
    this.nodes = clientNodes(cluster);
    this.#port = clientPortOf(system);
    this.#mayMissCopy = isCopy(cluster);
    this.#hosts = resolveHosts(cluster);
    this.routing = cluster.nodes.length > 1 && file.program === undefined ? new Routing(run) : undefined;
    this.clientPlace = cluster.clientPlace;
    this.#heldProgram = file.program?.hold(this);
  }

  /** Whether the clients may pick their nodes. A program cannot be watched, but one that needs `primary` does not. */
  get routes(): boolean {
    if (this.file.program === undefined) return this.routing?.isPossible === true;
    return this.nodes.length > 1 && this.file.primary === undefined;
  }

  /** Starts the file's program, if it is one, so that no call has to wait for that. */
  async begin(signal: AbortSignal): Promise<void> {
    if (this.file.program !== undefined) await heeding(signal, this.file.program.running());
  }

  log(line: string): void {
    this.run.log(line);
  }

  async end(): Promise<void> {
    this.routing?.[Symbol.dispose]();
    this.#hosts[Symbol.dispose]();
    await this.#heldProgram?.[Symbol.asyncDispose]();
  }

  /** Whether the client says that it has this operation. */
  has(f: string): boolean {
    return f in this.functions;
  }

  formOf(f: string): OperationForm {
    return this.workload.operations[f] ?? {};
  }

  isWrite(call: Call): boolean {
    return changesData(call, this.workload.operations);
  }

  /** The prefix keeps a run apart from earlier runs and from real data. */
  storedKey(key: string): string {
    return `${this.run.id}-${key}`;
  }

  /** The call with the keys and values that the file sees. The keys that it writes are noted for `remove`. */
  asStored(call: Call): Call {
    const { keyless = false, isName = false, spansPartitions = false } = this.formOf(call.f);
    if (spansPartitions) return withPrefix(call, this.storedKey(''));
    const value = isName ? this.storedKey(String(call.value)) : call.value;
    if (keyless) return { f: call.f, value };
    const isWrite = this.isWrite(call);
    const sized = this.sizes?.withTexts(call) ?? call;
    const stored = withKeys(isName ? { ...call, value } : sized, this.workload.name, (key) => {
      const name = this.storedKey(key);
      if (isWrite) this.keys.add(name);
      return name;
    });
    return withPauseStep(stored, call.pauseMs);
  }

  /** Hides the passwords in an error and shortens it for the history. */
  redact({ code, message }: OpError): OpError {
    return message === undefined ? { code } : { code, message: clip(hide(message || code), MAX_MESSAGE_LENGTH) };
  }

  describe(error: unknown): string {
    if (error instanceof AggregateError && error.errors.length > 0) return this.describe(error.errors[0]);
    const isPlain = typeof error === 'object' && error !== null && !(error instanceof Error);
    let source = error;
    if (isPlain) source = 'message' in error ? error.message : show(error);
    return this.redact(opErrorOf(source)).message ?? '';
  }

  /** Runs work on behalf of the runner. Its errors name the file, and lose their passwords and their cause. */
  guarded<T>(work: () => Promise<T>): Promise<T> {
    if (this.#guards++ === 0) this.#keepAlive = setInterval(() => undefined, 60_000);
    return started(work).then(
      (result) => {
        this.#endGuard();
        return result;
      },
      (error: unknown) => {
        this.#endGuard();
        const message = this.describe(error);
        throw isUsageError(error) ? mistake(`${this.file.path}: ${message}`, error.hint ?? '') : new Error(message);
      },
    );
  }

  /** Calls an operation or hook on a connection. */
  async call(f: string, connection: Connection, args: readonly unknown[], signal: AbortSignal): Promise<Answer> {
    const perform = this.functions[f];
    if (perform === undefined) throw mistake(`the workload ${this.run.workload} calls ${f}`, `Export ${f}.`);
    signal.throwIfAborted();
    const watch = this.#watch();
    const work = (): unknown => perform(connection.db, ...args, signal);
    let result: unknown;
    if (this.isOnTrial) {
      result = await this.#callOnTrial(f, watch, work, signal);
    } else {
      try {
        result = await watch.runUntil(signal, () => callNamed(f, work));
      } catch (error) {
        throw error === signal.reason ? error : this.#meaningOfError(f, error, watch);
      }
    }
    this.#requireAddress(f, watch.peers);
    // The function may have caught the error.
    throwIfError(connection.error);
    watch.throwIfInDoubt();
    const isHandled = this.file.handledStatuses[f]?.includes(watch.status) === true;
    return { result, status: isHandled ? 0 : watch.status };
  }

  async callHook(f: Hook, connection: Connection, args: readonly unknown[], signal: AbortSignal) {
    const { status } = await this.call(f, connection, args, signal);
    const alreadyDone = f === 'remove' ? [404] : [409, 412];
    if (status >= 300 && !alreadyDone.includes(status)) throw statusError(status);
  }

  /** Rejects if the node cannot be reached, which proves that an operation had no effect. */
  async connect(node: Node, signal: AbortSignal): Promise<Connection> {
    const { connect } = this.functions;
    const address = fileNode(node, this.#port, this.run.systemOptions, () => (this.#usesAddress = true), this.nodes);
    if (connect === undefined) {
      const why = await heeding(signal, whyUnreachable(node.endpoint(this.#port)));
      if (why !== undefined) throw new Error(why);
      return { db: address, [Symbol.asyncDispose]: () => this.#close(address) };
    }
    const watch = this.#watch();
    using _peers = this.#mayMissCopy && this.isOnTrial ? watch.notePeers() : undefined;
    const opening = watch.run(() => this.#enter('connect', () => connect(address, signal)));
    try {
      const db = await heeding(signal, opening);
      if (db === undefined || db === null)
        throw mistake('connect returned nothing', 'Return the connection, which the other functions receive as db.');
      // It may fetch a token from elsewhere, and leave the connection to the first operation.
      this.#requireAddress('connect', watch.peers.filter(isLoopback));
      if (this.#closed.has(db))
        throw mistake('connect returned a connection that was already closed', 'Open a new one in each call.');
      const connection: Connection = { db, [Symbol.asyncDispose]: () => this.#close(db) };
      for (const driver of [db, ...membersOf(db)]) preventResending(driver);
      // A pool may be shared by all clients.
      if (isEmitter(db)) db.setMaxListeners(0).on('error', (error: unknown) => (connection.error = error));
      return connection;
    } catch (error) {
      opening.then((late) => this.#close(late)).catch(() => undefined);
      throw error;
    }
  }

  /** The node that takes the writes of a client at `home`. */
  async writerFor(home: Node, signal: AbortSignal): Promise<Node> {
    return this.file.primary === undefined ? home : this.primary(signal);
  }

  /** What `writerFor` would return, if that is known without waiting. */
  knownWriterFor(home: Node): Node | undefined {
    return this.file.primary === undefined ? home : this.#currentLookup()?.found;
  }

  /** All clients share one lookup, so that the file is asked at most 10 times a second. */
  primary(signal: AbortSignal): Promise<Node> {
    this.#primary = this.#currentLookup() ?? this.#lookUp();
    return heeding(signal, this.#primary.node);
  }

  /** Rejects unless the file's `ready`, if any, is satisfied. */
  async ready(signal: AbortSignal): Promise<void> {
    if (this.file.ready === undefined) return;
    const watch = this.#watch();
    const answer = await this.#ask('ready', this.file.ready, watch, signal);
    if (answer === false) throw new Error('ready returned false');
    if (answer !== true) watch.throwIfEndedInDoubt();
  }

  #endGuard(): void {
    if (--this.#guards === 0) clearInterval(this.#keepAlive);
  }

  async #callOnTrial(f: string, watch: Watch, work: () => unknown, signal: AbortSignal): Promise<unknown> {
    using _peers = this.#mayMissCopy ? watch.notePeers() : undefined;
    const { mayNotWait } = this.formOf(f);
    const entered = (): Promise<unknown> =>
      this.#enter(f, work).catch((error: unknown) => {
        throw this.#meaningOfError(f, error, watch);
      });
    const { result, isEarly } = await watch.runStrictly(
      this.file.path,
      entered,
      signal,
      mayNotWait === 'if-unanswered',
    );
    if (!isEarly || mayNotWait === true) return result;
    throw missingAwait(f);
  }

  #currentLookup(): Lookup | undefined {
    return this.run.clock.now() < (this.#primary?.expiresNs ?? 0) ? this.#primary : undefined;
  }

  #lookUp(): Lookup {
    const node = outsideOfCalls(() => this.#findPrimary())
      .then((found) => (lookup.found = found))
      .finally(() => (lookup.expiresNs = this.run.clock.now() + PRIMARY_INTERVAL_NS));
    const lookup: Lookup = { node, expiresNs: Infinity };
    return lookup;
  }

  async #findPrimary(): Promise<Node> {
    const { primary } = this.file;
    const answer =
      typeof primary === 'function'
        ? await this.#ask('primary', primary, this.#watch(), this.run.clock.within(PRIMARY_MS))
        : primary;
    const [node, other] = nodesMatching(answer, this.nodes, this.#port);
    if (node !== undefined && other === undefined) return node;
    const problem = `${show(answer)}, which matches ${node === undefined ? 'no node' : 'several nodes'}`;
    if (typeof primary === 'function') throw new FaultlineError('no-primary', `primary returned ${problem}`);
    throw mistake(`primary is ${problem}`, `Choose from: ${this.nodes.map(labelOf).join(', ')}.`);
  }

  #ask(f: string, question: UserFunction, watch: Watch, signal: AbortSignal): Promise<unknown> {
    const expected = this.run.cluster.nodes.filter(({ instance }) => instance?.hasClients || !instance?.isImplied);
    const nodes = expected.map((node) => fileNode(node, this.#port, this.run.systemOptions));
    const answer = watch.run(() => this.#enter(f, () => question(nodes, signal)));
    return heeding(signal, answer);
  }

  async #enter(f: string, work: () => unknown): Promise<unknown> {
    try {
      return await callNamed(f, work);
    } catch (error) {
      if (!this.isOnTrial) throw error;
      if (looksLikeTypo(error))
        throw mistake(`${f}: ${messageWithPlace(error)}`, 'Look for a typo or a missing await.');
      throw error instanceof TypeError && error.cause === undefined ? new Error(messageWithPlace(error)) : error;
    }
  }

  #meaningOfError(f: string, error: unknown, watch: Watch): unknown {
    const doubt = error instanceof Failed ? doubtAboutFailure(watch, error) : undefined;
    return doubt ?? this.#withStatus(f, error, watch.status);
  }

  /**
   * After a status such as 409, `failed` reports a refusal, and any other error leaves the outcome unknown. An error
   * that names a failure of the service, such as a missing leader, stays as it is.
   */
  #withStatus(f: string, error: unknown, status: number): unknown {
    if (!isRejection(this.formOf(f), status) || isUsageError(error)) return error;
    if (error instanceof Failed) return looksLikeFailure(error.error) ? error : new Failed(asRefusal(f, error.error));
    const message = this.describe(error);
    return looksLikeFailure({ code: opErrorOf(error).code, message }) ? error : statusError(status, new Error(message));
  }

  /**
   * A client with a fixed address would test some other server, which no fault reaches. To have read the node's address
   * is no proof, so in a copy its first connections must lead to a node too.
   */
  #requireAddress(f: string, peers: readonly Endpoint[]): void {
    if (this.isOnTrial && !this.#usesAddress && f !== 'setup')
      throw mistake(`${f} ignores the address of the node`, USE_ADDRESS);
    const { nodes } = this.run.cluster;
    if (peers.some((peer) => nodes.some((node) => leadsTo(peer, node, this.#port)))) this.#mayMissCopy = false;
    const [peer] = peers;
    if (!this.#mayMissCopy || peer === undefined) return;
    throw mistake(`${f} talks to ${peer.host}:${peer.port}, which is not a node of the copy`, USE_ADDRESS);
  }

  async #close(db: unknown): Promise<void> {
    const closer = closerOf(db);
    const { close = () => closer?.() } = this.functions;
    if (closer !== undefined && !('close' in this.functions)) this.#closed.add(db as object);
    const signal = this.run.clock.within(CLOSE_MS);
    const closing = this.#watch().run(() => close(db, signal));
    await heeding(signal, closing).catch((error: unknown) => this.#log('close failed', error));
  }

  #watch(): Watch {
    return new Watch((error) => this.#log('unhandled error', error));
  }

  #log(what: string, error: unknown): void {
    const line = `${this.file.path}: ${what}: ${this.describe(error)}`;
    if (this.#logged.has(line) || this.#logged.size >= MAX_LOGGED_ERRORS) return;
    this.#logged.add(line);
    this.run.log(line);
  }
}
