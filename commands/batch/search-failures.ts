import { EXIT } from '../../src/errors.js';
import { NS_PER_MS, realClock } from '../../src/time/clock.js';
import { symptomText } from '../../runner/report/search-notes.js';
import { shortPath, type FinishedRun } from '../../runner/run/report.js';
import { runAndStore, runInMemory, storeCrash, type StoreOptions } from '../../runner/run/run.js';
import { Pool } from '../search/pool.js';
import { shrinkRun } from '../search/shrink/shrink.js';
import { failsLike } from '../search/shrink/trials.js';
import { failureOf, isFailure } from '../search/summary.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { defined } from '../../runner/shared/defined.js';
import { formatDuration } from '../../runner/shared/text.js';
import { addToIndex } from '../../runner/store/run-index.js';
import { withoutEntry, type RunRow } from '../../runner/store/run-row.js';
import { scenarioSchema, type FailureGroup, type KeptRun } from '../../runner/store/searches.js';
import { resultOf, type ItemResult, type SearchItem } from './batch-item.js';
import { pinnedOptions, planOfKept } from './kept-runs.js';
import { planOfLineage, threadsOf } from './search-chunks.js';

const DEFAULT_SHRINK_MS = 60_000;

/** A kept run in its folder. A crashed one has no `run`. */
export interface StoredFailure {
  readonly kept: KeptRun;
  readonly result: ItemResult;
  readonly run?: FinishedRun;
}

export interface StoredGroups {
  readonly groups: FailureGroup[];
  readonly results: readonly ItemResult[];
  /** The run that stands for the search, and its row, which is not yet in the index. */
  readonly lead?: StoredFailure & { readonly row: RunRow };
}

/**
 * Shrinks the first run of each group, then repeats the kept runs and stores them with their reports. Storing goes on
 * after an interrupt, because it takes only seconds and the failures would be lost.
 */
export async function storeGroups(
  item: SearchItem,
  found: readonly FailureGroup[],
  store: StoreOptions,
  context: CliContext,
): Promise<StoredGroups> {
  const groups = await shrinkFirsts(item, found, context);
  const storing = { ...context, signal: new AbortController().signal };
  const results: ItemResult[] = [];
  let lead: StoredFailure | undefined;
  let row: RunRow | undefined;
  // Only the last row will stand for the entry.
  const onRow = (next: RunRow): void => {
    if (row !== undefined) addToIndex(store.root ?? 'results', withoutEntry(row));
    row = next;
  };
  const quietly = { ...store, silent: true, isIndexed: false, onRow };
  const stored: FailureGroup[] = [];
  // Backwards, so that `latest` ends up at the first run of the worst group.
  for (const group of groups.toReversed()) {
    const kept: KeptRun[] = [];
    for (const run of group.kept.toReversed()) {
      lead = await storeKept(item, run, group, quietly, storing);
      results.push(lead.result);
      kept.unshift(lead.kept);
    }
    stored.unshift({ ...group, kept });
  }
  return { groups: stored, results, ...(lead && row && { lead: { ...lead, row } }) };
}

async function storeKept(
  item: SearchItem,
  kept: KeptRun,
  { verdict }: FailureGroup,
  store: StoreOptions,
  context: CliContext,
): Promise<StoredFailure> {
  const { seed, headline, shrunk } = kept;
  const whole = planOfLineage(item, kept.chunkSeed, kept.lineage);
  if (verdict === 'failed') {
    notice(context, `faultline: seed ${seed} crashed: ${headline}\n`);
    const { folder, plan } = storeCrash(whole, headline, store);
    const dir = shortPath(folder.dir);
    const result = { headline, seed, dir, logsOnly: true, command: plan.command, code: EXIT.crash };
    return { kept: { ...kept, dir }, result: { ...result, verdict: 'crashed' } };
  }
  // The long version of an earlier failure may have stopped failing.
  const long =
    shrunk !== undefined && kept.chunk < 0 ? undefined : await runAndStore(item.target, whole, store, context);
  const origin = long && { origin: long.folder.dir };
  const run =
    shrunk === undefined && long
      ? long
      : await runAndStore(item.target, { ...planOfKept(item, kept), ...origin }, store, context);
  const failsAgain = isFailure(run.results) && isFailure((long ?? run).results);
  if (!failsAgain)
    notice(
      context,
      `faultline: seed ${seed} failed in the search but not when it was repeated. ` +
        'The simulation should be deterministic, so please report this as a bug.\n',
    );
  const result = {
    ...resultOf(run),
    // Unlike a replay, this command needs no folder.
    command: long !== undefined && whole.command !== '' ? whole.command : run.plan.command,
    ...(!failsAgain && NOT_REPEATED),
  };
  const { findings } = result;
  return {
    kept: { ...kept, headline: result.headline, dir: shortPath(run.folder.dir), ...defined({ findings }) },
    result,
    run,
  };
}

const NOT_REPEATED = {
  verdict: 'crashed',
  headline: 'A run failed in the search but not when it was repeated, so the simulation is not deterministic.',
  code: EXIT.crash,
} as const;

/** A search that a person waits for ends at its first failure, and leaves the choice of shrinking to them. */
function shrinkLimitMs({ options, entry, expected }: SearchItem): number {
  const isUnattended = entry !== undefined || options.keepGoing === true || options.shard !== undefined;
  return expected === 'valid' ? (options.shrinkLimit ?? (isUnattended ? DEFAULT_SHRINK_MS : 0)) : 0;
}

/** The groups share the time limit. Each leaves what it does not need to the later ones. */
async function shrinkFirsts(item: SearchItem, groups: readonly FailureGroup[], context: CliContext) {
  const limitMs = shrinkLimitMs(item);
  const due = groups.filter(
    ({ verdict, isKnown, kept }) => verdict === 'invalid' && !isKnown && kept[0]?.shrunk === undefined,
  );
  if (limitMs === 0 || due.length === 0 || context.signal.aborted) return groups;
  notice(context, `Shrinking for at most ${formatDuration(limitMs)}: ${due.map(symptomText).join(', ')}.\n`);
  const clock = realClock();
  const nowMs = (): number => clock.now() / NS_PER_MS;
  await using pool = new Pool(threadsOf(item));
  const smaller = new Map<KeptRun, KeptRun>();
  for (const [index, { kept }] of due.entries()) {
    const untilMs = nowMs() + (limitMs - nowMs()) / (due.length - index);
    const [first] = kept as [KeptRun];
    // If shrinking fails or is interrupted, the long run is still a proof.
    const small = await shrinkKept(item, first, pool, () => nowMs() > untilMs, context.signal).catch(() => undefined);
    if (small !== undefined) smaller.set(first, small);
  }
  return groups.map((group) => ({ ...group, kept: group.kept.map((run) => smaller.get(run) ?? run) }));
}

async function shrinkKept(item: SearchItem, kept: KeptRun, pool: Pool, enough: () => boolean, signal: AbortSignal) {
  const plan = planOfKept(item, kept);
  const { ops, results } = await runInMemory(item.target, plan, signal);
  const failure = failureOf(results);
  const pinned = { options: pinnedOptions(item), nodes: item.options.nodes !== undefined };
  const shrunk = await shrinkRun({ target: item.target, plan, ops, failure, pinned, enough, signal }, pool);
  if (shrunk === undefined) return undefined;
  const { operations, faults } = shrunk.after;
  const dropped = Object.keys(plan.systemOptions).filter((name) => !Object.hasOwn(shrunk.plan.systemOptions, name));
  const small = { ...kept, shrunk: { operations, faults, dropped, scenario: scenarioSchema.parse(shrunk.plan) } };
  return failsLike(failure, await pool.run(planOfKept(item, small), signal)) ? small : undefined;
}
