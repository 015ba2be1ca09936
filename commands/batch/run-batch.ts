import { EXIT } from '../../src/errors.js';
import { outcomeOf, verdictOf } from '../../runner/report/batch.js';
import { worstExitCode } from '../../runner/run/judge/judge.js';
import { noteUnkept } from '../../runner/run/keep-running.js';
import { runLives } from '../../runner/run/lives/run-lives.js';
import type { HeldRun, StoreOptions } from '../../runner/run/run.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { defined } from '../../runner/shared/defined.js';
import { lacksDisk, noteLackOfDisk } from '../../runner/shared/failure.js';
import { leaveWord } from '../../runner/shared/stalls/thread-watch.js';
import { formatDuration } from '../../runner/shared/text.js';
import { longestWaitingFirst } from '../../runner/store/turns.js';
import { attempt, blockedAttempt, type Attempt, type Means } from './attempt.js';
import { BatchConsole } from './batch-console.js';
import { otherFindings, type BatchItem } from './batch-item.js';
import { BatchRecorder } from './batch-recorder.js';
import { inheritedProgress, type Batch, type BatchProgress } from './batch.js';
import { parallelOf } from './parallel/isolation.js';
import { runInProcess } from './parallel/run-process.js';
import { inParallel } from './parallel/schedule.js';
import { runChunksHere } from './search-chunks.js';

const FAILED_FAST = 'an earlier run did not end as expected (--fail-fast)';

/** Runs the items, reports to the console and the CI service, and returns the worst exit code. */
export function runBatch(batch: Batch, context: CliContext): Promise<number> {
  if (batch.items.length === 0)
    notice(context, 'This shard has no runs, because there are more shards than runs and chunks.');
  noteUnkept(
    batch.items.map((item) => item.options),
    context,
  );
  return new BatchRunner(batch, context).run();
}

class BatchRunner {
  readonly #batch: Batch;
  readonly #context: CliContext;
  readonly #recorder: BatchRecorder;
  readonly #console: BatchConsole;
  readonly #codes: number[];
  readonly #inherited: BatchProgress | undefined;
  readonly #queue: readonly BatchItem[];
  /** Interrupts the parallel runs that are still in progress when --fail-fast ends the batch. */
  readonly #failedFast = new AbortController();
  #hold: HeldRun['hold'];

  constructor(batch: Batch, context: CliContext) {
    this.#batch = batch;
    this.#context = context;
    this.#recorder = new BatchRecorder(batch, context);
    this.#console = new BatchConsole(batch, this.#recorder.record.id, context);
    this.#inherited = inheritedProgress(context);
    this.#codes = [...(this.#inherited?.codes ?? [])];
    this.#queue = this.#inOrder();
  }

  async run(): Promise<number> {
    const first = this.#endBlockedItem();
    const rest = this.#queue.slice(first);
    if (!this.#mayTakeCopy(rest[0])) await this.#batch.firstCopy?.remove();
    await inParallel(rest, {
      limitOf: (item) => this.#limitOf(item),
      mayStart: (number) => this.#mayStart(first + number),
      perform: (item, number) => this.#perform(item, first + number),
    });
    leaveWord({ batch: undefined });
    const exitCode = this.#exitCode();
    this.#console.finish(this.#recorder.finish(exitCode), exitCode);
    await this.#hold?.();
    return exitCode;
  }

  /** The items in the order in which they start. */
  #inOrder(): readonly BatchItem[] {
    const { isSuite, options, items, name } = this.#batch;
    const order = this.#inherited?.order;
    if (order !== undefined) return items.toSorted((a, b) => order.indexOf(a.name) - order.indexOf(b.name));
    const takesTurns = isSuite && (options.shard !== undefined || options.budget !== undefined);
    if (!takesTurns) return items;
    const pinned = items.filter(({ isPinned }) => isPinned === true);
    const others = items.filter(({ isPinned }) => isPinned !== true);
    return [...pinned, ...longestWaitingFirst(others, this.#recorder.root, name)];
  }

  /** Ends the item that has blocked the process before this one, if any has. Returns the number of the next. */
  #endBlockedItem(): number {
    const number = this.#recorder.record.runs.length;
    const item = this.#queue[number];
    if (this.#inherited === undefined || item === undefined) return number;
    const durationMs = this.#recorder.elapsedMs - this.#inherited.beganMs;
    this.#end(item, number, blockedAttempt(item, durationMs, this.#context));
    return number + 1;
  }

  /** Whether an item is a single run in this process. */
  #mayTakeCopy(item: BatchItem | undefined): boolean {
    return item !== undefined && item.search === undefined && item.outage === undefined && this.#limitOf(item) === 1;
  }

  #limitOf({ options }: BatchItem): number {
    return Math.min(parallelOf(options), this.#batch.items.length);
  }

  readonly #isSpent = (): boolean => this.#recorder.elapsedMs > (this.#batch.options.budget ?? Infinity);

  #mayStart(number: number): boolean {
    if (this.#context.signal.aborted) return false;
    const { budget = Infinity } = this.#batch.options;
    if (number > 0 && this.#isSpent()) this.#recorder.stop(`the budget of ${formatDuration(budget)} was used up`);
    return this.#recorder.record.stopped === undefined;
  }

  async #perform(item: BatchItem, number: number): Promise<void> {
    this.#console.clear();
    this.#recorder.begin(item, number);
    const isAlone = this.#limitOf(item) === 1;
    leaveWord({ batch: isAlone ? this.#progress() : undefined });
    const context = isAlone
      ? this.#console.begin(item, number)
      : this.#console.beginParallel(item, number, this.#failedFast.signal);
    const result = await attempt(item, this.#meansOf(item, number), context);
    if (lacksDisk(context)) noteLackOfDisk(this.#context);
    this.#end(item, number, result);
  }

  #progress(): BatchProgress {
    const { record, elapsedMs: beganMs } = this.#recorder;
    const { seed, turn } = this.#batch;
    const order = this.#queue.map(({ name }) => name);
    return { seed, ...defined({ turn }), record, beganMs, order, codes: this.#codes };
  }

  #end(item: BatchItem, number: number, result: Attempt): void {
    this.#takeIntoAccount(result);
    const { code: _code, hold: _hold, ...run } = result;
    this.#console.clear();
    this.#console.end(run, number, this.#recorder.end(item, number, run));
  }

  #meansOf(item: BatchItem, number: number): Means {
    const { name: suite, runChunks = runChunksHere } = this.#batch;
    const parallel = this.#limitOf(item);
    return {
      store: this.#storeOptionsOf(item, number),
      pace: { suite, isSpent: this.#isSpent, runChunks },
      run: parallel === 1 ? runLives : (_target, plan, ...rest) => runInProcess({ ...plan, parallel }, ...rest),
    };
  }

  #storeOptionsOf(item: BatchItem, number: number): StoreOptions {
    const { root, record, history } = this.#recorder;
    const { verbose } = item.options;
    const quietIf = this.#console.isBrief && verbose !== true ? item.expected : undefined;
    const expected = item.expected === 'valid' ? undefined : item.expected;
    const isLast = number === this.#batch.items.length - 1;
    return {
      root,
      argv: this.#batch.argv,
      batch: record.id,
      // An entry that must find a bug is done once it has.
      lives: expected === undefined ? item.options.lives : 1,
      ...defined({ revision: record.revision, entry: item.entry, expected, quietIf, verbose }),
      ...(this.#mayTakeCopy(item) && { firstCopy: this.#batch.firstCopy }),
      onRow: (row) => history.add(row),
      keepIf: (results) =>
        outcomeOf(results.besidesKnown ?? verdictOf(results), item.expected) !== 'passed' ||
        otherFindings(item, results) !== undefined ||
        isLast ||
        this.#isSpent(),
    };
  }

  /** Lets a result count towards the exit code, and stops the batch if it calls for that. */
  #takeIntoAccount(result: Attempt): void {
    const wasCalledOff = this.#failedFast.signal.aborted && result.outcome === 'interrupted';
    if (wasCalledOff) return;
    this.#codes.push(result.code);
    this.#hold = result.hold;
    const reason = this.#reasonToStop(result);
    if (reason !== undefined) this.#recorder.stop(reason);
    if (reason === FAILED_FAST) this.#failedFast.abort(new Error('interrupted by --fail-fast'));
  }

  #reasonToStop({ code, outcome, hold }: Attempt): string | undefined {
    const { isSuite, options } = this.#batch;
    if (outcome === 'crashed' && lacksDisk(this.#context)) return 'the previous run could not be stored';
    if (hold !== undefined && outcome !== 'passed') return 'an earlier run did not end as expected (--keep-running)';
    // Runs with the same options all have the same mistake, but the next entry of a suite may be fine.
    if (code === EXIT.usage && !isSuite) return 'the previous run could not be started';
    if (options.failFast === true && code !== EXIT.valid) return FAILED_FAST;
    return undefined;
  }

  #exitCode(): number {
    const codes = this.#codes;
    if (!lacksDisk(this.#context)) return this.#context.signal.aborted ? EXIT.interrupted : worstExitCode(codes);
    return worstExitCode(codes.includes(EXIT.usage) ? codes : [...codes, EXIT.crash]);
  }
}
