import { EXIT, FaultlineError, hintOf, messageOf } from '../../src/errors.js';
import { NS_PER_MS, realClock } from '../../src/time/clock.js';
import { writeStartLogs } from '../../targets/recognize/start-logs.js';
import { outcomeOf, type ReportedRun, type RunTexts } from '../../runner/report/batch.js';
import { subjectText, testedText } from '../../runner/report/tested.js';
import { shortPath } from '../../runner/run/report.js';
import { storeCrash, type HeldRun, type runAndStore, type StoreOptions } from '../../runner/run/run.js';
import type { CliContext } from '../../runner/shared/context.js';
import { defined } from '../../runner/shared/defined.js';
import { reportFailure } from '../../runner/shared/failure.js';
import { diskError } from '../../runner/shared/full-disk.js';
import { nativeBlockError } from '../../runner/shared/stalls/succession.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { isSearchItem, otherFindings, printJson, resultOf, type BatchItem, type ItemResult } from './batch-item.js';
import { searchAndStore, type SearchPace } from './search-runs.js';

/** How an item is carried out and stored. */
export interface Means {
  readonly store: StoreOptions;
  readonly pace: SearchPace;
  /** Carries out a single run. */
  readonly run: typeof runAndStore;
}

export type Attempt = ReportedRun & ItemResult & Pick<HeldRun, 'hold'>;

/** `missesFinding` is set if the run has only other kinds of violation than its item expects. */
type Result = ItemResult & Pick<HeldRun, 'hold'> & { readonly missesFinding?: true };

/** The exit code for each outcome of an item that is expected to find a bug. */
const EXIT_CODES = { passed: EXIT.valid, failed: EXIT.invalid, unknown: EXIT.invalid, interrupted: EXIT.interrupted };

/** Compares the result of an item with what was expected. An error becomes its verdict, so that the batch can go on. */
export async function attempt(item: BatchItem, means: Means, context: CliContext): Promise<Attempt> {
  const clock = realClock();
  const plan = item.planned(0);
  let dir: string | undefined;
  const store = { ...means.store, onFolder: (folder: string) => void (dir = folder) };
  const result = await perform(item, plan, { ...means, store }, context).catch((error: unknown) =>
    failure(item, plan, { error, dir }, context),
  );
  return attemptOf(item, plan, result, clock.now() / NS_PER_MS);
}

/** The result of the item that has blocked the process before this one. */
export function blockedAttempt(item: BatchItem, durationMs: number, context: CliContext): Attempt {
  const { message = '', run } = context.legacy ?? {};
  const plan = item.planned(0);
  return attemptOf(
    item,
    plan,
    failure(item, plan, { error: nativeBlockError(message), dir: run?.dir }, context),
    durationMs,
  );
}

function attemptOf(
  item: BatchItem,
  plan: StoredPlan,
  { missesFinding, ...result }: Result,
  durationMs: number,
): Attempt {
  const { name, entry, expected } = item;
  const outcome = missesFinding ? 'failed' : outcomeOf(result.besidesKnown ?? result.verdict, expected);
  const code = expected === 'valid' || outcome === 'crashed' ? result.code : EXIT_CODES[outcome];
  return {
    name,
    ...defined({ entry, known: item.options.known }),
    tested: isSearchItem(item) ? subjectText(plan) : testedText(plan),
    expected,
    ...result,
    outcome,
    durationMs,
    code,
  };
}

async function perform(item: BatchItem, plan: StoredPlan, means: Means, context: CliContext): Promise<Result> {
  if (item.outage !== undefined) {
    const { error } = item.outage;
    writeStartLogs(error, storeCrash(plan, messageOf(error), means.store).folder.dir);
    throw new FaultlineError('not-started', messageOf(error), { hint: hintOf(error), cause: error });
  }
  if (isSearchItem(item)) return searchAndStore(item, means.store, means.pace, context);
  const run = await means.run(item.target, plan, means.store, context);
  printJson(item, { dir: run.folder.dir, plan: run.plan, results: run.results }, context);
  const result = { ...resultOf(run), ...defined({ hold: run.hold }) };
  const miss = result.verdict === 'invalid' ? otherFindings(item, run.results) : undefined;
  if (miss === undefined) return result;
  const withMiss = <T extends RunTexts>(texts: T): T => ({ ...texts, headline: `${miss} ${texts.headline}` });
  return { ...withMiss(result), ...(result.named && { named: withMiss(result.named) }), missesFinding: true };
}

/** Reports the error that ended an item, and returns it as a result. `dir` is its folder, if it got one. */
function failure(
  item: BatchItem,
  { seed, command }: StoredPlan,
  { error: thrown, dir }: { readonly error: unknown; readonly dir: string | undefined },
  context: CliContext,
): Result {
  const error = diskError(thrown) ?? thrown;
  const code = reportFailure(error, context);
  printJson(item, { seed, error: messageOf(error), dir }, context);
  const verdict = code === EXIT.interrupted ? 'interrupted' : 'crashed';
  const logs = dir === undefined ? {} : { dir: shortPath(dir), logsOnly: true };
  return { verdict, headline: messageOf(error), ...defined({ advice: hintOf(error) }), ...logs, seed, command, code };
}
