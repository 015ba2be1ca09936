/** The last calls of a run. They confirm the suspects, and look for the statements of races that had no hold. */
import { isCompared, READ, type Test } from '../file.js';
import { steppedIn } from '../judge/serial/wrong-state.js';
import type { Comparison } from '../serial/comparison.js';
import { scenarioIn, type Scenario } from '../serial/scenarios.js';
import type { Race, Stepping } from '../stepping/stepping.js';
import { scenarioOf } from '../stepping/pairs.js';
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

/**
 * Each two calls that have overlapped, after all that came before them or only after its end. A short prefix comes
 * first, and two actions come before an action and a read.
 */
export function scenariosIn(script: Script): readonly Scenario[] {
  const scenarios = script.flatMap((volley, position) => {
    const earlier = script.slice(0, position).flat();
    const pairs = volley.flatMap((a, i) => volley.slice(i + 1).map((b) => [a, b] as const));
    return pairs.flatMap(([a, b]) => {
      if (a.f === READ && b.f === READ) return [];
      const all = [...earlier, ...volley.filter((call) => call !== a && call !== b)];
      const lastAction = all.filter(({ f }) => f !== READ).slice(-1);
      return [[], lastAction, earlier, all].map((prefix) => scenarioOf(prefix, a, b));
    });
  });
  const hasRead = ({ pair: [, b] }: Scenario): number => Number(b.f === READ);
  return scenarios.toReversed().sort((a, b) => a.prefix.length - b.prefix.length || hasRead(a) - hasRead(b));
}
