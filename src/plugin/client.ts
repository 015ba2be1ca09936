import type { Key, OpError } from '../history/op.js';
import type { Node } from '../control/cluster.js';
import type { Run } from './run-context.js';

/** An operation as a client gets it. */
export interface Call<Value = unknown> {
  readonly f: string;
  readonly key?: Key;
  readonly value: Value;
}

/**
 * How an operation ended. `fail` only if it certainly did not and will not take effect; everything doubtful is `info`.
 */
export type Outcome = (
  | { readonly type: 'ok'; readonly value: unknown }
  | { readonly type: 'fail'; readonly error: OpError }
  | { readonly type: 'info'; readonly error: OpError }
) & {
  /** The node that answered, where it is not the one that the client is pinned to. */
  readonly node?: string;
};

/** One logical client: does one call at a time, and is closed after its first `info`. */
export interface Client extends AsyncDisposable {
  /**
   * Never retries behind the history's back in a way that could execute a call twice. A throw means `info`; a
   * FaultlineError of kind `usage`, which is a mistake of whoever wrote the client, ends the run besides. The signal
   * ends at the call's deadline.
   */
  invoke(call: Call, signal: AbortSignal): Promise<Outcome>;
}

/** Where a client comes from. */
export interface ClientContext {
  readonly process: number;
  readonly thread: number;
  /** The node this client is pinned to. */
  readonly node: Node;
}

export interface ClientAdapter<Options = unknown> {
  open(context: ClientContext, run: Run<Options>, signal: AbortSignal): Promise<Client>;
  /** Once, before the load: schema, keys ... */
  setup?(run: Run<Options>, signal: AbortSignal): Promise<void>;
  /**
   * How much longer than a call it may take to open a client, milliseconds: for what has to start besides the system.
   * Asked after `setup`. Left out: no longer.
   */
  startMs?(run: Run<Options>): number;
  /**
   * Once, when no client will be opened any more, also after a `setup` that failed: ends what was kept for later ones.
   */
  teardown?(run: Run<Options>): Promise<void>;
  /** The operations it knows; left out: all of its system's workloads. */
  readonly operations?: readonly string[];
  /** Those of them that change nothing. Left out: `read`. */
  readonly readOnly?: readonly string[];
}
