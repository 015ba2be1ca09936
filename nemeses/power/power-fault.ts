import {
  FaultlineError,
  Random,
  stretched,
  type FaultEnd,
  type FaultValue,
  type FileStep,
  type Node,
  type PowerRecord,
  type UpdateStep,
  type WriteCache,
} from '../../src/internal.js';
import { Downing, type DowningStart } from '../shared/downing.js';
import { killForSure } from '../shared/node-fault.js';
import { lossWords, zeroWords } from './loss-words.js';
import { recordOf } from './record.js';
import { killDuringSync, zeroedDataFiles, zeroLostTails, type ZeroedFile } from './zero-tail.js';

/** How long a cut in the middle of an update waits for the steps that were drawn. */
const STEP_MS = 1000;
/** How long a cut waits for a sync to hold back. */
const SYNC_MS = 500;
/** How long any cut waits for a write. */
const WRITE_MS = 100;
/** How long the last sync hangs before the power fails. An acknowledgment that does not wait for it gets out. */
const LAST_SYNC_MS = 10;

interface PowerStart extends DowningStart {
  /** Decides what reaches the disk without a sync. */
  readonly luck?: number | undefined;
  readonly steps?: readonly UpdateStep[] | undefined;
  /** Set if the cut holds a sync back, unless one of the `steps` comes first. It lets this many syncs pass. */
  readonly skippedSyncs?: number | undefined;
  /** Set if the cut waits for no write, and takes back everything that is not durable. */
  readonly abrupt?: boolean | undefined;
}

/** Cuts the power to nodes: through their disks' caches, or else as the cluster or the system does it. */
export class PowerFault extends Downing<PowerStart> {
  protected readonly way = { name: 'power', past: 'unpowered' } as const;
  readonly #beganNs = this.run.clock.now();
  readonly #records: Record<string, PowerRecord> = {};
  /** Why a node was only killed in effect, by its name. */
  readonly #futile = new Map<string, string>();
  readonly #leavesZeros = this.start.kind === 'zero-tail';
  readonly #endsAtSector = this.start.kind === 'sector-tail';
  #hasLeftZeros = false;

  override async begin(signal: AbortSignal): Promise<FaultValue> {
    const value = await super.begin(signal);
    if (this.#futile.size === this.held.size) this.observed = false;
    if (this.#leavesZeros && !this.#hasLeftZeros) this.observed = false;
    return Object.keys(this.#records).length === 0 ? value : { ...value, power: this.#records };
  }

  override async end(signal: AbortSignal): Promise<FaultEnd> {
    const [[name, why] = []] = this.#futile;
    const end = await super.end(signal);
    return this.observed || why === undefined ? end : { ...end, obstacle: `${name} ${why}` };
  }

  protected async down(node: Node): Promise<string> {
    const { cluster, system } = this.run;
    if (node.disk.cache !== undefined) return this.#cut(node, node.disk.cache);
    if (node.tier?.keepsData === false) {
      await killForSure(node);
      return this.#onlyKilled(node, 'keeps no data');
    }
    if (cluster.nodes.some(({ disk }) => disk.cache !== undefined)) {
      await killForSure(node);
      return this.#onlyKilled(node, 'has no volume for its data');
    }
    if (!this.#leavesZeros) return this.#simulate(node);
    await killDuringSync(node, this.run);
    const { words, files } = await zeroLostTails(node, system, () => this.#simulate(node));
    return words + this.#noteZeros(files);
  }

  /** Lets the cluster or the system simulate the power failure. */
  async #simulate(node: Node): Promise<string> {
    const { cluster, system } = this.run;
    if (cluster.powerCut !== undefined) return cluster.powerCut(node);
    if (system.powerLoss === undefined)
      throw new FaultlineError(
        'no-power-loss',
        `${system.name} cannot simulate a power failure because it does not define powerLoss`,
      );
    await killForSure(node);
    return system.powerLoss(node, this.run);
  }

  async #cut(node: Node, cache: WriteCache): Promise<string> {
    const { clock } = this.run;
    const { kind, luck, steps, point, abrupt = false } = this.start;
    const after = abrupt || point !== undefined ? undefined : await this.#freeze(cache, steps);
    const cutNs = clock.now();
    await killForSure(node);
    const seed =
      luck === undefined || abrupt
        ? undefined
        : Random.fromSeed(luck)
            .fork(node.name)
            .int(2 ** 31);
    const request = { seed, strict: kind === 'unsynced-rename', zeros: this.#leavesZeros, sectors: this.#endsAtSector };
    const askedNs = clock.now();
    const loss = await cache.cut(request).catch((error: unknown) => {
      if (error instanceof FaultlineError && error.code === 'still-open') return error;
      throw error;
    });
    if (loss instanceof FaultlineError) return this.#onlyKilled(node, `kept its unsynced data, as ${loss.message}`);
    const record = { ...recordOf(loss, { beganNs: this.#beganNs, cutNs, askedNs, answeredNs: clock.now() }), after };
    this.#records[node.name] = record;
    if (!loss.hasData)
      return this.#onlyKilled(
        node,
        'has written nothing to its data folder, and a power failure affects only that folder',
      );
    return lossWords(record) + (this.#leavesZeros ? this.#noteZeros(zeroedDataFiles(loss)) : '');
  }

  /** Stops the disk at a step of an update, or else at a sync or any write. Returns the step, if one was asked for. */
  async #freeze(cache: WriteCache, steps?: readonly UpdateStep[]): Promise<FileStep | undefined> {
    const planned = await this.#freezeAsPlanned(cache, steps);
    if (planned === undefined && (await this.#holdSync(cache))) return undefined;
    const taken = planned ?? (await cache.freezeAfter(['write'], stretched(WRITE_MS)));
    if (taken === undefined) return undefined;
    await this.run.clock.sleep(LAST_SYNC_MS);
    return steps === undefined ? undefined : taken;
  }

  async #freezeAsPlanned(cache: WriteCache, steps?: readonly UpdateStep[]): Promise<FileStep | undefined> {
    // These kinds need unsynced data, and many programs write to a log of messages first.
    if (this.#leavesZeros || this.#endsAtSector) return cache.freezeAfter(['write'], stretched(STEP_MS), true);
    return steps && cache.freezeAfter(steps, stretched(STEP_MS));
  }

  /** Just before a sync, the most writes are unsynced. Returns whether it holds one. */
  async #holdSync(cache: WriteCache): Promise<boolean> {
    const { skippedSyncs } = this.start;
    if (skippedSyncs === undefined || cache.freezeBeforeSync === undefined) return false;
    const isHeld = await cache.freezeBeforeSync(skippedSyncs, stretched(SYNC_MS));
    if (isHeld) await this.run.clock.sleep(LAST_SYNC_MS);
    return isHeld;
  }

  /** Returns the evidence. */
  #noteZeros(files: readonly ZeroedFile[]): string {
    this.#hasLeftZeros ||= files.length > 0;
    return zeroWords(files);
  }

  #onlyKilled({ name }: Node, why: string): string {
    this.#futile.set(name, why);
    return `only killed: it ${why}`;
  }
}
