/** Notices files that are checked one by one, but look like the parts of one history. */
import { basename, dirname, resolve } from 'node:path';
import { canonical } from '../../src/history/canonical.js';
import type { OpTable } from '../../src/history/table/index.js';
import { storedSteps } from '../../src/history/transactions/builder.js';
import type { Period } from '../../runner/formats/period.js';
import { printable } from '../../runner/shared/text.js';

/** Only so many keys and clients of a file are kept, because there may be thousands of files. */
const MAX_KEPT = 10_000;

/** Who worked on what in a file, and when. */
export interface Footprint {
  readonly name: string;
  readonly keys: ReadonlySet<string>;
  /** Empty if the file does not name them. */
  readonly clients: ReadonlySet<string>;
  readonly bounds: Period['bounds'];
}

export function footprintOf(name: string, table: OpTable, period: Period): Footprint {
  return { name, keys: keysOf(table), clients: clientsOf(table, period), bounds: period.bounds };
}

function keysOf(table: OpTable): ReadonlySet<string> {
  const steps = storedSteps(table);
  if (steps === undefined) return new Set(table.keys.slice(0, MAX_KEPT).map(canonical));
  return new Set(Array.from({ length: Math.min(steps.keys, MAX_KEPT) }, (_, key) => canonical(steps.keyName(key))));
}

function clientsOf({ process, clients = new Map(), strays, size }: OpTable, { operations }: Period): Set<string> {
  if (operations !== undefined) return new Set(operations.clients.slice(0, MAX_KEPT).map(String));
  if (strays === size) return new Set();
  const names = new Map([...clients].map(([name, number]) => [number, name]));
  return new Set(Array.from(new Set(process.subarray(0, MAX_KEPT)), (number) => names.get(number) ?? String(number)));
}

/** The warning for the first two files that seem to belong together, if there are any. */
export function joinWarning(footprints: readonly Footprint[]): string | undefined {
  const candidates = footprints.filter(({ name }) => !isOneKeyOfJepsen(name));
  for (const [n, first] of candidates.entries()) {
    const second = candidates.slice(n + 1).find((other) => areKindred(first, other));
    if (second === undefined) continue;
    const overlap = first.bounds === undefined ? '' : ', overlap in time';
    return printable(
      `${first.name} and ${second.name} share keys${overlap} and have different clients, but each file is checked ` +
        'as a history of its own. If they record one test, add --join.',
    );
  }
  return undefined;
}

/** Jepsen stores the history of each key without that key. */
function isOneKeyOfJepsen(path: string): boolean {
  return basename(dirname(dirname(resolve(path)))) === 'independent';
}

function areKindred(a: Footprint, b: Footprint): boolean {
  return !meet(a.clients, b.clients) && mayOverlap(a, b) && meet(a.keys, b.keys);
}

function mayOverlap(a: Footprint, b: Footprint): boolean {
  if (a.bounds !== undefined && b.bounds !== undefined) return a.bounds[0] <= b.bounds[1] && b.bounds[0] <= a.bounds[1];
  // Without times, only the clients tell the parts of a history from separate ones.
  return a.bounds === b.bounds && a.clients.size > 0 && b.clients.size > 0;
}

function meet(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  for (const item of a) if (b.has(item)) return true;
  return false;
}
