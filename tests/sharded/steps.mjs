// A transaction is a list of steps, `[f, key, argument]`. Each step concerns one key, so one shard can run it.

/** Each takes the key's value and the argument, and returns the new `value` or the reason why it is `refused`. */
const WRITES = {
  w: (_, value) => ({ value }),
  append: (list, element) => ({ value: [...(list ?? []), element] }),
  cas: (old, [from, to]) => (old === from ? { value: to } : { refused: 'cas-mismatch' }),
  add: (balance, amount) => (balance + amount >= 0 ? { value: balance + amount } : { refused: 'insufficient-funds' }),
};

export const isRead = ([f]) => f === 'r';
export const keysOf = (steps) => steps.map(([, key]) => key);

/** Returns `{ refused }`, or the `results` of the steps and the `writes` that a commit must store. */
export function runSteps(steps, valueOf) {
  const writes = new Map();
  const results = [];
  for (const step of steps) {
    const [f, key, argument] = step;
    const old = writes.has(key) ? writes.get(key) : valueOf(key);
    results.push(isRead(step) ? old : argument);
    if (isRead(step)) continue;
    const { value, refused } = WRITES[f](old, argument);
    if (refused !== undefined) return { refused };
    writes.set(key, value);
  }
  return { results, writes };
}
