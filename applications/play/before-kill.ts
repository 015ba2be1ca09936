/**
 * The rounds that a kill interrupts. Paying or redeeming succeeds once a round, so a kill at any moment mostly meets
 * setups, reads and refusals. These rounds are each brought to the point at which an action succeeds. Those actions
 * then leave one after the other, and the first answer sets off the kill, which thus finds a call at every step.
 */
import * as gen from '../../src/generator/index.js';
import type { Run } from '../../src/plugin/system.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import type { Cue } from './cue.js';
import { isLasting, type Test } from '../file.js';
import { endAll, isSetUp, setUp, stage } from './held-rounds.js';
import type { Turn } from './play.js';
import { hasSucceeded, isAction } from '../round.js';
import type { Steering } from './steering.js';
import { ALL_ENDED } from './waiting.js';

/** The actions that leave within the length of one. */
const STEPS = 16;
/** A kill takes up to this long to arrive, and actions must go on leaving until then. */
const KILL_MS = 250;
const MAX_ROUNDS = 256;

/** An action that the kill is aimed at. */
interface Aim {
  readonly test: Test;
  readonly f: string;
  /** The actions that must succeed before it can. */
  readonly before: readonly string[];
}

type HeldRound = Aim & { readonly turn: Turn };

/** `atNs` is the time of a kill that does not wait for its cue. */
export function* beforeKill(cue: Cue, steering: Steering, run: Run, atNs = 0): Iterable<gen.Generator> {
  const aims = steering.passing.filter(isLasting).flatMap((test) => aimsOf(test, steering));
  if (aims.length === 0) return cue.give();
  const lengthMs = Math.max(1, ...aims.map(({ test, f }) => steering.survey.usualMs(test, f)));
  const count = Math.min(MAX_ROUNDS, Math.ceil((STEPS * (lengthMs + KILL_MS)) / lengthMs));
  // With more aims than rounds, each kill gets other ones.
  const order = run.random.fork(`aims ${run.clock.now()}`).shuffle(aims);
  const rounds = Array.from({ length: count }, (_, i): HeldRound => {
    const aim = order[i % order.length] as Aim;
    return { ...aim, turn: steering.beginOf(aim.test) };
  });
  const turns = rounds.map(({ turn }) => turn);

  yield setUp(turns, steering, run);
  const hasDone = ({ turn }: HeldRound, actions: number): boolean =>
    isSetUp(turn, steering) && steering.callsOf(turn).filter(isAction).filter(hasSucceeded).length === actions;
  for (let done = 0; aims.some(({ before }) => done < before.length); done++) {
    const next = rounds.filter((round) => done < round.before.length && hasDone(round, done));
    const calls = next.map(({ turn, before }) => ({ f: before[done] as string, key: turn.key, value: done + 1 }));
    yield stage(calls, () => steering.capacity.calls, run);
  }

  const ready = rounds.filter((round) => hasDone(round, round.before.length));
  yield strike(ready, lengthMs, cue, Math.max(run.clock.now(), atNs - Math.round(lengthMs * NS_PER_MS)));
  cue.give();
  endAll(turns, steering);
}

function aimsOf(test: Test, steering: Steering): readonly Aim[] {
  return [...steering.pathsOf(test)].map(([f, before]) => ({ test, f, before }));
}

/** A quick action must not set off the kill before the slowest, which takes `lengthMs`, has got to its last step. */
function strike(rounds: readonly HeldRound[], lengthMs: number, cue: Cue, startNs: number): gen.Generator {
  const gapNs = ((lengthMs + KILL_MS) * NS_PER_MS) / rounds.length;
  const calls = rounds.map(({ f, turn, before }, i) => {
    return { f, key: turn.key, value: before.length + 1, time: startNs + Math.round(i * gapNs) };
  });
  return gen.onUpdate(gen.concat(gen.fromArray(calls), ALL_ENDED), (generator, { type, time }) => {
    if (type !== 'invoke' && time - startNs >= lengthMs * NS_PER_MS) cue.give();
    return generator;
  });
}
