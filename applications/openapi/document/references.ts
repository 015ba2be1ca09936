/** Follows `$ref` within one document. Nothing here can open a file or a connection. */
import { get, type Json, pointerSegments } from '@hyperjump/json-pointer';
import { isRecord } from '../../../src/history/is-record.js';
import { MAX_CHAIN } from './limits.js';
import { BadDocument, EMPTY, excerptOf, type Raw, recordOf, textOf } from './raw.js';

export interface Referent {
  readonly value: Raw;
  /** The last segment of the reference. */
  readonly name?: string | undefined;
  /** Why the reference could not be followed. The value is then empty. */
  readonly problem?: string | undefined;
}

export class References {
  readonly #targets = new Map<string, Referent>();

  constructor(private readonly root: Raw) {}

  /** Follows one reference. */
  step(reference: string): Referent {
    const target = this.#targets.get(reference) ?? this.#find(reference);
    this.#targets.set(reference, target);
    return target;
  }

  /** Follows references until it reaches a value that is none, or for which `stopsAt` holds. */
  follow(start: unknown, stopsAt: (value: Raw) => boolean = () => false): Referent {
    let target: Referent = { value: recordOf(start) };
    const seen = new Set<string>();
    for (;;) {
      const reference = textOf(target.value['$ref']);
      if (reference === undefined || stopsAt(target.value)) return target;
      if (seen.has(reference)) throw loop(reference);
      if (seen.size === MAX_CHAIN) throw longChain(reference);
      seen.add(reference);
      target = this.step(reference);
    }
  }

  #find(reference: string): Referent {
    if (!reference.startsWith('#')) return unknown(`it refers to another file: ${excerptOf(reference)}`);
    const missing = unknown(`it refers to ${excerptOf(reference)}, which the document lacks`);
    try {
      const pointer = decodeURIComponent(reference.slice(1));
      const value = get(pointer, this.root as Json);
      if (value === true) return { value: EMPTY };
      return isRecord(value) ? { value, name: [...pointerSegments(pointer)].at(-1) } : missing;
    } catch {
      return missing;
    }
  }
}

function unknown(problem: string): Referent {
  return { value: EMPTY, problem };
}

function loop(reference: string): BadDocument {
  return new BadDocument(
    `the reference ${excerptOf(reference)} is circular: it leads only back to itself`,
    'A schema may contain itself, but a chain of $ref must end in a definition.',
  );
}

function longChain(reference: string): BadDocument {
  return new BadDocument(`more than ${MAX_CHAIN} references lead from one to the next, up to ${excerptOf(reference)}`);
}
