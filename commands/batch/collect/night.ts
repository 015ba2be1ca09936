import { EXIT } from '../../../src/errors.js';
import { groupBy } from '../../../src/history/group-by.js';
import type { BatchProblem } from '../../../runner/report/batch.js';
import { plural } from '../../../runner/shared/text.js';
import type { BatchRecord } from '../../../runner/store/batch-record.js';
import { MAX_GAP_MS } from '../../../runner/store/latest-night.js';
import { batchName } from '../batch-report.js';
import { isOtherPipeline } from '../ci-environment.js';
import { isFinished, oldShards } from './old-shards.js';
import { newestFirst, type Part } from './parts.js';
import { SAME_SUITE } from './searches.js';

/** A record, and the part that holds it. */
export interface Found {
  readonly part: Part;
  readonly record: BatchRecord;
}

export interface Night {
  /** The latest attempt of each shard, in the order of the shards. */
  readonly shards: readonly Found[];
  /** Whether every shard has run to its end. */
  readonly isComplete: boolean;
  readonly problems: readonly BatchProblem[];
}

/** Picks the records of one night from the parts. `pipeline` is the one that this command runs in, if any. */
export function nightOf(parts: readonly Part[], pipeline: string | undefined): Night {
  const latest = parts.flatMap((part) => part.records.slice(0, 1).map((record) => ({ part, record })));
  const model = mostCommon(
    latest.map(({ record }) => record).filter((record) => !isOtherPipeline(record.pipeline, pipeline)),
  );
  if (model === undefined)
    return { shards: [], isComplete: false, problems: latest.map((found) => foreign(found, `pipeline ${pipeline}`)) };

  const tonight = parts
    .flatMap((part) => part.records.map((record) => ({ part, record })))
    .filter(({ record }) => isSameNight(record, model))
    .sort((a, b) => newestFirst(a.record, b.record));
  const fits = ({ record }: Found): boolean => isSameNight(record, model) && originOf(record) === originOf(model);
  const attempts = groupBy(tonight.filter(fits), ({ record }) => record.shard.part);
  const newest = [...attempts].sort(([a], [b]) => a - b).map(([, [found]]) => found);
  const old = oldShards(
    [...attempts.values()].flat().map(({ record }) => record),
    newest.map(({ record }) => record),
    pipeline,
  );
  const fresh = newest.filter(({ record }) => !old.includes(record));
  // If nothing is new, the report shows the old night with its problems.
  const shards = fresh.length > 0 ? fresh : newest;

  const misfits = [
    ...latest.filter((found) => !fits(found)),
    ...tonight.filter(({ record }) => record.suite !== model.suite),
  ];
  const unused = latest.filter((found) => fits(found) && !newest.some(({ part }) => part === found.part));
  return {
    shards,
    isComplete: fresh.length === model.shard.of && fresh.every(({ record }) => isFinished(record)),
    problems: [
      ...newest.filter(({ record }) => old.includes(record)).map(stale),
      ...[...groupBy(misfits, ({ part }) => part).values()].map(([found]) => foreign(found, describe(model))),
      ...unused.flatMap((found) => duplicate(found, attempts.get(found.record.shard.part)?.[0])),
      ...Array.from({ length: model.shard.of }, (_, index) => ({ part: index + 1, of: model.shard.of }))
        .filter(({ part }) => !attempts.has(part))
        .map((shard) => ({
          name: batchName({ ...model, shard }),
          message: 'This shard is missing: no part has its results. See the log of its job.',
        })),
      ...[...attempts.values()].flatMap(([last, ...older]) => older.flatMap((found) => hidden(found, last))),
      ...overlap(shards),
    ],
  };
}

/** Returns the newest record with the most common origin. */
function mostCommon(records: readonly BatchRecord[]): BatchRecord | undefined {
  return [...groupBy(records.toSorted(newestFirst), originOf).values()].sort((a, b) => b.length - a.length)[0]?.[0];
}

function isSameNight(record: BatchRecord, model: BatchRecord): boolean {
  if (record.pipeline !== model.pipeline || record.revision !== model.revision) return false;
  const gap = Date.parse(model.started) - Date.parse(record.started) - record.durationMs;
  return model.pipeline !== undefined || gap < MAX_GAP_MS;
}

/** Describes the properties that all shards of one night share. */
function originOf({ suite, shard, revision, pipeline }: BatchRecord): string {
  return [
    `suite "${suite}" in ${plural(shard.of, 'shard')}`,
    ...(revision === undefined ? [] : [`revision ${revision}`]),
    ...(pipeline === undefined ? [] : [`pipeline ${pipeline}`]),
  ].join(', ');
}

function describe(record: BatchRecord): string {
  return `${originOf(record)}, started ${record.started.slice(0, 16).replace('T', ' ')} UTC`;
}

function foreign({ part, record }: Found, night: string): BatchProblem {
  return {
    name: part.root,
    message: `This part has results that do not belong to this night: ${describe(record)}. This night is ${night}.`,
  };
}

function stale({ part, record }: Found): BatchProblem {
  const why = record.collected === undefined ? 'another shard has run again since' : 'they were collected before';
  return {
    name: part.root,
    message:
      `This part has the results of an earlier night, because ${why}: ${describe(record)}. Run the shard again. ` +
      'To retry a shard or to collect again, give all commands of a night the same BUILD_NUMBER.',
  };
}

/** An earlier attempt of a retried job is not a duplicate. */
function duplicate({ part, record }: Found, used: Found | undefined): readonly BatchProblem[] {
  if (used === undefined || (record.attempt ?? 1) < (used.record.attempt ?? 1)) return [];
  const message = `This part is a duplicate: ${batchName(record)} is also in ${used.part.root}, which is used.`;
  return [{ name: part.root, message }];
}

/** A later attempt replaces an earlier one only if it repeats its runs. It cannot undo a violation at one revision. */
function hidden({ part, record }: Found, { record: used }: Found): readonly BatchProblem[] {
  if (record.id === used.id) return [];
  const dropped = record.planned.find((name) => !used.planned.includes(name));
  const violation = record.runs.find(({ outcome, expected }) => outcome === 'failed' && expected === 'valid');
  const problem = (text: string): readonly BatchProblem[] => [
    { name: part.root, message: `An earlier attempt of ${batchName(record)} ${text}` },
  ];
  if (dropped !== undefined) return problem(`planned "${dropped}", which the latest attempt lacks.`);
  if (violation === undefined || record.revision === undefined || used.exitCode !== EXIT.valid) return [];
  return problem(`failed at the same revision, in "${violation.name}": ${violation.headline}`);
}

/** Shards that share a run have divided different lists, so other runs may be in none of them. */
function overlap(shards: readonly Found[]): readonly BatchProblem[] {
  const planned = shards.flatMap(({ part, record }) => record.planned.map((run) => ({ run, root: part.root })));
  const divided = groupBy(
    shards.flatMap(({ record }) => record.shares ?? []),
    ({ name }) => name,
  );
  const shared = [...groupBy(planned, ({ run }) => run).values()].find(
    (same) => same.length > 1 && same.length > (divided.get(same[0].run)?.length ?? 0),
  );
  if (shared === undefined) return [];
  const message = `Several shards planned "${shared[0].run}". ${SAME_SUITE}`;
  return [{ name: shared.map(({ root }) => root).join(', '), message }];
}
