/** Makes a workload of the tests of a file. */
import { APP_WORKLOAD } from '../../runner/index.js';
import { streamed } from '../../src/generator/concat.js';
import * as gen from '../../src/generator/index.js';
import type { SteppingPlan } from '../../src/history/holds.js';
import type { Director } from '../../src/plugin/director.js';
import type { Run } from '../../src/plugin/system.js';
import type { Workload } from '../../src/plugin/workload.js';
import { NS_PER_S } from '../../src/time/clock.js';
import { brokenKeysOf, checkerOf } from '../judge/checker.js';
import { isCompared, READ, SETUP, type AppFile } from '../file.js';
import { Stepping } from '../stepping/stepping.js';
import { Caller } from './caller.js';
import { Closing } from './closing.js';
import { finalCalls } from './final.js';
import { Interludes } from './interludes.js';
import { LONGEST_PAUSE } from './pause-watch.js';
import { play } from './play.js';
import { scenariosMs } from './scenario-time.js';
import { CLIENTS } from './script.js';
import { Steering } from './steering.js';
import { Survey } from './survey.js';
import { ALL_ENDED, POLL_MS, until } from './waiting.js';

const RATE = 400;
/** Long enough for a request to wait out a pause or to be retried. */
const CALL_TIMEOUT_MS = 6000;
/** The pause after a round in which no call was answered. */
const UNSERVED_MS = 200;
/** The rounds that go on at once. A pause or a kill meets only these, so each test gets more than one. */
const LANES = { perTest: 2, least: 4, most: 14 };

/** The state of a run's load. */
interface Load {
  readonly steering: Steering;
  readonly interludes: Interludes;
}

/** `surveyOf` returns what the trial of a run has shown. */
export function workloadOf(file: AppFile, surveyOf: (run: Run) => Survey = () => new Survey()): Workload {
  const { tests, path } = file;
  const steerings = new WeakMap<Run['cluster'], Steering>();
  // A load that follows a script is not among these.
  const loads = new WeakMap<Run['cluster'], Load>();
  const steppings = new WeakMap<Run['cluster'], Stepping>();
  const operations = [SETUP, READ, ...tests.flatMap(({ actions }) => Object.keys(actions))];
  const steeringOf = (run: Run): Steering => {
    const steering = steerings.get(run.cluster) ?? new Steering(tests, surveyOf(run), run, steppings.get(run.cluster));
    steerings.set(run.cluster, steering);
    return steering;
  };
  const closingOf = (run: Run, director: Director): Closing =>
    new Closing(new Caller(run, director), steeringOf(run), steppings.get(run.cluster));
  return {
    name: APP_WORKLOAD,
    description: `Plays the tests of ${path}.`,
    operations: Object.fromEntries(
      operations.map((f) => [f, { meaning: `The function ${f} of a test.`, readOnly: f === READ }]),
    ),
    rate: RATE,
    callTimeoutMs: CALL_TIMEOUT_MS,
    concurrency: CLIENTS * Math.min(LANES.most, Math.max(LANES.least, LANES.perTest * tests.length)),
    steersItself: true,
    step: async (run, director) => {
      const stepping = new Stepping(file, surveyOf(run), run.stepping as SteppingPlan);
      steppings.set(run.cluster, stepping);
      await stepping.open(new Caller(run, director));
    },
    firstPass: {
      load: (run, isOver) => {
        const steering = steeringOf(run);
        return observedBy(steering, usualRounds(steering, run, { isClosed: isOver }));
      },
      look: (run, director, loadMs) => closingOf(run, director).look(loadMs),
      judge: (run, director, mostMs) => closingOf(run, director).endFirstPass(mostMs),
    },
    generator: (run) => {
      const steering = steeringOf(run);
      const state = { steering, interludes: new Interludes(steering, run) };
      loads.set(run.cluster, state);
      return load(state, run);
    },
    observeFault: (event, { cluster }) => {
      loads.get(cluster)?.steering.observeFault(event);
      loads.get(cluster)?.interludes.observeFault(event);
    },
    beforeFault: async (call, { cluster }, signal) => await loads.get(cluster)?.interludes.before(call, signal),
    makesNeedless: (sequence, nodes, { cluster }) =>
      sequence === LONGEST_PAUSE && steppings.get(cluster)?.hasOutlastedLeasesOf(nodes) === true,
    hasTriedLittle: ({ cluster }) => steerings.get(cluster)?.hasTriedLittle === true,
    final: (run, keys) => {
      const steering = steeringOf(run);
      return observedBy(steering, finalCalls(steering, keys, run));
    },
    confirm: (run, director) => closingOf(run, director).endRun(),
    ...(tests.some(isCompared) && { timeMs: scenariosMs(tests) }),
    brokenKeys: (history, context) => brokenKeysOf(file, history, context),
    checkers: [checkerOf(file)],
    choosesExamples: true,
  };
}

/** The usual rounds, which give way to those that a fault is aimed at. */
function load({ steering, interludes }: Load, run: Run): gen.Generator {
  function* parts(): Iterable<gen.Generator> {
    for (let number = 0; ; number++) {
      yield usualRounds(steering, run, { isOver: () => interludes.at(number) !== undefined });
      const interlude = interludes.at(number);
      if (interlude === undefined) return;
      yield* interlude;
    }
  }
  return observedBy(steering, streamed(parts()));
}

function observedBy(steering: Steering, calls: gen.Generator): gen.Generator {
  return gen.onUpdate(calls, (generator, event) => {
    steering.observe(event);
    return generator;
  });
}

/** When no further round may begin, and when the open ones must stop as well. */
type Ends = Partial<Record<'isClosed' | 'isOver', () => boolean>>;

/** Neighboring clients talk to different replicas, so each lane takes a range of them. */
function usualRounds(steering: Steering, { concurrency, rate }: Run, ends: Ends): gen.Generator {
  const { isOver = () => false, isClosed = isOver } = ends;
  const lanes = Math.max(1, Math.floor(concurrency / CLIENTS));
  const callGapNs = rate === 0 ? 0 : Math.round((lanes * NS_PER_S) / rate);
  function* rounds(): Iterable<gen.Generator> {
    // A round would take the end of an earlier call for that of its own.
    yield until(isOver, ALL_ENDED);
    while (!isClosed()) {
      if (!steering.hasRoom) {
        yield gen.sleep(POLL_MS);
        continue;
      }
      const turn = steering.begin();
      if (turn === undefined) return;
      yield until(() => isOver() || steering.hasFailedSetup(turn), play(turn, callGapNs));
      if (!steering.end(turn)) yield gen.sleep(UNSERVED_MS);
    }
  }
  const others = Array.from({ length: lanes - 1 }, () => [CLIENTS, streamed(rounds())] as const);
  return gen.reserve(others, streamed(rounds()));
}
