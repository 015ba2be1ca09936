import { canonical, keyedPair, type Key, type Op, type Operation } from '../../src/internal.js';

/** Another way to read the operations of a history. */
export type Rewrite = (operations: readonly Operation[]) => readonly Operation[];

/** Whether `--keyed` can read the operation. */
export function hasKey({ invoke }: Operation): boolean {
  return invoke.key !== undefined || keyedPair(invoke.f, invoke.value) !== undefined;
}

function eachEvent(change: (event: Op, invoke: Op) => Op): Rewrite {
  return (operations) =>
    operations.map(({ invoke, completion }) => ({
      invoke: change(invoke, invoke),
      ...(completion && { completion: change(completion, invoke) }),
    }));
}

/** Takes [key value] tuples apart, as `--keyed` does. */
export const withKeys: Rewrite = eachEvent((event, invoke) => {
  const asked = keyedPair(invoke.f, invoke.value);
  const said = keyedPair(event.f, event.value);
  if (invoke.key !== undefined || asked === undefined) return event;
  const name = canonical(asked[0]);
  const value = said !== undefined && canonical(said[0]) === name ? said[1] : event.value;
  return { ...event, key: Array.isArray(asked[0]) ? name : (asked[0] as Key), value };
});

/** Puts together what `--keyed` has taken apart. */
export const withoutKeys: Rewrite = eachEvent(({ key, ...event }) =>
  key === undefined ? event : { ...event, value: [key, event.value] },
);

export function renamed(names: Readonly<Record<string, string>>): Rewrite {
  return eachEvent((event) => ({ ...event, f: names[event.f] ?? event.f }));
}

/** Leaves out the grants of a lock to a process that holds it, and as many of its releases. */
export const outermost: Rewrite = (operations) => {
  const depths = new Map<string, number>();
  return operations.filter(({ invoke: { f, key, process }, completion }) => {
    if (completion?.type !== 'ok') return true;
    const holder = `${process} ${key}`;
    const depth = depths.get(holder) ?? 0;
    depths.set(holder, Math.max(0, depth + (f === 'acquire' ? 1 : -1)));
    return f === 'acquire' ? depth === 0 : depth <= 1;
  });
};
