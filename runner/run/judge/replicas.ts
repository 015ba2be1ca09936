/** Judges the comparison of the nodes' own copies, with which a run ends. */
import { canonical } from '../../../src/history/canonical.js';
import { groupBy } from '../../../src/history/group-by.js';
import { isRunnerNote } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { REPLICAS, type ReplicasNote } from '../../../src/history/replicas.js';
import type { Anomaly, Checker, CheckResult } from '../../../src/plugin/checker.js';
import { andList, formatDuration, plural, showValue } from '../../shared/text.js';

const WAIT_LONGER = 'If the nodes may take longer to catch up, raise --liveness-bound.';
/** A wrong answer to a client says more, and has a proof. */
const RANK = 3;
const MAX_VALUE = 200;

export const replicasChecker: Checker = {
  name: 'replicas',
  description: "After the final reads, every node's own copy of each key comes to be the same.",
  judges: 'safety',
  check: async ({ notes }, { livenessBoundMs }) =>
    check(
      notes.findLast((op) => isRunnerNote(op, REPLICAS)),
      livenessBoundMs,
    ),
};

function check(event: Op | undefined, boundMs: number): CheckResult {
  if (event === undefined) return { valid: true, summary: 'the replicas were not compared', anomalies: [] };
  const note = event.value as ReplicasNote;
  const { example, agreeing, differing, waitedMs, isChanging } = note;
  if (example === undefined) return agreement(note);
  const summary = `the replicas still differed on ${plural(differing, 'key')} after ${formatDuration(waitedMs)}`;
  if (isChanging || waitedMs < boundMs) {
    const brief = `The replicas ${isChanging ? 'were still' : 'may still have been'} catching up when the run ended.`;
    const reason = { kind: 'too-little-evidence', brief, advice: WAIT_LONGER } as const;
    return { valid: 'unknown', summary, anomalies: [], reason };
  }
  const extent = { unit: 'key', total: agreeing + differing, affected: differing };
  const finding = { ...findingOf(example, waitedMs), tally: plural(differing, 'key') };
  return { valid: false, summary, anomalies: [finding], extent };
}

function agreement({ nodes, silent, agreeing }: ReplicasNote): CheckResult {
  const summary =
    agreeing === 0 ? 'the replicas were not compared' : `${nodes.length} replicas agree on ${plural(agreeing, 'key')}`;
  const unread = silent.length === 0 ? [] : [`${plural(silent.length, 'replica')} could not be read in full`];
  return { valid: true, summary, anomalies: [], extent: { unit: 'key', remarks: [summary, ...unread] } };
}

function findingOf({ key, copies }: NonNullable<ReplicasNote['example']>, waitedMs: number): Anomaly {
  const alike = groupBy(Object.keys(copies).sort(), (node) => canonical(copies[node]));
  const groups = [...alike.values()].sort((a, b) => a.length - b.length);
  const [odd, usual] = [groups[0]?.[0], groups.at(-1)?.[0]];
  const places = groups.map((nodes) => `${showValue(copies[nodes[0]], MAX_VALUE)} at ${andList(nodes)}`);
  const when = `${formatDuration(waitedMs)} after the final reads`;
  return {
    kind: 'replicas-disagree',
    brief: `The replicas disagree: ${odd} still had another value for ${key} than ${usual}, ${when}.`,
    message: `The nodes' own copies of ${key} still differed ${when}, and no longer changed: ${places.join('; ')}.`,
    key,
    ops: [],
    rank: RANK,
    advice: `Look in the log of ${odd} for why it has not caught up. ${WAIT_LONGER}`,
  };
}
