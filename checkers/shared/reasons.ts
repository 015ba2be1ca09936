import type { UnknownReason } from '../../src/internal.js';

/** A reason for an unknown verdict whose message can serve as the summary of the result. */
export type StatedReason = UnknownReason & { readonly message: string };

export function tooLittleEvidence(brief: string, message: string, advice: string): StatedReason {
  return { kind: 'too-little-evidence', brief, message, advice };
}
