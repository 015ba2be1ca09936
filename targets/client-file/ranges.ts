/** How a user's client gets scans and batches, and the calls that try them. */
import { isRecord } from '../../src/history/is-record.js';
import { BATCH, DELETE_KEY, SCAN, type BatchStep, type ScanRange } from '../../src/history/key-value.js';
import { keyFamily, keyIn, type KeyFamily } from '../../src/history/shaped-keys.js';
import type { Call } from '../../src/plugin/client.js';
import type { TrialStep } from '../../src/plugin/workload.js';
import { mistake, show } from './mistake.js';

export interface KeyedStep extends TrialStep {
  readonly key: string;
}

/** How a client file stores the keys and values of the load. */
interface Storage {
  keyOf(key: string, isChanged: boolean): string;
  valueOf(value: number, key: string): unknown;
}

const PAIRS = 'Return an array of pairs [key, value].';
/** The families of the load never count this far. */
const FAR_NUMBER = 2_000_000_000;
/** With its family's name and the run's prefix, such a key is longer than any of the load. */
const LONG_PADDING = 160;
const [A, B, C, D] = [71, 72, 73, 74];

let familyCount = 0;

/** A scan or a batch with the keys and values that a client file sees. */
export function withStoredKeys({ f, value }: Call, storage: Storage): Call {
  if (f === SCAN) {
    const range = value as ScanRange;
    return { f, value: { ...range, from: storage.keyOf(range.from, false), to: storage.keyOf(range.to, false) } };
  }
  const steps = (value as readonly BatchStep[]).map(([kind, key, written]) =>
    written === undefined
      ? [kind, storage.keyOf(key, true)]
      : [kind, storage.keyOf(key, true), storage.valueOf(written, key)],
  );
  return { f, value: steps };
}

/** Accepts pairs, objects with a `key` and a `value`, or a Map. Keys may be text or bytes. */
export function pairsOf(f: string, result: unknown, toNumber: (f: string, value: unknown) => unknown) {
  // Status 404 has become null.
  const rows: unknown = result instanceof Map ? [...result] : result === null ? [] : result;
  if (!Array.isArray(rows)) throw mistake(`${f} returned ${show(result)} instead of an array`, PAIRS);
  return rows.map((row: unknown) => {
    const [key, value] = Array.isArray(row) ? (row as unknown[]) : isRecord(row) ? [row['key'], row['value']] : [];
    const name = key instanceof Uint8Array ? new TextDecoder().decode(key) : key;
    if (typeof name !== 'string') throw mistake(`${f} returned the row ${show(row)}`, PAIRS);
    return [name, toNumber(f, value)] as const;
  });
}

/** The result of a scan with the keys as the load names them. A key without the run's prefix stays as it is. */
export function withoutKeyPrefix(pairs: unknown, prefix: string): unknown {
  const bare = (key: string): string => (key.startsWith(prefix) ? key.slice(prefix.length) : key);
  return (pairs as ReturnType<typeof pairsOf>).map(([key, value]) => [bare(key), value]);
}

function trialFamily(padding = 0): KeyFamily {
  return keyFamily(FAR_NUMBER + familyCount++, { digits: 1, valueBytes: 0, padding });
}

/** Two keys that a store would confuse if it cut them off. */
export function longKeyScript(): readonly KeyedStep[] {
  const family = trialFamily(LONG_PADDING);
  const [first, second] = [keyIn(family, 1), keyIn(family, 2)];
  return [
    { f: 'write', key: first, value: A },
    { f: 'write', key: second, value: B },
    { f: 'read', key: first, value: null, expected: [A] },
  ];
}

/** Stores four keys, and reads them with each argument of a scan. `has` tells which operations the client has. */
export function rangeScript(has: (f: string) => boolean): readonly KeyedStep[] {
  const family = trialFamily();
  const key = (number: number): string => keyIn(family, number);
  const pairs = [A, B, C, D].map((value, i) => [key(i + 1), value] as const);
  const batch = (...value: readonly BatchStep[]): KeyedStep => ({ f: BATCH, key: family.name, value });
  const read = (number: number, expected: unknown): KeyedStep => {
    const hint = `Check that ${BATCH} applies every step, and that no await is missing.`;
    return { f: 'read', key: key(number), value: null, expected: [expected], when: `after ${BATCH}`, hint };
  };
  const scan = (range: Partial<ScanRange>, rows: readonly number[], hint: string): KeyedStep => {
    const value = { from: key(0), to: key(9), limit: 10, backward: false, ...range };
    const when = `for ${show(value)}`;
    return { f: SCAN, key: family.name, value, expected: [rows.map((number) => pairs[number - 1])], when, hint };
  };
  const writes = has(BATCH)
    ? [batch(...pairs.map((pair) => ['write', ...pair] as const)), read(1, A), read(4, D)]
    : pairs.map(([name, value]) => ({ f: 'write', key: name, value }));
  const scans = [
    scan({}, [1, 2, 3, 4], 'Return every key of the range with its value, in the order of the keys.'),
    scan({ from: key(2), to: key(4) }, [2, 3], 'The range includes `from`, but not `to`.'),
    scan({ limit: 2 }, [1, 2], 'Return only the first `limit` pairs.'),
    scan({ to: key(4), limit: 2, backward: true }, [3, 2], 'With `backward`, begin at the last key before `to`.'),
    scan({ from: key(3), backward: true }, [4, 3], 'With `backward`, end at `from`, and include it.'),
    scan({ from: key(5) }, [], 'Return an empty array if the range has no keys.'),
  ];
  const deletes = [batch([DELETE_KEY, key(1)], ['write', key(2), C]), read(1, null), read(2, C)];
  return [...writes, ...(has(SCAN) ? scans : []), ...(has(BATCH) && has(DELETE_KEY) ? deletes : [])];
}
