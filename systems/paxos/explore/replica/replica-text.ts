import type { ReplicaState } from '../../core/index.js';
import { Log } from '../../core/log.js';
import { machineText } from '../../core/machine.js';
import { Outbox } from '../../core/outbox.js';
import { SeenIds } from '../../core/seen-ids.js';

/**
 * Fields left out when comparing replicas:
 * - values that never change in this model, and counters;
 * - timeout state, because time does not advance;
 * - LSNs, because all writes are complete at the end of a turn;
 * - sizes that only trigger snapshots.
 * All other fields are included, even ones added later.
 */
const IGNORED: ReadonlySet<string> = new Set<
  keyof ReplicaState | 'quorumTimeoutMs' | 'lsn' | 'characters' | 'dedupeHits'
>([
  'config',
  'membership',
  'q1',
  'q2',
  'peers',
  'bits',
  'counters',
  'dedupeHits',
  'random',
  'electionTimeoutMs',
  'electionDeadline',
  'quorumTimeoutMs',
  'failedAttempts',
  'lastContact',
  'promisedLsn',
  'longestGrantLsn',
  'lsn',
  'recordedChosen',
  'appliedCharacters',
  'characters',
]);

/**
 * Serializes a replica at the end of a turn. Replicas with equal serializations handle all later events identically. To
 * avoid overlooking state, it throws on a write in progress or an object that is not plain data.
 */
export function replicaText(state: ReplicaState): string {
  const { role, log } = state;
  // The core compares a proposal with its log entry by identity, so record where they differ.
  const replaced =
    role.kind === 'leader'
      ? [...role.proposals].filter(([slot, { command }]) => log.get(slot)?.command !== command).map(([slot]) => slot)
      : [];
  return JSON.stringify([replaced, plain(state)]);
}

function plain(value: unknown): unknown {
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(plain);
  if (value instanceof Map) return [...(value as ReadonlyMap<unknown, unknown>)].map(plain);
  if (value instanceof Set) return [...(value as ReadonlySet<unknown>)].map(plain);
  if (value instanceof Log) return [value.first, value.chosenUpTo, plain(value.acceptedFrom(value.first))];
  if (value instanceof Outbox) return settled(value);
  // Locals derives the seen forwards from the node's inputs instead.
  if (value instanceof SeenIds) return 'seen';
  if (Object.getPrototypeOf(value) !== Object.prototype)
    throw new Error(`the state of a replica holds a ${value.constructor.name}, which the explorer cannot read`);
  if ('cells' in value && 'sessions' in value) return machineText(value as ReplicaState['machine']);
  return Object.entries(value)
    .filter(([name]) => !IGNORED.has(name))
    .map(([name, part]) => [name, plain(part)]);
}

function settled(out: Outbox): null {
  if (out.hasRecords || out.durableLsn !== out.newestLsn) throw new Error('a turn ended with a write in progress');
  return null;
}
