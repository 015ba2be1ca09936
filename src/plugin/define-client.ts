import { FaultlineError } from '../errors.js';
import { changesData, stepsOf } from '../history/changes.js';
import { notData } from '../history/data.js';
import type { ClientAdapter, Run } from './system.js';
import type { Call, Client, ClientContext, Outcome } from './client.js';
import { isLogResult, logResult } from './log-results.js';
import { isLogTransaction, partialIn, transactionOutcome, withPartialResults } from './log-transactions.js';
import { Routing } from './routing.js';
import { BadFailure, Failed, failureOf, looksLikeTypo, messageWithPlace, opErrorOf } from './client-errors.js';

/** A value that the built-in workloads write or append. It is a 32-bit integer that is unique within the run. */
export type WrittenValue = number;

/**
 * The argument of each operation in the built-in workloads. The return values of `write` and `cas` are ignored, except
 * that `false` from `cas` means that the comparison failed.
 */
export interface CallValues {
  readonly read: null;
  readonly write: WrittenValue;
  readonly cas: readonly [from: WrittenValue, to: WrittenValue];
  readonly append: WrittenValue;
  readonly add: number;
  readonly propose: WrittenValue;
}

/** Shared by all copies of the package that may be loaded. */
const PARTS = Symbol.for('faultline.client.parts');

const ECHOES: ReadonlySet<string> = new Set(['write', 'cas'] satisfies readonly (keyof CallValues)[]);

/** The call that the operation `F` receives. Calls from the built-in workloads always have a key. */
export type CallOf<F extends string> = F extends keyof CallValues
  ? { readonly f: F; readonly key: string; readonly value: CallValues[F] }
  : Call;

/**
 * Performs an operation on a connection and returns the result, or throws. Returning `undefined` means that it
 * succeeded as requested. The signal aborts when the call times out. (This is a method type so that operations of a
 * custom workload can narrow the type of their value.)
 */
export type ClientOperation<C, A = Call> = { perform(connection: C, call: A, signal: AbortSignal): unknown }['perform'];

/** A client, described by how it connects and how it performs each operation. */
export interface ClientParts<C, F extends string = string, Options = unknown> {
  /** Connects one client to the node it is pinned to. An operation whose client cannot connect must have no effect. */
  connect(context: ClientContext, run: Run<Options>, signal: AbortSignal): Promise<C> | C;
  /** One function per operation. Each receives the connection, the call (`key` and `value`) and an abort signal. */
  readonly operations: { readonly [K in F]: ClientOperation<C, CallOf<K>> };
  /**
   * The operations that change nothing, so that any error counts as a definite failure. They must return a result, or
   * null if there is no value. Defaults to the workload's read-only operations.
   */
  readonly readOnly?: readonly NoInfer<F>[];
  /**
   * Returns whether an error proves that the operation did not and never will take effect. A refusal does; a timeout
   * does not. By default, only errors from `failed` are definite. See `neverConnected`.
   */
  isDefinite?(error: unknown): boolean;
  /**
   * Whether the driver picks its nodes by itself. If so, findings name a node only if it is known to have answered. By
   * default, faultline finds out by watching the driver's sockets. It assumes so of a native driver.
   */
  readonly routes?: boolean;
  /** Whether `txn` and `balances` wait for the call's `pauseMs`, if it has one, after their first read. */
  readonly pauses?: boolean;
  /** Closes the connection. */
  close?(connection: C): unknown;
  /** Runs once before the load, for example to create a schema or keys. */
  setup?(run: Run<Options>, signal: AbortSignal): Promise<void>;
  /** How long `setup` may take, in milliseconds. The default is 2 min, and grows with the system's `startMs`. */
  readonly setupMs?: number;
}

/**
 * Defines a client. `system` names its system in error messages. Throws FaultlineError `bad-plugin` (usage) if a
 * required part is missing.
 *
 * If an operation throws, it is recorded as failed if it definitely had no effect. Otherwise its outcome is unknown,
 * the connection is closed, and a new client takes over. An operation must not retry in a way that could execute it
 * twice.
 *
 * @example
 * defineClient({
 *   connect: ({ node }) => new Db(node.endpoint('client')),
 *   operations: {
 *     read: (db, { key }) => db.get(key),
 *     write: async (db, { key, value }) => void (await db.put(key, value)),
 *   },
 *   isDefinite: neverConnected,
 *   close: (db) => db.close(),
 * });
 */
export function defineClient<C, F extends string, Options = unknown>(
  parts: ClientParts<C, F, Options>,
  system?: string,
): ClientAdapter<Options> {
  checkParts(parts, system === undefined ? 'defineClient' : `system "${system}": client`);
  const { operations } = parts;
  /** The operations that have succeeded at least once. Their later errors are not treated as typos. */
  const worked = new Set<string>();
  /** By the run's ID, because the trial opens some clients with another view of the cluster. */
  const routings = new Map<string, Routing>();
  const routes = ({ id }: Run<Options>): boolean => parts.routes ?? routings.get(id)?.isPossible ?? false;
  const open = async (context: ClientContext, run: Run<Options>, signal: AbortSignal): Promise<Client> => {
    try {
      const connection = await parts.connect(context, run, signal);
      return new PartedClient<C>(parts, connection, run, worked);
    } catch (error) {
      throw looksLikeTypo(error) ? typo(run.system.name, 'connect', error) : error;
    }
  };
  /** Opens a client whose outcomes name the node that answered, if its driver picks nodes by itself. */
  const openWatched: typeof open = async (context, run, signal) => {
    const routing = routings.get(run.id) ?? new Routing(run);
    routings.set(run.id, routing);
    const client = await routing.as(context.node, () => open(context, run, signal));
    return {
      [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
      async invoke(call, deadline) {
        const followed = routing.follow(context.node, call.key?.toString());
        try {
          const outcome = await followed.run(() => client.invoke(call, deadline));
          const node = followed.end();
          return node !== undefined && routes(run) ? { ...outcome, node } : outcome;
        } finally {
          followed.end();
        }
      },
    };
  };
  const prepare = async (run: Run<Options>, signal: AbortSignal): Promise<void> => {
    try {
      await parts.setup?.(run, signal);
    } catch (error) {
      throw looksLikeTypo(error) ? typo(run.system.name, 'setup', error) : error;
    }
  };
  const openEither: typeof open = (context, run, signal) => {
    // Simulated nodes have no sockets.
    const watchesSockets = parts.routes !== false && run.cluster.exchange === undefined;
    return watchesSockets ? openWatched(context, run, signal) : open(context, run, signal);
  };
  return {
    operations: Object.keys(operations),
    readOnly: parts.readOnly ?? ['read'],
    routes,
    pauses: () => parts.pauses === true,
    open: Object.assign(openEither, { [PARTS]: parts }),
    async teardown({ id }) {
      routings.get(id)?.[Symbol.dispose]();
      routings.delete(id);
    },
    ...(parts.setup === undefined ? {} : { setup: prepare }),
    ...(parts.setupMs === undefined ? {} : { setupMs: parts.setupMs }),
  };
}

/** The parts from which `defineClient` has made a client, unless its `open` has been replaced since. */
export function partsOf(client: ClientAdapter): AnyParts<unknown> | undefined {
  return (client as { readonly open: { readonly [PARTS]?: AnyParts<unknown> } }).open[PARTS];
}

/** ClientParts with operations that can be looked up by any name. */
export type AnyParts<C> = Omit<ClientParts<C>, 'operations'> & {
  readonly operations: Readonly<Record<string, ClientOperation<C>>>;
};

function checkParts(parts: Partial<AnyParts<unknown>>, whose: string): void {
  const bad = (what: string, hint: string): FaultlineError =>
    new FaultlineError('bad-plugin', `${whose}: ${what}`, { kind: 'usage', hint });
  if (typeof parts.connect !== 'function')
    throw bad('connect is missing', 'Add connect: ({ node }) => ..., which returns a connection to the node.');
  const operations = Object.entries(parts.operations ?? {});
  if (operations.length === 0)
    throw bad('operations are missing', 'Add them, as in operations: { read: (connection, { key }) => ... }.');
  for (const [name, operation] of operations)
    if (typeof operation !== 'function')
      throw bad(
        `the operation ${name} is not a function`,
        `Write it as operations: { ${name}: (connection, { key, value }) => ... }.`,
      );
}

/** Creates the error for a bug in the client, which ends the run. */
function mistake(system: string, part: string, what: string, hint: string, cause?: unknown): FaultlineError {
  return new FaultlineError('bad-client', `the client of ${system}: ${part}: ${what}`, { kind: 'usage', hint, cause });
}

function typo(system: string, part: string, error: unknown): FaultlineError {
  return mistake(system, part, messageWithPlace(error), 'Fix this error in the adapter.', error);
}

class PartedClient<C> implements Client {
  constructor(
    private readonly parts: AnyParts<C>,
    private readonly connection: C,
    private readonly run: Pick<Run, 'system' | 'operations'>,
    private readonly worked: Set<string>,
  ) {}

  async invoke(call: Call, signal: AbortSignal): Promise<Outcome> {
    const operation = this.#operationFor(call.f);
    const onlyReads = this.parts.readOnly?.includes(call.f) ?? !changesData(call, this.run.operations);
    let result: unknown;
    try {
      result = this.#returned(call, await operation(this.connection, call, signal));
    } catch (thrown) {
      return this.#outcomeOfError(call, onlyReads, thrown, signal);
    }
    return this.#outcomeOfResult(call, onlyReads, result);
  }

  #returned({ f }: Call, result: unknown): unknown {
    // `return failed(...)` must not be recorded as a success.
    if (result instanceof Failed || result instanceof BadFailure) throw result;
    this.worked.add(f);
    return result;
  }

  #operationFor(f: string): ClientOperation<C> {
    const { operations } = this.parts;
    const operation = Object.hasOwn(operations, f) ? operations[f] : undefined;
    if (operation !== undefined) return operation;
    throw mistake(
      this.run.system.name,
      f,
      `the workload calls it, but the client defines only ${Object.keys(operations).join(', ')}`,
      `Add it: operations: { ${f}: (connection, { key, value }) => ... }.`,
    );
  }

  #outcomeOfError(call: Call, onlyReads: boolean, thrown: unknown, signal: AbortSignal): Outcome {
    const outcome = this.#meaningOfError(call, onlyReads, thrown, signal);
    if (!isLogTransaction(this.run.operations?.[call.f], call)) return outcome;
    return withPartialResults(this.#nameOf(call), call, outcome, partialIn(thrown));
  }

  #nameOf({ f }: Call): string {
    return `the client of ${this.run.system.name}: ${f}`;
  }

  /** An error gives `fail` only if the call is certain to have had no effect, and `info` otherwise. */
  #meaningOfError({ f }: Call, onlyReads: boolean, thrown: unknown, signal: AbortSignal): Outcome {
    if (thrown instanceof Failed) return { type: 'fail', error: failureOf(f, this.run.operations?.[f], thrown) };
    if (thrown instanceof BadFailure)
      return { type: 'info', error: { code: 'bad-outcome', message: messageWithPlace(thrown) } };
    if (looksLikeTypo(thrown) && !this.worked.has(f)) throw typo(this.run.system.name, f, thrown);
    if (signal.aborted) return { type: onlyReads ? 'fail' : 'info', error: opErrorOf(signal.reason) };
    const hadNoEffect = onlyReads || this.parts.isDefinite?.(thrown) === true;
    return { type: hadNoEffect ? 'fail' : 'info', error: opErrorOf(thrown) };
  }

  #outcomeOfResult(call: Call, onlyReads: boolean, result: unknown): Outcome {
    const { f } = call;
    const system = this.run.system.name;
    if (f === 'cas' && result === false) return { type: 'fail', error: { code: 'cas-mismatch' } };
    if (this.#ignoresResult(call)) return { type: 'ok', value: call.value };
    const form = this.run.operations?.[f];
    if (isLogTransaction(form, call)) return transactionOutcome(this.#nameOf(call), call, result);
    const kind = form?.result;
    if (isLogResult(kind)) return { type: 'ok', value: logResult(kind, this.#nameOf(call), result) };
    // A read must return something, but a transaction may have filled in the steps that it was given.
    const lacksResult = onlyReads && result === undefined && stepsOf(call) === undefined;
    const problem = lacksResult ? 'undefined' : notData(result);
    if (problem !== undefined) {
      const hint = 'Return plain JSON data, or null if there is no value.';
      throw mistake(system, f, `it returned an invalid result: ${problem}`, hint);
    }
    return { type: 'ok', value: result === undefined ? call.value : result };
  }

  /** Whether the history repeats the call's own value, whatever the operation returns. */
  #ignoresResult(call: Call): boolean {
    if (ECHOES.has(call.f)) return true;
    return this.run.operations?.[call.f]?.result === 'ignored' && !changesData(call, this.run.operations);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.parts.close?.(this.connection);
  }
}
