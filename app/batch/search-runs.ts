import { availableParallelism } from 'node:os';
import { EXIT } from '../../src/errors.js';
import { Random } from '../../src/random/random.js';
import { realClock, wallClock } from '../../src/time/clock.js';
import { replacedParts } from '../registry/registered.js';
import { SearchProgressLine } from '../report/console/search-progress.js';
import { MAX_NAMED, searchSummaryText } from '../report/console/search-summary.js';
import { isLive } from '../shared/style.js';
import { exitCodeOf, worstExitCode } from '../run/judge/judge.js';
import { bugsText, runSummary, shortPath, summaryOptions, type FinishedRun } from '../run/report.js';
import { runAndStore, storeCrash, type StoreOptions } from '../run/run.js';
import { Pool } from '../search/pool.js';
import { mutate, search, type SearchResult } from '../search/search.js';
import { isFailure, Totals, type RunSummary } from '../search/summary.js';
import { notice, type CliContext } from '../shared/context.js';
import { defined } from '../shared/defined.js';
import { plural } from '../shared/text.js';
import { addToIndex } from '../store/run-index.js';
import { runRow, type RunRow } from '../store/run-row.js';
import type { StoredPlan } from '../store/schema.js';
import { itemCommand, printJson, resultOf, type BatchItem, type ItemResult } from './batch-item.js';

/** The maximum number of failing runs that are repeated and stored. */
const STORED = 10;

/** Simulates many runs on all cores (`--cluster sim --runs N`). Failing runs are repeated and stored. */
export async function searchAndStore(
  item: BatchItem,
  store: StoreOptions,
  isSpent: () => boolean,
  context: CliContext,
): Promise<ItemResult> {
  const { found, runs, figures } = await searchWithProgress(item, isSpent, context);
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

async function searchWithProgress(item: BatchItem, isSpent: () => boolean, context: CliContext) {
  const { options } = item;
  const first = item.planned(0);
  const clock = realClock();
  const totals = new Totals();
  const runs = options.runs ?? 1;
  const jobs = options.jobs ?? availableParallelism();
  const header = `seed ${first.seed}: ${runs} simulated runs on ${plural(jobs, 'thread')}`;
  notice(context, [`${header} (${first.system}${bugsText(first)})`, ...replacedParts(), ''].join('\n'));
  const line = new SearchProgressLine({
    write: (text) => context.err(text),
    terminal: isLive(context.environment, context.terminal),
    columns: context.columns,
    runs,
  });
  const inconclusive: RunSummary[] = [];
  let result: SearchResult;
  {
    await using pool = new Pool(Math.min(jobs, runs));
    result = await search({
      planOf: (number) => item.planned(number),
      runs,
      goesOn: options.keepGoing === true,
      isFind: findsOf(item),
      pool,
      mutate: (plan, random) => mutate(plan, random, { rate: options.rate !== undefined }),
      random: Random.fromSeed(first.seed).fork('search'),
      signal: context.signal,
      enough: () => isSpent() || (options.budget !== undefined && clock.now() / 1e6 > options.budget),
      onRun: (summary, progress) => {
        totals.add(summary);
        if (summary.verdict === 'unknown' && summary.plan.command !== '' && inconclusive.length < MAX_NAMED)
          inconclusive.push(summary);
        line.update({ ...progress, virtualMs: totals.virtualMs, operations: totals.operations });
      },
    });
  }
  line.end();
  const seconds = clock.now() / 1e9;
  const figures = totals.figures();
  const layout = summaryOptions(context, options.verbose);
  context.err(searchSummaryText({ ...result, ...figures, seconds, inconclusive }, layout));
  const counts = { runs: result.runs, failures: result.found.map(briefly), states: result.states };
  printJson(item, { seed: first.seed, ...counts, ...figures, seconds }, context);
  return { ...result, figures };
}

/** A search for a known bug stops at a failure of the expected kind. Other searches stop at any failure. */
function findsOf({ expected }: BatchItem): (summary: RunSummary) => boolean {
  if (expected === 'valid') return isFailure;
  const kind = expected === 'stuck' ? 'liveness' : 'safety';
  return (summary) => summary.verdict === 'failed' || (summary.verdict === 'invalid' && summary.kind === kind);
}

function briefly({ plan, verdict, kind, checker, anomaly, headline }: RunSummary): unknown {
  return { seed: plan.seed, verdict, kind, checker, anomaly, headline };
}

/**
 * Repeats the failing runs, which reproduces their histories, and stores them with their reports. This happens even
 * after an interrupt, because it takes only seconds and a mutated plan could not be found again.
 */
async function storeFailures(found: readonly RunSummary[], store: StoreOptions, context: CliContext) {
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
