/**
 * The rounds that span a pause which outlasts the leases. An expired lease does harm only if its holder stops between
 * its read and its write, and another replica then changes the same data. So these rounds go as follows:
 *
 * 1. The jam makes each step of a call take one delay. The rounds make their first action less than a delay apart, so
 *    the pause finds a call at every step. Each has its own data, and waits for no other's lock.
 * 2. Once the lease has expired, each round makes more actions at the other replicas.
 * 3. Each round is read after the replica has resumed its old calls.
 */
import { formatDuration } from '../../runner/index.js';
import { clientNodes } from '../../src/control/cluster.js';
import * as gen from '../../src/generator/index.js';
import type { Run } from '../../src/plugin/system.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { isCompared, isLasting, READ } from '../file.js';
import { endAll, isSetUp, setUp } from './held-rounds.js';
import { AFTER_LEASE_MS, type Pause } from './pause-watch.js';
import type { Turn } from './play.js';
import { isAction } from '../round.js';
import type { Steering } from './steering.js';
import type { Survey } from './survey.js';
import { ALL_ENDED, atMost, until, waitUntil } from './waiting.js';

/** The time between the first actions that a test sends to the replica, in delays of the jam. */
const GAP_IN_DELAYS = 0.75;
/** The first actions go on for this much longer than the links should be slow, because a jam takes time to apply. */
const OVERRUN_MS = 1000;
/** Fewer rounds use only a share of that time, around the moment at which the links are held. */
const LEAST_SHARE = 1 / 3;
const MAX_ROUNDS = 300;
/** A round's later actions, as a share of its test's `calls`. A counter needs two to show that one was lost. */
const LATER_ACTIONS = { share: 0.25, least: 2 };
/** The gap between the later actions of an interrupted round, and the time within which all such rounds go on. */
const LATER = { gapMs: 100, withinMs: 0.6 * AFTER_LEASE_MS };
/** A slow application needs more time for them, so its pause may last this much longer. */
const MAX_OVERTIME_MS = 20_000;
/** The time for a store to notice that a lease has expired, and for the replica to finish its old calls. */
const GRACE_MS = 500;

/** Yields the parts of the load one by one, because each depends on how the previous one went. */
export function* acrossPause(pause: Pause, steering: Steering, run: Run): Iterable<gen.Generator> {
  const { atReplica, elsewhere, fanOut } = routesOf(pause, run);
  const turns = beginRounds(pause, steering, fanOut);
  if (turns.length === 0) return pause.cue.give();

  const isSlow = (timeNs: number): boolean => timeNs >= pause.slowNs;
  yield until(isSlow, setUp(turns, steering, run));
  pause.cue.give();
  yield waitUntil(isSlow);

  const hasStopped = (): boolean => pause.pausedNs !== undefined || pause.isOver;
  const prepared = turns.filter((turn) => isSetUp(turn, steering));
  const first = firstActions(prepared, turns.length, pause, steering.survey);
  yield until(hasStopped, gen.onThreads(atReplica, first));
  yield waitUntil(hasStopped);

  const isOver = (): boolean => pause.isOver;
  const begun = prepared.filter((turn) => steering.callsOf(turn).some(isAction));
  const interrupted = begun.filter((turn) => steering.callsOf(turn).some(({ completion }) => !completion));
  // These rounds may have left a job with the replica, most likely the latest.
  const answered = begun.filter((turn) => !interrupted.includes(turn)).reverse();
  const expiredNs = (pause.pausedNs ?? 0) + (pause.leaseMs + GRACE_MS) * NS_PER_MS;
  const { calls, neededMs } = timetableOf(interrupted, expiredNs, steering.survey);
  pause.overtimeMs = Math.min(MAX_OVERTIME_MS, Math.max(0, neededMs - LATER.withinMs));
  if (!pause.isOver) run.announce?.(`the clients wait ${formatDuration(pause.leaseMs)} for leases to expire`);
  yield waitUntil((timeNs) => pause.isOver || timeNs >= expiredNs);
  yield until(isOver, gen.onThreads(elsewhere, gen.concat(gen.fromArray(calls), inPasses(answered))));
  yield waitUntil(isOver);

  yield gen.sleep(GRACE_MS);
  const reads = begun.map(({ key }) => ({ f: READ, key }));
  yield atMost(() => steering.capacity.calls, reads);
  yield ALL_ENDED;
  endAll(turns, steering);
}

interface Routes {
  readonly atReplica: gen.ThreadPredicate;
  readonly elsewhere: gen.ThreadPredicate;
  /** The number of replicas over which the calls of `atReplica` are spread. */
  readonly fanOut: number;
}

/** Clients cannot choose a worker, or a replica behind a proxy. */
function routesOf({ order }: Pause, { cluster, concurrency }: Run): Routes {
  const nodes = clientNodes(cluster);
  const position = nodes.findIndex(({ name }) => name === order[0]);
  if (position < 0 || nodes.length === 1 || concurrency < nodes.length)
    return { atReplica: gen.isClientThread, elsewhere: gen.isClientThread, fanOut: order.length };
  const atReplica = (thread: gen.ThreadId): boolean => Number(thread) % nodes.length === position;
  return { atReplica, elsewhere: (thread) => !atReplica(thread), fanOut: 1 };
}

/** The tests take turns. */
function beginRounds({ slowMs, delayMs }: Pause, steering: Steering, fanOut: number): readonly Turn[] {
  const tests = steering.passing.filter(isLasting);
  const passes = Math.ceil((slowMs + OVERRUN_MS) / (GAP_IN_DELAYS * delayMs));
  // A proxy also takes turns, and would otherwise send all calls of a test to the same replica.
  const pass = tests.flatMap((test) => Array.from({ length: fanOut }, () => test));
  const order = Array.from({ length: passes }, () => pass).flat();
  return order.slice(0, MAX_ROUNDS).map((test) => steering.beginOf(test));
}

/** `planned` is the number of rounds that a quick application would have set up. */
function firstActions(turns: readonly Turn[], planned: number, pause: Pause, survey: Survey): gen.Generator {
  const { slowNs, slowMs } = pause;
  const longestMs = Math.max(0, ...turns.map(({ test }) => survey.usualMs(test, survey.openerOf(test))));
  const share = Math.min(1, Math.max(turns.length / planned, LEAST_SHARE + longestMs / slowMs));
  const startNs = slowNs + Math.round((1 - share) * slowMs * NS_PER_MS);
  const gapNs = Math.round((share * (slowMs + OVERRUN_MS) * NS_PER_MS) / turns.length);
  return gen.fromArray(turns.map((turn, i) => ({ ...actionOf(turn, 1), time: startNs + i * gapNs })));
}

/**
 * These actions do not wait for each other, because a proxy sends some of them to the paused replica. `neededMs` is
 * the time that they would take one after the other.
 */
function timetableOf(turns: readonly Turn[], startNs: number, survey: Survey) {
  const calls = turns.map(laterActions);
  const lengths = turns.flatMap(({ test }, round) => calls[round]?.map(({ f }) => survey.usualMs(test, f)) ?? []);
  const neededMs = lengths.reduce((sum, ms) => sum + ms, 0);
  const gapMs = Math.max(LATER.gapMs, ...lengths);
  const longest = Math.max(...calls.map(({ length }) => length));
  const roundGapMs = Math.min(longest * gapMs, LATER.withinMs / turns.length);
  const timeOf = (round: number, call: number): number =>
    startNs + Math.round((round * roundGapMs + call * gapMs) * NS_PER_MS);
  const timed = calls.flatMap((ofRound, round) => ofRound.map((call, i) => ({ ...call, time: timeOf(round, i) })));
  return { calls: timed.sort((a, b) => a.time - b.time), neededMs };
}

/** Gives every round one action before any gets the next. */
function inPasses(turns: readonly Turn[]): gen.Generator {
  return gen.fromArray(turns.flatMap(laterActions).sort((a, b) => a.value - b.value));
}

function laterActions(turn: Turn) {
  // Without rules, each order of these actions must be played again.
  const share = isCompared(turn.test) ? 0 : LATER_ACTIONS.share;
  const length = Math.max(LATER_ACTIONS.least, Math.round(share * turn.test.calls));
  return Array.from({ length }, (_, i) => actionOf(turn, i + 2));
}

function actionOf({ test, key, random }: Turn, n: number) {
  return { f: random.pick(Object.keys(test.actions)), key, value: n };
}
