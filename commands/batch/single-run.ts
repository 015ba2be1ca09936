/** How --parallel and --shard divide a command that has only one run. */
import { usageError } from '../../src/options/option-spec.js';
import { MAX_SHARDS } from '../../src/options/test-option-values.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { isSingleRun } from '../../runner/run/plan/from-options.js';
import type { Target } from '../../runner/run/target.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { isSimulated, parallelOf } from './parallel/isolation.js';

/** A variable or a file may set --parallel for many commands, so only the flag divides a single run. */
export function withoutIdleParallel(options: TestOptions, flags: Readonly<Record<string, unknown>>): TestOptions {
  return isSingleRun(options) && flags['parallel'] === undefined ? { ...options, parallel: undefined } : options;
}

/** The number of parts into which the command divides its only run. It is 1 if there are several runs. */
export function partCountOf(options: TestOptions): number {
  return isSingleRun(options) ? parallelOf(options) * (options.shard?.of ?? 1) : 1;
}

/** Throws a usage error unless the run with this plan can be divided. */
export function refuseIndivisible({ test }: Target, options: TestOptions, { rounds }: StoredPlan): void {
  const flag = parallelOf(options) > 1 ? '--parallel' : '--shard';
  if (options.part !== undefined)
    throw usageError(
      `--part cannot be combined with ${flag}, which divides a single run itself`,
      'Remove one of them.',
    );
  if (rounds === undefined || test.hasFixedFaults || isSimulated(options))
    throw usageError(`${flag}: there is only one run, and it cannot be divided`, 'Use --suite, or --runs 2 or more.');
  if (partCountOf(options) > MAX_SHARDS)
    throw usageError(`${flag}: a run can have at most ${MAX_SHARDS} parts`, 'Use fewer shards.');
}
