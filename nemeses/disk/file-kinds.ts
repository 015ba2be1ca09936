import { groupBy, kindOfFile, OWED_DAMAGES, type DiskFile, type Node, type Run } from '../../src/internal.js';
import { pick } from './damage.js';

/** What a damage does depends on where it lands, so kinds with this share of the data get further turns first. */
const LARGE = { share: 0.05, extraTurns: 2 };
const BY_NUMBER = new Intl.Collator('en', { numeric: true });

/** The table of the kinds of file that a run's nodes have. Each is owed one damage. */
export class FileKinds {
  readonly #damages = new Map<string, number>();
  /** The kinds that each tier had when it was last damaged. Those that have gone since are no longer owed. */
  readonly #present = new Map<string | undefined, readonly string[]>();
  /** The kinds whose first damage went to a file that a later one may have superseded, such as an old snapshot. */
  readonly #inOlderFile = new Set<string>();
  /** The kinds whose next damage goes to their last file. */
  readonly #owedInLast = new Set<string>();

  get count(): number {
    return new Set([...this.#damages.keys(), ...[...this.#present.values()].flat()]).size;
  }

  get isAnyOwed(): boolean {
    return [...this.#present.values()].flat().some((kind) => !this.#damages.has(kind));
  }

  /** Chooses a file of the largest kind among those whose turn it is, and counts its damage. */
  take(files: readonly DiskFile[], luck: number, tier?: string): DiskFile | undefined {
    const byKind = groupBy(files, ({ path }) => kindOfFile(path));
    this.#present.set(tier, [...byKind.keys()]);
    const rows = [...byKind].map(([kind, ofKind]) => ({
      kind,
      ofKind,
      bytes: ofKind.reduce((sum, { bytes }) => sum + bytes, 0),
      damages: this.#damages.get(kind) ?? 0,
    }));
    const largeBytes = LARGE.share * rows.reduce((sum, { bytes }) => sum + bytes, 0);
    const turnOf = ({ bytes, damages }: (typeof rows)[number]): number =>
      damages - (bytes >= largeBytes ? LARGE.extraTurns : 0);
    const [next] = rows.sort((a, b) => turnOf(a) - turnOf(b) || b.bytes - a.bytes);
    if (next === undefined) return undefined;
    this.#damages.set(next.kind, next.damages + 1);
    const last = next.ofKind.toSorted((a, b) => BY_NUMBER.compare(a.path, b.path)).at(-1);
    const file = this.#owedInLast.delete(next.kind) ? last : pick(next.ofKind, luck);
    if (next.damages === 0 && file !== last) this.#inOlderFile.add(next.kind);
    else this.#inOlderFile.delete(next.kind);
    return file;
  }

  /** Notes that a damage did not count. If the kind has a later file, it is owed a damage there. */
  missed(path: string): void {
    const kind = kindOfFile(path);
    if (!this.#inOlderFile.delete(kind)) return;
    this.#owedInLast.add(kind);
    this.#damages.delete(kind);
  }
}

/** By the first node, which all views of a run share. */
const tables = new WeakMap<Node, FileKinds>();

export function fileKindsOf({ cluster }: Run): FileKinds {
  const first = cluster.nodes[0] as Node;
  const table = tables.get(first) ?? new FileKinds();
  tables.set(first, table);
  return table;
}

/** Whether a kind of damage goes by the table. A simulated seed must keep its history. */
export function followsTable(kind: string, { cluster, paces }: Run): boolean {
  const { kinds = [], scoped = [] } = paces?.['disk'] ?? {};
  const isNamed = kinds.includes(kind) || scoped.some(({ label }) => label.startsWith(`${kind}:`));
  return isNamed && OWED_DAMAGES.includes(kind) && cluster.exchange === undefined;
}
