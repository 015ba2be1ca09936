import { canonical, tableOf, type Anomaly, type Operation, type Verdict } from '../../src/index.js';
import { capitalized } from '../../src/internal.js';
import { guessesAbout, sampleOf, type Guess } from '../misreading/guesses.js';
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
  const isValidUnder = (guess: Guess, part: readonly Operation[]): boolean => {
    const initial = guess.init === undefined ? limits.initial : guess.init.value;
    const guessLimits = { ...limits, initial, timeLimitMs: remainingMs(budget), explain: false };
    try {
      return check(guess.rewrite?.(part) ?? part, guess.model ?? model, guessLimits) === true;
    } catch {
      return false;
    }
  };
  const confirmed = within(budget, () => {
    const sample = sampleOf(tableOf(operations), result.anomalies[0]);
    const isWhole = sample.length === operations.length;
    return guessesAbout(sample, model, limits.initial).find(
      (guess) => isValidUnder(guess, sample) && (isWhole || isValidUnder(guess, operations)),
    );
  });
  if (confirmed === undefined) return result;
  return { ...result, question: `${confirmed.question} ${remedyFor(confirmed)}. The history is then valid.` };
}

/** What a user of the library must change if the guess is right. */
function remedyFor({ edit, model, keyed, init }: Guess): string {
  const steps: string[] = [];
  if (edit !== undefined) steps.push(edit);
  if (model !== undefined) steps.push(`use the model ${model}`);
  if (keyed) steps.push('give each operation its key as `key`');
  if (init !== undefined)
    steps.push(init.value === undefined ? 'leave out `initial`' : `pass { initial: ${canonical(init.value)} }`);
  return capitalized(steps.join(', and '));
}
