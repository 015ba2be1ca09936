import { canonical, tableOf, type Anomaly, type Operation, type Verdict } from '../../src/index.js';
import { guessesAbout, sampleOf } from '../misreading/guesses.js';
import { budgetOf, remainingMs, within, type Limits as Resources } from '../shared/budget.js';

interface Limits extends Resources {
  readonly initial?: unknown;
  readonly explain?: boolean;
}

/** Checks the operations as another model, or from another initial state. */
type Check = (operations: readonly Operation[], model: string, limits: Limits) => Verdict;

/** Adds a `question` to an invalid result if a likely change would make the history valid. */
export function withQuestion<R extends { readonly valid: Verdict; readonly anomalies: readonly Anomaly[] }>(
  result: R,
  { operations, model, limits }: { operations: readonly Operation[]; model: string; limits: Limits },
  check: Check,
): R & { readonly question?: string } {
  if (result.valid !== false || limits.explain === false) return result;
  const budget = budgetOf({ ...limits, timeLimitMs: limits.timeLimitMs / 4 });
  return (
    within(budget, () => {
      const sample = sampleOf(tableOf(operations), result.anomalies[0]);
      for (const guess of guessesAbout(sample, model, limits.initial)) {
        const { init = { value: limits.initial }, rewrite = (same: readonly Operation[]) => same } = guess;
        const holds = (some: readonly Operation[]): boolean => {
          const how = { ...limits, initial: init.value, timeLimitMs: remainingMs(budget), explain: false };
          try {
            return check(rewrite(some), guess.model ?? model, how) === true;
          } catch {
            return false;
          }
        };
        if (!holds(sample) || (sample.length < operations.length && !holds(operations))) continue;
        const steps = [
          guess.edit,
          guess.model && `use the model ${guess.model}`,
          guess.keyed && 'give each operation its key as `key`',
          guess.init &&
            (init.value === undefined ? 'leave out `initial`' : `pass { initial: ${canonical(init.value)} }`),
        ];
        const remedy = steps
          .filter(Boolean)
          .join(', and ')
          .replace(/^./, (first) => first.toUpperCase());
        return { ...result, question: `${guess.question} ${remedy}. The history is then valid.` };
      }
      return undefined;
    }) ?? result
  );
}
