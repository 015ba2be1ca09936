/** Estimates how long rounds take. `electionMs` is the time that the system needs to replace its leader. */
import { minoritySize } from '../../src/control/grudges.js';
import { triggerOf } from '../steps/triggers/index.js';
import type { StoredFamily } from './families.js';
import { crashesAtPoints, failsAtPoints, isRace, nemesesIn, PROBE, type Round, type When } from './rounds.js';
import type { StoredPlan } from './schema.js';
import { GUESSED_ELECTION_MS, loadLimitMs, usualLoadMs } from './timing.js';

/** The time until the service has recovered from a round. A node that returns often causes one more election. */
const RECOVERY = { ms: 500, elections: 0.5 };
/** What it takes to remove a member and add it again, beyond the time that it stays away. */
const REJOIN_MS = 7000;
/** The crashes at all points of a tier, at enough of them to be worth a start, and at the few of a replayed round. */
const POINTS_MS = { all: 30_000, some: 10_000, pinned: 5000 };
/** The errors at all points of a tier. */
const ERRORS_MS = 15_000;

/** When the fault of a step begins and ends. */
interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The delay of a point in a round, after its condition holds. */
function delayMsOf({ plus = 0, ms, leastMs = 0, mostMs = Infinity }: When, electionMs: number): number {
  return ms ?? Math.min(Math.max(plus * electionMs, leastMs), mostMs);
}

export function roundMs(round: Round, electionMs: number): number {
  const { steps, points } = round;
  if (points !== undefined) return POINTS_MS.pinned;
  if (crashesAtPoints(round)) return failsAtPoints(round) ? ERRORS_MS : POINTS_MS.all;
  const spans: Span[] = [];
  const timeOf = (when: When, baseMs: number): number => {
    const { after, step, atMs = 0 } = when;
    const { fromMs, toMs } = spans[step ?? -1] ?? { fromMs: Math.max(baseMs, atMs), toMs: baseMs };
    const waitMs = (triggerOf(when)?.usualWait ?? 0) * electionMs;
    const conditionMs = after === 'ending' || after === 'ended' ? toMs : fromMs + waitMs;
    return Math.max(atMs, conditionMs) + delayMsOf(when, electionMs);
  };
  // A step may wait for a later one, whose times are known only in the next pass.
  for (const [i, { fault, from = {}, to }] of [...steps.entries(), ...steps.entries()]) {
    const fromMs = timeOf(from, 0);
    spans[i] = { fromMs, toMs: timeOf(to, fromMs) + (fault.startsWith('members/') ? REJOIN_MS : 0) };
  }
  return Math.max(0, ...spans.map(({ toMs }) => toMs)) + RECOVERY.ms + RECOVERY.elections * electionMs;
}

/** The time that a round needs at once. Crash points can be broken off after any crash. */
export function installmentMs(round: Round, electionMs: number): number {
  const wholeMs = roundMs(round, electionMs);
  return crashesAtPoints(round) ? Math.min(wholeMs, POINTS_MS.some) : wholeMs;
}

/** The time that these rounds take if each begins within the budget. */
export function roundsMs(rounds: readonly Round[], electionMs: number, budgetMs = Infinity): number {
  return rounds.reduce((sumMs, round) => (sumMs < budgetMs ? sumMs + roundMs(round, electionMs) : sumMs), 0);
}

/** Of these rounds, returns those that a run must play if every fault takes effect at the first try. */
export function expectedRounds(rounds: readonly Round[]): readonly Round[] {
  const used = new Set(nemesesIn(rounds.filter(({ owed }) => owed === 'once')));
  return rounds.filter((round) => {
    if (round.owed !== 'until-effective') return round.owed === 'once';
    const unused = [...nemesesIn([round])].filter((name) => !used.has(name));
    for (const name of unused) used.add(name);
    return unused.length > 0;
  });
}

/** The time that a plan's owed rounds take, apart from the probe and the rounds for shards. */
export function owedMsOf(
  { rounds, families }: { readonly rounds: readonly Round[]; readonly families: readonly StoredFamily[] },
  electionMs: number,
): number {
  const expected = expectedRounds(rounds);
  let sumMs = 0;
  for (const { name, where, budgetMs } of families) {
    const own = expected.filter(({ family }) => family === name);
    if (where === undefined) sumMs += roundsMs(own, electionMs, budgetMs);
  }
  return sumMs;
}

/** The length of an election before one has been measured. */
export function assumedElectionMs({ timing }: StoredPlan): number {
  return timing?.declared?.ms ?? GUESSED_ELECTION_MS;
}

/** Without a known leader, the probe cuts off each minority in turn. */
function blindProbeMs({ nodes, timing }: StoredPlan): number {
  const cuts = Math.ceil(nodes / Math.max(1, minoritySize(nodes)));
  return cuts * (timing?.declared?.ms ?? timing?.quietMs ?? 0);
}

/** The length of a load without --time, to the nearest ten seconds, if the system has one leader and no shards. */
export function expectedLoadMs(plan: StoredPlan): number {
  const { rounds = [], families = [], calmMs = 0 } = plan;
  const unitMs = assumedElectionMs(plan);
  const probes = rounds.slice(0, 1).filter(({ sequence }) => sequence === PROBE);
  const isBlind = plan.timing?.failover === true && !plan.timing.namesLeader;
  const probedMs = calmMs + (isBlind ? blindProbeMs(plan) : roundsMs(probes, unitMs));
  const playable = rounds.filter((round) => !isBlind || !isRace(round));
  const owedMs = owedMsOf({ rounds: playable, families }, unitMs);
  const loadMs = Math.max(usualLoadMs(plan, { unitMs, probedMs }), probedMs + owedMs);
  return 10_000 * Math.round(Math.min(loadLimitMs(plan), loadMs) / 10_000);
}
