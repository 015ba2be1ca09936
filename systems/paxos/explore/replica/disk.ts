import { compareBallots, NO_BALLOT, type Ballot, type WalRecord } from '../../core/index.js';

type Accepted = Extract<WalRecord, { type: 'accepted' }>;

/**
 * Returns a minimal, canonical log that recovers to the same state. It holds the highest promise, the highest-ballot
 * acceptance if its slot was overwritten, the last acceptance of each slot, and the chosen prefix.
 */
export function compact(records: readonly WalRecord[]): readonly WalRecord[] {
  const accepted = records.filter((record): record is Accepted => record.type === 'accepted');
  const promised = records
    .filter((record) => record.type === 'promised')
    .map(({ ballot }) => ballot)
    .reduce(higher, NO_BALLOT);
  const upTo = records.reduce((high, record) => (record.type === 'chosen' ? Math.max(high, record.upTo) : high), 0);
  const last = [...new Map(accepted.map((record) => [record.slot, record])).values()].sort((a, b) => a.slot - b.slot);
  const top = accepted.reduce<Accepted | undefined>(
    (high, record) => (high === undefined || compareBallots(record.ballot, high.ballot) > 0 ? record : high),
    undefined,
  );
  const isHidden = top !== undefined && !last.some(({ ballot }) => compareBallots(ballot, top.ballot) === 0);
  return [
    ...(promised.round > 0 ? [{ type: 'promised', ballot: promised } as const] : []),
    ...(isHidden ? [top] : []),
    ...last,
    ...(upTo > 0 ? [{ type: 'chosen', upTo } as const] : []),
  ];
}

/** Returns the highest promised or accepted ballot in the records. */
export function highestBallot(records: readonly WalRecord[]): Ballot {
  return records.flatMap((record) => ('ballot' in record ? [record.ballot] : [])).reduce(higher, NO_BALLOT);
}

function higher(a: Ballot, b: Ballot): Ballot {
  return compareBallots(b, a) > 0 ? b : a;
}
