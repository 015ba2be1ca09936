type Counters = Readonly<Record<string, number>>;

/** Sums the observed counters over all nodes and incarnations. */
export class CounterTotals {
  /** The latest counters of each node's current incarnation. */
  readonly #latest = new Map<string, { readonly life: string | undefined; readonly counters: Counters }>();
  /** The last counters of earlier incarnations. */
  readonly #past: Counters[] = [];

  /**
   * Records a node's counters, which start at 0 in each incarnation. If the node does not identify its incarnation in
   * `life`, a decreasing counter indicates a restart.
   */
  note(node: string, counters: Counters, life?: string): void {
    const last = this.#latest.get(node);
    if (last !== undefined && (last.life !== life || (life === undefined && hasSunk(counters, last.counters))))
      this.#past.push(last.counters);
    this.#latest.set(node, { life, counters });
  }

  /** Returns the totals sorted by name. They are lower bounds, because counts after a node's last poll are lost. */
  totals(): Counters {
    const totals = new Map<string, number>();
    for (const counters of [...this.#past, ...[...this.#latest.values()].map((last) => last.counters)]) {
      for (const [name, value] of Object.entries(counters)) totals.set(name, (totals.get(name) ?? 0) + value);
    }
    return Object.fromEntries([...totals].sort(([a], [b]) => (a < b ? -1 : 1)));
  }
}

function hasSunk(now: Counters, before: Counters): boolean {
  return Object.entries(now).some(([name, value]) => value < (before[name] ?? 0));
}
