import { canonical } from '../../../src/history/canonical.js';
import { isNoKey } from '../../../src/history/shaped-keys.js';
import type { Key, Op } from '../../../src/history/op.js';
import { NO_REPLICA, type ReplicasNote } from '../../../src/history/replicas.js';

type Answers = Map<string, unknown>;

/** What the nodes have answered about their own copies. Only the answers of one pass are compared. */
export class ReplicaCopies {
  /** How often a node has given another answer than before. */
  changes = 0;
  readonly #latest: Map<Key | undefined, Answers>;
  readonly #seen = new Map<string, string>();

  constructor(
    private readonly keys: readonly Key[],
    private nodes: readonly string[],
    private readonly isUnordered: boolean,
  ) {
    this.#latest = new Map(keys.map((key) => [key, new Map()]));
  }

  /** The keys whose copies differ. */
  get differing(): readonly Key[] {
    return this.keys.filter((key) => this.#differs(key));
  }

  /** Those, and the keys for which a node has not answered. */
  get open(): readonly Key[] {
    return this.keys.filter((key) => this.#differs(key) || this.#latest.get(key)?.size !== this.nodes.length);
  }

  /** Forgets the answers for the keys that are about to be read again. */
  forget(keys: readonly Key[]): void {
    for (const key of keys) this.#latest.get(key)?.clear();
  }

  observe(node: string, { type, key, value, error }: Pick<Op, 'type' | 'key' | 'value' | 'error'>): void {
    if (error?.code === NO_REPLICA) this.nodes = this.nodes.filter((other) => other !== node);
    if (type !== 'ok') return;
    const copy = this.#normal(value);
    this.#latest.get(key)?.set(node, copy);
    const place = `${node} ${key}`;
    if (this.#seen.get(place) !== canonical(copy)) this.changes++;
    this.#seen.set(place, canonical(copy));
  }

  summary(): Omit<ReplicasNote, 'waitedMs' | 'isChanging'> {
    const { keys, nodes, differing } = this;
    const compared = keys.map((key) => this.#copiesOf(key)).filter((copies) => Object.keys(copies).length > 1);
    const [first] = differing;
    return {
      nodes: nodes.filter((node) => compared.some((copies) => node in copies)),
      silent: nodes.filter((node) => [...this.#latest.values()].some((answers) => !answers.has(node))),
      agreeing: compared.length - differing.length,
      differing: differing.length,
      ...(first !== undefined && { example: { key: first, copies: this.#copiesOf(first) } }),
    };
  }

  #copiesOf(key: Key): Readonly<Record<string, unknown>> {
    return Object.fromEntries(this.#latest.get(key) ?? []);
  }

  #differs(key: Key): boolean {
    return new Set(Object.values(this.#copiesOf(key)).map((copy) => canonical(copy))).size > 1;
  }

  #normal(value: unknown): unknown {
    if (isNoKey(value)) return null;
    return this.isUnordered && Array.isArray(value) ? value.toSorted() : value;
  }
}
