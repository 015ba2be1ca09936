import { isNumber, wholeNumber } from '../../../src/index.js';
import type { Brief } from '../../shared/brief.js';
import { PENDING, type ObjectHistory, type Quick } from '../object-history.js';
import { about, againstTime, argumentId, invalid, nameOf, NONE, notApplicable, resultId, showOp } from './shared.js';

/** A grant with a known token, and its release. Both are operation indexes, or NONE if absent. */
interface Grant {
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
 * would, and unneeded ones are dropped. Indeterminate acquires are dropped too, because no release names their token,
 * so they could only come last.
 */
export function fencedQuick(history: ObjectHistory, initial: unknown): Quick {
  const grants = grantsOf(history, (isNumber(initial) ? wholeNumber(initial) : undefined) ?? -Infinity);
  if ('kind' in grants) return grants;
  const wrong = addReleases(history, grants);
  if (wrong !== undefined) return wrong;
  const layer = new Int32Array(history.size).fill(NONE);
  for (const [i, { acquire, release, token }] of grants.entries()) {
    const next = grants[i + 1];
    if (release === NONE && next !== undefined) {
      return invalid(
        'double-grant',
        about(
          history,
          next.acquire,
          '{node} granted token {result} {for key}, although token {0} was never released.',
          token,
        ),
        `${showOp(history, next.acquire)} was granted, although ${showOp(history, acquire)} was never released.`,
        [acquire, next.acquire],
      );
    }
    layer[acquire] = 2 * i;
    if (release !== NONE) layer[release] = 2 * i + 1;
  }
  const pair = againstTime(history, layer);
  if (pair === undefined) return { kind: 'valid' };
  const [ended, begun] = pair;
  return invalid(
    'tokens-against-time',
    againstTimeBrief(history, grants, layer, pair),
    `The tokens contradict real time. They put ${showOp(history, begun)} first, ` +
      `but ${showOp(history, ended)} had ended before it began.`,
    involved(grants, pair),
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
  const [did, due] = [isGrant ? 'granted' : 'accepted the release of', beforeGrant ? 'requested' : 'released'];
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
    if (token <= last)
      return invalid(
        'stale-token',
        about(history, op, '{node} granted token {result} {for key}, although tokens had already reached {0}.', last),
        `${showOp(history, op)} returned a stale token. Token ${last} had been granted before the history began.`,
        [op],
      );
    grants.push({ acquire: op, token, release: NONE, released: false });
  }
  grants.sort((a, b) => Number(a.token > b.token) - Number(a.token < b.token));
  const twice = grants.findIndex(({ token }, i) => token === grants[i + 1]?.token);
  const [first, second] = [grants[twice], grants[twice + 1]];
  if (twice < 0 || first === undefined || second === undefined) return grants;
  return invalid(
    'duplicate-token',
    about(history, second.acquire, '{node} granted token {result} {for key}, which another grant also got.'),
    `Two grants have the same token: ${showOp(history, first.acquire)} and ${showOp(history, second.acquire)}.`,
    [first.acquire, second.acquire],
  );
}

function addReleases(history: ObjectHistory, grants: readonly Grant[]): Quick | undefined {
  const { size, values, ret } = history;
  const byToken = new Map(grants.map((grant) => [grant.token, grant]));
  const release = nameOf(history, 'release');
  const unknown = history.f.some((f, op) => f !== release && ret[op] === PENDING);
  for (let op = 0; op < size; op++) {
    if (history.f[op] !== release) continue;
    const argument = values.value(argumentId(history, op));
    const value: unknown = Array.isArray(argument) ? argument[0] : argument;
    const grant = isNumber(value) ? byToken.get(wholeNumber(value) ?? NaN) : undefined;
    const certain = ret[op] !== PENDING;
    if ((value ?? null) === null || (grant === undefined && unknown))
      return notApplicable('a release of a token that is not known');
    if (grant === undefined) {
      if (certain)
        return invalid(
          'never-granted',
          about(history, op, '{node} accepted the release of token {0} {for key}, which was never granted.', value),
          `${showOp(history, op)} released a token that was never granted.`,
          [op],
        );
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
