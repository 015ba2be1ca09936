/** `faultline shrink` on real nodes: shows each attempt, and says how the search ended. */
import { EXIT, messageOf } from '../../src/errors.js';
import { NS_PER_MS, realClock } from '../../src/time/clock.js';
import { operationCount } from '../../runner/analysis/results.js';
import { runSummary, shortPath, summaryOptions } from '../../runner/run/report.js';
import { runAttempt, witnessOf, type RecordedRun } from '../search/shrink/real/attempt.js';
import { headlineName, shows } from '../search/shrink/real/finding.js';
import type { Candidate } from '../search/shrink/real/schedule.js';
import { FaultSearch, type Witness } from '../search/shrink/real/search.js';
import type { PlanSize } from '../search/shrink/shrink.js';
import { counts } from '../../runner/shared/counted-faults.js';
import { notice, showProgress, type CliContext } from '../../runner/shared/context.js';
import { reportFailure } from '../../runner/shared/failure.js';
import { formatDuration, plural, printable, shellWord } from '../../runner/shared/text.js';

interface Options {
  readonly timeLimit: number;
  readonly tries: number;
  readonly results: string;
  readonly verbose?: boolean | undefined;
  readonly json?: boolean | undefined;
}

export const REAL_DEFAULTS = { timeLimit: 1_800_000, tries: 3, results: 'results' };
export const MAX_TRIES = 100;
/** Nodes fail to start now and then. This many errors in a row mean that something is broken. */
const MAX_ERRORS = 2;
/** Advice multiplies the limit that was too low by this factor. */
const MORE = 3;

export class RealShrink {
  readonly #clock = realClock();
  readonly #name: string;
  #attempts = 0;
  #smallest: RecordedRun | undefined;

  constructor(
    private readonly original: RecordedRun,
    private readonly options: Options,
    private readonly context: CliContext,
  ) {
    this.#name = headlineName(original.results);
  }

  /** Returns the exit code. The smallest run so far is reported even after an error or an interrupt. */
  async run(): Promise<number> {
    const { timeLimit, tries } = this.options;
    this.#say(`Looking for "${this.#name}" in smaller runs. The original has ${faultsText(this.original)}.`);
    this.#say(`No attempt starts after ${formatDuration(timeLimit)}. Ctrl-C keeps the smallest run so far.`);
    const search = new FaultSearch({
      tries,
      attempt: (candidate, nth) => this.#attempt(candidate, nth),
      mustStop: () => this.#elapsedMs > timeLimit,
    });
    try {
      await search.run(witnessOf(this.original, this.#name));
    } catch (error) {
      this.#report(false);
      return reportFailure(error, this.context);
    }
    this.#report(!search.wasStopped);
    if (search.wasStopped) this.#adviseMoreTime();
    else if (this.#smallest === undefined) this.#adviseMoreTries();
    return this.#smallest === undefined ? EXIT.unknown : EXIT.invalid;
  }

  async #attempt(candidate: Candidate, nth: number, errorsLeft = MAX_ERRORS): Promise<Witness | undefined> {
    const { original, options, context } = this;
    const startMs = this.#elapsedMs;
    const sayOutcome = (text: string): void =>
      this.#say(`  after ${formatDuration(this.#elapsedMs - startMs)}: ${text}`);
    const progress = (line: string): void => showProgress(context, `  ${line}`);
    const repeat = nth === 1 ? '' : `, try ${nth} of ${options.tries}`;
    this.#say(`attempt ${++this.#attempts}: ${candidate.text}${repeat}`);
    let run: RecordedRun;
    try {
      run = await runAttempt(candidate.plan, original, options.results, { ...context, terminal: false, progress });
      context.signal.throwIfAborted();
    } catch (error) {
      if (context.signal.aborted || errorsLeft === 1) throw error;
      sayOutcome(`failed to run: ${messageOf(error).split('\n')[0]}`);
      return this.#attempt(candidate, nth, errorsLeft - 1);
    }
    if (!shows(run.results, this.#name)) {
      sayOutcome(missText(run));
      return undefined;
    }
    sayOutcome(`reproduced with ${faultsText(run)}`);
    this.#smallest = run;
    run.folder.markLatest(options.results);
    return witnessOf(run, this.#name);
  }

  #report(complete: boolean): void {
    const { original, options, context } = this;
    const smallest = this.#smallest;
    this.#say('');
    if (smallest === undefined) return;
    const before = sizeOf(original);
    const after = sizeOf(smallest);
    const result =
      after.faults < before.faults
        ? `Shrunk from ${faultsText(original)} to ${faultsText(smallest)}`
        : 'The finding recurred, but not with fewer faults,';
    this.#say(`${result} in ${plural(this.#attempts, 'attempt')} and ${formatDuration(this.#elapsedMs)}.`);
    context.err(runSummary(smallest, summaryOptions(context, options.verbose)));
    if (options.json !== true) return;
    const { folder, results } = smallest;
    context.out(`${JSON.stringify({ dir: folder.dir, before, after, trials: this.#attempts, complete, results })}\n`);
  }

  #adviseMoreTime(): void {
    const { timeLimit, tries } = this.options;
    const ranOut = `The time limit of ${formatDuration(timeLimit)} ran out after ${plural(this.#attempts, 'attempt')}`;
    if (this.#smallest === undefined) {
      this.#say(`${ranOut}, before the finding recurred. To give it more time, run:`);
      this.#suggest(this.original, tries, MORE * this.#elapsedMs);
    } else {
      this.#say(`${ranOut}, so a smaller run may exist. To go on from this one, run:`);
      this.#suggest(this.#smallest, tries, timeLimit);
    }
  }

  #adviseMoreTries(): void {
    this.#say(
      `The finding did not recur in ${plural(this.#attempts, 'attempt')}, not even with all faults of the run. ` +
        'Either the system has changed, or the finding is rare. To try each schedule more often, run:',
    );
    this.#suggest(this.original, Math.min(MAX_TRIES, MORE * this.options.tries), MORE * this.#elapsedMs);
  }

  #suggest({ folder }: RecordedRun, tries: number, limitMs: number): void {
    const { results } = this.options;
    const words = ['faultline', 'shrink', shortPath(folder.dir)];
    words.push('--time-limit', `${Math.ceil(Math.max(limitMs, REAL_DEFAULTS.timeLimit) / 60_000)}m`);
    if (tries !== REAL_DEFAULTS.tries) words.push('--tries', String(tries));
    if (results !== REAL_DEFAULTS.results) words.push('--results', results);
    this.#say(`    ${words.map(shellWord).join(' ')}`);
  }

  #say(text: string): void {
    showProgress(this.context, '');
    notice(this.context, printable(text));
  }

  get #elapsedMs(): number {
    return this.#clock.now() / NS_PER_MS;
  }
}

function missText({ folder, plan, results }: RecordedRun): string {
  if (results.verdict === 'invalid') return `another finding, "${headlineName(results)}", in ${shortPath(folder.dir)}`;
  if (results.verdict === 'unknown' && results.kind !== 'coverage') return `undecided: ${results.headline}`;
  if (plan.nemeses.length > 0 && !results.faults.some(counts)) return 'no finding, but no fault took effect';
  return 'no finding';
}

function faultsText({ results }: RecordedRun): string {
  return plural(results.faults.length, 'fault');
}

function sizeOf({ plan, results }: RecordedRun): PlanSize {
  return { operations: operationCount(results), faults: results.faults.length, nodes: plan.nodes };
}
