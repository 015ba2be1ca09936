import { clientNodes, labelOf, type Cluster, type Endpoint, type Node } from '../../src/control/cluster.js';
import { hasDisposableData } from '../../src/control/ownership.js';
import { FaultlineError, isUsageError } from '../../src/errors.js';
import { asRefusal, looksLikeFailure } from '../../src/history/answered.js';
import { changesData } from '../../src/history/changes.js';
import { isShaped } from '../../src/history/shaped-keys.js';
import { Failed, looksLikeTypo, messageWithPlace, opErrorOf } from '../../src/plugin/client-errors.js';
import type { Call } from '../../src/plugin/client.js';
import { partialIn } from '../../src/plugin/log-transactions.js';
import { whyUnreachable } from '../../src/plugin/reach.js';
import { Routing } from '../../src/plugin/routing.js';
import type { Run } from '../../src/plugin/system.js';
import type { OperationForm } from '../../src/plugin/operation.js';
import type { Workload } from '../../src/plugin/workload.js';
import { heeding } from '../../src/time/within.js';
import { workloads } from '../../runner/registry/built-ins.js';
import { started } from '../../runner/run/record/deadlines.js';
import { LoadTrial } from '../load-trial.js';
import { resolveHosts } from '../resolve-hosts.js';
import { UnservedCalls } from '../second-opinion/unserved.js';
import { outsiderAt, type Identity, type UserClient } from './calling.js';
import { closerOf, isEmitter, membersOf, preventResending } from './drivers.js';
import { describeError } from './error-text.js';
import { withPrefix } from './log-transactions.js';
import { callNamed } from '../../runner/shared/stalls/thread-watch.js';
import type { Functions, UserFunction } from './members.js';
import { mistake, show, USE_ADDRESS } from './mistake.js';
import { clientPortOf, fileNode, isCopy, isLoopback, leadsTo, nodesMatching } from './nodes.js';
import { withPauseStep } from './pause-step.js';
import { PrimarySearch } from './primary.js';
import { withStoredKeys } from './ranges.js';
import { Affirmations, doubtAboutFailure, missingAwait, typo, type Answer } from './rules.js';
import { Setups } from './setups.js';
import { SIZED_WORKLOADS, ValueSizes } from './value-sizes.js';
import { throwIfError, withKeys } from './values.js';
import { isRejection, statusError, Watch } from './watch.js';

export const PRIMARY_MS = 2000;
const CLOSE_MS = 500;
const MAX_LOGGED_ERRORS = 100;

/** The functions that have returned at least once. Their later errors are not taken for typos. */
const worked = new WeakSet<UserFunction>();

export type Hook = 'setup' | 'create' | 'remove';

/** The result of the file's `connect`. */
export interface Connection extends AsyncDisposable {
  readonly db: unknown;
  /** The error that the driver has emitted, if any. */
  error?: unknown;
  /** Whether an unhandled error ends the run. It does in the load of an adapter, which must handle its own. */
  readonly isStrict?: boolean;
}

/** A client file, or the client of an adapter, during one run. All calls into it go through the session. */
export class ClientFileSession {
  readonly workload: Workload;
  /** The hooks, which a client file keeps together with its operations. */
  readonly functions: Functions;
  readonly operations: Functions;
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
  affirmations = new Affirmations();
  readonly loadTrial: LoadTrial = new LoadTrial(this);
  readonly unserved = new UnservedCalls((call, home) => this.loadTrial.note(call, home));
  /** Until the trial has passed, calls are observed closely, and an error that looks like a typo is taken for one. */
  isOnTrial = true;
  /** The wrong answer that has ended the trial, if the server is to blame for it. */
  wrongAnswer: string | undefined;
  /** Whether the trial has shown that the system keeps long keys apart. */
  takesLongKeys = false;
  readonly #port: string;
  readonly #hosts: Disposable;
  readonly #heldProgram: AsyncDisposable | undefined;
  readonly #logged = new Set<string>();
  readonly #closed = new WeakSet<object>();
  #usesAddress: boolean;
  /** Set until the file has talked to a node of a copy. */
  #mayMissCopy: boolean;
  readonly #primary: PrimarySearch;
  /** Deadlines do not keep the process alive, so it would exit silently on a promise that never settles. */
  #keepAlive: NodeJS.Timeout | undefined;
  /** How many calls of `guarded` are in progress. They share the timer. */
  #guards = 0;

  constructor(
    readonly file: UserClient,
    readonly run: Run,
    readonly setups = new Setups(),
  ) {
    const { cluster, system, workload } = run;
    this.workload = workloads[workload] as Workload;
    this.functions = file.workloads[workload] ?? {};
    this.operations = file.adapter?.operations ?? this.functions;
    if (file.valueBytes !== undefined && SIZED_WORKLOADS.includes(workload))
      this.sizes = new ValueSizes(file.valueBytes, workload, run.seed);
    this.nodes = clientNodes(cluster);
    this.#port = clientPortOf(system);
    this.#usesAddress = file.adapter !== undefined;
    this.#mayMissCopy = isCopy(cluster);
    this.#hosts = resolveHosts(cluster);
    const mayRoute = file.adapter?.routes ?? (cluster.nodes.length > 1 && file.program === undefined);
    this.routing = mayRoute ? new Routing(run) : undefined;
    this.#primary = new PrimarySearch(run.clock, () => this.#findPrimary());
    this.clientPlace = cluster.clientPlace;
    this.#heldProgram = file.program?.hold(this);
  }

  /** Whether the clients may pick their nodes. A program cannot be watched, but one that needs `primary` does not. */
  get routes(): boolean {
    if (this.file.program === undefined) return this.file.adapter?.routes ?? this.routing?.isPossible === true;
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
    return f in this.operations;
  }

  formOf(f: string): OperationForm {
    return this.workload.operations[f] ?? {};
  }

  isWrite(call: Call): boolean {
    return changesData(call, this.workload.operations);
  }

  /** The prefix keeps a run apart from earlier runs and from real data. */
  storedKey(key: string): string {
    return this.file.adapter === undefined ? `${this.run.id}-${key}` : key;
  }

  /** The call with the keys and values that the file sees. The keys that it writes are noted for `remove`. */
  asStored(call: Call): Call {
    if (this.file.adapter !== undefined) return call;
    if (this.workload.operations[call.f]?.packing !== undefined) return this.#withStoredKeys(call);
    const { keyless = false, isName = false, spansPartitions = false } = this.formOf(call.f);
    if (spansPartitions) return withPrefix(call, this.storedKey(''));
    const value = isName ? this.storedKey(String(call.value)) : call.value;
    if (keyless) return { f: call.f, value };
    const isWrite = this.isWrite(call);
    const sized = this.sizes?.withTexts(call) ?? call;
    const stored = withKeys(isName ? { ...call, value } : sized, this.workload.name, (key) => this.#use(key, isWrite));
    return withPauseStep(stored, call.pauseMs);
  }

  #withStoredKeys(call: Call): Call {
    return withStoredKeys(call, {
      keyOf: (key, isChanged) => this.#use(key, isChanged),
      valueOf: (value, key) => this.sizes?.withTexts({ f: 'write', key, value }).value ?? value,
    });
  }

  /** Shaped keys are too many to remove one by one from nodes that are thrown away. */
  #use(key: string, isChanged: boolean): string {
    const name = this.storedKey(key);
    if (isChanged && !(hasDisposableData(this.run.cluster) && isShaped(key))) this.keys.add(name);
    return name;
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
        const message = describeError(error);
        throw isUsageError(error) ? mistake(`${this.file.path}: ${message}`, error.hint ?? '') : new Error(message);
      },
    );
  }

  /** Calls an operation or hook on a connection. */
  async call(f: string, connection: Connection, args: readonly unknown[], signal: AbortSignal): Promise<Answer> {
    const perform = this.operations[f];
    if (perform === undefined) throw mistake(`the workload ${this.run.workload} calls ${f}`, `Add ${f} to the client.`);
    signal.throwIfAborted();
    const watch = this.#watch(connection.isStrict);
    const work = (): unknown => perform(connection.db, ...args, signal);
    let result: unknown;
    if (this.isOnTrial) {
      result = await this.#callOnTrial(f, watch, work, signal);
    } else {
      try {
        const named = (): unknown => callNamed(f, work);
        // An adapter ends an overdue call by itself, and the runner notices if it does not.
        result = await (this.file.adapter === undefined ? watch.runUntil(signal, named) : watch.run(named));
      } catch (error) {
        if (looksLikeTypo(error) && !worked.has(perform)) throw typo(f, error);
        throw signal.aborted && !(error instanceof Failed) ? signal.reason : this.#meaningOfError(f, error, watch);
      }
    }
    worked.add(perform);
    this.#requireAddress(f, watch.peers);
    // The function may have caught the error.
    throwIfError(connection.error);
    const { adapter, handledStatuses } = this.file;
    const status = watch.certainStatus(adapter !== undefined);
    const isHandled = adapter?.handles(f, this.formOf(f), status, result) ?? handledStatuses[f]?.includes(status);
    return { result, status: isHandled === true ? 0 : status };
  }

  async callHook(f: Hook, connection: Connection, args: readonly unknown[], signal: AbortSignal) {
    const { status } = await this.call(f, connection, args, signal);
    const alreadyDone = f === 'remove' ? [404] : [409, 412];
    if (status >= 300 && !alreadyDone.includes(status)) throw statusError(status);
  }

  /** Rejects if the node cannot be reached, which proves that an operation had no effect. */
  async connect(node: Node, signal: AbortSignal, identity?: Identity): Promise<Connection> {
    const { connect } = this.functions;
    const address = fileNode(node, this.#port, this.run.systemOptions, () => (this.#usesAddress = true), this.nodes);
    if (connect === undefined) {
      const why = await heeding(signal, whyUnreachable(node.endpoint(this.#port)));
      if (why !== undefined) throw new Error(why);
      return { db: address, [Symbol.asyncDispose]: () => this.#close(address) };
    }
    const isStrict = this.file.adapter !== undefined && identity !== undefined;
    const watch = this.#watch(isStrict);
    using _peers = this.#mayMissCopy && this.isOnTrial ? watch.notePeers() : undefined;
    const who = identity ?? outsiderAt(this.nodes.indexOf(node), this.run);
    const args = this.file.adapter === undefined ? [address] : [{ ...who, node }, this.run];
    const opening = watch.run(() => this.#enter('connect', () => connect(...args, signal)));
    try {
      const db = await heeding(signal, opening);
      if (db === undefined || db === null)
        throw mistake('connect returned nothing', 'Return the connection, which the other functions receive as db.');
      // It may fetch a token from elsewhere, and leave the connection to the first operation.
      this.#requireAddress('connect', watch.peers.filter(isLoopback));
      if (this.#closed.has(db))
        throw mistake('connect returned a connection that was already closed', 'Open a new one in each call.');
      const connection: Connection = { db, isStrict, [Symbol.asyncDispose]: () => this.#close(db) };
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
    return this.file.primary === undefined ? home : this.#primary.known;
  }

  primary(signal: AbortSignal): Promise<Node> {
    return heeding(signal, this.#primary.result());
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
    const { result, isEarly, isUnawaited } = await watch.runStrictly(
      this.file.path,
      entered,
      signal,
      mayNotWait === 'if-unanswered',
    );
    // An adapter may ask several nodes, and wait only for the first answer.
    if (!(this.file.adapter === undefined ? isEarly : isUnawaited) || mayNotWait === true) return result;
    throw missingAwait(f);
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
      if (looksLikeTypo(error)) throw typo(f, error);
      throw error instanceof TypeError && error.cause === undefined ? new Error(messageWithPlace(error)) : error;
    }
  }

  #meaningOfError(f: string, thrown: unknown, watch: Watch): unknown {
    const isDefinite = !(thrown instanceof Failed || isUsageError(thrown)) && this.file.adapter?.isDefinite(thrown);
    const error = isDefinite ? Object.assign(new Failed(opErrorOf(thrown)), { partial: partialIn(thrown) }) : thrown;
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
    const message = describeError(error);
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

  #watch(isStrict = false): Watch {
    return new Watch(isStrict ? undefined : (error) => this.#log('unhandled error', error));
  }

  #log(what: string, error: unknown): void {
    const line = `${this.file.path}: ${what}: ${describeError(error)}`;
    if (this.#logged.has(line) || this.#logged.size >= MAX_LOGGED_ERRORS) return;
    this.#logged.add(line);
    this.run.log(line);
  }
}
