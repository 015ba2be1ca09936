import type { DiskHost } from '../life.js';

/** A minimal virtual-time scheduler for tests. */
export class TestMachine {
  #now = 0;
  #events: { readonly at: number; readonly run: () => void }[] = [];

  get now(): number {
    return this.#now;
  }

  after(ms: number, run: () => void): void {
    const at = this.#now + ms;
    const place = this.#events.findIndex((event) => event.at > at);
    this.#events.splice(place < 0 ? this.#events.length : place, 0, { at, run });
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  /** Starts an incarnation, which can be paused and resumed. */
  begin(): TestLife {
    return new TestLife(this);
  }

  /** Runs the next event and its promise callbacks. Returns false if there is none. */
  async step(): Promise<boolean> {
    const next = this.#events.shift();
    if (next === undefined) return false;
    this.#now = next.at;
    next.run();
    await quiet();
    return true;
  }

  async run(): Promise<void> {
    while (await this.step());
  }

  /** Runs events until the promise settles. Throws if they run out first. */
  async outcome<T>(promise: Promise<T>): Promise<T> {
    let over = false;
    const end = (): void => void (over = true);
    promise.then(end, end);
    do await quiet();
    while (!over && (await this.step()));
    if (!over) throw new Error('nothing is left to happen, and it is not done');
    return promise;
  }
}

/** The disk host for one incarnation. */
export class TestLife implements DiskHost {
  readonly #machine: TestMachine;
  #paused: (() => void)[] | undefined;
  #over = false;

  constructor(machine: TestMachine) {
    this.#machine = machine;
  }

  get nowMs(): number {
    return this.#machine.now;
  }

  after(ms: number, run: () => void): void {
    this.#machine.after(ms, run);
  }

  deliver(run: () => void): void {
    if (this.#over) return;
    if (this.#paused === undefined) run();
    else this.#paused.push(run);
  }

  pause(): void {
    this.#paused ??= [];
  }

  resume(): void {
    const waiting = this.#paused ?? [];
    this.#paused = undefined;
    for (const run of waiting) run();
  }

  end(): void {
    this.#over = true;
  }
}

/** Waits until all microtasks have run. */
function quiet(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
