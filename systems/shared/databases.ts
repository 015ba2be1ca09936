/** What the SQL databases and MongoDB have in common. */

/** The workloads whose operations are transactions, which run at a chosen isolation level. */
export const TRANSACTION_WORKLOADS = ['list-append', 'multi-register', 'bank'];

const DAMAGED = 'the server trusts its files, so an operator must restore a damaged node';

/** The disk faults from which such a database does not recover by itself, for a system's `unbearable`. */
export const DAMAGE = {
  'disk/lost-directory': DAMAGED,
  'disk/bit-flip': DAMAGED,
  'disk/truncate': DAMAGED,
  'disk/misdirected-write': DAMAGED,
  'disk/lost-write': DAMAGED,
};
