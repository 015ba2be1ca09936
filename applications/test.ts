import { defined, mayKeepObjects, planSchedule, type TargetTest } from '../runner/index.js';
import { PATIENCE_MS } from '../src/plugin/limits.js';
import type { Workload } from '../src/plugin/workload.js';
import { applicationAnswer } from './answer/answer.js';
import { withReplayWords } from './answer/replayed-holds.js';
import { isCompared, type AppFile } from './file.js';
import { introduction, steppingLines, testsLines } from './plan/describe.js';
import { applicationSchedule } from './plan/faults.js';
import { reconnectionFamilies } from './plan/reconnections.js';
import { steppingOf } from './plan/stepping.js';

/** The test of an application: the calls of its file, stepped at their statements, and then under a few faults. */
export function applicationTest(file: AppFile, workload: Workload): TargetTest {
  return {
    hasFixedFaults: true,
    endsAtViolation: false,
    revealsSecrets: true,
    statesBound: file.settleMs !== undefined,
    findings: file.tests.map(({ name }) => name),
    workload: () => workload,
    asksForLoad: () => true,
    planFields: (options) => ({
      livenessBoundMs: file.settleMs ?? PATIENCE_MS,
      ...defined({ stepping: steppingOf(file, options) }),
    }),
    schedule: (plan, options, setting) =>
      applicationSchedule(file, plan, options, setting) ??
      planSchedule(plan, options, setting, reconnectionFamilies(plan, setting)),
    // There is only one read for each round.
    finalReadsMs: () => 0,
    // A test that is compared with its serial orders keeps many of its rounds.
    keepsObjects: (plan) => file.tests.some(isCompared) || mayKeepObjects(plan),
    introduction: (target, plan) => introduction(file, target, plan),
    preview: (plan) => ({ before: steppingLines(file, plan), after: testsLines(file) }),
    answer: (plan, evidence, usual) =>
      withReplayWords(applicationAnswer(plan, evidence, usual), plan, evidence.results),
  };
}
