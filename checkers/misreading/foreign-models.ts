/** By our model and promise, the names that Jepsen, Knossos, Elle, elle-cli, Maelstrom and Porcupine use. */
const NAMES: Readonly<Record<string, string>> = {
  register: 'register',
  'cas-register': 'cas-register cas lin-kv linearizable-register etcd',
  'cas-register sequential': 'seq-kv',
  'multi-register': 'rw-register txn-rw-register wr long-fork multi-register',
  'list-append': 'list-append txn-list-append append',
  predicates: 'closed-predicate',
  kv: 'kv key-value',
  set: 'set',
  'set eventual': 'g-set set-full broadcast',
  counter: 'counter',
  'counter eventual': 'pn-counter',
  'grow-only-counter eventual': 'g-counter',
  mutex: 'mutex lock',
  'owner-mutex': 'owner-aware-mutex',
  queue: 'queue total-queue',
  log: 'kafka',
  bank: 'bank',
  'unique-ids': 'unique-ids id-gen',
};

/** The model, and any promise, for a name of another tool. elle-cli's prefixes such as `knossos-` are left out. */
export const FOREIGN_MODELS: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries(NAMES).flatMap(([ours, theirs]) => theirs.split(' ').map((name) => [name, ours.split(' ')] as const)),
);
