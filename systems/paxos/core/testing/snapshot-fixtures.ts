import type { Ballot, Command, Json, SessionRef, Slot } from '../index.js';
import { readKey } from '../machine.js';
import { type Solo, b } from './solo.js';

export const add = (key: string, value: Json, session?: SessionRef): Command => ({
  kind: 'operation',
  op: { f: 'append', key, value },
  ...(session === undefined ? {} : { session }),
});

/** Has node 2 get appends accepted and chosen in these slots, in round 1. */
export function feed(solo: Solo, first: Slot, last: Slot): void {
  const commands = Array.from({ length: last - first + 1 }, (_, i) => add('x', first + i));
  if (commands.length > 0)
    solo.receive(2, { type: 'accept', ballot: b(1, 2), slot: first, commands, commit: first - 1 });
  solo.sync();
  solo.receive(2, heartbeat(last));
  solo.sync();
}

export const heartbeat = (commit: Slot, ballot: Ballot = b(1, 2)) =>
  ({ type: 'heartbeat', ballot, nonce: 1, commit, sentAt: 0, leaseMs: 0 }) as const;
export const list = (solo: Solo): Json => readKey(solo.state.machine, 'x').value;
export const upTo = (n: number): Json => Array.from({ length: n }, (_, i) => i + 1);
