import { mkdir, statfs } from 'node:fs/promises';
import { totalmem } from 'node:os';
import { join } from 'node:path';
import {
  FaultlineError,
  messageOf,
  type ClusterContext,
  type DiskFault,
  type ProvisionRequest,
  type Support,
} from '../../../src/internal.js';
import { Turns } from '../../shared/async.js';
import { fullDiskEffect, Volume } from '../../shared/disks/volume.js';
import { line, runScript } from './shell.js';

const MIB = 2 ** 20;
/** The part of the machine's memory that all disks together may grow to. */
const MEMORY_SHARE = 0.75;
const SMALLEST_MIB = 512;
/** The room that a program may use up while its disk is being shrunk. Ballast fills the rest. */
const SLACK_MIB = 32;
const WATCH_MS = 250;
/** A disk with a smaller part free is about to run out. */
const LOW_SPACE = 0.05;

/** The size of each node's disk. Only what is written takes memory. */
export function diskMib(nodeCount: number): number {
  const memory = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  return Math.floor((memory * MEMORY_SHARE) / nodeCount / MIB);
}

export function fullDiskSupport(mib: number): Support {
  if (mib >= SMALLEST_MIB) return { ok: true, by: `a ballast file on a tmpfs of up to ${mib} MiB for each node` };
  return {
    ok: false,
    why: `a disk that can be filled is kept in memory, which has room for only ${mib} MiB for each node`,
    remedy: `Use fewer --nodes, so that each gets ${SMALLEST_MIB} MiB.`,
  };
}

/** A tmpfs over a node's folder. It is large, and shrinks only while it is meant to be full. */
export class MemoryDisk {
  readonly #node: string;
  readonly #folder: string;
  readonly #mib: number;
  readonly #turns = new Turns();
  #isFilled = false;

  constructor(node: string, runDir: string, mib: number) {
    this.#node = node;
    this.#folder = join(runDir, 'nodes', node);
    this.#mib = mib;
  }

  /** Must precede the node's namespaces, which inherit the mount. Teardown copies the data to the real folder. */
  async mount(
    { log }: Pick<ProvisionRequest, 'log'>,
    { defer, onLost }: Pick<ClusterContext, 'defer' | 'onLost'>,
  ): Promise<void> {
    await mkdir(this.#folder, { recursive: true });
    await runScript(`create the disk of ${this.#node}`, [
      line('cd', this.#folder),
      line('mount', '-n', '-t', 'tmpfs', '-o', `size=${this.#mib}m,mode=755`, 'tmpfs', this.#folder),
      // These stay on the real disk, where the working directory still is.
      ...['log', 'clock'].flatMap((name) => [
        line('mkdir', '-p', name, join(this.#folder, name)),
        line('mount', '-n', '--no-canonicalize', '--bind', `/proc/self/cwd/${name}`, join(this.#folder, name)),
      ]),
    ]);
    const watch = setInterval(() => void this.#turns.take(() => this.#requireSpace()).catch(onLost), WATCH_MS).unref();
    defer('stop', () => clearInterval(watch));
    // The layer for power failures, which may lie over this disk, is gone by then.
    defer('release', () => this.#save().catch((error: unknown) => log(messageOf(error))));
  }

  readonly fill = (): Promise<DiskFault> =>
    this.#turns.take(async () => {
      if (this.#isFilled) throw new Error('it is already full');
      const volume = new Volume(this.#folder);
      const restore = async (): Promise<void> => {
        await this.#resize(this.#mib);
        this.#isFilled = false;
      };
      this.#isFilled = true;
      try {
        const { blocks, bfree, bsize } = await statfs(this.#folder);
        await this.#resize(Math.ceil(((blocks - bfree) * bsize) / MIB) + SLACK_MIB);
        await volume.fill();
        const free = async (): ReturnType<DiskFault['end']> => {
          const wasFull = await volume.free().finally(restore);
          return fullDiskEffect({ wasFull, hasData: await volume.hasData() }, 'the disk was full');
        };
        let end: ReturnType<typeof free> | undefined;
        return { by: 'ballast file', end: () => (end ??= free()) };
      } catch (error) {
        await restore();
        throw error;
      }
    });

  async #resize(mib: number): Promise<void> {
    await runScript(`resize the disk of ${this.#node}`, [
      line('mount', '-n', '-t', 'tmpfs', '-o', `remount,size=${mib}m`, 'tmpfs', this.#folder),
    ]);
  }

  /** The system must not be blamed for a full disk that no fault caused. */
  async #requireSpace(): Promise<void> {
    if (this.#isFilled) return;
    const { blocks, bfree } = await statfs(this.#folder);
    if (bfree > blocks * LOW_SPACE) return;
    throw new FaultlineError('disk', `${this.#node}: its data has outgrown its ${this.#mib} MiB of memory`, {
      hint: 'To keep the data on the real disk, remove disk/full-disk from --nemesis.',
    });
  }

  async #save(): Promise<void> {
    await runScript(`save the data of ${this.#node}`, [
      line('cd', this.#folder),
      line('umount', '-n', '--lazy', this.#folder),
      line('cp', '-a', 'data', this.#folder),
    ]);
  }
}
