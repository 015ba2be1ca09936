import { BATCH, DELETE_KEY, READ_REPLICA, SCAN, type Workload } from '../../src/internal.js';
import { finalPhase } from '../shared/final-phase.js';
import { replicaOperation, replicaTrial } from '../shared/replicas.js';
import { ONE_READS, rotatingKeys, writersOf } from '../shared/rotating-keys.js';
import { withShapes } from '../shared/shapes/load.js';
import { BATCH_OPERATION, DELETE_OPERATION, deleteTrial, SCAN_OPERATION } from '../shared/shapes/operations.js';
import { A, B, C, calls, decides, readBack, readOperation, unwritten, writeOperation } from '../shared/trial.js';

const READS = 0.45;
const WRITES = 0.3;

/**
 * Reads registers, writes unique values, and does compare-and-set from recently seen values. Unique values make every
 * stale read provable and the check nearly linear (Gibbons & Korach 1997). Each key must be linearizable.
 */
export const registerWorkload: Workload = {
  name: 'register',
  description:
    'Runs reads, writes and compare-and-set operations with unique values on several keys. ' +
    `Every key must be a linearizable register. ${ONE_READS}`,
  operations: {
    read: readOperation('number', 'null -> the value, null if never written'),
    write: { ...writeOperation('a value (a unique 32-bit integer) -> the same value'), synonyms: ['put', 'set'] },
    cas: {
      meaning: '[from, to] -> the same pair; fails with cas-mismatch if the value is not `from`',
      optional: true,
      parameters: ['key', 'from', 'to'],
      synonyms: ['compareAndSet', 'compareAndSwap'],
      refusal: 'cas-mismatch',
    },
    [DELETE_KEY]: DELETE_OPERATION,
    [SCAN]: SCAN_OPERATION,
    [BATCH]: BATCH_OPERATION,
    [READ_REPLICA]: replicaOperation('number'),
  },
  generator: (run) => {
    const { keys, rereads, disruptions, system } = run;
    const compares = system.client.operations?.includes('cas') !== false;
    const load = rotatingKeys({
      width: keys ?? 4,
      opsPerKey: 160,
      memory: 3,
      rereads,
      disruptions,
      writers: writersOf(run),
      choose: ({ serial, seen, draw }) => {
        const kind = draw(0);
        if (kind < READS) return { f: 'read', value: null };
        if (kind < READS + WRITES || seen.length === 0 || !compares) return { f: 'write', value: serial };
        return { f: 'cas', value: [seen[Math.floor(draw(1) * seen.length)], serial] };
      },
      observe: (event) => {
        if (event.f === 'cas')
          return Array.isArray(event.value) ? { value: (event.value as readonly unknown[])[1] } : undefined;
        return event.value === null ? undefined : { value: event.value };
      },
    });
    return withShapes(run, 'write', load);
  },
  takesSpareClients: true,
  final: (run, keys, round) => {
    const spared = run.disruptions?.().lastWrittenKey;
    return finalPhase(run, keys, { probe: (value) => ({ f: 'write', value }), spared }, round);
  },
  checkers: [{ checker: 'linearizable', options: { model: 'cas-register', init: null } }],
  trial: [
    unwritten(null),
    ...calls('write', A),
    readBack(A, 'write', 'write creates the key'),
    ...calls('write', B),
    readBack(B, 'a second write', 'write replaces the value'),
    replicaTrial(B),
    ...deleteTrial(null, { f: 'write', value: B }),
    decides('cas', [A, A + 1], false, 'when the value was not `from`'),
    decides('cas', [B, C], true, 'when the value was `from`'),
    readBack(C, 'cas', 'cas stores `to`'),
  ],
  missesDuplicates: 'a register reveals few duplicate writes; the append and counter workloads reveal all',
};
