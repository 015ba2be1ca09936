import { statSync } from 'node:fs';
import { usageError } from '../../src/options/option-spec.js';
import type { ReadResult } from '../formats/read-history.js';
import { FORMATS } from '../formats/formats.js';
import { scannableAs } from '../formats/import/open-history.js';
import { scanHistory } from '../formats/scan/scan-history.js';
import { builderOf } from '../formats/scan/stepped.js';
import type { Op } from '../../src/history/op.js';
import { Circumstances } from '../../src/history/table/circumstances.js';
import type { OpTable } from '../../src/history/table/index.js';
import { briefOf } from '../shared/findings.js';
import { printable } from '../shared/text.js';
import {
  beforePrinting,
  fileModels,
  MODELS,
  outOfTime,
  ownName,
  type Evidence,
  type ModelRow,
  type TimedLimits,
} from '../registry/models.js';
import { ifLate, untilAsync } from '../../src/time/deadline.js';
import { step, type ReadTimer } from '../formats/read-timer.js';
import { NS_PER_MS, realClock } from '../../src/time/clock.js';
import { notice, showProgress, type CliContext } from '../shared/context.js';
import {
  assertTimed,
  isOperation as isAnyOperation,
  warnOfTornLine,
  readProgress,
  formatOf,
  inputName,
  openInput,
  unreadResult,
  type FormatFlags,
} from './history-input.js';
import { assertSessions, processWarnings } from './named-clients.js';
import { guaranteeOf, judgeAs, type Reading } from './reading.js';
import type { CheckedFile, FileResult } from './answer.js';
import type * as Advice from './advice.js';
import { lookUp } from '../shared/suggest.js';

/** The options of `check` that control how a file is read and checked. */
interface FileOptions extends FormatFlags {
  readonly model?: string | undefined;
  readonly level?: string | undefined;
  readonly init?: { readonly value: unknown } | undefined;
  readonly timer: ReadTimer;
}

/** Reads and checks one history. Its warnings start with `prefix`. */
export async function judgeFile(
  source: string,
  options: FileOptions,
  limits: TimedLimits,
  context: CliContext,
  prefix = '',
): Promise<CheckedFile & { readonly json: unknown }> {
  const name = inputName(source);
  const advised = async <T>(plain: T, improve: (advice: typeof Advice) => Promise<T>, { deadline } = limits) => {
    const advice = await import('./advice.js');
    return (await untilAsync(deadline, () => improve(advice))) ?? plain;
  };
  let reading: Reading;
  try {
    reading = { row: rowOf(source, options.model), promise: options.level, keyed: options.keyed, init: options.init };
    guaranteeOf(reading);
  } catch (error) {
    // Suggesting a model needs the history, but nobody should have to type one in to learn that --model is missing.
    if (source === '-' && options.model === undefined) throw error;
    const read = await readTable(source, options, ANY_ROW, context, undefined)
      .catch(ifLate)
      .catch((unread: unknown) => {
        if (options.keyed === true) throw unread;
      });
    throw await advised(error, (advice) =>
      advice.withBetterOptions(error, read ? { ...read, name } : undefined, options, limits),
    );
  }
  const { row } = reading;
  if (row !== (MODELS[row.name] ?? row))
    notice(context, `faultline: ${prefix}the workload ${row.name} of a plug-in replaces the built-in model`);
  const { level, sentence, checkTable } = guaranteeOf(reading);
  const clock = realClock();
  // The only check that keeps every event: most models do not need them.
  const events = checkTable === undefined ? [] : undefined;
  const checked = (result: FileResult, table?: OpTable, evidence?: Evidence) => {
    const [ms, operations] = [Math.round(clock.now() / NS_PER_MS), table?.size ?? 0];
    const leftOut = {
      failed: evidence?.failed ?? 0,
      answersOf: evidence?.echoes ?? [],
      events: table?.passedOver ?? [],
      fields: table?.ignoredFields ?? [],
    };
    const json = { source, model: options.model, level, operations, leftOut, ms, ...result };
    return { name, sentence, operations, ms, result, json };
  };
  const read = await readTable(source, options, row, context, events).catch(ifLate);
  if (read === undefined) {
    showProgress(context, '');
    return checked(unreadResult(options.timer));
  }
  const { table, torn, initial } = read;
  assertSessions(table, level, row.isLog);
  warnOfTornLine(torn, context, prefix);
  const history = { name, table, events, initial: options.init === undefined ? initial : undefined };
  const outcome = await judgeAs(reading, history, limits)
    .catch(ifLate)
    .catch(async (error: unknown) => {
      throw await advised(error, (advice) => advice.withBetterReading(error, history, reading, limits));
    });
  if (outcome === undefined) return checked(outOfTime(limits.timeLimitMs), table);
  const { judged, evidence, result: weighty } = outcome;
  // As in a run, the findings of a workload's checker that does not fail are warnings.
  const doubts = events === undefined || judged.valid === false ? [] : judged.anomalies.slice(0, 1).map(briefOf);
  for (const warning of [...processWarnings(judged, table), ...doubts.map(printable)])
    notice(context, `faultline: ${prefix}${warning}`);
  const left = beforePrinting(limits, weighty.anomalies.length);
  const isOdd = weighty.valid === false || weighty.reason?.kind === 'wrong-type';
  const result = isOdd
    ? await advised(weighty, (advice) => advice.withQuestion(weighty, history, reading, left), left)
    : weighty;
  return checked(result, table, evidence);
}

/** Reads a history without taking its values apart. */
const ANY_ROW: ModelRow = { name: '', description: '', operations: {}, checkers: [], promises: {}, inFull: true };

function rowOf(source: string, model: string | undefined): ModelRow {
  if (model !== undefined) return lookUp('model', ownName(model, fileModels), fileModels);
  throw usageError(`${source}: a history file needs --model`, `Choose from: ${Object.keys(fileModels).join(', ')}.`);
}

/**
 * Reads a file's operations into columns. NDJSON, JSON and EDN are scanned directly, without allocating an object per
 * event. The rest is parsed into events first, as is every file if the caller wants `events`.
 */
async function readTable(
  source: string,
  options: FileOptions,
  row: ModelRow,
  context: CliContext,
  events: Op[] | undefined,
): Promise<{ readonly table: OpTable; readonly torn: ReadResult['torn']; readonly initial?: unknown }> {
  const { operations, transactions, isLog, inFull } = row;
  const { format, keyed } = formatOf(options);
  const isOperation = (f: string): boolean => Object.hasOwn(operations, f) || isAnyOperation(f);
  const mayScan = events === undefined && source !== '-' && options.order === undefined;
  const steps = isLog ? 'log' : transactions && { ...transactions, initial: options.init?.value };
  const scanned = mayScan ? scannableAs(source, format) : undefined;
  const circumstances = inFull && new Circumstances();
  const { timer } = options;
  const show = readProgress(source, context);
  const onProgress = (bytes: number, total: number): void => {
    show?.(bytes, total);
    timer.reached(bytes, total);
  };
  const scan = <T>(work: () => T): T => step(timer, (timer.total = statSync(source).size), 'bytes', work);
  if (scanned === 'ndjson' && keyed !== true)
    return scan(() => scanHistory(source, onProgress, isOperation, steps, circumstances, options));
  if (scanned === 'json' || scanned === 'edn') {
    const { scanMaps } = await import('../formats/scan/scan-maps.js');
    const table = scan(() =>
      scanMaps(source, scanned, steps, onProgress, isOperation, inFull && new Circumstances(), options),
    );
    if (table !== undefined) return { table, torn: undefined };
  }
  const history = await openInput(source, options, context, isOperation);
  if (row !== ANY_ROW && transactions?.hasLists !== false) assertTimed(history.format, source);
  const { sessions } = FORMATS[history.format];
  const initial = options.init === undefined ? sessions?.initial : options.init.value;
  const builder = builderOf(typeof steps === 'object' ? { ...steps, initial } : steps, undefined, isOperation);
  builder.circumstances = circumstances;
  let added = 0;
  for await (const batch of history.batches) {
    const add = (): void => {
      for (const op of batch) {
        builder.add(op);
        events?.push(op);
      }
    };
    // Many events may come at once, after sorting, or one that spans many chunks.
    step(timer, batch.length, 'events', () => step(timer, batch.length && timer.bytes - added, 'bytes', add));
    if (batch.length > 0) added = timer.bytes;
  }
  const table = step(timer, timer.bytes, 'bytes', () => builder.build());
  return { table: Object.assign(table, { hasTime: sessions === undefined }), torn: history.torn(), initial };
}
