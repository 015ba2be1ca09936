import { EXIT, hintOf, messageOf } from '../../src/errors.js';
import { NS_PER_MS, NS_PER_S, realClock, wallClock } from '../../src/time/clock.js';
import { replacedParts } from '../../runner/registry/registered.js';
import { SearchProgressLine } from '../../runner/report/console/search-progress.js';
import { MAX_NAMED, searchNotesText, searchSummaryText } from '../../runner/report/console/search-summary.js';
import { withDirs } from '../../runner/report/search-notes.js';
import { worstExitCode } from '../../runner/run/judge/judge.js';
import { bugsText, runSummary, summaryOptions } from '../../runner/run/report.js';
import type { StoreOptions } from '../../runner/run/run.js';
import type { ChunkResult } from '../search/chunks.js';
import { addFigures, figuresOf, NO_FIGURES } from '../search/summary.js';
import { addTallies, NO_TALLY, tallyOf } from '../search/tally.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { defined } from '../../runner/shared/defined.js';
import { reportFailure } from '../../runner/shared/failure.js';
import { isLive } from '../../runner/shared/style.js';
import { plural, showCount } from '../../runner/shared/text.js';
import { keptFailures } from '../../runner/store/kept-failures.js';
import { addLine, addToIndex } from '../../runner/store/run-index.js';
import { runRow, type RunRow } from '../../runner/store/run-row.js';
import type { Tally } from '../../runner/store/searches.js';
import { isDivided, itemCommand, printJson, type ItemResult, type SearchItem } from './batch-item.js';
import { conditionsOf, repeatKept } from './kept-runs.js';
import { planOfLineage, threadsOf, type ChunkRunner } from './search-chunks.js';
import { storeGroups } from './search-failures.js';
import { keptLines, searchBesidesKnown, searchHeadline, verdictWithoutFailure } from './search-verdict.js';
import { subjectText } from '../../runner/report/tested.js';

/** How the chunks of a search get done, and until when. */
export interface SearchPace {
  readonly suite: string;
  readonly runChunks: ChunkRunner;
  readonly isSpent: () => boolean;
}

const EXIT_CODES = { valid: EXIT.valid, unknown: EXIT.unknown, crashed: EXIT.crash, interrupted: EXIT.interrupted };

/**
 * Carries out a search (`--cluster sim --runs N`), or a shard's share of it: repeats the failures of the last search,
 * simulates the chunks, and stores a few failing runs of each group.
 */
export async function searchAndStore(
  item: SearchItem,
  store: StoreOptions,
  pace: SearchPace,
  context: CliContext,
): Promise<ItemResult> {
  const { root = 'results', revision, verbose } = store;
  const first = item.planned(0);
  announce(item, context);
  const remembersFailures = item.entry !== undefined && item.expected === 'valid';
  // Of a divided search, the shard with the first chunk repeats them.
  const repeatsFailures = remembersFailures && item.search.chunks[0]?.number === 0;
  const before = repeatsFailures ? keptFailures(root, pace.suite).get(item.name) : [];
  const earlier = await repeatKept(item, before ?? [], context.signal);
  const { failures, inconclusive, states, seconds, error, ...searched } = await searchWithProgress(item, pace, context);
  const isInterrupted = context.signal.aborted;
  const found = addTallies(earlier, searched.tally);
  const layout = { ...summaryOptions(context, verbose), tested: subjectText(first) };
  const isClear = found.groups.length === 0 && error === undefined;
  context.err(searchSummaryText({ ...found, found: failures, inconclusive, states, seconds, isClear }, layout));
  const lostCode = error === undefined ? EXIT.valid : reportFailure(error, context);

  const { groups, results, lead } = await storeGroups(item, found.groups, store, context);
  const tally = { ...found, groups };
  const besidesKnown = searchBesidesKnown(tally, results, !isInterrupted);
  const shown = withDirs(tally, (dir) => dir, false);
  printJson(item, { seed: first.seed, ...shown, failures, states, seconds, error: tally.lost }, context);
  context.err(searchNotesText(tally, revision, layout));
  if (lead?.run !== undefined && (besidesKnown ?? lead.result.verdict) !== store.quietIf)
    context.err(runSummary(lead.run, layout));

  const verdict = verdictWithoutFailure(tally, isInterrupted);
  const hasRow = item.entry !== undefined && (verdict === 'valid' || verdict === 'unknown');
  const row = lead?.row ?? (hasRow ? rowWithoutRun(item, store, tally, verdict) : undefined);
  // `collect` writes the lines of a divided search, once it knows all parts.
  if (!isDivided(item)) {
    if (row !== undefined) {
      addToIndex(root, row);
      store.onRow?.(row);
    }
    if (remembersFailures) {
      const search = { suite: pace.suite, run: item.name, at: wallClock().toISOString() };
      for (const line of keptLines(search, tally, before)) addLine(root, line);
    }
  }
  const { besidesKnown: _ofLead, ...result }: Omit<ItemResult, 'headline'> = lead?.result ?? {
    verdict,
    seed: first.seed,
    command: itemCommand(item),
    code: EXIT_CODES[verdict],
    ...defined({ advice: hintOf(error) }),
  };
  const codes = [result, ...results].map(({ code }) => code);
  return {
    ...result,
    ...defined({ row: isDivided(item) ? row : undefined, besidesKnown }),
    headline: searchHeadline(tally),
    search: tally,
    code: besidesKnown === undefined ? worstExitCode([lostCode, ...codes]) : EXIT_CODES[besidesKnown],
  };
}

function announce(item: SearchItem, context: CliContext): void {
  const first = item.planned(0);
  const share = isDivided(item) ? `${plannedRuns(item)} of ` : '';
  const runs = `${share}${item.options.runs ?? 1} simulated runs on ${plural(threadsOf(item), 'thread')}`;
  notice(
    context,
    [`seed ${first.seed}: ${runs} (${first.system}${bugsText(first)})`, ...replacedParts(), ''].join('\n'),
  );
}

function plannedRuns({ search }: SearchItem): number {
  return search.chunks.reduce((sum, { runs }) => sum + runs, 0);
}

/** Has the chunks done and adds up their results. `error` says why some are missing, unless the search was to stop. */
async function searchWithProgress(item: SearchItem, { isSpent, runChunks }: SearchPace, context: CliContext) {
  const { budget = Infinity, keepGoing, json, verbose } = item.options;
  const clock = realClock();
  const conditions = conditionsOf(item);
  let tally: Tally = { ...NO_TALLY, planned: plannedRuns(item) };
  const line = new SearchProgressLine({
    write: (text) => context.err(text),
    terminal: isLive(context.environment, context.terminal),
    columns: context.columns,
    runs: tally.planned,
  });
  const open = new Map(item.search.chunks.map((chunk) => [chunk.number, chunk]));
  const listed: ChunkResult[] = [];
  const inconclusive: { plan: { seed: number; command: string }; headline: string }[] = [];
  // The runs of this process are known before their chunk ends.
  const here = { figures: NO_FIGURES, failures: 0, states: new Set<number>() };
  const failures = (): number => Math.max(here.failures, failuresIn(tally));
  const enough = (): boolean => {
    if (isSpent() || clock.now() / NS_PER_MS > budget) return true;
    return failures() > 0 && keepGoing !== true;
  };
  const listsAllFailures = json === true || verbose === true;
  let error: unknown;
  await runChunks({
    item,
    signal: context.signal,
    enough,
    onResult: (result) => {
      const chunk = open.get(result.chunk);
      if (chunk === undefined) return;
      open.delete(chunk.number);
      tally = addTallies(tally, tallyOf(result, { chunkSeed: chunk.seed, ...conditions }));
      const fresh = result.failures.filter(({ isKnown }) => !isKnown);
      if (fresh.length > 0 && (listsAllFailures || listed.length < MAX_NAMED))
        listed.push({ ...result, failures: fresh });
      for (const { lineage, headline } of result.inconclusive.slice(0, MAX_NAMED - inconclusive.length))
        inconclusive.push({ plan: planOfLineage(item, chunk.seed, lineage), headline });
    },
    onRun: (run, isFind) => {
      here.figures = addFigures(here.figures, figuresOf(run));
      here.failures += Number(isFind && !run.isKnown);
      for (const state of run.states) here.states.add(state);
      line.update({ ...here.figures, failures: failures() });
    },
    show: (phrases) => line.update({ ...tally, failures: failures(), groups: tally.groups.length, phrases }),
  }).catch((thrown: unknown) => {
    if (!context.signal.aborted) error = thrown;
  });
  line.end();
  const wasMeantToStop = enough() || context.signal.aborted;
  if (tally.runs < tally.planned && !wasMeantToStop)
    error ??= new Error(`only ${showCount(tally.runs)} of the ${plural(tally.planned, 'run')} of the search were done`);
  return {
    tally: error === undefined ? tally : { ...tally, lost: messageOf(error) },
    error,
    failures: listed
      .sort((a, b) => a.chunk - b.chunk)
      .flatMap((result) => result.failures)
      .map(({ seed, verdict, kind, checker, anomaly, headline }) => ({
        seed,
        verdict,
        kind,
        checker,
        anomaly,
        headline,
      })),
    inconclusive,
    // The counts of several processes cannot be added.
    states: here.figures.runs === tally.runs ? here.states.size : undefined,
    seconds: clock.now() / NS_PER_S,
  };
}

function failuresIn({ groups }: Tally): number {
  return groups.filter(({ isKnown }) => !isKnown).reduce((sum, { failures }) => sum + failures, 0);
}

/** A search that finds nothing stores no run, but the index needs its verdict for the history of a suite's entry. */
function rowWithoutRun(item: SearchItem, store: StoreOptions, tally: Tally, verdict: 'valid' | 'unknown'): RunRow {
  const { revision, entry, batch, expected } = store;
  const { operations, faults } = tally;
  const plan = item.planned(0);
  const started = wallClock().toISOString();
  const blank = runRow(`${plan.suite}/${started.replace(/[-:]/g, '')}-${plan.seed}-search`, plan, undefined, undefined);
  return { ...blank, started, verdict, operations, faults, ...defined({ revision, entry, batch, expected }) };
}
