import { budgetLeftMs } from '../../../store/budget.js';
import { familiesOf, PRIORITY, type Family } from '../../../store/families.js';
import { withTimeSetAside, youngLivesOf } from '../../../store/young-lives.js';
import { expectedRounds, installmentMs, roundsMs } from '../../../store/round-length.js';
import { CRASH_POINTS, crashesAtPoints, ERROR_POINTS, type Round } from '../../../store/rounds.js';
import type { Plan } from '../../../store/schema.js';
import { isOpenEnded, loadLimitMs, usualLoadMs } from '../../../store/timing.js';
import { triesFor } from './goals.js';
import { nextRound, type Candidate } from './next-round.js';
import type { Placement } from './placement.js';
import type { Prober } from './prober.js';
import { PlannedQueue, type Outcome, type PlacedRound, type RoundQueue } from './round-queue.js';
import type { RoundTimer } from './round-timer.js';

/** A system that has served no client after this many rounds in a row is stuck, and its load is not extended. */
const ROUNDS_UNTIL_STUCK = 2;

/** The estimates count for this much time in the pace, so that one slow round does not upset it. */
const STEADYING_MS = 20_000;

/** A family, and what it has had. */
interface Account {
  readonly family: Family;
  readonly queue: RoundQueue;
  spentMs: number;
}

interface Offer extends Candidate {
  readonly account: Account;
  readonly placed: PlacedRound;
}

/** What the scheduler learns about the run from others. */
export interface SchedulerContext {
  readonly plan: Plan;
  readonly timer: Pick<RoundTimer, 'unitMs' | 'elapsedMs' | 'startMs' | 'hasMeasured'>;
  readonly placement: Placement;
  readonly prober: Pick<Prober, 'queueFor'>;
}

/** Keeps account of what a run has played and still owes. That decides the next round, and when the load ends. */
export class Scheduler {
  readonly #accounts: readonly Account[];
  readonly #playedSequences = new Set<string>();
  /** The nemeses whose faults have taken effect in time. */
  readonly #effective = new Set<string>();
  /** The planned rounds so far, and the time that they took. */
  readonly #timed: Round[] = [];
  #timedMs = 0;
  /** How far into the load the latest round of the probe ended. */
  #probedMs = 0;
  #roundsWithoutService = 0;

  /** The part of the usual length that other lives have had or will get. */
  readonly #elsewhereMs: number;

  constructor(private readonly context: SchedulerContext) {
    const { plan, timer } = context;
    const youngMs = youngLivesOf(plan, timer.startMs).ms;
    this.#elsewhereMs = (plan.life?.spentMs ?? 0) + youngMs;
    const families = withTimeSetAside(familiesOf(plan), youngMs, timer.unitMs);
    this.#accounts = families.map((family) => ({ family, queue: this.#queueOf(family), spentMs: 0 }));
  }

  /** The expected time until the load ends. Without --time, it lasts until nothing is owed. */
  get leftMs(): number {
    const { plan, timer } = this.context;
    const { unitMs, elapsedMs } = timer;
    const untilLimitMs = loadLimitMs(plan) - elapsedMs;
    if (!isOpenEnded(plan)) return untilLimitMs;
    const usualMs = usualLoadMs(plan, { unitMs, probedMs: this.#probedMs }) - this.#elsewhereMs - elapsedMs;
    const isStuck = this.#roundsWithoutService >= ROUNDS_UNTIL_STUCK;
    return Math.min(untilLimitMs, Math.max(usualMs, isStuck ? 0 : this.#owedMs));
  }

  /** Picks the next round, and lets `play` play it. Returns that round, or undefined if the load should end. */
  async playNext(play: (placed: PlacedRound) => Promise<Outcome>): Promise<PlacedRound | undefined> {
    const { timer, placement } = this.context;
    const { leftMs } = this;
    const offers = this.#accounts.flatMap((account) => this.#offerOf(account) ?? []);
    const affordable = offers.filter((offer) => this.#isAffordable(offer));
    const offer = nextRound(affordable, leftMs);
    if (offer === undefined || !this.#isWorthStarting(offer, leftMs)) return undefined;

    const { account, placed } = offer;
    const startMs = timer.elapsedMs;
    const outcome = await play(placed);
    await account.queue.played(placed, outcome);
    account.spentMs += timer.elapsedMs - startMs;
    placement.played(placed.round, account.family, outcome.review);
    for (const nemesis of outcome.review.effective) this.#effective.add(nemesis);
    this.#playedSequences.add(placed.round.sequence);
    this.#roundsWithoutService = outcome.hasRecovered ? 0 : this.#roundsWithoutService + 1;
    if (placed.probe === undefined) this.#notePace(placed.round, timer.elapsedMs - startMs);
    else this.#probedMs = timer.elapsedMs;
    return placed;
  }

  #offerOf(account: Account): Offer | undefined {
    const { family, queue, spentMs } = account;
    const [owed] = queue.owed(this.#chargedMs(account));
    const placed = owed ?? queue.further();
    if (placed === undefined) return undefined;
    return {
      account,
      placed,
      priority: this.#isLeftOver(account) ? PRIORITY.repeat : priorityOf(placed, account),
      share: family.share,
      spentMs,
      roundMs: cutMsOf(placed) ?? installmentMs(placed.round, this.context.timer.unitMs),
      isOwed: owed !== undefined,
      isNew: !this.#playedSequences.has(placed.round.sequence),
    };
  }

  /** The time that counts against a family's budget. */
  #chargedMs({ family, spentMs }: Account): number {
    const guests = this.#accounts.filter((other) => other.family.joins === family.name);
    return guests.reduce((sumMs, guest) => sumMs + guest.spentMs, spentMs);
  }

  /** Whether a family has outlasted the one that it joins. After a finding, only the end of their budget counts. */
  #isLeftOver({ family }: Account): boolean {
    const host = this.#accounts.find((other) => other.family.name === family.joins);
    // A replay has no budget for its points, and must get to the last.
    if (host?.family.budgetMs === undefined || host.family.rounds.length === 0) return false;
    const chargedMs = this.#chargedMs(host);
    if ((this.context.plan.life?.number ?? 1) > 1) return chargedMs >= host.family.budgetMs;
    return host.queue.owed(chargedMs).length === 0;
  }

  /** A round that --budget cuts short tests nothing, and may take long to heal. The verdict needs the probe anyway. */
  #isAffordable({ roundMs: neededMs, placed }: Offer): boolean {
    const { plan, timer } = this.context;
    return placed.probe !== undefined || timer.elapsedMs + this.#pace * neededMs <= budgetLeftMs(plan);
  }

  #isWorthStarting({ isOwed, placed }: Offer, leftMs: number): boolean {
    const { plan, timer } = this.context;
    if (!isOwed && plan.playsOnce === true) return false;
    if (isOwed && isOpenEnded(plan)) return leftMs > 0;
    const isNeeded = this.#playedSequences.size === 0 || placed.probe !== undefined;
    // In less than an election, a round could not have an effect.
    return isNeeded || leftMs > timer.unitMs;
  }

  #notePace(round: Round, ms: number): void {
    // Their estimate is for all installments together.
    if (crashesAtPoints(round)) return;
    this.#timed.push(round);
    this.#timedMs += ms;
  }

  /** How much longer than expected the rounds have taken, as a factor. */
  get #pace(): number {
    const expectedMs = roundsMs(this.#timed, this.context.timer.unitMs);
    return (this.#timedMs + STEADYING_MS) / (expectedMs + STEADYING_MS);
  }

  get #owedMs(): number {
    const { unitMs } = this.context.timer;
    const pace = this.#pace;
    let sumMs = 0;
    for (const account of this.#accounts) {
      if (this.#isLeftOver(account)) continue;
      const { family, queue } = account;
      const spentMs = this.#chargedMs(account);
      const owed = queue.owed(spentMs);
      const cutsMs = owed.map(cutMsOf).filter((ms) => ms !== undefined);
      const rounds = expectedRounds(owed.flatMap((placed) => (cutMsOf(placed) === undefined ? placed.round : [])));
      const budgetLeftMs = Math.max(1, (family.budgetMs ?? Infinity) - spentMs);
      sumMs += pace * roundsMs(rounds, unitMs, budgetLeftMs / pace);
      for (const ms of cutsMs) sumMs += ms;
    }
    return sumMs;
  }

  #queueOf(family: Family): RoundQueue {
    const { plan, placement, prober, timer } = this.context;
    if (family.where === 'leader' || family.where === 'each-minority') return prober.queueFor(family.where);
    // A plain list has no time to spare, unless its load waits for it.
    const retries = plan.families !== undefined || isOpenEnded(plan);
    return new PlannedQueue(family, {
      placesFor: (round) => placement.placesFor(round, family),
      hasTakenEffect: (nemesis) => this.#effective.has(nemesis),
      triesAfter: ({ missed }) => (retries ? triesFor(missed, timer.hasMeasured) : 1),
    });
  }
}

function priorityOf({ isRepeat }: PlacedRound, { family, spentMs }: Account): number {
  if (isRepeat === true) return PRIORITY.repeat;
  // Another round in between could erase what a crash has left behind, or take the blame for it.
  const hasPoints = family.name === CRASH_POINTS || family.name === ERROR_POINTS;
  return hasPoints && spentMs > 0 ? Math.min(PRIORITY.early, family.priority) : family.priority;
}

/** A probe that knows no leader cuts nodes off for a fixed time. */
function cutMsOf({ probe }: PlacedRound): number | undefined {
  return probe?.nodes === undefined ? undefined : probe.quietMs;
}
