/** Lets a load of independent faults go on while a nemesis owes some. */
import { timeLimit, type Generator } from '../../../src/generator/index.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { endingWhen } from './gates.js';
import type { Recording } from './recording.js';

const MOST_EXTRA_MS = 270_000;

/** Only a run that names kinds of fault, and has no --time, waits for them. */
export function mayOweFaults({ plan, parts }: Recording): boolean {
  if (plan.mayRunLonger !== true || plan.rounds !== undefined || plan.script !== undefined) return false;
  return parts.nemeses.some(({ name, owesFaults }) => owesFaults !== undefined && plan.paces?.[name] !== undefined);
}

export function untilPaid(load: Generator, recording: Recording, startNs: number): Generator {
  const { restOfPlan: plan, parts, run, activity } = recording;
  const usualEndNs = startNs + plan.timeMs * NS_PER_MS;
  /** A nemesis stays here until its last owed fault has ended. */
  const debtors = new Set<string>();
  const isOver = (timeNs: number): boolean => {
    for (const { name, owesFaults } of parts.nemeses) {
      if (owesFaults?.(run) === true) debtors.add(name);
      else if (activity.isIdle(name)) debtors.delete(name);
    }
    return timeNs >= usualEndNs && debtors.size === 0;
  };
  return timeLimit(plan.timeMs + MOST_EXTRA_MS, endingWhen(isOver, load));
}
