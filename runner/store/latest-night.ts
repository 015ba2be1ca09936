import { EXIT } from '../../src/errors.js';
import { groupBy } from '../../src/history/group-by.js';
import { defined } from '../shared/defined.js';
import { readRecord, recordFiles, type BatchRecord } from './batch-record.js';
import { byStart, type RunRow } from './run-row.js';

/** Shards that are further apart than this belong to different nights, unless a pipeline number connects them. */
export const MAX_GAP_MS = 12 * 3600 * 1000;

type BatchRun = Pick<RunRow, 'batch' | 'revision' | 'started'>;

/** The id of a batch. It ends with the shard's number, because shards in containers may have the same process id. */
export function batchId(started: Date, pid: number, shard: number | undefined): string {
  return ['batch', ...[started.getTime(), pid, shard ?? []].flat().map((number) => number.toString(36))].join('-');
}

/**
 * Takes runs, oldest first, and returns those of the latest command. If that was a shard, the latest attempts of the
 * night's other shards are included.
 */
export function latestNight<Run extends BatchRun>(runs: readonly Run[]): Run[] {
  const last = runs.at(-1);
  if (last?.batch === undefined) return runs.slice(-1);
  const isTonight = ({ revision, started }: Run): boolean =>
    revision === last.revision && Date.parse(last.started) - Date.parse(started) < MAX_GAP_MS;
  const shards = shardOf(last) === undefined ? [] : runs.filter((run) => shardOf(run) !== undefined && isTonight(run));
  const batches = new Set(new Map([...shards, last].map((run) => [shardOf(run), run.batch])).values());
  return runs.filter(({ batch }) => batches.has(batch));
}

/** Divides runs, oldest first, into nights: single commands, or the shards of one. A repeated shard starts a night. */
export function nightsOf<Run extends BatchRun>(runs: readonly Run[]): readonly (readonly Run[])[] {
  const nights: (readonly [Run, ...Run[]])[][] = [];
  for (const command of groupBy(runs, (run) => run.batch ?? run).values()) {
    const night = nights.at(-1);
    if (night?.every(([other]) => areFellowShards(other, command[0])) === true) night.push(command);
    else nights.push([command]);
  }
  return nights.map((commands) => commands.flat());
}

function areFellowShards(earlier: BatchRun, later: BatchRun): boolean {
  const first = shardOf(earlier);
  const second = shardOf(later);
  if (first === undefined || second === undefined || first === second) return false;
  return earlier.revision === later.revision && Date.parse(later.started) - Date.parse(earlier.started) < MAX_GAP_MS;
}

function shardOf({ batch }: BatchRun): string | undefined {
  return batch?.split('-')[3];
}

/** What a record says about its night. */
interface RecordedBatch extends Pick<BatchRecord, 'suite' | 'revision' | 'started'> {
  readonly file: string;
  readonly batch: string;
  readonly isComplete: boolean;
}

/** The batch records of a results folder. A record is read again only while it keeps a night incomplete. */
export class RecordedBatches {
  readonly #root: string;
  readonly #known = new Map<string, RecordedBatch>();

  constructor(root: string) {
    this.#root = root;
    this.#all();
  }

  /** Whether a command of the suite's latest night has not finished. A killed search leaves no run that shows this. */
  isIncomplete(suite: string): boolean {
    const batches = this.#all()
      .filter((batch) => batch.suite === suite)
      .sort(byStart);
    return latestNight(batches).some(({ file, isComplete }) => !isComplete && this.#read(file)?.isComplete === false);
  }

  #all(): readonly RecordedBatch[] {
    return recordFiles(this.#root).flatMap((file) => this.#known.get(file) ?? this.#read(file) ?? []);
  }

  #read(file: string): RecordedBatch | undefined {
    const record = readRecord(file);
    if (record === undefined) return undefined;
    const { id, suite, revision, started, exitCode } = record;
    const isComplete = exitCode !== undefined && exitCode !== EXIT.interrupted;
    const batch = { file, batch: id, suite, started, isComplete, ...defined({ revision }) };
    this.#known.set(file, batch);
    return batch;
  }
}
