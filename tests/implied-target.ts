/** The runner's functions for tests. Each opens the target that its options or its plan name. */
import { outlineOf, type TargetSource } from '../app/deployed/outline.js';
import type { TargetOptions } from '../app/deployed/resolve.js';
import * as targets from '../app/deployed/target.js';
import type { NamedCode, UserCode } from '../app/deployed/user-code.js';
import { loadUserCode } from '../app/open/open-target.js';
import * as recordTask from '../app/run/controller/record-task.js';
import * as judge from '../app/run/judge/judge.js';
import * as showPlan from '../app/cli/show-plan.js';
import type { Subject } from '../app/run/plan/fault-table.js';
import * as leftOut from '../app/run/plan/left-out.js';
import * as parts from '../app/run/plan/parts.js';
import * as plan from '../app/run/plan/plan.js';
import * as workloads from '../app/run/plan/workloads.js';
import * as run from '../app/run/run.js';
import type { Target } from '../app/run/target.js';
import type { StoredPlan } from '../app/store/schema.js';
import type { System } from '../src/plugin/system.js';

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
export function subjectOf(system: System): Subject {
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
