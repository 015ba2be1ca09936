import type { Moment, WantedMoment } from '../../src/internal.js';
import type { SimClock } from './clock.js';
import type { DiskAct } from './disk/index.js';

interface Waiting {
  readonly sort: string;
  readonly was: Moment['was'];
  readonly met: (from: string, to: string) => void;
}

/**
 * The possible delays after an event: immediately, before a write reaches the disk, or after a message has taken
 * effect. None is zero, because a replayed fault could then precede the event.
 */
const LATER_MS = [0.001, 0.001, 0.3, 2, 10] as const;

/** The disk events that can be awaited: writes in progress, and name changes that may still be undone. */
const ACTS: Readonly<Record<string, 'begun' | 'done'>> = {
  write: 'begun',
  rename: 'done',
  remove: 'done',
} satisfies Record<DiskAct, 'begun' | 'done'>;

/** Watches messages and disk operations for callers that wait for a particular type. */
export class Moments {
  readonly #clock: SimClock;
  /** How often each message type and disk operation was seen. */
  readonly #messages = new Map<string, number>();
  readonly #acts = new Map<string, number>();
  #waiting: Waiting[] = [];

  constructor(clock: SimClock) {
    this.#clock = clock;
  }

  /** A message has been sent, or has arrived. */
  pass(was: 'sent' | 'received', sort: string, from: string, to: string): void {
    if (was === 'received') count(this.#messages, sort);
    this.#tell(was, sort, from, to);
  }

  /** Records a disk operation. */
  act(act: DiskAct, node: string): void {
    count(this.#acts, act);
    this.#tell(ACTS[act] ?? 'done', act, node, node);
  }

  /** See Cluster.moment. Picks a type seen so far, favoring rare ones, since faults hit frequent ones anyway. */
  async next({ random, patienceMs, onDisk }: WantedMoment, signal: AbortSignal): Promise<Moment | undefined> {
    if (signal.aborted) return undefined;
    const disk = random.float() < onDisk && this.#acts.size > 0;
    const rareFirst = [...(disk ? this.#acts : this.#messages)]
      .sort(([a, often], [b, oftener]) => often - oftener || (a < b ? -1 : 1))
      .map(([name]) => name);
    const sort = rareFirst[Math.floor(random.float() ** (disk ? 1 : 1.5) * rareFirst.length)];
    if (sort === undefined) return undefined;
    const was = disk ? (ACTS[sort] ?? 'done') : random.pick(['sent', 'received'] as const);
    const laterMs = random.pick(LATER_MS);
    const clock = this.#clock;
    const met = await new Promise<Moment | undefined>((resolve) => {
      const waiting: Waiting = { sort, was, met: (from, to) => end({ sort, was, from, to, laterMs }) };
      const end = (moment: Moment | undefined): void => {
        deadline.run = undefined;
        signal.removeEventListener('abort', giveUp);
        this.#waiting = this.#waiting.filter((each) => each !== waiting);
        clock.stir();
        resolve(moment);
      };
      const giveUp = (): void => end(undefined);
      const deadline = clock.in(patienceMs, giveUp);
      signal.addEventListener('abort', giveUp, { once: true });
      this.#waiting.push(waiting);
    });
    if (met !== undefined) await clock.sleep(laterMs);
    return met;
  }

  #tell(was: Moment['was'], sort: string, from: string, to: string): void {
    if (this.#waiting.length === 0) return;
    const met = this.#waiting.filter((each) => each.was === was && each.sort === sort);
    if (met.length === 0) return;
    this.#waiting = this.#waiting.filter((each) => !met.includes(each));
    for (const each of met) each.met(from, to);
  }
}

function count(seen: Map<string, number>, what: string): void {
  seen.set(what, (seen.get(what) ?? 0) + 1);
}
