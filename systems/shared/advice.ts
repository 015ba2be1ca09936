/** Groups the kinds of finding by their cause, so that a setting is named only for those that it can cure. */

/** The text of the advice for each kind of finding. */
export type Advice = Readonly<Record<string, string>>;

/** A write that was acknowledged or read is gone for good, or what came after it has taken its place. */
export const LOSSES = [
  ...['lost-acknowledged', 'lost-append', 'lost-element', 'fork', 'incompatible-order', 'wrong-balance'],
  ...['vanished', 'not-redelivered'],
];

/** An answer lacks an earlier write. That shows a loss only if reads cannot lag. */
const MISSES = ['stale-read', 'stale-cas', 'write-order', 'lost-add'];

/** How a lost record shows in a log: its offset is skipped, or given to another one. */
export const LOG_GAPS = ['inconsistent-offsets', 'poll-skip', 'group-skip', 'nonmonotonic-send'];

/** What a node causes by lagging behind. */
export const LAGS = ['stale-read', 'read-your-writes', 'monotonic-reads', 'writes-follow-reads'];

/** What snapshot isolation allows, and only serializability rules out. */
export const UNSERIALIZABLE = ['write-skew', 'predicate-write-skew', 'dependency-cycle'];

/** Gives the same advice, if there is any, for several kinds of finding. */
export function forKinds(kinds: readonly string[], advice: string | false | undefined): Advice {
  return typeof advice === 'string' ? Object.fromEntries(kinds.map((kind) => [kind, advice])) : {};
}

/**
 * The advice for the losses that a setting allows, where each operation is atomic, so that only a loss lets two of them
 * update the same value. If reads may lag, the setting does not explain a stale one.
 */
export function forLosses(cure: string | undefined, readsMayLag: boolean): Advice {
  return forKinds([...LOSSES, 'lost-update', ...(readsMayLag ? [] : MISSES)], cure);
}

/** Turns an answer of `survivesPower` into advice for a loss, which may also have happened with the power on. */
export function ifPowerWasCut(survival: unknown): string | undefined {
  return typeof survival === 'string' ? `If the run cut the power: ${survival}.` : undefined;
}
