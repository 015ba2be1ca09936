/** The runner's functions for tests. Each opens the target that its options or its plan name. */
import { outlineOf, type TargetSource } from '../../targets/outline.js';
import type { TargetOptions } from '../../targets/resolve.js';
import * as targets from '../../targets/target.js';
import type { NamedCode, UserCode } from '../../targets/user-code.js';
import { loadUserCode } from '../../commands/open/open-target.js';
import * as recordTask from '../../runner/run/controller/record-task.js';
import * as judge from '../../runner/run/judge/judge.js';
import * as showPlan from '../../commands/cli/show-plan.js';
import type { FaultedTarget } from '../../runner/run/plan/fault-table.js';
import * as leftOut from '../../runner/run/plan/left-out.js';
import * as parts from '../../runner/run/plan/parts.js';
import * as plan from '../../runner/run/plan/plan.js';
import * as workloads from '../../runner/run/plan/workloads.js';
import * as run from '../../runner/run/run.js';
import type { Target } from '../../runner/run/target.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import type { System } from '../../src/plugin/system.js';

const loaded = new Map<string, UserCode | undefined>();
const keyOf = ({ client, app, tests }: NamedCode): string => JSON.stringify([client, app, tests]);

/** Loads a client file or a test file. Call it first, because the functions below do not wait. */
export async function useCode(named: NamedCode): Promise<UserCode> {
  const code = await loadUserCode(named);
  if (code === undefined) throw new Error('no file is named');
  loaded.set(keyOf(named), code);
  return code;
}

export function targetOf(source: TargetSource): Target {
  return targets.targetOf(source, loaded.get(keyOf(source)));
}

/** The traits of the bundled service on faultline's own nodes. */
export const { traits: OWN_TRAITS } = outlineOf({});

/** What a fault table needs for a system that an adapter starts. */
export function subjectOf(system: System): FaultedTarget {
  return { system, traits: outlineOf({ system: system.name }).traits, spared: [] };
}

function fromOptions<Rest extends unknown[], Result>(
  call: (target: Target, options: TargetOptions, ...rest: Rest) => Result,
) {
  return (options: TargetOptions, ...rest: Rest): Result => call(targetOf(options), options, ...rest);
}

function fromPlan<Rest extends unknown[], Result>(call: (target: Target, stored: StoredPlan, ...rest: Rest) => Result) {
  return (stored: StoredPlan, ...rest: Rest): Result => call(targetOf(stored), stored, ...rest);
}

export const planRun = fromOptions(plan.planRun);
export const leftOutNote = fromOptions(leftOut.leftOutNote);
export const workloadPeriod = fromOptions(workloads.workloadPeriod);
export const workloadsOf = fromOptions(workloads.workloadsOf);

export const partsOf = fromPlan(parts.partsOf);
export const withStoredLinks = fromPlan(parts.withStoredLinks);
export const planText = fromPlan(showPlan.planText);
export const checkedParts = fromPlan(recordTask.checkedParts);
export const record = fromPlan(recordTask.record);
export const runInMemory = fromPlan(run.runInMemory);
export const runAndStore = fromPlan(run.runAndStore);

type Judged = Parameters<typeof judge.judgeRun> extends [unknown, unknown, ...infer Rest] ? Rest : never;

export const judgeRun = (stored: StoredPlan, ...rest: Judged) => judge.judgeRun(outlineOf(stored), stored, ...rest);
