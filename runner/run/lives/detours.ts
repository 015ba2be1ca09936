/** How later lives get past a finding that keeps ending them. */
import { defined } from '../../shared/defined.js';
import { nemesesIn, PROBE, SINGLE, type Round } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import { sharesUnsyncedFile } from './same-bug.js';
import type { Sighting } from './sighting.js';

/** Something that later lives leave out. With `finding`, they leave out nothing, and go on past it as with --known. */
export interface Detour {
  readonly sort: 'file' | 'sequence' | 'fault' | 'operation' | 'finding';
  readonly name: string;
}

/**
 * The next detour around a finding with these sightings, the narrowest first. It is undefined at the first sighting
 * of one that needs a fault, because its round or point has had its turn, and once all detours have been taken.
 */
export function nextDetour(sightings: readonly Sighting[], taken: readonly Detour[]): Detour | undefined {
  const latest = sightings.at(-1);
  if (latest === undefined || (sightings.length === 1 && latest.fault !== undefined)) return undefined;
  const isTaken = ({ sort, name }: Detour): boolean => taken.some((one) => one.sort === sort && one.name === name);
  return detoursAround(latest, sightings).find((detour) => !isTaken(detour));
}

function detoursAround(latest: Sighting, sightings: readonly Sighting[]): readonly Detour[] {
  const { name, fault, operation } = latest;
  const past: Detour = { sort: 'finding', name };
  if (fault === undefined) return operation === undefined ? [past] : [{ sort: 'operation', name: operation }, past];
  const { nemesis, sequence, point } = fault;
  const ofFault: Detour = { sort: 'fault', name: nemesis };
  // Any power failure can damage a file that is never synced.
  if (sharesUnsyncedFile(sightings.slice(0, -1), latest)) return [ofFault];
  if (point !== undefined) {
    const ofFile: Detour = { sort: 'file', name: point.path };
    const files = new Set(sightings.flatMap((one) => one.fault?.point?.path ?? []));
    // What has shown at three files does not depend on any of them.
    return files.size > 2 ? [ofFault, ofFile] : [ofFile];
  }
  // By the third time, leaving out less has not helped.
  if (sightings.length > 2) return sightings.every((one) => one.fault?.nemesis === nemesis) ? [ofFault, past] : [past];
  return sequence === undefined || sequence === SINGLE || sequence === PROBE
    ? [ofFault]
    : [{ sort: 'sequence', name: sequence }];
}

export function withDetour<P extends Plan>(plan: P, { sort, name }: Detour): P {
  const life = plan.life ?? { number: 1 };
  const without = (isLeftOut: (round: Round) => boolean) =>
    defined({ rounds: plan.rounds?.filter((round) => !isLeftOut(round)) });
  switch (sort) {
    case 'finding':
      return { ...plan, known: [...(plan.known ?? []), name] };
    case 'operation':
      return { ...plan, life: { ...life, withoutOperations: [...(life.withoutOperations ?? []), name] } };
    case 'sequence':
      return { ...plan, ...without(({ sequence }) => sequence === name) };
    case 'fault':
      if (plan.rounds === undefined) return { ...plan, nemeses: plan.nemeses.filter((other) => other !== name) };
      return { ...plan, ...without((round) => nemesesIn([round]).has(name)) };
    case 'file':
      return { ...plan, life: { ...life, withoutFiles: [...(life.withoutFiles ?? []), name] } };
  }
}

const OBJECTS: Readonly<Record<Detour['sort'], (name: string) => string>> = {
  file: (name) => `the points in ${name}`,
  sequence: (name) => `the sequence ${name}`,
  fault: (name) => `${name} faults`,
  operation: (name) => `the operation ${name}`,
  finding: (name) => `"${name}"`,
};

/** What a life does, or what later lives did: "leaves out the sequence blackout". */
export function detourText({ sort, name }: Detour, tense: 'does' | 'did'): string {
  const verbs =
    sort === 'finding' ? { does: 'goes on past', did: 'went on past' } : { does: 'leaves out', did: 'left out' };
  return `${verbs[tense]} ${OBJECTS[sort](name)}`;
}
