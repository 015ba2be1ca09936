import type { Op, Operation } from '../../src/history/op.js';
import { Circumstances } from '../../src/history/table/circumstances.js';
import type { Anomaly, CheckResult } from '../../src/plugin/checker.js';
import { NS_PER_MS, realClock } from '../../src/time/clock.js';
import { beforeDeadline, deadlineIn, OutOfTime } from '../../src/time/deadline.js';
import { builderOf } from '../../runner/formats/scan/stepped.js';
import { sampleOf, type Rewrite } from '../../runner/registry/misreadings.js';
import type { JudgeLimits } from '../../runner/registry/models.js';
import { stepsOf } from './read-table.js';
import { guaranteeOf, judgeAs, type ReadHistory, type Reading } from './reading.js';

/** The share of the time limit that all trials get together, and the share of what is left that a sample gets. */
const SHARE = 0.25;

/** The result of a trial, or what it threw. */
export type Outcome = Partial<CheckResult> & { readonly error?: unknown };

/** Checks a history with other options than the user's. It reuses the table, as standard input cannot be reread. */
export class Trials {
  readonly operationAt: (row: number) => Operation;
  readonly #history: ReadHistory;
  readonly #limits: JudgeLimits;
  readonly #clock = realClock();
  readonly #finding: Anomaly | undefined;
  #sample: readonly Operation[] | undefined;

  constructor(history: ReadHistory, limits: JudgeLimits, finding?: Anomaly) {
    const { table, events } = history;
    this.#history = history;
    this.#limits = limits;
    this.#finding = finding;
    // A table drops the marks of final reads, and usually times and nodes.
    const whole = (event: Op): Op => ({ ...(events?.[event.index] ?? event), process: event.process });
    this.operationAt = (row) => {
      const { invoke, completion } = table.operation(row);
      return { invoke: whole(invoke), ...(completion && { completion: whole(completion) }) };
    };
  }

  get sample(): readonly Operation[] {
    return (this.#sample ??= sampleOf(this.#history.table, this.#finding, this.operationAt));
  }

  get isWhole(): boolean {
    return this.sample.length === this.#history.table.size;
  }

  all(): readonly Operation[] {
    return this.isWhole
      ? this.sample
      : this.#inTime(() => Array.from(this.#history.table.f, (_, row) => this.operationAt(row)));
  }

  onSample(reading: Reading, rewrite?: Rewrite): Promise<Outcome> {
    const build = (): ReadHistory => this.#built(reading, rewrite?.(this.sample) ?? this.sample);
    return this.#judge(reading, build, this.isWhole ? 2 * SHARE : SHARE);
  }

  /** With a `share` of 0, this only finds out whether the history is refused. */
  onWhole(reading: Reading, stated: Reading | undefined, rewrite?: Rewrite, share = 1): Promise<Outcome> {
    const build = (): ReadHistory => {
      if (rewrite === undefined && stated !== undefined && this.#hasTableFor(reading, stated)) return this.#history;
      return this.#built(reading, rewrite?.(this.all()) ?? this.all());
    };
    return this.#judge(reading, build, share);
  }

  /** Checks these operations, or else all, within limits of their own. Throws what `judgeAs` does. */
  async check(
    reading: Reading,
    stated: Reading,
    operations: readonly Operation[] | undefined,
    { deadline = deadlineIn(Infinity), ...limits }: JudgeLimits,
  ): Promise<CheckResult> {
    const build = (): ReadHistory => {
      if (operations === undefined && this.#hasTableFor(reading, stated)) return this.#history;
      return this.#built(reading, operations ?? Array.from(this.#history.table.f, (_, row) => this.operationAt(row)));
    };
    const history = beforeDeadline(deadline, build);
    return (await judgeAs(reading, history, { ...limits, deadline, explain: false })).result;
  }

  /** Whether the table, which was built for `stated`, is all that another reading needs. */
  #hasTableFor(reading: Reading, stated: Reading): boolean {
    if (hasSteps(stated) || hasSteps(reading)) return false;
    const lacksTimes = reading.row.inFull === true && this.#history.table.times === undefined;
    return !lacksTimes && guaranteeOf(reading).checkTable !== undefined;
  }

  async #judge(reading: Reading, build: () => ReadHistory, share: number): Promise<Outcome> {
    try {
      const history = this.#inTime(build);
      const left = SHARE * this.#limits.timeLimitMs - this.#clock.now() / NS_PER_MS;
      const limits = { ...this.#limits, timeLimitMs: Math.max(1, share * left), explain: false };
      const { result } = await judgeAs(reading, history, limits);
      // A trial that was interrupted has not shown that the history is accepted.
      return this.#inTime(() => result);
    } catch (error) {
      if (error instanceof OutOfTime) throw error;
      return { error };
    }
  }

  #inTime<T>(work: () => T): T {
    return beforeDeadline(this.#limits.deadline ?? deadlineIn(Infinity), work);
  }

  #built({ row, init }: Reading, operations: readonly Operation[]): ReadHistory {
    const { table, initial, events: all = [] } = this.#history;
    const isNote = ({ process }: Op): boolean => typeof process === 'string' && table.clients?.has(process) !== true;
    const events = operations
      .flatMap(({ invoke, completion }) => (completion === undefined ? invoke : [invoke, completion]))
      .concat(table.notes ?? all.filter(isNote))
      .sort((a, b) => a.index - b.index);
    const builder = builderOf(stepsOf(row, init === undefined ? initial : init.value), operations.length);
    builder.circumstances = row.inFull && new Circumstances();
    for (const event of events) builder.add(event);
    const { hasTime = true, passedOver = [], isOfRun = false, sets = [], strays = 0 } = table;
    const built = Object.assign(builder.build(), { hasTime, passedOver, isOfRun, sets, strays });
    return { ...this.#history, events, table: built };
  }
}

function hasSteps({ row }: Reading): boolean {
  return stepsOf(row, undefined) !== undefined;
}
