import { expect, it } from 'vitest';
import { History, Random, type Op } from '../../src/internal.js';
import { checkLinearizable, checkPromise } from '../library.js';
import { checkerVerdict } from '../testing/checker-verdict.js';
import type { AnyModel } from '../linearizable/model.js';
import { bruteForce } from '../testing/brute-force.js';

/** A key that exists or not, with nothing in common with the built-in models. `MISSING` is an error as a result. */
const MISSING = 'missing';
const KEY: AnyModel = {
  ...{ name: 'key', description: '', operations: {}, init: () => null, key: String },
  step: (state, { f, argument, known, result }) => {
    if (result === MISSING) return state === null ? state : undefined;
    if (f === 'delete') return known && result !== (state !== null) ? undefined : null;
    if (f === 'write' || f === 'put') return argument;
    if (f === 'append') return `${(state as string | null) ?? ''}${argument as string}`;
    if (f !== 'cas') return !known || result === state ? state : undefined;
    const [from, to] = argument as readonly unknown[];
    return state === from ? to : undefined;
  },
};

/** Three clients of a store that now and then answers from an earlier state. It ends with a delete of a new key. */
function generated(random: Random, names: readonly string[]): readonly Op[] {
  const events: Omit<Op, 'index' | 'time'>[] = [];
  const states: unknown[] = [null];
  const open = new Map<number, Omit<Op, 'index' | 'time'>>();
  const clients = [0, 1, 2];
  for (let started = 0; started < 7 || open.size > 0;) {
    const client = random.pick([0, 1, 2]);
    const [process, end] = [clients[client] as number, open.get(client)];
    if (end !== undefined) {
      events.push(end);
      open.delete(client);
      if (end.type === 'info') clients[client] = process + 3;
    } else if (started++ < 7) {
      const f = random.pick(names);
      const state = random.float() < 0.2 ? random.pick(states) : states.at(-1);
      const value = f === 'cas' ? [state ?? 'v0', `v${started}`] : /write|put|append/.test(f) ? `v${started}` : null;
      const isMissing = state === null && /read|get|cas/.test(f);
      if (!isMissing) states.push(KEY.step(state, { f, argument: value, known: false, result: undefined }));
      const answer = isMissing
        ? ({ type: 'fail', value, error: { code: 'key-does-not-exist' } } as const)
        : ({ type: 'ok', value: f === 'delete' ? state !== null : (value ?? state) } as const);
      events.push({ process, type: 'invoke', f, value });
      open.set(client, { process, f, ...(random.float() < 0.15 ? { type: 'info', value } : answer) });
    }
  }
  const last = { process: 99, f: 'delete', key: 'new' };
  events.push({ ...last, type: 'invoke', value: null }, { ...last, type: 'ok', value: false });
  return events.map((event, index) => ({ ...event, index, time: index }));
}

it.each([
  ['cas-register', ['read', 'write', 'cas', 'delete']],
  ['cas-register', ['read', 'write', 'cas']],
  ['kv', ['get', 'put', 'append', 'delete']],
])('judges %s with %j as brute force does', (model, names) => {
  const verdicts = new Set<boolean>();
  for (let seed = 0; seed < 300; seed++) {
    const events = generated(Random.fromSeed(seed), names);
    const answered = events.slice(0, -2).map((op): Op => (op.error ? { ...op, type: 'ok', value: MISSING } : op));
    const valid = bruteForce(History.from(answered).clientOperations(), KEY);
    verdicts.add(valid);
    const options = { explain: seed < 30, allowUnknown: true };
    expect(checkerVerdict(checkLinearizable(events, model, options)), `seed ${seed}`).toBe(valid);
    if (valid && model !== 'kv')
      expect(checkerVerdict(checkPromise('sequential', events, options)), `seed ${seed}`).toBe(true);
  }
  expect(verdicts.size).toBe(2);
});
