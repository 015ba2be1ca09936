import { FaultlineError } from '../../../src/errors.js';
import { NS_PER_MS, NS_PER_S, realClock } from '../../../src/time/clock.js';
import type { Chunk, ChunkResult } from '../../search/chunks.js';
import { andList, formatDuration, plural, showCount } from '../../../runner/shared/text.js';
import { lanesFor, type ChunkWork } from '../search-chunks.js';
import type { Queues } from './bull.js';
import { Lanes, seedsText, type EndedChunk } from './lanes.js';
import { harmless, jobId, REFUSALS, wholeResult, type Search } from './messages.js';
import type { Searcher } from './searcher.js';

/** A search ends once this many of its chunks could not be done. */
const MAX_LOST = 3;
/** The number of answers that are read at once. */
const SLICE = 100;

export interface Collector {
  readonly queues: Pick<Queues, 'put' | 'take' | 'look' | 'answerOf'>;
  readonly searcher: Pick<Searcher, 'search' | 'searchAlone' | 'settings'>;
  /** Returns the number of other machines that take part. */
  readonly workers: () => Promise<number>;
  readonly say: (text: string) => void;
}

export function putChunks(queues: Collector['queues'], { queue }: Search, chunks: readonly Chunk[]): Promise<void> {
  return queues.put(
    queue,
    chunks.map((chunk) => [jobId(chunk), chunk]),
  );
}

/**
 * Gets an answer for each chunk of a search, and takes part in the work. A chunk that failed elsewhere or has an answer
 * that does not fit is done here, alone. It is lost only if that fails too.
 */
export async function collectChunks(work: ChunkWork, search: Search, collector: Collector): Promise<void> {
  const collection = new Collection(work, search, collector);
  await collection.run();
  collection.throwIfIncomplete();
}

/** The state of one search while its answers come in. */
class Collection {
  /** The chunks without an answer, by job ID. */
  readonly #missing: Map<string, Chunk>;
  /** The chunks that wait to be done again here. */
  readonly #doubtful: Chunk[] = [];
  readonly #lost: { readonly chunk: Chunk; readonly error: string }[] = [];
  readonly #lanes: Lanes;
  readonly #clock = realClock();
  readonly #total: number;
  #done = 0;
  #runs = 0;
  /** The runs that were done before this campaign joined. They do not count for its rate. */
  #earlierRuns: number | undefined;
  /** Why our own searcher refused the search, if it did. */
  #refusal: string | undefined;
  #isRedoing = false;

  constructor(
    private readonly work: ChunkWork,
    private readonly search: Search,
    private readonly collector: Collector,
  ) {
    const { chunks } = work.item.search;
    this.#total = chunks.length;
    this.#missing = new Map(chunks.map((chunk) => [jobId(chunk), chunk]));
    this.#lanes = new Lanes(lanesFor(collector.searcher.settings.threads), collector.queues);
  }

  async run(): Promise<void> {
    // An interrupt kills the searcher, and its chunks must not count as crashed.
    const halt = (): void => this.#lanes.halt();
    this.work.signal.addEventListener('abort', halt);
    try {
      await this.#poll();
    } finally {
      this.work.signal.removeEventListener('abort', halt);
      halt();
      await this.#lanes.finished();
    }
  }

  throwIfIncomplete(): void {
    if (this.#refusal !== undefined)
      throw new FaultlineError('queue', `the files changed while the campaign ran: ${harmless(this.#refusal)}`, {
        hint: 'Start it again, and leave its suite, plug-ins and faultline as they are until it ends.',
      });
    const lost = this.#lost.toSorted((a, b) => a.chunk.number - b.chunk.number);
    const [first] = lost;
    if (first === undefined) return;
    const seeds = andList(lost.map(({ chunk }) => seedsText(chunk)));
    const { command } = this.work.item.search.planned(first.chunk.seed, 0);
    throw new FaultlineError('chunk-lost', `no worker could do ${seeds}: ${harmless(first.error)}`, {
      hint:
        'A plug-in may end its process or use up the memory. To repeat the crash:\n' +
        `    ${command} --runs ${first.chunk.runs} --keep-going`,
    });
  }

  async #poll(): Promise<void> {
    const { queues } = this.collector;
    while (!this.work.signal.aborted) {
      const { open, ended } = await queues.look(this.search.queue);
      await this.#readAnswers(ended);
      this.#earlierRuns ??= this.#announceEarlierWork();
      const workers = await this.collector.workers();
      if (this.#isOver()) return;
      // The server has lost them, or an identical campaign has ended and removed them.
      if (open === 0) await putChunks(queues, this.search, [...this.#missing.values()]);
      await this.#takePart();
      this.#showProgress(this.#runs - this.#earlierRuns, workers);
      // A long search can wait a second to hear of its last chunk. Each look lists all answered jobs.
      const elapsedMs = this.#clock.now() / NS_PER_MS;
      await this.#lanes.pause(Math.min(1000, 200 + elapsedMs / 20) + ended.length / 20);
    }
  }

  async #readAnswers(ended: readonly string[]): Promise<void> {
    const unread = ended.filter((id) => this.#missing.has(id));
    for (let at = 0; at < unread.length && !this.work.signal.aborted; at += SLICE)
      await Promise.all(unread.slice(at, at + SLICE).map((id) => this.#readAnswer(id)));
  }

  async #readAnswer(id: string): Promise<void> {
    const { queues, say } = this.collector;
    const answer = await queues.answerOf(this.search.queue, id);
    const chunk = this.#missing.get(id);
    if (chunk === undefined || answer === undefined) return;
    this.#missing.delete(id);
    const result = wholeResult(answer, chunk, this.search.keepGoing);
    if (result !== undefined) return this.#count(result);
    if (answer !== null) say('A worker gave an answer that does not fit its chunk. Such chunks are done again here.');
    this.#doubtful.push(chunk);
  }

  /** Returns the number of runs that the first look found. */
  #announceEarlierWork(): number {
    if (this.#done > 0) this.collector.say(`${showCount(this.#done)} of ${plural(this.#total, 'chunk')} already done.`);
    return this.#runs;
  }

  #isOver(): boolean {
    const hasFailed = this.#refusal !== undefined || this.#lost.length >= MAX_LOST;
    const isComplete = this.#done + this.#lost.length === this.#total;
    const hasBegun = this.#done + this.#lanes.busy > 0;
    return this.work.signal.aborted || hasFailed || isComplete || (this.work.enough() && hasBegun);
  }

  /** Starts work here: a doubtful chunk alone, or else new chunks in all free lanes. */
  async #takePart(): Promise<void> {
    if (this.#isRedoing) return;
    const chunk = this.#doubtful.shift();
    if (chunk !== undefined) this.#lanes.start(this.search, (halt) => this.#redo(chunk, halt));
    else await this.#lanes.fill(this.search, this.collector.searcher, (ended) => this.#onEnd(ended));
  }

  async #redo(chunk: Chunk, halt: AbortSignal): Promise<void> {
    this.#isRedoing = true;
    const outcome = await this.collector.searcher.searchAlone(this.search, chunk, halt);
    this.#isRedoing = false;
    const isDone = this.#accept({ chunk, outcome, wasHalted: halt.aborted });
    if (isDone || halt.aborted || 'refusal' in outcome) return;
    this.#lost.push({ chunk, error: 'error' in outcome ? outcome.error : 'its result is incomplete' });
  }

  #onEnd(ended: EndedChunk): void {
    const id = jobId(ended.chunk);
    const expected = this.#missing.get(id);
    if (expected?.seed !== ended.chunk.seed || expected.runs !== ended.chunk.runs) return;
    if (this.#accept(ended)) this.#missing.delete(id);
  }

  /** Takes the outcome of a chunk that was done here. Returns false if the chunk has to be done again. */
  #accept({ chunk, outcome, wasHalted }: Pick<EndedChunk, 'chunk' | 'outcome' | 'wasHalted'>): boolean {
    if ('refusal' in outcome) this.#refusal = outcome.detail ?? REFUSALS[outcome.refusal];
    if (!('result' in outcome)) return false;
    const whole = wholeResult(outcome.result, chunk, this.search.keepGoing);
    if (whole !== undefined) this.#count(whole);
    // Part of a chunk counts if the search ends anyway.
    else if (wasHalted && this.work.enough()) this.#count(outcome.result);
    return whole !== undefined;
  }

  #count(result: ChunkResult): void {
    this.#done++;
    this.#runs += result.figures.runs;
    this.work.onResult(result);
  }

  #showProgress(newRuns: number, workers: number): void {
    const rate = newRuns / (this.#clock.now() / NS_PER_S);
    const runsLeft = (this.#runs / this.#done) * (this.#total - this.#done);
    this.work.show(progress(this.#done, this.#total, rate, runsLeft, workers));
  }
}

function progress(done: number, all: number, rate: number, runsLeft: number, workers: number): readonly string[] {
  const who = workers === 0 ? 'here' : `here and on ${plural(workers, 'worker')}`;
  const chunks = `${showCount(done)} of ${plural(all, 'chunk')}`;
  if (rate === 0) return [`${chunks} ${who}`];
  const seconds = Math.ceil(runsLeft / rate);
  const left = formatDuration(1000 * (seconds < 60 ? seconds : 60 * Math.round(seconds / 60)));
  return [chunks, `${showCount(Math.round(rate))} runs/s ${who}`, `${left} left`];
}
