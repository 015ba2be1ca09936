import { relative, resolve } from 'node:path';
import { EXIT, FaultlineError, messageOf } from '../../src/errors.js';
import { exitCodeOf } from '../run/judge/judge-run.js';
import { outcomeOf, verdictOf, type ReportedRun, type RunVerdict } from '../report/batch.js';
import { plural } from '../shared/text.js';
import { addToIndex } from '../store/run-index.js';
import { runRow } from '../store/run-row.js';
import { NS_PER_MS, realClock, wallClock } from '../../src/time/clock.js';
import type { BatchItem } from './batch-item.js';
import type { CliContext } from '../shared/context.js';
import { reportFailure } from '../shared/failure.js';
import { performRun, type PerformedRun } from '../run/perform.js';
import { searchRuns, type SearchedRuns, type BatchManner } from './search-runs.js';

/** What became of an item. */
export interface CarriedOut {
  readonly report: ReportedRun;
  /** As an exit code; of an item that had to fail, whether it did. */
  readonly code: number;
}

/**
 * Carries out a run or a search. Whatever ends it is told here and becomes its verdict: the next one has its own
 * chance.
 */
export async function carryOut(item: BatchItem, manner: BatchManner, context: CliContext): Promise<CarriedOut> {
  const clock = realClock();
  const about = {
    name: item.name,
    ...(item.entry === undefined ? {} : { entry: item.entry }),
    expected: item.expected,
  };
  const plan = item.planned(0);
  let found: Found;
  try {
    found = item.searches ? await aSearch(item, manner, context) : await aRun(item, manner, context);
  } catch (error) {
    const code = reportFailure(error, context);
    if (item.options.json === true)
      context.out(
        `${JSON.stringify({ ...(item.entry === undefined ? {} : { entry: item.entry }), seed: plan.seed, error: messageOf(error) })}\n`,
      );
    found = {
      verdict: code === EXIT.interrupted ? 'interrupted' : 'crashed',
      headline: `${messageOf(error)}${error instanceof FaultlineError && error.hint !== undefined ? ` ${error.hint}` : ''}`,
      seed: plan.seed,
      command: plan.command,
      code,
    };
  }
  const { code, ...rest } = found;
  const outcome = outcomeOf(found.verdict, item.expected);
  return {
    report: { ...about, ...rest, outcome, durationMs: clock.now() / NS_PER_MS },
    code:
      item.expected === 'valid' || outcome === 'crashed'
        ? code
        : outcome === 'passed'
          ? EXIT.valid
          : outcome === 'interrupted'
            ? EXIT.interrupted
            : EXIT.invalid,
  };
}

type Found = Pick<ReportedRun, 'verdict' | 'headline' | 'seed' | 'dir' | 'command'> & { readonly code: number };

async function aRun(item: BatchItem, { argv, labels, brief }: BatchManner, context: CliContext): Promise<Found> {
  const { options, entry, expected } = item;
  const performed = await performRun(item.planned(0), options.results ?? 'results', argv, context, {
    labels,
    ...(brief ? { quietIf: expected } : {}),
  });
  if (options.json === true)
    context.out(
      `${JSON.stringify({ ...(entry === undefined ? {} : { entry }), dir: performed.folder.dir, plan: performed.plan, results: performed.results })}\n`,
    );
  return foundIn(performed);
}

function foundIn({ folder, plan, results }: PerformedRun): Found {
  const code = exitCodeOf(results);
  return {
    verdict: code === EXIT.crash ? 'crashed' : verdictOf(results),
    headline: results.headline,
    seed: plan.seed,
    dir: showDir(folder.dir),
    command: plan.command,
    code,
  };
}

async function aSearch(item: BatchItem, manner: BatchManner, context: CliContext): Promise<Found> {
  const searched = await searchRuns(item, manner, context);
  const { stored, found, code, runs } = searched;
  const finds = stored.map(foundIn);
  const decisive = finds.find(({ verdict }) => verdict === item.expected && verdict !== 'valid') ?? finds[0];
  if (decisive !== undefined)
    return { ...decisive, code, headline: `Found by a search of ${plural(runs, 'run')}: ${decisive.headline}` };
  const plan = item.planned(0);
  const verdict: RunVerdict =
    found.length > 0 ? 'crashed' : context.signal.aborted ? 'interrupted' : code === EXIT.unknown ? 'unknown' : 'valid';
  if (verdict === 'valid' || verdict === 'unknown') rememberSearch(item, searched, verdict, manner);
  return {
    verdict,
    headline: found[0]?.headline ?? `${runs} runs in virtual time found nothing.`,
    seed: plan.seed,
    command: `${plan.command} --runs ${item.options.runs ?? 1}`,
    code,
  };
}

/**
 * A search that finds nothing stores no run. The index remembers it all the same, for the history of verdicts of its
 * entry.
 */
function rememberSearch(
  { entry, options, planned }: BatchItem,
  { figures }: SearchedRuns,
  verdict: 'valid' | 'unknown',
  { labels }: BatchManner,
): void {
  if (entry === undefined) return;
  const plan = planned(0);
  const started = wallClock().toISOString();
  const row = runRow(
    `${plan.suite}/${started.replace(/[-:]/g, '')}-${plan.seed}-search`,
    plan,
    { format: 1, id: '', version: '', started, controllerPid: process.pid, argv: [], ...labels },
    undefined,
  );
  addToIndex(options.results ?? 'results', { ...row, verdict, operations: figures.operations, faults: figures.faults });
}

/** As short as it can be copied: from here if it lies below, else whole. */
function showDir(dir: string): string {
  const path = relative(resolve('.'), dir);
  return path.startsWith('..') ? dir : path;
}
