import { isDeepStrictEqual } from 'node:util';
import { FaultlineError } from '../../src/errors.js';
import { jsonOf } from '../../src/history/json.js';
import type { Op } from '../../src/history/op.js';
import { OUTCOME, type OpTable } from '../../src/history/table/index.js';
import { usageError } from '../../src/options/option-spec.js';
import type { CheckResult } from '../../src/plugin/checker.js';
import { beforeDeadline, deadlineIn } from '../../src/time/deadline.js';
import {
  assertOrdered,
  assertShapes,
  MODELS,
  runAsync,
  weighed,
  type AnyModel,
  type Guarantee,
  type JudgeLimits,
  type ModelRow,
  type Weighed,
} from '../../runner/registry/models.js';
import {
  choicesAmong,
  isDelivery,
  isLevel,
  isTimeless,
  LINEARIZABLE,
  promiseName,
} from '../../runner/registry/promises.js';
import type { Mapping, Places } from './map/outcome.js';
import { stepsOf } from './read-table.js';

/** What the options of `check` say that a history is. */
export interface Reading {
  readonly row: ModelRow;
  /** As it was spelled. */
  readonly promise?: string | undefined;
  readonly keyed?: boolean | undefined;
  readonly init?: { readonly value: unknown } | undefined;
  readonly asRecorded?: boolean | undefined;
}

/** A history that has been read. */
export interface ReadHistory {
  readonly name: string;
  readonly table: OpTable;
  /** Only if the guarantee has no `checkTable`. */
  readonly events?: readonly Op[] | undefined;
  /** The initial state that its format prescribes. */
  readonly initial?: unknown;
  /** Set if it was read through a map. */
  readonly mapping?: Mapping | undefined;
  /** Set if it was joined from several files. */
  readonly places?: Places | undefined;
}

/** The guarantee to check. `level` is undefined for the model's own. Throws a usage error if the model lacks it. */
export function guaranteeOf({ row, promise }: Reading): Guarantee & { readonly level?: string } {
  const { name, promises } = row;
  const level = promise === undefined ? LINEARIZABLE : promiseName(promise, promises);
  const levels = Object.keys(promises);
  // A broker's own guarantee is far from linearizable, so that word must not pass for it.
  if (level === LINEARIZABLE && (promise === undefined || !levels.some(isDelivery))) return row;
  const guarantee = promises[level];
  if (guarantee !== undefined) return { ...guarantee, level };
  const hint = levels.length === 0 ? 'This model has no promises.' : choicesAmong(levels);
  throw usageError(`--promise ${level}: it does not apply to the model ${name}`, hint);
}

/** Checks a history and weighs its evidence. Throws usage errors, and OutOfTime if the checkers could not begin. */
export async function judgeAs(
  reading: Reading,
  history: ReadHistory,
  limits: JudgeLimits & { readonly explain?: boolean },
): Promise<Weighed> {
  const { row, init } = reading;
  const { table, events = [] } = history;
  const { checkTable, checkers: checkerRefs } = guaranteeOf(reading);
  // Loaded on demand: most models do not need it.
  const byEvents = checkTable === undefined ? await import('./events.js') : undefined;
  const checkers = byEvents === undefined ? [] : checkerRefs.map(byEvents.checkerOf);
  const models = [row.sequential, ...checkers.map(({ model }) => model)].filter((model) => model !== undefined);

  const { deadline = deadlineIn(limits.timeLimitMs) } = limits;
  beforeDeadline(deadline, () => assertFits(history, reading, models));

  const initial = init === undefined ? history.initial : init.value;
  const options = { ...limits, deadline, ...(initial !== undefined && { initial }) };
  const check = () =>
    (checkTable?.(table, options) ?? byEvents?.checkEvents(checkers, events, table, options)) as Promise<CheckResult>;
  const { declared, ignores } = row;
  const isPartial = (history.mapping?.mapper.origins.skipped ?? 0) > 0;
  const leavesOutFailed = byEvents === undefined && row.transactions === undefined && row.sequential !== undefined;
  return runAsync(weighed({ table, models, initial, declared, ignores, isPartial, leavesOutFailed }, deadline, check));
}

/** Throws a usage error if the values, the operations or the initial state do not fit the model. */
function assertFits(history: ReadHistory, reading: Reading, models: readonly AnyModel[]): void {
  const { name, table } = history;
  const { row, init } = reading;
  const isRegister = models.some(({ register }) => register !== undefined);
  const hasSteps = stepsOf(row, undefined) !== undefined;
  const isBuiltIn = row === MODELS[row.name];
  if (isRegister || (isBuiltIn && !hasSteps)) assertShapes(table, isRegister, `${name}: `);
  const { level } = guaranteeOf(reading);
  if (isBuiltIn) assertOrdered(table, row.name, level, name);
  const usesOwnOperations = level === undefined || isDelivery(level);
  if (usesOwnOperations && row.transactions === undefined) assertOperations(table, row);
  if (table.hasTime === false) assertNeedsNoTime(history, row, level);
  if (init === undefined) return;
  for (const model of models) assertBegins(init.value, model, row);
  if (row.hasStatements === true && !EMPTY_STATES.includes(jsonOf(init.value)))
    throw usageError(`--init does not apply to the model ${row.name}`, 'Begin the history with an operation init.');
}

/** Rejects a guarantee that depends on which operation ended before another began. */
function assertNeedsNoTime({ name, places }: ReadHistory, row: ModelRow, level: string | undefined): void {
  // The checkers of transactions choose and refuse their levels by themselves.
  if (row.transactions !== undefined || row.hasStatements === true) return;
  const timeless = Object.keys(row.promises).filter(isTimeless);
  // What a bank guarantees follows from an isolation level.
  const isPossible = level === undefined ? timeless.some(isLevel) : timeless.includes(level);
  if (isPossible) return;
  const subject = level === undefined ? `the model ${row.name}` : `--promise ${level}`;
  const ofJoined =
    ', with times from one clock. If the files are one log, name them from the oldest to the newest and add ' +
    '--order lines';
  const record = `Record both the start and the end of each operation${places === undefined ? '' : ofJoined}.`;
  const hint =
    timeless.length === 0 ? record : `${record} Or use a --promise without real time. ${choicesAmong(timeless)}`;
  throw usageError(`${name} does not record when its operations ran, which ${subject} needs`, hint);
}

/** Rejects an operation that may have taken effect and that the model lacks. Ignoring it could change the verdict. */
function assertOperations(table: OpTable, { name, operations, ignores }: ModelRow): void {
  const isStrange = table.names.map((f) => !Object.hasOwn(operations, f) && ignores?.test(f) !== true);
  if (!isStrange.includes(true)) return;
  const row = table.f.findIndex((f, i) => isStrange[f] === true && table.outcome[i] !== OUTCOME.fail);
  if (row < 0) return;
  const { invoke, completion } = table.operation(row);
  const events = completion === undefined ? `event ${invoke.index}` : `events ${invoke.index} and ${completion.index}`;
  const known = Object.entries(operations).map(([f, shape]) => `${f} (${shape})`);
  const message = `${events}: not an operation of the model ${name}: the model has no operation "${invoke.f}"`;
  throw new FaultlineError('model-operation', message, {
    kind: 'usage',
    hint: `It supports ${known.join('; ')}.`,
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
