/** Why an operation is left out. */
import type { AppResponse } from '../../../../src/plugin/app-tests.js';

/** Each text follows a count of operations. They are in the order of the summary. */
export const REASONS = {
  logout: "followed by the end of the draft's own login",
  stop: 'followed by a stop of the server',
  unwanted: 'named by --without',
  foreign: 'not about one entity that each round can have for itself',
  orphan: 'in need of something that the draft could not create',
  refused: 'refused by the server',
  unseen: 'sent and accepted, but whatever they changed is not in what the draft reads',
  lost: 'without an entity that is new and can be found again',
  unsupported: 'with a request that the draft cannot write',
  unsteady: 'successful once, but not when the file was played',
  cut: 'not tried before the draft ended',
} as const;

export type Reason = keyof typeof REASONS;

/** Ends a probe. */
export class Setback extends Error {
  constructor(
    readonly reason: Reason,
    /** A remark, or the response that caused it. Both may hold text of the document or the server. */
    readonly detail: string | AppResponse = '',
  ) {
    super(REASONS[reason]);
  }

  get response(): AppResponse | undefined {
    return typeof this.detail === 'string' ? undefined : this.detail;
  }
}

/** Returns a setback instead of throwing it. */
export async function orSetback<T>(work: () => Promise<T>): Promise<T | Setback> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof Setback) return error;
    throw error;
  }
}
