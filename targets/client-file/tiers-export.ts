import type { ServiceChoice } from '../../src/control/deployment.js';
import { isRecord } from '../../src/history/is-record.js';
import type { Exports } from './members.js';

/**
 * Returns the export `tiers` if it has the form `{ gateway: ['s3a', 's3b'] }`. Anything else belongs to the
 * file itself, so it is no mistake, and not even its getters are called.
 */
export function tiersExport({ tiers }: Exports): ServiceChoice['tiers'] {
  if (!isRecord(tiers)) return undefined;
  const entries = Object.entries(Object.getOwnPropertyDescriptors(tiers)).map(
    ([name, { value }]) => [name, value] as const,
  );
  const lists = entries.filter((entry): entry is [string, string[]] => isListOfNames(entry[1]));
  return lists.length > 0 && lists.length === entries.length ? Object.fromEntries(lists) : undefined;
}

function isListOfNames(value: unknown): value is string[] {
  return Array.isArray(value) && value.length > 0 && value.every((name) => typeof name === 'string');
}
