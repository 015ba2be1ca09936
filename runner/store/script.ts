/** The faults of a script: one round whose steps have fixed values, and times from the start of the load. */
import type { Plan, StoredScript, TimedStep } from './schema.js';

/** Whether the scheduler picks the faults from the plan's `rounds`. Otherwise, all rounds are timed. */
export function playsSequences({ rounds, script }: Pick<Plan, 'rounds' | 'script'>): boolean {
  return rounds !== undefined && script?.round === undefined;
}

export function scriptRound(steps: readonly TimedStep[]): NonNullable<StoredScript['round']> {
  return { sequence: 'script', steps: [...steps], calm: 0 };
}

/** A fault of this nemesis, from its start with `value` to its stop. */
export function timedStep(nemesis: string, value: unknown, fromMs: number, toMs: number): TimedStep {
  return { fault: nemesis, value, at: 'any', from: { atMs: fromMs }, to: { atMs: toMs } };
}

/** Moves both times of a step. */
export function retimed(step: TimedStep, move: (ms: number) => number): TimedStep {
  return { ...step, from: { atMs: move(step.from.atMs) }, to: { atMs: move(step.to.atMs) } };
}

export function scriptedSteps({ script }: Pick<Plan, 'script'>): readonly TimedStep[] {
  return script?.round?.steps ?? [];
}
