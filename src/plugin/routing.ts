import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import type { Endpoint, Node } from '../control/cluster.js';
import { clientCode } from '../control/native-clients.js';
import type { Run } from './system.js';
import { onSocketWrite, whenConnected } from './socket-writes.js';

/** Work of a client, with everything that it starts: a driver's background work stays in the scope for good. */
interface Scope {
  readonly routing: Routing;
  readonly home: Node;
  /** For a call: its key, and the nodes that were sent it. Undefined stands for any other server. */
  readonly key: string | undefined;
  readonly asked: (Node | undefined)[];
}

export interface FollowedCall {
  /** Runs the call, so that everything that it starts counts as its own. */
  run<T>(work: () => T): T;
  /** Returns the name of the only server that was sent the key meanwhile, if there is exactly one. Idempotent. */
  end(): string | undefined;
}

const scopes = new AsyncLocalStorage<Scope>();

/**
 * Watches the sockets of a run's clients, to find out whether they pick their nodes by themselves and, if so, which
 * node answered a call. It knows no protocol: a request is any data that contains the key of the call.
 */
export class Routing implements Disposable {
  /** Whether a client has ever talked to a node other than the one that it was given. */
  #isSeen = false;
  #seesSockets = false;
  readonly #calls = new Set<Scope>();
  readonly #nodes = new WeakMap<Socket, readonly Node[]>();
  readonly #stopWrites = onSocketWrite((socket, data) => this.#note(socket, data));
  /** HTTP/2 writes below the socket, so only its connections can be seen. */
  readonly #onSocket = (message: unknown): void => this.#note((message as { socket: Socket }).socket, undefined);

  constructor(private readonly run: Pick<Run, 'cluster' | 'system'>) {
    subscribe('net.client.socket', this.#onSocket);
  }

  /** Whether the clients pick their nodes, or might without being seen. */
  get isPossible(): boolean {
    return this.#isSeen || (clientCode.hasNativeModule && !this.#seesSockets && this.run.cluster.nodes.length > 1);
  }

  [Symbol.dispose](): void {
    this.#stopWrites();
    unsubscribe('net.client.socket', this.#onSocket);
  }

  /** Runs work, such as connecting, for a client that was given this node. */
  as<T>(home: Node, work: () => T): T {
    return scopes.run({ routing: this, home, key: undefined, asked: [] }, work);
  }

  /** Follows a call, until its `end`. */
  follow(home: Node, key: string | undefined): FollowedCall {
    const call: Scope = { routing: this, home, key, asked: [] };
    this.#calls.add(call);
    return {
      run: (work) => scopes.run(call, work),
      end: () => {
        this.#calls.delete(call);
        return call.asked.length === 1 ? call.asked[0]?.name : undefined;
      },
    };
  }

  #note(socket: Socket, data: unknown): void {
    const scope = scopes.getStore();
    if (scope?.routing !== this) return;
    // A driver may send or repeat a request in the background, where it could belong to any call.
    const calls = (this.#calls.has(scope) ? [scope] : [...this.#calls]).filter(({ key }) => contains(data, key));
    const known = this.#nodes.get(socket);
    if (known !== undefined && !socket.pending) return this.#noteSent(scope, calls, known);
    whenConnected(socket, (peer) => {
      const nodes = this.#nodes.get(socket) ?? nodesAt(peer, this.run);
      this.#nodes.set(socket, nodes);
      this.#noteSent(scope, calls, nodes);
    });
  }

  /** `nodes` are those that the connection may lead to. */
  #noteSent({ home }: Scope, calls: readonly Scope[], nodes: readonly Node[]): void {
    this.#seesSockets ||= nodes.length > 0;
    this.#isSeen ||= nodes.length > 0 && !nodes.includes(home);
    const node = nodes.length === 1 ? nodes[0] : undefined;
    for (const { asked } of calls) if (!asked.includes(node)) asked.push(node);
  }
}

function contains(data: unknown, key: string | undefined): boolean {
  if (key === undefined) return false;
  if (data instanceof Uint8Array) return Buffer.from(data.buffer, data.byteOffset, data.length).includes(key);
  return typeof data === 'string' && data.includes(key);
}

/** The nodes that a connection may lead to. A container's own address takes other ports than the published ones. */
function nodesAt(peer: Endpoint, { cluster: { nodes }, system }: Routing['run']): readonly Node[] {
  const isHost = (host: string): boolean =>
    host === peer.host || (host === 'localhost' && ['127.0.0.1', '::1'].includes(peer.host));
  const onHost = nodes.filter(({ instance }) => instance?.hosts().some(isHost));
  const exact = nodes.filter((node) =>
    endpointsOf(node, system.ports).some(
      ({ host, port }) => port === peer.port && (isHost(host) || onHost.includes(node)),
    ),
  );
  return exact.length > 0 ? exact : onHost;
}

/** A stopped container may have no address. */
function endpointsOf(node: Node, ports: readonly string[]): readonly Endpoint[] {
  return ports.flatMap((port) => {
    try {
      return node.endpoint(port);
    } catch {
      return [];
    }
  });
}
