import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import type { TestOptions } from '../../src/options/test-options.js';
import { runCommand } from '../../runner/run/plan/from-options.js';
import { Pool } from '../search/pool.js';
import { isFailure, symptomOf } from '../search/summary.js';
import { idOf, mergeGroups, NO_TALLY, signatureOf } from '../search/tally.js';
import { version } from '../../runner/shared/version.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { scenarioSchema, type FailureGroup, type KeptRun, type Tally } from '../../runner/store/searches.js';
import type { SearchItem } from './batch-item.js';
import { planOfLineage, threadsOf } from './search-chunks.js';

/** A digest of the options that decide the plans of a search, apart from its seed and where its plug-ins lie. */
export function optionsDigest(options: TestOptions): string {
  const command = runCommand({ ...options, seed: undefined, plugin: options.plugin?.map((path) => basename(path)) });
  return createHash('sha256').update(command).digest('hex').slice(0, 12);
}

/** Under which conditions a search finds its failures. A switchable bug stands for code, so it is no option here. */
export function conditionsOf({ options }: SearchItem): Pick<KeptRun, 'version' | 'options'> {
  return { version: version(), options: optionsDigest({ ...options, bug: undefined }) };
}

/** Plans a kept run with the entry's present options: its shrunk version if it has one. */
export function planOfKept(item: SearchItem, { chunkSeed, lineage, shrunk }: KeptRun): StoredPlan {
  const plan = planOfLineage(item, chunkSeed, lineage);
  if (shrunk?.scenario === undefined) return plan;
  const without = (object: object, keys: readonly string[] = []) =>
    Object.fromEntries(Object.entries(object).filter(([key]) => !keys.includes(key)));
  const dropped = shrunk.dropped?.filter((name) => !pinnedOptions(item).includes(name));
  return {
    ...(without(plan, Object.keys(scenarioSchema.shape)) as StoredPlan),
    ...shrunk.scenario,
    systemOptions: without(plan.systemOptions, dropped),
    command: '',
  };
}

/** The options of the system that the user has set. Without them, a correct system might fail. */
export function pinnedOptions({ options }: SearchItem): readonly string[] {
  return ['bugs', ...Object.keys(options.option ?? {})];
}

/** Repeats the failures of the last search. The tally has those that still occur, and no runs of its own. */
export async function repeatKept(
  item: SearchItem,
  groups: readonly FailureGroup[],
  signal: AbortSignal,
): Promise<Tally> {
  const now = conditionsOf(item);
  const all = groups.flatMap((group) => group.kept.map((run) => ({ group, run })));
  if (all.length === 0) return NO_TALLY;
  await using pool = new Pool(Math.min(threadsOf(item), all.length));
  const repeat = async (run: KeptRun): Promise<FailureGroup | undefined> => {
    const summary = await pool.run(planOfKept(item, run), signal);
    const kept = [{ ...run, ...now, chunk: -1, headline: summary.headline }];
    return isFailure(summary) ? { ...symptomOf(summary), failures: 0, kept } : undefined;
  };
  const outcomes = await Promise.all(
    all.map(async ({ group, run: { shrunk, ...whole } }) => {
      // A shrunk run outlasts unrelated changes to the code, but its faults may not suit other options.
      const small =
        shrunk !== undefined && whole.options === now.options ? await repeat({ ...whole, shrunk }) : undefined;
      return small !== undefined && signatureOf(small) === signatureOf(group) ? small : repeat(whole);
    }),
  );
  const passed = all.filter((_, index) => outcomes[index] === undefined);
  const changed = passed.filter(({ run }) => run.version !== now.version || run.options !== now.options);
  return {
    ...NO_TALLY,
    groups: mergeGroups(outcomes.flatMap((group) => group ?? [])),
    earlier: { repeated: all.length, passed: passed.length, changed: changed.length },
    repeatedIds: all.map(({ run }) => idOf(run)),
  };
}
