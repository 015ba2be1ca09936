/** Finds the reads of objects and the listings of folders that break a promise. */
import { objectPartOf, writtenValue, type Operation } from '../../src/internal.js';
import { BYTES, nodeOf, type Breach } from './breach.js';
import { sightingOf, Versions, type Sighting } from './versions.js';

const isRead = ({ invoke }: Operation): boolean => invoke.f === 'read';

/** The calls on one object. */
export interface ObjectCalls {
  readonly writes: readonly Operation[];
  readonly reads: readonly Sighting[];
  readonly versions: Versions;
}

export function objectCallsOf(calls: readonly Operation[]): ObjectCalls {
  const writes = calls.filter((call) => !isRead(call));
  const reads = answeredReads(calls).map((read) => sightingOf(read, read.completion?.value ?? null));
  return { writes, reads, versions: new Versions(writes, ({ invoke }) => writtenValue(invoke), reads) };
}

export function answeredReads(calls: readonly Operation[]): readonly Operation[] {
  return calls.filter((call) => isRead(call) && call.completion?.type === 'ok');
}

export function wrongReads(object: ObjectCalls): readonly Breach[] {
  return object.reads.flatMap((read) => wrongRead(read, object) ?? []);
}

function wrongRead(read: Sighting, { writes, versions }: ObjectCalls): Breach | undefined {
  const { operation: wrong, value, ended: provenAt } = read;
  const { key } = wrong.invoke;
  const node = nodeOf(wrong);
  const about = { wrong, provenAt, witnesses: [] };
  // The client describes what it got instead of a value.
  if (value !== null && typeof value !== 'number')
    return { ...about, promise: BYTES, kind: 'damaged-object', brief: `${node} returned ${show(value)} for ${key}.` };

  const returned = value === null ? `${node} answered NoSuchKey for ${key}` : `${node} returned ${value} for ${key}`;
  if (versions.behind(read).length === 0) {
    const refused = writes.find(({ invoke }) => writtenValue(invoke) === value && invoke.index < provenAt);
    if (refused === undefined)
      return { ...about, promise: BYTES, kind: 'foreign-object', brief: `${returned}, which was never written there.` };
    const brief = `${returned}, although the store had refused that write.`;
    const promise = (refused.invoke.f === 'cas' ? objectPartOf(key) : undefined) ?? 'overwrite';
    return { ...about, promise, kind: 'refused-write', witnesses: [refused], brief };
  }

  const outdated = versions.outdating(read);
  if (outdated === undefined) return undefined;
  const { version, proof } = outdated;
  const promise = proof.value === null ? 'delete' : 'overwrite';
  const witnesses = [version.operation, proof.operation];
  return { ...about, promise, kind: 'stale-read', witnesses, brief: `${returned}, ${althoughOf(proof)}.` };
}

const show = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

/** Completes a sentence about an outdated answer. */
export function althoughOf({ operation, value }: Sighting): string {
  if (value === null) return 'although it had been deleted';
  return isRead(operation)
    ? `although an earlier read had shown that ${show(value)} replaced it`
    : `although the write of ${show(value)} had been acknowledged`;
}

/** A listing has several pages and is no snapshot, so each name is judged by itself, as an object of its own. */
export function wrongListings(calls: readonly Operation[]): readonly Breach[] {
  const listings = answeredReads(calls);
  const names = new Set([
    ...calls.filter(({ invoke }) => invoke.f === 'add').map(({ invoke }) => invoke.value),
    ...listings.flatMap(namesIn),
  ]);
  return [...listings.flatMap(repeatsIn), ...[...names].flatMap((name) => wrongAbout(name, calls, listings))];
}

function namesIn({ completion }: Operation): readonly unknown[] {
  return Array.isArray(completion?.value) ? completion.value : [];
}

function listingBreach(wrong: Operation, kind: string, text: string, ...witnesses: Breach['witnesses']): Breach {
  const brief = `${nodeOf(wrong)} listed ${wrong.invoke.key} ${text}.`;
  return { promise: 'list', kind, wrong, provenAt: wrong.completion?.index ?? 0, witnesses, brief };
}

function repeatsIn(listing: Operation): readonly Breach[] {
  const names = namesIn(listing);
  const twice = names.find((name, i) => names.indexOf(name) < i);
  return twice === undefined ? [] : [listingBreach(listing, 'duplicate', `with ${show(twice)} twice`)];
}

function wrongAbout(name: unknown, calls: readonly Operation[], listings: readonly Operation[]): readonly Breach[] {
  const writes = calls.filter((call) => !isRead(call) && call.invoke.value === name);
  const versions = new Versions(writes, ({ invoke }) => (invoke.f === 'add' ? name : null), []);
  return listings.flatMap((listing) => {
    const sighting = sightingOf(listing, namesIn(listing).includes(name) ? name : null);
    if (versions.behind(sighting).length === 0)
      return listingBreach(listing, 'foreign-object', `with ${show(name)}, which was never stored there`, writes[0]);
    const proof = versions.outdating(sighting)?.proof.operation;
    if (proof === undefined) return [];
    return sighting.value === null
      ? listingBreach(listing, 'lost-element', `without ${show(name)}, although its write had been acknowledged`, proof)
      : listingBreach(listing, 'deleted-element', `with ${show(name)}, although it had been deleted`, writes[0], proof);
  });
}
