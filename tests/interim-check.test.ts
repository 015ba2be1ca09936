import { expect, it } from 'vitest';
import { interimJudge } from '../app/run/judge/interim.js';
import { judgeRun } from '../app/run/judge/judge.js';
import { partsOf, planRun } from '../app/run/plan/plan.js';
import { promisedCheckers } from '../app/run/plan/promised.js';
import { recordRun } from '../app/run/record/record.js';
import { phaseOf } from '../src/history/notes.js';
import type { Op } from '../src/index.js';
import type { TestOptions } from '../src/options/test-options.js';

/** Simulates a system so slow that its load would last 150 s. */
async function slowRun(options: Partial<TestOptions>) {
  const plan = planRun(
    { cluster: 'sim', nodes: 3, schedule: ['depose'], faultLength: 6000, rate: 20, ...options },
    1,
    0,
  );
  const parts = partsOf(plan);
  const ops: Op[] = [];
  const outcome = await recordRun(
    plan,
    { ...parts, interim: interimJudge(plan, promisedCheckers(parts.workload, plan.promise)) },
    { runId: 'sim', runDir: '/run', event: (op) => ops.push(op) },
    new AbortController().signal,
  );
  return { phases: ops.map(phaseOf), ...(await judgeRun(plan, ops, { ...outcome, runId: 'sim', durationMs: 0 })) };
}

it('ends a long load after its first minute if there is a violation, and still makes the final reads', async () => {
  const { verdict, rounds, phases } = await slowRun({ bug: ['local-read'] });
  expect(verdict).toBe('invalid');
  expect(rounds?.summary).toContain('The load ended early');
  expect(rounds?.loadMs).toBeGreaterThanOrEqual(60_000);
  expect(rounds?.loadMs).toBeLessThan(140_000);
  expect(phases).toContain('final');
});

it.each(['register', 'append', 'counter'])('gives a correct system its whole load of %s', async (workload) => {
  const { verdict, rounds } = await slowRun({ workload: [workload] });
  expect(verdict).toBe('valid');
  expect(rounds?.loadMs).toBeGreaterThanOrEqual(150_000);
});
