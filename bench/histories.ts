import { longRun } from '../checkers/testing/long-run.js';
import { Random, TableBuilder, type Op, type OpTable } from '../src/internal.js';
import type { Ordinary, Values } from './ordinary.js';

/** Which operations a generated history has. */
export type Kind = 'uniq' | 'uniqcas' | 'small';

export interface HistorySpec {
  readonly kind: Kind;
  /** The number of clients. All are always busy. */
  readonly clients: number;
  readonly operations: number;
  /** If false, the history has one stale read, 90% of the way through. */
  readonly valid: boolean;
  readonly keys?: number;
  /** The fraction of operations with an unknown outcome. */
  readonly indeterminate?: number;
  readonly seed?: number;
}

const SMALL_VALUES = 5;

interface Client {
  /** -1: idle. */
  stage: number;
  process: number;
  f: string;
  value: unknown;
  result: unknown;
  outcome: 'ok' | 'fail' | 'info';
}

/**
 * Generates a register history in a closed loop. At each step, a random client invokes an operation, applies it or
 * completes it, so concurrency matches the number of clients. The history is linearizable by construction, except for
 * the stale read in an invalid one.
 */
export function* generate(spec: HistorySpec): Generator<Op> {
  const random = Random.fromSeed(spec.seed ?? 1);
  const share = 1 / (spec.keys ?? 1);
  let index = 0;
  for (let key = 0; key < (spec.keys ?? 1); key++) {
    const of = spec.keys === undefined ? undefined : key;
    for (const { process, type, f, value } of generateKey(
      { ...spec, operations: Math.round(spec.operations * share) },
      random.fork(`key ${key}`),
    )) {
      const op = { index, time: index++ * 1000, process, type, f, value };
      yield of === undefined ? op : { ...op, key: of };
    }
  }
}

function* generateKey(spec: HistorySpec, random: Random): Generator<Omit<Op, 'index' | 'time'>> {
  const clients = Array.from({ length: spec.clients }, (_, process): Client => ({
    stage: -1,
    process,
    f: '',
    value: null,
    result: null,
    outcome: 'ok',
  }));
  let state: unknown = spec.kind === 'small' ? 0 : null;
  let [invoked, serial, nextProcess] = [0, 0, spec.clients];
  const past: unknown[] = [];
  let staleAt = spec.valid ? Infinity : Math.floor(spec.operations * 0.9);
  let busy = 0;
  if (spec.kind === 'small')
    yield* [
      { process: nextProcess, type: 'invoke', f: 'write', value: 0 },
      { process: nextProcess++, type: 'ok', f: 'write', value: 0 },
    ] as const;
  while (invoked < spec.operations || busy > 0) {
    const client = clients[random.int(clients.length)] as Client;
    if (client.stage < 0) {
      if (invoked === spec.operations) continue;
      if (invoked >= staleAt && spec.kind === 'small') {
        // With only five values, a concurrent write could explain any read. So all clients pause while one writes a
        // value and reads a different one.
        if (busy > 0) continue;
        const { process } = client;
        yield* [
          { process, type: 'invoke', f: 'write', value: 1 },
          { process, type: 'ok', f: 'write', value: 1 },
          { process, type: 'invoke', f: 'read', value: null },
          { process, type: 'ok', f: 'read', value: 2 },
        ] as const;
        state = 2;
        staleAt = Infinity;
      }
      invoked++;
      busy++;
      client.stage = 0;
      const fresh = (): unknown => (spec.kind === 'small' ? random.int(SMALL_VALUES) : ++serial);
      const draw = random.float();
      if (spec.kind === 'uniq' ? draw < 0.5 : draw < 1 / 3) Object.assign(client, { f: 'read', value: null });
      else if (spec.kind === 'uniq' || draw < 2 / 3) Object.assign(client, { f: 'write', value: fresh() });
      else
        Object.assign(client, { f: 'cas', value: [spec.kind === 'small' ? random.int(SMALL_VALUES) : state, fresh()] });
      yield { process: client.process, type: 'invoke', f: client.f, value: client.value };
    } else if (client.stage === 0) {
      client.stage = 1;
      const lost = random.float() < (spec.indeterminate ?? 0);
      client.outcome = lost ? 'info' : 'ok';
      // Half of the operations with an unknown outcome have no effect.
      if (lost && random.float() < 0.5) continue;
      const [from, to] = client.f === 'cas' ? (client.value as readonly unknown[]) : [state, client.value];
      if (client.f === 'read') {
        client.result = state;
        if (invoked >= staleAt && spec.kind !== 'small' && client.outcome === 'ok' && past.length > 2 * spec.clients) {
          client.result = past[past.length - 2 * spec.clients - 1];
          staleAt = Infinity;
        }
      } else if (from === state) {
        state = to;
        past.push(to);
      } else if (client.outcome === 'ok') client.outcome = 'fail';
    } else {
      client.stage = -1;
      busy--;
      const value = client.outcome === 'ok' && client.f === 'read' ? client.result : client.value;
      yield { process: client.process, type: client.outcome, f: client.f, value };
      if (client.outcome === 'info') client.process = nextProcess++;
    }
  }
}

/** An ordinary history: how long it is, and what makes it hard. */
export interface Setting {
  readonly operations: number;
  readonly clients: number;
  readonly valid: boolean;
  /** Default: unique. */
  readonly values?: Values;
  /** The fraction of operations with an unknown outcome. */
  readonly doubt?: number;
  readonly seed?: number;
}

/** The number of client steps for which an operation is open. Its outcome can become unknown at each. */
const STEPS = 2;

/** The clients run 60% of the operations, pause for the error if there is one, and then run the rest. */
export function* historyOf<S>(ordinary: Ordinary<S>, setting: Setting): Generator<Op> {
  const { operations, clients, valid, values = 'unique', doubt = 0, seed = 1 } = setting;
  const service = ordinary.service(values);
  const calls = Math.floor(operations * 0.6);
  const run = { clients, crashes: doubt / STEPS };
  let index = 0;
  const next = ({ process, type, f, value }: Omit<Op, 'index' | 'time'>): Op => ({
    index,
    time: index++,
    process,
    type,
    f,
    value,
  });
  const first = longRun(service, { ...run, seed, calls });
  let step = first.next();
  for (; step.done !== true; step = first.next()) yield next(step.value);
  let state = step.value;
  const fresh = 2 * operations;
  if (!valid) {
    const { calls: wrong, after = state } = ordinary.error(state);
    state = after;
    for (const { f, value, result } of wrong) {
      yield next({ process: fresh, type: 'invoke', f, value });
      yield next({ process: fresh, type: 'ok', f, value: result });
    }
  }
  const rest = {
    ...service,
    init: state,
    ask: (serial: number, now: S, random: Random) => service.ask(serial + calls, now, random),
  };
  for (const op of longRun(rest, { ...run, seed: seed + 1000, calls: operations - calls })) {
    yield next({ ...op, process: (op.process as number) + fresh + 1 });
  }
}

export function tableOf(ops: Iterable<Op>): OpTable {
  const builder = new TableBuilder();
  for (const op of ops) builder.add(op);
  return builder.build();
}
