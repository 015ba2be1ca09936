import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Random } from '../../../src/random/random.js';
import { FILES } from '../../store/run-folder.js';
import { INDEX_FILE } from '../../store/run-index.js';
import { runRow } from '../../store/run-row.js';
import type { StoredPlan, StoredResults, StoredRun } from '../../store/schema.js';

export interface StoredRunsOptions {
  readonly count: number;
  readonly seed?: number;
  /** Whether to add the runs to the index. Defaults to true. */
  readonly index?: boolean;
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

/**
 * Generates the runs of many nights from a seed and returns their folders. They have realistic figures but no
 * histories, and are meant for testing and benchmarking lists.
 */
export function storeRuns(root: string, { count, seed = 1, index = true }: StoredRunsOptions): readonly string[] {
  const random = Random.fromSeed(seed).fork('stored runs');
  const rows: string[] = [];
  const dirs = Array.from({ length: count }, (_, number) => {
    const night = Math.floor(number / ENTRIES.length);
    const started = new Date(FIRST_NIGHT + night * DAY_MS + (number % ENTRIES.length) * 600_000);
    const plan = planOf(number, random);
    const run: StoredRun = {
      format: 1,
      id: `fl-${number}`,
      version: '0.1.0',
      started: started.toISOString(),
      controllerPid: 1,
      argv: [],
      revision: revisionOf(night),
      entry: ENTRIES[number % ENTRIES.length]?.entry ?? '',
    };
    const results = resultsOf(run.id, random, night);
    const dir = `nightly/${run.started.replace(/[-:]/g, '')}-${plan.seed}`;
    mkdirSync(join(root, dir), { recursive: true });
    for (const [name, value] of [
      [FILES.plan, plan],
      [FILES.run, run],
      [FILES.results, results],
    ] as const)
      writeFileSync(join(root, dir, name), JSON.stringify(value));
    if (index) rows.push(`${JSON.stringify(runRow(dir, plan, run, results))}\n`);
    return dir;
  });
  if (index) appendFileSync(join(root, INDEX_FILE), rows.join(''));
  return dirs;
}

/** Every fifth night repeats the previous revision. */
function revisionOf(night: number): string {
  return (0x5eed00 + (night % 5 === 4 ? night - 1 : night) * 7919).toString(16);
}

function planOf(number: number, random: Random): StoredPlan {
  const { workload, nemeses } = ENTRIES[number % ENTRIES.length] ?? ENTRIES[0];
  const seed = random.int(100_000);
  return {
    format: 1,
    seed,
    suite: 'nightly',
    system: 'paxos',
    systemOptions: {},
    bugs: [],
    cluster: 'local',
    nodes: 5,
    workload,
    nemeses: [...nemeses],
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
