import { basename, relative } from 'node:path';
import { z } from 'zod';
import { counts } from '../shared/counted-faults.js';
import { defined } from '../shared/defined.js';
import { runFindings, runFindingsSchema } from './run-findings.js';
import { FILES, type RunFolder } from './run-folder.js';
import { resultsSchema, type StoredPlan, type StoredResults, type StoredRun } from './schema.js';
import { crashHeadline, readCrash } from './crash.js';
import { NodeNames } from './node-names.js';

/** A row of the index: the summary of a run that lists show. */
export const runRowSchema = z.object({
  /** Its folder, relative to the results folder, with slashes. */
  dir: z.string(),
  suite: z.string(),
  /** The wall-clock time in ISO 8601. Empty if unknown. */
  started: z.string(),
  /** `unfinished` means that there are no results: the run is still running, crashed or was killed. */
  verdict: z.enum(['valid', 'invalid', 'unknown', 'unfinished']),
  kind: z.enum(['safety', 'liveness', 'coverage']).exactOptional(),
  /** The run was interrupted, so its verdict carries little weight. */
  interrupted: z.boolean().exactOptional(),
  /** An error ended the run; the headline names it. The verdict is then `unfinished`. */
  crashed: z.boolean().exactOptional(),
  headline: z.string(),
  /** The headline with the user's names for the nodes, if that differs. */
  namedHeadline: z.string().exactOptional(),
  besidesKnown: resultsSchema.shape.besidesKnown,
  findings: runFindingsSchema.exactOptional(),
  seed: z.number(),
  system: z.string(),
  cluster: z.string(),
  nodes: z.number(),
  workload: z.string(),
  nemeses: z.array(z.string()),
  /** Set if the user left the choice of faults open, so that `nemeses` varies from one run of a command to the next. */
  hasDefaultFaults: z.literal(true).exactOptional(),
  bugs: z.array(z.string()),
  /** The number of client operations. */
  operations: z.number(),
  /** The number of injected faults. `bit` is the number that took effect. */
  faults: z.number(),
  bit: z.number(),
  /** See `playedFaults`. */
  played: z.array(z.string()).readonly().exactOptional(),
  durationMs: z.number(),
  /** The length of the load phase, if it lasted for its planned time. */
  loadMs: z.number().exactOptional(),
  /** The length that the plan gives it. Rounds make the load a little shorter, or much longer. */
  plannedMs: z.number().exactOptional(),
  okPerSecond: z.number().nullable(),
  p50Ms: z.number().nullable(),
  p99Ms: z.number().nullable(),
  recoveryMs: z.number().nullable(),
  revision: z.string().exactOptional(),
  entry: z.string().exactOptional(),
  /** In place of `entry`, for the further runs that the entry's search has stored. They are not its verdict. */
  foundBy: z.string().exactOptional(),
  batch: z.string().exactOptional(),
  expected: z.enum(['invalid', 'stuck']).exactOptional(),
});
export type RunRow = z.infer<typeof runRowSchema>;

const NO_MEASUREMENTS = {
  operations: 0,
  faults: 0,
  bit: 0,
  durationMs: 0,
  okPerSecond: null,
  p50Ms: null,
  p99Ms: null,
  recoveryMs: null,
};

/** A folder's name starts with its creation time: `20261218T004039.123Z-7`. */
const CREATION_TIME = /^(\d{8})T(\d\d)(\d\d)(\d\d\.\d+)Z/;

/** The verdict in a word: `stuck` for a run that was safe but made no progress. */
export function verdictWord({ verdict, kind, crashed }: Pick<RunRow, 'verdict' | 'kind' | 'crashed'>): string {
  if (crashed === true) return 'crashed';
  return verdict === 'invalid' && kind === 'liveness' ? 'stuck' : verdict;
}

/** Sorts runs, oldest first. */
export function byStart(a: Pick<RunRow, 'started'>, b: Pick<RunRow, 'started'>): number {
  if (a.started === b.started) return 0;
  return a.started < b.started ? -1 : 1;
}

/** The row of a stored run, read from its files. Throws FaultlineError `stored-file` if they are damaged. */
export function rowOf(folder: RunFolder, root: string): RunRow {
  const run = folder.has(FILES.run) ? folder.run() : undefined;
  const results = folder.has(FILES.results) ? folder.results() : undefined;
  const row = runRow(relative(root, folder.dir), folder.plan(), run, results);
  const crash = results === undefined ? readCrash(folder) : undefined;
  return crash === undefined ? row : crashedRow(row, crash);
}

/** Marks the row of an unfinished run as crashed with this error. */
export function crashedRow(row: RunRow, message: string): RunRow {
  return { ...row, crashed: true, headline: crashHeadline(message) };
}

/** The row of a run that a search has stored beside the one that stands for its entry. */
export function withoutEntry({ entry, ...row }: RunRow): RunRow {
  return { ...row, ...defined({ foundBy: entry }) };
}

/** Builds the row of a run from data that is already in memory. */
export function runRow(
  dir: string,
  plan: StoredPlan,
  run: StoredRun | undefined,
  results: StoredResults | undefined,
): RunRow {
  const { suite, seed, system, cluster, nodes, workload, nemeses, bugs } = plan;
  return {
    dir: dir.replaceAll('\\', '/'),
    suite,
    started: run?.started ?? startedOf(dir),
    verdict: results?.verdict ?? 'unfinished',
    ...defined({ kind: results?.kind }),
    ...(results?.interrupted === true ? { interrupted: true } : {}),
    ...(results === undefined ? { headline: '' } : headlinesOf(results)),
    ...defined({ besidesKnown: results?.besidesKnown, findings: results && runFindings(results) }),
    seed,
    system,
    cluster,
    nodes: plan.unstarted === true ? 0 : nodes,
    workload,
    nemeses,
    ...(plan.sequences !== undefined && plan.namesNemeses !== true && { hasDefaultFaults: true }),
    bugs,
    ...(results === undefined ? NO_MEASUREMENTS : measurementsOf(results, plan)),
    ...defined({ revision: run?.revision, entry: run?.entry, batch: run?.batch, expected: run?.expected }),
  };
}

function headlinesOf(results: StoredResults): Pick<RunRow, 'headline' | 'namedHeadline'> {
  const { headline } = results;
  const namedHeadline = new NodeNames(results).text(headline);
  return namedHeadline === headline ? { headline } : { headline, namedHeadline };
}

function measurementsOf(results: StoredResults, plan: StoredPlan) {
  const { operations, faults, durationMs, interrupted, rounds, figures } = results;
  const hasFullLoad = !interrupted && !hasEndedEarly(results) && results.shortage === undefined;
  return {
    operations: operations.reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0),
    faults: faults.length,
    bit: faults.filter(({ effect }) => effect?.observed === true).length,
    ...defined({ played: playedFaults(plan, results) }),
    durationMs,
    ...(hasFullLoad && { loadMs: rounds?.loadMs ?? plan.timeMs, plannedMs: plan.timeMs }),
    okPerSecond: figures?.okPerSecond ?? null,
    p50Ms: figures?.p50Ms ?? null,
    p99Ms: figures?.p99Ms ?? null,
    recoveryMs: figures?.recoveryMs ?? null,
  };
}

/** The nemeses whose faults took effect and could have exposed a bug. Undefined for a simulated run. */
export function playedFaults({ world }: StoredPlan, { faults }: StoredResults): readonly string[] | undefined {
  if (world !== undefined) return undefined;
  return [...new Set(faults.filter(counts).map(({ nemesis }) => nemesis))];
}

function startedOf(dir: string): string {
  const [, date, hours, minutes, seconds] = CREATION_TIME.exec(basename(dir)) ?? [];
  return date === undefined
    ? ''
    : `${date.slice(0, 4)}-${date.slice(4, 6)}-${date.slice(6)}T${hours}:${minutes}:${seconds}Z`;
}

/** Whether a violation ended the load, so that its length says nothing about the plan. */
export function hasEndedEarly({ shortenedToMs, rounds }: Partial<StoredResults>): boolean {
  return shortenedToMs !== undefined || rounds?.shortened === true;
}
