import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { phaseStart } from '../../src/history/notes.js';
import { usageError } from '../../src/options/option-spec.js';
import { ifLate, msLeft, RESERVE_PER_EVENT_MS } from '../../src/time/deadline.js';
import { ReadTimer } from '../formats/read-timer.js';
import { readHistory } from '../formats/journal.js';
import { summaryText } from '../report/console/summary.js';
import type { NextStep } from '../shared/answer.js';
import { nextSteps, reportRun } from '../run/report.js';
import { controllerOf, goesOn } from '../server/controller.js';
import { storedLogs } from '../store/log-growth.js';
import { readLogs } from '../store/node-logs.js';
import { promisesOf, type TimedLimits } from '../registry/models.js';
import { choicesAmong, knows, promiseName } from '../registry/promises.js';
import { judgedPromise } from '../registry/promised.js';
import { defined } from '../shared/defined.js';
import type { StoredPlan } from '../store/schema.js';
import { workloads } from '../registry/built-ins.js';
import type { Workload } from '../../src/plugin/workload.js';
import { FILES, RunFolder } from '../store/run-folder.js';
import { useStoredPlugins } from '../run/plan/stored-plugins.js';
import { notice, outLayout, type CliContext } from '../shared/context.js';
import { exitCodeOf, judgeRun, unjudgedRun } from '../run/judge/judge.js';
import { beforePage, writeExplanation } from '../run/explain-file.js';
import { explainOptionsOf } from '../run/explain-options.js';
import { earlierRun } from './earlier-run.js';
import { unreadResult, warnOfTornLine, type FormatFlags } from './history-input.js';
import { showCount } from '../shared/text.js';
import { lookUp } from '../shared/suggest.js';

/** The options of `check` that a stored run uses or rejects. */
interface CheckOptions extends FormatFlags {
  readonly level?: string | undefined;
  readonly explain?: string | undefined;
  readonly json?: boolean | undefined;
  readonly verbose?: boolean | undefined;
  readonly init?: unknown;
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
  await useStoredPlugins(stored, context);
  const workload = lookUp('workload', stored.workload, workloads);
  const plan = options.level === undefined ? stored : withPromise(stored, options.level, workload);
  const file = folder.path(FILES.history);
  const timer = new ReadTimer(limits.deadline);
  const read = await readHistory(file, file, timer).catch(ifLate);
  const { ops = [], torn } = read ?? {};
  warnOfTornLine(torn, context);
  const { run, results: before, isIntact } = earlierRun(folder, context);
  const nodes = before?.nodes?.map(({ name, unexpectedExits }) => ({ name, unexpectedExits })) ?? [];
  const isComplete = phaseStart(ops, 'done') !== undefined;
  const { events = 0, interrupted = read !== undefined && !isComplete } = before ?? {};
  const isCut = read !== undefined && !isComplete && ops.length < events;
  if (isCut)
    notice(
      context,
      `faultline: the history has only ${showCount(ops.length)} of the ${showCount(events)} events that were recorded`,
    );
  const facts = {
    durationMs: 0,
    ...before,
    interrupted: interrupted || isCut,
    runId: run.id ?? before?.runId ?? basename(folder.dir),
    nodes,
    troubles: before?.troubles?.filter((trouble) => trouble.startsWith('not up after healing')) ?? [],
  };
  const logs = { readLogs: () => readLogs(folder), nodeLogs: () => storedLogs(folder.dir) };
  const deadline = beforePage(options.explain, limits.deadline);
  const results =
    read === undefined
      ? unjudgedRun(facts, unreadResult(timer))
      : await judgeRun(plan, ops, { ...facts, ...logs }, { ...limits, deadline });
  const isSameVerdict = options.level === undefined && results.verdict === (before?.verdict ?? results.verdict);
  const hasTime = msLeft(limits.deadline) > RESERVE_PER_EVENT_MS * ops.length;
  if (isSameVerdict && isIntact && hasTime && !folder.has(FILES.report)) {
    if (goesOn(controllerOf(folder.dir), folder.path(FILES.history)))
      notice(context, 'This run may still be in progress. To get a report, check it again ten seconds after it ends.');
    else await reportRun(folder, { plan, run: folder.run(), results, ops, trace: [] }, context);
  }
  const history = { file, format: {} };
  if (options.explain !== undefined)
    await writeExplanation(options.explain, results, explainOptionsOf(plan), context, history, limits.deadline);
  const why: readonly NextStep[] =
    options.explain !== undefined && existsSync(options.explain) ? [['why', options.explain]] : [];
  // The stored pages and the run's command belong to the original verdict.
  const steps = new Map([...(isSameVerdict ? nextSteps({ folder, plan, results }) : []), ...why]);
  if (options.json === true) context.out(`${JSON.stringify(results, null, 2)}\n`);
  else context.out(summaryText(results, [...steps], { ...outLayout(context), verbose: options.verbose }));
  return exitCodeOf(results);
}

/** Rejects options that would have no effect on a stored run. */
function assertOfRuns({ init, format, keyed, order }: CheckOptions, path: string): void {
  if (init !== undefined) {
    const hint = "Remove --init, or add --model to check only the run's history.";
    throw usageError(`--init: ${path} is a stored run, whose workload defines the initial values`, hint);
  }
  const flag = format !== undefined ? '--format' : keyed === true ? '--keyed' : order && '--order';
  if (flag === undefined) return;
  throw usageError(`${flag}: ${path} is a stored run, whose format is known`, 'Remove it from the options.');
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
