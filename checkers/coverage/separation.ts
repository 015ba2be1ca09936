/** Nodes that were not watched may have bypassed the links. Their network faults count only if they had an impact. */
import {
  harmByName,
  inForce,
  isRace,
  NS_PER_MS,
  NS_PER_S,
  type Anomaly,
  type CheckContext,
  type History,
  type RecordedFault,
} from '../../src/internal.js';
import type { Layout } from '../shared/layout.js';
import { isAbandonedAt, isAnsweredAt, nameAt } from '../shared/rows.js';
import { isCut, leadershipOf } from './failovers.js';
import { tookEffect } from './fault-words.js';

/** How long the consequences of a fault may outlast it. */
const AFTERMATH_NS = 3 * NS_PER_S;
/** A call has stalled if it has waited this long, and twice as long as any call without faults. */
const STALL_NS = 500 * NS_PER_MS;
/** A busy machine stalls calls too, so one such cut may be a coincidence. */
const STALLING_CUTS = 2;

const NO_EVIDENCE = 'neither a failover nor the calls show that a partition separated the nodes';
const ADVICE = 'Let faultline watch the nodes, test them in containers, or run longer with partitions.';

/** The network faults of a run, if nothing shows that they separated the nodes. */
export interface Unproven {
  /** The remaining faults, and the context without the nemeses for the network. */
  readonly faults: readonly RecordedFault[];
  readonly context: CheckContext;
  /** The finding is a gap if the user named the nemeses or no other fault took effect, and otherwise a warning. */
  readonly gaps: readonly Anomaly[];
  readonly warnings: readonly Anomaly[];
  /** Why each network fault does not count, by the event that started it. */
  readonly uncounted: Readonly<Record<number, string>>;
}

/** `obstacle` says why the nodes were not watched. Returns undefined if their network faults count as usual. */
export function unprovenFaults(
  obstacle: string,
  history: History,
  all: readonly RecordedFault[],
  layout: Layout,
  context: CheckContext,
): Unproven | undefined {
  const effective = all.filter((fault) => isOnLinks(fault) && tookEffect(fault));
  if (effective.length === 0 || forcedFailover(history, all, layout) || disturbedCalls(history, all)) return undefined;
  const faults = all.filter((fault) => !isOnLinks(fault));
  const nemeses = context.nemeses.filter((nemesis) => harmByName(nemesis, context.nemesisTraits).part !== 'links');
  const message = `${NO_EVIDENCE}, and their connections could not be watched, because ${obstacle}`;
  const finding = { message, ops: effective.map(({ startIndex }) => startIndex) };
  const uncounted = Object.fromEntries(effective.map(({ startIndex }) => [startIndex, NO_EVIDENCE]));
  const rest = { faults, context: { ...context, nemeses }, uncounted };
  if (context.namesNemeses !== true && faults.some(tookEffect)) {
    const brief = `Network faults were not tested: ${message}.`;
    return { ...rest, gaps: [], warnings: [{ ...finding, kind: 'fault-unnoticed', brief }] };
  }
  const brief = 'The nodes may have bypassed the links, so network faults were not tested.';
  return { ...rest, gaps: [{ ...finding, kind: 'unwatched', brief, advice: ADVICE }], warnings: [] };
}

function isOnLinks(fault: RecordedFault): boolean {
  return fault.harm.part === 'links' || isCut(fault);
}

/** A steered election may also kill the leader. */
function isOnlyOnLinks(fault: RecordedFault): boolean {
  return fault.harm.part === 'links' && !isRace(fault);
}

/** Whether a leader was replaced while it was cut off, and no other sort of fault explains that. */
function forcedFailover(history: History, faults: readonly RecordedFault[], layout: Layout): boolean {
  const active = inForce(faults);
  return leadershipOf(history, faults, layout).failovers.some(
    ({ isInferred, forcedBy, time }) =>
      !isInferred && forcedBy !== undefined && active.touching(forcedBy.from, time).every(isOnlyOnLinks),
  );
}

/**
 * Whether calls failed or stalled during cuts, as none did without faults. A call's node must have answered the same
 * operation since the last fault of another sort, because it might otherwise still be recovering from that.
 */
function disturbedCalls(history: History, faults: readonly RecordedFault[]): boolean {
  const { table } = history;
  const rows = history.clients.rows.filter((row) => !isAbandonedAt(table, row) && !table.isLongReader(row));
  const { errors, longestNs } = withoutFaults(history, rows, faults);
  const stallNs = Math.max(STALL_NS, 2 * longestNs);
  const hasFailed = (row: number): boolean => !isAnsweredAt(table, row) && !errors.has(table.errorOf(row)?.code);
  const failedAtOnce = (row: number, { from, undoing }: RecordedFault): boolean => {
    const endNs = history.completedAt(row);
    return hasFailed(row) && endNs >= from && endNs <= undoing && endNs - history.invokedAt(row) < STALL_NS;
  };
  const stalled = (row: number, { from, undoing }: RecordedFault): boolean => {
    const endNs = history.completedAt(row);
    const waitedNs = Math.min(endNs, undoing) - Math.max(history.invokedAt(row), from);
    return waitedNs >= stallNs && (endNs >= undoing || hasFailed(row));
  };
  const active = inForce(faults);
  const lastAnswered = new Map<string, number>();
  const stalling = new Set<RecordedFault>();
  for (const row of rows) {
    const call = `${table.sentTo(row)} ${nameAt(table, row)}`;
    const sinceNs = lastAnswered.get(call);
    const met = sinceNs === undefined ? [] : active.touching(sinceNs, history.completedAt(row));
    for (const cut of met.every(isOnlyOnLinks) ? met.filter(isCut) : []) {
      if (stalled(row, cut)) stalling.add(cut);
      if (failedAtOnce(row, cut) || stalling.size >= STALLING_CUTS) return true;
    }
    if (isAnsweredAt(table, row)) lastAnswered.set(call, history.invokedAt(row));
  }
  return false;
}

/** The codes of the errors and the longest wait among the calls that no fault can have affected. */
function withoutFaults(history: History, rows: Iterable<number>, faults: readonly RecordedFault[]) {
  const { table } = history;
  const upset = inForce(faults.map(({ from, to }) => ({ from, to: to + AFTERMATH_NS })));
  const errors = new Set<string | undefined>();
  let longestNs = 0;
  for (const row of rows) {
    const fromNs = history.invokedAt(row);
    const toNs = history.completedAt(row);
    if (upset.any(fromNs, toNs)) continue;
    if (isAnsweredAt(table, row)) longestNs = Math.max(longestNs, toNs - fromNs);
    else errors.add(table.errorOf(row)?.code);
  }
  return { errors, longestNs };
}
