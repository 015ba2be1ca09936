import { isAnswered, OUTCOME, plural, type Operation, type OpTable, type SequentialModel } from '../../src/internal.js';
import { ignoredResults, resultsOf } from '../linearizable/object-history.js';
import { builtInName, likelyTable } from '../meaning/index.js';
import { reasonOf, type Operations } from '../shared/figures.js';
import { listOf } from '../shared/words.js';

/** With fewer attempts, an operation that was never answered may have been unlucky and only causes a warning. */
export const ENOUGH_ATTEMPTS = 5;
/** At most this many operations are searched for the most common error. */
const MAX_SEARCHED = 1000;

/** The operations of one name, none of which was answered. */
export interface Unanswered {
  readonly f: string;
  readonly attempts: number;
  /** At most the first 1000. */
  readonly operations: readonly Operation[];
}

/** What a history can prove, and what the checkers leave out. */
export interface Evidence {
  readonly unanswered: readonly Unanswered[];
  /** Why the history proves nothing; undefined if it proves something. */
  readonly missing: string | undefined;
  /** The same without the errors that caused it. Undefined if only some kinds of operation were never answered. */
  readonly lack: string | undefined;
  /** Whether every operation succeeded, and the history proves nothing only because none of them reads. */
  readonly lacksOnlyReads: boolean;
  /** Those of `unanswered` that were tried often enough to make the verdict unknown. */
  readonly untested: readonly Unanswered[];
  /** Number of operations that failed. They had no effect, so the checkers leave them out. */
  readonly failed: number;
  /** The operations whose results are not checked, because every result repeats its argument. */
  readonly echoes: readonly string[];
}

/**
 * Determines whether a history can prove anything when checked against `models`. At least one operation must have
 * succeeded, every operation with enough attempts must have been answered, and at least one result must be of a kind
 * that could have been wrong. Operations whose names match `ignores` need no answer.
 */
export function evidenceIn(
  recorded: OpTable,
  models: readonly SequentialModel<unknown>[],
  ignores?: RegExp,
  isRun = false,
): Evidence {
  const table = likelyTable(recorded, models.map(builtInName)[0] ?? '', { isRun });
  const tallies = talliesOf(table);
  const unanswered = unansweredIn(table, recorded, tallies, models, ignores);
  const untested = unanswered.filter(({ attempts }) => attempts >= ENOUGH_ATTEMPTS);
  const succeeded = tallies.reduce((sum, { ok }) => sum + ok, 0);
  const failed = tallies.reduce((sum, tally) => sum + tally.failed, 0);
  const echoes = echoesIn(table, models);

  let lack: string | undefined;
  let missing: string | undefined;
  if (succeeded === 0) {
    const operations = plural(table.size, 'operation');
    lack = table.size === 0 ? 'the history contains no client operation' : `none of ${operations} ever succeeded`;
    missing = lack + because(firstRows(table, () => true));
  } else if (untested.length > 0) {
    missing = unansweredWords(untested);
  } else if (models.length > 0 && !models.some((model) => canBeWrong(table, model))) {
    lack = 'nothing was read, so no answer could be wrong';
    missing = lack;
  }
  const lacksOnlyReads = lack !== undefined && succeeded > 0 && succeeded === table.size;
  return { unanswered, missing, lack, lacksOnlyReads, untested, failed, echoes };
}

/** How the operations of one name ended. */
interface Tally {
  readonly ok: number;
  readonly failed: number;
  readonly attempts: number;
}

function talliesOf({ names, f, outcome }: OpTable): readonly Tally[] {
  const counts = countOutcomes(f, outcome, new Int32Array(3 * names.length));
  return names.map((_, name) => {
    const [ok = 0, failed = 0, unknown = 0] = counts.subarray(3 * name);
    return { ok, failed, attempts: ok + failed + unknown };
  });
}

/** Counts rows at 3 * name + outcome. Unlike `censusOf`, it reads no values, which some tables compute on demand. */
function countOutcomes(f: Uint8Array, outcome: Uint8Array, counts: Int32Array): Int32Array {
  for (let row = 0; row < f.length; row++) (counts[3 * (f[row] as number) + (outcome[row] as number)] as number)++;
  return counts;
}

/** `table` is the likely meaning of `recorded`. A refusal is an answer too. */
function unansweredIn(
  table: OpTable,
  recorded: OpTable,
  tallies: readonly Tally[],
  models: readonly SequentialModel<unknown>[],
  ignores: RegExp | undefined,
): readonly Unanswered[] {
  const { names, f, outcome } = table;
  const wasRefused = (name: number): boolean =>
    f.some((of, row) => of === name && outcome[row] === OUTCOME.fail && isAnswered(recorded.operation(row)));
  const answered = tallies.map(({ ok, failed }, name) => ok > 0 || (failed > 0 && wasRefused(name)));
  const unanswered = tallies.flatMap(({ attempts }, i): readonly Unanswered[] => {
    const name = names[i] as string;
    if (attempts === 0 || answered[i] === true || ignores?.test(name) === true) return [];
    return [{ f: name, attempts, operations: firstRows(table, (row) => f[row] === i) }];
  });
  if (answered[names.indexOf('txn')] !== true) return unanswered;
  return [...unanswered, ...models.flatMap((model) => unansweredWrites(table, model))];
}

/** The transactions that write, if none succeeded. They share their name with those that only read. */
function unansweredWrites(table: OpTable, model: SequentialModel<unknown>): readonly Unanswered[] {
  const { size, names, f, outcome } = table;
  const writes = (row: number): boolean => {
    if (names[f[row] as number] !== 'txn') return false;
    const microOps = table.operation(row).invoke.value;
    return model.observes?.({ f: 'txn', argument: microOps, known: false, result: undefined }) === false;
  };
  let attempts = 0;
  for (let row = 0; row < size; row++) {
    if (!writes(row)) continue;
    if (outcome[row] === OUTCOME.ok) return [];
    attempts++;
  }
  return attempts === 0 ? [] : [{ f: 'txn that writes', attempts, operations: firstRows(table, writes) }];
}

function echoesIn(table: OpTable, models: readonly SequentialModel<unknown>[]): readonly string[] {
  const ignoring = models.filter((model) => resultsOf(table, model) === 'ignore');
  const echoes = new Set(ignoring.flatMap((model) => model.echoes ?? []));
  return [...echoes].filter((name) => table.names.includes(name));
}

/** `read (6 attempts) never succeeded: mostly "timeout"`. */
export function unansweredWords(unanswered: readonly Unanswered[]): string {
  const names = unanswered.map(({ f, attempts }) => `${f} (${plural(attempts, 'attempt')})`);
  return `${listOf(names)} never succeeded${because(unanswered.flatMap(({ operations }) => operations))}`;
}

/** Says which results are not checked, and why. Empty if all are checked. */
export function unjudgedWords(echoes: readonly string[]): readonly string[] {
  return echoes.length === 0
    ? []
    : [`results of ${listOf(echoes)} are not checked, because they only repeat the argument`];
}

/** Formats the most common error as the likely reason: `: mostly "timeout"`. */
export function because(operations: Operations): string {
  const reason = reasonOf(operations);
  return reason === undefined ? '' : `: ${reason}`;
}

function firstRows(table: OpTable, matches: (row: number) => boolean): readonly Operation[] {
  const operations: Operation[] = [];
  for (let row = 0; row < table.size && operations.length < MAX_SEARCHED; row++) {
    if (matches(row)) operations.push(table.operation(row));
  }
  return operations;
}

/** Whether any successful operation has a result that depends on the state. */
function canBeWrong(table: OpTable, model: SequentialModel<unknown>): boolean {
  if (model.blind === undefined) return true;
  const { size, outcome } = table;
  const ignored = ignoredResults(model, resultsOf(table, model));
  for (let row = 0; row < size; row++) {
    if (outcome[row] !== OUTCOME.ok) continue;
    const { invoke, completion } = table.operation(row);
    const result = ignored.includes(invoke.f) ? undefined : completion?.value;
    if (!model.blind({ f: invoke.f, argument: invoke.value, known: true, result })) return true;
  }
  return false;
}
