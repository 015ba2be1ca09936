import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { OWN_NODES } from '../../src/control/ownership.js';
import { USUAL_TRAITS } from '../../src/history/harm.js';
import { FILES, RunFolder } from './run-folder.js';
import { addToIndex, INDEX_FILE, storedRuns } from './run-index.js';
import { rowOf, verdictWord } from './run-row.js';
import type { StoredPlan, StoredResults, StoredRun } from './schema.js';

const PLAN: StoredPlan = {
  format: 1,
  seed: 7,
  suite: 'nightly',
  system: 'paxos',
  systemOptions: {},
  bugs: [],
  cluster: 'local',
  ownership: OWN_NODES,
  nodes: 5,
  workload: 'register',
  nemeses: ['kill'],
  nemesisTraits: USUAL_TRAITS,
  timeMs: 1000,
  concurrency: 10,
  rate: 100,
  callTimeoutMs: 2000,
  livenessBoundMs: 15_000,
  keepData: false,
  command: 'faultline test --seed 7',
};
const RUN: StoredRun = {
  format: 1,
  id: 'fl-1',
  version: '0.1.0',
  started: '2026-12-18T00:00:00.000Z',
  controllerPid: 1,
  argv: [],
  revision: 'abc',
};
const RESULTS: StoredResults = {
  format: 1,
  runId: 'fl-1',
  verdict: 'invalid',
  kind: 'liveness',
  headline: 'Safe but stuck.',
  checkers: [],
  livenessBoundMs: 15_000,
  events: 4,
  faults: [],
  leaderChanges: 0,
  nodes: [],
  troubles: [],
  interrupted: false,
  durationMs: 5,
  checkMs: 1,
  operations: [{ f: 'read', ok: 2, fail: 1, info: 1, p50Ms: 1, p99Ms: 2, maxMs: 2 }],
  figures: { okPerSecond: 2, p50Ms: 1, p99Ms: 2, okDuringFaults: 1, okOtherwise: 1, recoveryMs: null },
};

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'faultline-index-'));
});
afterEach(() => {
  rmSync(root, { recursive: true, force: true });
});

function store(second: number, results?: StoredResults): RunFolder {
  const folder = RunFolder.create({
    root,
    suite: 'nightly',
    seed: 7,
    started: new Date(Date.UTC(2026, 11, 18, 0, 0, second)),
  });
  folder.writeJson(FILES.plan, PLAN);
  folder.writeJson(FILES.run, { ...RUN, started: new Date(Date.UTC(2026, 11, 18, 0, 0, second)).toISOString() });
  if (results !== undefined) folder.writeJson(FILES.results, results);
  return folder;
}

describe('the index of stored runs', () => {
  it('lists indexed and unindexed runs alike, oldest first', () => {
    const later = store(2, RESULTS);
    const earlier = store(1);
    const without = storedRuns(root);
    expect(without.rows.map((row) => [row.dir, verdictWord(row)])).toEqual([
      ['nightly/20261218T000001.000Z-7', 'unfinished'],
      ['nightly/20261218T000002.000Z-7', 'stuck'],
    ]);
    addToIndex(root, rowOf(later, root));
    expect(storedRuns(root)).toEqual(without);
    expect(earlier.has(FILES.results)).toBe(false);
  });

  it('prefers the row to the files, and skips torn lines', () => {
    const folder = store(1, RESULTS);
    addToIndex(root, rowOf(folder, root));
    writeFileSync(folder.path(FILES.results), 'damaged');
    writeFileSync(join(root, INDEX_FILE), `${readFileSync(join(root, INDEX_FILE), 'utf8')}{"dir":"nigh`);
    expect(storedRuns(root).rows).toHaveLength(1);
  });

  it('reports damaged runs, and omits those whose folder was removed', () => {
    const folder = store(1, RESULTS);
    addToIndex(root, rowOf(folder, root));
    rmSync(folder.dir, { recursive: true });
    writeFileSync(store(2, RESULTS).path(FILES.results), 'damaged');
    const { rows, damaged } = storedRuns(root);
    expect(rows).toEqual([]);
    expect(damaged.map(({ dir }) => dir)).toEqual(['nightly/20261218T000002.000Z-7']);
  });
});
