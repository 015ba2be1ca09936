import { workloads } from '../registry/built-ins.js';
import { finalReadsMs } from '../run/plan/load.js';
import { planSchedule } from '../run/plan/schedule.js';
import { asksForLoad } from '../run/plan/workloads.js';
import { mayKeepObjects } from '../run/read-run.js';
import { workloadIntroduction } from '../run/report.js';
import type { TargetTest } from '../run/target.js';
import { lookUp } from '../shared/suggest.js';

/** The test of a database or a queue: a registered workload, under the schedules of the portfolio. */
export const DATABASE_TEST: TargetTest = {
  hasFixedFaults: false,
  endsAtViolation: true,
  revealsSecrets: false,
  workload: (name) => lookUp('workload', name, workloads),
  asksForLoad,
  planFields: () => ({}),
  schedule: planSchedule,
  finalReadsMs,
  keepsObjects: mayKeepObjects,
  introduction: workloadIntroduction,
  answer: (_plan, _evidence, usual) => usual,
};
