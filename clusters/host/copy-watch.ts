/** Makes sure that the application uses the copy, and ends it as soon as it turns to the user's own database. */
import type { Clock, CopyCheck, FaultlineError } from '../../src/index.js';
import { andList } from '../../src/internal.js';
import { isLoopback, wordsOf, type Place } from '../local/relay/connections.js';
import type { LocalNet } from '../local/relay/net.js';
import type { Door } from './doors.js';
import type { Fence } from './fence.js';
import { APP, APP_NODE, type HostNode } from './node.js';
import { refusal } from './refusal.js';

/** The time between two looks at the application's sockets, until the trial has passed and afterward. */
const LOOK_MS = { early: 20, later: 1000 };
const WEB_PORTS = [80, 443];

export interface WatchedCopy {
  readonly node: HostNode;
  readonly net: LocalNet;
  readonly fence: Fence;
  /** The port of each door's relay. */
  readonly ports: ReadonlyMap<Door, number>;
  /** The published ports at which another server was running before the start. */
  readonly taken: readonly number[];
  readonly clock: Clock;
  readonly onLost: (error: Error) => void;
}

export class CopyWatch implements CopyCheck {
  #lookMs = LOOK_MS.early;
  /** The bytes that the commands of `prepare` have sent to each node. They say nothing about the application. */
  #preparedBytes = new Map<string, number>();
  /** The servers outside the copy that the application has been connected to, and that may be databases. */
  readonly #outsiders = new Set<string>();
  #breach: FaultlineError | undefined;

  constructor(private readonly copy: WatchedCopy) {}

  /** Looks at the application's connections until the signal aborts. */
  async keepLooking(signal: AbortSignal): Promise<void> {
    while (!signal.aborted && this.#breach === undefined) {
      await this.#look();
      await this.copy.clock.sleep(this.#lookMs, signal).catch(() => undefined);
    }
  }

  notePrepared(): void {
    this.#preparedBytes = this.#sentBytes();
    this.#outsiders.clear();
  }

  async refuseBreach(): Promise<void> {
    await this.#look();
    if (this.#breach !== undefined) throw this.#breach;
  }

  async beforeWrites(): Promise<void> {
    await this.refuseBreach();
    for (const door of this.#unused()) {
      const taken = door.published.find((port) => this.copy.taken.includes(port));
      const what = `--start: ${APP} has answered reads without connecting to the copy of ${door.service}`;
      if (taken !== undefined)
        throw refusal(
          `${what}, and your own server is running on port ${taken}`,
          `No test has written anything. Stop that server, as with docker compose stop ${door.service}, and the port ` +
            `will lead to the copy.\n  ${howToRedirect(door)}`,
        );
      if (this.#outsiders.size > 0)
        throw refusal(
          `${what}, but has connected to ${andList([...this.#outsiders])}`,
          `No test has written anything. ${howToRedirect(door)}\n  ` +
            `If it does not use ${door.service}, add: export const leaveOut = ['${door.service}'];`,
        );
    }
  }

  async afterWrites(): Promise<void> {
    await this.refuseBreach();
    this.#lookMs = LOOK_MS.later;
    const unused = this.#unused();
    const [first] = unused;
    if (first === undefined || unused.length < this.#databases().length) return;
    throw refusal(
      `--start: ${APP} has passed the trial without connecting to ${servicesOf(unused)}, so its data is elsewhere`,
      `${howToRedirect(first)}\n  To test it with the data where it is, use --at without --compose.`,
    );
  }

  warnings(): readonly string[] {
    const unused = this.#unused();
    if (unused.length === 0) return [];
    return [`${APP} never connected to ${servicesOf(unused)}, so the faults there have tested nothing`];
  }

  async #look(): Promise<void> {
    const { node, fence, ports } = this.copy;
    const sockets = await node.sockets();
    const own = sockets.filter(({ listens }) => listens).map(({ local }) => local.port);
    const harmless = [...own, ...ports.values(), ...WEB_PORTS];
    const servers = sockets.filter(({ local }) => !own.includes(local.port)).map(({ remote }) => remote);
    for (const server of servers) if (!harmless.includes(server.port)) this.#outsiders.add(wordsOf(server));
    const isClosed = (server: Place): boolean =>
      fence.ports.closed[isLoopback(server) ? 'local' : 'remote'].includes(server.port);
    const reached = servers.find(isClosed);
    const attempt = fence.firstAttempt();
    if (reached !== undefined)
      await this.#end(`has connected to ${wordsOf(reached)}`, 'It was killed, but may have written there already.');
    else if (attempt !== undefined)
      await this.#end(`has tried to connect to ${attempt}`, 'faultline did not let that connection through.');
  }

  async #end(deed: string, consequence: string): Promise<void> {
    if (this.#breach !== undefined) return;
    const doors = [...this.copy.ports.keys()];
    const port = Number(/\d+$/.exec(deed)?.[0]);
    const published = doors.find((door) => door.published.includes(port));
    const door = published ?? doors.find(({ product }) => product?.port === port) ?? this.#unused()[0];
    const advice = [
      `${consequence} The address may be in the code, or in a file that overrides the environment.`,
      ...(door === undefined ? [] : [howToRedirect(door)]),
      ...(published === undefined ? [] : [`Or stop your own server, and port ${port} will lead to the copy.`]),
    ];
    this.#breach = refusal(`--start: ${APP} ${deed}, which is not the copy`, advice.join('\n  '));
    this.copy.onLost(this.#breach);
    // The teardown tries again, and reports a failure.
    await this.copy.node[Symbol.asyncDispose]().catch(() => undefined);
  }

  #databases(): readonly Door[] {
    return [...this.copy.ports.keys()].filter(({ isDatabase }) => isDatabase);
  }

  #unused(): readonly Door[] {
    const sent = this.#sentBytes();
    return this.#databases().filter(({ node }) => sent.get(node) === (this.#preparedBytes.get(node) ?? 0));
  }

  #sentBytes(): Map<string, number> {
    const links = this.copy.net.counters().filter(({ from }) => from === APP_NODE);
    return new Map(links.map(({ to, deliveredBytes }) => [to, deliveredBytes]));
  }
}

const servicesOf = (doors: readonly Door[]): string => andList(doors.map(({ service }) => service));

function howToRedirect({ placeholder }: Door): string {
  return `Let it read the address from a variable, as with: export const startEnv = { DB_PORT: '${placeholder}' };`;
}
