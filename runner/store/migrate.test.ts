import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { answerOf } from '../report/answer.js';
import { earlyEndText } from '../report/rounds.js';
import { syntheticRun } from '../report/testing/synthetic-run.js';
import { familiesOf } from './families.js';
import { FILES, RunFolder } from './run-folder.js';
import { parseRows } from './run-index.js';
import { runRow, type RunRow } from './run-row.js';

const { plan: PLAN, results: RESULTS } = syntheticRun({ seed: 1, operations: 10 });
const { ownership: _ownership, nemesisTraits: _traits, ...OLD_PLAN } = PLAN;
const { livenessBoundMs: _boundMs, ...OLD_RESULTS } = RESULTS;

function emptyRun(): RunFolder {
  const root = mkdtempSync(join(tmpdir(), 'faultline-migrate-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  return RunFolder.create({ root, suite: 'suite', seed: 1, started: new Date(0) });
}

function stored(plan: object, results: object = RESULTS): RunFolder {
  const folder = emptyRun();
  folder.writeJson(FILES.plan, plan);
  folder.writeJson(FILES.results, results);
  return folder;
}

it('the results of a run that a monitor of --fail-fast ended still say that it ended early', () => {
  const results = stored(PLAN, { ...RESULTS, durationMs: 7000, endedEarly: { event: 3, message: 'read 2' } }).results();
  expect(results).toEqual({ ...RESULTS, durationMs: 7000, shortenedToMs: 7000 });
  expect(earlyEndText(results)).toMatch(/^The load ended after 7.* because of a violation/);
});

describe('a stored plan', () => {
  const planWith = (fields: object) => stored({ ...OLD_PLAN, ...fields }).plan();
  const round = (sequence: string, step = {}) => ({
    sequence,
    steps: [{ fault: 'partition/leader', at: 'leader', to: { plus: 1 }, ...step }],
    calm: 0,
  });

  it('of today stays as it is, whatever its names suggest', () => {
    const plan = { ...PLAN, cluster: 'attach', nemesisTraits: { kill: { needs: ['pause'] } } };
    expect(stored(plan).plan()).toEqual(plan);
  });

  it.each([
    ['local', {}, 'ours', 'disposable'],
    ['of-a-plug-in', {}, 'ours', 'disposable'],
    ['attach', {}, 'borrowed', 'users'],
    ['kube', {}, 'borrowed', 'users'],
    ['at', {}, 'out-of-reach', 'users'],
    ['at', { start: 'npm start' }, 'ours', 'users'],
  ])('learns whose the nodes of %s with %j are', (cluster, deployment, processes, data) => {
    const deployed = { name: 'db', deployment, instances: [], spared: [] };
    expect(planWith({ cluster, deployed }).ownership).toEqual({ processes, data });
  });

  it('that stopped early is checked during its load, and may run longer', () => {
    expect(stored({ ...PLAN, stopsEarly: true }).plan()).toEqual({
      ...PLAN,
      checksDuringLoad: true,
      mayRunLonger: true,
    });
  });

  it('gets the traits of its built-in nemeses, and none for those of a plug-in', () => {
    expect(planWith({ nemeses: ['power', 'mine'] }).nemesisTraits).toEqual({
      power: { needs: ['kill', 'power-loss'], stateLabel: 'without power' },
      mine: { needs: [] },
    });
  });

  it('gets no timing, because nothing in it tells how the system fails over', () => {
    expect(planWith({})).not.toHaveProperty('timing');
  });

  it('has the faults of its script in one round', () => {
    const value = { kind: 'one', order: ['n2', 'n1'] };
    const plan = planWith({ script: { load: [], faults: [{ nemesis: 'kill', atMs: 10, untilMs: 30.5, value }] } });
    const steps = [{ fault: 'kill', value, at: 'any', from: { atMs: 10 }, to: { atMs: 30.5 } }];
    expect(plan.script).toEqual({ load: [], round: { sequence: 'script', steps, calm: 0 } });
    expect(stored(plan).plan()).toEqual(plan);
    expect(planWith({ script: { faults: [] } }).script?.round?.steps).toEqual([]);
    expect(planWith({ script: {} }).script).toEqual({});
  });

  it('aims at any node instead of an arbiter', () => {
    const { rounds } = planWith({ rounds: [round('cut', { at: 'arbiter', beside: 'arbiter' })] });
    expect(rounds).toEqual([round('cut', { at: 'any', beside: 'any' })]);
  });

  it.each([
    [{ timeMs: 40_000 }, 10_000, 10_000],
    [{ timeMs: 40_000, leastTimeMs: 20_000 }, 120_000, 30_000],
  ])('with %j has its rounds for shards in families, beside its list', (lengths, reportedMs, hiddenMs) => {
    const shardRounds = [round('shards', { with: { inside: true } })];
    const plan = planWith({ ...lengths, rounds: [round('freeze'), round('depose')], shardRounds });
    const owed = (fault: string) => [{ owed: 'once', steps: [{ fault }] }];
    expect(plan).not.toHaveProperty('shardRounds');
    expect(familiesOf(plan).filter(({ rounds }) => rounds.length > 0)).toMatchObject([
      { name: 'rounds', rounds: [{ sequence: 'freeze' }, { sequence: 'depose' }] },
      { where: 'each-group', budgetMs: reportedMs, rounds: owed('partition/leader') },
      { where: 'each-node', budgetMs: hiddenMs, isCapped: true, rounds: owed('partition/one-from-two') },
    ]);
    // A replay stores the plan again.
    expect(stored(plan).plan()).toEqual(plan);
  });

  it('of a system that did not start opens, although its file says nothing about nodes and faults', () => {
    const folder = emptyRun();
    folder.writePlan({ ...PLAN, nemeses: [], unstarted: true });
    const file: unknown = JSON.parse(readFileSync(folder.path(FILES.plan), 'utf8'));
    expect(file).toEqual({ ...OLD_PLAN, nemeses: [], unstarted: true });
    expect(folder.plan()).toMatchObject({ ownership: PLAN.ownership, nemesisTraits: {} });
  });
});

describe('stored results', () => {
  const FINDING = { kind: 'wrong', message: 'Wrong.', ops: [0] };
  const LIVENESS = { name: 'liveness', judges: 'liveness', valid: true, summary: '', anomalies: [] };
  const invalid = (fields: object) => {
    const checker = { name: 'old', judges: 'safety', valid: false, summary: '', anomalies: [FINDING], ...fields };
    const checkers = [checker, { ...LIVENESS, details: { boundMs: 1234 } }];
    return { ...OLD_RESULTS, verdict: 'invalid', kind: 'safety', checkers };
  };
  const opened = (results: object) => stored(OLD_PLAN, results).results();

  it.each([
    ['2 of 22 keys affected', { keys: 22 }, ['a', 'b', 'a']],
    ['3 of 1,200 writes lost', { lost: 3, acknowledged: 1200 }, []],
    ['1 finding', { lost: 0, acknowledged: 1200 }, []],
    ['1 finding', { keys: 1 }, []],
    ['2 keys affected', { keys: 'many' }, ['a', 'b']],
  ])('keep the extent "%s"', (extent, details, keys) => {
    const anomalies = keys.length === 0 ? [FINDING] : keys.map((key) => ({ ...FINDING, key }));
    expect(answerOf(opened(invalid({ details, anomalies }))).extent[0]).toBe(extent);
  });

  it.each([
    { anomalies: [{ ...FINDING, culprit: 'n1', key: null, edges: [[1, 2], { from: 0, to: 1 }] }] },
    { anomalies: [{ ...FINDING, ops: [null, 0, null] }] },
    { summary: undefined, reason: 'too slow', figures: [{ label: 'share', value: null }], details: [1] },
  ])('open without the misshapen fields of %j', (fields) => {
    expect(opened(invalid(fields))).toEqual(opened(invalid({})));
  });

  it('are refused if a verdict is misshapen', () => {
    expect(() => opened(invalid({ valid: 'no' }))).toThrow('checkers.0.valid');
  });

  it("have the bound for recovery that was checked, or else the plan's", () => {
    expect(opened(invalid({})).livenessBoundMs).toBe(1234);
    expect(opened({ ...OLD_RESULTS, checkers: [] }).livenessBoundMs).toBe(PLAN.livenessBoundMs);
  });

  it('get no count of acknowledged writes, because none was taken', () => {
    expect(opened({ ...invalid({}), acknowledgedWrites: undefined })).not.toHaveProperty('acknowledgedWrites');
  });

  it('of today stay as they are, whatever their details say', () => {
    const current = { ...invalid({ details: { keys: 22 } }), livenessBoundMs: 5 };
    expect(opened(current)).toEqual(current);
  });
});

describe('a row of the index', () => {
  /** The lengths in the row of a run, if its line has only these. */
  function lengthsOf(lengths: Partial<RunRow>, { results = RESULTS, isGone = false } = {}) {
    const { dir } = stored(OLD_PLAN, results);
    const root = dirname(dirname(dir));
    const { loadMs: _load, plannedMs: _planned, ...row } = runRow(relative(root, dir), PLAN, undefined, results);
    if (isGone) rmSync(dir, { recursive: true });
    const [read] = parseRows(Buffer.from(JSON.stringify({ ...row, ...lengths })), root);
    return [read?.loadMs, read?.plannedMs];
  }

  it('keeps the lengths that it has', () => {
    expect(lengthsOf({ loadMs: 7, plannedMs: 5 })).toEqual([7, 5]);
  });

  it('takes the length of its load for the planned one', () => {
    expect(lengthsOf({ loadMs: 7 })).toEqual([7, 7]);
  });

  it("gets both from its run's files", () => {
    expect(lengthsOf({})).toEqual([PLAN.timeMs, PLAN.timeMs]);
  });

  it('gets none if the load ended early, or if the files are gone', () => {
    expect(lengthsOf({}, { results: { ...RESULTS, shortenedToMs: 1 } })).toEqual([undefined, undefined]);
    expect(lengthsOf({}, { isGone: true })).toEqual([undefined, undefined]);
  });
});
