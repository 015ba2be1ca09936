import { isNumber, wholeNumber } from '../../../src/internal.js';
import type { Brief } from '../../shared/brief.js';
import { PENDING, type ObjectHistory, type Quick } from '../object-history.js';
import { about, againstTime, argumentId, invalid, nameOf, NONE, notApplicable, resultId, showOp } from './shared.js';

const NEVER_GRANTED = '{node} accepted the release of token {0} {for key}, which was never granted.';

/** A grant with a known token, and its release. Both are operation indexes, or NONE if absent. */
interface Grant {
  /** NONE if only its release shows the token. */
  readonly acquire: number;
  readonly token: number | bigint;
  /** The successful release or, if there is none, the earliest indeterminate release of the token. */
  release: number;
  released: boolean;
}

/**
 * Decides a fenced lock exactly, in O(n log n), if every grant returns its token and every release names one. Tokens
 * increase, so every linearization has the grants in token order, each but the last followed by its single release.
 * These are layers of one operation each, and real time allows the order if and only if no operation ended before one
 * in an earlier layer began. Among indeterminate releases of a token, the one that began first fits wherever another
 * would, and unneeded ones are dropped.
 *
 * A token that was released, but that no grant returned, went to an indeterminate acquire. These differ only in when
 * they began, so the smallest such token gets the earliest, and so on. The others are dropped, each with the
 * indeterminate release that may have followed it.
 */
export function fencedQuick(history: ObjectHistory, initial: unknown): Quick {
  const last = (isNumber(initial) ? wholeNumber(initial) : undefined) ?? -Infinity;
  const grants = grantsOf(history, last);
  if ('kind' in grants) return grants;
  const unknown = indeterminateAcquires(history);
  const wrong = addReleases(history, grants, unknown.length === 0 ? Infinity : last);
  if (wrong !== undefined) return wrong;
  grants.sort(byToken);
  const layer = new Int32Array(history.size).fill(NONE);
  for (const [i, { acquire, release, token }] of grants.entries()) {
    const next = grants[i + 1];
    if (release === NONE && next !== undefined) return neverReleased(history, acquire, token, next);
    if (acquire !== NONE) layer[acquire] = 2 * i;
    if (release !== NONE) layer[release] = 2 * i + 1;
  }
  const pair = againstTime(history, layer);
  if (pair === undefined) return placeUnknown(history, grants, unknown, layer);
  const [ended, begun] = pair;
  return invalid(
    'tokens-against-time',
    againstTimeBrief(history, grants, layer, pair),
    `The tokens contradict real time. They put ${showOp(history, begun)} first, ` +
      `but ${showOp(history, ended)} had ended before it began.`,
    involved(grants, pair),
  );
}

function indeterminateAcquires(history: ObjectHistory): readonly number[] {
  const acquire = nameOf(history, 'acquire');
  const unknown: number[] = [];
  for (let op = 0; op < history.size; op++) {
    if (history.f[op] === acquire && history.ret[op] === PENDING) unknown.push(op);
  }
  return unknown;
}

function byToken(a: Grant, b: Grant): number {
  return Number(a.token > b.token) - Number(a.token < b.token);
}

function neverReleased(history: ObjectHistory, acquire: number, token: number | bigint, next: Grant): Quick {
  const isGrantKnown = next.acquire !== NONE;
  const op = isGrantKnown ? next.acquire : next.release;
  const did = isGrantKnown ? 'granted token {result}' : 'accepted the release of token {1}';
  const outcome = isGrantKnown ? 'was granted' : 'released a later token';
  return invalid(
    'double-grant',
    about(history, op, `{node} ${did} {for key}, although token {0} was never released.`, token, next.token),
    `${showOp(history, op)} ${outcome}, although ${showOp(history, acquire)} was never released.`,
    [acquire, op],
  );
}

/** Gives an indeterminate acquire to each token that only its release shows. */
function placeUnknown(
  history: ObjectHistory,
  grants: readonly Grant[],
  unknown: readonly number[],
  layer: Int32Array,
): Quick {
  const unseen = grants.filter(({ acquire }) => acquire === NONE);
  if (unseen.length === 0) return { kind: 'valid' };
  for (const [i, { release }] of unseen.slice(0, unknown.length).entries())
    layer[unknown[i] as number] = (layer[release] as number) - 1;
  const [ended = NONE, late] = againstTime(history, layer) ?? [];
  const served = late === undefined ? unknown.length : unknown.indexOf(late);
  const grant = unseen[served];
  if (grant === undefined) return { kind: 'valid' };
  const why = served === 0 ? 'none began in time' : 'those that began in time are needed for smaller tokens';
  return invalid(
    'never-granted',
    about(history, grant.release, NEVER_GRANTED, grant.token),
    `${showOp(history, grant.release)} released a token that no grant returned. An acquire with an unknown outcome ` +
      `cannot have got it, because ${why}.`,
    [...unseen.slice(0, served + 1).map(({ release }) => release), ...unknown.slice(0, served), ended],
  );
}

function againstTimeBrief(
  history: ObjectHistory,
  grants: readonly Grant[],
  layer: Int32Array,
  pair: readonly [ended: number, begun: number],
): Brief {
  const [isGrant, beforeGrant] = pair.map((op) => (layer[op] as number) % 2 === 0);
  const tokens = pair.map((op) => grants[(layer[op] as number) >> 1]?.token);
  const did = isGrant ? 'granted' : 'accepted the release of';
  const due = beforeGrant ? 'requested' : 'released';
  return about(history, pair[0], `{node} ${did} token {0} {for key} before token {1} was ${due}.`, ...tokens);
}

/** Grants in the order of their tokens. */
function grantsOf(history: ObjectHistory, last: number | bigint): Grant[] | Quick {
  const acquire = nameOf(history, 'acquire');
  const grants: Grant[] = [];
  for (let op = 0; op < history.size; op++) {
    if (history.f[op] !== acquire || history.ret[op] === PENDING) continue;
    const result = history.values.value(resultId(history, op));
    const token = isNumber(result) ? wholeNumber(result) : undefined;
    if (token === undefined) return notApplicable('a grant without a token');
    if (token <= last) {
      return invalid(
        'stale-token',
        about(history, op, '{node} granted token {result} {for key}, although tokens had already reached {0}.', last),
        `${showOp(history, op)} returned a stale token. Token ${last} had been granted before the history began.`,
        [op],
      );
    }
    grants.push({ acquire: op, token, release: NONE, released: false });
  }
  grants.sort(byToken);
  const twice = grants.findIndex(({ token }, i) => token === grants[i + 1]?.token);
  const first = grants[twice];
  const second = grants[twice + 1];
  if (twice < 0 || first === undefined || second === undefined) return grants;
  return invalid(
    'duplicate-token',
    about(history, second.acquire, '{node} granted token {result} {for key}, which another grant also got.'),
    `Two grants have the same token: ${showOp(history, first.acquire)} and ${showOp(history, second.acquire)}.`,
    [first.acquire, second.acquire],
  );
}

/** Finds each grant's release. A grant is added for each released token above `floor` that no acquire returned. */
function addReleases(history: ObjectHistory, grants: Grant[], floor: number | bigint): Quick | undefined {
  const { size, values, ret } = history;
  const ofToken = new Map(grants.map((grant) => [grant.token, grant]));
  const release = nameOf(history, 'release');
  for (let op = 0; op < size; op++) {
    if (history.f[op] !== release) continue;
    const argument = values.value(argumentId(history, op));
    const value: unknown = Array.isArray(argument) ? argument[0] : argument;
    const token = isNumber(value) ? wholeNumber(value) : undefined;
    if (token === undefined) return notApplicable('a release without a token');
    const grant = ofToken.get(token);
    const certain = ret[op] !== PENDING;
    if (grant === undefined) {
      if (!certain) continue;
      if (token <= floor) {
        return invalid(
          'never-granted',
          about(history, op, NEVER_GRANTED, value),
          `${showOp(history, op)} released a token that was never granted.`,
          [op],
        );
      }
      const unseen = { acquire: NONE, token, release: op, released: true };
      grants.push(unseen);
      ofToken.set(token, unseen);
    } else if (certain && grant.released) {
      return invalid(
        'double-release',
        about(history, op, '{node} accepted a second release of token {0} {for key}.', value),
        `A token was released twice: ${showOp(history, grant.release)} and ${showOp(history, op)}.`,
        [grant.acquire, grant.release, op],
      );
    } else if (certain || grant.release === NONE) {
      grant.release = op;
      grant.released = certain;
    }
  }
  return undefined;
}

/** Returns two operations along with the acquires and releases of their grants. */
function involved(grants: readonly Grant[], pair: readonly number[]): readonly number[] {
  const ofPair = grants.filter(({ acquire, release }) => pair.includes(acquire) || pair.includes(release));
  return [...pair, ...ofPair.flatMap(({ acquire, release }) => [acquire, release])];
}
