import { EXIT } from '../../src/errors.js';
import { realClock, wallClock } from '../../src/time/clock.js';
import { replacedParts } from '../registry/registered.js';
import { SearchProgressLine } from '../report/console/search-progress.js';
import { MAX_NAMED, searchSummaryText } from '../report/console/search-summary.js';
import { isLive } from '../shared/style.js';
import { exitCodeOf, worstExitCode } from '../run/judge/judge.js';
import { bugsText, runSummary, shortPath, summaryOptions, type FinishedRun } from '../run/report.js';
import { runAndStore, storeCrash, type StoreOptions } from '../run/run.js';
import type { ChunkResult } from '../search/chunks.js';
import { addFigures, figuresOf, isFailure, NO_FIGURES } from '../search/summary.js';
import { notice, type CliContext } from '../shared/context.js';
import { defined } from '../shared/defined.js';
import { plural } from '../shared/text.js';
import { addToIndex } from '../store/run-index.js';
import { runRow, type RunRow } from '../store/run-row.js';
import type { StoredPlan } from '../store/schema.js';
import { itemCommand, printJson, resultOf, type ItemResult, type SearchItem } from './batch-item.js';
import { planOfLineage, threadsOf, type ChunkRunner } from './search-chunks.js';

/** How the chunks of a search get done, and until when. */
export interface SearchPace {
  readonly runChunks: ChunkRunner;
  readonly isSpent: () => boolean;
}

/** The maximum number of failing runs that are repeated and stored. */
const STORED = 10;

/** Simulates many runs on all cores (`--cluster sim --runs N`). Failing runs are repeated and stored. */
export async function searchAndStore(
  item: SearchItem,
  store: StoreOptions,
  pace: SearchPace,
  context: CliContext,
): Promise<ItemResult> {
  const { found, runs, figures } = await searchWithProgress(item, pace, context);
  const { codes, finds, crash } = await storeFailures(found, store, context);
  const showsNothing = found.length === 0 && runs > 0 && (figures.verdicts['valid'] ?? 0) === 0;
  const code = showsNothing ? EXIT.unknown : worstExitCode(codes);
  const decisive =
    finds.find((run) => item.expected !== 'valid' && resultOf(run).verdict === item.expected) ?? finds[0];
  if (decisive !== undefined) {
    const result = resultOf(decisive);
    if (result.verdict !== store.quietIf) context.err(runSummary(decisive, summaryOptions(context, store.verbose)));
    return { ...result, code, headline: `Found by a search of ${plural(runs, 'run')}: ${result.headline}` };
  }
  if (crash !== undefined) return crash;
  const verdict =
    found.length > 0 ? 'crashed' : context.signal.aborted ? 'interrupted' : showsNothing ? 'unknown' : 'valid';
  if (verdict === 'valid' || verdict === 'unknown')
    addSearchToIndex(item.planned(0), store, { verdict, operations: figures.operations, faults: figures.faults });
  const headline = found[0]?.headline ?? `${runs} simulated runs found nothing.`;
  return { verdict, headline, seed: item.planned(0).seed, command: itemCommand(item), code };
}

async function searchWithProgress(item: SearchItem, { isSpent, runChunks }: SearchPace, context: CliContext) {
  const { options } = item;
  const first = item.planned(0);
  const clock = realClock();
  const runs = options.runs ?? 1;
  const header = `seed ${first.seed}: ${runs} simulated runs on ${plural(threadsOf(item), 'thread')}`;
  notice(context, [`${header} (${first.system}${bugsText(first)})`, ...replacedParts(), ''].join('\n'));
  const line = new SearchProgressLine({
    write: (text) => context.err(text),
    terminal: isLive(context.environment, context.terminal),
    columns: context.columns,
    runs,
  });
  const results = new Map<number, ChunkResult>();
  const states = new Set<number>();
  let [figures, seen, failures] = [NO_FIGURES, NO_FIGURES, 0];
  await runChunks({
    item,
    signal: context.signal,
    enough: () =>
      isSpent() || clock.now() / 1e6 > (options.budget ?? Infinity) || (failures > 0 && options.keepGoing !== true),
    onResult: (result) => {
      if (results.has(result.chunk)) return;
      results.set(result.chunk, result);
      figures = addFigures(figures, result.figures);
      if (seen.runs === 0) failures += result.failures.length;
    },
    onRun: (run, isFind) => {
      seen = addFigures(seen, figuresOf(run));
      failures += Number(isFind);
      for (const state of run.states) states.add(state);
      line.update({ ...seen, failures });
    },
    show: (phrases) => line.update({ ...figures, failures, phrases }),
  });
  line.end();
  const seconds = clock.now() / 1e9;
  const planned = <Run extends { lineage: number[] }>(of: (result: ChunkResult) => Run[]) =>
    item.search.chunks.flatMap(({ number, seed }) => {
      const result = results.get(number);
      return (result ? of(result) : []).map((run) => ({ ...run, plan: planOfLineage(item, seed, run.lineage) }));
    });
  const found = planned((result) => result.failures);
  const inconclusive = planned((result) => result.inconclusive).slice(0, MAX_NAMED);
  const layout = summaryOptions(context, options.verbose);
  context.err(searchSummaryText({ ...figures, found, states: states.size, seconds, inconclusive }, layout));
  printJson(
    item,
    { seed: first.seed, failures: found.map(briefly), states: states.size, ...figures, seconds },
    context,
  );
  return { found, runs: figures.runs, figures };
}

type Found = ChunkResult['failures'][number] & { readonly plan: StoredPlan };

function briefly({ seed, verdict, kind, checker, anomaly, headline }: Found): unknown {
  return { seed, verdict, kind, checker, anomaly, headline };
}

/**
 * Repeats the failing runs, which reproduces their histories, and stores them with their reports. This happens even
 * after an interrupt, because it takes only seconds and a mutated plan could not be found again.
 */
async function storeFailures(found: readonly Found[], store: StoreOptions, context: CliContext) {
  const interrupted = context.signal.aborted;
  const storing = interrupted ? { ...context, signal: new AbortController().signal } : context;
  const codes: number[] = [];
  const finds: FinishedRun[] = [];
  let crash: ItemResult | undefined;
  for (const { plan, verdict, headline } of found.slice(0, STORED)) {
    if (context.signal.aborted && !interrupted) break;
    if (verdict === 'failed') {
      notice(context, `faultline: seed ${plan.seed} crashed: ${headline}\n`);
      codes.push(EXIT.crash);
      const stored = storeCrash(plan, headline, store);
      const place = { dir: shortPath(stored.folder.dir), logsOnly: true, command: stored.plan.command };
      crash ??= { verdict: 'crashed', headline, seed: plan.seed, ...place, code: EXIT.crash };
      continue;
    }
    const run = await runAndStore(plan, { ...store, silent: true }, storing);
    finds.push(run);
    if (!isFailure(run.results))
      notice(
        context,
        `faultline: seed ${plan.seed} failed in the search but not when it was repeated. ` +
          'The simulation should be deterministic, so please report this as a bug.\n',
      );
    codes.push(isFailure(run.results) ? exitCodeOf(run.results) : EXIT.crash);
  }
  if (finds.length > 1) notice(context, `${finds.length} failing runs are stored. To see them, run: faultline list`);
  const seeds = found.slice(STORED).map(({ plan }) => plan.seed);
  const listed = `${seeds.slice(0, 20).join(', ')}${seeds.length > 20 ? ' ...' : ''}`;
  if (seeds.length > 0) notice(context, `${seeds.length} more runs failed but were not stored: ${listed}\n`);
  return { codes, finds, crash };
}

/** A search that finds nothing stores no run, but the index needs its verdict for the history of a suite's entry. */
function addSearchToIndex(plan: StoredPlan, store: StoreOptions, totals: Partial<RunRow>): void {
  const { root = 'results', revision, entry, batch, expected } = store;
  if (entry === undefined) return;
  const started = wallClock().toISOString();
  const blank = runRow(`${plan.suite}/${started.replace(/[-:]/g, '')}-${plan.seed}-search`, plan, undefined, undefined);
  const row = { ...blank, started, ...totals, ...defined({ revision, entry, batch, expected }) };
  addToIndex(root, row);
  store.onRow?.(row);
}
