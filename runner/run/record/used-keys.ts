import { changesData } from '../../../src/history/changes.js';
import type { Key, Op } from '../../../src/history/op.js';
import { changedKeysOf, familyOf } from '../../../src/history/shaped-keys.js';

/** The reads of shaped keys at all nodes together, and the families that are scanned. */
const MOST = { reads: 1000, families: 64 };

/** The keys that a final phase reads, in order of first use: all usual ones, and a sample of the shaped ones. */
export class UsedKeys implements Iterable<Key> {
  readonly #usual = new Set<Key>();
  /** Those that may have been changed. */
  readonly #shaped = new Set<Key>();
  readonly #families = new Set<string>();

  constructor(private readonly nodes: number) {}

  observe(op: Op): void {
    if (op.key === undefined || this.#usual.has(op.key)) return;
    const family = familyOf(op.key);
    if (family === undefined) return void this.#usual.add(op.key);
    if (op.type === 'invoke' || op.type === 'fail' || !changesData(op)) return;
    for (const key of changedKeysOf(op, family)) this.#shaped.add(key);
    if (op.type === 'ok') this.#families.add(family.name);
  }

  /** The names of the latest families with an acknowledged change. */
  get families(): readonly Key[] {
    return [...this.#families].slice(-MOST.families);
  }

  *[Symbol.iterator](): Iterator<Key> {
    const shaped = [...this.#shaped];
    const step = Math.ceil((shaped.length * this.nodes) / MOST.reads);
    yield* shaped.filter((_, i) => i % step === 0);
    yield* this.#usual;
  }
}
