import { availableParallelism } from 'node:os';
import { EXIT } from '../../src/errors.js';
import { exitCodeOf, worstExitCode } from '../run/judge/judge-run.js';
import { Random } from '../../src/random/random.js';
import { isLive, SearchProgressLine, searchSummaryText } from '../report/console/index.js';
import { mutate, search, type SearchResult } from '../search/search.js';
import { Pool } from '../search/pool.js';
import { isFailure, type RunSummary, Totals, type SearchFigures } from '../search/summary.js';
import { realClock } from '../../src/time/clock.js';
import type { BatchItem } from './batch-item.js';
import type { CliContext } from '../shared/context.js';
import { performRun, type PerformedRun, type RunManner } from '../run/perform.js';

/** Of many failures so many are repeated and stored. */
const STORED = 10;

/** How a search is carried out as one of several things. */
export interface BatchManner {
  readonly argv: readonly string[];
  readonly labels: NonNullable<RunManner['labels']>;
  /** No run begins when this says so. */
  readonly enough: () => boolean;
  /** Whether a run that came to what it had to is told of in a line only. */
  readonly brief: boolean;
}

/** What a search came to. */
export interface SearchedRuns {
  /** Of what was stored. A search of which no run was valid, nor failed, shows nothing: unknown. */
  readonly code: number;
  readonly runs: number;
  readonly figures: SearchFigures;
  readonly found: readonly RunSummary[];
  /** What was found, repeated and stored. */
  readonly stored: readonly PerformedRun[];
}

/**
 * Many runs in virtual time on all cores (`--cluster sim --runs N`). What fails is repeated, and stored as any other
 * run.
 */
export async function searchRuns(item: BatchItem, manner: BatchManner, context: CliContext): Promise<SearchedRuns> {
  const { options } = item;
  const first = item.planned(0);
  const clock = realClock();
  const totals = new Totals();
  const runs = options.runs ?? 1;
  const jobs = options.jobs ?? availableParallelism();
  context.err(
    `seed ${first.seed}: ${runs} runs in virtual time on ${jobs} ${jobs === 1 ? 'thread' : 'threads'} ` +
      `(${first.system}${first.bugs.length === 0 ? '' : `, bugs: ${first.bugs.join(', ')}`})\n`,
  );
  const line = new SearchProgressLine({
    write: (text) => context.err(text),
    terminal: isLive(context.environment, context.terminal),
    columns: context.columns,
    runs,
  });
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
      enough: () => manner.enough() || (options.budget !== undefined && clock.now() / 1e6 > options.budget),
      onRun: (summary, progress) => {
        totals.add(summary);
        line.update({ ...progress, virtualMs: totals.virtualMs, operations: totals.operations });
      },
    });
  }
  line.end();
  const seconds = clock.now() / 1e9;
  const figures = totals.figures();
  context.err(searchSummaryText({ ...result, ...figures, seconds }, context.columns));
  if (options.json === true)
    context.out(
      `${JSON.stringify({ ...(item.entry === undefined ? {} : { entry: item.entry }), seed: first.seed, runs: result.runs, failures: result.found.map(briefly), states: result.states, ...figures, seconds })}\n`,
    );
  const { codes, stored } = await storeFailures(result.found, item, manner, context);
  const showsNothing = result.found.length === 0 && result.runs > 0 && (figures.verdicts['valid'] ?? 0) === 0;
  return {
    code: worstExitCode([...codes, showsNothing ? EXIT.unknown : EXIT.valid]),
    runs: result.runs,
    figures,
    found: result.found,
    stored,
  };
}

/** A search for a known bug ends at that one; any other ends at whatever fails. */
function findsOf({ expected }: BatchItem): (summary: RunSummary) => boolean {
  if (expected === 'valid') return isFailure;
  const kind = expected === 'stuck' ? 'liveness' : 'safety';
  return (summary) => summary.verdict === 'failed' || (summary.verdict === 'invalid' && summary.kind === kind);
}

function briefly({ plan, verdict, kind, checker, anomaly, headline }: RunSummary): unknown {
  return { seed: plan.seed, verdict, kind, checker, anomaly, headline };
}

/**
 * Repeats what failed, which gives the same history, and stores it with its report; also when the search was
 * interrupted: that takes seconds, and a mutated plan could not be found again.
 */
async function storeFailures(
  found: readonly RunSummary[],
  { options, expected }: BatchItem,
  { argv, labels, brief }: BatchManner,
  context: CliContext,
): Promise<{ readonly codes: readonly number[]; readonly stored: readonly PerformedRun[] }> {
  const interrupted = context.signal.aborted;
  const storing = interrupted ? { ...context, signal: new AbortController().signal } : context;
  const codes: number[] = [];
  const stored: PerformedRun[] = [];
  for (const { plan, verdict, headline } of found.slice(0, STORED)) {
    if (context.signal.aborted && !interrupted) break;
    if (verdict === 'failed') {
      context.err(`faultline: seed ${plan.seed} could not be carried out: ${headline}\n`);
      codes.push(EXIT.crash);
      continue;
    }
    const performed = await performRun(plan, options.results ?? 'results', argv, storing, {
      labels,
      ...(brief ? { quietIf: expected } : {}),
    });
    stored.push(performed);
    if (!isFailure(performed.results))
      context.err(
        `faultline: seed ${plan.seed} failed in the search and not when it was repeated: ` +
          'the simulation is not deterministic there; please report this\n',
      );
    codes.push(isFailure(performed.results) ? exitCodeOf(performed.results) : EXIT.crash);
  }
  if (found.length > STORED)
    context.err(
      `${found.length - STORED} more runs failed, and are not stored: ${found
        .slice(STORED, STORED + 20)
        .map(({ plan }) => plan.seed)
        .join(', ')}${found.length > STORED + 20 ? ' ...' : ''}\n`,
    );
  return { codes, stored };
}
