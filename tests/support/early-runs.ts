/** Simulated runs that end early as real ones do. Their interim checks run on this thread, in virtual time. */
import { History } from '../../src/history/history.js';
import { RunningJudge } from '../../runner/run/judge/interim.js';
import type { RunParts } from '../../runner/run/record/provision.js';
import { recordRun } from '../../runner/run/record/record.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { CALM_MS } from '../../runner/store/timing.js';
import { phaseOf } from '../../src/history/notes.js';
import type { Op } from '../../src/internal.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { checkedParts, judgeRun, planRun, targetOf } from './implied-target.js';

/** A plan for three simulated nodes with the fields that a real run without --time has. */
export function earlyPlan(options: Partial<TestOptions>, seed = 1): StoredPlan {
  const plan = planRun({ cluster: 'sim', nodes: 3, rate: 50, ...options }, seed, 0);
  return { ...plan, checksDuringLoad: true, mayRunLonger: true, calmMs: CALM_MS };
}

/** `change` may replace parts of the run. It gets the history, which grows during the run. */
export async function earlyRun(
  plan: StoredPlan,
  change: (parts: RunParts, ops: readonly Op[]) => Partial<RunParts> = () => ({}),
) {
  const ops: Op[] = [];
  const parts = { ...checkedParts(plan), interim: new RunningJudge(targetOf(plan), plan) };
  const sinks = { runId: 'sim', runDir: '/run', event: (op: Op) => ops.push(op) };
  const outcome = await recordRun(plan, { ...parts, ...change(parts, ops) }, sinks, new AbortController().signal);
  const results = await judgeRun(plan, History.from(ops), { ...outcome, runId: 'sim', durationMs: 0 });
  const kinds = results.checkers.flatMap(({ valid, anomalies }) => (valid === false ? anomalies : []));
  return {
    ...results,
    ops,
    phases: ops.flatMap((op) => phaseOf(op) ?? []),
    kinds: [...new Set(kinds.map(({ kind }) => kind))],
    /** The time of the first such event in milliseconds, or NaN. */
    msOf: (matches: (op: Op) => boolean): number => (ops.find(matches)?.time ?? NaN) / 1e6,
  };
}
