import {
  canonical,
  FaultlineError,
  isClientOp,
  isRunnerNote,
  NS_PER_MS,
  parseJson,
  phaseOf,
  plural,
  TableBuilder,
  type Anomaly,
  type Checker,
  type CheckResult,
  type HistoryMonitor,
  type Key,
  type Op,
  type OpTable,
  type ProcessId,
} from '../../src/internal.js';
import { searchable } from '../own-model/searchable.js';
import { CHECK_EVERY, workClock } from '../shared/budget.js';
import { listOf } from '../shared/words.js';
import { checkTable } from './check.js';
import type { AnyModel } from './model.js';

export interface MonitorOptions {
  /** The initial state of each object. Defaults to the model's initial state. */
  readonly initial?: unknown;
  /** The monitor gives up on a key after a check visits this many configurations, plus CONFIGURATIONS_PER_EVENT. */
  readonly maxConfigurations?: number;
  /** The maximum number of events kept across all keys. Beyond it, the least recently used keys are dropped. */
  readonly maxEvents?: number;
}

const DEFAULTS = { initial: undefined, maxConfigurations: 2 ** 16, maxEvents: 2 ** 20 };
const CONFIGURATIONS_PER_EVENT = 16;
const MEMORY_LIMIT_BYTES = 2 ** 28;
/** How many events may be checked again for each new event, and for each millisecond of the history's time. */
const CREDIT = { perEvent: 10, perMs: 1 };
const REASONS_SHOWN = 3;

/** The events of one key. */
interface KeyLog {
  readonly key: Key | undefined;
  readonly events: Op[];
}

/**
 * Adds a monitor for `model` to a checker. `init` is the state of a key that was never written. It defaults to the
 * context's initial value, then the model's.
 */
export function withMonitor(checker: Checker, model: AnyModel, init?: unknown): Checker {
  return {
    ...checker,
    model,
    monitor: ({ initial }) => new LinearizabilityMonitor(model, { initial: init === undefined ? initial : init }),
  };
}

/**
 * Runs the ordinary check on a growing history. Later events cannot repair a prefix that is not linearizable, so a
 * finding is a proof, and bisection finds the first event that proves it.
 *
 * Changed keys are checked together once the history has grown by a tenth of their length. This keeps the total work
 * proportional to the history, and a key that goes quiet is still checked. Elapsed time counts as growth, and a runner
 * event (a new phase) triggers a check immediately. Nothing depends on a real clock, so a simulated run always ends at
 * the same event.
 */
export class LinearizabilityMonitor implements HistoryMonitor {
  provenAt: number | undefined;
  readonly #model: AnyModel;
  readonly #options: Required<MonitorOptions>;
  /** Least recently used first. */
  readonly #logs = new Map<Key | undefined, KeyLog>();
  readonly #givenUp = new Map<Key | undefined, string>();
  /** The keys whose events were dropped for lack of room. That matters only if the load comes back to them. */
  readonly #dropped = new Set<Key | undefined>();
  #isLoadOver = false;
  readonly #invocations = new Map<ProcessId, Op>();
  #keptEvents = 0;
  /** The keys that have changed since the last check, and their total length. */
  readonly #changed = new Set<KeyLog>();
  #changedEvents = 0;
  #lastCheck: Pick<Op, 'index' | 'time'> = { index: -1, time: 0 };
  /** The first event at which one of the model's `echoes` did not repeat its argument: see resultsOf. */
  #firstResult = Infinity;

  constructor(model: AnyModel, options: MonitorOptions = {}) {
    this.#model = searchable(model);
    this.#options = { ...DEFAULTS, ...options };
  }

  get unfollowed(): string | undefined {
    const { size } = this.#givenUp;
    if (size === 0) return undefined;
    const counts = new Map<string, number>();
    for (const reason of this.#givenUp.values()) counts.set(reason, (counts.get(reason) ?? 0) + 1);
    const reasons = [...counts].map(([reason, n]) => `${n}: ${reason}`);
    const keys = this.#logs.size + this.#dropped.size + size;
    return `${size} of ${plural(keys, 'key')} (${listOf(reasons, REASONS_SHOWN)})`;
  }

  observe(op: Op): Anomaly | undefined {
    if (this.provenAt !== undefined) return undefined;
    if (isClientOp(op)) this.#record(snapshot(op));
    else this.#isLoadOver ||= phaseOf(op) === 'heal';
    const { index, time } = this.#lastCheck;
    const credit = CREDIT.perEvent * (op.index - index) + (CREDIT.perMs * (op.time - time)) / NS_PER_MS;
    const isDue = isRunnerNote(op) || (op.type !== 'invoke' && credit >= this.#changedEvents);
    return isDue ? this.#checkChanged(op) : undefined;
  }

  #record(op: Op): void {
    const invoke = op.type === 'invoke' ? op : this.#invocations.get(op.process);
    if (invoke === undefined) return;
    if (op === invoke) this.#invocations.set(op.process, op);
    else this.#invocations.delete(op.process);
    const { key, f, value } = invoke;
    const mayEcho = op.type === 'ok' && this.#firstResult === Infinity && this.#model.echoes?.includes(f) === true;
    if (mayEcho && canonical(op.value) !== canonical(value)) {
      this.#firstResult = op.index;
      for (const log of this.#logs.values()) this.#markChanged(log);
    }
    if (!this.#isLoadOver && this.#dropped.delete(key)) this.#givenUp.set(key, 'too many events to keep');
    if (this.#givenUp.has(key) || this.#dropped.has(key)) return;
    const log = this.#logs.get(key) ?? { key, events: [] };
    this.#logs.delete(key);
    this.#logs.set(key, log);
    this.#markChanged(log);
    log.events.push(op);
    this.#keptEvents++;
    this.#changedEvents++;
  }

  #markChanged(log: KeyLog): void {
    if (!this.#changed.has(log)) this.#changedEvents += log.events.length;
    this.#changed.add(log);
  }

  #checkChanged(now: Op): Anomaly | undefined {
    let earliest: KeyLog | undefined;
    for (const log of this.#changed) {
      // Once one key has a violation, only an earlier one on another key matters.
      const event = this.#firstViolation(log, this.provenAt === undefined ? now.index : this.provenAt - 1);
      if (event === undefined) continue;
      earliest = log;
      this.provenAt = event;
    }
    this.#changed.clear();
    this.#changedEvents = 0;
    this.#lastCheck = now;
    for (const log of this.#logs.values()) {
      if (this.#keptEvents <= this.#options.maxEvents) break;
      this.#forget(log);
      this.#dropped.add(log.key);
    }
    return earliest === undefined ? undefined : this.#check(earliest, this.provenAt ?? now.index, true).anomalies[0];
  }

  /**
   * Finds the first event up to `end` at which a key is invalid. Gives up on a key that cannot be checked, unless it
   * became invalid before that.
   */
  #firstViolation(log: KeyLog, end: number): number | undefined {
    let result = this.#check(log, end);
    if (result.valid === true) return undefined;
    let good = this.#lastCheck.index;
    let bad = end;
    while (bad - good > 1) {
      const middle = Math.floor((good + bad) / 2);
      const prefix = this.#check(log, middle);
      if (prefix.valid === false || prefix.valid === result.valid) {
        bad = middle;
        result = prefix;
      } else {
        good = middle;
      }
    }
    if (result.valid === false) return bad;
    this.#forget(log);
    this.#givenUp.set(log.key, result.summary);
    return undefined;
  }

  /** Checks a key as of event `end`. If the verdict is unknown, the summary is the reason for giving up on the key. */
  #check({ events }: KeyLog, end: number, explain = false): CheckResult {
    const { initial, maxConfigurations } = this.#options;
    const builder = new TableBuilder(events.length);
    for (const event of events) if (event.index <= end) builder.add(event);
    const limits = {
      timeLimitMs: (maxConfigurations + CONFIGURATIONS_PER_EVENT * events.length) / CHECK_EVERY,
      memoryLimitBytes: MEMORY_LIMIT_BYTES,
    };
    const results = end >= this.#firstResult ? 'judge' : 'ignore';
    try {
      const options = { ...limits, initial, results, explain, draw: false } as const;
      const table = builder.build();
      const result = checkTable(explain ? withEvents(table, events) : table, this.#model, options, workClock());
      return result.valid === 'unknown' ? { ...result, summary: 'too many configurations' } : result;
    } catch (error) {
      if (!(error instanceof FaultlineError) || error.code !== 'model-operation') throw error;
      // The final check reports the operation.
      return { valid: 'unknown', summary: `an operation does not fit the model ${this.#model.name}`, anomalies: [] };
    }
  }

  #forget({ key, events }: KeyLog): void {
    this.#logs.delete(key);
    this.#keptEvents -= events.length;
  }
}

/** Attaches the original events so that findings can name nodes, which the columns do not store. */
function withEvents(table: OpTable, events: readonly Op[]): OpTable {
  const byIndex = new Map(events.map((event) => [event.index, event]));
  return {
    ...table,
    operation: (row) => {
      const invoke = byIndex.get(table.invoked[row] as number) as Op;
      const completion = byIndex.get(table.completed[row] as number);
      return completion === undefined ? { invoke } : { invoke, completion };
    },
  };
}

/** Copies the event's value, because a client may keep modifying a list or object that it has returned. */
function snapshot(op: Op): Op {
  return typeof op.value === 'object' && op.value !== null ? { ...op, value: parseJson(canonical(op.value)) } : op;
}
