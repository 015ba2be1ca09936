import { isDeepStrictEqual } from 'node:util';
import { FaultlineError } from '../../src/errors.js';
import { usageError } from '../../src/options/option-spec.js';
import type { ReadResult } from '../formats/read-history.js';
import { FORMATS } from '../formats/formats.js';
import { scannableAs } from '../formats/import/open-history.js';
import { jsonOf } from '../../src/history/json.js';
import { scanHistory } from '../formats/scan/scan-history.js';
import { builderOf } from '../formats/scan/stepped.js';
import type { Op } from '../../src/history/op.js';
import { Circumstances } from '../../src/history/table/circumstances.js';
import { OUTCOME, type OpTable } from '../../src/history/table/index.js';
import { briefOf } from '../shared/findings.js';
import { orList, plural, printable } from '../shared/text.js';
import {
  evidenceIn,
  fileModels,
  isRead,
  MODELS,
  ownName,
  TRANSACTION_MODELS,
  unjudgedWords,
  type JudgeLimits,
  type AnyModel,
  type Evidence,
  type Guarantee,
  type ModelRow,
} from '../registry/models.js';
import { choicesAmong, isDelivery, LINEARIZABLE, promiseName } from '../registry/promises.js';
import type { CheckResult } from '../../src/plugin/checker.js';
import { NS_PER_MS, realClock } from '../../src/time/clock.js';
import { notice, type CliContext } from '../shared/context.js';
import {
  assertTimed,
  isOperation as isAnyOperation,
  warnOfTornLine,
  readProgress,
  formatOf,
  inputName,
  openInput,
  type FormatFlags,
} from './history-input.js';
import { processWarnings, unlessClientsLeftOut } from './named-clients.js';
import type { CheckedFile } from './check-answer.js';
import { lookUp } from '../shared/suggest.js';

/** The options of `check` that control how a file is read and checked. */
interface FileOptions extends FormatFlags {
  readonly model?: string | undefined;
  readonly level?: string | undefined;
  readonly init?: { readonly value: unknown } | undefined;
}

/** Reads and checks one history. Its warnings start with `prefix`. */
export async function judgeFile(
  source: string,
  options: FileOptions,
  limits: JudgeLimits,
  context: CliContext,
  prefix = '',
): Promise<CheckedFile & { readonly json: unknown }> {
  const name = inputName(source);
  if (options.model === undefined)
    throw usageError(`${source}: a history file needs --model`, `Choose from: ${Object.keys(fileModels).join(', ')}.`);
  const row = lookUp('model', ownName(options.model, fileModels), fileModels);
  if (row !== (MODELS[row.name] ?? row))
    notice(context, `faultline: ${prefix}the workload ${row.name} of a plug-in replaces the built-in model`);
  const asked = options.level === undefined ? LINEARIZABLE : promiseName(options.level, row.promises);
  // A broker's own guarantee is far from linearizable, so that word must not pass for it.
  const isOwn = options.level === undefined || !Object.keys(row.promises).some(isDelivery);
  const level = asked === LINEARIZABLE && isOwn ? undefined : asked;
  const { sentence, checkTable, checkers: refs } = level === undefined ? row : promiseOf(row, level);
  // Loaded on demand, and the only check that keeps every event: most models need neither.
  const byEvents = checkTable === undefined ? await import('./check-events.js') : undefined;
  const checkers = byEvents === undefined ? [] : refs.map(byEvents.checkerOf);
  const models = [row.sequential ?? [], ...checkers.map(({ model }) => model ?? [])].flat();
  const clock = realClock();
  const events: Op[] = [];
  const {
    table,
    torn,
    initial = options.init?.value,
  } = await readTable(source, options, row, context, byEvents && events);
  for (const model of models) assertRegisterReads(table, model, name);
  warnOfTornLine(torn, context, prefix);
  if (options.init !== undefined) for (const model of models) assertBegins(options.init.value, model, row);
  if (level === undefined && row.transactions === undefined) assertOperations(table, row);
  const how = { ...limits, ...(initial !== undefined && { initial }) };
  const evidence = evidenceIn(table, models, row.ignores);
  const judged = (await (checkTable?.(table, how) ??
    byEvents?.checkEvents(checkers, events, table, how))) as CheckResult;
  // As in a run, the findings of a workload's checker that does not fail are warnings.
  const doubts = byEvents === undefined || judged.valid === false ? [] : judged.anomalies.slice(0, 1).map(briefOf);
  for (const warning of [...processWarnings(judged, table), ...doubts.map(printable)])
    notice(context, `faultline: ${prefix}${warning}`);
  const result = unlessClientsLeftOut(
    weighed(
      judged,
      (byEvents ?? row.transactions) || row.sequential === undefined ? { ...evidence, failed: 0 } : evidence,
    ),
    table,
  );
  const ms = Math.round(clock.now() / NS_PER_MS);
  const leftOut = {
    failed: evidence.failed,
    answersOf: evidence.echoes,
    events: table.passedOver ?? [],
    fields: table.ignoredFields ?? [],
  };
  const json = { source, model: options.model, level, operations: table.size, leftOut, ms, ...result };
  return { name, sentence, operations: table.size, ms, result, json };
}

function promiseOf({ name, promises }: ModelRow, promise: string): Guarantee {
  const guarantee = promises[promise];
  if (guarantee !== undefined) return guarantee;
  const fits = (row: ModelRow): boolean =>
    promise === LINEARIZABLE ? row.sequential !== undefined && row.inFull === true : promise in row.promises;
  const fitting = Object.values(fileModels).flatMap((row) => (fits(row) ? row.name : []));
  const levels = Object.keys(promises);
  const instead = levels.length === 0 ? 'remove --promise.' : choicesAmong(levels).replace('C', 'c');
  const hint = `Use --model ${orList(fitting)}, or ${instead}`;
  throw usageError(`--promise ${promise}: it does not apply to the model ${name}`, hint);
}

/** Rejects an operation that may have taken effect and that the model lacks. To ignore it would falsify the verdict. */
function assertOperations(table: OpTable, { name, operations, ignores }: ModelRow): void {
  const isStrange = table.names.map((f) => !Object.hasOwn(operations, f) && ignores?.test(f) !== true);
  if (!isStrange.includes(true)) return;
  const row = table.f.findIndex((f, i) => isStrange[f] === true && table.outcome[i] !== OUTCOME.fail);
  if (row < 0) return;
  const { invoke, completion } = table.operation(row);
  const events = completion === undefined ? `event ${invoke.index}` : `events ${invoke.index} and ${completion.index}`;
  const known = Object.entries(operations).map(([f, shape]) => `${f} (${shape})`);
  const knowing = Object.values(fileModels).filter((other) =>
    table.names.every((f) => Object.hasOwn(other.operations, f) || other.ignores?.test(f)),
  );
  const others =
    knowing.length === 0
      ? invoke.f === 'broadcast'
        ? "For Maelstrom's broadcast, use --model set --promise eventual."
        : 'No built-in model supports all operations of this history.'
      : `Models that support all operations of this history: ${knowing.map((other) => other.name).join(', ')}.`;
  const message = `${events}: not an operation of the model ${name}: the model has no operation "${invoke.f}"`;
  throw new FaultlineError('model-operation', message, {
    kind: 'usage',
    hint: `It supports ${known.join('; ')}. ${others}`,
  });
}

/** JSON texts of initial states that mean "empty"; every model accepts them. */
const EMPTY_STATES: readonly string[] = ['null', '0', '""', 'false', '[]', '{}'];

/** Rejects an initial state that the model would ignore. */
function assertBegins(value: unknown, model: AnyModel, { transactions }: ModelRow): void {
  const json = jsonOf(value);
  if (EMPTY_STATES.includes(json) || !isDeepStrictEqual(model.init(value), model.init())) return;
  const hint =
    transactions?.hasLists === true
      ? 'Its lists begin empty. Put a transaction that appends their first elements at the start of the history.'
      : 'Use any value for a register, a number for a counter, a string for a string, ' +
        'and an array of elements for a queue, stack, set or list.';
  throw usageError(`--init: ${json} is not a state of the model ${model.name}`, hint);
}

/** Turns valid into unknown if the history proves nothing, and adds the skipped operations to the summary. */
function weighed(result: CheckResult, { missing, failed, echoes }: Evidence): CheckResult {
  const reason = {
    kind: 'too-little-evidence',
    brief: 'The history proves nothing.',
    message: missing ?? '',
    advice: 'Record a history in which clients read, and each kind of operation succeeds at least once.',
  } as const;
  const noLevels = result.extent?.unit === 'transaction' && { extent: { unit: 'transaction' } };
  const weighty: CheckResult =
    result.valid === true && missing !== undefined
      ? { ...result, valid: 'unknown', summary: `the history proves nothing: ${missing}`, reason, ...noLevels }
      : result;
  const without =
    failed === 0 ? [] : [`${plural(failed, 'operation')} failed and ${failed === 1 ? 'is' : 'are'} left out`];
  return { ...weighty, summary: [weighty.summary, ...without, ...unjudgedWords(echoes)].join('; ') };
}

/**
 * Reads a file's operations into columns. NDJSON, JSON and EDN are scanned directly, without allocating an object per
 * event. The rest is parsed into events first, as is every file if the caller wants `events`.
 */
async function readTable(
  source: string,
  options: FileOptions,
  { operations, transactions, isLog, inFull }: ModelRow,
  context: CliContext,
  events: Op[] | undefined,
): Promise<{ readonly table: OpTable; readonly torn: ReadResult['torn']; readonly initial?: unknown }> {
  const { format, keyed } = formatOf(options);
  const isOperation = (f: string): boolean => Object.hasOwn(operations, f) || isAnyOperation(f);
  const mayScan = events === undefined && source !== '-' && keyed !== true;
  const steps = isLog ? 'log' : transactions && { ...transactions, initial: options.init?.value };
  const scanned = mayScan ? scannableAs(source, format) : undefined;
  const circumstances = inFull && new Circumstances();
  if (scanned === 'ndjson')
    return scanHistory(source, readProgress(source, context), isOperation, steps, circumstances);
  if (scanned === 'json' || scanned === 'edn') {
    const { scanMaps } = await import('../formats/scan/scan-maps.js');
    const table = scanMaps(
      source,
      scanned,
      steps,
      readProgress(source, context),
      isOperation,
      inFull && new Circumstances(),
    );
    if (table !== undefined) return { table, torn: undefined };
  }
  const history = await openInput(source, options, context, isOperation);
  if (transactions?.hasLists !== false) assertTimed(history.format, source);
  const { sessions } = FORMATS[history.format];
  const initial = options.init === undefined ? sessions?.initial : options.init.value;
  const builder = builderOf(typeof steps === 'object' ? { ...steps, initial } : steps, undefined, isOperation);
  builder.circumstances = circumstances;
  for await (const batch of history.batches)
    for (const op of batch) {
      builder.add(op);
      events?.push(op);
    }
  return { table: Object.assign(builder.build(), { hasTime: sessions === undefined }), torn: history.torn(), initial };
}

/**
 * Rejects a history that would get a wrong verdict as one register. A register read takes no argument, so a read of
 * [8 nil] must be a jepsen.independent tuple, and one of [[:r 8 nil]] a transaction.
 */
function assertRegisterReads(table: OpTable, model: AnyModel, name: string): void {
  if (model.register === undefined) return;
  const { size, names, f, keys, key, argument, argument2, invoked, values } = table;
  const nothing = values.find(null);
  const reads = names.map(
    (of) =>
      model.register?.[of] !== undefined &&
      model.observes?.({ f: of, argument: null, known: false, result: undefined }),
  );
  const refusal = (row: number, what: string, hint: string): FaultlineError => {
    const read = jsonOf(table.operation(row).invoke.value);
    return usageError(`${name}: event ${invoked[row]} reads ${read}, which is ${what}`, hint);
  };
  const first = f.findIndex((of, row) => reads[of] === true && (argument[row] !== nothing || argument2[row] !== -1));
  if (first >= 0 && asksForReads(table.operation(first).invoke.value))
    throw refusal(first, 'a transaction', `Use --model ${orList(TRANSACTION_MODELS.toReversed())}.`);
  for (let row = 0; row < size && nothing >= 0; row++)
    if (argument2[row] === nothing && reads[f[row] as number] === true && keys[key[row] as number] === undefined)
      throw refusal(row, 'a [key value] tuple', 'Add --keyed to check each key as a separate register.');
}

function asksForReads(value: unknown): boolean {
  const isAsking = (step: unknown): boolean => Array.isArray(step) && isRead(step[0]) && (step[2] ?? null) === null;
  return Array.isArray(value) && value.length > 0 && value.every(isAsking);
}
