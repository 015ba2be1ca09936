import type { Random } from '../../../src/random/random.js';
import type { Round, Step } from '../../store/rounds.js';
import { CUT, replaced, SEQUENCES, type Dice } from './sequences.js';

/** The faults that a run allows, as `nemesis/kind`. */
export type Faults = readonly string[];

/** What replaces a fault that needs five nodes or a power failure. */
const STAND_INS: readonly (readonly [RegExp, string])[] = [
  [/majority-minority$/, 'one-node'],
  [/\/minority$/, '/one'],
  [/^power\//, 'kill/'],
];

/** A nemesis that no sequence has used yet gets a round of its own after this many others. */
const SINGLE_EVERY = 3;
/** With at most this many nemeses, the verdict requires an effect of each, so they come first. */
export const FEW_NEMESES = 4;

export const nemesisIn = (fault: string): string => fault.replace(/\/.*/s, '');

export function nemesesIn(rounds: readonly Round[]): ReadonlySet<string> {
  return new Set(rounds.flatMap(({ steps }) => steps.map(({ fault }) => nemesisIn(fault))));
}

/** Whether a run allows all the faults that a sequence requires. */
export function isPossible(sequence: string, faults: Faults, random: Random): boolean {
  return SEQUENCES[sequence]?.steps(diceOf(faults, random)).every(({ fault }) => fault !== '') === true;
}

/**
 * Draws the rounds of a run. The first measures an election, and then every sequence has its turn before one repeats.
 * `singles` names nemeses that must appear even if the sequences do not use them.
 */
export function drawRounds(
  request: { sequences: readonly string[]; singles: readonly string[]; faults: Faults; count: number },
  random: Random,
): Round[] {
  const { sequences, singles, faults, count } = request;
  const dice = diceOf(faults, random);
  const rounds: Round[] = [];
  const uses = new Map(random.shuffle(singles).map((name) => [name, 0]));
  const add = (sequence: string, steps: readonly Step[]): void => {
    rounds.push({ sequence, steps: [...steps], calm: dice.between(0.2, 0.6) });
    for (const name of steps.map(({ fault }) => nemesisIn(fault)))
      if (uses.has(name)) uses.set(name, (uses.get(name) ?? 0) + 1);
  };
  const probe = [CUT, 'kill/one', 'pause/one'].find((fault) => faults.includes(fault));
  if (probe !== undefined)
    add('probe', [
      { fault: probe, at: 'leader', to: replaced(0.5), ...(probe === CUT ? { with: { drop: 'stall' } } : {}) },
    ]);
  const deck: string[] = [];
  while (rounds.length < count) {
    const [rarest, used] = [...uses].sort((a, b) => a[1] - b[1])[0] ?? [];
    const isDue = rounds.length % (SINGLE_EVERY + 1) === 0 || (used === 0 && singles.length <= FEW_NEMESES);
    if (rarest !== undefined && isDue) {
      const fault = dice.fault(...faults.filter((each) => nemesisIn(each) === rarest));
      add('single', [{ fault, at: dice.pick('leader', 'any'), to: { plus: dice.between(1, 2.5) } }]);
      continue;
    }
    if (deck.length === 0) deck.push(...random.shuffle(sequences));
    const sequence = deck.pop() ?? '';
    add(sequence, SEQUENCES[sequence]?.steps(dice) ?? []);
  }
  return rounds;
}

function diceOf(faults: Faults, random: Random): Dice {
  const allowed = (fault: string): string | undefined =>
    [fault, ...STAND_INS.map(([pattern, other]) => fault.replace(pattern, other))].find((each) =>
      faults.includes(each),
    );
  return {
    fault: (...choices) => {
      const possible = choices.flatMap((fault) => allowed(fault) ?? []);
      return possible.length === 0 ? '' : random.pick(possible);
    },
    maybe: (step) => (random.float() < 0.5 && step.fault !== '' ? [step] : []),
    between: (min, max) => Math.round((min + random.float() * (max - min)) * 100) / 100,
    pick: (...items) => random.pick(items),
  };
}
