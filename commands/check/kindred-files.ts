/** Notices files that are checked one by one, but look like the parts of one history. */
import { basename, dirname, resolve } from 'node:path';
import { canonical } from '../../src/history/canonical.js';
import { OUTCOME, type OpTable } from '../../src/history/table/index.js';
import { identity } from '../../src/history/table/values.js';
import { storedSteps } from '../../src/history/transactions/builder.js';
import { usageError } from '../../src/options/option-spec.js';
import { READS } from '../../runner/formats/broker-fields.js';
import { isRotated, rotatedFrom } from '../../runner/formats/join/rotation.js';
import { unitsPerSecond, type Period } from '../../runner/formats/period.js';
import { printable } from '../../runner/shared/text.js';

/** At most this many keys, clients and values of a file are kept, because there may be thousands of files. */
const MAX_KEPT = 10_000;
/** The operations that store their argument, and those that return such a value. */
const STORING: readonly string[] = ['write', 'put', 'cas', 'enqueue', 'push', 'insert'];
const FETCHING: readonly unknown[] = [...READS, 'dequeue', 'pop', 'extract-min'];

/** The values that a file writes, and those that it reads without writing them. */
interface Traffic {
  readonly written: ReadonlySet<unknown>;
  readonly foreign: ReadonlySet<unknown>;
}

const NO_TRAFFIC: Traffic = { written: new Set(), foreign: new Set() };

/** Who worked on what in a file, and when. */
export interface Footprint extends Traffic {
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

export function footprintOf(name: string, table: OpTable, period: Period, isValid: boolean): Footprint {
  const clients = clientsOf(table, period);
  const traffic = clients.size <= 1 || !isValid ? trafficOf(table, isValid) : NO_TRAFFIC;
  return {
    name,
    keys: keysOf(table),
    clients,
    ...traffic,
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

/** A valid history needs no other file to explain its reads. It may have read its initial value. */
function trafficOf(table: OpTable, isValid: boolean): Traffic {
  const { names } = table;
  const stores = names.map((name) => STORING.includes(name));
  const fetches = names.map((name) => !isValid && FETCHING.includes(name));
  if (storedSteps(table) !== undefined || ![...stores, ...fetches].includes(true)) return NO_TRAFFIC;
  const { size, values, f, outcome, argument, argument2, result, result2 } = table;
  const cas = names.indexOf('cas');
  const isWritten = new Uint8Array(values.size);
  const isRead = new Uint8Array(values.size);
  for (let row = 0; row < size; row++) {
    const name = f[row] as number;
    const stored = (name === cas ? argument2 : argument)[row] as number;
    if (stores[name] && (name === cas || argument2[row] === -1)) isWritten[stored] = 1;
    if (fetches[name] && outcome[row] === OUTCOME.ok && result2[row] === -1) isRead[result[row] as number] = 1;
  }
  const written = new Set<unknown>();
  const foreign = new Set<unknown>();
  for (let id = 0; id < isWritten.length; id++) {
    const kept = isWritten[id] ? written : foreign;
    if ((isWritten[id] || isRead[id]) && kept.size < MAX_KEPT && values.value(id) !== null)
      kept.add(identity(values.value(id)));
  }
  return { written, foreign };
}

/** Throws a usage error for the first two files that seem to belong together. */
export function assertUnrelated(footprints: readonly Footprint[]): void {
  const candidates = footprints.filter(({ name, isOfRun }) => !isOfRun && !isOneKeyOfJepsen(name));
  const timelessClients = candidates.flatMap(({ bounds, clients }) => (bounds === undefined ? [...clients] : []));
  const repeatsClients = new Set(timelessClients).size < timelessClients.length;
  for (const [n, first] of candidates.entries()) {
    for (const second of candidates.slice(n + 1)) {
      const kinship = kinshipOf(first, second, repeatsClients);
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

/**
 * What suggests that two files belong together, if they have the same keys. `repeatsClients` says whether any two of
 * the files without times have a client in common.
 */
function kinshipOf(a: Footprint, b: Footprint, repeatsClients: boolean): string | undefined {
  if (a.log === b.log && (a.isRotated || b.isRotated)) return 'are named like a rotated log';
  if (explainEachOther(a, b)) return 'values that one reads and only the other writes';
  if (a.bounds === undefined || b.bounds === undefined) {
    if (a.bounds !== b.bounds || a.clients.size === 0 || b.clients.size === 0) return undefined;
    // Separate tests usually number their clients alike. In a collection of them, a few may differ by chance.
    const mayBeChance = repeatsClients && a.clients.size > 1 && b.clients.size > 1;
    return mayBeChance || meet(a.clients, b.clients) ? undefined : 'have different clients';
  }
  if (a.bounds[0] > b.bounds[1] || b.bounds[0] > a.bounds[1]) return undefined;
  // Clocks that start with their test always overlap, and separate tests number their clients alike.
  const areDated = unitsPerSecond(a.bounds) !== undefined && unitsPerSecond(b.bounds) !== undefined;
  return areDated || !meet(a.clients, b.clients) ? 'overlap in time' : undefined;
}

/** A test that finds a bug may read a value from nowhere, so with several clients both files must need the other. */
function explainEachOther(a: Footprint, b: Footprint): boolean {
  const needs = [meet(a.foreign, b.written), meet(b.foreign, a.written)];
  return a.clients.size <= 1 && b.clients.size <= 1 ? needs.includes(true) : !needs.includes(false);
}

function meet(a: ReadonlySet<unknown>, b: ReadonlySet<unknown>): boolean {
  return !a.isDisjointFrom(b);
}
