import { FaultlineError } from '../errors.js';
import { notData } from '../history/data.js';
import type { Call, Client, ClientAdapter, ClientContext, Outcome } from './client.js';
import type { Run } from './run-context.js';
import { Failed, isSlip, messageWithPlace, opErrorOf } from './client-errors.js';

/** What the built-in workloads write and append: whole numbers of 32 bits, no two operations of a run the same. */
export type WrittenValue = number;

/**
 * The values that the operations of the built-in workloads are called with. What `write` and `cas` give does not count,
 * but for `false` of a cas: the comparison failed.
 */
export interface CallValues {
  readonly read: null;
  readonly write: WrittenValue;
  readonly cas: readonly [from: WrittenValue, to: WrittenValue];
  readonly append: WrittenValue;
  readonly add: number;
  readonly propose: WrittenValue;
}

const ECHOES: ReadonlySet<string> = new Set(['write', 'cas'] satisfies readonly (keyof CallValues)[]);

/** A call of an operation by its name; those of the built-in workloads always have a key. */
export type CallOf<F extends string> = F extends keyof CallValues
  ? { readonly f: F; readonly key: string; readonly value: CallValues[F] }
  : Call;

/**
 * What an operation does with a connection: gives the result, or throws. A result of `undefined` means: done as asked.
 * The signal ends at the call's deadline. (A method's type, so that an operation of a workload of one's own may say
 * what its value is.)
 */
export type ClientOperation<C, A = Call> = { perform(connection: C, call: A, signal: AbortSignal): unknown }['perform'];

/** A client in its usual parts: a connection, and what each operation does with it. */
export interface ClientParts<C, F extends string = string, Options = unknown> {
  /**
   * Opens the connection of one client to the node it is pinned to. No effect may come of an operation that could not
   * connect.
   */
  connect(context: ClientContext, run: Run<Options>, signal: AbortSignal): Promise<C> | C;
  readonly operations: { readonly [K in F]: ClientOperation<C, CallOf<K>> };
  /**
   * Operations that change nothing: whatever goes wrong, they had no effect. They must give a result: null if there is
   * nothing. Default: `read`.
   */
  readonly readOnly?: readonly NoInfer<F>[];
  /**
   * Whether an error says for certain that the operation had no effect, and never will: a refusal, not a time-out.
   * Default: only what `failed` makes. See `neverConnected`.
   */
  isDefinite?(error: unknown): boolean;
  close?(connection: C): unknown;
  /** Once, before the load: schema, keys ... */
  setup?(run: Run<Options>, signal: AbortSignal): Promise<void>;
}

/**
 * A client adapter from its parts; `system` is the name of its system, for messages. Throws FaultlineError `bad-plugin`
 * (usage) for a part that is missing.
 *
 * What an operation throws becomes its outcome: a failure if it certainly had no effect, else unknown, after which the
 * connection is closed and a new client takes over. Retries within an operation must not be able to carry it out twice.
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
  /** Operations that have worked once: what fails in them later is not a slip of the pen. */
  const worked = new Set<string>();
  return {
    operations: Object.keys(operations),
    readOnly: parts.readOnly ?? ['read'],
    open: async (context, run, signal) => {
      try {
        return new PartedClient<C>(parts, await parts.connect(context, run, signal), run.system.name, worked);
      } catch (error) {
        throw isSlip(error)
          ? mistake(run.system.name, 'connect', messageWithPlace(error), 'Correct it there.', error)
          : error;
      }
    },
    ...(parts.setup === undefined ? {} : { setup: async (run, signal) => prepared(parts, run, signal) }),
  };
}

async function prepared<Options>(
  { setup }: Pick<ClientParts<unknown, string, Options>, 'setup'>,
  run: Run<Options>,
  signal: AbortSignal,
): Promise<void> {
  try {
    await setup?.(run, signal);
  } catch (error) {
    throw isSlip(error)
      ? mistake(run.system.name, 'setup', messageWithPlace(error), 'Correct it there.', error)
      : error;
  }
}

/** The parts as they are used: any operation by its name. */
type AnyParts<C> = Omit<ClientParts<C>, 'operations'> & {
  readonly operations: Readonly<Record<string, ClientOperation<C>>>;
};

function checkParts(parts: Partial<AnyParts<unknown>>, whose: string): void {
  const bad = (what: string, hint: string): FaultlineError =>
    new FaultlineError('bad-plugin', `${whose}: ${what}`, { kind: 'usage', hint });
  if (typeof parts.connect !== 'function')
    throw bad('connect is missing', 'connect: ({ node }) => ... gives the connection of a client to its node.');
  const operations = Object.entries(parts.operations ?? {});
  if (operations.length === 0)
    throw bad('operations are missing', 'operations: { read: (connection, { key }) => ... } says what each does.');
  for (const [name, operation] of operations)
    if (typeof operation !== 'function')
      throw bad(
        `the operation ${name} is no function`,
        `operations: { ${name}: (connection, { key, value }) => ... } says what it does.`,
      );
}

/** An error of whoever wrote the client, which ends the run. */
function mistake(system: string, part: string, what: string, hint: string, cause?: unknown): FaultlineError {
  return new FaultlineError('bad-client', `the client of ${system}: ${part}: ${what}`, { kind: 'usage', hint, cause });
}

class PartedClient<C> implements Client {
  constructor(
    private readonly parts: AnyParts<C>,
    private readonly connection: C,
    private readonly system: string,
    private readonly worked: Set<string>,
  ) {}

  async invoke(call: Call, signal: AbortSignal): Promise<Outcome> {
    const { operations, readOnly = ['read'] } = this.parts;
    const operation = Object.hasOwn(operations, call.f) ? operations[call.f] : undefined;
    if (operation === undefined)
      throw mistake(
        this.system,
        call.f,
        `it is asked for, and not one of its operations (${Object.keys(operations).join(', ')})`,
        `Add it: operations: { ${call.f}: (connection, { key, value }) => ... }.`,
      );
    const reads = readOnly.includes(call.f);
    let result: unknown;
    try {
      result = await operation(this.connection, call, signal);
    } catch (thrown) {
      if (thrown instanceof Failed) return { type: 'fail', error: thrown.error };
      if (isSlip(thrown) && !this.worked.has(call.f))
        throw mistake(this.system, call.f, messageWithPlace(thrown), 'Correct it there.', thrown);
      const definite = reads || (!signal.aborted && this.parts.isDefinite?.(thrown) === true);
      return { type: definite ? 'fail' : 'info', error: opErrorOf(signal.aborted ? signal.reason : thrown) };
    }
    this.worked.add(call.f);
    if (call.f === 'cas' && result === false) return { type: 'fail', error: { code: 'cas-mismatch' } };
    if (ECHOES.has(call.f)) return { type: 'ok', value: call.value };
    const wrong = reads && result === undefined ? 'undefined' : notData(result);
    if (wrong !== undefined)
      throw mistake(
        this.system,
        call.f,
        `it gave a result that is none: ${wrong}`,
        'Return plain data that JSON can hold, and null if there is nothing.',
      );
    return { type: 'ok', value: result === undefined ? call.value : result };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.parts.close?.(this.connection);
  }
}
