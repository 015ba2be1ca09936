/** Makes a workload of the tests of a file. */
import * as gen from '../../../src/generator/index.js';
import type { Key } from '../../../src/history/op.js';
import type { Run } from '../../../src/plugin/system.js';
import type { Workload } from '../../../src/plugin/workload.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { APP_WORKLOAD } from '../../store/app-tests.js';
import { acrossPause } from './across-pause.js';
import { checkerOf } from './checker.js';
import { isLasting, READ, SETUP, type AppFile, type Test } from './file.js';
import { PauseWatch, until } from './pause-watch.js';
import { play } from './play.js';
import { keyOf, testOf } from './round.js';
import { CLIENTS } from './script.js';
import { Steering } from './steering.js';

const RATE = 400;
/** Long enough for a request to wait out a pause or to be retried. */
const CALL_TIMEOUT_MS = 6000;
/** The pause after a round in which no call was answered, and between the attempts of a final call. */
const UNSERVED_MS = 200;
/** The rounds that go on at once. A pause or a kill meets only these, so each test gets more than one. */
const LANES = { perTest: 2, least: 4, most: 14 };

export function workloadOf(file: AppFile): Workload {
  const { tests, path } = file;
  const steerings = new WeakMap<Run['cluster'], Steering>();
  const watches = new WeakMap<Run['cluster'], PauseWatch>();
  const operations = [SETUP, READ, ...tests.flatMap(({ actions }) => Object.keys(actions))];
  return {
    name: APP_WORKLOAD,
    description: `Plays the tests of ${path}.`,
    operations: Object.fromEntries(operations.map((f) => [f, `The function ${f} of a test.`])),
    readOnly: [READ],
    rate: RATE,
    callTimeoutMs: CALL_TIMEOUT_MS,
    concurrency: CLIENTS * Math.min(LANES.most, Math.max(LANES.least, LANES.perTest * tests.length)),
    steersItself: true,
    generator: (run) => {
      const steering = new Steering(tests, run);
      steerings.set(run.cluster, steering);
      const watch = new PauseWatch();
      watches.set(run.cluster, watch);
      return load(steering, watch, run);
    },
    observeFault: (event, run) => watches.get(run.cluster)?.observe(event),
    // A load that follows a script has no steering.
    final: (run, keys) => final(steerings.get(run.cluster) ?? new Steering(tests, run), keys, run),
    checkers: [checkerOf(file)],
  };
}

/** The usual rounds, which give way to those across a pause that outlasts the leases. */
function load(steering: Steering, watch: PauseWatch, run: Run): gen.Generator {
  function* parts(): Iterable<gen.Generator> {
    for (;;) {
      yield usualRounds(steering, run, () => watch.isPauseComing);
      const pause = watch.take();
      if (pause === undefined) return;
      yield* acrossPause(pause, steering, run);
    }
  }
  return gen.onUpdate(gen.fromIterable(parts()), (generator, event) => {
    steering.observe(event);
    return generator;
  });
}

/** Neighboring clients talk to different replicas, so each lane takes a range of them. */
function usualRounds(steering: Steering, { concurrency, rate }: Run, isOver: () => boolean): gen.Generator {
  const lanes = Math.max(1, Math.floor(concurrency / CLIENTS));
  const callGapNs = rate === 0 ? 0 : Math.round((lanes * NS_PER_S) / rate);
  function* rounds(): Iterable<gen.Generator> {
    // A round would take the end of an earlier call for that of its own.
    yield until(isOver, gen.synchronize(gen.concat()));
    while (!isOver()) {
      const turn = steering.begin();
      if (turn === undefined) return;
      yield until(isOver, play(turn, callGapNs));
      if (!steering.end(turn)) yield gen.sleep(UNSERVED_MS);
    }
  }
  const others = Array.from({ length: lanes - 1 }, () => [CLIENTS, gen.fromIterable(rounds())] as const);
  return gen.reserve(others, gen.fromIterable(rounds()));
}

/** Lets each client play one more round, to show that the application has recovered, and reads the others again. */
function final(steering: Steering, keys: readonly Key[], { concurrency }: Run): gen.Generator {
  const { passing } = steering;
  const isWorthReading = (key: Key): boolean => {
    const test = testOf(key, { tests: passing });
    return test !== undefined && isLasting(test) && steering.wasPrepared(key);
  };
  const lastRound = (_: unknown, thread: number): gen.Generator => {
    const test = passing[Math.floor(thread / CLIENTS) % passing.length];
    const calls =
      test === undefined ? gen.concat() : oneAction(test, steering.openerOf(test), keyOf(test, `f${thread}`));
    return gen.onThreads((candidate) => candidate === thread, calls);
  };
  return gen.phases(
    gen.any(...Array.from({ length: concurrency }, lastRound)),
    gen.concurrentKeys(1, keys.filter(isWorthReading), () => untilAnswered(gen.repeat({ f: READ }))),
  );
}

function oneAction(test: Test, action: string, key: string): gen.Generator {
  const attempts = gen.withState(
    null,
    () => null,
    (_state, _context, serial) => ({ f: action, key, value: serial + 1 }),
  );
  const once = (f: string): gen.Generator => untilAnswered(gen.repeat({ f, key }));
  const setup = test.setup ? [once(SETUP)] : [];
  const read = test.read ? [once(READ)] : [];
  return gen.phases(...setup, untilAnswered(attempts), ...read);
}

function untilAnswered(attempts: gen.Generator): gen.Generator {
  return gen.untilOk(gen.delay(UNSERVED_MS, attempts));
}
