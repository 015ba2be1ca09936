import type { Readable, Writable } from 'node:stream';

/** What a client meets if its node is unreachable: a connection that ends, no answer, or a refusal. */
export type OutageKind = 'hanging-up' | 'silent' | 'refusing';

/** A client program that has been started. */
export interface RunningClient {
  readonly stdin: Writable;
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** Resolves once it has ended, with words such as "ended with exit code 1". */
  readonly ended: Promise<string>;
  /** Kills it with all that it has started. */
  kill(): void;
  /** Absent unless it has a network of its own. */
  readonly network?: ClientNetwork;
}

/** The private network of a client in a container. */
export interface ClientNetwork {
  /** Keeps the client from reaching anything outside from now on. */
  cutOff(kind: OutageKind): Promise<void>;
  /** Runs a script for Node.js there, which the client reaches on its loopback interface. */
  run(source: string): RunningClient;
  /** Sends the client's new connections to such a script instead. The script itself still reaches the targets. */
  divert(routes: readonly Diversion[]): Promise<void>;
}

/** A port of a node as the client knows it, and the port on its loopback interface that takes its place. */
export interface Diversion {
  readonly target: Address;
  readonly relayPort: number;
}

/** A place among the nodes for a client in a container. It can resolve their names there. */
export interface ClientPlace {
  start(image: string): RunningClient;
  /** The address at which such a client reaches the port that faultline reaches at `endpoint`. */
  inside(endpoint: Address): Address;
}

interface Address {
  readonly host: string;
  readonly port: number;
}
