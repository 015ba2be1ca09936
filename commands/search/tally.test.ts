import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tallySchema, type Tally } from '../../runner/store/searches.js';
import { CHUNK_RUNS, chunksOf, type ChunkResult } from './chunks.js';
import { addFigures, figuresOf, NO_FIGURES, symptomOf, type RunSummary } from './summary.js';
import { addTallies, KEPT, NO_TALLY, tallyOf } from './tally.js';
import { basePlan, valid } from './testing/plans.js';

const OUTCOMES: readonly Partial<RunSummary>[] = [
  {},
  { verdict: 'invalid', kind: 'safety', checker: 'linearizable', anomaly: 'stale-read' },
  { verdict: 'invalid', kind: 'safety', checker: 'linearizable', anomaly: 'lost-write' },
  { verdict: 'invalid', kind: 'liveness', checker: 'liveness' },
  { verdict: 'failed' },
];

/** Mutated plans may share a seed, and times and counters need not be whole numbers. */
const anyRun = fc
  .record({
    outcome: fc.constantFrom(...OUTCOMES),
    seed: fc.nat(5),
    operations: fc.nat(1000),
    virtualMs: fc.double({ min: 0, max: 1e5, noNaN: true }),
    exercised: fc.dictionary(fc.constantFrom('elections', 'constructor'), fc.double({ min: 0, max: 9, noNaN: true })),
  })
  .map(({ outcome, seed, ...figures }): RunSummary => ({ ...valid(basePlan(seed)), ...figures, ...outcome }));

function chunkTally(runs: readonly RunSummary[], chunk: number): Tally {
  const result: ChunkResult = {
    chunk,
    figures: runs.map(figuresOf).reduce(addFigures, NO_FIGURES),
    failures: runs.flatMap((run, number) =>
      run.verdict === 'valid' ? [] : { ...symptomOf(run), lineage: [number], seed: run.plan.seed, headline: 'broken' },
    ),
    inconclusive: [],
  };
  return tallyOf(result, { chunkSeed: chunk * CHUNK_RUNS, version: '1', options: '' });
}

const sum = (tallies: readonly Tally[]): Tally => tallies.reduce(addTallies, NO_TALLY);

describe('the chunks of a search', () => {
  it('cover each seed once, also where the seeds wrap around', () => {
    fc.assert(
      fc.property(fc.constantFrom(0, 7, 2 ** 32 - 300), fc.integer({ min: 1, max: 1100 }), (first, count) => {
        const seeds = (seed: number, length: number) => Array.from({ length }, (_, run) => (seed + run) % 2 ** 32);
        expect(chunksOf(first, count).flatMap(({ seed, runs }) => seeds(seed, runs))).toEqual(seeds(first, count));
      }),
    );
  });

  it('add up to the same on any machines and in any order', () => {
    const anyChunk = fc.record({ runs: fc.array(anyRun, { maxLength: 12 }), machine: fc.nat(4), when: fc.nat() });
    fc.assert(
      fc.property(fc.array(anyChunk, { maxLength: 12 }), (drawn) => {
        const chunks = drawn.map((chunk, number) => ({ ...chunk, tally: chunkTally(chunk.runs, number) }));
        const asTheyEnd = chunks.toSorted((a, b) => a.when - b.when);
        const parts = [...new Set(asTheyEnd.map(({ machine }) => machine))].map((machine) => {
          const part = sum(asTheyEnd.flatMap((chunk) => (chunk.machine === machine ? chunk.tally : [])));
          return tallySchema.parse(JSON.parse(JSON.stringify(part)));
        });
        const whole = sum(chunks.map(({ tally }) => tally));
        expect(sum(parts)).toEqual(whole);

        const runs = drawn.flatMap((chunk) => chunk.runs);
        expect(whole.operations).toBe(runs.reduce((total, { operations }) => total + operations, 0));
        expect(whole.groups.reduce((total, { failures }) => total + failures, 0)).toBe(
          runs.filter(({ verdict }) => verdict !== 'valid').length,
        );
        for (const { kept, failures } of whole.groups) expect(kept).toHaveLength(Math.min(KEPT, failures));
      }),
    );
  });

  it('keep the runs of the lowest chunks, and put violations before stuck and crashed runs', () => {
    const runs = (...outcomes: number[]) => outcomes.map((at) => ({ ...valid(basePlan(1)), ...OUTCOMES[at] }));
    const { groups } = sum([chunkTally(runs(1, 1, 1, 1), 9), chunkTally(runs(4, 3), 0), chunkTally(runs(1, 1, 1), 2)]);
    expect(groups.map(({ anomaly, kind, verdict }) => anomaly ?? kind ?? verdict)).toEqual([
      'stale-read',
      'liveness',
      'failed',
    ]);
    expect(groups[0]?.kept.map(({ chunk }) => chunk)).toEqual([2, 2, 2, 9, 9]);
  });
});
