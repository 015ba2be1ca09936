/** Generates histories of the models that a user might write, with one record for each operation. */
import { Random, type ModelByAnswers } from '../src/internal.js';
import { statesIn } from '../src/plugin/next-states.js';

interface Call {
  readonly f: string;
  readonly value?: unknown;
}

/** A record without an end has timed out. */
export interface Timed extends Call {
  readonly result?: unknown;
  readonly start: number;
  readonly end?: number;
}

export interface Subject {
  /** The path of the module that exports the model. */
  readonly file: string;
  /** `seen` is the client's previous call. */
  ask(serial: number, seen: Timed | undefined, random: Random): Call;
}

export interface Load {
  readonly operations: number;
  readonly clients: number;
  /** The share of the changes that time out. Each has been carried out, unless it is among the `lost` share. */
  readonly timeouts?: number;
  readonly lost?: number;
  /** If set, a read near the end returns what an early one did. */
  readonly isStale?: true;
}

const READ = { f: 'read' };
const MAX_DELAY = 1000;
const STALE_AT = 0.9;

const VERSIONED: Subject = {
  file: 'examples/maps/versioned-put.mjs',
  ask(serial, seen) {
    if (seen?.f !== 'get') return { f: 'get' };
    return { f: 'put', value: { value: `v${serial}`, version: (seen.result as { version: number }).version } };
  },
};

const REGISTER: Subject = {
  file: 'bench/models/register.mjs',
  ask(serial, seen, random) {
    if (seen?.f !== 'read') return READ;
    return random.int(2) === 0 ? { f: 'write', value: serial } : { f: 'cas', value: [seen.result, serial] };
  },
};

const TEXT: Subject = {
  file: 'bench/models/text.mjs',
  ask(serial, _seen, random) {
    if (random.int(2) === 0) return READ;
    return { f: random.int(5) === 0 ? 'put' : 'append', value: `${serial},` };
  },
};

const STOCK: Subject = {
  file: 'bench/models/stock.mjs',
  ask: (_serial, _seen, random) =>
    random.pick([READ, ...['add', 'take'].map((f) => ({ f, value: 1 + random.int(9) }))]),
};

const LOCKS: Subject = {
  file: 'bench/models/locks.mjs',
  ask(serial, seen, random) {
    const mayHold = seen?.f === 'lock' && seen.result !== false;
    if (mayHold) return { f: 'unlock', value: seen.value };
    return random.int(3) === 0 ? READ : { f: 'lock', value: { name: random.pick(['a', 'b', 'c']), owner: serial } };
  },
};

const QUEUE: Subject = {
  file: 'bench/models/queue.mjs',
  ask: (serial, _seen, random) => (random.int(5) < 2 ? { f: 'push', value: serial } : { f: 'pop' }),
};

export const SUBJECTS = {
  versioned: VERSIONED,
  register: REGISTER,
  text: TEXT,
  stock: STOCK,
  locks: LOCKS,
  queue: QUEUE,
} as const;

interface Client {
  start: number;
  /** When its call reaches the service. */
  arrival: number;
  seen: Timed | undefined;
}

/** Each client sends its next call as soon as it has an answer, or has timed out. */
export function* recordsOf(subject: Subject, model: ModelByAnswers<unknown>, load: Load, seed = 1): Generator<Timed> {
  const { operations, timeouts = 0, lost = 0 } = load;
  const random = Random.fromSeed(seed);
  const delay = (): number => 1 + random.int(MAX_DELAY);
  const clients = Array.from({ length: load.clients }, (): Client => ({ start: 0, arrival: delay(), seen: undefined }));
  let state = model.init();
  let earlyRead: unknown;
  let staleAt = load.isStale ? STALE_AT * operations : Infinity;
  for (let serial = 1; serial <= operations; serial++) {
    const client = clients.reduce((a, b) => (b.arrival < a.arrival ? b : a));
    const call = subject.ask(serial, client.seen, random);
    const [answer] = statesIn(model.apply(state, { f: call.f, argument: call.value }));
    const isRead = call.value === undefined;
    const timesOut = !isRead && random.float() < timeouts;
    if (!timesOut || random.float() >= lost) state = answer?.state;

    let result = answer?.result ?? null;
    if (isRead && serial < operations / 2) earlyRead = result ?? earlyRead;
    if (isRead && serial >= staleAt) [result, staleAt] = [earlyRead ?? null, Infinity];

    const { start } = client;
    const end = client.arrival + delay();
    client.seen = timesOut ? { ...call, start } : { ...call, result, start, end };
    client.start = end + 1;
    client.arrival = client.start + delay();
    yield client.seen;
  }
}
