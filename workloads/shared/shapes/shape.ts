/** Draws the shape of a short phase of the load. Each feature is often off, because features hide each other's bugs. */
import type { Random } from '../../../src/internal.js';
import { livingIn, newFamily, roomIn, type Family } from './family.js';
import type { Scale } from './scale.js';

export type Action = 'add' | 'overwrite' | 'delete' | 'read' | 'scan';

export interface Shape {
  readonly family: Family;
  readonly weights: Readonly<Record<Action, number>>;
  /** The most keys in a batch, and whether one may both write and delete. */
  readonly batch: number;
  readonly isMixed: boolean;
  /** The most calls at a time. */
  readonly clients: number;
  readonly calls: number;
}

const NEW_FAMILY = 0.35;
/** The number of shapes matters more than their length. */
const CALLS = { least: 8, most: 160 };
const FAVORED_FAMILIES = 3;
const MAIN_WEIGHT = 10;
/** Only large batches can fill such a family. */
const LARGE_FAMILY = 9999;

/** Turns a uniform number into an integer from 1 to `most`, with each order of magnitude equally likely. */
export function spread(most: number, uniform: number): number {
  return Math.floor((most + 1) ** uniform);
}

/** `number` counts the shapes of a run, and names a new family. */
export function drawShape(number: number, families: readonly Family[], scale: Scale, random: Random): Shape {
  const living = families.filter((family) => livingIn(family) > 0);
  const isNew = living.length === 0 || random.float() < NEW_FAMILY;
  const family = isNew ? newFamily(number, scale, random) : earlierFamily(living, random);
  const changes: readonly Action[] = [
    ...(roomIn(family, scale) > 0 ? ['add' as const] : []),
    ...(!isNew && scale.overwrites ? ['overwrite' as const] : []),
    ...(!isNew && scale.deletes ? (['delete', 'delete'] as const) : []),
  ];
  const main = changes.length === 0 ? 'read' : random.pick(changes);
  const batch = random.pick(scale.batches);
  const weightOf = (action: Action, isPossible = true): number => {
    const weight = random.pick([0, spread(MAIN_WEIGHT, random.float())]);
    return action === main ? MAIN_WEIGHT : Number(isPossible) * weight;
  };
  return {
    family,
    weights: {
      add: weightOf('add'),
      overwrite: weightOf('overwrite', scale.overwrites),
      delete: weightOf('delete', scale.deletes),
      read: weightOf('read'),
      scan: weightOf('scan', scale.scans),
    },
    batch: family.count >= LARGE_FAMILY ? Math.max(batch, random.pick(scale.batches)) : batch,
    isMixed: random.pick([true, false]),
    clients: random.pick([1, 4, 16]),
    calls: CALLS.least * spread(CALLS.most / CALLS.least, random.float()),
  };
}

/** Recent keys have their whole life around one fault, and a large family takes several shapes to change. */
function earlierFamily(living: readonly Family[], random: Random): Family {
  const bySize = living.toSorted((a, b) => livingIn(a) - livingIn(b));
  return random.pick(random.pick([living, living.slice(-FAVORED_FAMILIES), bySize.slice(-FAVORED_FAMILIES)]));
}
