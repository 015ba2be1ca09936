import { workloads } from '../runner/registry/built-ins.js';
import { finalReadsMs } from '../runner/run/plan/load.js';
import { planSchedule } from '../runner/run/plan/schedule.js';
import { asksForLoad } from '../runner/run/plan/workloads.js';
import { mayKeepObjects } from '../runner/run/read-run.js';
import { workloadIntroduction } from '../runner/run/report.js';
import type { TargetTest } from '../runner/run/target.js';
import { lookUp } from '../runner/shared/suggest.js';

/** The test of a database or a queue: a registered workload, under the schedules of the portfolio. */
export const DATABASE_TEST: TargetTest = {
  hasFixedFaults: false,
  endsAtViolation: true,
  revealsSecrets: false,
  statesBound: false,
  workload: (name) => lookUp('workload', name, workloads),
  asksForLoad,
  planFields: () => ({}),
  schedule: planSchedule,
  finalReadsMs,
  keepsObjects: mayKeepObjects,
  introduction: workloadIntroduction,
  answer: (_plan, _evidence, usual) => usual,
};
