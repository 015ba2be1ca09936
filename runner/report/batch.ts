import type { FurtherFinding, ReportedTest } from '../store/batch-record.js';
import type { FlakyEntry } from '../store/flaky.js';
import type { Portion } from '../store/portion.js';
import type { RunFinding } from '../store/run-findings.js';
import type { StoredResults } from '../store/schema.js';
import type { Tally } from '../store/searches.js';

/** The verdict of a run, or the reason it has none. `stuck` means safe but without progress. */
export type RunVerdict = 'valid' | 'invalid' | 'stuck' | 'unknown' | 'crashed' | 'interrupted';

/** A run or a search as it appears in the report of a batch. */
export interface ReportedRun {
  /** Unique in the batch, and the same from night to night. */
  readonly name: string;
  /** The entry of a suite that it belongs to. */
  readonly entry?: string;
  /** The system and the load, if the record names them. */
  readonly tested?: string;
  readonly verdict: RunVerdict;
  /** The expected verdict. It differs from `valid` if the run must find a known bug. */
  readonly expected: 'valid' | 'invalid' | 'stuck';
  /** The result of comparing the verdict with the expected one. */
  readonly outcome: 'passed' | 'failed' | 'unknown' | 'crashed' | 'interrupted';
  /** The result in one sentence. */
  readonly headline: string;
  /** The kinds of violation, such as "stale read: 4 keys". */
  readonly found?: string;
  readonly findings?: readonly RunFinding[];
  /** The findings of its other lives. */
  readonly further?: readonly FurtherFinding[];
  /** The values of --known. If they name all findings, the verdict on the rest of the run decides its outcome. */
  readonly known?: readonly string[];
  readonly besidesKnown?: 'valid' | 'unknown';
  /** The edges of the headline's finding, one a line. */
  readonly proof?: string;
  /** For a stuck or unknown run: the likely cause, and what to do about it. */
  readonly cause?: string;
  readonly advice?: string;
  /** These texts with the user's names for the nodes, if it has any. People get them, and scripts the others. */
  readonly named?: RunTexts;
  /** The tests of an application. */
  readonly tests?: readonly ReportedTest[];
  readonly seed: number;
  readonly durationMs: number;
  /** The folder of the run, or of a search's first failing run. Absent if nothing was stored. */
  readonly dir?: string;
  /** The folder has logs but no report.html, as when a node did not start. */
  readonly logsOnly?: boolean;
  /** For a valid run, how failover was tested. */
  readonly evidence?: string;
  /** For a valid run, the services that its verdict does not cover. */
  readonly caveat?: string;
  /** For a run on real nodes, the nemeses whose faults took effect. */
  readonly played?: readonly string[];
  /** For a run with rounds, what it has left to other runs. */
  readonly portion?: Portion;
  /** When the verdict of its entry last changed: "valid until REVISION, invalid since REVISION". */
  readonly since?: string;
  /** For a search: its totals and its groups of failures. */
  readonly search?: Tally;
  /** The command that repeats it. */
  readonly command: string;
}

/** The texts about a run that may mention its nodes. */
export interface RunTexts {
  readonly headline: string;
  readonly proof?: string;
  readonly cause?: string;
  readonly advice?: string;
}

/** Why the results of a batch are incomplete: it did not finish, or one of its parts is missing or does not fit. */
export interface BatchProblem {
  /** The subject: the suite, "shard 2/3" or the path of a part. */
  readonly name: string;
  /** Whole sentences. */
  readonly message: string;
}

/** The results of one command. */
export interface ReportedBatch {
  /** The name of the suite, or of the folder below results/. */
  readonly name: string;
  /** Where its runs are stored. */
  readonly dir: string;
  /** The results folder, written like the folders of the runs, and the CI artifact that holds it. */
  readonly root?: string;
  readonly artifact?: string;
  /** The path of `index.html`, if it was written. */
  readonly page?: string;
  /** The values of `batch` in the rows of its runs: one for each shard. */
  readonly ids?: readonly string[];
  /** "2/3" if this is one shard. */
  readonly shard?: string;
  /** Only for collected results. Each shard has its seed and command, which are shown instead of the batch's. */
  readonly shards?: readonly { readonly name: string; readonly seed: number; readonly command: string }[];
  /** A batch with a problem has not passed, whatever its runs say. */
  readonly problems?: readonly BatchProblem[];
  readonly revision?: string;
  readonly started: Date;
  readonly durationMs: number;
  readonly runs: readonly ReportedRun[];
  /** The names of the runs that were not started. `leftOutWhy` has the reason. */
  readonly leftOut: readonly string[];
  readonly leftOutWhy: string;
  readonly flaky: readonly FlakyEntry[];
  /** The base for all other seeds. `command` repeats the whole batch. */
  readonly seed: number;
  readonly command: string;
}

/** Returns the verdict history of a run's entry if the entry is flaky. */
export function flakinessOf(
  { entry }: Pick<ReportedRun, 'entry'>,
  { flaky }: Pick<ReportedBatch, 'flaky'>,
): FlakyEntry | undefined {
  return flaky.find((known) => known.entry === entry);
}

/** Compares a verdict with the expected one. */
export function outcomeOf(verdict: RunVerdict, expected: ReportedRun['expected']): ReportedRun['outcome'] {
  if (verdict === 'crashed' || verdict === 'interrupted') return verdict;
  if (verdict === expected) return 'passed';
  return verdict === 'unknown' && expected === 'valid' ? 'unknown' : 'failed';
}

/** Returns the verdict as one word. */
export function verdictOf({
  verdict,
  kind,
  interrupted,
}: Pick<StoredResults, 'verdict' | 'kind' | 'interrupted'>): RunVerdict {
  if (verdict === 'invalid') return kind === 'liveness' ? 'stuck' : 'invalid';
  return interrupted ? 'interrupted' : verdict;
}
