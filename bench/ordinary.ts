import type { Service } from '../checkers/testing/long-run.js';
import type { Op, Random } from '../src/internal.js';

/** The number of distinct values that clients draw from, or `unique` to use each value once. */
export type Values = number | 'unique';

type Call = Pick<Op, 'f' | 'value'>;

/** A call that runs alone, with its result. */
export interface Answered extends Call {
  readonly result: unknown;
}

/** A correct object with its workload, and an error that no order of operations can explain. */
export interface Ordinary<S> {
  readonly service: (values: Values) => Service<S>;
  /**
   * Returns sequential operations with at least one wrong answer, for an idle object in `state`. They are impossible
   * regardless of any unknown outcomes. The object continues from `after`, which defaults to `state`.
   */
  error(state: S): { readonly calls: readonly Answered[]; readonly after?: S };
  /** An operation with an unknown outcome could explain the error, so histories with such operations omit it. */
  readonly excusable?: true;
  /** The size of a history, or the time to check it, grows much faster than its length. */
  readonly grows?: true;
}

const call = (f: string, value: unknown = null): Call => ({ f, value });
const answered = (f: string, value: unknown, result: unknown): Answered => ({ f, value, result });
const same = <S>(result: unknown, state: S): { readonly result: unknown; readonly state: S } => ({ result, state });
const pick =
  (values: Values) =>
  (serial: number, random: Random): number =>
    values === 'unique' ? serial : random.int(values);

/** Values that no client uses otherwise. */
const [A, B] = [100_000_001, 100_000_002];

function register(withCas: boolean): Ordinary<number | null> {
  return {
    service: (values) => ({
      init: null,
      ask: (serial, state, random) => {
        const kind = random.int(withCas ? 3 : 2);
        const value = pick(values)(serial, random);
        return kind === 0 ? call('read') : kind === 1 ? call('write', value) : call('cas', [state, value]);
      },
      answer: (state, f, value) => {
        if (f === 'read') return same(state, state);
        if (f === 'write') return same(value, value as number);
        const [from, to] = value as readonly [number | null, number];
        return from === state ? same(value, to) : undefined;
      },
    }),
    error: () => ({ calls: [answered('write', A, A), answered('write', B, B), answered('read', null, A)], after: B }),
  };
}

/** A collection in which `take` chooses the element to remove. Unique elements are inserted out of order. */
function container(put: string, get: string, take: (items: readonly number[]) => number): Ordinary<number[]> {
  const element =
    (values: Values) =>
    (serial: number, random: Random): number =>
      values === 'unique' ? (serial * 7919) % 1_000_003 : pick(values)(serial, random);
  return {
    service: (values) => ({
      init: [],
      ask: (serial, _state, random) => (random.int(2) === 0 ? call(put, element(values)(serial, random)) : call(get)),
      answer: (items, f, value) => {
        if (f === put) items.push(value as number);
        return same(f === put ? value : (items.splice(take(items), 1)[0] ?? null), items);
      },
    }),
    error: () => ({ calls: [answered(put, A, A), answered(get, null, A), answered(get, null, A)] }),
  };
}

/** The second of two elements is dequeued first, which violates FIFO order. */
const overtakes: Ordinary<number[]>['error'] = () => ({
  calls: [
    answered('enqueue', A, A),
    answered('enqueue', B, B),
    answered('dequeue', null, B),
    answered('dequeue', null, A),
  ],
});

const leastAt = (items: readonly number[]): number => items.indexOf(Math.min(...items));

const set: Ordinary<readonly number[]> = {
  service: (values) => ({
    init: [],
    ask: (serial, _state, random) => {
      const value = pick(values)(serial, random);
      const f = ['read', 'add', 'add', 'remove', 'contains'][random.int(values === 'unique' ? 3 : 5)] ?? 'read';
      return f === 'read' ? call(f) : call(f, value);
    },
    answer: (items, f, value) => {
      if (f === 'read') return same(items, items);
      const there = items.includes(value as number);
      if (f === 'contains') return same(there, items);
      if (f === 'add') return same(!there, there ? items : [...items, value as number]);
      return same(
        there,
        items.filter((item) => item !== value),
      );
    },
  }),
  error: (items) => ({ calls: [answered('add', A, true), answered('read', null, items)], after: [...items, A] }),
  grows: true,
};

interface Members {
  readonly all: Set<number>;
  readonly removable: number[];
  firstRemoved?: number;
}

/** A set without reads. Each element is added once and removed at most once, and clients ask about recent ones. */
export const MEMBERS: Ordinary<Members> = {
  service: () => ({
    init: { all: new Set(), removable: [] },
    ask: (serial, { removable }, random) => {
      const kind = removable.length === 0 ? 0 : random.int(3);
      if (kind === 0) return call('add', serial);
      if (kind === 1) return call('contains', Math.max(1, serial - random.int(100)));
      return call('remove', removable.splice(random.int(removable.length), 1)[0]);
    },
    answer: (members, f, value) => {
      const [{ all, removable }, element] = [members, value as number];
      if (f === 'contains') return same(all.has(element), members);
      if (f === 'remove') {
        members.firstRemoved ??= element;
        return same(all.delete(element), members);
      }
      all.add(element);
      removable.push(element);
      return same(true, members);
    },
  }),
  error: ({ firstRemoved }) => ({ calls: [answered('remove', firstRemoved, true)] }),
  excusable: true,
};

const counter: Ordinary<number> = {
  service: () => ({
    init: 0,
    ask: (_serial, _state, random) => (random.int(2) === 0 ? call('read') : call('add', 1 + random.int(5))),
    answer: (total, f, value) => (f === 'read' ? same(total, total) : same(null, total + (value as number))),
  }),
  error: (total) => ({ calls: [answered('read', null, total), answered('read', null, total - 1)] }),
};

const mutex: Ordinary<boolean> = {
  service: () => ({
    init: false,
    ask: (_serial, held) => call(held ? 'release' : 'acquire'),
    answer: (held, f) => (held === (f === 'acquire') ? undefined : same(null, !held)),
  }),
  error: (held) => ({ calls: [answered(held ? 'acquire' : 'release', null, null)] }),
  excusable: true,
};

const ownerMutex: Ordinary<number> = {
  service: (values) => ({
    init: -1,
    ask: (serial, holder, random) =>
      holder < 0 ? call('acquire', pick(values)(serial, random)) : call('release', holder),
    answer: (holder, f, value) => {
      if (f === 'acquire') return holder < 0 ? same(null, value as number) : undefined;
      return holder === value ? same(null, -1) : undefined;
    },
  }),
  error: () => ({ calls: [answered('release', A, null)] }),
};

interface Tokens {
  readonly held: boolean;
  readonly last: number;
}

const fencedMutex: Ordinary<Tokens> = {
  service: () => ({
    init: { held: false, last: 0 },
    ask: (_serial, { held, last }) => (held ? call('release', last) : call('acquire')),
    answer: ({ held, last }, f, value) => {
      if (f === 'acquire') return held ? undefined : same(last + 1, { held: true, last: last + 1 });
      return held && value === last ? same(value, { held: false, last }) : undefined;
    },
  }),
  // Every token from 1 on has been granted before, and tokens only grow.
  error: () => ({ calls: [answered('release', 0, null)] }),
};

const uniqueIds: Ordinary<number> = {
  service: () => ({
    init: 0,
    ask: () => call('generate'),
    answer: (last) => same(last + 1, last + 1),
  }),
  error: () => ({ calls: [answered('generate', null, A), answered('generate', null, A)] }),
};

const consensus: Ordinary<number | null> = {
  service: (values) => ({
    init: null,
    ask: (serial, _state, random) => call('propose', pick(values)(serial, random)),
    answer: (decided, _f, value) => same(decided ?? value, decided ?? (value as number)),
  }),
  error: (decided) => ({
    calls: [answered('propose', A, decided ?? A), answered('propose', B, B)],
    after: decided ?? A,
  }),
};

const appendList: Ordinary<readonly number[]> = {
  service: (values) => ({
    init: [],
    ask: (serial, _state, random) =>
      random.int(2) === 0 ? call('read') : call('append', pick(values)(serial, random)),
    answer: (list, f, value) => (f === 'read' ? same(list, list) : same(null, [...list, value as number])),
  }),
  error: (list) => ({
    calls: [answered('append', A, null), answered('append', B, null), answered('read', null, [...list, B, A])],
    after: [...list, A, B],
  }),
  grows: true,
};

const strings: Ordinary<string> = {
  service: (values) => ({
    init: '',
    ask: (serial, _state, random) => {
      const kind = random.int(8);
      const text = `${pick(values)(serial, random)},`;
      return kind < 4 ? call('get') : call(kind < 7 ? 'append' : 'put', text);
    },
    answer: (text, f, value) => {
      if (f === 'get') return same(text, text);
      return same(null, f === 'put' ? (value as string) : text + (value as string));
    },
  }),
  error: (text) => ({
    calls: [answered('append', '<', null), answered('append', '>', null), answered('get', null, `${text}><`)],
    after: `${text}<>`,
  }),
  grows: true,
};

const KEYS = 5;
type Micro = readonly [f: string, key: number, value: unknown];
type Store = readonly unknown[];

/** Transactions of one to three steps on a few keys. */
function transactions(write: string, written: (before: unknown, value: number) => unknown): Ordinary<Store> {
  const answer = (store: Store, micros: readonly Micro[]): { readonly result: unknown; readonly state: Store } => {
    const after = [...store];
    const result = micros.map(([f, key, value]) => {
      if (f !== 'r') after[key] = written(after[key], value as number);
      return f === 'r' ? [f, key, after[key] ?? null] : [f, key, value];
    });
    return same(result, after);
  };
  return {
    service: (values) => ({
      init: [],
      ask: (serial, _state, random) => {
        const micros = Array.from({ length: 1 + random.int(3) }, (_, i): Micro => {
          const key = random.int(KEYS);
          return random.int(2) === 0 ? ['r', key, null] : [write, key, pick(values)(serial * 3 + i, random)];
        });
        return call('txn', micros);
      },
      answer: (store, _f, value) => answer(store, value as readonly Micro[]),
    }),
    error: (store) => {
      const first: readonly Micro[] = [[write, 0, A]];
      const second: readonly Micro[] = [[write, 0, B]];
      const between = answer(store, first).state;
      return {
        calls: [
          answered('txn', first, first),
          answered('txn', second, second),
          answered('txn', [['r', 0, null]], [['r', 0, between[0]]]),
        ],
        after: answer(between, second).state,
      };
    },
  };
}

const growing = transactions('append', (list, value) => [...((list as readonly unknown[] | undefined) ?? []), value]);

/** Five accounts, none of which may be overdrawn. */
export const BANK: Ordinary<readonly number[]> = {
  service: () => ({
    init: [20, 20, 20, 20, 20],
    ask: (_serial, _state, random) => {
      if (random.int(2) === 0) return call('balances');
      const from = random.int(5);
      return call('transfer', { from, to: (from + 1 + random.int(4)) % 5, amount: 1 + random.int(5) });
    },
    answer: (balances, f, value) => {
      if (f === 'balances') return same(balances, balances);
      const { from, to, amount } = value as Readonly<Record<'from' | 'to' | 'amount', number>>;
      const after = balances.map((balance, i) => balance + (i === to ? amount : i === from ? -amount : 0));
      return after.some((balance) => balance < 0) ? undefined : same(value, after);
    },
  }),
  error: ([first = 0, ...rest]) => ({ calls: [answered('balances', null, [first + 1, ...rest])] }),
};

/** One entry for each model that is checked for linearizability. */
export const ORDINARY: Readonly<Record<string, Ordinary<unknown>>> = {
  register: register(false),
  'cas-register': register(true),
  'fifo-queue': { ...container('enqueue', 'dequeue', () => 0), error: overtakes },
  'unordered-queue': container('enqueue', 'dequeue', (items) => items.length >> 1),
  stack: container('push', 'pop', (items) => items.length - 1),
  'priority-queue': container('insert', 'extract-min', leastAt),
  set,
  counter,
  'grow-only-counter': counter,
  mutex,
  'owner-mutex': ownerMutex,
  'fenced-mutex': fencedMutex,
  'unique-ids': uniqueIds,
  consensus,
  'append-list': appendList,
  'append-string': strings,
  kv: strings,
  'multi-register': transactions('w', (_before, value) => value),
  'list-append': growing,
};
