import type { AppliedFaults, LinkFault, LinkName, LinkProbe, LinkStats, Net } from '../../src/index.js';

/**
 * The links between hosts, each of which has a clock of its own: what a datagram takes on its way can only be told
 * beyond what it took before any fault. Those clocks are slewed by NTP as a rule, and drift by less than a millisecond
 * in a run.
 */
export class CalibratedNet implements Net {
  readonly #net: Net;
  readonly #usualMs = new Map<string, number>();

  constructor(net: Net) {
    this.#net = net;
  }

  /** Learns what links take that have no fault; the quickest of a few probes. */
  async calibrate(rounds = 2): Promise<void> {
    for (let i = 0; i < rounds; i++) {
      for (const { from, to, meanMs } of await this.#net.probe()) {
        if (meanMs !== null)
          this.#usualMs.set(`${from}>${to}`, Math.min(meanMs, this.#usualMs.get(`${from}>${to}`) ?? Infinity));
      }
    }
  }

  async probe(links?: readonly LinkName[]): Promise<readonly LinkProbe[]> {
    return (await this.#net.probe(links)).map((probe) => {
      const usual = this.#usualMs.get(`${probe.from}>${probe.to}`) ?? 0;
      const beyond = (ms: number | null): number | null =>
        ms === null ? null : Math.max(0, Math.round((ms - usual) * 100) / 100);
      return { ...probe, meanMs: beyond(probe.meanMs), maxMs: beyond(probe.maxMs) };
    });
  }

  async apply(owner: string, faults: readonly LinkFault[]): Promise<AppliedFaults> {
    return this.#net.apply(owner, faults);
  }

  async clear(owner: string): Promise<void> {
    await this.#net.clear(owner);
  }

  async heal(): Promise<void> {
    await this.#net.heal();
  }

  async stats(): Promise<readonly LinkStats[]> {
    return this.#net.stats();
  }

  faulty(): boolean {
    return this.#net.faulty();
  }
}

/** Of a run without faults of links: they are left alone, and nothing is known of them. */
export const UNTOUCHED: Net = {
  apply: async () => ({ by: 'nothing', interval: [0, 0] }),
  clear: async () => undefined,
  heal: async () => undefined,
  stats: async () => [],
  probe: async () => [],
  faulty: () => false,
};
