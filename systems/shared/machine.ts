import type { z } from 'zod';
import type { Endpoint, Machine, SimulatedAnswer, SimulatedRequest } from '../../src/index.js';
import type { DataFolder, DataFolderTools } from './disk/data-folder.js';
import type { Log } from './log.js';

/** A server program. real-machine.ts runs it as a process, sim-machine.ts in a simulation. */
export interface Program {
  /** Prefix of the message when it fails to start. */
  readonly name: string;
  /** Returns the exit code, or undefined if it goes on serving. Throws ServerError. */
  main(argv: readonly string[], machine: ServerMachine): number | undefined;
}

/**
 * All that a server program uses of the world: a Machine whose network has addresses. `connect` and `serve` take
 * callbacks because a simulated program starts within one step. If an address is taken, they end the program.
 */
export interface ServerMachine extends Omit<Machine, 'node' | 'send' | 'receive' | 'serve'>, DataFolderTools {
  readonly simulated: boolean;
  sleep(ms: number): Promise<void>;
  onTerminate(run: (signal: string) => void): void;
  onStdinEnd(run: (why: string) => void): void;
  /** Joins the network of the nodes. */
  connect<M>(options: TransportOptions<M>, connected: (transport: PeerTransport<M>) => void): void;
  /** Starts to answer clients. */
  serve(api: ClientApi, listening: () => void): void;
}

/** What a host needs to run a protocol core. `server` is the parsed command line. */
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

/** Who a node is among its peers, and who gets their messages. Nodes are numbered from 1. */
export interface TransportOptions<M> {
  readonly self: number;
  readonly cluster: string;
  /** What the members were at first, as text: the same for all nodes. */
  readonly genesis: string;
  readonly listen: Endpoint;
  /** Where to reach other nodes, to begin with. */
  readonly peers: ReadonlyMap<number, Endpoint>;
  readonly log: Log;
  /** The shape of a message. */
  readonly schema: z.ZodType<M>;
  readonly onMessages: (from: number, messages: readonly M[]) => void;
}

/** How messages of the type M get to the other nodes. */
export interface PeerTransport<M> {
  /** Connects to a node, unless that is done already. */
  reach(peer: number, address: Endpoint): void;
  send(to: number, message: M): void;
  /** Whether what is sent waits for `flush`, so that the messages of a turn go together. */
  readonly batches: boolean;
  /** Lets go what was sent in this turn. */
  flush(now: number): void;
  /** Messages dropped because a peer took nothing for too long. */
  readonly dropped: number;
  close(): void;
}

/** The answer to a request that certainly had no effect. */
export function refusal(status: number, code: string, message: string): Answer {
  return { status, body: { error: { code, message, definite: true } } };
}
