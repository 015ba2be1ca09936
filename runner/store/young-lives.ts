/** How many young lives a run gets, and which rounds give up their time for them. */
import type { Family } from './families.js';
import type { Life } from './lives.js';
import { expectedRounds, roundsMs } from './round-length.js';

/** A system that takes longer to start gets a second life only after a finding. */
const QUICK_START_MS = 10_000;
/** What a young life takes after its start: two rounds, the final reads and the check. */
const YOUNG_LIFE_MS = 8000;
/** A family gives up at most this share of its budget. */
const BUDGET_SHARE = 0.4;
/** Beyond the first, young lives get at most this share of the run. */
const YOUNG_SHARE = 0.15;

/** How many young lives follow a life whose load began after `startMs`, and how long they take together. */
export function youngLivesOf({ life, timeMs }: { readonly life?: Life; readonly timeMs: number }, startMs: number) {
  const eachMs = startMs + YOUNG_LIFE_MS;
  const affordable = startMs > QUICK_START_MS ? 0 : Math.max(1, Math.floor((YOUNG_SHARE * timeMs) / eachMs));
  const count = Math.min(life?.young ?? 0, affordable);
  return { count, ms: count * eachMs };
}

/** Takes the time from the family that is surest to use up its budget. Young lives go on with its rounds. */
export function withTimeSetAside(families: readonly Family[], ms: number, electionMs: number): readonly Family[] {
  const demandOf = ({ rounds, budgetMs = 0 }: Family): number =>
    roundsMs(expectedRounds(rounds), electionMs) / budgetMs;
  const budgeted = families.filter(({ budgetMs = 0, where }) => budgetMs > 0 && where === undefined);
  const [busiest] = budgeted.toSorted((a, b) => demandOf(b) - demandOf(a));
  return families.map((family) => {
    const { budgetMs = 0 } = family;
    return family === busiest ? { ...family, budgetMs: budgetMs - Math.min(ms, BUDGET_SHARE * budgetMs) } : family;
  });
}
