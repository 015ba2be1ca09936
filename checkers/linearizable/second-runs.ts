/** Looks for the calls that make a register with unique values linearizable if they are assumed to have run twice. */
import { groupBy, type Operation } from '../../src/internal.js';
import { UNWRITTEN, type Accesses } from './accesses.js';
import { failedOperations, operationOf, PENDING, type ObjectHistory } from './object-history.js';
import { NONE } from './quick/shared.js';
import { Zones } from './zones.js';

/** A write whose value was seen, then overwritten, and then seen again. */
export interface Comeback {
  readonly sort: 'comeback';
  readonly write: Operation;
  readonly seen: Operation;
  /** The operations that saw the value after its return, in order of invocation. */
  readonly seenAgain: readonly Operation[];
}

/** A cas that reported a mismatch, and an operation that saw its new value. */
export interface Refusal {
  readonly sort: 'refusal';
  readonly write: Operation;
  readonly seen: Operation;
}

export type SecondRun = Comeback | Refusal;

/** When a write of unknown outcome may take effect again: only until its client gave up, or at any later time too. */
export type Reach = 'during the call' | 'any time';

/** An operation, or a run of one that the history does not list. Its times are event indexes. */
interface Step {
  readonly operation: Operation;
  readonly begin: number;
  /** PENDING if it may take effect at any time, or never. */
  readonly end: number;
  /** The IDs of the value that it must find and of the one that it writes, or NONE. */
  readonly needs: number;
  readonly makes: number;
}

/** The steps of a history under one more assumption. */
interface Attempt {
  readonly run: SecondRun;
  readonly steps: readonly Step[];
}

/** The limit on the steps of all attempts for one key. A search that reaches it finds nothing. */
const MAX_WORK = 200_000;
/** Longer registers are not searched. */
const MAX_SIZE = 20_000;

/**
 * A cheap test that spares most violations the search. An operation that is open at `first`, the position that no order
 * gets past, must have seen a value that nothing wrote, or one that was visible before its write had ended.
 */
export function maySeeSecondRun({ size, inv, ret }: ObjectHistory, { source }: Accesses, first: number): boolean {
  const endOf = (op: number): number => ret[op] as number;
  const open = new Set<number>();
  for (let op = 0; op < size && (inv[op] as number) < first; op++)
    if (endOf(op) >= first) open.add(source[op] as number);
  if (open.has(UNWRITTEN)) return true;
  return source.subarray(0, size).some((write, op) => open.has(write) && endOf(op) < (ret[write] ?? NONE));
}

/**
 * Mends one violation after the other, each with the assumption that gets furthest. Returns nothing unless the whole
 * history is linearizable in the end. `accesses` has loaded the history.
 */
export function secondRuns(history: ObjectHistory, accesses: Accesses, reach: Reach): readonly SecondRun[] {
  if (history.size > MAX_SIZE) return [];
  const runs: SecondRun[] = [];
  let steps = stepsOf(history, accesses);
  let stuck = stuckAt(steps, accesses.initial);
  let work = 0;
  while (stuck !== PENDING) {
    let best: Attempt | undefined;
    const before = stuck;
    for (const attempt of attempts(steps, before, history, reach)) {
      work += steps.length;
      if (work > MAX_WORK) return [];
      const reached = stuckAt(attempt.steps, accesses.initial);
      if (reached > stuck) [best, stuck] = [attempt, reached];
    }
    if (best === undefined) return [];
    runs.push(best.run);
    steps = best.steps;
  }
  return runs;
}

function stepsOf(history: ObjectHistory, accesses: Accesses): readonly Step[] {
  return Array.from({ length: history.size }, (_, op) => {
    const operation = operationOf(history, op);
    const end = history.ret[op] === PENDING ? PENDING : endOfCall(operation);
    const makes = accesses.makes[op] as number;
    return { operation, begin: operation.invoke.index, end, needs: accesses.needs(history, op), makes };
  });
}

/** When the client got an answer or gave up. */
export function endOfCall({ completion }: Operation): number {
  return completion?.index ?? PENDING;
}

/** The assumptions that may get a history past the event `stuck`. */
function* attempts(steps: readonly Step[], stuck: number, history: ObjectHistory, reach: Reach): Iterable<Attempt> {
  const observers = groupBy(steps, ({ needs }) => needs);
  yield* refusals(steps, observers, history);
  for (const write of steps) {
    const isPlainWrite = write.needs === NONE && write.makes !== NONE;
    if (isPlainWrite) yield* comebacks(steps, write, observers.get(write.makes) ?? [], stuck, reach);
  }
}

/** A cas whose first run succeeds finds its own value in the second, and so reports a mismatch. */
function* refusals(
  steps: readonly Step[],
  observers: ReadonlyMap<number, readonly Step[]>,
  history: ObjectHistory,
): Iterable<Attempt> {
  for (const operation of failedOperations(history)) {
    const { invoke, completion } = operation;
    if (completion?.error?.code !== 'cas-mismatch' || !Array.isArray(invoke.value)) continue;
    const [needs = NONE, makes = NONE] = invoke.value.map((value) => history.values.find(value));
    if (needs === NONE || makes === NONE) continue;
    const seen = firstToEnd(observers.get(makes) ?? []);
    if (seen === undefined || steps.some((step) => step.makes === makes)) continue;
    const firstRun = { operation, begin: invoke.index, end: completion.index, needs, makes };
    yield { run: { sort: 'refusal', write: operation, seen: seen.operation }, steps: [...steps, firstRun] };
  }
}

/** Gives the second run of a write a value of its own, and lets all observers from some point on see that. */
function* comebacks(
  steps: readonly Step[],
  write: Step,
  observers: readonly Step[],
  stuck: number,
  reach: Reach,
): Iterable<Attempt> {
  const end = reach === 'any time' ? write.end : endOfCall(write.operation);
  const seen = firstToEnd(observers);
  if (seen === undefined || !observers.some((step) => step.begin < stuck && stuck <= step.end)) return;
  const overwritten = overwriting(steps, write.makes, seen);
  if (overwritten === undefined || overwritten.begin > end) return;
  const later = observers.filter(({ begin }) => begin > seen.begin).sort((a, b) => a.begin - b.begin);
  // Those that overlap with the overwriting may have seen either run.
  const found = later.findIndex((step) => step.begin > overwritten.end && step.end !== PENDING);
  const certain = found < 0 ? later.length : found;
  // No value has a negative ID.
  const copy = UNWRITTEN - steps.length;
  const secondRun = { ...write, end, makes: copy };
  const seenAgain = later.slice(certain).flatMap((step) => (step.end === PENDING ? [] : step.operation));
  const run: Comeback = { sort: 'comeback', write: write.operation, seen: seen.operation, seenAgain };
  for (let first = certain; first >= 0; first--) {
    const moved = new Set(later.slice(first));
    const split = steps.map((step) => (moved.has(step) ? { ...step, needs: copy } : step));
    yield { run, steps: [...split, secondRun] };
  }
}

/** The step that first shows that a value was gone after `seen` had found it. */
function overwriting(steps: readonly Step[], value: number, seen: Step): Step | undefined {
  const replaces = (step: Step): boolean => step.needs === value && step.makes !== NONE;
  const showsAnother = (step: Step): boolean => step.begin > seen.end && step.needs !== value && step.makes !== value;
  return firstToEnd(steps.filter((step) => replaces(step) || showsAnother(step)));
}

/** Undefined unless one of the steps has succeeded. */
function firstToEnd(steps: readonly Step[]): Step | undefined {
  let first: Step | undefined;
  for (const step of steps) if (step.end < (first?.end ?? PENDING)) first = step;
  return first;
}

/** The first event that no order of the steps gets past, or PENDING if there is none. */
function stuckAt(steps: readonly Step[], initial: number): number {
  const timeOf = (event: number): number => (steps[event >> 1] as Step)[event & 1 ? 'end' : 'begin'];
  const unsorted = steps.flatMap(({ end }, op) => (end === PENDING ? [2 * op] : [2 * op, 2 * op + 1]));
  const events = Int32Array.from(unsorted.sort((a, b) => timeOf(a) - timeOf(b)));
  const inv = new Int32Array(steps.length);
  for (const [position, event] of events.entries()) if ((event & 1) === 0) inv[event >> 1] = position;
  const writers = new Map(steps.map(({ makes }, op) => [makes, op])).set(NONE, NONE).set(initial, steps.length);
  const source = Int32Array.from(steps, ({ needs }) => writers.get(needs) ?? UNWRITTEN);
  const zones = new Zones({ source, makes: Int32Array.from(steps, ({ makes }) => makes) });
  const position = zones.firstImpossible({ size: steps.length, positions: events.length, events, inv });
  return position === NONE ? PENDING : timeOf(events[position] as number);
}
