import type { ReportedBatch, ReportedRun } from '../../runner/report/batch.js';
import { githubAnnotator, type Annotator, type CiLog } from '../../runner/report/ci/log.js';
import { batchSummaryText, loneSummaryText, runLine } from '../../runner/report/console/batch-summary.js';
import { ParallelProgress } from '../../runner/report/console/parallel-progress.js';
import { hasColor } from '../../runner/run/report.js';
import { messageWidth, type CliContext } from '../../runner/shared/context.js';
import { isLive } from '../../runner/shared/style.js';
import { inert, printable } from '../../runner/shared/text.js';
import { isSearch, type BatchItem } from './batch-item.js';
import { closingJson } from './batch-report.js';
import type { Batch } from './batch.js';
import { ciLog, isGithub } from './ci-environment.js';

/** What a parallel run has printed. It is held back, so that the texts of several runs do not mix. */
interface HeldOutput {
  err: string;
  out: string;
  hasEnded: boolean;
}

/** Prints the course of a batch to the console and to the log of a CI service. Runs are numbered as they start. */
export class BatchConsole {
  /** Whether a run that ends as expected gets one line. A single run prints its own summary. */
  readonly isBrief: boolean;
  readonly #batch: Batch;
  readonly #context: CliContext;
  readonly #log: CiLog;
  readonly #annotator: Annotator | undefined;
  readonly #progress: ParallelProgress;
  readonly #held = new Map<number, HeldOutput>();

  constructor(batch: Batch, id: string, context: CliContext) {
    this.isBrief = batch.isSuite || batch.items.length > 1;
    this.#batch = batch;
    this.#context = context;
    this.#log = ciLog(context, id);
    this.#annotator = isGithub(context) ? githubAnnotator() : undefined;
    this.#progress = new ParallelProgress({
      write: (text) => context.err(text),
      terminal: isLive(context.environment, context.terminal),
      columns: () => context.columns,
      logWidth: messageWidth(context),
      signal: context.signal,
    });
  }

  /** Makes room for other text. The progress of parallel runs comes back by itself. */
  clear(): void {
    this.#progress.erase();
  }

  /** Returns the context of a run that has the console to itself. */
  begin({ name }: BatchItem, number: number): CliContext {
    if (this.isBrief) this.#context.err(this.#log.begin(this.#title(name, number), number));
    return this.#context;
  }

  /** Returns the context of a parallel run, whose text is printed at its end. `signal` interrupts it too. */
  beginParallel({ name }: BatchItem, number: number, signal: AbortSignal): CliContext {
    const held: HeldOutput = { err: '', out: '', hasEnded: false };
    this.#held.set(number, held);
    this.#context.err(`started ${inert(printable(this.#title(name, number)))}\n`);
    this.#progress.begin(number, `run ${number + 1}`);
    return {
      ...this.#context,
      err: (text) => void (held.err += text),
      out: (text) => void (held.out += text),
      progress: (line) => this.#progress.update(number, line),
      signal: AbortSignal.any([this.#context.signal, signal]),
    };
  }

  end(run: ReportedRun, number: number, report: ReportedBatch): void {
    const { err } = this.#context;
    const held = this.#held.get(number);
    if (held !== undefined) {
      held.hasEnded = true;
      this.#progress.end(number);
      err(this.#log.begin(this.#title(run.name, number), number) + held.err);
      this.#printDocuments();
    }
    if (this.isBrief) err(this.#log.end(number) + runLine(run, hasColor(this.#context)));
    const reported = report.runs.find(({ name }) => name === run.name) ?? run;
    if (this.#annotator !== undefined) err(this.#annotator.run(reported, report));
  }

  finish(report: ReportedBatch, exitCode: number): void {
    const context = this.#context;
    const { isSuite, options } = this.#batch;
    if (this.#annotator !== undefined) context.err(this.#annotator.end(report));
    const layout = { columns: context.columns, color: hasColor(context) };
    const wentOn = isSearch(options) && (options.keepGoing === true || options.known !== undefined);
    context.err(this.isBrief ? batchSummaryText(report, layout) : loneSummaryText(report, layout, wentOn));
    if (isSuite && options.json === true) context.out(closingJson(report, exitCode));
  }

  #title(name: string, number: number): string {
    return `run ${number + 1} of ${this.#batch.items.length}: ${name}`;
  }

  /** The documents of --json come in the order in which their runs started. */
  #printDocuments(): void {
    for (const [number, { out, hasEnded }] of this.#held) {
      if (!hasEnded) return;
      if (out !== '') this.#context.out(out);
      this.#held.delete(number);
    }
  }
}
