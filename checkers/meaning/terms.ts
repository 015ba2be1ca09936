/** What the operations of the built-in models do. */

/** The operations of a model by what they do. */
export interface Terms {
  /** Returns the state, or takes an element. */
  readonly readName?: string;
  /** Replaces the state, and so stands in for a delete. */
  readonly writeName?: string;
  /** Those that put their argument where `readName` can see it. */
  readonly stores?: readonly string[];
  /** The other changes. */
  readonly changes?: readonly string[];
  /** The type of the results of changes that the model checks by itself. */
  readonly checkedType?: 'number' | 'boolean';
  /** Set if `readName` returns a list of what was stored. */
  readonly isList?: true;
  /** Set if "empty" proves nothing, because the object may hold elements back. */
  readonly mayWithhold?: true;
}

const REGISTER: Terms = { readName: 'read', writeName: 'write', stores: ['write', 'cas'] };
const STRING: Terms = { readName: 'get', writeName: 'put', stores: ['put'], changes: ['append'] };
const COUNTER: Terms = { readName: 'read', changes: ['add'], checkedType: 'number' };
const QUEUE: Terms = { readName: 'dequeue', stores: ['enqueue'] };
const LOCK: Terms = { changes: ['acquire', 'release'] };

export const TERMS: Readonly<Record<string, Terms>> = {
  register: REGISTER,
  'cas-register': REGISTER,
  'append-string': STRING,
  kv: STRING,
  'append-list': { readName: 'read', stores: ['append'], checkedType: 'number', isList: true },
  set: { readName: 'read', stores: ['add'], changes: ['remove'], checkedType: 'boolean', isList: true },
  counter: COUNTER,
  'grow-only-counter': COUNTER,
  'fifo-queue': QUEUE,
  'unordered-queue': QUEUE,
  queue: { ...QUEUE, changes: ['ack', 'nack'], mayWithhold: true },
  stack: { readName: 'pop', stores: ['push'] },
  'priority-queue': { readName: 'extract-min', stores: ['insert'] },
  mutex: LOCK,
  'owner-mutex': LOCK,
  'fenced-mutex': { ...LOCK, checkedType: 'number' },
};

export const DELETES: readonly string[] = ['delete', 'del', 'remove'];
/** The changes that a store may refuse because of its state. */
export const CONDITIONAL_CHANGES: readonly string[] = ['cas', 'acquire', 'release'];
/** The operations that remove an element and return it. */
export const TAKES: readonly string[] = ['dequeue', 'pop', 'extract-min'];

/** Whether the operations named `f` delete a key of the model. */
export function isDelete(model: string, f: string): boolean {
  return DELETES.includes(f) && TERMS[model]?.writeName !== undefined;
}

/** Whether any built-in model changes its state by an operation of this name, other than by taking an element. */
export function isChangeName(f: string): boolean {
  return Object.values(TERMS).some(({ stores = [], changes = [] }) => stores.includes(f) || changes.includes(f));
}
