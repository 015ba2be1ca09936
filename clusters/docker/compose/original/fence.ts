/**
 * Keeps the clients of a copy from the original for as long as the copy exists. A server may tell its clients where to
 * connect, and the copy still has the original's settings for that. The first attempt fails, and ends the run.
 */
import { FaultlineError, type ClusterContext, type Endpoint } from '../../../../src/index.js';
import {
  gateSockets,
  KernelFence,
  orList,
  REACHES_ORIGINAL,
  useClientFence,
  type Argv,
  type Attempt,
  type ClientFence,
  type Peer,
  type SocketGate,
} from '../../../../src/internal.js';
import type { Source } from '../choose/source.js';
import { addressesOfName, isTaken, isThisMachine, OriginalPlaces } from './places.js';
import { addressesIn, settingsNaming, settingsOf, type NamedAddress, type Setting } from './settings.js';

/** How soon a port that the engine chooses, or the address of a new container, becomes known. */
const REFRESH_MS = 1000;
const MAX_SETTINGS = 3;
const CHANGE_SETTING =
  "Give that setting the service's name and its port inside the container, in a second file: --compose FILE,OVERRIDE.";

type Context = Pick<ClusterContext, 'defer' | 'onLost'>;

/** A setting of the copy, and the published address that it names. */
interface Lure {
  readonly setting: Setting;
  readonly host: string;
  readonly port: number;
}

export class OriginalFence implements ClientFence, SocketGate {
  /** The endpoints of the copy, and that of the engine. */
  readonly #admitted = new Set<string>();
  #lures: readonly Lure[] = [];
  #kernel: KernelFence | undefined;
  #obstacle: string | undefined;
  /** Client code that is running beyond the fence. */
  #unfenced: string | undefined;

  private constructor(
    private readonly places: OriginalPlaces,
    private readonly settings: readonly Setting[],
    private readonly context: Context,
  ) {}

  /** Call it before anything starts. Throws a usage error if a client that is already loaded cannot be kept away. */
  static async raise({ engine, project, layout, needs }: Source, context: Context): Promise<OriginalFence> {
    const nodes = layout.nodes.map(({ service }) => service);
    const places = await OriginalPlaces.find(engine, project, nodes);
    const fence = new OriginalFence(places, settingsOf(project, [...needs.keys()]), context);
    const { host, port } = engine.docker.modem as { readonly host?: string; readonly port?: number };
    // To ask the engine about a connection to itself would never end.
    if (host !== undefined && port !== undefined)
      for (const address of await addressesOfName(host)) fence.admit({ host: address, port });
    await fence.#findLures(Object.keys(project.file.services));
    await fence.#install();
    return fence;
  }

  /** Spares the connections to an endpoint of the copy any question. */
  admit({ host, port }: Endpoint): void {
    this.#admitted.add(addressOf(host, port));
  }

  mustAsk(peer: Peer): boolean {
    return !this.#admitted.has(addressOf(peer.host, peer.port)) && this.places.mayInclude(peer);
  }

  async ask(peer: Peer, name: string): Promise<void> {
    const owner = await this.places.ownerOf(peer);
    if (owner === undefined) return;
    const suspects = settingsNaming(this.settings, name, peer.port).map((setting) => setting.name);
    const attempt = `a client tried to connect to ${addressOf(name, peer.port)}, which is ${owner} and not the copy`;
    const origin = suspects.length === 0 ? '' : `. That address is in ${orList(suspects.slice(0, MAX_SETTINGS))}`;
    const remedy =
      suspects.length === 0 ? 'Connect only to the host and port that faultline passes in.' : CHANGE_SETTING;
    throw this.#endRun(attempt + origin, `The connection was not made. ${remedy}`);
  }

  around(argv: Argv): Argv {
    if (this.#kernel !== undefined) return this.#kernel.isAround(argv) ? argv : this.#kernel.around(argv);
    if (this.#obstacle !== undefined) this.tolerate(`the program ${argv[0]}, because ${this.#obstacle}`);
    return argv;
  }

  tolerate(what: string): void {
    this.#unfenced ??= what;
    const { ports } = this.places;
    const lure = this.#lures.find(({ port }) => ports.has(port));
    if (lure === undefined) return;
    const { setting, host, port } = lure;
    throw this.#endRun(
      `${setting.name} names ${addressOf(host, port)}, which is ${ports.get(port)} and not the copy. ` +
        `faultline cannot stop connections from ${what}`,
      `Stop the original for the test, as with docker compose stop. Or else: ${CHANGE_SETTING}`,
    );
  }

  async #install(): Promise<void> {
    const { defer } = this.context;
    const keep = (part: Disposable | undefined): void => defer('disconnect', () => part?.[Symbol.dispose]());
    keep(gateSockets(this));
    // Programs start more slowly in the kernel's fence, so it needs a reason.
    if (this.places.exist || this.#lures.length > 0) {
      this.#kernel = await KernelFence.open('connections', (attempt) => this.#permits(attempt));
      this.#obstacle = await KernelFence.obstacle();
      keep(this.#kernel);
    }
    keep(useClientFence(this));
    const timer = setInterval(() => void this.#lookAgain().catch(() => undefined), REFRESH_MS).unref();
    defer('release', () => clearInterval(timer));
  }

  async #lookAgain(): Promise<void> {
    await this.places.refresh();
    if (this.#unfenced !== undefined) this.tolerate(this.#unfenced);
  }

  async #permits(attempt: Attempt): Promise<boolean> {
    if (attempt.kind !== 'tcp' || !this.mustAsk(attempt)) return true;
    const { host, port } = attempt;
    await this.ask(attempt, host);
    // A permission lasts, but the original may take a free port later.
    return !(await isThisMachine(attempt)) || (await isTaken(host, port));
  }

  /** The names of the services lead to the copy, even if this machine resolves them too. */
  async #findLures(services: readonly string[]): Promise<void> {
    const { declared, ports } = this.places;
    const portsOf = ({ setting, port }: NamedAddress): readonly number[] =>
      port === undefined ? [...declared.keys()].filter((one) => declared.get(one) === setting.service) : [port];
    const named = this.settings.flatMap(addressesIn).filter(({ host }) => !services.includes(host));
    const lures = named
      .flatMap((address) => portsOf(address).map((port) => ({ ...address, port })))
      .filter(({ port }) => declared.has(port) || ports.has(port));
    const hosts = [...new Set(lures.map(({ host }) => host))];
    const areOfEngine = await Promise.all(hosts.map((host) => this.places.isHost(host)));
    this.#lures = lures.filter(({ host }) => areOfEngine[hosts.indexOf(host)]);
  }

  #endRun(message: string, hint: string): FaultlineError {
    const error = new FaultlineError(REACHES_ORIGINAL, message, { kind: 'usage', hint });
    this.context.onLost(error);
    return error;
  }
}

function addressOf(host: string, port: number): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
