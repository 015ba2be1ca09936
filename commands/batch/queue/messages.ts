/** All that goes through the server. Anyone with its password can write there, so everything is parsed. */
import { z } from 'zod';
import { CHUNK_RUNS, chunkResultSchema, type Chunk, type ChunkResult } from '../../search/chunks.js';
import { inert, printable } from '../../../runner/shared/text.js';

const text = z.string().max(2000);
const queueName = z.string().regex(/^faultline-[\da-f]{24}$/);

/** A job. Each search has its own queue. */
export const chunkSchema = z.object({
  number: z.int().min(0),
  seed: z.uint32(),
  runs: z.int().min(1).max(CHUNK_RUNS),
});

/** A search as workers see it. They plan it from their own checkout, and compare the digests. */
const searchSchema = z.object({
  queue: queueName,
  suite: text,
  entry: text,
  runs: z.int().min(2).max(10_000_000),
  keepGoing: z.boolean(),
  failFast: z.boolean(),
  digests: z.object({ build: text, plugins: text, options: text }),
});
export type Search = z.infer<typeof searchSchema>;

/** Who a notice is from, and the server's time of its last renewal. Other builds read these fields too. */
const sender = z.object({ at: z.number(), build: text, revision: text });
export type Sender = z.infer<typeof sender>;

export const campaignSchema = sender.extend({
  /** All its queues, so that another command can remove them. */
  queues: z.array(queueName),
  /** Those that still need workers, the most urgent first. */
  searches: z.array(searchSchema).catch([]),
});

/** Why a worker leaves a search to others. Details stay on the worker, because they may quote its files. */
export const REFUSALS = {
  suite: 'the suite is missing from its working directory, or cannot be loaded',
  options: 'the entry is missing from its suite, or has other options',
  plugins: 'its plug-ins are not the same',
  build: 'its faultline has changed since it started',
  crashes: 'one chunk after another crashed there',
} as const;
export type Refusal = keyof typeof REFUSALS;

export const workerSchema = sender.extend({
  refusals: z.array(z.object({ queue: queueName, reason: z.enum(Object.keys(REFUSALS) as Refusal[]) })).catch([]),
});

export function jobId({ number }: Chunk): string {
  return `chunk-${number}`;
}

/** Returns an answer with its text made harmless, or undefined unless it is a whole result of this chunk. */
export function wholeResult(answer: unknown, chunk: Chunk, keepGoing: boolean): ChunkResult | undefined {
  const { data: result } = chunkResultSchema.safeParse(answer);
  if (result?.chunk !== chunk.number) return undefined;
  const { runs, verdicts, exercised } = result.figures;
  const failures = result.failures.length;
  const mayHaveStopped = !keepGoing && result.failures.some(({ isKnown }) => !isKnown);
  const fits =
    (mayHaveStopped ? runs <= chunk.runs : runs === chunk.runs) &&
    Object.values(verdicts).reduce((sum, count) => sum + count, 0) === runs &&
    failures >= runs - (verdicts['valid'] ?? 0) - (verdicts['unknown'] ?? 0) &&
    failures <= runs - (verdicts['valid'] ?? 0) &&
    Object.keys({ ...verdicts, ...exercised }).every((name) => name === harmless(name));
  const clean = (_: string, value: unknown): unknown => (typeof value === 'string' ? harmless(value) : value);
  return fits ? (JSON.parse(JSON.stringify(result, clean)) as ChunkResult) : undefined;
}

/** Text that neither a terminal nor a CI service acts on. PostgreSQL would also refuse half a surrogate pair. */
export function harmless(value: string): string {
  return inert(printable(value.replace(/\p{Cs}/gu, '\uFFFD')));
}
