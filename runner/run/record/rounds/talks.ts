import { tierOf } from '../../../../src/control/tiers.js';
import type { TalksNote } from '../../../../src/history/notes.js';
import type { Recording } from '../recording.js';

/** Learns from the counters of the links which tiers talk to each other. */
export class Talks {
  readonly #pairs = new Map<string, TalksNote[number]>();

  constructor(private readonly recording: Pick<Recording, 'run' | 'recorder'>) {}

  /** Whether traffic has passed between two tiers. Without counters, any two may talk. */
  has(a: string, b: string): boolean {
    return this.#pairs.size === 0 || this.#pairs.has(keyOf(a, b));
  }

  /** Reads the counters, and notes the pairs in the history if there are new ones. */
  async update(): Promise<void> {
    const { run, recorder } = this.recording;
    if (run.tiers === undefined || !run.cluster.supports('links')) return;
    const known = this.#pairs.size;
    const links = await run.cluster.net.stats().catch(() => []);
    for (const { from, to, deliveredBytes } of links) {
      const [a, b] = run.tiers.filter((tier) => tier === tierOf(from, run.tiers) || tier === tierOf(to, run.tiers));
      if (a !== undefined && b !== undefined && deliveredBytes > 0)
        this.#pairs.set(keyOf(a.name, b.name), [a.name, b.name]);
    }
    if (this.#pairs.size > known) recorder.note('runner', 'talks', [...this.#pairs.values()] satisfies TalksNote);
  }
}

function keyOf(a: string, b: string): string {
  return JSON.stringify([a, b].sort());
}
