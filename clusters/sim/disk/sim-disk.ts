import type { Disk, FileSystem, Random } from '../../../src/internal.js';
import { Life, type DiskHost } from './life.js';
import type { DiskModel } from './model.js';
import { Mounted, type DiskAct } from './mounted.js';
import { OutsideDisk } from './outside.js';
import { partsOf } from './paths.js';
import { SimFile } from './sim-file.js';
import { SimFolder, type FolderLoss } from './sim-folder.js';
import { Strain } from './strain.js';

export interface SimDiskOptions {
  /** The node's name, for messages. */
  readonly node: string;
  /** The absolute path of the data folder that `outside` exposes. */
  readonly folder: string;
  readonly model: DiskModel;
  readonly random: Random;
  readonly onAct?: (act: DiskAct) => void;
}

/**
 * An in-memory disk with a page cache, which holds all of a program's files across incarnations. Writes survive a crash
 * of the program. A power cut keeps synced data: content needs a sync of the file, and a name needs a sync of its
 * folder. A random part of the rest also survives: a prefix of the name changes, a prefix of appended data, and whole
 * sectors of overwritten data.
 */
export class SimDisk {
  /** External access to the data folder. Faults persist across restarts. `slow(Infinity)` holds syncs until healed. */
  readonly outside: Disk;
  readonly #options: SimDiskOptions;
  readonly #root = new SimFolder();
  readonly #strain: Strain;
  readonly #newFile: () => SimFile;
  #lives = 0;
  #life: Life | undefined;

  constructor(options: SimDiskOptions) {
    this.#options = options;
    const { node, folder, model, random } = options;
    this.#strain = new Strain(random.fork('strain'));
    const writeBack = random.fork('write back');
    this.#newFile = () => new SimFile(model, writeBack);
    this.outside = new OutsideDisk({ node, folder, root: this.#root, strain: this.#strain, newFile: this.#newFile });
  }

  /** Ends the previous incarnation and returns the file system for a new one. */
  mount(host: DiskHost): FileSystem {
    this.unmount();
    const { model, random } = this.#options;
    const life = new Life(host, random.fork(`end ${++this.#lives}`));
    this.#life = life;
    return new Mounted({
      root: this.#root,
      life,
      strain: this.#strain,
      model,
      random: random.fork(`life ${this.#lives}`),
      newFile: this.#newFile,
      onAct: this.#options.onAct ?? (() => undefined),
    });
  }

  /**
   * Interrupts pending operations, which take effect partly or not at all. Call this as soon as the program exits,
   * before anything reads the disk.
   */
  unmount(): void {
    this.#life?.end();
    this.#life = undefined;
  }

  /** Simulates a power failure, which also ends the incarnation. Returns a description of the loss. */
  powerCut(random: Random): string {
    this.unmount();
    return wordsOf(this.#root.cut(random), this.#options.folder);
  }

  /** Erases the disk. */
  wipe(): void {
    this.unmount();
    for (const name of this.#root.names) this.#root.change([[name, undefined]]);
    this.#root.flush();
  }
}

function wordsOf({ files, undone, changes }: FolderLoss, dataFolder: string): string {
  const prefix = `${partsOf(dataFolder).join('/')}/`;
  const listed = (names: readonly string[]): string =>
    [...new Set(names.map((name) => (name.startsWith(prefix) ? name.slice(prefix.length) : name)))].join(', ');
  const hit = files.filter(({ lost }) => lost > 0);
  const lost = hit.reduce((sum, file) => sum + file.lost, 0);
  const unsynced = files.reduce((sum, file) => sum + file.unsynced, 0);
  const parts = [
    ...(lost > 0
      ? [`${lost} of the ${unsynced} bytes that were not durable (${listed(hit.map(({ name }) => name))})`]
      : []),
    ...(undone.length > 0 ? [`changes to file names (${listed(undone)})`] : []),
  ];
  if (parts.length > 0) return `lost ${parts.join(', and ')}`;
  return unsynced + changes === 0
    ? 'lost nothing: all data was durable'
    : 'lost nothing: the unsynced data had already reached the disk';
}
