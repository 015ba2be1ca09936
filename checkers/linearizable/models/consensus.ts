import { canonical } from '../../../src/index.js';
import type { Model } from '../model.js';
import { showValue } from '../../shared/words.js';
import { PENDING, type ObjectHistory, type Quick } from '../object-history.js';
import { about, argumentId, invalid, NONE, notApplicable, resultId, showOp } from '../quick/shared.js';

/**
 * A consensus object (Herlihy 1991). The first proposal decides the value, and every proposal returns it. The state is
 * the canonical text of the decision, or empty while undecided.
 */
export const consensus: Model<string> = {
  name: 'consensus',
  description: 'A value that the first proposal decides. Every proposal returns that decision.',
  operations: { propose: 'a value other than null -> the value that is decided' },
  init: (initial) => (initial === undefined || initial === null ? '' : canonical(initial)),
  complaint: ({ argument, result }) =>
    argument === null || argument === undefined
      ? 'propose needs a value other than null'
      : result === null
        ? 'propose must return a value, not null'
        : undefined,
  step: (decided, { argument, result }) => {
    const decision = decided === '' ? canonical(argument) : decided;
    return result === undefined || canonical(result) === decision ? decision : undefined;
  },
  key: (decided) => decided,
  quick: consensusQuick,
  show: (decided) => (decided === '' ? 'undecided' : decided),
};

/**
 * Decides a consensus history exactly, in linear time. It is valid if and only if all results are the same value d, and
 * a proposal of d was invoked before any proposal completed. That proposal can go first, and the others follow in order
 * of completion. If there are no results, the first proposal invoked may have decided.
 */
function consensusQuick(history: ObjectHistory, initial: unknown): Quick {
  if (initial !== undefined && initial !== null) return notApplicable('it was decided before');
  const { size, inv, ret, values } = history;
  let first = NONE;
  let ended = NONE;
  for (let op = 0; op < size; op++) {
    if (ret[op] !== PENDING && (ended === NONE || (ret[op] as number) < (ret[ended] as number))) ended = op;
    const answer = resultId(history, op);
    if (answer === NONE) continue;
    if (first === NONE) first = op;
    else if (resultId(history, first) !== answer)
      return invalid(
        'two-decisions',
        about(
          history,
          op,
          '{node} said that {result} was decided {for key}, but another answer said {0}.',
          values.value(resultId(history, first)),
        ),
        `Two different values were decided: ${showOp(history, first)} and ${showOp(history, op)}.`,
        [first, op],
      );
  }
  if (first === NONE) return { kind: 'valid' };
  const decision = resultId(history, first);
  let proposer = NONE;
  for (let op = 0; op < size && proposer === NONE; op++) if (argumentId(history, op) === decision) proposer = op;
  const words = showValue(values.value(decision));
  if (proposer === NONE)
    return invalid(
      'never-proposed',
      about(
        history,
        first,
        '{node} said that {result} was decided {for key}, although it was never successfully proposed.',
      ),
      `${showOp(history, first)} returned ${words}, which was never proposed.`,
      [first],
    );
  // Operations are numbered in order of invocation, so `proposer` is the earliest proposal of the value.
  if ((inv[proposer] as number) > (ret[ended] as number))
    return invalid(
      'decided-before',
      about(
        history,
        ended,
        '{node} answered a proposal {for key} before the decided value {0} had been proposed.',
        values.value(decision),
      ),
      `${words} was decided before it was proposed: ${showOp(history, ended)} had ended before it was ` +
        `first proposed by ${showOp(history, proposer)}.`,
      [ended, proposer, first],
    );
  return { kind: 'valid' };
}
