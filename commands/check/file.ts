import { isUsageError } from '../../src/errors.js';
import { isShaped } from '../../src/history/shaped-keys.js';
import { withoutKeys } from '../../src/history/table/without-keys.js';
import { OUTCOME, type OpTable } from '../../src/history/table/index.js';
import { Ties } from '../../src/history/ties.js';
import { usageError } from '../../src/options/option-spec.js';
import type { CheckResult } from '../../src/plugin/checker.js';
import { NS_PER_MS, realClock } from '../../src/time/clock.js';
import { ifLate, until, untilAsync } from '../../src/time/deadline.js';
import { callsText } from '../../runner/analysis/unsuccessful-calls.js';
import { bareName, THREAD_NAMES } from '../../runner/formats/fields.js';
import { ReadTimer } from '../../runner/formats/read-timer.js';
import {
  beforePrinting,
  fileModels,
  MODELS,
  outOfTime,
  ownName,
  withUnknownResults,
  type Evidence,
  type ModelRow,
  type TimedLimits,
} from '../../runner/registry/models.js';
import { notice, showProgress, type CliContext } from '../../runner/shared/context.js';
import { briefOf, leadFirst, simplestFirst } from '../../runner/shared/findings.js';
import { lookUp } from '../../runner/shared/suggest.js';
import { plural, printable } from '../../runner/shared/text.js';
import type * as Advice from './advice.js';
import type { CheckedFile, FileResult } from './answer.js';
import { formatOf, inputName, knownOperations, unreadResult, warnOfTornLine, withMapOffer } from './history-input.js';
import { footprintOf, type Footprint } from './kindred-files.js';
import { Glimpse } from './map/glimpse.js';
import type { Rereading } from './map/misread.js';
import { mappedResult, mappingWarnings, placedError, placedResult } from './map/outcome.js';
import { assertSessions, processWarnings } from './named-clients.js';
import { ANY_ROW, readTable, type ReadOptions } from './read-table.js';
import { guaranteeOf, judgeAs, type ReadHistory, type Reading } from './reading.js';

/** The options of `check` that control how a file is read and checked. */
interface FileOptions extends ReadOptions {
  readonly model?: string | undefined;
  readonly level?: string | undefined;
  readonly asRecorded?: boolean | undefined;
}

type WatchedOptions = FileOptions & { readonly glimpse: Glimpse };

/** A result, with the table and the evidence unless the time ran out before them. */
interface Judgement {
  readonly result: FileResult;
  readonly table?: OpTable;
  readonly evidence?: Evidence;
  /** The number of records that a map has skipped. */
  readonly skipped?: number;
}

interface JudgedFile extends CheckedFile {
  readonly json: unknown;
  readonly footprint: Footprint | undefined;
  /** False if only the real time of operations counts, and not which client performed them. */
  readonly needsSessions: boolean;
  /** A field such as `thread` that was ignored, although the verdict may depend on who the clients are. */
  readonly threadField: string | undefined;
}

/** Reads and checks one history. Its warnings start with `prefix`. */
export async function judgeFile(
  source: string,
  options: FileOptions,
  limits: TimedLimits,
  context: CliContext,
  prefix = '',
): Promise<JudgedFile> {
  const reading = await statedReading(source, options, limits, context);
  const { row } = reading;
  const replacesBuiltIn = MODELS[row.name] !== undefined && MODELS[row.name] !== row && fileModels[row.name] === row;
  if (replacesBuiltIn)
    notice(context, `faultline: ${prefix}the workload ${row.name} of a plug-in replaces the built-in model`);
  const { level, sentence } = guaranteeOf(reading);

  const clock = realClock();
  const watched = { ...options, glimpse: new Glimpse(source) };
  const judgement = await readAndJudge(reading, source, watched, limits, context, prefix).catch(
    async (error: unknown) => {
      // Each file of a joined history has made its own offer.
      const isOffered = options.joined !== undefined && !(isUsageError(error) && error.code === 'model-operation');
      throw isOffered ? error : await withMapOffer(error, source, watched, Object.keys(row.operations));
    },
  );
  const ms = Math.round(clock.now() / NS_PER_MS);

  const { result, table } = judgement;
  const operations = table?.size ?? 0;
  const counts = { operations, unknownOutcomes: table === undefined ? 0 : unknownOutcomesIn(table) };
  const json = {
    source,
    joined: options.joined,
    model: options.model,
    level,
    ...counts,
    leftOut: leftOutOf(judgement),
    ms,
    ...result,
    anomalies: leadFirst(result.anomalies),
  };
  const footprint = table && options.period && footprintOf(source, table, options.period, result.valid === true);
  const needsSessions = level !== undefined || (row.sequential === undefined && row.transactions === undefined);
  const needsClients = needsSessions || table?.hasTime === false || options.ties?.hasEqualTimes === true;
  return {
    name: nameOf(source, options),
    footprint,
    needsSessions,
    threadField: needsClients ? table?.ignoredFields?.find((name) => THREAD_NAMES.includes(bareName(name))) : undefined,
    sentence,
    ...counts,
    ms,
    result,
    calls: callsOf(judgement, limits),
    json,
  };
}

function nameOf(source: string, { joined }: FileOptions): string {
  if (joined === undefined) return inputName(source);
  return `${source} joined with ${joined.length === 2 ? joined[1] : plural(joined.length - 1, 'other file')}`;
}

async function readAndJudge(
  reading: Reading,
  source: string,
  options: WatchedOptions,
  limits: TimedLimits,
  context: CliContext,
  prefix: string,
): Promise<Judgement> {
  const history = await readAs(reading, source, options, context, prefix);
  if (history === undefined) return { result: unreadResult(options.timer) };
  const { mapping } = history;
  const places = history.places ?? mapping?.mapper.origins;
  const judgement = await judgeHistory(history, reading, limits, context, prefix).catch(async (error: unknown) => {
    if (isUsageError(error)) await assertNotMisread(history, reading, options, limits);
    throw places === undefined ? error : placedError(error, places);
  });
  const { result } = judgement;
  if (mayBeMisread(result))
    await assertNotMisread(history, reading, options, beforePrinting(limits, result.anomalies.length));
  if (places === undefined && result.valid === 'unknown' && result.question !== undefined) {
    const { withLine } = await import('./map/lines.js');
    return { ...judgement, result: await withLine(result, rereadingOf(history.name, reading, options, limits)) };
  }
  if (places === undefined) return judgement;
  if (mapping === undefined) return { ...judgement, result: placedResult(result, places) };
  return { ...judgement, result: mappedResult(result, mapping), skipped: mapping.mapper.origins.skipped };
}

function unknownOutcomesIn({ outcome }: OpTable): number {
  let count = 0;
  for (let row = outcome.indexOf(OUTCOME.info); row >= 0; row = outcome.indexOf(OUTCOME.info, row + 1)) count++;
  return count;
}

function mayBeMisread({ valid, reason, question }: FileResult): boolean {
  return valid === false || question !== undefined || reason?.kind === 'wrong-type';
}

/** Throws a usage error if it turns out in time that the values of a history stand in another field. */
async function assertNotMisread(
  history: ReadHistory,
  reading: Reading,
  options: WatchedOptions,
  limits: TimedLimits,
): Promise<void> {
  const { table } = history;
  // Of joined files, the first is searched.
  const name = options.joined?.[0] ?? history.name;
  const hasFixedFields = table.isOfRun === true || table.hasTime === false;
  if (hasFixedFields) return;
  const { assertRightFields } = await import('./map/misread.js');
  const rereading = rereadingOf(name, reading, options, limits);
  await assertRightFields({ ...history, name }, reading, rereading, limits).catch(ifLate);
}

function rereadingOf(name: string, { row }: Reading, options: WatchedOptions, { deadline }: TimedLimits): Rereading {
  const again = { name, timer: new ReadTimer(deadline), isOperation: knownOperations(row), ...formatOf(options) };
  return { glimpse: options.glimpse, options: { ...again, ties: new Ties(options.ties?.plan) } };
}

/** Whether the value of `--model` is the path of a module. */
export function isModulePath(model: string): boolean {
  return /\.[mc]?[jt]s$/.test(model) && !Object.hasOwn(fileModels, model);
}

/** What the options say that the history is. If they name no usable model or promise, the error suggests some. */
async function statedReading(
  source: string,
  options: FileOptions,
  limits: TimedLimits,
  context: CliContext,
): Promise<Reading> {
  const { model, level, keyed, init, asRecorded } = options;
  const isOwn = model !== undefined && isModulePath(model);
  const ownRow = isOwn ? await (await import('./map/load.js')).loadModel(model) : undefined;
  try {
    const reading = { row: ownRow ?? rowOf(source, model), promise: level, keyed, init, asRecorded };
    // This throws if the model lacks the promise.
    guaranteeOf(reading);
    return reading;
  } catch (error) {
    // Suggesting a model needs the history. Standard input may never end, so a missing --model is reported at once.
    if (isOwn || (source === '-' && model === undefined)) throw error;
    const history = await readForAdvice(source, options, context);
    throw await advised(error, limits, (advice) => advice.withBetterOptions(error, history, options, limits));
  }
}

function rowOf(source: string, model: string | undefined): ModelRow {
  if (model !== undefined) return lookUp('model', ownName(model, fileModels), fileModels);
  throw usageError(`${source}: a history file needs --model`, `Choose from: ${Object.keys(fileModels).join(', ')}.`);
}

/** Reads a history without a model. Returns undefined if that fails, but throws if `--keyed` may be the cause. */
async function readForAdvice(
  source: string,
  options: FileOptions,
  context: CliContext,
): Promise<ReadHistory | undefined> {
  try {
    return { ...(await readTable(source, options, ANY_ROW, context)), name: inputName(source) };
  } catch (error) {
    return options.keyed === true ? ifLate(error) : undefined;
  }
}

/** Reads a history for a model. Returns undefined if the time runs out. */
async function readAs(
  reading: Reading,
  source: string,
  options: FileOptions,
  context: CliContext,
  prefix: string,
): Promise<ReadHistory | undefined> {
  const { level, checkTable } = guaranteeOf(reading);
  // Only the checkers of a workload need every event. Most models check the table.
  const events = checkTable === undefined ? [] : undefined;
  const read = await readTable(source, options, reading.row, context, events).catch(ifLate);
  if (read === undefined) {
    showProgress(context, '');
    return undefined;
  }
  const { torn, initial, mapping, places } = read;
  const hasShapedKeys = read.table.isOfRun === true && read.table.keys.some(isShaped);
  const kept = hasShapedKeys ? withoutKeys(read.table, isShaped) : read.table;
  const table = withUnknownResults(kept, reading.row.sequential, options.init?.value);
  if (hasShapedKeys)
    notice(context, `faultline: ${prefix}the keys of the changing load are left out; check its folder to judge them`);
  assertSessions(table, level, reading.row.isLog);
  warnOfTornLine(torn, context, prefix);
  for (const warning of mapping === undefined ? [] : mappingWarnings(mapping))
    notice(context, `faultline: ${prefix}${warning}`);
  return {
    name: nameOf(source, options),
    table,
    events: hasShapedKeys ? events?.filter(({ key }) => !isShaped(key)) : events,
    mapping,
    places,
    initial: options.init === undefined ? initial : undefined,
  };
}

/** Checks a history and prints the warnings. A refusal, or a result that may come from wrong options, gets advice. */
async function judgeHistory(
  history: ReadHistory,
  reading: Reading,
  limits: TimedLimits,
  context: CliContext,
  prefix: string,
): Promise<Judgement> {
  const { table } = history;
  const outcome = await judgeAs(reading, history, limits)
    .then(async (judgement) => {
      await assertNoOtherWrite(judgement.result, history, reading, limits);
      return judgement;
    })
    .catch(ifLate)
    .catch(async (error: unknown) => {
      throw await advised(error, limits, (advice) => advice.withBetterReading(error, history, reading, limits));
    });
  if (outcome === undefined) return { result: outOfTime(limits.timeLimitMs), table };

  const { judged, evidence, result } = outcome;
  for (const warning of warningsAbout(judged, history)) notice(context, `faultline: ${prefix}${warning}`);
  if (!mayBeMisread(result)) return { result, table, evidence };
  // Loaded on demand: most histories are valid.
  const { withQuestion } = await import('./advice.js');
  return { result: await withQuestion(result, history, reading, limits), table, evidence };
}

/** Throws a usage error if the verdict depends on which of its two values a write has sent. */
async function assertNoOtherWrite(
  result: CheckResult,
  history: ReadHistory,
  reading: Reading,
  limits: TimedLimits,
): Promise<void> {
  const { otherWrites = [] } = history.table;
  if (otherWrites.length === 0 || result.reason?.kind === 'time-limit') return;
  const { assertIndifferent } = await import('./other-writes.js');
  await assertIndifferent(result, history, reading, limits);
}

function warningsAbout(judged: CheckResult, { table, events }: ReadHistory): readonly string[] {
  // As in a run, the findings of a workload's checker that does not fail are warnings.
  const hasDoubts = events !== undefined && judged.valid !== false;
  const doubts = hasDoubts ? judged.anomalies.slice(0, 1).map(briefOf) : [];
  return [...processWarnings(judged, table), ...doubts.map(printable)];
}

/** Loads the advice, which most checks do not need, and applies it. Returns `unadvised` if the time runs out. */
async function advised<T>(
  unadvised: T,
  { deadline }: TimedLimits,
  improve: (advice: typeof Advice) => Promise<T>,
): Promise<T> {
  const advice = await import('./advice.js');
  return (await untilAsync(deadline, () => improve(advice))) ?? unadvised;
}

/** The unsuccessful calls around the leading finding. */
function callsOf({ result, table }: Judgement, { deadline }: TimedLimits): string | undefined {
  const [lead] = result.valid === false ? simplestFirst(result.anomalies) : [];
  if (lead === undefined || table === undefined) return undefined;
  return until(deadline, () => callsText(lead, table));
}

/** What the verdict does not cover, for `--json`. */
function leftOutOf({ table, evidence, skipped }: Judgement) {
  return {
    failed: evidence?.failed ?? 0,
    answersOf: evidence?.echoes ?? [],
    events: table?.passedOver ?? [],
    fields: table?.ignoredFields ?? [],
    records: skipped,
  };
}
