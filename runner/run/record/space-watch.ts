import type { Node } from '../../../src/control/cluster.js';
import type { DiskSpace } from '../../../src/control/disk.js';
import { FaultlineError } from '../../../src/errors.js';
import { harmOf } from '../../../src/history/harm.js';
import { MEBIBYTE } from '../../../src/text-file.js';
import { heeding } from '../../../src/time/within.js';
import { showCount } from '../../shared/text.js';
import type { Recording } from './recording.js';

const POLL_MS = 100;
const ANSWER_MS = 5000;
/** A write that does not fit is refused whole by some file systems, so a full disk may have this much left. */
const LEFT = { share: 0.01, mostBytes: 16 * MEBIBYTE };
/** With less than this, a node may have failed to reserve a large file, or may have deleted one since. */
const AMPLE = { share: 0.5, mostBytes: 1024 * MEBIBYTE };

type Watched = Pick<Recording, 'run' | 'parts' | 'activity' | 'halt'>;

/**
 * Ends a run in which a node's disk has filled up by itself. Such a run gets no verdict, because the node would be
 * judged for a fault that nobody planned. A program may free some space when it starts again, so each exit is a reason
 * to measure.
 */
export class SpaceWatch implements Disposable {
  #failure: FaultlineError | undefined;
  /** Whether each measured node has had ample room every time. */
  readonly #hadRoom = new Map<string, boolean>();
  #exits = 0;
  #cancel: (() => void) | undefined;

  constructor(private readonly recording: Watched) {
    if (recording.run.cluster.nodes.some(({ disk }) => disk.space !== undefined)) this.#poll();
  }

  /** The nodes that cannot have lacked space, whatever they say. An exit empties a tmpfs before it is measured. */
  get roomyNodes(): readonly string[] {
    const keepsFiles = ({ instance }: Node): boolean => (instance?.tmpfs ?? instance?.whyNotStopped) === undefined;
    const names = this.recording.run.cluster.nodes.filter(keepsFiles).map(({ name }) => name);
    return names.filter((name) => this.#hadRoom.get(name));
  }

  /** Measures now. Throws FaultlineError `disk-full` if a disk is full, or was at an exit. */
  async confirm(): Promise<void> {
    await this.#measure();
    if (this.#failure !== undefined) throw this.#failure;
  }

  [Symbol.dispose](): void {
    this.#cancel?.();
  }

  #poll(): void {
    const { clock, cluster } = this.recording.run;
    const exits = cluster.unexpectedExits().length;
    if (exits > this.#exits) void this.#measure();
    this.#exits = exits;
    this.#cancel = clock.after(POLL_MS, () => this.#poll());
  }

  async #measure(): Promise<void> {
    const { clock, cluster } = this.recording.run;
    if (this.#failure !== undefined || this.#mayBeFilled) return;
    const measure = async (node: Node): Promise<void> => {
      const space = node.disk.space && (await heeding(clock.within(ANSWER_MS), node.disk.space()));
      if (space === undefined || this.#mayBeFilled) return;
      this.#hadRoom.set(node.name, this.#hadRoom.get(node.name) !== false && !hasLessThan(AMPLE, space));
      if (!hasLessThan(LEFT, space)) return;
      this.#failure ??= this.#errorOf(node, space);
      this.recording.halt(this.#failure);
    };
    // A node that is out of reach is noticed elsewhere.
    await Promise.allSettled(cluster.nodes.map(measure));
  }

  /** Whether a fault is in force that may fill a disk on purpose. A plug-in need not say that it does. */
  get #mayBeFilled(): boolean {
    const { parts, activity } = this.recording;
    const filling = parts.nemeses.filter((one) => one.needs.includes('full-disk') || harmOf(one).part === undefined);
    return filling.some(({ name }) => !activity.isIdle(name));
  }

  #errorOf({ name, instance }: Node, { totalBytes }: DiskSpace): FaultlineError {
    const size = `${showCount(Math.round(totalBytes / MEBIBYTE))} MiB`;
    const isOurs = this.recording.parts.provider.containers === true && instance === undefined;
    const hint = isOurs
      ? `faultline gives each container only ${size}. Lower --time or --rate, let the system write less, or test it ` +
        'on local nodes or with --compose.'
      : 'Free some space on that disk, or lower --time or --rate.';
    return new FaultlineError('disk-full', `${name} ran out of disk space: its disk of ${size} is full`, { hint });
  }
}

function hasLessThan({ share, mostBytes }: typeof LEFT, { freeBytes, totalBytes }: DiskSpace): boolean {
  return freeBytes < Math.min(share * totalBytes, mostBytes);
}
