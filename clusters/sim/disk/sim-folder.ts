import type { Random } from '../../../src/internal.js';
import { SimFile } from './sim-file.js';

export type Entry = SimFile | SimFolder;

/** An atomic change that binds each name to an entry or removes it. */
export type NameChange = readonly (readonly [name: string, entry: Entry | undefined])[];

/** The data that a folder and its contents lost in a power cut. */
export interface FolderLoss {
  /** Files that lost content. */
  readonly files: readonly { readonly name: string; readonly unsynced: number; readonly lost: number }[];
  /** The names whose change was undone. `changes` counts all unsynced name changes. */
  readonly undone: readonly string[];
  readonly changes: number;
}

/**
 * A folder with its visible and its durable names. Changes become durable in order, at the latest with a sync that
 * starts after them.
 */
export class SimFolder {
  readonly #names = new Map<string, Entry>();
  readonly #durable = new Map<string, Entry>();
  #changes: NameChange[] = [];
  /** How many changes have become durable. */
  #done = 0;

  get(name: string): Entry | undefined {
    return this.#names.get(name);
  }

  /** Sorted. */
  get names(): readonly string[] {
    return [...this.#names.keys()].sort();
  }

  change(change: NameChange): void {
    apply(change, this.#names);
    this.#changes.push(change);
  }

  /** Starts a sync and returns the token for `endSync`. */
  beginSync(): number {
    return this.#done + this.#changes.length;
  }

  endSync(begun: number): void {
    const done = this.#changes.splice(0, Math.max(0, begun - this.#done));
    this.#done += done.length;
    for (const change of done) apply(change, this.#durable);
  }

  /** Makes all changes durable. */
  flush(): void {
    this.endSync(this.beginSync());
  }

  /** Simulates a power failure: a random prefix of the unsynced changes survives. Recurses into all entries. */
  cut(random: Random): FolderLoss {
    const changes = this.#changes.length;
    const kept = random.int(changes + 1);
    const undone = this.#changes.slice(kept).flatMap((change) => change.map(([name]) => name));
    this.endSync(this.#done + kept);
    this.#done += this.#changes.length;
    this.#changes = [];
    this.#names.clear();
    for (const [name, entry] of this.#durable) this.#names.set(name, entry);
    return this.#cutInside(random, { files: [], undone, changes });
  }

  #cutInside(random: Random, loss: FolderLoss): FolderLoss {
    let all = loss;
    for (const name of this.names) {
      const entry = this.#names.get(name);
      if (entry instanceof SimFile) all = { ...all, files: [...all.files, { name, ...entry.cut(random) }] };
      else if (entry !== undefined) all = merged(all, name, entry.cut(random));
    }
    return all;
  }
}

function apply(change: NameChange, names: Map<string, Entry>): void {
  for (const [name, entry] of change) {
    if (entry === undefined) names.delete(name);
    else names.set(name, entry);
  }
}

function merged(outer: FolderLoss, folder: string, inner: FolderLoss): FolderLoss {
  return {
    files: [...outer.files, ...inner.files.map((file) => ({ ...file, name: `${folder}/${file.name}` }))],
    undone: [...outer.undone, ...inner.undone.map((name) => `${folder}/${name}`)],
    changes: outer.changes + inner.changes,
  };
}
