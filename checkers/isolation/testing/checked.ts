/** Runs the checker for tests, and holds every answer against the references. */
import { History, tableOf, transactionsOf, type Transactions } from '../../../src/internal.js';
import { budgetOf } from '../../shared/budget.js';
import { decideIsolation } from '../decide.js';
import type { Decision } from '../decision.js';
import { ISOLATION_LEVELS, type IsolationLevel } from '../levels.js';
import type { Verdicts } from './brute-force.js';
import { BELOW } from './cycle-rules.js';
import { demand } from './facts.js';
import { opOf, textOf, type Sample } from './steps.js';
import { validate } from './validate.js';

/** These only end a hang. */
export const LIMITS = { timeLimitMs: 100_000, memoryLimitBytes: 2 ** 30 };

export function transactionsIn({ events, hasLists, hasTime = true }: Sample): Transactions {
  return { ...transactionsOf(tableOf(History.from(events.map(opOf)).clientOperations()), { hasLists }), hasTime };
}

/** Decides a history. Throws if a reported violation is wrong, or if a level differs from `expected`. */
export function checked(sample: Sample, promise: IsolationLevel, expected: Partial<Verdicts> = {}): Decision {
  try {
    const transactions = transactionsIn(sample);
    const decision = decideIsolation(transactions, promise, budgetOf(LIMITS));
    demand(!('repeated' in decision), 'the values are unique');
    const { levels } = decision;
    for (const level of ISOLATION_LEVELS) {
      const [found, verdict = found] = [levels[level], expected[level]];
      // Lists that disagree leave read uncommitted open, but may still show a dirty write.
      demand(found === verdict || (verdict === 'unknown' && !found), `${level} is ${found}`);
      demand(found !== true || BELOW[level].every((other) => levels[other] === true), `those below ${level} hold`);
    }
    validate(sample, transactions, promise, decision);
    return decision;
  } catch (error) {
    const history = sample.events.length > 60 ? '' : `\n${textOf(sample.events)}`;
    throw new Error(`${(error as Error).message}\nwith the promise ${promise}${history}`, { cause: error });
  }
}

/** The promises for the i-th history of a test: one in turn, and for every tenth history all. */
export function promisesFor(i: number): readonly IsolationLevel[] {
  const turn = (i + Math.floor(i / ISOLATION_LEVELS.length)) % ISOLATION_LEVELS.length;
  return i % 10 === 0 ? ISOLATION_LEVELS : ISOLATION_LEVELS.slice(turn, turn + 1);
}
