/** Checks locks whose grants expire. */
import {
  answeredBy,
  formatDuration,
  NS_PER_MS,
  plural,
  showTime,
  type Anomaly,
  type Checker,
  type CheckResult,
  type History,
} from '../../src/internal.js';
import { showProcess, showValue } from '../shared/words.js';
import { ageMsOf, grantsOf, isRenewal, overlapsIn, type Grant, type Overlap } from './grants.js';

/** No lease is this short, so a second grant within this time has another cause. */
const SHORTEST_LEASE_MS = 100;

/** Makes the checker of locks with owners respect `leaseMs`, and suggest it if a lease would explain its findings. */
export function withLeases(checker: Checker): Checker {
  return {
    ...checker,
    async check(history, context) {
      if (context.leaseMs !== undefined) return checkLeases(history, context.leaseMs);
      const result = await checker.check(history, context);
      const isRun = context.nodes.length > 0;
      const advice = isRun && result.valid === false ? leaseAdvice(history) : undefined;
      if (advice === undefined) return result;
      return { ...result, anomalies: result.anomalies.map((anomaly) => ({ ...anomaly, advice })) };
    },
  };
}

function locksOf(history: History): readonly (readonly Grant[])[] {
  return [...history.clientsByKey.values()].map((calls) => grantsOf([...calls]));
}

function checkLeases(history: History, leaseMs: number): CheckResult {
  const locks = locksOf(history);
  const overlaps = locks.flatMap((grants) => overlapsIn(grants, leaseMs).next().value ?? []);
  const valid = overlaps.length === 0;
  const subject = valid ? 'no lock' : plural(overlaps.length, 'lock');
  const size = `${plural(locks.length, 'key')}, ${plural(locks.flat().length, 'grant')}`;
  return {
    valid,
    summary: `${subject} granted twice within a lease of ${formatDuration(leaseMs)} (${size})`,
    anomalies: overlaps.map((overlap) => anomalyOf(overlap, leaseMs)),
    extent: { unit: 'key', total: locks.length, affected: overlaps.length },
  };
}

function anomalyOf(overlap: Overlap, leaseMs: number): Anomaly {
  const { first, second } = overlap;
  const { key, value, index } = second.invoke;
  const lock = key === undefined ? 'the lock' : `the lock on ${key}`;
  const lease = isRenewal(first) ? 'a renewed lease' : 'a lease';
  const age = `at most ${formatDuration(Math.ceil(ageMsOf(overlap)))} into ${lease} of ${formatDuration(leaseMs)}`;
  const action = isRenewal(second) ? `renewed ${lock} for` : `granted ${lock} to`;
  const granted = `${answeredBy(second) ?? 'The system'} ${action} ${showValue(value)}`;
  const story = `${acquired(first)} and had not released it when ${acquired(second)}`;
  return {
    kind: 'double-grant',
    brief: `${granted} while ${showValue(first.invoke.value)} held it, ${age}.`,
    message: `Two clients held ${lock} at once: ${story}, ${age}.`,
    ops: [first, second].flatMap(({ invoke, completion }) => [invoke.index, completion.index]).sort((a, b) => a - b),
    culprit: index,
    ...(key !== undefined && { key }),
  };
}

function acquired(grant: Grant): string {
  const { index, time } = grant.completion;
  const verb = isRenewal(grant) ? 'renewed' : 'acquired';
  return `${showProcess(grant)} ${verb} it as ${showValue(grant.invoke.value)} at #${index} (${showTime(time)})`;
}

/** A lease explains the overlaps if none came early, and no grant is known to have lasted longer. */
function leaseAdvice(history: History): string | undefined {
  const locks = locksOf(history);
  const overlaps = locks.flatMap((grants) => [...overlapsIn(grants, Infinity)]);
  const leaseMs = overlaps.reduce((least, overlap) => Math.min(least, ageMsOf(overlap)), Infinity);
  if (overlaps.length === 0 || leaseMs < SHORTEST_LEASE_MS) return undefined;
  const lastedLonger = ({ completion, release }: Grant): boolean =>
    release?.completion?.type === 'ok' && release.invoke.time - completion.time > leaseMs * NS_PER_MS;
  if (locks.flat().some(lastedLonger)) return undefined;
  return (
    `A lease of up to ${formatDuration(Math.floor(leaseMs))} would explain this. ` +
    'If the lock is meant to expire, set leaseMs in the client file or adapter.'
  );
}
