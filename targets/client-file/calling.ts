/** How a session calls a user's functions. It is all that tells a client file from the `client` of an adapter. */
import type { Call, ClientContext } from '../../src/plugin/client.js';
import type { OperationForm } from '../../src/plugin/operation.js';
import type { Run } from '../../src/plugin/system.js';
import type { ClientFile } from './exports.js';
import type { Functions } from './members.js';

/** What a session needs of a user's client. */
export interface UserClient extends Pick<
  ClientFile,
  'path' | 'workloads' | 'program' | 'primary' | 'ready' | 'handledStatuses' | 'isTrusted' | 'valueBytes' | 'promise'
> {
  readonly durable: boolean | undefined;
  /** Set if the client is that of an adapter. Its `workloads` then have only `connect` and `close`. */
  readonly adapter?: AdapterCalling;
}

/**
 * An adapter's `connect` gets the run instead of an address, so the adapter finds the leader by itself and may ask
 * several nodes in one call. An operation gets the call as the load has made it, so it need only know the load's keys.
 */
export interface AdapterCalling {
  readonly operations: Functions;
  /** Whether its driver picks its nodes, if it says so. */
  readonly routes: boolean | undefined;
  /** Whether the adapter says that the error of an operation proves that it had no effect. */
  isDefinite(error: unknown): boolean;
  /** Whether it says so of every error in this call. */
  onlyReads(call: Call, run: Run): boolean;
  /** Whether a result shows that the operation has dealt with its HTTP status. */
  handles(f: string, form: OperationForm, status: number, result: unknown): boolean;
  /** Spells out that the call went as requested, which is what an operation means unless its result says otherwise. */
  spelledOut(form: OperationForm, call: Call, result: unknown): unknown;
}

/** Who a client is. An adapter may derive the identity of a session from that. */
export type Identity = Pick<ClientContext, 'process' | 'thread'>;

/** The keys and processes outside the load look like those of the load, which an adapter may parse. */
const FAR_NUMBER = 2_000_000_000;

let clientCount = 0;
let keyCount = 0;

/** The identity of a client that no history has. */
export function outsiderAt(index: number, { concurrency }: Run): Identity {
  return { process: FAR_NUMBER + clientCount++, thread: index % concurrency };
}

/** A key that has never been used. */
export function newKey({ adapter }: UserClient, purpose = 'trial'): string {
  return adapter === undefined ? `${purpose}${keyCount++}` : `k${FAR_NUMBER + keyCount++}`;
}
