import type { LinkFault, MessageFault } from '../../../src/internal.js';

/** The state of a directed link, combining the faults of all owners. */
export interface LinkState {
  readonly drop: 'stall' | 'reset' | undefined;
  /** Set if the link is stalled, and every fault that cuts it asks for a hold. */
  readonly hold?: true;
  readonly delayMs: number;
  readonly jitterMs: number;
  /** Infinity means unlimited. */
  readonly bytesPerSecond: number;
  readonly lossRate: number;
  readonly duplicateRate: number;
  readonly reorderRate: number;
  readonly messages?: MessageFault;
}

/** A link without faults. */
export const WHOLE: LinkState = {
  drop: undefined,
  delayMs: 0,
  jitterMs: 0,
  bytesPerSecond: Infinity,
  lossRate: 0,
  duplicateRate: 0,
  reorderRate: 0,
};

/**
 * Combines faults. Any cut cuts the link, and a reset overrides a stall. Delays add up, the lowest bandwidth wins, and
 * probabilities are independent. Of several faults for single messages, the last counts.
 */
export function combineFaults(faults: readonly LinkFault[]): LinkState {
  const state = faults.reduce<LinkState>(
    (sum, fault) => ({
      drop: sum.drop === 'reset' || fault.drop === 'reset' ? 'reset' : (fault.drop ?? sum.drop),
      delayMs: sum.delayMs + (fault.delayMs ?? 0),
      jitterMs: sum.jitterMs + (fault.jitterMs ?? 0),
      bytesPerSecond: Math.min(sum.bytesPerSecond, fault.bytesPerSecond ?? Infinity),
      lossRate: either(sum.lossRate, fault.lossRate),
      duplicateRate: either(sum.duplicateRate, fault.duplicateRate),
      reorderRate: either(sum.reorderRate, fault.reorderRate),
    }),
    WHOLE,
  );
  const isHeld = state.drop === 'stall' && faults.every(({ drop, hold }) => drop === undefined || hold === true);
  const messages = faults.findLast((fault) => fault.messages !== undefined)?.messages;
  return { ...state, ...(isHeld && { hold: true }), ...(messages && { messages }) };
}

/** The probability of at least one of two independent events. */
function either(a: number, b = 0): number {
  return 1 - (1 - a) * (1 - b);
}
