/**
 * Register histories that need a real search, because they encode a logical formula (after Papadimitriou, 1979).
 *
 * If R read a key from W, another writer V of that key comes before W or after R. A variable is such a choice, and so
 * is each literal of a clause. A literal can avoid one of its two orders only if its variable makes it true, and the
 * three orders that a clause's literals want to avoid form a cycle.
 */
import type { Random } from '../../../src/internal.js';
import { sampleFrom, type Sample } from './steps.js';

export interface Formula extends Sample {
  /** The history is serializable if and only if the formula is satisfiable. */
  readonly isSatisfiable: boolean;
}

export function randomFormula(random: Random, variables: number, clauseCount: number): Formula {
  const clauses = Array.from({ length: clauseCount }, () =>
    random
      .shuffle(Array.from({ length: variables }, (_, variable) => variable))
      .slice(0, 3)
      .map((variable) => ({ variable, isPositive: random.int(2) === 0 })),
  );
  const isSatisfiable = Array.from({ length: 2 ** variables }).some((_, bits) =>
    clauses.every((clause) =>
      clause.some(({ variable, isPositive }) => ((bits >> variable) & 1) === Number(isPositive)),
    ),
  );

  const txns: string[][] = [];
  let keys = 0;
  const newTxn = (): string[] => txns[txns.push([]) - 1] as string[];
  const precede = (writer: string[], reader: string[]): void => {
    writer.push(`w k${++keys} 1`);
    reader.push(`r k${keys} 1`);
  };
  const newChoice = (): Record<'w' | 'r' | 'v', string[]> => {
    const choice = { w: newTxn(), r: newTxn(), v: newTxn() };
    precede(choice.w, choice.r);
    choice.v.push(`w k${keys} 2`);
    return choice;
  };
  // A variable is true if V comes before W. A literal is claimed to be true in the same way.
  const choices = Array.from({ length: variables }, newChoice);
  for (const clause of clauses) {
    const claims = clause.map(({ variable, isPositive }) => {
      const [claim, { w, r, v }] = [newChoice(), choices[variable] as ReturnType<typeof newChoice>];
      precede(claim.w, isPositive ? r : v);
      precede(isPositive ? v : w, claim.v);
      return claim;
    });
    claims.forEach(({ v }, i) => precede(v, claims[(i + 1) % claims.length]?.r as string[]));
  }
  const lines = random.shuffle(txns).map((steps) => steps.join(', '));
  return { ...sampleFrom(lines, false), isSatisfiable };
}
