import { closeSync, openSync, readSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { usageError } from '../../src/options/option-spec.js';
import type { ReadResult } from '../formats/read-history.js';
import { detectFormat, SAMPLE_BYTES, type HistoryFormat } from '../formats/formats.js';
import { openHistory } from '../formats/import/open-history.js';
import { jsonOf } from '../../src/history/json.js';
import { scanHistory } from '../formats/scan/scan-history.js';
import { TableBuilder, type OpTable } from '../../src/history/table/index.js';
import { plural } from '../shared/text.js';
import {
  checkHistory,
  evidenceIn,
  judgeLevel,
  models,
  operationsIn,
  unjudgedWords,
  unlessMistyped,
  type JudgeLimits,
  type AnyModel,
  type Evidence,
} from '../registry/models.js';
import type { CheckResult } from '../../src/plugin/checker.js';
import { NS_PER_MS, realClock } from '../../src/time/clock.js';
import { notice, type CliContext } from '../shared/context.js';
import { formatNamed, isOperation, levelNamed, warnOfTornLine, readProgress } from './history-input.js';
import { clientsLeftOut, processWarnings, unlessClientsLeftOut } from './named-clients.js';
import type { CheckedFile, Reason } from './check-answer.js';
import { lookUp } from '../shared/suggest.js';

/** The options of `check` that control how a file is read and checked. */
interface FileOptions {
  readonly model?: string | undefined;
  readonly level?: string | undefined;
  readonly init?: { readonly value: unknown } | undefined;
  readonly format?: string | undefined;
  readonly keyed?: boolean | undefined;
}

/** Reads and checks one history. Its warnings start with `prefix`. */
export async function judgeFile(
  source: string,
  options: FileOptions,
  limits: JudgeLimits,
  context: CliContext,
  prefix = '',
): Promise<CheckedFile & { readonly json: unknown }> {
  const name = source === '-' ? 'standard input' : source;
  if (options.model === undefined)
    throw usageError(`${source}: a history file needs --model`, `Choose from: ${Object.keys(models).join(', ')}.`);
  const model = lookUp('model', options.model, models);
  const level = options.level === undefined ? undefined : levelNamed(options.level);
  if (level !== undefined && model.register === undefined)
    throw usageError(
      `--promise ${level}: weaker promises apply only to registers, not to the model ${options.model}`,
      'Use --model ' +
        `${Object.values(models)
          .filter(({ register }) => register !== undefined)
          .map((each) => each.name)
          .join(' or ')}, ` +
        'or remove --promise.',
    );
  const clock = realClock();
  const { table, torn } = await readTable(source, options, context);
  assertUnkeyed(table, model, name);
  warnOfTornLine(torn, context, prefix);
  if (options.init !== undefined) assertBegins(options.init.value, model);
  const initial = options.init === undefined ? {} : { initial: options.init.value };
  const evidence = evidenceIn(table, [model]);
  const how = { ...limits, ...initial };
  const judged = await unlessMistyped(() =>
    level === undefined ? checkHistory(table, model, how) : judgeLevel(level, operationsIn(table), how),
  );
  for (const warning of processWarnings(judged, table)) notice(context, `faultline: ${prefix}${warning}`);
  const result = unlessClientsLeftOut(weighed(judged, evidence), table);
  const inconclusive = judged.valid === true ? (lackOfEvidence(evidence) ?? clientsLeftOut(table)) : undefined;
  const ms = Math.round(clock.now() / NS_PER_MS);
  const leftOut = { failed: evidence.failed, answersOf: evidence.echoes, events: table.passedOver ?? [] };
  const facts = { model: options.model, level, operations: table.size };
  return { name, ...facts, ms, result, inconclusive, json: { source, ...facts, leftOut, ms, ...result } };
}

function lackOfEvidence({ missing }: Evidence): Reason | undefined {
  if (missing === undefined) return undefined;
  const advice = 'Record a history in which clients read, and each kind of operation succeeds at least once.';
  return { sentence: 'The history proves nothing.', cause: missing, advice };
}

/** JSON texts of initial states that mean "empty"; every model accepts them. */
const EMPTY_STATES: readonly string[] = ['null', '0', '""', 'false', '[]', '{}'];

/** Rejects an initial state that the model would ignore. */
function assertBegins(value: unknown, model: AnyModel): void {
  const json = jsonOf(value);
  if (EMPTY_STATES.includes(json) || !isDeepStrictEqual(model.init(value), model.init())) return;
  const hint = [
    'Use any value for a register, a number for a counter, a string for a string,',
    'and an array of elements for a queue, stack, set or list.',
  ].join(' ');
  throw usageError(`--init: ${json} is not a state of the model ${model.name}`, hint);
}

/** Turns valid into unknown if the history proves nothing, and adds the skipped operations to the summary. */
function weighed(result: CheckResult, { missing, failed, echoes }: Evidence): CheckResult {
  const provesNothing = result.valid === true && missing !== undefined;
  const valid = provesNothing ? 'unknown' : result.valid;
  const summary = provesNothing ? `the history proves nothing: ${missing}` : result.summary;
  const without =
    failed === 0 ? [] : [`${plural(failed, 'operation')} failed and ${failed === 1 ? 'is' : 'are'} left out`];
  return { ...result, valid, summary: [summary, ...without, ...unjudgedWords(echoes)].join('; ') };
}

/**
 * Reads a file's operations into columns. NDJSON is scanned directly, without allocating an object per line. Other
 * formats are parsed into events first.
 */
async function readTable(
  source: string,
  options: FileOptions,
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
 * Rejects a keyed history that was read without --keyed. A register read takes no argument, so a read of [8 nil] must
 * be a jepsen.independent tuple. Checking all keys as one register would give a wrong verdict.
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
    const hint = 'Add --keyed to check each key as a separate register.';
    throw usageError(`${name}: event ${invoked[row]} reads ${read}, which is a [key value] tuple`, hint);
  }
}

export function formatOf({ format, keyed }: FileOptions): {
  readonly format?: HistoryFormat;
  readonly keyed?: boolean;
} {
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
