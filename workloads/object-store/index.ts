import type { ObjectPart, Workload } from '../../src/internal.js';
import { finalPhase } from '../shared/final-phase.js';
import { A, B, C, calls, decides, readBack, unwritten, writeOperation } from '../shared/trial.js';
import { mixedLoad, STREAK } from './load.js';

/** The final phase writes to its last four keys. */
const PROBED = [1, 2, 3, 4].map((number) => `overwrite/final${number}`);

function objectWorkload(name: string, description: string, parts: readonly ObjectPart[]): Workload {
  return {
    name,
    description,
    operations: {
      read: {
        meaning: 'null -> the value, null if there is no object; for a key under list/, the names in that folder',
        parameters: ['key'],
      },
      write: writeOperation('a value (a unique 32-bit integer) -> anything'),
      cas: {
        meaning:
          '[from, to] -> anything; fails with cas-mismatch unless the object has `from`, where null means absent',
        parameters: ['key', 'from', 'to'],
        refusal: 'cas-mismatch',
      },
      add: writeOperation('a name (a unique 32-bit integer) for a new object in the folder -> anything'),
      delete: writeOperation('null, or a name in the folder -> anything'),
    },
    parts,
    generator: (run) => mixedLoad(parts, run),
    final: (run, keys, round) => {
      const probe = (value: number) => ({ f: 'write', value });
      return finalPhase(
        run,
        [...keys.filter((key) => !PROBED.includes(String(key))), ...PROBED],
        { probe, manyKeys: true },
        round,
      );
    },
    checkers: [{ checker: 'object-store', options: { parts } }],
    trial: [
      unwritten(null),
      ...calls('write', A),
      readBack(A, 'write', 'write creates the object'),
      ...calls('write', B),
      readBack(B, 'a second write', 'write replaces the object'),
      decides('cas', [A, C], false, 'when the value was not `from`'),
      decides('cas', [B, C], true, 'when the value was `from`'),
      { f: 'delete', value: null },
      readBack(null, 'delete', 'delete removes the object'),
      ...calls('add', A),
    ],
    concurrency: 8,
    together: STREAK,
    takesSpareClients: true,
    onlyIfGrouped: true,
  };
}

export const objectStoreWorkload = objectWorkload(
  'object-store',
  'Tests the promises of an object store: read after write and after delete, If-Match, create if absent, list ' +
    'after write, and intact bytes. If one promise is broken, the run goes on testing the others.',
  ['overwrite', 'delete', 'if-match', 'create', 'list'],
);

export const plainObjectsWorkload = objectWorkload(
  'plain-objects',
  'Runs the object-store workload without conditional writes, for a store that is known to lack them.',
  ['overwrite', 'delete', 'list'],
);

export const deletedObjectsWorkload = objectWorkload(
  'deleted-objects',
  'Deletes objects while other clients replace them with If-Match, which must then fail.',
  ['if-deleted'],
);
