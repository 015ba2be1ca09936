/** What lies in the slots of a Redis Cluster besides the keys of the run. Keys are bytes, and need not be UTF-8. */
import { isUtf8 } from 'node:buffer';
import { MEBIBYTE, showCount, type Node } from '../../../src/internal.js';
import { listIn } from '../resp.js';
import { askAll } from './servers.js';
import { hasSlots, owns, SLOTS, viewsAt, type View } from './slots.js';

/** MIGRATE blocks both servers while it copies a key, and commands with several keys fail while a slot is open. */
const MOVABLE = { keys: 1000, bytes: 4 * MEBIBYTE };
/** The start of the keys of every run. */
const ANY_RUN = 'faultline-fl-';

export function hasPrefix(key: Buffer, prefix: string): boolean {
  return key.toString('latin1').startsWith(prefix);
}

/** Shows a binary key with the escapes of redis-cli. */
export function showKey(key: Buffer): string {
  if (isUtf8(key) && !/\p{Cc}/u.test(key.toString())) return key.toString();
  const escape = (byte: string): string => `\\x${Buffer.from(byte, 'latin1').toString('hex')}`;
  return `"${key.toString('latin1').replaceAll(/[^ -~]|["\\]/g, escape)}"`;
}

export async function keysIn(node: Node, slot: number, count: number, signal: AbortSignal): Promise<readonly Buffer[]> {
  const [reply] = await askAll(node, [['CLUSTER', 'GETKEYSINSLOT', String(slot), String(count)]], signal, 'latin1');
  return listIn(reply)
    .map(String)
    .map((key) => Buffer.from(key, 'latin1'));
}

/** The keys of a slot that lack the run's prefix. Rejects if the slot has too many keys to move. */
export async function foreignKeysIn(node: Node, slot: number, prefix: string, signal: AbortSignal) {
  const keys = await keysIn(node, slot, MOVABLE.keys + 1, signal);
  if (keys.length > MOVABLE.keys) throw new Error(`it has more than ${showCount(MOVABLE.keys)} keys`);
  return keys.filter((key) => !hasPrefix(key, prefix));
}

/** Rejects unless these keys of others can move without harm. It also rejects if the account may not read them. */
export async function requirePortable(node: Node, keys: readonly Buffer[], signal: AbortSignal): Promise<void> {
  // Two runs that move one slot to different shards would lose keys.
  if (keys.some((key) => hasPrefix(key, ANY_RUN))) throw new Error('it has keys of another run');
  const commands = keys.map((key) => ['MEMORY', 'USAGE', key]);
  const sizes = await askAll(node, commands, signal);
  const bytes = sizes.map(Number).reduce((sum, size) => sum + size, 0);
  if (bytes > MOVABLE.bytes) throw new Error(`your keys in it take more than ${MOVABLE.bytes / MEBIBYTE} MiB`);
}

/** The slots that have keys. A server counts those of a slot in constant time. */
export async function occupiedSlots(nodes: readonly Node[], signal: AbortSignal): Promise<ReadonlySet<number>> {
  const primaries = (await viewsAt(nodes, signal)).filter(({ self }) => hasSlots(self));
  const found = await Promise.all(primaries.map((primary) => occupiedAt(primary, signal)));
  return new Set(found.flat());
}

async function occupiedAt({ node, self }: View, signal: AbortSignal): Promise<readonly number[]> {
  const slots = Array.from({ length: SLOTS }, (_, slot) => slot).filter((slot) => owns(self, slot));
  const commands = slots.map((slot) => ['CLUSTER', 'COUNTKEYSINSLOT', String(slot)]);
  const counts = await askAll(node, commands, signal);
  return slots.filter((_, i) => counts[i] !== 0);
}
