import type { Random } from '../../../src/internal.js';

/** The machine that a program runs on, as its disk sees it. */
export interface DiskHost {
  /** Virtual milliseconds since the start. */
  readonly nowMs: number;
  /** Calls `run` after `ms` of virtual time, even if the program is paused. Pass `plain` if it settles no promise. */
  after(ms: number, run: () => void, plain?: 'plain'): void;
  /** Runs program code immediately, or on resume if the program is paused. Does nothing after it has exited. */
  deliver(run: () => void): void;
}

/** A pending disk operation. */
interface Operation {
  /** Applies the partial effect if the program exits before the operation completes. */
  readonly cutShort: (random: Random) => void;
}

/** An operation that completes after `ms`. */
interface Task extends Operation {
  readonly ms: number;
  readonly work: () => void;
  /** Reports completion or the error to the program. */
  readonly done: (error: Error | undefined) => void;
}

/** The pending disk operations of one incarnation. After it exits, they neither complete nor call back. */
export class Life {
  readonly #host: DiskHost;
  readonly #random: Random;
  /** In starting order. There is rarely more than one, and a constantly changing Set would keep reallocating. */
  readonly #underWay: Operation[] = [];
  #over = false;

  constructor(host: DiskHost, random: Random) {
    this.#host = host;
    this.#random = random;
  }

  get over(): boolean {
    return this.#over;
  }

  get nowMs(): number {
    return this.#host.nowMs;
  }

  /** Runs a task after its delay and reports the result through its callback. */
  call(task: Task): void {
    if (this.#over) return;
    this.#underWay.push(task);
    this.#host.after(
      task.ms,
      () => {
        if (!this.#ends(task)) return;
        let failed: Error | undefined;
        try {
          task.work();
        } catch (error) {
          failed = error as Error;
        }
        this.#host.deliver(() => task.done(failed));
      },
      'plain',
    );
  }

  /**
   * Runs `work` after `ms` and returns a promise for the result. The delay starts immediately or, with `flow`, when
   * that calls its argument.
   */
  later<T>(
    ms: number,
    work: () => T,
    cutShort: (random: Random) => void,
    flow?: (run: () => void) => void,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#over) return;
      const operation: Operation = { cutShort };
      this.#underWay.push(operation);
      const end = (): void => {
        if (!this.#ends(operation)) return;
        const tell = outcomeOf(work, resolve, reject);
        this.#host.deliver(tell);
      };
      if (flow === undefined) return this.#host.after(ms, end);
      flow(() => {
        if (this.#underWay.includes(operation)) this.#host.after(ms, end);
      });
    });
  }

  end(): void {
    if (this.#over) return;
    for (const { cutShort } of this.#underWay) outcomeOf(() => cutShort(this.#random), ignore, ignore);
    this.#underWay.length = 0;
    this.#over = true;
  }

  /** Removes a pending operation. Returns false if it was not pending. */
  #ends(operation: Operation): boolean {
    const at = this.#underWay.indexOf(operation);
    if (at < 0) return false;
    if (at === this.#underWay.length - 1) this.#underWay.pop();
    else this.#underWay.splice(at, 1);
    return true;
  }
}

function ignore(): void {
  // The program has exited, so the outcome is discarded.
}

/** Runs `work` now and returns a function that reports its outcome. */
function outcomeOf<T>(work: () => T, resolve: (value: T) => void, reject: (error: Error) => void): () => void {
  try {
    const value = work();
    return () => resolve(value);
  } catch (error) {
    return () => reject(error as Error);
  }
}
