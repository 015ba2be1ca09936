import { z } from 'zod';
import { runFindingsSchema } from './run-findings.js';
import { planSchema } from './schema.js';

export { MAX_SEARCH_RUNS } from '../../src/options/test-options.js';

/** A search is made of chunks of this many runs. Each chunk is a search of its own. */
export const CHUNK_RUNS = 256;

const count = z.int().min(0);

/** Totals of simulated runs. All are whole numbers, so they add up to the same in any order. */
export const figuresSchema = z.object({
  runs: count,
  operations: count,
  faults: count,
  virtualMs: count,
  cpuMs: count,
  /** The number of runs by verdict. `unknown` runs tested too little. */
  verdicts: z.record(z.string(), count),
  /** For each counter, its sum and the number of runs in which it was above 0. */
  exercised: z.record(z.string(), z.object({ runs: count, sum: z.number() })),
});
export type SearchFigures = z.infer<typeof figuresSchema>;

/** How a run failed. Failures that look the same form a group, though they may have different causes. */
export const symptomSchema = z.object({
  verdict: z.enum(['invalid', 'unknown', 'failed']),
  kind: z.enum(['safety', 'liveness', 'coverage']).exactOptional(),
  checker: z.string().exactOptional(),
  anomaly: z.string().exactOptional(),
  /** The name of the anomaly, if it quotes a log line. */
  line: z.string().exactOptional(),
  /** Set if --known names all findings of the run. */
  isKnown: z.literal(true).exactOptional(),
});
export type Symptom = z.infer<typeof symptomSchema>;

/**
 * Names a plan of a chunk: the number of the fresh plan that it descends from, then the number of each run that mutated
 * it. Readers rebuild the plan from their own suite, so neither a queue nor an index can supply options or code.
 */
export const lineageSchema = z
  .array(count.max(CHUNK_RUNS - 1))
  .min(1)
  .max(CHUNK_RUNS);

/** The parts of a plan that shrinking changes. */
export const scenarioSchema = planSchema.pick({
  nodes: true,
  concurrency: true,
  timeMs: true,
  leastTimeMs: true,
  nemeses: true,
  paces: true,
  rounds: true,
  core: true,
  script: true,
  world: true,
});

const keptRunSchema = z.object({
  /** The number of its chunk, or -1 for a failure of an earlier search that still occurs. */
  chunk: z.int().min(-1),
  chunkSeed: z.int().min(0),
  lineage: lineageSchema,
  seed: z.number(),
  headline: z.string(),
  /** The version of faultline that found it, and a digest of the entry's options at that time. */
  version: z.string(),
  options: z.string(),
  /** The folder of the run, or of its shrunk version if there is one. */
  dir: z.string().exactOptional(),
  findings: runFindingsSchema.exactOptional(),
  shrunk: z
    .object({
      operations: count,
      faults: count,
      /** The drawn options of the system that the failure does not need. */
      dropped: z.array(z.string()).exactOptional(),
      scenario: scenarioSchema.exactOptional(),
    })
    .exactOptional(),
});
export type KeptRun = z.infer<typeof keptRunSchema>;

export const failureGroupSchema = symptomSchema.extend({
  /** The number of runs of this search that failed like this. */
  failures: count,
  kept: z.array(keptRunSchema).min(1),
});
export type FailureGroup = z.infer<typeof failureGroupSchema>;

/** The result of a search, or of some of its chunks. */
export const tallySchema = figuresSchema.extend({
  /** The number of runs that these chunks would have if the search did not stop early. */
  planned: count,
  /** The worst first. */
  groups: z.array(failureGroupSchema),
  /** Set if the failures of the last search were repeated. `changed` ones had other options or another faultline. */
  earlier: z.object({ repeated: count, passed: count, changed: count }).exactOptional(),
  /** Which runs those were. The index of `collect` may know of others. */
  repeatedIds: z.array(z.string()).exactOptional(),
  /** Why some chunks could not be done. */
  lost: z.string().exactOptional(),
});
export type Tally = z.infer<typeof tallySchema>;
