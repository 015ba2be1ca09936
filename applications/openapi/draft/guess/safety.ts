/**
 * Outside a private copy, a draft may name only what it has made. So a guess must say why its value names nothing else.
 * One that does not say so is in doubt, whatever its field is called, and `Round.send` refuses it.
 */
import type { Permission } from '../plan/server.js';
import type { Field, Guess, Safety } from './scope.js';

export type Admitted = Pick<Field, 'guesses' | 'withheld'>;

export function withSafety(safety: Safety | undefined, guess: Guess): Guess {
  const copy: Guess = (scope) => guess(scope);
  return safety === undefined ? copy : Object.assign(copy, { safety });
}

export function own(guess: Guess): Guess {
  return withSafety('own', guess);
}

export function nameless(guess: Guess): Guess {
  return withSafety('nameless', guess);
}

/** A list or an object is safe if all its parts are. */
export function madeOf(parts: readonly Guess[], whole: Guess): Guess {
  if (!parts.every(isSafe)) return withSafety(undefined, whole);
  return withSafety(parts.find(confines)?.safety ?? 'nameless', whole);
}

export function isSafe(guess: Guess | undefined): boolean {
  return guess?.safety !== undefined;
}

/** Whether the value ties its request to something of the draft. A number or a date might be the bound of a range. */
export function confines(guess: Guess | undefined): boolean {
  return guess?.safety === 'own' || guess?.safety === 'allowed';
}

/** `label` is the name that the document gives the field. */
export function admitted(label: string, guesses: readonly Guess[], { isCopy, anyValue }: Permission): Admitted {
  if (anyValue.has(label)) return { guesses: guesses.map((guess) => withSafety('allowed', guess)), withheld: [] };
  if (isCopy || guesses.every(isSafe)) return { guesses, withheld: [] };
  return { guesses: guesses.filter(isSafe), withheld: [label] };
}
