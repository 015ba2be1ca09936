import { MessageHits } from '../shared/links/message-hits.js';
import type { Due, SimClock } from './clock.js';
import { unit } from './fates.js';
import type { Flight, Link } from './link.js';

/** Salts that no other decision about a message uses. */
const SHARE_SALT = 40;
const LENGTH_SALT = 41;

/** What the network does with the messages that a fault has taken. */
export interface Carriage {
  readonly clock: SimClock;
  /** If the links keep their order, each is like one connection, where later messages wait behind a held one. */
  readonly keepsOrder: boolean;
  dispatch(flight: Flight): void;
  discard(flight: Flight): void;
}

/** A held message, and those that wait behind it. */
interface Hold {
  readonly flights: Flight[];
  readonly end: Due;
}

/** Cuts and holds single messages of one link. Programs see no connections here, so a cut only loses its message. */
export class MessageFaults {
  readonly hits = new MessageHits();
  readonly #link: Link;
  readonly #carriage: Carriage;
  readonly #holds = new Set<Hold>();

  constructor(link: Link, carriage: Carriage) {
    this.#link = link;
    this.#carriage = carriage;
  }

  /** Adopts the link's current fault, and sends what an earlier one still holds. */
  linkChanged(): void {
    if (!this.hits.arm(this.#link.trouble.messages)) return;
    for (const hold of [...this.#holds]) this.#release(hold);
  }

  /** Returns whether it has taken a message that is being sent. */
  intercept(flight: Flight): boolean {
    const link = this.#link;
    const [ahead] = this.#holds;
    if (ahead !== undefined && this.#carriage.keepsOrder) {
      ahead.flights.push(flight);
      return true;
    }
    if (link.trouble.drop !== undefined) return false;

    const { from, to, key, count } = link;
    const luck = { share: unit(key, count, SHARE_SALT), length: unit(key, count, LENGTH_SALT) };
    const hit = this.hits.offer({ from, to, timeNs: flight.sentNs, head: '', sort: flight.sort }, luck);
    if (hit === undefined) return false;
    link.count++;
    if (hit.holdMs === undefined) this.#carriage.discard(flight);
    else this.#hold(flight, hit.holdMs);
    return true;
  }

  #hold(flight: Flight, ms: number): void {
    const hold: Hold = { flights: [flight], end: this.#carriage.clock.in(ms, () => this.#release(hold), 'plain') };
    this.#holds.add(hold);
  }

  #release(hold: Hold): void {
    hold.end.run = undefined;
    this.#holds.delete(hold);
    for (const flight of hold.flights) this.#carriage.dispatch(flight);
  }
}
