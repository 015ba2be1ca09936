import { canonical } from '../../../src/internal.js';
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
  complaint: ({ argument, result }) => {
    if (argument === null || argument === undefined) return 'propose needs a value other than null';
    return result === null ? 'propose must return a value, not null' : undefined;
  },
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
  const first = firstWhere(history, (op) => resultId(history, op) !== NONE);
  if (first === NONE) return { kind: 'valid' };
  const decision = resultId(history, first);
  const dissenter = firstWhere(history, (op) => answersOtherwise(history, op, decision));
  if (dissenter !== NONE) return twoDecisions(history, first, dissenter);
  // Operations are numbered in order of invocation, so `proposer` is the earliest proposal of the value.
  const proposer = firstWhere(history, (op) => argumentId(history, op) === decision);
  if (proposer === NONE) return neverProposed(history, first);
  const ended = firstToEnd(history);
  const isProposedTooLate = (history.inv[proposer] as number) > (history.ret[ended] as number);
  return isProposedTooLate ? decidedBefore(history, first, proposer, ended) : { kind: 'valid' };
}

function firstWhere({ size }: ObjectHistory, matches: (op: number) => boolean): number {
  for (let op = 0; op < size; op++) if (matches(op)) return op;
  return NONE;
}

function answersOtherwise(history: ObjectHistory, op: number, decision: number): boolean {
  const answer = resultId(history, op);
  return answer !== NONE && answer !== decision;
}

function firstToEnd({ size, ret }: ObjectHistory): number {
  let first = NONE;
  let end = PENDING;
  for (let op = 0; op < size; op++) {
    if ((ret[op] as number) >= end) continue;
    first = op;
    end = ret[op] as number;
  }
  return first;
}

function twoDecisions(history: ObjectHistory, first: number, dissenter: number): Quick {
  const decision = history.values.value(resultId(history, first));
  return invalid(
    'two-decisions',
    about(
      history,
      dissenter,
      '{node} said that {result} was decided {for key}, but another answer said {0}.',
      decision,
    ),
    `Two different values were decided: ${showOp(history, first)} and ${showOp(history, dissenter)}.`,
    [first, dissenter],
  );
}

function neverProposed(history: ObjectHistory, first: number): Quick {
  const decision = history.values.value(resultId(history, first));
  return invalid(
    'never-proposed',
    about(
      history,
      first,
      '{node} said that {result} was decided {for key}, although it was never successfully proposed.',
    ),
    `${showOp(history, first)} returned ${showValue(decision)}, which was never proposed.`,
    [first],
  );
}

/** The value that `first` returned was proposed only after `ended` had been answered. */
function decidedBefore(history: ObjectHistory, first: number, proposer: number, ended: number): Quick {
  const decision = history.values.value(resultId(history, first));
  return invalid(
    'decided-before',
    about(
      history,
      ended,
      '{node} answered a proposal {for key} before the decided value {0} had been proposed.',
      decision,
    ),
    `${showValue(decision)} was decided before it was proposed: ${showOp(history, ended)} had ended before it was ` +
      `first proposed by ${showOp(history, proposer)}.`,
    [ended, proposer, first],
  );
}
