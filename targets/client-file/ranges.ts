/** Converts the arguments of scans and batches for a user's client, and the results of its scans. */
import { isRecord } from '../../src/history/is-record.js';
import { SCAN, type BatchStep, type ScanRange } from '../../src/history/key-value.js';
import type { Call } from '../../src/plugin/client.js';
import { mistake, show } from './mistake.js';

/** How a client file stores the keys and values of the load. */
interface Storage {
  keyOf(key: string, isChanged: boolean): string;
  valueOf(value: number, key: string): unknown;
}

const PAIRS = 'Return an array of pairs [key, value].';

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
  if (result === null) return [];
  const rows: unknown = result instanceof Map ? [...result] : result;
  if (!Array.isArray(rows)) throw mistake(`${f} returned ${show(result)} instead of an array`, PAIRS);
  return rows.map((row: unknown) => {
    const [key, value] = keyAndValueOf(row);
    const name = key instanceof Uint8Array ? new TextDecoder().decode(key) : key;
    if (typeof name !== 'string') throw mistake(`${f} returned the row ${show(row)}`, PAIRS);
    return [name, toNumber(f, value)] as const;
  });
}

function keyAndValueOf(row: unknown): readonly unknown[] {
  if (Array.isArray(row)) return row as unknown[];
  return isRecord(row) ? [row['key'], row['value']] : [];
}

/** The result of a scan with the keys as the load names them. A key without the run's prefix stays as it is. */
export function withoutKeyPrefix(pairs: unknown, prefix: string): unknown {
  const bare = (key: string): string => (key.startsWith(prefix) ? key.slice(prefix.length) : key);
  return (pairs as ReturnType<typeof pairsOf>).map(([key, value]) => [bare(key), value]);
}
