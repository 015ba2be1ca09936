/** The load of each part of the object-store workloads. */
import { writtenValue, type ObjectPart, type Op, type OpDraft, type Run } from '../../src/internal.js';
import { writersOf, type RotatingKeys } from '../shared/rotating-keys.js';

type Choice = Pick<OpDraft, 'f' | 'value'>;
/** `value` is unique among all parts. `seen` has the latest results of the key, newest first. */
type Choose = (value: number, seen: readonly unknown[], draw: (i: number) => number) => Choice;

interface Part extends Pick<RotatingKeys, 'opsPerKey' | 'opsPerWideKey'> {
  /** Its share of the usual load, and of the wide one. */
  readonly weights: readonly [usual: number, wide: number];
  readonly choose: Choose;
}

const READ: Choice = { f: 'read', value: null };
/** It has no divisor in common with the periods of `shapeOf`. */
const VALUE_STRIDE = 7;

const overwrite: Choose = (value, _, draw) => (draw(0) < 0.4 ? READ : { f: 'write', value });

const writeOrDelete: Choose = (value, _, draw) => {
  if (draw(0) < 0.5) return READ;
  return draw(0) < 0.8 ? { f: 'write', value } : { f: 'delete', value: null };
};

/** Mostly replaces the latest version, so that writers compete for it. Otherwise it names an outdated one. */
const replace: Choose = (value, seen, draw) => {
  const versions = seen.filter((version) => typeof version === 'number');
  if (draw(0) < 0.25) return READ;
  if (draw(0) < 0.35 || versions.length === 0) return { f: 'write', value };
  return { f: 'cas', value: [draw(1) < 0.7 ? versions[0] : versions.at(-1), value] };
};

const replaceOrDelete: Choose = (value, seen, draw) =>
  draw(0) > 0.8 ? { f: 'delete', value: null } : replace(value, seen, draw);

const addOrDelete: Choose = (value, [listed], draw) => {
  const names: readonly unknown[] = Array.isArray(listed) ? listed : [];
  if (draw(0) < 0.4) return READ;
  if (draw(0) < 0.85 || names.length === 0) return { f: 'add', value };
  return { f: 'delete', value: names[Math.floor(draw(1) * names.length)] };
};

const create: Choose = (value, _, draw) => (draw(0) < 0.15 ? READ : { f: 'cas', value: [null, value] });

/** An abandoned write can destroy what it overwrites, and only the first create of a key takes all steps. */
export const PARTS: Readonly<Record<ObjectPart, Part>> = {
  overwrite: { weights: [1, 4], opsPerKey: 24, choose: overwrite },
  delete: { weights: [1, 1], opsPerKey: 40, choose: writeOrDelete },
  'if-match': { weights: [1, 1], opsPerKey: 60, choose: replace },
  create: { weights: [1, 3], opsPerKey: 6, opsPerWideKey: 1, choose: create },
  list: { weights: [1, 1], opsPerKey: 60, choose: addOrDelete },
  'if-deleted': { weights: [1, 1], opsPerKey: 60, choose: replaceOrDelete },
};

export function keysOfPart(name: ObjectPart, run: Run): RotatingKeys {
  const { weights: _, choose, ...life } = PARTS[name];
  const offset = Object.keys(PARTS).indexOf(name);
  return {
    ...life,
    width: 1,
    wideKeys: 8,
    memory: 4,
    // A listing shows every name that was added, and a second create reveals that the first is lost.
    ...(name !== 'list' && name !== 'create' && { disruptions: run.disruptions }),
    // A create is refused by design, so its failures must use up the key.
    ...(name !== 'create' && { writers: writersOf(run), spareFailures: 100 }),
    choose: ({ serial, seen, draw }) => choose(serial * VALUE_STRIDE + offset, seen, draw),
    observe: name === 'list' ? listingIn : versionIn,
  };
}

function listingIn({ f, value }: Op): { readonly value: unknown } | undefined {
  return f === 'read' ? { value } : undefined;
}

function versionIn(event: Op): { readonly value: unknown } {
  return { value: event.f === 'read' ? event.value : writtenValue(event) };
}
