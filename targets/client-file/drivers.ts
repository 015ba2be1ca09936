/** What faultline knows about the objects that a client file's `connect` may return. */
import type { EventEmitter } from 'node:events';
import { isRecord } from '../../src/history/is-record.js';

/** The abrupt ones come first, because a graceful close would wait for a node that is paused. */
const CLOSERS = ['destroy', 'disconnect', 'end', 'close', 'quit', 'shutdown', 'detach'];

/** ioredis copies the methods of EventEmitter instead of extending it. */
export function isEmitter(db: unknown): db is EventEmitter {
  return hasMethod(db, 'on') && hasMethod(db, 'setMaxListeners');
}

/** Returns a function that closes the connection. A database or collection of MongoDB is closed through its client. */
export function closerOf(db: unknown): (() => unknown) | undefined {
  const method = CLOSERS.find((name) => hasMethod(db, name));
  if (method !== undefined) return () => (db as Record<string, () => unknown>)[method]?.();
  return isRecord(db) && typeof db['namespace'] === 'string' ? closerOf(db['client']) : undefined;
}

/** By default, ioredis repeats unanswered commands after losing a connection, so a correct server looks wrong. */
export function preventResending(db: unknown): void {
  const options = isRecord(db) ? db['options'] : undefined;
  if (!isRecord(options)) return;
  if ('autoResendUnfulfilledCommands' in options) Object.assign(options, { autoResendUnfulfilledCommands: false });
  // A Cluster repeats them at another node, and has a client for each. Following a redirection does no harm.
  if ('retryDelayOnFailover' in options && isEmitter(db) && hasMethod(db, 'nodes')) {
    Object.assign(options, { retryDelayOnFailover: 0 });
    (db.nodes() as readonly unknown[]).forEach(preventResending);
    db.on('+node', preventResending);
  }
}

/** The members of a plain object, in which `connect` may return several drivers. */
export function membersOf(db: unknown): readonly unknown[] {
  return isRecord(db) && Object.getPrototypeOf(db) === Object.prototype ? Object.values(db) : [];
}

function hasMethod<Name extends string>(value: unknown, name: Name): value is Record<Name, () => unknown> {
  return typeof (Object(value) as Record<string, unknown>)[name] === 'function';
}
