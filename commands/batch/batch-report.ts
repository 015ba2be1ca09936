import { dirname, resolve } from 'node:path';
import { EXIT } from '../../src/errors.js';
import { groupBy } from '../../src/history/group-by.js';
import type { Shard } from '../../src/options/test-options.js';
import type { BatchProblem, ReportedBatch, ReportedRun } from '../../runner/report/batch.js';
import { distinctFindings, storedRunsOf } from '../../runner/report/distinct-findings.js';
import { withDirs } from '../../runner/report/search-notes.js';
import { shortPath } from '../../runner/run/report.js';
import { defined } from '../../runner/shared/defined.js';
import { andList, plural } from '../../runner/shared/text.js';
import type { BatchRecord, RecordedRun } from '../../runner/store/batch-record.js';
import { sinceMatching } from '../../runner/store/since.js';
import type { SuiteHistory } from '../../runner/store/suite-history.js';

/** The results folder that a report refers to, with what its index says. */
export interface ReportSource {
  readonly root: string;
  readonly artifact: string | undefined;
  readonly history: SuiteHistory;
  /** The sums of the searches that shards have divided, by name. */
  readonly joined?: ReadonlyMap<string, RecordedRun | undefined>;
}

/** The report on one command, or on the shards of one night. Runs are listed in the order of the suite. */
export function reportOf(records: readonly [BatchRecord, ...BatchRecord[]], source: ReportSource): ReportedBatch {
  const [{ suite, revision, seed }] = records;
  const root = shortPath(resolve(source.root));
  const all = records.flatMap(slotsOf).sort((a, b) => a.position - b.position);
  const slots = [...groupBy(all, ({ name }) => name)].flatMap(([name, same]) =>
    source.joined?.has(name) === true
      ? { ...(same.find(({ run }) => run === undefined) ?? same[0]), run: source.joined.get(name) }
      : same,
  );
  const runs = slots
    .flatMap(({ run }) => run ?? [])
    .map((recorded) => {
      const run = withPlaces(recorded, (dir) => shortPath(resolve(root, dir)), false);
      delete run.row;
      return { ...run, ...defined({ since: sinceFor(run, source.history.since(run.entry)) }) };
    });
  const leftOut = slots.filter(({ run }) => run === undefined);
  return {
    name: suite,
    ids: records.map(({ id }) => id),
    root,
    runs,
    seed,
    ...defined({ revision, artifact: source.artifact }),
    dir: folderOf(runs, root),
    started: new Date(Math.min(...records.map(({ started }) => Date.parse(started)))),
    durationMs: Math.max(...records.map(({ durationMs }) => durationMs)),
    command: records.map(({ command }) => command).join('; '),
    leftOut: leftOut.map(({ name }) => name),
    leftOutWhy: [...new Set(leftOut.map(({ why }) => why))].join(', or '),
    flaky: source.history.flaky(),
    problems: records.flatMap(problemsOf),
  };
}

/** The run with other names for its folders. A folder for which `place` has no name is left out. */
export function withPlaces(
  { dir, search, further, ...run }: RecordedRun,
  place: (dir: string) => string | undefined,
  keepsScenarios = true,
): RecordedRun {
  const placed = further?.map(({ dir: own, ...finding }) => ({ ...finding, ...defined({ dir: own && place(own) }) }));
  return {
    ...run,
    ...defined({ dir: dir && place(dir), search: search && withDirs(search, place, keepsScenarios), further: placed }),
  };
}

export function shardText({ part, of }: Shard): string {
  return `${part}/${of}`;
}

/** "shard 2/3", or the name of the suite if it is not divided. */
export function batchName({ suite, shard }: Pick<BatchRecord, 'suite' | 'shard'>): string {
  return shard.of === 1 ? suite : `shard ${shardText(shard)}`;
}

/** Each planned run with its position in the whole suite, and its result or why it has none. */
function slotsOf({ planned, positions, runs, shard, stopped, exitCode }: BatchRecord) {
  const byName = new Map(runs.map((run) => [run.name, run]));
  const why = stopped ?? (exitCode === undefined ? 'the command did not finish' : 'the command was interrupted');
  const positionOf = (index: number): number => positions?.[index] ?? index * shard.of + shard.part - 1;
  return planned.map((name, index) => ({ name, run: byName.get(name), why, position: positionOf(index) }));
}

function problemsOf(record: BatchRecord): readonly BatchProblem[] {
  const { exitCode, runs, planned, current, alsoCurrent = [] } = record;
  if (exitCode !== undefined && exitCode !== EXIT.interrupted) return [];
  const done = runs.filter(({ outcome }) => outcome !== 'interrupted').length;
  const state = exitCode === undefined ? 'did not finish: it was killed or is still running' : 'was interrupted';
  const started = [current, ...alsoCurrent].map((name) => `"${name}"`);
  const during = current === undefined ? '' : ` and started ${andList(started)}`;
  const message = `The command ${state}. It had completed ${done} of ${plural(planned.length, 'run')}${during}.`;
  return [{ name: batchName(record), message }];
}

/** The last change of an entry's verdict is shown only beside runs that agree with it, and not for a known bug. */
function sinceFor({ verdict, outcome }: ReportedRun, text: string | undefined): string | undefined {
  return outcome === 'passed' && verdict !== 'valid' ? undefined : sinceMatching(verdict, text);
}

/** The common parent folder of the runs, or `root` if there is none, as with several workloads. */
function folderOf(runs: readonly ReportedRun[], root: string): string {
  const folders = new Set(runs.flatMap(({ dir }) => (dir === undefined ? [] : [dirname(dir)])));
  return folders.size === 1 ? ([...folders][0] ?? root) : root;
}

/** The last line that `--json` prints for a suite. */
export function closingJson(report: ReportedBatch, exitCode: number): string {
  const { name: suite, runs, leftOut, flaky, seed, revision, durationMs, command, shards, problems } = report;
  const repeat = shards === undefined ? { seed, command } : { shards };
  const findings = distinctFindings(storedRunsOf(report));
  const closing = { suite, exitCode, ...repeat, revision, durationMs, runs, findings, leftOut, flaky, problems };
  return `${JSON.stringify(closing)}\n`;
}
