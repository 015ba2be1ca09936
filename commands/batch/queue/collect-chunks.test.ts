import { describe, expect, it, vi } from 'vitest';
import { targetOf } from '../../../tests/support/implied-target.js';
import { chunksOf, type Chunk, type ChunkResult } from '../../search/chunks.js';
import { NO_FIGURES } from '../../search/summary.js';
import { isSearchItem, itemsOf } from '../batch-item.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import type { TakenJob } from './bull.js';
import { collectChunks } from './collect-chunks.js';
import { jobId, wholeResult, type Search } from './messages.js';
import type { Outcome } from './searcher.js';

const [A, B, C] = chunksOf(0, 600) as [Chunk, Chunk, Chunk];
const FAILURE: ChunkResult['failures'][number] = { lineage: [1], seed: 1, headline: 'stale', verdict: 'invalid' };

function resultOf({ number, runs }: Chunk, failures: ChunkResult['failures'] = []): ChunkResult {
  const verdicts = { valid: runs - failures.length, invalid: failures.length };
  return { chunk: number, figures: { ...NO_FIGURES, runs, verdicts }, failures, inconclusive: [] };
}

describe('an answer', () => {
  it.each([
    ['is no result', 'done'],
    ['is for another chunk', resultOf(B)],
    ['has too few runs', resultOf({ ...A, runs: 255 })],
    ['has too many runs', resultOf({ ...A, runs: 257 }, [FAILURE])],
    ['counts a failure that it does not name', { ...resultOf(A, [FAILURE]), failures: [] }],
  ])('is refused if it %s', (_, answer) => expect(wholeResult(answer, A, false)).toBeUndefined());

  it('may end at a failure, unless the search keeps going', () => {
    const short = resultOf({ ...A, runs: 9 }, [FAILURE]);
    expect(wholeResult(short, A, false)).toEqual(short);
    expect(wholeResult(short, A, true)).toBeUndefined();
  });

  it('cannot control a terminal or a CI log', () => {
    const answer = resultOf(A, [{ ...FAILURE, headline: '\u001b[2J\n##[error]' }]);
    expect(wholeResult(answer, A, true)?.failures[0]?.headline).toBe(String.raw`\u001b[2J\u000a#\u0023[error]`);
  });
});

/** Collects a search whose queue has these answers. Workers at once answer each chunk that is put in again. */
function collect(
  answers: readonly (readonly [Chunk, unknown])[],
  alone: (chunk: Chunk) => Outcome,
  { signal = new AbortController().signal, waiting = [] as TakenJob[] } = {},
) {
  const stored = new Map(answers.map(([chunk, answer]) => [jobId(chunk), answer]));
  const options = { cluster: 'sim', runs: 600 } as TestOptions;
  const item = itemsOf({ name: 'a', target: targetOf(options), options, seeds: [0], expected: 'valid' }).find(
    isSearchItem,
  )!;
  const counted: number[] = [];
  const ignore = (): void => undefined;
  const onResult = ({ chunk }: ChunkResult): void => void counted.push(chunk);
  const work = {
    item,
    signal,
    enough: () => false,
    onResult,
    onRun: ignore,
    show: ignore,
  };
  const search = async (_: Search, chunk: Chunk) => alone(chunk);
  const done = collectChunks(work, { queue: 'q', keepGoing: true } as Search, {
    queues: {
      put: async (_, jobs) => jobs.forEach(([id, chunk]) => stored.set(id, resultOf(chunk as Chunk))),
      take: async () => waiting.shift(),
      look: async () => ({ open: 0, ended: [...stored.keys()] }),
      answerOf: async (_, id) => stored.get(id),
    },
    searcher: { settings: { threads: 1, plugins: [], configFile: undefined }, search, searchAlone: search },
    workers: async () => 0,
    say: ignore,
  });
  return { done, counted };
}

describe('a campaign', () => {
  const crash = (): Outcome => ({ error: 'its process was killed by SIGKILL' });

  it('counts each chunk once, and puts in again those that the server has lost', async () => {
    const { done, counted } = collect([[B, resultOf(B)]], crash);
    await done;
    expect(counted).toEqual([1, 0, 2]);
  });

  it('does a chunk itself if it failed elsewhere, or if its answer does not fit', async () => {
    const answers = [
      [A, null],
      [B, resultOf(C)],
      [C, resultOf(C)],
    ] as const;
    const { done, counted } = collect(answers, (chunk) => ({ result: resultOf(chunk) }));
    await done;
    expect(counted).toEqual([2, 0, 1]);
  });

  it('names the seeds of a chunk that crashes here too, after counting the others', async () => {
    const { done, counted } = collect([[B, null]], crash);
    await expect(done).rejects.toThrow('no worker could do seeds 256 to 511: its process was killed by SIGKILL');
    expect(counted).toEqual([0, 2]);
  });

  it('gives its chunk back when it is interrupted', async () => {
    const interrupt = new AbortController();
    const job = { data: A, answer: vi.fn(), fail: vi.fn(), giveBack: vi.fn() };
    const interrupted = (): Outcome => {
      queueMicrotask(() => interrupt.abort());
      return crash();
    };
    await collect([], interrupted, { signal: interrupt.signal, waiting: [job] }).done;
    expect(job.giveBack).toHaveBeenCalled();
    expect(job.fail).not.toHaveBeenCalled();
  });

  it('ends if its own files have changed', async () => {
    await expect(collect([[B, null]], () => ({ refusal: 'plugins' })).done).rejects.toThrow('the files changed');
  });
});
