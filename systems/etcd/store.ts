import { FaultlineError, isRecord, type ScanRange } from '../../src/internal.js';
import type { Answer, Gateway } from './gateway.js';

/** A key and its value, which can be any JSON. */
export interface Entry {
  readonly key: string;
  readonly value: unknown;
  /** Revision of its last change. */
  readonly modRevision: number;
}

/** A condition of a transaction. */
export type Condition =
  | { readonly key: string; readonly is: 'absent' }
  | { readonly key: string; readonly is: 'unchanged'; readonly since: number }
  | { readonly key: string; readonly is: 'value'; readonly value: unknown };

/** The write that a transaction performs. */
export type Change =
  | { readonly put: string; readonly value: unknown; readonly lease?: string }
  | { readonly remove: string };

/** The key's entry, or undefined if there is none. */
export async function get(
  gateway: Gateway,
  key: string,
  serializable: boolean,
  signal: AbortSignal,
): Promise<{ readonly entry: Entry | undefined; readonly revision: number }> {
  const answer = await gateway.ask('/v3/kv/range', { key: encoded(key), serializable }, signal);
  return { entry: entriesOf(answer)[0], revision: answer.header.revision };
}

/** Returns all entries with the given key prefix, read at a single revision. */
export async function getAll(
  gateway: Gateway,
  prefix: string,
  serializable: boolean,
  signal: AbortSignal,
): Promise<{ readonly entries: readonly Entry[]; readonly revision: number }> {
  const answer = await gateway.ask(
    '/v3/kv/range',
    { key: encoded(prefix), range_end: encoded(after(prefix)), serializable },
    signal,
  );
  return { entries: entriesOf(answer), revision: answer.header.revision };
}

/** Returns the first or the last entries of a range, read at a single revision. */
export async function getRange(
  gateway: Gateway,
  { from, to, limit, backward }: ScanRange,
  serializable: boolean,
  signal: AbortSignal,
): Promise<{ readonly entries: readonly Entry[]; readonly revision: number }> {
  // Keys come in ascending order anyway, and any stated order makes etcd fetch the whole range.
  const order = backward && { sort_target: 'KEY', sort_order: 'DESCEND' };
  const answer = await gateway.ask(
    '/v3/kv/range',
    { key: encoded(from), range_end: encoded(to), limit, ...order, serializable },
    signal,
  );
  return { entries: entriesOf(answer), revision: answer.header.revision };
}

/** Deletes a key. */
export async function remove(gateway: Gateway, key: string, signal: AbortSignal): Promise<void> {
  await gateway.ask('/v3/kv/deleterange', { key: encoded(key) }, signal);
}

/** Deletes all keys with the given prefix. */
export async function removeAll(gateway: Gateway, prefix: string, signal: AbortSignal): Promise<void> {
  await gateway.ask('/v3/kv/deleterange', { key: encoded(prefix), range_end: encoded(after(prefix)) }, signal);
}

/** Writes a value and returns the revision of the write. */
export async function put(gateway: Gateway, key: string, value: unknown, signal: AbortSignal): Promise<number> {
  return (await gateway.ask('/v3/kv/put', { key: encoded(key), value: encodedValue(value) }, signal)).header.revision;
}

/** Applies all changes at one revision, and returns that. By default, etcd refuses more than 128. */
export async function changeAll(gateway: Gateway, changes: readonly Change[], signal: AbortSignal): Promise<number> {
  return (await gateway.ask('/v3/kv/txn', { success: changes.map(request) }, signal)).header.revision;
}

/** Applies the change atomically if the condition holds. Returns whether it was applied, and the revision. */
export async function changeIf(
  gateway: Gateway,
  condition: Condition,
  change: Change,
  signal: AbortSignal,
): Promise<{ readonly done: boolean; readonly revision: number }> {
  const { body, header } = await gateway.ask(
    '/v3/kv/txn',
    { compare: [comparison(condition)], success: [request(change)] },
    signal,
  );
  return { done: body['succeeded'] === true, revision: header.revision };
}

function comparison(condition: Condition): unknown {
  const common = { key: encoded(condition.key), result: 'EQUAL' };
  if (condition.is === 'absent') return { ...common, target: 'VERSION', version: '0' };
  if (condition.is === 'unchanged') return { ...common, target: 'MOD', mod_revision: String(condition.since) };
  return { ...common, target: 'VALUE', value: encodedValue(condition.value) };
}

function request(change: Change): unknown {
  if ('remove' in change) return { request_delete_range: { key: encoded(change.remove) } };
  return {
    request_put: {
      key: encoded(change.put),
      value: encodedValue(change.value),
      ...(change.lease === undefined ? {} : { lease: change.lease }),
    },
  };
}

function entriesOf({ body }: Answer): readonly Entry[] {
  const entries: unknown = body['kvs'] ?? [];
  if (!Array.isArray(entries)) throw new FaultlineError('bad-answer', 'the range response does not contain a list');
  return entries.map((entry: unknown) => {
    if (!isRecord(entry) || typeof entry['value'] !== 'string')
      throw new FaultlineError('bad-answer', 'an entry in the response has no value');
    return {
      key: decoded(String(entry['key'])),
      value: JSON.parse(decoded(entry['value'])) as unknown,
      modRevision: Number(entry['mod_revision']),
    };
  });
}

/** Returns the first key after all keys with this prefix. The prefix must end in an ASCII character. */
function after(prefix: string): string {
  return prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
}

function encodedValue(value: unknown): string {
  return encoded(JSON.stringify(value));
}

function decoded(base64: string): string {
  return Buffer.from(base64, 'base64').toString('utf8');
}

function encoded(text: string): string {
  return Buffer.from(text, 'utf8').toString('base64');
}
