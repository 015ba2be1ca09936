/** The last calls of a run. They confirm the suspects, and look for the statements of races that had no hold. */
import { isCompared, READ, type Test } from '../file.js';
import { steppedIn } from '../judge/serial/wrong-state.js';
import type { Comparison } from '../serial/comparison.js';
import { scenarioIn, type Scenario } from '../serial/scenarios.js';
import type { Race, Stepping } from '../stepping/stepping.js';
import { scenarioOf } from '../stepping/test-stepper.js';
import type { Caller } from './caller.js';
import { Confirmation } from './confirm.js';
import type { Script } from './script.js';
import type { Steering } from './steering.js';

export async function confirm(tests: readonly Test[], caller: Caller, steering: Steering, stepping?: Stepping) {
  const confirmation = new Confirmation(tests.filter(isCompared), caller, steering.capacity, stepping);
  const unexplained = (await confirmation.play()).map(racesOf).filter(({ scenarios }) => scenarios.length > 0);
  const ofRules = steering.failures.map(({ test, script }) => ({ test, scenarios: scenariosIn(script) }));
  const hasStepped = await stepping?.explain(caller, [...ofRules, ...unexplained]);
  // The serial rounds of those holds count only once they are read again.
  if (hasStepped === true && unexplained.length > 0) await confirmation.play();
}

function racesOf(comparison: Comparison): Race {
  const findings = comparison.findings.filter((one) => one.isAtomic && steppedIn(one, comparison) === undefined);
  return { test: comparison.test, scenarios: findings.flatMap(({ shown }) => scenarioIn(shown.round) ?? []) };
}

/** Each two calls that have overlapped, the last first. The others of their volley come before them, or not at all. */
export function scenariosIn(script: Script): readonly Scenario[] {
  const scenarios = script.flatMap((volley, position) => {
    const earlier = script.slice(0, position).flat();
    const pairs = volley.flatMap((a, i) => volley.slice(i + 1).map((b) => [a, b] as const));
    return pairs.flatMap(([a, b]) => {
      if (a.f === READ && b.f === READ) return [];
      const others = volley.filter((call) => call !== a && call !== b);
      return [scenarioOf([...earlier, ...others], a, b), scenarioOf(earlier, a, b)];
    });
  });
  return scenarios.toReversed();
}
