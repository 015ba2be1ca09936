/** Chooses the findings and the operations that the report of a long run holds. */
import type { History } from '../../../src/history/history.js';
import type { Key } from '../../../src/history/op.js';
import { firstPosition, OperationList } from '../../../src/history/operation-list.js';
import { NS_PER_MS, NS_PER_S } from '../../../src/time/clock.js';
import { decisiveFindings } from '../../analysis/results.js';
import { groupFindings } from '../../shared/findings.js';
import type { StoredAnomaly, StoredResults } from '../../store/schema.js';
import { joined, type Stretch } from '../charts/shares.js';
import type { ReportFinding } from '../html/finding.js';
import { abridged } from '../html/proof.js';

/** How far a stretch reaches on each side of its moment, if there is room, and at the least. */
const REACH = { most: 20 * NS_PER_S, least: NS_PER_MS };
/** The shares of the room for the proofs, for their keys, and for the stretches around the main moments. */
const SHARES = { proofs: 0.15, keys: 0.25, main: 0.4 };
/** However many proofs there are, each may have as many operations as its picture. */
const LEAST_OF_PROOF = 40;

/** What a page is about. Times are in nanoseconds. */
export interface Interests {
  readonly findings: readonly ReportFinding[];
  /** The moments of the finding in the headline. They get more room than the others. */
  readonly mainTimes: readonly number[];
  readonly otherTimes: readonly number[];
}

export interface Selection {
  readonly operations: OperationList;
  /** It has every operation that was invoked in these. They are in order of time, and do not overlap. */
  readonly stretches: readonly Stretch[];
  /** How many operations it has on each key of a finding: Infinity for all, and 0 if the findings have no keys. */
  readonly perKey: number;
}

/** At most `most` findings: the one in the headline, and equally many of the simplest of each kind. */
export function chosenFindings(results: StoredResults, most: number): ReadonlySet<StoredAnomaly> {
  const all = results.checkers.flatMap(({ anomalies }) => anomalies);
  const places = groupFindings(all).flatMap(({ anomalies }) => anomalies.map((anomaly, place) => ({ anomaly, place })));
  const inTurns = places.sort((a, b) => a.place - b.place).map(({ anomaly }) => anomaly);
  const ranked = new Set([...decisiveFindings(results).slice(0, 1), ...inTurns]);
  return new Set([...ranked].slice(0, most));
}

/** About `most` operations: those of the findings, those on their keys, and all that are near the given times. */
export function selectOperations(history: History, interests: Interests, most: number): Selection {
  const { findings, mainTimes, otherTimes } = interests;
  const ofKeys = rowsOnKeys(history, findings, most * SHARES.keys);
  const rows = new Set([...rowsOfProofs(history, findings, most * SHARES.proofs), ...ofKeys.rows]);
  const main = stretchesAround(history, mainTimes, most * SHARES.main);
  const others = stretchesAround(history, otherTimes, most - rows.size - countIn(history, main));
  const stretches = joined([...main, ...others]);
  for (const { from, to } of stretches) {
    for (const row of history.clients.invokedBetween(from, to).rows) rows.add(row);
  }
  const operations = new OperationList(history.table, Int32Array.from(rows).sort());
  return { operations, stretches, perKey: ofKeys.perKey };
}

function rowsOfProofs(history: History, findings: readonly ReportFinding[], most: number): readonly number[] {
  const each = Math.max(LEAST_OF_PROOF, Math.floor(most / findings.length));
  const operations = findings.flatMap((finding) => [...abridged(finding, each), finding.lost ?? []].flat());
  return operations.flatMap(({ invoke }) => history.rowOf(invoke.index) ?? []);
}

/** Of a key with too many operations, it takes those that lead up to the end of its finding. */
function rowsOnKeys(history: History, findings: readonly ReportFinding[], most: number) {
  const lastRows = new Map<Key, number>();
  for (const { anomaly, operations, culprit = operations.at(-1) } of findings) {
    const key = anomaly.key ?? culprit?.invoke.key;
    if (key === undefined || lastRows.has(key)) continue;
    lastRows.set(key, (culprit && history.rowOf(culprit.invoke.index)) ?? Infinity);
  }
  const keys = [...lastRows].flatMap(([key, last]) => {
    const rows = history.clientsByKey.get(key)?.rows;
    return rows === undefined ? [] : [{ rows, last }];
  });
  if (keys.length === 0) return { rows: [], perKey: 0 };

  const total = keys.reduce((sum, { rows }) => sum + rows.length, 0);
  const perKey = total <= most ? Infinity : Math.floor(most / keys.length);
  const rows = keys.flatMap(({ rows: all, last }) => {
    const end = firstPosition(all.length, (position) => (all[position] as number) > last);
    const start = Math.max(0, end - perKey);
    return [...all.subarray(start, start + perKey)];
  });
  return { rows, perKey };
}

/** The longest stretches around some times that have at most `most` operations. */
function stretchesAround(history: History, times: readonly number[], most: number): readonly Stretch[] {
  const end = history.lastEvent?.time ?? 0;
  const around = (reach: number): readonly Stretch[] =>
    joined(times.map((time) => ({ from: Math.max(0, time - reach), to: Math.min(end, time + reach) })));
  let reach = REACH.most;
  while (reach > REACH.least && countIn(history, around(reach)) > most) reach /= 2;
  return around(reach);
}

function countIn({ clients }: History, stretches: readonly Stretch[]): number {
  return stretches.reduce((sum, { from, to }) => sum + clients.invokedBetween(from, to).length, 0);
}
