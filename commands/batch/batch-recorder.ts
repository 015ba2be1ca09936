import { NS_PER_MS, realClock, wallClock } from '../../src/time/clock.js';
import type { ReportedBatch, ReportedRun } from '../../runner/report/batch.js';
import type { CliContext } from '../../runner/shared/context.js';
import { defined } from '../../runner/shared/defined.js';
import type { BatchRecord, Share } from '../../runner/store/batch-record.js';
import { batchId } from '../../runner/store/latest-night.js';
import { indexRows } from '../../runner/store/run-index.js';
import { CHUNK_RUNS } from '../../runner/store/searches.js';
import { SuiteHistory } from '../../runner/store/suite-history.js';
import { addTurn } from '../../runner/store/turns.js';
import { isDivided, isSearchItem, type BatchItem, type SearchItem } from './batch-item.js';
import { reportOf, shardText, withPlaces } from './batch-report.js';
import { inheritedProgress, seriesOf, type Batch } from './batch.js';
import { pipelineIn, revisionIn } from './ci-environment.js';
import { optionsDigest } from './kept-runs.js';
import { NightPage } from './night-page.js';
import { ReportFiles } from './report-files.js';
import { relativePath } from '../../runner/shared/paths.js';

/** Keeps the record of a batch, its turns and its report files up to date, so that a killed command loses little. */
export class BatchRecorder {
  readonly root: string;
  readonly record: BatchRecord;
  readonly history: SuiteHistory;
  readonly #batch: Batch;
  readonly #files: ReportFiles;
  /** A single run has its report instead. */
  readonly #page: NightPage | undefined;
  readonly #clock = realClock();
  /** The names of the runs in progress, the oldest first. */
  readonly #running = new Set<string>();
  /** The runs that have ended, each at the place in which it was started. */
  readonly #ended: BatchRecord['runs'][];
  /** The time that the batch had taken before this process. */
  readonly #earlierMs: number;

  constructor(batch: Batch, context: CliContext) {
    this.#batch = batch;
    this.root = batch.options.results ?? 'results';
    const inherited = inheritedProgress(context);
    this.record = inherited?.record ?? newRecord(batch, context);
    this.#ended = this.record.runs.map((run) => [run]);
    this.#earlierMs = inherited === undefined ? 0 : wallClock().getTime() - Date.parse(this.record.started);
    this.history = new SuiteHistory(this.record, batch.isSuite ? indexRows(this.root) : []);
    this.#files = new ReportFiles(batch.options.junit, context);
    const hasPage = batch.isSuite || batch.items.length > 1 || (batch.options.runs ?? 1) > 1;
    this.#page = hasPage ? new NightPage(this.root) : undefined;
  }

  get elapsedMs(): number {
    return this.#earlierMs + this.#clock.now() / NS_PER_MS;
  }

  /** `number` counts the items in the order in which they start, from 0. */
  begin(item: BatchItem, number: number): void {
    if (this.#comesFirst(number)) this.#noteTurn(item);
    this.#running.add(item.name);
    this.#save();
  }

  end(item: BatchItem, number: number, run: ReportedRun): ReportedBatch {
    if (!this.#comesFirst(number) && run.outcome !== 'interrupted') this.#noteTurn(item);
    this.#running.delete(item.name);
    this.#ended[number] = [withPlaces(run, (dir) => relativePath(this.root, dir))];
    this.record.runs = this.#ended.flat();
    return this.#save();
  }

  /** Notes why no further run starts. The first reason stays. */
  stop(reason: string): void {
    this.record.stopped ??= reason;
  }

  finish(exitCode: number): ReportedBatch {
    return this.#save(exitCode);
  }

  /**
   * A run that is cut off keeps its place in the queue, unless it came first: it might never finish. Pinned runs start
   * ahead of the queue.
   */
  #comesFirst(number: number): boolean {
    return number <= this.#batch.items.filter(({ isPinned }) => isPinned === true).length;
  }

  #noteTurn({ name }: BatchItem): void {
    const { isSuite, turn } = this.#batch;
    if (isSuite || turn !== undefined) addTurn(this.root, seriesOf(this.#batch), name, wallClock(), turn);
  }

  #save(exitCode?: number): ReportedBatch {
    const { root, history } = this;
    const { artifact, shard } = this.#batch.options;
    const [current, ...others] = this.#running;
    const alsoCurrent = others.length === 0 ? undefined : others;
    const now = { ...this.record, ...defined({ current, alsoCurrent, exitCode }), durationMs: this.elapsedMs };
    const report = {
      ...reportOf([now], { root, artifact, history }),
      ...defined({ shard: shard && shardText(shard) }),
    };
    if (this.#batch.isSuite || shard !== undefined) this.#files.writeRecord(root, now);
    const shown = this.#page === undefined ? report : this.#files.writePage(this.#page, report);
    this.#files.writeReport(shown, exitCode !== undefined);
    return shown;
  }
}

function newRecord({ name, options, items, seed, command }: Batch, context: CliContext): BatchRecord {
  const started = wallClock();
  const { revision = revisionIn(context), shard } = options;
  const shares = items.filter(isSearchItem).filter(isDivided).map(shareOf);
  return {
    format: 1,
    id: batchId(started, process.pid, shard?.part),
    suite: name,
    ...defined({ revision }),
    ...pipelineIn(context),
    shard: shard ?? { part: 1, of: 1 },
    started: started.toISOString(),
    durationMs: 0,
    seed,
    command,
    planned: items.map((item) => item.name),
    ...(shares.length === 0 ? {} : { shares }),
    ...(shard === undefined ? {} : { positions: items.map(({ position = 0 }) => position) }),
    runs: [],
  };
}

function shareOf({ name, options, search }: SearchItem): Share {
  const { runs = 1 } = options;
  const chunks = search.chunks.map(({ number }) => number);
  return { name, chunks, of: Math.ceil(runs / CHUNK_RUNS), runs, options: optionsDigest(options) };
}
