import type { Detour } from './detours.js';
import { isSameBug, namesOf, type Sighting } from './sighting.js';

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
    const same = this.all.find(({ sightings }) => sightings.some((earlier) => belongsTo(earlier, sighting)));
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

function belongsTo(earlier: Sighting, later: Sighting): boolean {
  // A life that goes on past a finding has it as a known one.
  if (later.isKnown) return namesOf(earlier).includes(later.name);
  return !earlier.isKnown && isSameBug(earlier, later);
}
