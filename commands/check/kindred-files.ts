/** Notices files that are checked one by one, but look like the parts of one history. */
import { basename, dirname, resolve } from 'node:path';
import { canonical } from '../../src/history/canonical.js';
import type { OpTable } from '../../src/history/table/index.js';
import { storedSteps } from '../../src/history/transactions/builder.js';
import { usageError } from '../../src/options/option-spec.js';
import { isRotated, rotatedFrom } from '../../runner/formats/join/rotation.js';
import { unitsPerSecond, type Period } from '../../runner/formats/period.js';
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
  /** Whether it has a whole run of faultline. */
  readonly isOfRun: boolean;
  /** Its path without the suffix of a rotated log, and whether it has such a suffix. */
  readonly log: string;
  readonly isRotated: boolean;
}

export function footprintOf(name: string, table: OpTable, period: Period): Footprint {
  return {
    name,
    keys: keysOf(table),
    clients: clientsOf(table, period),
    bounds: period.bounds,
    isOfRun: table.isOfRun === true,
    log: rotatedFrom(name),
    isRotated: isRotated(name),
  };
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

/** Throws a usage error for the first two files that seem to belong together. */
export function assertUnrelated(footprints: readonly Footprint[]): void {
  const candidates = footprints.filter(({ name, isOfRun }) => !isOfRun && !isOneKeyOfJepsen(name));
  for (const [n, first] of candidates.entries()) {
    for (const second of candidates.slice(n + 1)) {
      const kinship = kinshipOf(first, second);
      if (kinship === undefined || !meet(first.keys, second.keys)) continue;
      throw usageError(
        printable(`${first.name} and ${second.name} share keys and ${kinship}, so they seem to record one test`),
        'To check the files as one history, add --join. If they record different tests, add --separate.',
      );
    }
  }
}

/** Jepsen stores the history of each key without that key. */
function isOneKeyOfJepsen(path: string): boolean {
  return basename(dirname(dirname(resolve(path)))) === 'independent';
}

/** What suggests that two files belong together, if they have the same keys. */
function kinshipOf(a: Footprint, b: Footprint): string | undefined {
  if (a.log === b.log && (a.isRotated || b.isRotated)) return 'are named like a rotated log';
  if (a.bounds === undefined || b.bounds === undefined) {
    // Without times, only a file for each client shows that they are the parts of one history.
    const areOfClients = a.bounds === b.bounds && a.clients.size === 1 && b.clients.size === 1;
    return areOfClients && !meet(a.clients, b.clients) ? 'have one client each' : undefined;
  }
  if (a.bounds[0] > b.bounds[1] || b.bounds[0] > a.bounds[1]) return undefined;
  // Clocks that start with their test always overlap, and separate tests number their clients alike.
  const areDated = unitsPerSecond(a.bounds) !== undefined && unitsPerSecond(b.bounds) !== undefined;
  return areDated || !meet(a.clients, b.clients) ? 'overlap in time' : undefined;
}

function meet(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  for (const item of a) if (b.has(item)) return true;
  return false;
}
