import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import { Random } from '../../../src/random/random.js';
import { scriptOf } from '../../../runner/run/record/script.js';
import { runInMemory } from '../../../runner/run/run.js';
import type { Target } from '../../../runner/run/target.js';
import { defined } from '../../../runner/shared/defined.js';
import type { StoredPlan, StoredScript } from '../../../runner/store/schema.js';
import { playsSequences, scriptedSteps, scriptRound } from '../../../runner/store/script.js';
import type { Pool } from '../pool.js';
import { failureOf, type Failure } from '../summary.js';
import { FIRST_PASSES, LATER_PASSES, reseeded, type Pass, type ShrinkTools } from './passes.js';
import { fewerRounds } from './rounds.js';
import { fitted, placedOps, type ScriptedPlan } from './script-edit.js';
import { failsLike, Trials, type TrialOptions } from './trials.js';

/** The size of a plan, in terms of what a reader must follow. */
export interface PlanSize {
  readonly operations: number;
  readonly faults: number;
  readonly nodes: number;
}

export function sizeOf(plan: ScriptedPlan): PlanSize {
  const sick = Object.keys(plan.script.core?.ailments ?? {}).length > 0 ? 1 : 0;
  return { operations: placedOps(plan).length, faults: scriptedSteps(plan).length + sick, nodes: plan.nodes };
}

export interface ShrinkOptions extends ShrinkTools {
  /** Called after each pass, whether or not the plan shrank. */
  readonly onPass?: (pass: string, size: PlanSize) => void;
}

/** Shrinks a failing plan until no pass can remove anything or the time is up. */
export async function shrink(plan: ScriptedPlan, { onPass, ...tools }: ShrinkOptions): Promise<ScriptedPlan> {
  const { trials } = tools;
  let kept = plan;
  const apply = async (passes: readonly Pass[]): Promise<void> => {
    for (const pass of passes) {
      if (trials.over) return;
      kept = await pass.shrink(kept, tools);
      onPass?.(pass.name, sizeOf(kept));
    }
  };
  await apply(FIRST_PASSES);
  for (let before = ''; before !== JSON.stringify(kept) && !trials.over;) {
    before = JSON.stringify(kept);
    await apply(LATER_PASSES);
  }
  return kept;
}

/** A failing run to shrink. */
export interface ShrinkTask extends Pick<TrialOptions, 'enough' | 'signal' | 'onTrial'>, Pick<ShrinkTools, 'pinned'> {
  readonly target: Target;
  readonly plan: StoredPlan;
  readonly ops: readonly Op[];
  readonly failure: Failure;
  readonly onPass?: (pass: string, size: PlanSize) => void;
}

/** The result of shrinking. */
export interface Shrunk {
  readonly plan: ScriptedPlan;
  readonly before: PlanSize;
  readonly after: PlanSize;
  readonly trials: number;
}

/** In simulation, dropping rounds may cost as much as this many full runs. The script needs the remaining time. */
const RUNS_FOR_ROUNDS = 5;
/** How many other seeds for the fate of messages a script gets if it takes another course than its run. */
const RESEEDS = 12;

/**
 * Shrinks a failing simulated run. The run becomes a script, which is reduced for as long as the same checker finds the
 * same kind of anomaly. Returns undefined if the full script does not reproduce the failure.
 */
export async function shrinkRun(task: ShrinkTask, pool: Pool): Promise<Shrunk | undefined> {
  const { plan, ops, failure, signal, onPass } = task;
  const fails = async (each: StoredPlan) => failsLike(failure, await pool.run(each, signal));
  const trials = new Trials({ ...task, fails, jobs: pool.size });
  const random = Random.fromSeed(plan.seed).fork('shrink');
  const before = sizeOf(scriptedPlan(plan, ops));
  const failingScript = async (run: Pick<ShrinkTask, 'plan' | 'ops'>): Promise<ScriptedPlan | undefined> => {
    const exact = scriptedPlan(run.plan, run.ops);
    if (await trials.holds(exact)) return exact;
    const others = reseeded([exact], { trials, random }, RESEEDS);
    return others[await trials.first(others)];
  };
  const reduce = async (scripted: ScriptedPlan, { key }: Failure): Promise<Shrunk> => {
    const smaller = await shrink(scripted, { trials, random, key, pinned: task.pinned, ...defined({ onPass }) });
    return { plan: smaller, before, after: sizeOf(smaller), trials: trials.count };
  };
  const whole = await failingScript(task);
  const shorter = playsSequences(plan) ? await withFewerRounds(task, trials) : undefined;
  if (shorter === undefined) return whole && reduce(whole, failure);
  const scripted = await failingScript(shorter);
  if (scripted !== undefined) return reduce(scripted, shorter.failure);
  if (whole !== undefined && !trials.over) return reduce(whole, failure);
  return { plan: shorter.plan, before, after: sizeOf(scriptedPlan(shorter.plan, shorter.ops)), trials: trials.count };
}

/** Finds a simulated run with fewer rounds or steps that fails in the same way. */
async function withFewerRounds({ target, plan, ops, signal }: ShrinkTask, trials: Trials) {
  let leftMs = RUNS_FOR_ROUNDS * Math.max(plan.leastTimeMs ?? plan.timeMs, 20_000);
  const first: Trials['first'] = async (plans) => {
    const costOf = (count: number): number => plans.slice(0, count).reduce((sum, { timeMs }) => sum + timeMs, 0);
    const affordable = plans.filter((_, i) => costOf(i + 1) <= leftMs);
    const found = await trials.first(affordable);
    leftMs -= costOf(found < 0 ? affordable.length : found + 1);
    return found;
  };
  const fewer = await fewerRounds(plan, History.from(ops), first, true);
  if (fewer === undefined || signal.aborted) return undefined;
  const run = await runInMemory(target, fewer, signal);
  return { plan: fewer, ops: run.ops, failure: failureOf(run.results) };
}

/** Replaces the plan's random choices with a script of its run. */
function scriptedPlan(plan: StoredPlan, ops: readonly Op[]): ScriptedPlan {
  const script: StoredScript =
    plan.script?.load === undefined
      ? scriptOf(plan, ops)
      : { load: [], round: scriptRound([]), final: [], core: null, ...plan.script };
  const copy: StoredPlan = { ...plan, core: false, command: '' };
  delete copy.paces;
  delete copy.failFast;
  delete copy.leastTimeMs;
  // The field stays, because it also selects how the simulation draws latencies.
  if (copy.rounds !== undefined) copy.rounds = [];
  return fitted({ ...copy, script });
}

/** Names a plan as a smaller version of the run in the folder `origin`. */
export function shrunkFrom(origin: string, plan: StoredPlan): StoredPlan {
  return { ...plan, origin, suite: plan.suite.endsWith('-shrunk') ? plan.suite : `${plan.suite}-shrunk` };
}
