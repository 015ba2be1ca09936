import { FaultlineError } from '../../../src/errors.js';
import { NS_PER_MS, NS_PER_S, realClock } from '../../../src/time/clock.js';
import type { Chunk, ChunkResult } from '../../search/chunks.js';
import { andList, formatDuration, plural, showCount } from '../../shared/text.js';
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
  const { queues, searcher, say } = collector;
  const { chunks } = work.item.search;
  const missing = new Map(chunks.map((chunk) => [jobId(chunk), chunk]));
  const doubtful: Chunk[] = [];
  const lost: { readonly chunk: Chunk; readonly error: string }[] = [];
  const lanes = new Lanes(lanesFor(searcher.settings.threads), queues);
  const clock = realClock();
  let [done, runs, runsAtStart] = [0, 0, -1];
  let refusal: string | undefined;
  let isRedoing = false;

  const count = (result: ChunkResult): void => {
    [done, runs] = [done + 1, runs + result.figures.runs];
    work.onResult(result);
  };
  /** Returns false if the chunk has to be done again. */
  const accept = ({ chunk, outcome, wasHalted }: Pick<EndedChunk, 'chunk' | 'outcome' | 'wasHalted'>): boolean => {
    if ('refusal' in outcome) refusal = outcome.detail ?? REFUSALS[outcome.refusal];
    if (!('result' in outcome)) return false;
    const result = wholeResult(outcome.result, chunk, search.keepGoing);
    if (result !== undefined || (wasHalted && work.enough())) count(result ?? outcome.result);
    return result !== undefined;
  };
  const onEnd = (ended: EndedChunk): void => {
    const id = jobId(ended.chunk);
    const { seed, runs: planned } = missing.get(id) ?? {};
    if (seed !== ended.chunk.seed || planned !== ended.chunk.runs) return;
    if (accept(ended)) missing.delete(id);
  };
  const redo = async (chunk: Chunk, halt: AbortSignal): Promise<void> => {
    isRedoing = true;
    const outcome = await searcher.searchAlone(search, chunk, halt);
    isRedoing = false;
    if (accept({ chunk, outcome, wasHalted: halt.aborted }) || halt.aborted || 'refusal' in outcome) return;
    lost.push({ chunk, error: 'error' in outcome ? outcome.error : 'its result is incomplete' });
  };
  const read = async (id: string): Promise<void> => {
    const answer = await queues.answerOf(search.queue, id);
    const chunk = missing.get(id);
    if (chunk === undefined || answer === undefined) return;
    missing.delete(id);
    const result = wholeResult(answer, chunk, search.keepGoing);
    if (result !== undefined) return count(result);
    if (answer !== null) say('A worker gave an answer that does not fit its chunk. Such chunks are done again here.');
    doubtful.push(chunk);
  };
  const isOver = (): boolean =>
    work.signal.aborted ||
    refusal !== undefined ||
    lost.length >= MAX_LOST ||
    done + lost.length === chunks.length ||
    (work.enough() && done + lanes.busy > 0);

  // An interrupt kills the searcher, and its chunks must not count as crashed.
  const stop = (): void => lanes.halt();
  work.signal.addEventListener('abort', stop);
  try {
    while (!work.signal.aborted) {
      const { open, ended } = await queues.look(search.queue);
      const fresh = ended.filter((id) => missing.has(id));
      for (let at = 0; at < fresh.length && !work.signal.aborted; at += SLICE)
        await Promise.all(fresh.slice(at, at + SLICE).map(read));
      if (runsAtStart < 0 && done > 0) say(`${showCount(done)} of ${plural(chunks.length, 'chunk')} already done.`);
      if (runsAtStart < 0) runsAtStart = runs;
      const workers = await collector.workers();
      if (isOver()) break;
      // The server has lost them, or an identical campaign has ended and removed them.
      if (open === 0) await putChunks(queues, search, [...missing.values()]);
      const chunk = isRedoing ? undefined : doubtful.shift();
      if (chunk !== undefined) lanes.start(search, (halt) => redo(chunk, halt));
      else if (!isRedoing) await lanes.fill(search, searcher, onEnd);
      const rate = (runs - runsAtStart) / (clock.now() / NS_PER_S);
      work.show(progress(done, chunks.length, rate, (runs / done) * (chunks.length - done), workers));
      // A long search can wait a second to hear of its last chunk. Each look lists all answered jobs.
      await lanes.pause(Math.min(1000, 200 + clock.now() / NS_PER_MS / 20) + ended.length / 20);
    }
  } finally {
    work.signal.removeEventListener('abort', stop);
    stop();
    await lanes.finished();
  }
  if (refusal !== undefined)
    throw new FaultlineError('queue', `the files changed while the campaign ran: ${harmless(refusal)}`, {
      hint: 'Start it again, and leave its suite, plug-ins and faultline as they are until it ends.',
    });
  const [first] = lost.sort((a, b) => a.chunk.number - b.chunk.number);
  if (first === undefined) return;
  const seeds = andList(lost.map(({ chunk }) => seedsText(chunk)));
  const command = `${work.item.search.planned(first.chunk.seed, 0).command} --runs ${first.chunk.runs} --keep-going`;
  throw new FaultlineError('chunk-lost', `no worker could do ${seeds}: ${harmless(first.error)}`, {
    hint: `A plug-in may end its process or use up the memory. To repeat the crash:\n    ${command}`,
  });
}

function progress(done: number, all: number, rate: number, runsLeft: number, workers: number): readonly string[] {
  const who = workers === 0 ? 'here' : `here and on ${plural(workers, 'worker')}`;
  const chunks = `${showCount(done)} of ${plural(all, 'chunk')}`;
  if (rate === 0) return [`${chunks} ${who}`];
  const seconds = Math.ceil(runsLeft / rate);
  const left = formatDuration(1000 * (seconds < 60 ? seconds : 60 * Math.round(seconds / 60)));
  return [chunks, `${showCount(Math.round(rate))} runs/s ${who}`, `${left} left`];
}
