import { existsSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { parseFlags } from '../../runner/shared/load-options.js';
import { duration, flag, text, usageError, option, type OptionValues, size } from '../../src/options/option-spec.js';
import { EXIT, FaultlineError } from '../../src/errors.js';
import { parseJson } from '../../src/history/json.js';
import { Ties } from '../../src/history/ties.js';
import { deadlineIn } from '../../src/time/deadline.js';
import { Period } from '../../runner/formats/period.js';
import { ReadTimer } from '../../runner/formats/read-timer.js';
import { printable } from '../../runner/shared/text.js';
import { MODELS, DEFAULT_LIMITS, limitsFor, type TimedLimits } from '../../runner/registry/models.js';
import { notice, outLayout, type CliContext } from '../../runner/shared/context.js';
import { beforePage, explainTarget, writeExplanation } from '../../runner/run/explain-file.js';
import {
  flagsFor,
  formatOption,
  keyedOption,
  mapOption,
  openThrough,
  orderOption,
  formatOf,
} from '../check/history-input.js';
import { historiesAt, type HistoryFile } from '../check/history-path.js';
import type { JoinFlags } from '../check/joined-input.js';
import { assertUnrelated } from '../check/kindred-files.js';
import { judgeInAnyOrder, silenced } from '../check/orders.js';
import type { CheckedFile } from '../check/answer.js';
import { recordRemarks } from '../check/map/outcome.js';
import { commandWith } from './options.js';
import { filesText, fileText } from '../check/text.js';
import { mergeVerdicts } from '../../src/history/op.js';
import { judgeFile } from '../check/file.js';
import { judgeWithTies } from '../check/ties.js';
import { ANY_ROW } from '../check/read-table.js';

const OPTIONS = {
  model: option({
    flag: '--model <name>',
    help:
      `data model of each key in a history file: ${Object.keys(MODELS).join(', ')}, ` +
      'the workload of a plug-in, or a module that exports your own',
    parse: text,
  }),
  level: option({
    flag: '--promise <name>',
    help:
      'check a weaker guarantee, such as snapshot-isolation (transactions), sequential (registers), ' +
      'exactly-once+fifo (queues and logs) or eventual (sets, lists and counters); see faultline reference ' +
      'workloads',
    defaultText: "strict-serializable or linearizable; for a stored run, the run's promise",
    parse: text,
  }),
  init: option({
    flag: '--init <json>',
    help: 'initial state of each key',
    defaultText: 'depends on the model',
    parse: jsonValue,
  }),
  format: formatOption,
  map: mapOption,
  keyed: keyedOption,
  asRecorded: option({
    flag: '--as-recorded',
    help:
      'trust outcomes that errors contradict, take a missing result for null, take no pair for [key value], ' +
      'and take the process for the client even beside a thread',
    parse: flag,
  }),
  order: orderOption,
  join: option({
    flag: '--join',
    help:
      'check the files as one history, such as one file for each client or a rotated log; their times must come ' +
      'from one clock',
    parse: flag,
  }),
  separate: option({
    flag: '--separate',
    help:
      'the files record different tests, although they share keys and overlap in time; with --join, each file has ' +
      'clients of its own',
    parse: flag,
  }),
  timeLimit: option({
    flag: '--time-limit <duration>',
    help: 'stop reading and checking a history after this long; the verdict is then "unknown"',
    defaultText: '60s; a stored run gets 60s for every 100 MB',
    parse: duration(1),
  }),
  memoryLimit: option({
    flag: '--memory-limit <size>',
    help: 'stop checking at this much memory; the verdict is then "unknown"',
    defaultText: '2g',
    parse: size,
  }),
  explain: option({
    flag: '--explain <file.html>',
    help: 'write a page that explains an invalid verdict step by step',
    parse: text,
  }),
  verbose: option({
    flag: '--verbose',
    help: 'show every finding in full, and the tables of a stored run',
    parse: flag,
  }),
  json: option({
    flag: '--json',
    help: 'print the result as JSON (an array for several files)',
    parse: flag,
  }),
} as const;

type CheckOptions = OptionValues<typeof OPTIONS>;

/** `faultline check`: checks a stored run again, or checks history files against a model. */
export function checkCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('check', OPTIONS)
    .argument(
      '<run or file...>',
      'a stored run such as results/latest, a Jepsen run, history files, or - for standard input',
    )
    .action(async (sources: readonly [string, ...string[]], flags: Record<string, unknown>) => {
      done(await check(sources, parseFlags(OPTIONS, flags), context));
    });
}

/** Checks a stored run, one history or several, and returns the exit code. */
async function check(
  sources: readonly [string, ...string[]],
  options: CheckOptions,
  context: CliContext,
): Promise<number> {
  for (const source of sources) assertExists(source);
  const isRun = options.model === undefined && sources.some(isStoredRun);
  if (isRun && sources.length > 1) {
    const hint = 'Pass a single run, or add --model to check only the histories.';
    throw usageError('stored runs are checked one at a time', hint);
  }
  const history = isRun ? statSync(join(sources[0], 'history.ndjson'), { throwIfNoEntry: false }) : undefined;
  const limits = limitsOf(options, context.uptimeMs?.(), limitsFor(history?.size ?? 0));
  const files = isRun ? [] : sources.flatMap((path) => historiesAt(path, options.format));
  if (files.length > 1 && sources.includes('-'))
    throw usageError('standard input cannot be combined with files', 'Check it separately.');
  if (files.length > 1 && options.join !== true) return checkFiles(files, options, limits, context);
  if (options.explain !== undefined) explainTarget(options.explain);
  const [file] = files;
  if (file !== undefined) return checkFile({ ...file, joined: pathsToJoin(files) }, options, limits, context);
  const { checkRun } = await import('../check/stored-run.js');
  return checkRun(sources[0], options, limits, context);
}

/** A history file, or the first of several that make up one history. */
interface Source extends HistoryFile {
  readonly joined?: readonly string[] | undefined;
  /** Receives its times, if they are compared with those of other files. */
  readonly period?: Period;
}

function pathsToJoin(files: readonly HistoryFile[]): readonly string[] | undefined {
  if (files.length === 1) return undefined;
  const paths = files.map(({ path }) => path);
  const real = paths.map((path) => (statSync(path).isFile() ? realpathSync(path) : path));
  const repeated = paths.find((_, n) => real.indexOf(real[n] as string) < n);
  if (repeated === undefined) return paths;
  throw usageError(`--join: ${repeated} is named twice, so its operations would count twice`, 'Name each file once.');
}

function assertExists(source: string): void {
  if (source === '-' || existsSync(source)) return;
  throw usageError(
    `${source}: there is no such file or folder`,
    'Pass a stored run such as results/latest, a history file, or - for standard input.',
  );
}

/** The limits for one history, on which `spentMs` have been spent already. */
function limitsOf({ timeLimit, memoryLimit }: CheckOptions, spentMs?: number, defaults = DEFAULT_LIMITS): TimedLimits {
  const timeLimitMs = timeLimit ?? defaults.timeLimitMs;
  const memoryLimitBytes = memoryLimit ?? defaults.memoryLimitBytes;
  return { timeLimitMs, memoryLimitBytes, deadline: deadlineIn(timeLimitMs, spentMs) };
}

export function isStoredRun(source: string): boolean {
  return ['plan.json', 'history.ndjson'].some((name) => existsSync(join(source, name)));
}

/** Returns the verdict of a file, and the options with which it was read. */
async function judge(history: Source, asked: CheckOptions, limits: TimedLimits, context: CliContext, prefix?: string) {
  const options = flagsFor(history, asked, context);
  const details = options.json === true || options.explain !== undefined;
  const { path, joined, period } = history;
  const paths = joined ?? [path];
  const judgeRead = (orderContext: CliContext, flags: JoinFlags) => {
    const judgeTied = (trialContext: CliContext, ties: Ties, isProbe = false) => {
      const timer = new ReadTimer(limits.deadline, options.timeLimit === undefined);
      const reading = { ...options, ...flags, joined, period, timer, ties };
      return judgeFile(
        path,
        reading,
        { ...limits, ...(isProbe ? { explain: false } : { details }) },
        trialContext,
        prefix,
      );
    };
    return judgeWithTies({ paths, stdin: flags.stdin, judge: judgeTied }, orderContext);
  };
  const judgeWith = async (orderContext: CliContext, flags: JoinFlags) => {
    const file = await judgeRead(orderContext, flags);
    if (file.threadField === undefined || options.asRecorded === true) return file;
    const { assertSameByThread } = await import('../check/threads.js');
    await assertSameByThread(file, file.threadField, {
      paths,
      stdin: flags.stdin,
      map: options.map,
      judge: (map) => judgeRead(silenced(orderContext), { ...flags, map }),
    });
    return file;
  };
  // Joined files have no order of lines that their times could contradict.
  if (joined !== undefined) {
    const { judgeInAnyLogs } = await import('../check/joined-logs.js');
    return { file: await judgeInAnyLogs(joined, context, judgeWith), format: formatOf(options) };
  }
  const { order = options.order, ...file } = await judgeInAnyOrder(path, context, judgeWith);
  return { file, format: formatOf({ ...options, order }) };
}

async function checkFile(
  source: Source,
  options: CheckOptions,
  limits: TimedLimits,
  context: CliContext,
): Promise<number> {
  const { explain, json = false, verbose = false } = options;
  const end = limits.deadline;
  const deadline = beforePage(explain, end);
  const keptMs = end.at - deadline.at;
  const { file, format } = await judge(source, options, { ...limits, deadline }, context);
  const reopen = async (timer: ReadTimer) => {
    const ties = new Ties(file.plan);
    if (source.joined === undefined)
      return openThrough(options.map, source.path, { name: source.path, ...format, timer, ties });
    const { openJoined } = await import('../check/joined-input.js');
    const { map, separate } = options;
    return openJoined(source.joined, { ...format, map, separate, timer, ties }, ANY_ROW, silenced(context));
  };
  const history = source.path === '-' ? undefined : reopen;
  try {
    // Waiting for a pipe may have moved the deadline.
    const pageEnd = { ...end, at: deadline.at + keptMs };
    if (explain !== undefined)
      await writeExplanation(
        explain,
        file.result,
        { title: file.name, remarks: recordRemarks(file.result) },
        context,
        history,
        pageEnd,
      );
  } finally {
    // The answer comes last, and is not lost if the page cannot be written.
    const page = explain === undefined || existsSync(explain) ? explain : null;
    const layout = { ...outLayout(context), verbose };
    context.out(json ? `${JSON.stringify(file.json, null, 2)}\n` : fileText(file, layout, page));
  }
  return exitCodeOf([file]);
}

async function checkFiles(
  sources: readonly HistoryFile[],
  options: CheckOptions,
  limits: TimedLimits,
  context: CliContext,
): Promise<number> {
  const { explain, json = false, verbose = false } = options;
  if (explain !== undefined)
    throw usageError('--explain takes one history', 'Check the files one at a time, or add --join.');
  const files = [];
  for (const [i, source] of sources.entries()) {
    try {
      const fileLimits = i === 0 ? limits : limitsOf(options);
      const watched = { ...source, period: new Period() };
      files.push((await judge(watched, options, fileLimits, context, `${printable(source.path)}: `)).file);
    } catch (error) {
      notice(context, `faultline: stopped at ${printable(source.path)}`);
      throw error;
    }
  }
  if (options.separate !== true) assertUnrelated(files.flatMap(({ footprint }) => footprint ?? []));
  const documents = files.map((file) => file.json);
  context.out(json ? `${JSON.stringify(documents, null, 2)}\n` : filesText(files, { ...outLayout(context), verbose }));
  return exitCodeOf(files);
}

function exitCodeOf(files: readonly CheckedFile[]): number {
  const valid = mergeVerdicts(files.map(({ result }) => result.valid));
  if (valid === 'unknown') return EXIT.unknown;
  return valid ? EXIT.valid : EXIT.invalid;
}

/** Wraps the value, to distinguish `--init null` from a missing option. */
function jsonValue(value: string, source: string): { readonly value: unknown } {
  try {
    return { value: parseJson(value) };
  } catch (error) {
    throw new FaultlineError('bad-option', `${source}: ${value} is not JSON`, {
      kind: 'usage',
      cause: error,
      hint: 'Use a value such as null, 0, "text" (with the quotes) or [1,2].',
    });
  }
}
