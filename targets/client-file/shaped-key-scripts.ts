/** The calls that try a user's scans, batches and long keys before the load. */
import { BATCH, DELETE_KEY, SCAN, type BatchStep, type ScanRange } from '../../src/history/key-value.js';
import { keyFamily, keyIn, type KeyFamily } from '../../src/history/shaped-keys.js';
import type { TrialStep } from '../../src/plugin/workload.js';
import { show } from './mistake.js';

export interface KeyedStep extends TrialStep {
  readonly key: string;
}

/** The families of the load never count this far. */
const FAR_NUMBER = 2_000_000_000;
/** With its family's name and the run's prefix, such a key is longer than any of the load. */
const LONG_PADDING = 160;
/** The values that the scripts write. */
const A = 71;
const B = 72;
const C = 73;
const D = 74;

let familyCount = 0;

function trialFamily(padding = 0): KeyFamily {
  return keyFamily(FAR_NUMBER + familyCount++, { digits: 1, valueBytes: 0, padding });
}

/** Two keys that a store would confuse if it cut them off. */
export function longKeyScript(): readonly KeyedStep[] {
  const family = trialFamily(LONG_PADDING);
  const first = keyIn(family, 1);
  const second = keyIn(family, 2);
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
  const script: KeyedStep[] = [...writes];
  if (has(SCAN)) script.push(...scans);
  if (has(BATCH) && has(DELETE_KEY)) script.push(...deletes);
  return script;
}
