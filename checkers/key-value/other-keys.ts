import { History, isShaped, withoutKeys, type Checker } from '../../src/internal.js';

/** Several checkers usually ask for the same history. */
const REMAINDERS = new WeakMap<History, History>();

/** Hides the shaped keys from a checker. */
export function onOtherKeys(checker: Checker): Checker {
  // A plug-in's checker may be an instance of a class, whose methods and getters a spread would lose.
  const { name, description, judges } = checker;
  const stands = checker.stands?.bind(checker);
  const awaits = checker.awaits?.bind(checker);
  return {
    ...checker,
    name,
    description,
    judges,
    ...(stands && { stands }),
    check: (history, context) => checker.check(remainderOf(history), context),
    ...(awaits && { awaits: (history, context) => awaits(remainderOf(history), context) }),
  };
}

function remainderOf(history: History): History {
  if (!history.table.keys.some(isShaped)) return history;
  const remainder = REMAINDERS.get(history) ?? History.ofTable(withoutKeys(history.table, isShaped));
  REMAINDERS.set(history, remainder);
  return remainder;
}
