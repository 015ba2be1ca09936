import type { z } from 'zod';
import type { Endpoint, Machine, SimulatedAnswer, SimulatedRequest } from '../../src/internal.js';
import type { DataFolder, DataFolderTools } from './disk/data-folder.js';
import type { Log } from './log.js';

/** A server program. real-machine.ts runs it as a process, sim-machine.ts in a simulation. */
export interface Program {
  /** Prefix of the message when it fails to start. */
  readonly name: string;
  /** Returns the exit code, or undefined if the program keeps serving. Throws ServerError. */
  main(argv: readonly string[], machine: ServerMachine): number | undefined;
}

/**
 * A server program's entire environment: a Machine whose network has addresses. `connect` and `serve` take callbacks
 * because a simulated program starts within one step. They terminate the program if an address is in use.
 */
export interface ServerMachine extends Omit<Machine, 'node' | 'send' | 'receive' | 'serve'>, DataFolderTools {
  readonly simulated: boolean;
  sleep(ms: number): Promise<void>;
  onTerminate(run: (signal: string) => void): void;
  onStdinEnd(run: (why: string) => void): void;
  /** Joins the peer network. */
  connect<M>(options: TransportOptions<M>, connected: (transport: PeerTransport<M>) => void): void;
  /** Starts serving clients. */
  serve(api: ClientApi, listening: () => void): void;
}

/** The dependencies of a protocol host. `server` is the parsed command line. */
export interface HostOptions<Options> {
  readonly server: Options;
  readonly machine: ServerMachine;
  readonly folder: DataFolder;
  readonly log: Log;
}

/** The HTTP interface of a node. */
export interface ClientApi {
  readonly listen: Endpoint;
  readonly maxBodyBytes: number;
  readonly respond: (request: ClientRequest, answer: (answer: Answer) => void) => void;
}

/** A simulation passes the body as a value. Over HTTP it is `text`, which is undefined if it exceeds the limit. */
export type ClientRequest =
  | SimulatedRequest
  | { readonly method: string; readonly path: string; readonly text: string | undefined };

/** A status and a body, which is sent as JSON unless a content type is named. */
export interface Answer extends SimulatedAnswer {
  readonly contentType?: string;
}

/** A node's identity, its peers, and the handler for their messages. Node IDs start at 1. */
export interface TransportOptions<M> {
  readonly self: number;
  readonly cluster: string;
  /** The initial membership as text, which must be identical on all nodes. */
  readonly genesis: string;
  readonly listen: Endpoint;
  /** The initial peer addresses. */
  readonly peers: ReadonlyMap<number, Endpoint>;
  readonly log: Log;
  /** The shape of a message. */
  readonly schema: z.ZodType<M>;
  readonly onMessages: (from: number, messages: readonly M[]) => void;
}

/** Sends messages of type M to other nodes. */
export interface PeerTransport<M> {
  /** Connects to a node, unless a link already exists. */
  reach(peer: number, address: Endpoint): void;
  send(to: number, message: M): void;
  /** Whether messages are buffered until `flush`, so that each turn sends one batch. */
  readonly batches: boolean;
  /** Writes the messages buffered in this turn. */
  flush(now: number): void;
  /** The number of messages dropped because a peer's queue overflowed. */
  readonly dropped: number;
  close(): void;
}

/** The answer to a request that certainly had no effect. */
export function refusal(status: number, code: string, message: string): Answer {
  return { status, body: { error: { code, message, definite: true } } };
}
