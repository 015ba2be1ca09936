import { DONE, pending } from '../../../src/generator/ask.js';
import type { Generator, GeneratorContext, Next } from '../../../src/generator/index.js';
import { gated } from './gates.js';
import type { Recording } from './recording.js';

const POLL_MS = 50;

/** The clients of a load phase. They can be paused, and a proven violation ends them. */
export class Load {
  /** While it is set, timed rounds start no faults. */
  holdsFaults = false;
  /** While it is set, they stop none. */
  holdsHealing = false;
  readonly #ended = new AbortController();
  /** Aborts when the load has ended for good. */
  readonly ended: AbortSignal = this.#ended.signal;
  #running = Promise.resolve();
  #isPausing = false;
  /** What is left of the generator while the load is paused. */
  #rest: Generator | undefined;

  constructor(private readonly recording: Recording) {}

  /** Performs the generator's operations in the background. An error halts the run, and `finished` throws it. */
  start(generator: Generator): void {
    const { parts, plan } = this.recording;
    // A simulated search needs no gate, and polls its generators millions of times.
    const mayEnd = parts.interim !== undefined || parts.room !== undefined || parts.workload.steersItself === true;
    const mayPause = plan.burst?.contention !== undefined;
    const load = mayEnd || mayPause ? gated(generator, (rest, context) => this.#next(rest, context)) : generator;
    this.#running = this.recording.interpret(load);
    void this.#running
      .catch((error: unknown) => this.recording.halt(error))
      .then(() => {
        if (this.#rest === undefined) this.#ended.abort(new Error('the load has ended'));
      });
  }

  /** Waits for the operations and the administrative call in progress. Returns false if the load has ended instead. */
  async pause(): Promise<boolean> {
    const { activity, run } = this.recording;
    while (activity.isAdministering) await run.clock.sleep(POLL_MS);
    this.#isPausing = true;
    await this.#running;
    this.#isPausing = false;
    return this.#rest !== undefined;
  }

  /** Continues after a pause. The clients have new connections, so each becomes a new process. */
  resume(): void {
    const rest = this.#rest;
    if (rest === undefined) return;
    this.#rest = undefined;
    this.recording.retireProcesses();
    this.start(rest);
  }

  finished(): Promise<void> {
    return this.#running;
  }

  #next(rest: Generator, context: GeneratorContext): Next {
    if (this.recording.loadOver.aborted) return DONE;
    if (!this.#isPausing) return rest.next(context);
    // The generator must see how its operations end. Long readers would take too long, and are interrupted.
    if (context.free.length + this.recording.activity.longReaders < context.threads.length) return pending(rest);
    this.#rest = rest;
    return DONE;
  }
}
