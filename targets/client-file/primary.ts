import { AsyncLocalStorage } from 'node:async_hooks';
import type { Node } from '../../src/control/cluster.js';
import { NS_PER_MS, type Clock } from '../../src/time/clock.js';

const INTERVAL_NS = 100 * NS_PER_MS;
/** Runs work that all calls share. Its connections must not be closed when the call that began it is abandoned. */
const outsideOfCalls = AsyncLocalStorage.snapshot();

interface Lookup {
  readonly node: Promise<Node>;
  /** The result, once there is one. */
  found?: Node;
  expiresNs: number;
}

/** The search for the primary. All clients share it, so that the file is asked at most 10 times a second. */
export class PrimarySearch {
  #last: Lookup | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly find: () => Promise<Node>,
  ) {}

  /** The primary, if it is known without waiting. */
  get known(): Node | undefined {
    return this.#current()?.found;
  }

  result(): Promise<Node> {
    this.#last = this.#current() ?? this.#lookUp();
    return this.#last.node;
  }

  #current(): Lookup | undefined {
    return this.clock.now() < (this.#last?.expiresNs ?? 0) ? this.#last : undefined;
  }

  #lookUp(): Lookup {
    const node = outsideOfCalls(this.find)
      .then((found) => (lookup.found = found))
      .finally(() => (lookup.expiresNs = this.clock.now() + INTERVAL_NS));
    const lookup: Lookup = { node, expiresNs: Infinity };
    return lookup;
  }
}
