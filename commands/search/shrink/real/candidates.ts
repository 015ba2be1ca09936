/** Chooses what to try on real nodes, where a search can afford only a few dozen attempts. */
import type { Candidate, Schedule } from './schedule.js';

/** The times of the first and the last event that prove a finding. */
export interface ProofTime {
  readonly fromNs: number;
  readonly toNs: number;
}

/** Playing a round again costs much less than starting the nodes again. */
const REPEATS = 3;

export function whole(schedule: Schedule): Candidate {
  return schedule.keeping(partsOf(schedule));
}

/** The parts during which the finding arose: alone, repeated, and with what came just before. */
export function suspects(schedule: Schedule, { fromNs, toNs }: ProofTime): readonly Candidate[] {
  const parts = partsOf(schedule);
  const partAt = (timeNs: number): number => schedule.startsNs.findLastIndex((startNs) => startNs <= timeNs);
  const last = partAt(toNs);
  if (last < 0) return [schedule.keeping([])];
  // A write may be lost long before a read shows it.
  const first = Math.max(0, partAt(fromNs));
  const repeated = schedule.canRepeat && parts.length > REPEATS ? [Array<number>(REPEATS).fill(last)] : [];
  const withPrevious = parts.slice(Math.max(0, last - 1), last + 1);
  const earlier = first < last - 1 ? [parts.slice(first, first + 2)] : [];
  return [[last], ...repeated, withPrevious, ...earlier].map((kept) => schedule.keeping(kept));
}

/** Groups of candidates that lack a half of the parts, a quarter and so on, then one step, and finally every fault. */
export function* reductions(schedule: Schedule): Generator<readonly Candidate[]> {
  const parts = partsOf(schedule);
  for (let size = parts.length; size > 1;) {
    size = Math.ceil(size / 2);
    yield withoutChunks(parts, size).map((kept) => schedule.keeping(kept));
  }
  yield schedule.withFewerSteps;
  yield [schedule.keeping([])];
}

function partsOf({ startsNs }: Schedule): readonly number[] {
  return [...startsNs.keys()];
}

function withoutChunks(parts: readonly number[], size: number): readonly (readonly number[])[] {
  return parts.filter((part) => part % size === 0).map((from) => parts.toSpliced(from, size));
}
