/**
 * The ways to read an invalid history that the user has not ruled out. Each has an option that rules it out. The model
 * is always stated, so another model is never a doubt.
 */
import type { Operation, OpTable } from '../../src/internal.js';
import { shorten } from '../shared/brief.js';
import { keyGuesses, startGuesses, type Guess } from './guesses.js';
import { isBlank } from './initial-states.js';
import { leftoverGuesses } from './leftovers.js';
import { asUnknown, type OddOutcome } from './outcomes.js';

/** A guess that withholds the verdict if the history has no violation under it. */
export interface Doubt extends Guess {
  readonly brief: string;
  /** The row that raises the doubt. Default: the one that the first finding blames. */
  readonly row?: number;
  /** Follows the name of that operation. */
  readonly cause: string;
  /** The option that rules the guess out, and when to use it. */
  readonly denial: { readonly option: 'initial' | 'asRecorded'; readonly condition: string };
  /** The rows whose outcomes it changes, if it changes nothing else. */
  readonly changed?: readonly number[] | undefined;
}

/** What is open about a history. */
export interface Openness {
  readonly model: string;
  /** The outcomes that may be wrong. The first is the best example. */
  readonly odd: readonly OddOutcome[];
  /** The doubt about results that are not recorded, if there is one. */
  readonly missing: readonly Doubt[];
  readonly mayBeKeyed: boolean;
  readonly mayStartFilled: boolean;
  /** Set if no option can give the model another initial state. */
  readonly hasFixedStart: boolean;
}

/** The doubts about a history, and their combinations. None comes before a part of it. */
export function doubtsAbout(table: OpTable, sample: () => readonly Operation[], open: Openness): readonly Doubt[] {
  const withOthers = (doubts: readonly Doubt[], more: (operations: readonly Operation[]) => readonly Doubt[]) => [
    ...doubts,
    ...more(sample()),
    ...doubts.flatMap((first) => more(first.rewrite?.(sample()) ?? sample()).map((second) => both(first, second))),
  ];
  let doubts = outcomeDoubts(table, open.odd);
  if (open.missing.length > 0) doubts = withOthers(doubts, () => open.missing);
  if (open.mayBeKeyed) doubts = withOthers(doubts, keyDoubts);
  if (open.mayStartFilled) doubts = withOthers(doubts, (operations) => startDoubts(operations, open, table));
  return doubts;
}

function outcomeDoubts(table: OpTable, odd: readonly OddOutcome[]): readonly Doubt[] {
  const [first] = odd;
  if (first === undefined) return [];
  const { row, error } = first;
  const type = table.operation(row).completion?.type;
  const words = shorten([error.code, error.message].join(' ').trim(), 60);
  const doubt: Doubt = {
    brief: 'The verdict depends on an outcome that is at odds with its error.',
    row,
    cause: `is recorded as ${type}, but has the error "${words}"`,
    question: 'Is its outcome unknown?',
    edit: odd.length === 1 ? 'record it as info' : 'record all such operations as info',
    rewrite: asUnknown(table, odd),
    changed: odd.map((one) => one.row),
    denial: { option: 'asRecorded', condition: 'the recorded outcomes are right' },
  };
  return [doubt];
}

function keyDoubts(sample: readonly Operation[]): readonly Doubt[] {
  return keyGuesses(sample).map((guess) => ({
    ...guess,
    brief: 'The verdict depends on whether the values have keys.',
    cause: 'shows a violation only if each pair is one value',
    denial: { option: 'asRecorded', condition: 'each pair is one value' },
  }));
}

function startDoubts(sample: readonly Operation[], open: Openness, { hasTime = true }: OpTable): readonly Doubt[] {
  const { model, hasFixedStart } = open;
  const starts = hasFixedStart ? [] : startGuesses(sample, model, undefined);
  // Without real time, nothing was read before a write, so only the usual values of new keys are credible.
  const guesses = starts.filter(({ init }) => hasTime || isBlank(init?.value));
  const leftovers = hasTime ? leftoverGuesses(sample, model) : [];
  const start = model.endsWith('mutex') ? 'starts out free' : 'starts empty';
  return [...guesses, ...leftovers].map((guess) => ({
    ...guess,
    brief: 'The verdict depends on the initial state.',
    cause: `shows a violation only if the object ${start}`,
    denial: { option: 'initial', condition: `it ${start}` },
  }));
}

function both(first: Doubt, second: Doubt): Doubt {
  const rewrite = (operations: readonly Operation[]): readonly Operation[] => {
    const rewritten = first.rewrite?.(operations) ?? operations;
    return second.rewrite?.(rewritten) ?? rewritten;
  };
  const changed = first.changed && second.changed && [...first.changed, ...second.changed];
  const edit = first.edit && second.edit && { edit: `${first.edit}, and ${second.edit}` };
  return { ...second, ...first, ...edit, changed, question: `${first.question} ${second.question}`, rewrite };
}
