import type { Detour } from './detours.js';
import { isSameBug } from './same-bug.js';
import type { Sighting } from './sighting.js';

/** One bug, as far as a run can tell. `example` is the life that showed it first. */
export interface Distinct<Life> {
  readonly example: Life;
  readonly sightings: [Sighting, ...Sighting[]];
  readonly lives: number[];
  readonly detours: Detour[];
}

/** The distinct findings of a run, in the order of their proofs. */
export class Findings<Life> {
  readonly all: Distinct<Life>[] = [];

  /** Those that --known does not name. */
  get news(): readonly Distinct<Life>[] {
    return this.all.filter(({ sightings: [first] }) => !first.isKnown);
  }

  /** Returns the finding that the sighting belongs to, which is new if that is its only one. */
  add(sighting: Sighting, life: Life, number: number): Distinct<Life> {
    const fitting = this.all.filter(({ sightings }) => isSameBug(sightings, sighting));
    const same = fitting.find(({ sightings }) => sightings.some(({ name }) => name === sighting.name)) ?? fitting[0];
    if (same === undefined) {
      const distinct: Distinct<Life> = { example: life, sightings: [sighting], lives: [number], detours: [] };
      this.all.push(distinct);
      return distinct;
    }
    same.sightings.push(sighting);
    same.lives.push(number);
    return same;
  }
}
