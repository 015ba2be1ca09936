/** Judges whether the findings of two lives come from one bug. A different fault or name does not prove a second. */
import { namesOf, type Sighting } from './sighting.js';

/** A write that takes effect twice comes from a retry, which replicas that have diverged do not explain. */
const REPEATED = 'duplicate';
const STUCK = 'stuck';

/** Whether a sighting may be of the same bug as the `earlier` ones. */
export function isSameBug(earlier: readonly Sighting[], later: Sighting): boolean {
  // A life that goes on past a finding has it as a known one.
  if (later.isKnown) return earlier.some((one) => namesOf(one).includes(later.name));
  if (earlier[0]?.isKnown === true) return false;
  if (sharesUnsyncedFile(earlier, later)) return true;
  const isOfDisk = earlier.some(({ disk }) => disk === 'likely');
  if (isOfDisk && later.disk === 'none') return false;
  if (!isOfDisk && later.disk === 'likely') return false;
  return earlier.some((one) => areAlike(one, later));
}

/** A disk error has its own ways to harm a file, so both must have followed a plain power failure. */
export function sharesUnsyncedFile(earlier: readonly Sighting[], later: Sighting): boolean {
  const fileOf = ({ fault, unsyncedFile }: Sighting) => (fault?.nemesis === 'power' ? unsyncedFile : undefined);
  return fileOf(later) !== undefined && earlier.some((one) => fileOf(one) === fileOf(later));
}

function areAlike(one: Sighting, other: Sighting): boolean {
  if (one.name === other.name) return true;
  // What needs no fault shows under any, and what else was found beside it may have its own cause.
  if (one.fault === undefined || other.fault === undefined) return false;
  const both = [one, other];
  const failures = both.filter(({ nature }) => nature === 'failure');
  // Wrong data can leave a system stuck, but a crash that also comes without a wrong answer is a bug of its own.
  if (failures.length === 1 && failures[0]?.kind !== STUCK) return false;
  if (namesOf(one).includes(other.name) || namesOf(other).includes(one.name)) return true;
  if (both.every(({ nature }) => nature === 'claim')) return true;
  // Nothing tells an exit without a message from another failure.
  if (failures.length > 0) return failures.length === 2 && failures.some(({ isMute }) => isMute);
  const files = new Set(both.flatMap(({ fault }) => fault?.point?.path ?? []));
  if (files.size > 1 || both.some(({ kind }) => kind === REPEATED)) return false;
  // Replicas that have diverged may give any wrong answer.
  return both.some(({ nature }) => nature === 'divergence');
}
