/** Finds what a run has left out, so that VALID does not seem to say more than it does. */
import { isReplicated } from '../../../src/control/tiers.js';
import type { RecordedFault } from '../../../src/history/faults.js';
import { compactionNote } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import type { RoundEnd, RoundStart } from '../../../src/history/rounds.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { defined } from '../../shared/defined.js';
import type { Untested } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import { tiersOf } from '../../store/tiers.js';
import type { Coverage } from './figures.js';

/** A round as the history shows it. */
interface PlayedRound
  extends Pick<RoundStart, 'sequence' | 'scope'>, Pick<RoundEnd, 'reached' | 'missed' | 'cutShort'> {
  readonly faults: readonly RecordedFault[];
  readonly events: readonly Op[];
}

/** `writesMissedIn` counts the writes that were acknowledged while a fault kept its targets away. */
export function untestedIn(
  rounds: readonly PlayedRound[],
  plan: Plan,
  { uncounted }: Pick<Coverage, 'uncounted'>,
  writesMissedIn: (fault: RecordedFault) => number,
): Untested {
  const { sequences = [], compactsAfter, missingExports, timing, nodes } = plan;
  const counts = (fault: RecordedFault): boolean => tookEffect(fault) && !(fault.startIndex in uncounted);
  const whole = rounds.filter(({ cutShort, missed }) => cutShort !== true && missed === undefined);
  const tested = new Set(whole.flatMap(({ sequence, faults }) => (faults.some(counts) ? sequence : [])));
  const left = sequences.filter((name) => !tested.has(name));
  const faults = rounds.flatMap((round) => round.faults).filter(tookEffect);
  const pauses = faults.filter(({ nemesis, undoing }) => nemesis === 'pause' && Number.isFinite(undoing));
  const longestPauseMs = greatest(pauses.map(({ from, undoing }) => Math.round((undoing - from) / NS_PER_MS)));
  const leaseMs = greatest(faults.map(({ details }) => Number(details['leaseMs'] ?? 0)));
  const atReplicas = faultsAtReplicas(rounds, plan);
  const longestLag = greatest(atReplicas.map(writesMissedIn));
  const compactions = rounds.flatMap(({ events }) => events.filter((op) => compactionNote(op) !== undefined));
  const neededSnapshot = longestLag >= (compactsAfter ?? Infinity) || rounds.some(reachedSnapshot);
  const hasReplicas = timing?.failover === true;
  const changedMembers = faults.some(({ nemesis }) => nemesis === 'members');
  return {
    sequences: left,
    allSequences: sequences.length,
    ...reasonsFor(left, rounds),
    ...(nodes > 1 && { longestPauseMs }),
    ...(leaseMs > 0 && longestPauseMs > leaseMs && { leaseMs }),
    ...(hasReplicas && !neededSnapshot && defined({ longestLag, neededLag: compactsAfter })),
    ...(hasReplicas && !changedMembers && { membership: true }),
    ...(hasReplicas && defined({ missingExports, compactFailure: failureOfAll(compactions) })),
  };
}

/** For a run that names its sequences, those that were played but never counted. Undefined if there are none. */
export function missedIn(rounds: readonly PlayedRound[], { schedule = [] }: Plan): Untested | undefined {
  const named = rounds.filter(({ sequence, cutShort }) => schedule.includes(sequence) && cutShort !== true);
  const counted = new Set(named.flatMap(({ sequence, missed }) => (missed === undefined ? sequence : [])));
  const sequences = [...new Set(named.map(({ sequence }) => sequence))].filter((name) => !counted.has(name));
  if (sequences.length === 0) return undefined;
  return { sequences, allSequences: schedule.length, ...reasonsFor(sequences, named) };
}

/** Why the last round of each of these sequences did not count. */
function reasonsFor(sequences: readonly string[], rounds: readonly PlayedRound[]): Pick<Untested, 'missed'> {
  const missed = sequences.flatMap((sequence) => {
    const last = rounds.findLast((round) => round.sequence === sequence && round.missed !== undefined);
    const miss = last?.missed?.[0];
    return miss === undefined ? [] : { sequence, miss };
  });
  return missed.length === 0 ? {} : { missed };
}

function failureOfAll(compactions: readonly Op[]): string | undefined {
  const notes = compactions.flatMap((op) => compactionNote(op) ?? []);
  return notes.every(({ nodes }) => nodes.length === 0) ? notes[0]?.failure : undefined;
}

/** The faults that hit a node which should get every write. In a system with shards, no node does. */
function faultsAtReplicas(rounds: readonly PlayedRound[], plan: Plan): readonly RecordedFault[] {
  const groups = new Set(rounds.flatMap(({ scope }) => (scope?.sort === 'group' ? scope.name : [])));
  if (groups.size > 1) return [];
  const faults = rounds.flatMap((round) => round.faults).filter(tookEffect);
  const replicated = tiersOf(plan)?.filter(isReplicated);
  if (replicated === undefined) return faults;
  // Of several such tiers, one without clients may only elect the leader.
  const replicas = replicated.flatMap(({ nodes, hasClients }) => (hasClients || replicated.length === 1 ? nodes : []));
  return faults.filter(({ targets }) => targets.some((node) => replicas.includes(node)));
}

function reachedSnapshot({ reached = [] }: PlayedRound): boolean {
  return reached.includes('snapshot');
}

function tookEffect({ effect }: RecordedFault): boolean {
  return effect?.observed === true;
}

function greatest(values: readonly number[]): number {
  return values.reduce((a, b) => Math.max(a, b), 0);
}
