/** Holds the clients of this process to the rule. It knows which nodes are running. */
import { isIP, type Socket } from 'node:net';
import type { Cluster, Endpoint, Node } from '../control/cluster.js';
import { hasDisposableData } from '../control/ownership.js';
import { FaultlineError } from '../errors.js';
import { Announcements } from './announcements.js';
import { isNamedByNodes } from './ask-members.js';
import type { Attempt } from './kernel-fence.js';
import { ANY_ENTRY, ENGINE_ENTRY, howToAllow, isEngineAt, Permissions } from './permissions.js';
import { addressText, isAddress, isProbe, isThisMachine, nameOfPlace, type Connection } from './places.js';
import type { Reach } from './reach.js';
import { ruleOn, ruleOnAttempt, type Ruling } from './rule.js';
import { connectionRefused } from './socket-gate.js';

const OUT_OF_BOUNDS = 'out-of-bounds';

/** The nodes of a run. */
export interface Grounds {
  readonly cluster: Pick<Cluster, 'provider' | 'ownership' | 'nodes'>;
  readonly ports: readonly string[];
  /** Whether a node's machine or container runs nothing else, so that all its ports belong to the run. */
  readonly hasWholeHosts: boolean;
  readonly reach: Reach;
}

const WHERE = "the client's file";

export class ClientFence {
  /** Where the nodes and their members have been. */
  #permissions = new Permissions();
  readonly #grounds = new Set<Grounds>();
  #announcements = new Announcements();
  /** The nodes of earlier runs. A driver may go on calling them, which is no mistake. */
  readonly #former = new Permissions();
  readonly #listeners = new Set<(breach: FaultlineError) => void>();
  readonly #observers = new Set<(attempt: Attempt) => void>();

  /** Is called when the allowed places have grown. */
  onChange: (() => void) | undefined;

  /** The reach of the run in progress, for work whose origin is unknown. */
  get reachOfRun(): Reach | undefined {
    return [...this.#grounds].at(-1)?.reach;
  }

  /** Everything that is allowed at this moment, for a thread that cannot ask. */
  entriesWith(reach: Reach): readonly string[] {
    this.#locateNodes();
    return [...this.#permissions.entries, ...reach.entries];
  }

  /** Lets clients reach these nodes until the result is disposed. */
  admit(grounds: Grounds): Disposable {
    this.#grounds.add(grounds);
    this.onChange?.();
    return {
      [Symbol.dispose]: () => {
        this.#grounds.delete(grounds);
        this.#former.add(this.#permissions.entries);
        this.#permissions = new Permissions();
        if (this.#grounds.size === 0) this.#announcements = new Announcements();
      },
    };
  }

  /** Reports each refusal as a usage error, until the result is disposed. */
  onBreach(listener: (breach: FaultlineError) => void): Disposable {
    this.#listeners.add(listener);
    return { [Symbol.dispose]: () => void this.#listeners.delete(listener) };
  }

  /** Reports what the kernel's fence asks about, until the result is disposed. */
  onAttempt(listener: (attempt: Attempt) => void): Disposable {
    this.#observers.add(listener);
    return { [Symbol.dispose]: () => void this.#observers.delete(listener) };
  }

  /** The places that a socket may try. Throws if there are none, which is a breach if anything listens there. */
  choose(candidates: readonly Connection[], reach: Reach): readonly Connection[] {
    const covered = candidates.filter((place) => this.covers(place, reach));
    if (covered.length > 0) return covered;
    const rulings = Map.groupBy(candidates, (place) => this.#rule(place));
    const allowed = rulings.get('allowed');
    if (allowed !== undefined) return allowed;
    const [foreign] = rulings.get('foreign') ?? [];
    throw foreign === undefined ? connectionRefused(candidates.at(-1) as Connection) : this.refuse(foreign);
  }

  /** Answers the kernel's fence around a program. */
  async permits(attempt: Attempt, reach: Reach): Promise<boolean> {
    for (const observer of this.#observers) observer(attempt);
    if (attempt.kind === 'unreadable' || attempt.kind === 'file') return false;
    if (attempt.kind === '32-bit') {
      this.refuse32Bit(attempt.program);
      return false;
    }
    this.#locateNodes();
    const ruling = await ruleOnAttempt(attempt, this.#permissions, reach);
    if (ruling === 'allowed' || attempt.kind === 'listen' || this.#isAnnounced(attempt)) return true;
    if (ruling === 'absent' || isProbe(attempt)) return false;
    if (attempt.kind === 'tcp' && (await isNamedByNodes(attempt, this.seeds))) return true;
    this.refuse(attempt);
    return false;
  }

  /** Whether the nodes are the user's, and may thus have fellow members that faultline was not told of. */
  get expectsMembers(): boolean {
    return this.#grounds.values().some(isUsers);
  }

  /** The addresses of such nodes. */
  get seeds(): readonly Endpoint[] {
    return [...this.#grounds].filter(isUsers).flatMap(endpointsIn);
  }

  /** Takes what a server has sent to a client, with one character for each byte. */
  hear(text: string): void {
    if (this.expectsMembers) this.#announcements.hear(text);
  }

  /** Reports the breach, and returns the error for the client. */
  refuse(place: Connection): Error {
    if (this.#former.cover(place)) return connectionRefused(place);
    const name = nameOfPlace(place, '.');
    const entry = isEngineAt(place) ? ENGINE_ENTRY : name;
    const isEarly = this.#grounds.size === 0;
    const cure = isEarly
      ? 'No node was running yet, so connect only when faultline passes in a host and a port.'
      : 'Connect only to the host and port that faultline passes in. If a node advertises this address, make it ' +
        'advertise its own.';
    const [deed, outcome] =
      place.kind === 'udp' ? ['send a datagram', 'It was not sent.'] : ['connect', 'The connection was not made.'];
    return this.#end(
      `a client tried to ${deed} to ${name}, which is no part of the run`,
      `${outcome} ${cure}\n  ${howToAllow([entry], 'If the test may change what is there', WHERE)}`,
    );
  }

  /** The same for client code that cannot be held to the rule. `obstacle` is a clause. */
  refuseUnfenced(what: string, obstacle: string): FaultlineError {
    return this.#end(
      `faultline cannot keep ${what} from servers outside the run, because ${obstacle}`,
      `The fence needs Linux and python3. ${howToAllow([ANY_ENTRY], 'To run the client without it', WHERE)}`,
    );
  }

  refuse32Bit(program: string): FaultlineError {
    return this.#end(
      `faultline cannot keep the program ${program} from servers outside the run, because it is a 32-bit program`,
      `Use a 64-bit build of it. ${howToAllow([ANY_ENTRY], 'To run the client without the fence', WHERE)}`,
    );
  }

  #end(message: string, hint: string): FaultlineError {
    const error = new FaultlineError(OUT_OF_BOUNDS, message, { kind: 'usage', hint });
    for (const listener of this.#listeners) listener(error);
    return error;
  }

  /** Whether a node or an entry of `mayReach` is there. */
  covers(place: Connection, reach: Reach): boolean {
    if (this.#permissions.cover(place) || reach.cover(place)) return true;
    this.#locateNodes();
    return this.#permissions.cover(place);
  }

  #rule(place: Connection): Ruling {
    const ruling = ruleOn(place, this.#permissions);
    return ruling !== 'allowed' && this.#isAnnounced(place) ? 'allowed' : ruling;
  }

  #isAnnounced(place: Connection): boolean {
    if (!isAddress(place) || !this.expectsMembers) return false;
    const usualPorts = this.seeds.map(({ port }) => port);
    if (!this.#announcements.include(place, usualPorts)) return false;
    this.#permissions.add([addressText(place.host, place.port)]);
    return true;
  }

  /** A restart may give a node another address. */
  #locateNodes(): void {
    for (const grounds of this.#grounds) {
      const endpoints = endpointsIn(grounds).map(({ host, port }) => addressText(host, port));
      const hosts = grounds.hasWholeHosts ? grounds.cluster.nodes.flatMap((node) => hostsOf(node, grounds.ports)) : [];
      const elsewhere = hosts.filter((host) => isIP(host) !== 0 && !isThisMachine(host));
      this.#permissions.add([...endpoints, ...elsewhere.map((host) => addressText(host, '*'))]);
    }
  }
}

/** Sockets and child processes belong to the whole process, so it has one fence. */
export const clientFence = new ClientFence();

/** Whether this is the error that ends a run whose client has turned to something outside it. */
export function isBreach(error: unknown): boolean {
  return error instanceof FaultlineError && error.code === OUT_OF_BOUNDS;
}

/** Passes on what a socket receives, after any decryption. */
export function overhear(socket: Socket, hear: (text: string) => void): void {
  const push = socket.push.bind(socket);
  socket.push = (chunk: unknown, encoding?: BufferEncoding) => {
    if (Buffer.isBuffer(chunk)) hear(chunk.toString('latin1'));
    return push(chunk, encoding);
  };
}

function isUsers({ cluster }: Grounds): boolean {
  return !hasDisposableData(cluster);
}

function endpointsIn({ cluster, ports }: Grounds) {
  return cluster.nodes.flatMap((node) => endpointsOf(node, ports));
}

/** A stopped container may have no address. */
function endpointsOf(node: Node, ports: readonly string[]) {
  return ports.flatMap((port) => {
    try {
      return node.endpoint(port);
    } catch {
      return [];
    }
  });
}

function hostsOf(node: Node, ports: readonly string[]): readonly string[] {
  return node.instance?.hosts() ?? endpointsOf(node, ports).map(({ host }) => host);
}
