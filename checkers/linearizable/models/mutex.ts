import { canonical, isNumber, wholeNumber } from '../../../src/internal.js';
import { onOwners } from '../bearing.js';
import type { Model, ModelOp } from '../model.js';
import { fencedQuick } from '../quick/fenced.js';
import { mutexQuick } from '../quick/mutex.js';
import { ownerMutexQuick } from '../quick/owner-mutex.js';
import { sumOf } from './counter.js';

/**
 * A lock without owners, as in Knossos. It cannot be acquired while held or released while free. An initial state of
 * `true` means held.
 */
export const mutex: Model<boolean> = {
  name: 'mutex',
  description: 'A lock: grants and releases alternate.',
  operations: {
    acquire: 'anything -> anything; ok only if it was granted',
    release: 'anything -> anything',
  },
  init: (initial) => initial === true,
  step: (held, op) => (held === (op.f === 'acquire') ? undefined : !held),
  key: (held) => (held ? 'held' : 'free'),
  silent: ['acquire', 'release'],
  representatives: () => [false, true],
  quick: mutexQuick,
};

/** A non-reentrant lock that only its holder can release. The initial state is the holder. */
export const ownerMutex: Model<string> = {
  name: 'owner-mutex',
  description: 'A lock with owners: only the holder releases it.',
  operations: {
    acquire: 'an owner (string or number) -> anything; ok only if it was granted',
    release: 'an owner (string or number) -> anything',
  },
  init: (initial) => (isOwner(initial) ? canonical(initial) : ''),
  complaint: (op) =>
    isOwner(op.argument) ? undefined : `the value of ${op.f} must be an owner (a string or a number)`,
  step: (holder, op) => {
    const owner = canonical(op.argument);
    if (op.f === 'acquire') return holder === '' ? owner : undefined;
    return holder === owner ? '' : undefined;
  },
  key: (holder) => holder,
  show: (holder) => (holder === '' ? 'free' : `held by ${holder}`),
  silent: ['acquire', 'release'],
  representatives: (ops) => ['', ...new Set(ops.map((op) => canonical(op.argument))), '?'],
  bearing: onOwners,
  quick: ownerMutexQuick,
};

/** A lock that grants fencing tokens. */
export interface Fenced {
  /** The holder's token, null if the lock is free, or undefined if the token is unknown but at least `last`. */
  readonly token: number | bigint | null | undefined;
  /** The greatest token granted, or a lower bound on it. */
  readonly last: number | bigint;
}

/**
 * A lock whose grants carry strictly increasing tokens. A grant with an unknown token is given the smallest possible
 * one until a release reveals it. Later tokens only have to be greater, so no other choice permits more. The initial
 * state is a token that has already been used.
 */
export const fencedMutex: Model<Fenced> = {
  name: 'fenced-mutex',
  description: 'A lock whose grants carry strictly increasing fencing tokens.',
  operations: {
    acquire: 'anything -> the token, an integer greater than all earlier ones; null if unknown',
    release: 'the token, [token] or null -> anything',
  },
  init: (initial) => ({ token: null, last: tokenIn(initial) ?? -Infinity }),
  complaint: (op) => {
    const tokenValue = op.f === 'acquire' ? op.result : released(op);
    if ((tokenValue ?? null) === null || tokenIn(tokenValue) !== undefined) return undefined;
    return op.f === 'acquire'
      ? 'a granted acquire must return its token (an integer) or null'
      : 'the value of a release must be a token, [token] or null';
  },
  step: ({ token, last }, op) => {
    if (op.f === 'acquire') {
      if (token !== null) return undefined;
      const granted = tokenIn(op.result);
      if (granted === undefined) return { token: undefined, last: sumOf(last, 1) };
      return granted > last ? { token: granted, last: granted } : undefined;
    }
    if (token === null) return undefined;
    const releasedToken = tokenIn(released(op));
    if (releasedToken === undefined || releasedToken === token) return { token: null, last };
    return token === undefined && releasedToken >= last ? { token: null, last: releasedToken } : undefined;
  },
  key: ({ token, last }) => `${token === undefined ? '?' : String(token)} ${last}`,
  show: ({ token, last }) => (token === null ? `free, last token ${last}` : `held with token ${token ?? 'unknown'}`),
  silent: ['release'],
  quick: fencedQuick,
};

function released({ argument }: ModelOp): unknown {
  return Array.isArray(argument) && argument.length === 1 ? (argument[0] as unknown) : argument;
}

/** Parses a token, or returns undefined. */
function tokenIn(value: unknown): number | bigint | undefined {
  return isNumber(value) ? wholeNumber(value) : undefined;
}

function isOwner(value: unknown): boolean {
  return (typeof value === 'string' && value !== '') || isNumber(value);
}
