// A store with one log of commits, whose reads all lag. Its state is in the client, so its nodes only stand by.
import { defineSystem } from 'faultline';
import gossip from './gossip.mjs';

const OPENED = Array.from({ length: 8 }, () => 100);
const STORES = new WeakMap();

/** Keeps the versions of each key. A key lags by `lagMs`, plus its own share of `spreadMs`. */
function openStore({ clock, random, systemOptions: { lagMs, spreadMs } }) {
  const keys = new Map();
  const entryOf = (key) => {
    if (!keys.has(key)) keys.set(key, { lagMs: lagMs + spreadMs * random.fork(`lag ${key}`).float(), versions: [] });
    return keys.get(key);
  };
  return {
    writes: 0,
    latest: (key) => entryOf(key).versions.at(-1)?.state,
    visible: (key) => entryOf(key).versions.findLast(({ dueNs }) => dueNs <= clock.now())?.state,
    commit: (key, state) => entryOf(key).versions.push({ state, dueNs: clock.now() + entryOf(key).lagMs * 1e6 }),
  };
}

/** Returns the state after an operation, and its result. A transfer that is refused has no state. */
function perform({ f, value }, state, workload) {
  if (f === 'balances') return { result: state ?? OPENED };
  if (f === 'read') return { result: state ?? (workload === 'counter' ? 0 : []) };
  if (f === 'transfer') return transfer(value, state ?? OPENED);
  if (f === 'txn') return transact(value, { ...state }, workload === 'list-append' ? [] : null);
  return { state: workload === 'counter' ? (state ?? 0) + value : [...(state ?? []), value], result: value };
}

function transfer({ from, to, amount }, balances) {
  if (balances[from] < amount) return {};
  return { state: balances.with(from, balances[from] - amount).with(to, balances[to] + amount), result: true };
}

function transact(steps, state, unwritten) {
  const result = steps.map(([f, name, value]) => {
    if (f === 'r') return [f, name, state[name] ?? unwritten];
    state[name] = f === 'w' ? value : [...(state[name] ?? []), value];
    return [f, name, value];
  });
  return { state, result };
}

function onlyReads({ f, value }) {
  return f === 'txn' ? value.every(([step]) => step === 'r') : f === 'read' || f === 'balances';
}

export default defineSystem({
  name: 'lagging',
  workloads: ['list-append', 'multi-register', 'bank', 'set', 'append', 'counter'],
  ports: gossip.ports,
  nodes: 3,
  durable: false,
  failover: false,
  /** `losesEvery` drops each write with a multiple of that number. `coldMs` is the time to read a key that is idle. */
  options: { lagMs: 0, spreadMs: 0, losesEvery: 0, coldMs: 0 },
  start: gossip.start,
  ready: gossip.ready,
  simulate: gossip.simulate,
  client: {
    open: ({ node }, run) => {
      if (!STORES.has(run.cluster)) STORES.set(run.cluster, { ...openStore(run), used: new Map() });
      const store = STORES.get(run.cluster);
      const { losesEvery, coldMs } = run.systemOptions;
      return {
        async invoke(call, signal) {
          const place = `${node.name} ${call.key}`;
          const isIdle = run.clock.now() - (store.used.get(place) ?? Infinity) > 1e9;
          await run.clock.sleep(isIdle ? 1 + coldMs : 1, signal);
          store.used.set(place, run.clock.now());
          if (onlyReads(call))
            return { type: 'ok', value: perform(call, store.visible(call.key), run.workload).result };
          const { state, result } = perform(call, store.latest(call.key), run.workload);
          if (state === undefined) return { type: 'fail', error: { code: 'insufficient-funds' } };
          if (++store.writes % losesEvery !== 0) store.commit(call.key, state);
          return { type: 'ok', value: result };
        },
        [Symbol.asyncDispose]: async () => undefined,
      };
    },
  },
});
