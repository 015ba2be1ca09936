import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import type { Command } from 'commander';
import { parseFlags } from '../shared/load-options.js';
import { duration, flag, text, usageError, option, type OptionValues } from '../../src/options/option-spec.js';
import { parseSize } from '../shared/size.js';
import { EXIT, FaultlineError } from '../../src/errors.js';
import type { ReadResult } from '../formats/read-history.js';
import { detectFormat, SAMPLE_BYTES, type HistoryFormat } from '../formats/formats.js';
import { openHistory } from '../formats/import/open-history.js';
import { jsonOf, parseJson } from '../../src/history/json.js';
import { scanHistory } from '../formats/scan/scan-history.js';
import { TableBuilder, type OpTable } from '../../src/history/table/index.js';
import { plural, wrap } from '../shared/text.js';
import {
  checkHistory,
  evidenceIn,
  judgeLevel,
  models,
  operationsIn,
  PROMISES,
  unjudgedWords,
  unlessMistyped,
  DEFAULT_LIMITS,
  type JudgeLimits,
  type AnyModel,
  type Evidence,
} from '../registry/models.js';
import type { CheckResult } from '../../src/plugin/checker.js';
import { NS_PER_MS, realClock } from '../../src/time/clock.js';
import type { CliContext } from '../shared/context.js';
import { explainTarget, writeExplanation } from '../run/explain-file.js';
import {
  formatNamed,
  formatOption,
  isOperation,
  keyedOption,
  levelNamed,
  warnOfTornLine,
  readProgress,
} from './history-input.js';
import { tellNamed } from './named-clients.js';
import { commandWith } from './options.js';
import { lookUp } from '../shared/suggest.js';

const OPTIONS = {
  model: option({
    flag: '--model <name>',
    help: `for a bare history: what each key must be a linearizable ${Object.keys(models).join(', ')}`,
    parse: text,
  }),
  level: option({
    flag: '--promise <name>',
    help: `judge registers by a weaker promise: ${Object.keys(PROMISES).join(', ')}`,
    parse: text,
  }),
  init: option({
    flag: '--init <json>',
    help: 'state of a key that was never written',
    defaultText: "the model's own",
    parse: jsonValue,
  }),
  format: formatOption,
  keyed: keyedOption,
  timeLimit: option({
    flag: '--time-limit <duration>',
    help: 'then the verdict is unknown',
    defaultText: '60s',
    parse: duration(1),
  }),
  memoryLimit: option({
    flag: '--memory-limit <size>',
    help: 'then the verdict is unknown',
    defaultText: '2g',
    parse: (value: string, source: string) => parseSize(source, value),
  }),
  explain: option({
    flag: '--explain <file.html>',
    help: 'of an invalid history: a page that shows why, to step through',
    parse: text,
  }),
  json: option({ flag: '--json', help: 'one JSON document on standard output', parse: flag }),
} as const;

export type CheckOptions = OptionValues<typeof OPTIONS>;

/** `faultline check`: judges a stored run again, or a bare history by a model. */
export function checkCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('check', OPTIONS)
    .argument('<run or file>', 'a folder below results/ (results/latest), a history file, or -')
    .action(async (source: string, flags: Record<string, unknown>) => {
      const options = parseFlags(OPTIONS, flags);
      const limits = {
        timeLimitMs: options.timeLimit ?? DEFAULT_LIMITS.timeLimitMs,
        memoryLimitBytes: options.memoryLimit ?? DEFAULT_LIMITS.memoryLimitBytes,
      };
      if (source !== '-' && !existsSync(source))
        throw usageError(
          `${source}: there is no such file or folder`,
          'Give the folder of a stored run (results/latest), a history file, or - for standard input.',
        );
      if (options.explain !== undefined) {
        if (options.level !== undefined) {
          throw usageError(
            '--explain cannot be combined with --promise: it explains linearizability only',
            'Leave out one.',
          );
        }
        explainTarget(options.explain);
      }
      if (source === '-' || !statSync(source).isDirectory()) done(await checkFile(source, options, limits, context));
      else if (options.model === undefined) {
        const { checkRun } = await import('./check-run.js');
        done(await checkRun(source, options, limits, context));
      } else {
        const { FILES, RunFolder } = await import('../store/run-folder.js');
        done(await checkFile(RunFolder.open(source).path(FILES.history), options, limits, context));
      }
    });
}

async function checkFile(
  source: string,
  options: CheckOptions,
  limits: JudgeLimits,
  context: CliContext,
): Promise<number> {
  if (options.model === undefined)
    throw usageError(`${source}: a bare history needs --model`, `Known are: ${Object.keys(models).join(', ')}.`);
  const model = lookUp('model', options.model, models);
  const level = options.level === undefined ? undefined : levelNamed(options.level);
  if (level !== undefined && model.register === undefined)
    throw usageError(
      `--promise ${level}: weaker promises are judged of registers, and ${options.model} is none`,
      `Give --model ${Object.values(models)
        .filter(({ register }) => register !== undefined)
        .map(({ name }) => name)
        .join(' or ')}, or leave out --promise.`,
    );
  const clock = realClock();
  const { table, torn } = await readTable(source, options, context);
  assertUnkeyed(table, model, source === '-' ? 'standard input' : source);
  warnOfTornLine(torn, context);
  if (options.init !== undefined) assertBegins(options.init.value, model);
  const initial = options.init === undefined ? {} : { initial: options.init.value };
  const evidence = evidenceIn(table, [model]);
  const how = { ...limits, ...initial };
  const judged = await unlessMistyped(() =>
    level === undefined ? checkHistory(table, model, how) : judgeLevel(level, operationsIn(table), how),
  );
  const result = tellNamed(weighed(judged, evidence), table, context);
  const ms = Math.round(clock.now() / NS_PER_MS);
  if (options.json === true) {
    const leftOut = { failed: evidence.failed, answersOf: evidence.echoes, events: table.passedOver ?? [] };
    const promise = level === undefined ? {} : { level };
    const data = { source, model: options.model, ...promise, operations: table.size, leftOut, ms, ...result };
    context.out(`${JSON.stringify(data, null, 2)}\n`);
  } else context.out(resultText(source, table.size, result, ms, context.columns));
  if (options.explain !== undefined)
    await writeExplanation(
      options.explain,
      result,
      { title: source === '-' ? 'standard input' : source },
      context,
      source === '-' ? undefined : { file: source, format: formatOf(options) },
    );
  return result.valid === true ? EXIT.valid : result.valid === false ? EXIT.invalid : EXIT.unknown;
}

/** JSON texts of initial states that mean "empty"; every model accepts them. */
const EMPTY_STATES: readonly string[] = ['null', '0', '""', 'false', '[]', '{}'];

/** Refuses an initial state that the model would ignore. */
function assertBegins(value: unknown, model: AnyModel): void {
  const json = jsonOf(value);
  if (EMPTY_STATES.includes(json) || !isDeepStrictEqual(model.init(value), model.init())) return;
  const hint = [
    'A register starts with a value, a counter with a number, a string with a text,',
    'and a queue, stack, set or list with an array of its elements.',
  ].join(' ');
  throw usageError(`--init: ${json} is not a state of the model ${model.name}`, hint);
}

/** Turns valid into unknown if the history proves nothing, and says what the checkers left out. */
function weighed(result: CheckResult, { missing, failed, echoes }: Evidence): CheckResult {
  const provesNothing = result.valid === true && missing !== undefined;
  const valid = provesNothing ? 'unknown' : result.valid;
  const summary = provesNothing ? `the history proves nothing: ${missing}` : result.summary;
  const without =
    failed === 0 ? [] : [`${plural(failed, 'operation')} failed and ${failed === 1 ? 'is' : 'are'} left out`];
  return { ...result, valid, summary: [summary, ...without, ...unjudgedWords(echoes)].join('; ') };
}

/**
 * The operations of a file as columns. Lines of JSON are scanned without an object for each; other formats go by way of
 * events.
 */
async function readTable(
  source: string,
  options: CheckOptions,
  context: CliContext,
): Promise<{ readonly table: OpTable; readonly torn: ReadResult['torn'] }> {
  const name = source === '-' ? 'standard input' : source;
  const format = formatOf(options);
  const progress = readProgress(name, context);
  if (
    source !== '-' &&
    options.keyed !== true &&
    (format.format ?? detectFormat(beginningOf(source), name)) === 'ndjson'
  )
    return scanHistory(source, progress, isOperation);
  const history = await openHistory(source === '-' ? (context.stdin as AsyncIterable<Uint8Array>) : source, {
    name,
    isOperation,
    ...format,
    ...(progress === undefined ? {} : { onProgress: progress }),
  });
  const builder = new TableBuilder(undefined, isOperation);
  for await (const batch of history.batches) for (const op of batch) builder.add(op);
  return { table: builder.build(), torn: history.torn() };
}

/**
 * A register is read without an argument: one that is read with [8 nil] is many, as jepsen.independent writes them, and
 * would be judged wrongly as one.
 */
function assertUnkeyed(table: OpTable, { register }: AnyModel, name: string): void {
  const { size, names, f, keys, key, argument2, invoked, values } = table;
  const nothing = values.find(null);
  const reads = names.map((of) => register?.[of] === 'read');
  for (let row = 0; row < size; row++) {
    if (
      argument2[row] !== nothing ||
      nothing < 0 ||
      reads[f[row] as number] !== true ||
      keys[key[row] as number] !== undefined
    )
      continue;
    const read = jsonOf(table.operation(row).invoke.value);
    const hint = 'Give --keyed, so that each key is judged as a register of its own.';
    throw usageError(`${name}: event ${invoked[row]} reads ${read}, which is a [key value] tuple`, hint);
  }
}

function formatOf({ format, keyed }: CheckOptions): { readonly format?: HistoryFormat; readonly keyed?: boolean } {
  return {
    ...(format === undefined ? {} : { format: formatNamed(format) }),
    ...(keyed === undefined ? {} : { keyed }),
  };
}

function beginningOf(path: string): Uint8Array {
  const file = openSync(path, 'r');
  try {
    const sample = Buffer.alloc(SAMPLE_BYTES);
    return sample.subarray(0, readSync(file, sample, 0, SAMPLE_BYTES, 0));
  } finally {
    closeSync(file);
  }
}

function resultText(source: string, operations: number, result: CheckResult, ms: number, width: number): string {
  const verdict = result.valid === true ? 'VALID' : result.valid === false ? 'INVALID' : 'UNKNOWN';
  const anomalies = result.anomalies.flatMap((anomaly) => [
    '',
    ...wrap(`${anomaly.key === undefined ? '' : `key ${anomaly.key}: `}${anomaly.message}`, width - 2).map(
      (line) => `  ${line}`,
    ),
  ]);
  return [
    `${verdict}  ${source}: ${operations} operations in ${ms} ms`,
    ...wrap(result.summary, width - 2).map((line) => `  ${line}`),
    ...anomalies,
    '',
  ].join('\n');
}

/** Wraps the value, to distinguish `--init null` from a missing option. */
function jsonValue(value: string, source: string): { readonly value: unknown } {
  try {
    return { value: parseJson(value) };
  } catch (error) {
    throw new FaultlineError('bad-option', `${source}: ${value} is not JSON`, {
      kind: 'usage',
      cause: error,
      hint: 'Write null, 0, "text" (with its quotes) or [1,2].',
    });
  }
}
