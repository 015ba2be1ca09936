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
  #hasEqualTimes = false;
  #whole: Ties = this;

  constructor(plan: TiePlan = {}) {
    this.plan = plan;
  }

  /** The operations of a client that begin and end at the same time as another, so that no plan can order them. */
  get simultaneous(): number {
    return this.#simultaneous;
  }

  /** Whether any events have the same time, so that it may matter which client they belong to. */
  get hasEqualTimes(): boolean {
    return this.#hasEqualTimes;
  }

  noteEqualTimes(): void {
    this.#whole.#hasEqualTimes = true;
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
    this.noteEqualTimes();
    const order: T[] = [];
    for (const event of events) if (event.isInvoke && event.stage === 0) order.push(event);
    const hasPicks = this.plan.isStrict === true || this.#picked < (this.plan.picks?.length ?? 0);
    this.#addFavoring(hasPicks ? this.#addPicked(events, order) : events, order);
    return order;
  }

  /** Adds the handovers that the plan picks, and returns the other events. */
  #addPicked<T extends Tied>(events: readonly T[], order: T[]): readonly T[] {
    const chains = chainsOf(events);
    for (let client = this.#pick(chains); client !== undefined; client = this.#pick(chains)) {
      const chain = chains.get(client) as T[];
      while (chain.at(-1)?.isInvoke === false) order.push(chain.pop() as T);
      while (chain.at(-1)?.isInvoke === true) order.push(chain.pop() as T);
      if (!chain.some(({ isInvoke }) => isInvoke)) chains.delete(client);
    }
    const added = new Set(order);
    return events.filter((event) => !added.has(event));
  }

  #pick(chains: ReadonlyMap<number, unknown>): number | undefined {
    if (chains.size < 2) return undefined;
    const pick = this.plan.picks?.[this.#picked++] ?? (this.plan.isStrict === true ? 0 : undefined);
    return pick === undefined ? undefined : chains.keys().drop(pick).next().value;
  }

  /** Adds the starts of the other clients, the handovers of the favored one, and then the remaining ends. */
  #addFavoring<T extends Tied>(events: readonly T[], order: T[]): void {
    const favored = this.#favoredIn(events);
    let lastStage = 0;
    for (const event of events) {
      if (!endsHandover(event)) continue;
      if (event.client === favored) lastStage = event.stage;
      else this.#addLoosened(event, events, order);
    }
    const isInHandover = ({ client, isInvoke, stage }: Tied): boolean =>
      client === favored && (isInvoke ? stage > 0 : stage < lastStage);
    for (const event of events) if (isInHandover(event)) order.push(event);
    for (const event of events) if (!event.isInvoke && !isInHandover(event)) order.push(event);
  }

  /** Returns Infinity if no client has a handover. */
  #favoredIn(events: readonly Tied[]): number {
    let lowest = Infinity;
    for (const event of events) {
      if (!endsHandover(event)) continue;
      if (event.client === this.plan.favored) return event.client;
      lowest = Math.min(lowest, event.client);
    }
    return lowest;
  }

  #addLoosened<T extends Tied>(start: T, events: readonly T[], order: T[]): void {
    order.push(start);
    this.loosened++;
    this.loosenedClients.add(start.client);
    this.alternatives ||= chainsOf(events).size;
  }
}

const endsHandover = ({ isInvoke, stage }: Tied): boolean => isInvoke && stage > 0;

/** For each client that has a handover, its events after the first starts, from the last to the first. */
function chainsOf<T extends Tied>(events: readonly T[]): Map<number, T[]> {
  const chains = new Map<number, T[]>(events.filter(endsHandover).map(({ client }) => [client, []]));
  for (const event of events.toReversed())
    if (!event.isInvoke || event.stage > 0) chains.get(event.client)?.push(event);
  return chains;
}
