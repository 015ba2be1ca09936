import { randomInt } from 'node:crypto';

/** Picks a random seed. It is the only random choice that is not reproducible, so it is printed and stored. */
export function freshSeed(): number {
  return randomInt(1, 2 ** 31);
}
