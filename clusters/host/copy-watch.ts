/** Makes sure that the application uses the copy. If it does not, the tests would write to some other place. */
import { andList, type CopyCheck } from '../../src/internal.js';
import type { LocalNet } from '../local/relay/net.js';
import { howToRedirect, type Door } from './doors.js';
import type { Fence } from './fence/fence.js';
import { APP, APP_NODE } from './node.js';
import { refusal } from './refusal.js';
import type { Variables } from './variables.js';

export interface WatchedCopy {
  readonly net: Pick<LocalNet, 'counters'>;
  readonly fence: Pick<Fence, 'guard' | 'refuseBreach' | 'isEnforced'>;
  readonly doors: readonly Door[];
  /** The published ports at which another server was running before the start. */
  readonly taken: readonly number[];
  readonly startEnv: Variables;
}

export class CopyWatch implements CopyCheck {
  /** The bytes that the commands of `prepare` have sent to each node. They say nothing about the application. */
  #preparedBytes = new Map<string, number>();

  constructor(private readonly copy: WatchedCopy) {}

  notePrepared(): void {
    this.#preparedBytes = this.#sentBytes();
  }

  guard(trial: () => Promise<void>): Promise<void> {
    return this.copy.fence.guard(trial);
  }

  async refuseBreach(): Promise<void> {
    this.copy.fence.refuseBreach();
  }

  async beforeWrites(wasAnswered = true): Promise<void> {
    await this.refuseBreach();
    for (const door of this.#unused()) {
      this.#refuseOtherServer(door);
      // An application that turns anonymous reads away may connect only later, and the kernel then guards the rest.
      const isDoubtful = wasAnswered || !this.copy.fence.isEnforced;
      if (isDoubtful && this.#lacksProof(door))
        throw refusal(`${describeUnused(door)}, so its data may be elsewhere`, adviceAboutUnused(door));
    }
  }

  async afterWrites(): Promise<void> {
    await this.refuseBreach();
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

  #refuseOtherServer(door: Door): void {
    const { fence, taken } = this.copy;
    const port = door.published.find((one) => taken.includes(one));
    if (port !== undefined && !fence.isEnforced)
      throw refusal(
        `${describeUnused(door)}, and your own server is running on port ${port}`,
        `No test has written anything. Stop that server, as with docker compose stop ${door.service}, and the port ` +
          `will lead to the copy.\n  ${howToRedirect(door)}`,
      );
  }

  /** Whether this is an SQL database, and nothing shows that the application keeps its records in the copy. */
  #lacksProof({ product, placeholder }: Door): boolean {
    if (product?.keeps !== 'rows') return false;
    if (Object.values(this.copy.startEnv).some((value) => value.includes(placeholder))) return false;
    const sent = this.#sentBytes();
    const stores = this.#databases().filter((door) => door.product?.keeps !== undefined);
    return !stores.some(({ node }) => (sent.get(node) ?? 0) > 0);
  }

  #databases(): readonly Door[] {
    return this.copy.doors.filter(({ isDatabase }) => isDatabase);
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

function describeUnused({ service }: Door): string {
  return `--start: ${APP} has answered reads without connecting to the copy of ${service}`;
}

function adviceAboutUnused(door: Door): string {
  const unneeded = `If it does not use ${door.service}, add: export const leaveOut = ['${door.service}'];`;
  return `No test has written anything. ${howToRedirect(door)}\n  ${unneeded}`;
}
