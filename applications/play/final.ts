/** The calls after the faults. They show that the application has recovered, and what has become of each round. */
import { clientNodes } from '../../src/control/cluster.js';
import { streamed } from '../../src/generator/concat.js';
import * as gen from '../../src/generator/index.js';
import type { Key, Operation } from '../../src/history/op.js';
import type { Run } from '../../src/plugin/system.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { isLasting, READ, SETUP, type Test } from '../file.js';
import { hasLostSession, isAnswered, keyOf, testOf, wasSkipped } from '../round.js';
import type { Steering } from './steering.js';
import { haveLasted, type Recovery } from '../judge/unreadable.js';
import { ALL_ENDED, POLL_MS } from './waiting.js';

/** The pause between the attempts of a call. That of a round's read grows with each attempt. */
const RETRY = { firstMs: 200, growth: 1.05, mostMs: 1000 };

export function finalCalls(steering: Steering, keys: readonly Key[], run: Run): gen.Generator {
  const { passing } = steering;
  const replicas = Math.min(clientNodes(run.cluster).length, run.concurrency);
  // Each replica gets a single client, which no slow application can call too much.
  const lastRounds = onEach(replicas, (client) => {
    return gen.fromArray(passing.map((test) => gen.fromIterable(lastRound(test, client, steering))));
  });
  const rereads = new Rereads(steering, keys, run);
  const readers = onEach(run.concurrency, (client) => streamed(rereads.callsOf(client)));
  return gen.phases(lastRounds, readers);
}

function onEach(clients: number, callsOf: (client: number) => gen.Generator): gen.Generator {
  const ofClient = (_: unknown, client: number) => gen.onThreads((thread) => thread === client, callsOf(client));
  return gen.any(...Array.from({ length: clients }, ofClient));
}

function lastKeyOf(test: Test, client: number): string {
  return keyOf(test, `f${client}`);
}

function* lastRound(test: Test, client: number, steering: Steering): Iterable<gen.Generator> {
  const key = lastKeyOf(test, client);
  const action = steering.survey.openerOf(test);
  const functions = [test.setup && SETUP, action, test.read && READ].filter((f) => f !== undefined);
  for (const f of functions) {
    for (let attempt = 1; ; attempt++) {
      yield gen.concat({ f, key, value: f === action ? attempt : null }, ALL_ENDED);
      if (isDone(steering.lastCallOf(client))) break;
      yield gen.sleep(RETRY.firstMs);
    }
  }
}

/** No further attempt brings back a session that is gone. */
function isDone(call: Operation): boolean {
  return isAnswered(call) || wasSkipped(call) || hasLostSession(call);
}

/** A round that has yet to be read. */
interface Unread {
  readonly test: Test;
  readonly key: Key;
  readonly attempts: number;
  readonly dueNs: number;
}

/**
 * Hands the rounds of the load to as many clients as the application can take. A client whose read fails goes on to
 * the last round of the same test. If that one is answered, the trouble is with the round, not the application.
 */
class Rereads {
  /** The rounds that have not been tried, with the oldest last. */
  readonly #fresh: Unread[];
  #failed: Unread[] = [];
  /** The tests with a round that can no longer be read. Their other rounds do not matter. */
  readonly #brokenTests = new Set<Test>();
  readonly #course: Recovery;
  /** The clients that are reading, and those that wait to read a last round. */
  #reading = 0;
  #doubting = 0;
  #taken = 0;

  constructor(
    private readonly steering: Steering,
    keys: readonly Key[],
    private readonly run: Run,
  ) {
    const tests = steering.passing.filter(isLasting);
    this.#fresh = keys.toReversed().flatMap((key) => {
      const test = testOf(key, { tests });
      return test === undefined || !steering.needsRereading(key) ? [] : { test, key, attempts: 0, dueNs: 0 };
    });
    const settleNs = (run.livenessBoundMs ?? Infinity) * NS_PER_MS;
    this.#course = { firstFault: steering.firstFault, finalNs: run.clock.now(), settleNs };
  }

  *callsOf(client: number): Iterable<gen.Generator> {
    while (this.#fresh.length + this.#failed.length > 0) {
      const round = this.#hasRoom && this.#doubting === 0 ? this.#take() : undefined;
      if (round === undefined) yield gen.sleep(POLL_MS);
      else if (!this.#brokenTests.has(round.test)) yield* this.#attempt(round, client);
    }
  }

  get #hasRoom(): boolean {
    return this.#reading < this.steering.capacity.calls;
  }

  /** Rounds that have failed and fresh ones take turns, so that neither kind has to wait long. */
  #take(): Unread | undefined {
    const isDue = (this.#failed[0]?.dueNs ?? Infinity) <= this.run.clock.now();
    const prefersFailed = ++this.#taken % 2 === 0 || this.#fresh.length === 0;
    return isDue && prefersFailed ? this.#failed.shift() : this.#fresh.pop();
  }

  *#attempt(round: Unread, client: number): Iterable<gen.Generator> {
    const { test, key, attempts } = round;
    if (isDone(yield* this.#read(key, client))) return;
    yield* this.#untilServed(test, client);
    if (haveLasted(this.steering.readErrorsOf(key), this.#course)) this.#brokenTests.add(test);
    const pauseMs = Math.min(RETRY.mostMs, RETRY.firstMs * RETRY.growth ** attempts);
    const again = { ...round, attempts: attempts + 1, dueNs: this.run.clock.now() + pauseMs * NS_PER_MS };
    const failed = [...this.#failed, again].filter((one) => !this.#brokenTests.has(one.test));
    this.#failed = failed.sort((a, b) => a.dueNs - b.dueNs);
  }

  *#untilServed(test: Test, client: number): Iterable<gen.Generator> {
    this.#doubting++;
    for (;;) {
      while (!this.#hasRoom) yield gen.sleep(POLL_MS);
      if (isDone(yield* this.#read(lastKeyOf(test, 0), client))) break;
      yield gen.sleep(RETRY.firstMs);
    }
    this.#doubting--;
  }

  *#read(key: Key, client: number): Generator<gen.Generator, Operation> {
    this.#reading++;
    yield gen.concat({ f: READ, key }, ALL_ENDED);
    this.#reading--;
    return this.steering.lastCallOf(client);
  }
}
