/**
 * The versions of one object, and the proofs that a version had been replaced. An object store promises less than
 * linearizability: while a write is under way or its outcome is unknown, reads may return either version in any order.
 * Times are the indices of events.
 */
import type { Operation } from '../../src/internal.js';

/** A write, a delete, or the absence of the object at the start, which has no operation. */
export interface Version {
  readonly operation?: Operation;
  /** Null if the object is absent. */
  readonly value: unknown;
  readonly begun: number;
  /** Infinity if the outcome is unknown. */
  readonly acknowledged: number;
  /** When it had certainly taken effect, because it was acknowledged or read. */
  readonly effective: number;
}

/** A call that has shown the object to have some value, at some time between its two ends. */
export interface Sighting {
  readonly operation: Operation;
  readonly value: unknown;
  readonly begun: number;
  readonly ended: number;
}

const AT_START: Version = { value: null, begun: -1, acknowledged: -1, effective: -1 };

export function sightingOf(operation: Operation, value: unknown, ended = acknowledgedAt(operation)): Sighting {
  return { operation, value, begun: operation.invoke.index, ended };
}

function acknowledgedAt({ completion }: Operation): number {
  return completion?.type === 'ok' ? completion.index : Infinity;
}

export class Versions {
  /** Those that may have taken effect, in order of invocation. */
  readonly all: readonly Version[];
  /** The calls whose value no write could still change: the acknowledged writes, and the reads that follow them. */
  readonly #proofs: readonly Sighting[];

  /** `valueOf` returns what a write stores. No value but null is written twice. */
  constructor(writes: readonly Operation[], valueOf: (write: Operation) => unknown, reads: readonly Sighting[]) {
    const possible = writes.filter(({ completion }) => completion?.type !== 'fail');
    this.all = [AT_START, ...possible.map((write) => versionOf(write, valueOf(write), reads))];
    const acknowledged = possible.filter((write) => acknowledgedAt(write) < Infinity);
    const settled = reads.filter((read) => this.behind(read).every((version) => version.acknowledged < read.begun));
    this.#proofs = [...acknowledged.map((write) => sightingOf(write, valueOf(write))), ...settled];
  }

  /** The versions that a call may have shown. */
  behind({ value, ended }: Sighting): readonly Version[] {
    return this.all.filter((version) => version.value === value && version.begun < ended);
  }

  /** The calls which prove that a version had been replaced before the time `before`. Writes come first. */
  replacing(version: Version, before: number): readonly Sighting[] {
    // Reads may go back and forth for as long as a write is not acknowledged.
    const isLater = ({ operation, begun }: Sighting): boolean =>
      begun > (operation.invoke.f === 'read' ? version.acknowledged : version.effective);
    return this.#proofs.filter((proof) => proof.value !== version.value && isLater(proof) && proof.ended < before);
  }

  /** If every version that a call may have shown had been replaced before it began, the proof for the last of them. */
  outdating(sighting: Sighting): { readonly version: Version; readonly proof: Sighting } | undefined {
    const candidates = this.behind(sighting);
    const proofs = candidates.map((version) => this.replacing(version, sighting.begun));
    const version = candidates.at(-1);
    const ofLast = proofs.at(-1);
    if (version === undefined || ofLast === undefined || proofs.some(({ length }) => length === 0)) return undefined;
    const deletion = ofLast.find(({ value }) => value === null);
    const latestWrite = ofLast.findLast(({ operation }) => operation.invoke.f !== 'read');
    return { version, proof: deletion ?? latestWrite ?? (ofLast[0] as Sighting) };
  }
}

function versionOf(operation: Operation, value: unknown, reads: readonly Sighting[]): Version {
  const begun = operation.invoke.index;
  const acknowledged = acknowledgedAt(operation);
  const showing = value === null ? [] : reads.filter((read) => read.value === value && read.ended > begun);
  return {
    operation,
    value,
    begun,
    acknowledged,
    effective: Math.min(acknowledged, ...showing.map(({ ended }) => ended)),
  };
}
