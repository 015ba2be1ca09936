import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import {
  hasCodeChanged,
  hasTestFileChanged,
  withProjectFound,
  withTestsOfRun,
} from '../../applications/entries/stored-run.js';
import { History } from '../../src/history/history.js';
import { phaseStart } from '../../src/history/notes.js';
import { usageError } from '../../src/options/option-spec.js';
import { hideInEvent, hideInRecord } from '../../src/secrets/hide.js';
import { ifLate, msLeft, RESERVE_PER_EVENT_MS } from '../../src/time/deadline.js';
import { openHistory } from '../../runner/formats/import/open-history.js';
import { ReadTimer } from '../../runner/formats/read-timer.js';
import { summaryText } from '../../runner/report/console/summary.js';
import type { NextStep } from '../../runner/shared/answer.js';
import { readRunHistory } from '../../runner/run/read-run.js';
import { nextSteps, noteOtherFindings, reportRun } from '../../runner/run/report.js';
import { openOutline } from '../open/open-outline.js';
import { controllerOf, goesOn } from '../server/controller.js';
import { storedLogs } from '../../runner/store/log-growth.js';
import { readLogs } from '../../runner/store/node-logs.js';
import { promisesOf, type TimedLimits } from '../../runner/registry/models.js';
import { choicesAmong, knows, promiseName } from '../../runner/registry/promises.js';
import { judgedPromise } from '../../runner/registry/promised.js';
import { defined } from '../../runner/shared/defined.js';
import { version } from '../../runner/shared/version.js';
import { learnSecretsOfPlan } from '../../runner/store/plan-secrets.js';
import type { StoredPlan, StoredResults, StoredRun } from '../../runner/store/schema.js';
import type { Workload } from '../../src/plugin/workload.js';
import { FILES, RunFolder } from '../../runner/store/run-folder.js';
import { useStoredPlugins } from '../../runner/run/plan/stored-plugins.js';
import { notice, outLayout, type CliContext } from '../../runner/shared/context.js';
import { exitCodeOf, judgeRun, unjudgedRun } from '../../runner/run/judge/judge.js';
import { beforePage, writeExplanation } from '../../runner/run/explain-file.js';
import { explainOptionsOf } from '../../runner/run/explain-options.js';
import { earlierRun, type EarlierRun } from '../../runner/store/earlier-run.js';
import { unreadResult, warnOfTornLine, type FormatFlags } from './history-input.js';
import { unlessDueToHiding } from './stored-secrets.js';
import { printable, showCount } from '../../runner/shared/text.js';
import { namedResults } from '../../runner/report/named-results.js';
import { testedText } from '../../runner/report/tested.js';

/** The options of `check` that a stored run uses or rejects. */
interface CheckOptions extends FormatFlags {
  readonly level?: string | undefined;
  readonly explain?: string | undefined;
  readonly json?: boolean | undefined;
  readonly verbose?: boolean | undefined;
  readonly init?: unknown;
  readonly asRecorded?: boolean | undefined;
}

/**
 * Checks a stored run again with the checkers it originally used. No existing file is changed, but a killed run gets
 * its missing report.
 */
export async function checkRun(
  path: string,
  options: CheckOptions,
  limits: TimedLimits,
  context: CliContext,
): Promise<number> {
  const folder = RunFolder.open(path);
  assertOfRuns(options, path);
  const stored = folder.fullPlan();
  learnSecretsOfPlan(stored);
  await useStoredPlugins(stored, context);
  const file = folder.path(FILES.history);
  const timer = new ReadTimer(limits.deadline);
  const read = await readRunHistory(file, stored, { timer }).catch(ifLate);
  const history = read?.history ?? History.from([]);
  warnOfTornLine(read?.torn, context);

  const earlier = earlierRun(folder, context);
  noteOtherFindings('check', folder, earlier.results, context);
  const found = withProjectFound(stored, folder, earlier, context);
  const played = await withTestsOfRun(found, history, earlier);
  const target = await openOutline(played);
  const workload = target.test.workload(played.workload);
  const plan = options.level === undefined ? played : withPromise(played, options.level, workload);
  if (hasTestFileChanged(stored, found, earlier))
    notice(context, printable(`${found.app} has changed since the run. The history is judged by its present rules.`));
  const interrupted = wasInterrupted(read?.history, earlier, context);
  const facts = factsOf(folder, earlier, interrupted);
  const deadline = beforePage(options.explain, limits.deadline);
  const fresh =
    read === undefined
      ? unjudgedRun(plan, facts, unreadResult(timer))
      : await judgeRun(target, plan, history, facts, { ...limits, deadline });
  const ofRun = earlier.isIntact && earlier.results !== undefined ? folder.results() : undefined;
  const isSameQuestion = (): boolean => options.level === undefined && !hasCodeChanged(stored, found, earlier);
  // The notes of what was proved during the load are in the part of the history that has not been read.
  const wasProved = ofRun?.shortenedToMs !== undefined && ofRun.verdict === 'invalid' && ofRun.kind === 'safety';
  const keepsOriginal = read === undefined && wasProved && isSameQuestion();
  if (keepsOriginal) notice(context, 'There was no time to read the history, so these are the original results.');
  const results = hideInRecord(keepsOriginal ? ofRun : unlessDueToHiding(fresh, ofRun, isSameQuestion, context));

  // The stored pages and the run's command belong to the original verdict.
  const earlierVerdict = earlier.results?.verdict ?? results.verdict;
  const isOriginalVerdict = options.level === undefined && results.verdict === earlierVerdict;
  const hasTime = msLeft(limits.deadline) > RESERVE_PER_EVENT_MS * history.length;
  if (isOriginalVerdict && earlier.isIntact && hasTime)
    await writeMissingReport(folder, plan, results, history, context);

  const { explain } = options;
  if (explain !== undefined)
    await writeExplanation(
      explain,
      namedResults(results),
      explainOptionsOf(plan, results),
      context,
      (pageTimer) => openHistory(file, { name: file, timer: pageTimer }),
      limits.deadline,
    );
  const steps = new Map(isOriginalVerdict ? nextSteps({ folder, plan, results }) : []);
  if (explain !== undefined && existsSync(explain)) steps.set('why', explain);
  printResults(results, [...steps], { ...options, tested: testedText(plan) }, context);
  return exitCodeOf(results);
}

/** Rejects options that would have no effect on a stored run. */
function assertOfRuns({ init, format, map, keyed, asRecorded, order }: CheckOptions, path: string): void {
  if (init !== undefined) {
    const hint = "Remove --init, or add --model to check only the run's history.";
    throw usageError(`--init: ${path} is a stored run, whose workload defines the initial values`, hint);
  }
  const refusal = (flag: string) =>
    usageError(`${flag}: ${path} is a stored run, whose format is known`, 'Remove it from the options.');
  if (format !== undefined) throw refusal('--format');
  if (map !== undefined) throw refusal('--map');
  if (keyed === true) throw refusal('--keyed');
  if (asRecorded === true) throw refusal('--as-recorded');
  if (order !== undefined) throw refusal('--order');
}

/** The plan with the promise that `--promise` asks for in place of its own. */
function withPromise({ promise: _, ...plan }: StoredPlan, asked: string, workload: Workload): StoredPlan {
  const promises = promisesOf(workload);
  const name = promiseName(asked, promises);
  if (knows(promises, name)) return { ...plan, ...defined({ promise: judgedPromise(name) }) };
  const names = Object.keys(promises);
  throw usageError(
    `--promise ${name}: it does not apply to this run, whose workload is ${workload.name}`,
    names.length === 0 ? 'Remove it from the options.' : choicesAmong(names),
  );
}

/** Whether the run ended early, or its history has since lost its end. `history` is undefined if it was not read. */
function wasInterrupted(history: History | undefined, { results }: EarlierRun, context: CliContext): boolean {
  const lacksEnd = history !== undefined && phaseStart(history.notes, 'done') === undefined;
  const recorded = results?.events ?? 0;
  if (lacksEnd && history.length < recorded) {
    const counts = `${showCount(history.length)} of the ${showCount(recorded)}`;
    notice(context, `faultline: the history has only ${counts} events that were recorded`);
    return true;
  }
  return results?.interrupted ?? lacksEnd;
}

/** What the judge needs besides the plan and the history, as far as the earlier results tell it. */
function factsOf(folder: RunFolder, { run, results }: EarlierRun, interrupted: boolean) {
  return {
    durationMs: 0,
    ...results,
    interrupted,
    runId: run.id ?? results?.runId ?? basename(folder.dir),
    nodes: results?.nodes?.map(({ name, unexpectedExits }) => ({ name, unexpectedExits })) ?? [],
    troubles: results?.troubles?.filter((trouble) => trouble.startsWith('not up after healing')) ?? [],
    readLogs: () => readLogs(folder),
    nodeLogs: () => storedLogs(folder.dir),
  };
}

async function writeMissingReport(
  folder: RunFolder,
  plan: StoredPlan,
  results: StoredResults,
  history: History,
  context: CliContext,
): Promise<void> {
  if (folder.has(FILES.report)) return;
  const mayBeRunning = goesOn(controllerOf(folder.dir), folder.path(FILES.history));
  if (mayBeRunning)
    notice(context, 'This run may still be in progress. To get a report, check it again ten seconds after it ends.');
  else
    await reportRun(
      folder,
      { plan, run: folder.run(), results, history: hidden(history, folder.run()), trace: [] },
      context,
    );
}

/** This version hides secrets as it records, but another may have stored one. */
function hidden(history: History, run: StoredRun): History {
  if (run.version === version()) return history;
  for (const op of history.events()) if (hideInEvent(op) !== op) return History.from(history.ops.map(hideInEvent));
  return history;
}

function printResults(
  results: StoredResults,
  steps: readonly NextStep[],
  { json, verbose, tested }: CheckOptions & { readonly tested: string },
  context: CliContext,
): void {
  if (json === true) context.out(`${JSON.stringify(results, null, 2)}\n`);
  else context.out(summaryText(results, steps, { ...outLayout(context), verbose, tested }));
}
