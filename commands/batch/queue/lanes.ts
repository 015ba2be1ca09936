import { NS_PER_MS, realClock } from '../../../src/time/clock.js';
import type { Chunk } from '../../search/chunks.js';
import type { Queues } from './bull.js';
import { chunkSchema, wholeResult, type Search } from './messages.js';
import type { Outcome, Searcher } from './searcher.js';

/** A chunk that this process has ended. Unless it is whole or crashed, it went back to its queue. */
export interface EndedChunk {
  readonly search: Search;
  readonly chunk: Chunk;
  readonly outcome: Outcome;
  readonly wasHalted: boolean;
  readonly durationMs: number;
}

/** The chunks that this process is doing, as a worker or as a campaign. */
export class Lanes {
  readonly #busy = new Map<Promise<void>, { readonly search: Search; readonly halt: AbortController }>();
  readonly #errors: unknown[] = [];
  #wake = new AbortController();

  constructor(
    readonly size: number,
    readonly queues: Pick<Queues, 'take'>,
  ) {}

  get busy(): number {
    return this.#busy.size;
  }

  /** Takes chunks of a search until all lanes are busy. Returns false if its queue ran out first. */
  async fill(search: Search, searcher: Pick<Searcher, 'search'>, onEnd: (ended: EndedChunk) => void): Promise<boolean> {
    while (this.busy < this.size && !this.#wake.signal.aborted) {
      const job = await this.queues.take(search.queue);
      if (job === undefined) return false;
      this.start(search, async (halt) => {
        const chunk = chunkSchema.safeParse(job.data).data;
        if (chunk === undefined) return job.fail('this is not a chunk');
        const clock = realClock();
        const outcome = await searcher.search(search, chunk, halt);
        onEnd({ search, chunk, outcome, wasHalted: halt.aborted, durationMs: clock.now() / NS_PER_MS });
        const result = 'result' in outcome ? wholeResult(outcome.result, chunk, search.keepGoing) : undefined;
        if (result !== undefined) return job.answer(result);
        return halt.aborted || 'refusal' in outcome ? job.giveBack() : job.fail('the chunk crashed');
      });
    }
    return true;
  }

  /** Occupies a lane, even if all are busy. */
  start(search: Search, work: (halt: AbortSignal) => Promise<void>): void {
    const halt = new AbortController();
    const done = work(halt.signal)
      .catch((error: unknown) => void this.#errors.push(error))
      .finally(() => {
        this.#busy.delete(done);
        this.#wake.abort();
      });
    this.#busy.set(done, { search, halt });
  }

  halt(isNeeded: (search: Search) => boolean = () => false): void {
    for (const { search, halt } of this.#busy.values()) if (!isNeeded(search)) halt.abort();
  }

  /** Waits this long, unless a chunk has ended since the last pause. Throws if an answer could not be delivered. */
  async pause(ms: number): Promise<void> {
    await realClock()
      .sleep(ms, this.#wake.signal)
      .catch(() => undefined);
    this.#wake = new AbortController();
    if (this.#errors.length > 0) throw this.#errors[0];
  }

  async finished(): Promise<void> {
    await Promise.all(this.#busy.keys());
  }
}

export function seedsText({ seed, runs }: Chunk): string {
  return runs === 1 ? `seed ${seed}` : `seeds ${seed} to ${(seed + runs - 1) % 2 ** 32}`;
}
