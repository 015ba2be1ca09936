/**
 * Orders the events that have the same time. Those of one client keep their order, and those of different clients are
 * concurrent. A list of events can say both only if at most one client ends an operation and begins the next at that
 * time. If two do, whichever goes first would also precede the other's next operation.
 *
 * By default, one client keeps its order then, and the operations of the others overlap. That order claims less than is
 * known, so a violation in it is real. tie-search.ts tries other plans to find the violations that it excuses.
 */

/** An event that has the same time as others. */
export interface Tied {
  /** Any number that identifies the client. */
  readonly client: number;
  readonly isInvoke: boolean;
  /** How often its client has gone from an end to a start at this time, up to this event. Each is a handover. */
  readonly stage: number;
}

/** What to do when several clients have a handover at the same time. */
export interface TiePlan {
  /** For the first such choices in the history, which of the clients goes next. */
  readonly picks?: readonly number[];
  /** Whether the first client goes next after that. All clients then keep their order. */
  readonly isStrict?: boolean;
  /** The client that keeps its order otherwise. Defaults to the one with the lowest number. */
  readonly favored?: number;
}

/** The events of a client's handovers, and how many of them have their place. */
interface Chain<T> {
  handovers: number;
  readonly events: T[];
  taken: number;
}

/** Orders the ties of one history, from its first to its last, and counts what stays open. */
export class Ties {
  readonly plan: TiePlan;
  /** The operations that overlap their client's previous one, because the plan favors another client. */
  loosened = 0;
  /** The clients of the loosened operations. */
  readonly loosenedClients = new Set<number>();
  /** The number of clients in the first choice that the plan leaves open. */
  alternatives = 0;
  #picked = 0;
  #simultaneous = 0;
  #whole: Ties = this;

  constructor(plan: TiePlan = {}) {
    this.plan = plan;
  }

  /** The operations of a client that begin and end at the same time as another, so that no plan can order them. */
  get simultaneous(): number {
    return this.#simultaneous;
  }

  addSimultaneous(count: number): void {
    this.#whole.#simultaneous += count;
  }

  /** For a reader whose events will be sorted again. It keeps the order of every client. */
  forPart(): Ties {
    const part = new Ties({ isStrict: true });
    part.#whole = this.#whole;
    return part;
  }

  /** Sorts the events of one time. Each client's events must be in their own order. */
  ordered<T extends Tied>(events: readonly T[]): T[] {
    const order: T[] = [];
    const lastEnds: T[] = [];
    const chains = chainsOf(events);
    for (const event of events) {
      const chain = chains.get(event.client);
      if (event.isInvoke && event.stage === 0) order.push(event);
      else if (chain === undefined || (!event.isInvoke && event.stage === chain.handovers)) lastEnds.push(event);
      else chain.events.push(event);
    }
    for (let client = this.#pick(chains); client !== undefined; client = this.#pick(chains)) {
      const chain = chains.get(client) as Chain<T>;
      handOver(chain, order);
      if (chain.taken === chain.events.length) chains.delete(client);
    }
    const favored = this.#favoredAmong(chains);
    if (chains.size > 1) this.alternatives ||= chains.size;
    for (const [client, chain] of chains) if (client !== favored) this.#loosen(chain, order, lastEnds);
    const chain = chains.get(favored);
    if (chain !== undefined) while (chain.taken < chain.events.length) handOver(chain, order);
    for (const event of lastEnds) order.push(event);
    return order;
  }

  #pick(chains: ReadonlyMap<number, unknown>): number | undefined {
    if (chains.size < 2) return undefined;
    const pick = this.plan.picks?.[this.#picked++] ?? (this.plan.isStrict === true ? 0 : undefined);
    return pick === undefined ? undefined : chains.keys().drop(pick).next().value;
  }

  #favoredAmong(chains: ReadonlyMap<number, unknown>): number {
    const { favored = NaN } = this.plan;
    if (chains.has(favored)) return favored;
    let lowest = Infinity;
    for (const client of chains.keys()) lowest = Math.min(lowest, client);
    return lowest;
  }

  /** Lets the rest of a client's operations overlap. */
  #loosen<T extends Tied>({ events, taken }: Chain<T>, starts: T[], ends: T[]): void {
    for (let n = taken; n < events.length; n++) {
      const event = events[n] as T;
      (event.isInvoke ? starts : ends).push(event);
      if (!event.isInvoke) continue;
      this.loosened++;
      this.loosenedClients.add(event.client);
    }
  }
}

/** An empty chain for each client that has a handover. */
function chainsOf<T extends Tied>(events: readonly T[]): Map<number, Chain<T>> {
  const chains = new Map<number, Chain<T>>();
  for (const { client, stage } of events) {
    if (stage === 0) continue;
    const chain = chains.get(client);
    if (chain === undefined) chains.set(client, { handovers: stage, events: [], taken: 0 });
    else chain.handovers = stage;
  }
  return chains;
}

/** Moves the next ends of a chain, and the starts after them. */
function handOver<T extends Tied>(chain: Chain<T>, order: T[]): void {
  const { events } = chain;
  while (events[chain.taken]?.isInvoke === false) order.push(events[chain.taken++] as T);
  while (events[chain.taken]?.isInvoke === true) order.push(events[chain.taken++] as T);
}
