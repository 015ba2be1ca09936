import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { OWN_NODES } from '../../../src/control/ownership.js';
import { USUAL_TRAITS } from '../../../src/history/harm.js';
import { groupBy } from '../../../src/history/group-by.js';
import { Random } from '../../../src/random/random.js';
import { writeRecord, type BatchRecord } from '../../../runner/store/batch-record.js';
import { batchId } from '../../../runner/store/latest-night.js';
import { FILES } from '../../../runner/store/run-folder.js';
import { appendLines } from '../../../runner/store/run-index.js';
import { runRow, type RunRow } from '../../../runner/store/run-row.js';
import type { StoredPlan, StoredResults, StoredRun } from '../../../runner/store/schema.js';

export interface StoredRunsOptions {
  readonly count: number;
  readonly seed?: number;
  /** Whether to add the runs to the index. Defaults to true. */
  readonly index?: boolean;
  /** The number of suites, and of entries in each. Every entry runs once a night. Defaults to 1 and 4. */
  readonly suites?: number;
  readonly entries?: number;
  /** Only this many of the latest runs get files. The folders of the others are `empty`, or `gone`. */
  readonly older?: { readonly after: number; readonly are: 'empty' | 'gone' };
  /** Whether each night of a suite is a batch with a record. */
  readonly records?: boolean;
}

/** The entries of a nightly suite. Each runs once a night. */
const ENTRIES = [
  { entry: 'register under partitions', workload: 'register', nemeses: ['partition'] },
  { entry: 'append under crashes', workload: 'append', nemeses: ['kill', 'pause'] },
  { entry: 'queue, everything', workload: 'queue', nemeses: ['partition', 'kill', 'pause', 'slow', 'disk'] },
  { entry: 'set, no faults', workload: 'set', nemeses: [] },
] as const;
const FIRST_NIGHT = Date.UTC(2026, 0, 5, 1, 30);
const DAY_MS = 24 * 3_600_000;
const NIGHT_MS = 6 * 3_600_000;

/**
 * Generates the runs of many nights from a seed and returns their folders. They have realistic figures but no
 * histories, and are meant for testing and benchmarking lists.
 */
export function storeRuns(root: string, options: StoredRunsOptions): readonly string[] {
  const { count, seed = 1, index = true, suites = 1, entries = ENTRIES.length, older, records = false } = options;
  const random = Random.fromSeed(seed).fork('stored runs');
  const perNight = suites * entries;
  const gapMs = Math.min(600_000, Math.floor(NIGHT_MS / perNight));
  const rows = Array.from({ length: count }, (_, number) => {
    const [night, place] = [Math.floor(number / perNight), number % perNight];
    const started = FIRST_NIGHT + night * DAY_MS + place * gapMs;
    const { entry, ...test } = ENTRIES[(place % entries) % ENTRIES.length] ?? ENTRIES[0];
    const plan = planOf(numbered('nightly', Math.floor(place / entries)), test, random);
    const run: StoredRun = {
      format: 1,
      id: `fl-${number}`,
      version: '0.1.0',
      started: new Date(started).toISOString(),
      controllerPid: 1,
      argv: [],
      revision: revisionOf(night),
      entry: numbered(entry, Math.floor((place % entries) / ENTRIES.length)),
      ...(records ? { batch: batchId(new Date(started - (place % entries) * gapMs), 1, undefined) } : {}),
    };
    const results = resultsOf(run.id, random, night);
    const dir = `${plan.suite}/${run.started.replace(/[-:]/g, '')}-${plan.seed}`;
    const folder = older === undefined || number >= count - older.after ? 'full' : older.are;
    if (folder !== 'gone') mkdirSync(join(root, dir), { recursive: true });
    if (folder === 'full')
      for (const [name, value] of [
        [FILES.plan, plan],
        [FILES.run, run],
        [FILES.results, results],
      ] as const)
        writeFileSync(join(root, dir, name), JSON.stringify(value));
    return runRow(dir, plan, run, results);
  });
  if (index) appendLines(root, rows);
  for (const [id, runs] of groupBy(rows, ({ batch }) => batch))
    if (id !== undefined) writeRecord(root, recordOf(id, runs));
  return rows.map(({ dir }) => dir);
}

function numbered(name: string, number: number): string {
  return number === 0 ? name : `${name}-${number + 1}`;
}

function recordOf(id: string, rows: readonly [RunRow, ...RunRow[]]): BatchRecord {
  const [{ suite, started, revision = '' }] = rows;
  const command = 'faultline test --suite nightly.yaml';
  const runs = rows.map(({ entry = '', headline, seed, durationMs, dir }) => {
    const passed = { verdict: 'valid', expected: 'valid', outcome: 'passed' } as const;
    return { name: entry, entry, ...passed, headline, seed, durationMs, dir, command };
  });
  const [planned, shard] = [runs.map(({ name }) => name), { part: 1, of: 1 }];
  return {
    format: 1,
    id,
    suite,
    revision,
    shard,
    started,
    durationMs: 0,
    seed: 1,
    command,
    planned,
    runs,
    exitCode: 0,
  };
}

/** Every fifth night repeats the previous revision. */
function revisionOf(night: number): string {
  return (0x5eed00 + (night % 5 === 4 ? night - 1 : night) * 7919).toString(16);
}

function planOf(suite: string, test: Omit<(typeof ENTRIES)[number], 'entry'>, random: Random): StoredPlan {
  const { workload, nemeses } = test;
  const seed = random.int(100_000);
  return {
    format: 1,
    seed,
    suite,
    system: 'paxos',
    systemOptions: {},
    bugs: [],
    cluster: 'local',
    ownership: OWN_NODES,
    nodes: 5,
    workload,
    nemeses: [...nemeses],
    nemesisTraits: USUAL_TRAITS,
    timeMs: 30_000,
    concurrency: 10,
    rate: 100,
    callTimeoutMs: 2000,
    livenessBoundMs: 15_000,
    keepData: false,
    command: `faultline test --workload ${workload} --seed ${seed}`,
  };
}

function resultsOf(runId: string, random: Random, night: number): StoredResults {
  const fate = random.int(20);
  const [verdict, kind] =
    fate === 0
      ? (['invalid', 'safety'] as const)
      : fate === 1
        ? (['invalid', 'liveness'] as const)
        : fate === 2
          ? (['unknown', 'coverage'] as const)
          : (['valid', undefined] as const);
  const ok = 2400 + random.int(500);
  // Simulate a gradual drift and an occasional slow night.
  const p50Ms = 3 + night / 60 + random.float() * (random.int(12) === 0 ? 6 : 0.8);
  const summary =
    verdict === 'valid'
      ? 'nothing that a correct system could not have answered'
      : 'read 3 saw a value that write 4 had replaced';
  const seen = { observed: true, evidence: 'n1 lost 12 messages from n3' };
  return {
    format: 1,
    runId,
    verdict,
    ...(kind === undefined ? {} : { kind }),
    headline: summary,
    checkers: [
      {
        name: 'linearizable',
        judges: 'safety',
        valid: kind !== 'safety',
        summary,
        anomalies: kind === 'safety' ? [{ kind: 'stale-read', message: summary, ops: [12, 13] }] : [],
      },
    ],
    operations: ['read', 'write', 'cas'].map((f) => ({
      f,
      ok: Math.round(ok / 3),
      fail: random.int(40),
      info: random.int(9),
      p50Ms,
      p99Ms: p50Ms * 14,
      maxMs: 900,
    })),
    figures: {
      okPerSecond: ok / 30,
      p50Ms,
      p99Ms: p50Ms * (10 + random.int(8)),
      okDuringFaults: 0.8,
      okOtherwise: 0.99,
      recoveryMs: kind === 'liveness' ? null : 200 + random.int(900),
    },
    livenessBoundMs: 15_000,
    events: ok * 2 + 200,
    faults: [
      {
        nemesis: 'partition',
        kind: 'majority-minority',
        targets: ['n1', 'n2'],
        fromMs: 3000,
        toMs: 6200,
        effect: seen,
        healed: seen,
      },
    ],
    leaderChanges: random.int(5),
    nodes: [],
    exercised: { elections: random.int(30), snapshots: random.int(3) },
    troubles: [],
    interrupted: false,
    durationMs: 34_000 + random.int(2000),
    checkMs: 120,
  };
}
