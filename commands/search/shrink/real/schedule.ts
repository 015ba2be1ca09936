/** Takes the faults of a run on real nodes apart, and makes plans of some of them. */
import { faultNote } from '../../../../src/history/faults.js';
import type { History } from '../../../../src/history/history.js';
import { loadOriginNs, phaseStart } from '../../../../src/history/notes.js';
import { asWritten } from '../../../../src/history/scope.js';
import { namePoint } from '../../../../src/history/step-words.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import { faultsOf } from '../../../../runner/run/record/script.js';
import { plural } from '../../../../runner/shared/text.js';
import { assumedElectionMs, roundsMs } from '../../../../runner/store/round-length.js';
import type { StoredPlan, TimedStep } from '../../../../runner/store/schema.js';
import { playsSequences, retimed } from '../../../../runner/store/script.js';
import { planner, timedRounds, withOneStepLess, type TimedRound } from '../rounds.js';
import { withFaults } from '../script-edit.js';

/** A plan to try. */
export interface Candidate {
  readonly plan: StoredPlan;
  /** Its faults in words. */
  readonly text: string;
  /** The same for candidates with the same faults, even if they come from different runs. */
  readonly id: string;
}

/** The parts of a schedule are its rounds, or else its single faults. */
export interface Schedule {
  /** When each part began in the history. */
  readonly startsNs: readonly number[];
  /** Whether a part may be given to `keeping` more than once. */
  readonly canRepeat: boolean;
  /** The schedules that lack one step of one round. */
  readonly withFewerSteps: readonly Candidate[];
  /** Keeps the parts with these indices. */
  keeping(parts: readonly number[]): Candidate;
}

/** How long the load goes on after its last timed fault, or after the time that a finding took. */
const TAIL_MS = 3000;
/** Rounds wait for elections, so they may take this many times as long as before. */
const SLACK = 2;
const MOST_NAMES = 4;

export function scheduleOf(plan: StoredPlan, history: History): Schedule {
  return playsSequences(plan) ? roundSchedule(plan, history) : timedSchedule(plan, history);
}

/** Rounds stay rounds: another node leads in each run, so recorded times and targets would miss it. */
function roundSchedule(original: StoredPlan, history: History): Schedule {
  const played = timedRounds(original, history);
  const planOf = planner(original, history);
  const candidateOf = (rounds: readonly TimedRound[]): Candidate => {
    const plan = planOf(rounds);
    if (rounds.length === 0) return withoutFaults(plan, history);
    // The finding may have cut the last round short.
    const expectedMs = roundsMs(rounds, plan.faultLengthMs ?? assumedElectionMs(plan));
    // The waits within a round are shares of `timeMs`, so it must not fall. The load ends with its last round anyway.
    const timeMs = Math.ceil(Math.max(original.timeMs, SLACK * plan.timeMs, SLACK * expectedMs));
    return { plan: { ...plan, timeMs, playsOnce: true }, text: roundsText(rounds), id: JSON.stringify(plan.rounds) };
  };
  return {
    startsNs: played.map(({ startNs }) => startNs),
    canRepeat: true,
    withFewerSteps: withOneStepLess(played).map(candidateOf),
    keeping: (parts) => candidateOf(parts.flatMap((i) => played[i] ?? [])),
  };
}

function timedSchedule(original: StoredPlan, history: History): Schedule {
  const { fromNs, ms } = loadOf(history);
  const played = (original.script?.round?.steps ?? faultsOf(history)).filter(({ from }) => from.atMs < ms);
  const planOf = (faults: readonly TimedStep[]) => withFaults({ ...original, command: '', script: {} }, faults);
  const candidateOf = (faults: readonly TimedStep[]): Candidate => {
    if (faults.length === 0) return withoutFaults(planOf([]), history);
    const idleMs = (faults[0]?.from.atMs ?? 0) - (played[0]?.from.atMs ?? 0);
    const plan = planOf(faults.map((step) => retimed(step, (atMs) => atMs - idleMs)));
    return {
      plan: { ...plan, timeMs: plan.timeMs + TAIL_MS },
      text: `${plural(faults.length, 'fault')} (${listText(faults.map(faultName))})`,
      id: JSON.stringify(faults.map(({ fault, value, from, to }) => [fault, value, Math.round(to.atMs - from.atMs)])),
    };
  };
  return {
    startsNs: played.map(({ from }) => fromNs + from.atMs * NS_PER_MS),
    canRepeat: false,
    withFewerSteps: [],
    keeping: (parts) => candidateOf(parts.flatMap((i) => played[i] ?? [])),
  };
}

/** A bug that needs no fault may still need all of the load. */
function withoutFaults({ playsOnce: _playsOnce, ...plan }: StoredPlan, history: History): Candidate {
  const timeMs = Math.ceil(loadOf(history).ms) + TAIL_MS;
  return { plan: { ...plan, nemeses: [], timeMs }, text: 'no faults', id: '[]' };
}

function loadOf({ notes, lastEvent }: History): { readonly fromNs: number; readonly ms: number } {
  const fromNs = loadOriginNs(notes) ?? 0;
  const toNs = (phaseStart(notes, 'heal') ?? lastEvent)?.time ?? fromNs;
  return { fromNs, ms: (toNs - fromNs) / NS_PER_MS };
}

function roundsText(rounds: readonly TimedRound[]): string {
  const faults = rounds.flatMap(faultsOfRound);
  const sequences = rounds.map(({ sequence }) => sequence);
  if (new Set(rounds).size > 1)
    return `${plural(faults.length, 'fault')} in ${rounds.length} rounds (${listText(sequences)})`;
  if (rounds.length > 1) return `${roundsText(rounds.slice(0, 1))} up to ${rounds.length} times`;
  return `the round ${sequences[0]} (${faults.join(', ')})`;
}

function faultsOfRound({ steps, points = [] }: TimedRound): readonly string[] {
  return points.length > 0 ? points.map(namePoint) : steps.map(({ fault }) => asWritten(fault));
}

function faultName({ fault: nemesis, value }: TimedStep): string {
  const kind = faultNote(value)?.kind;
  return kind === undefined ? nemesis : `${nemesis}/${kind}`;
}

function listText(names: readonly string[]): string {
  return names.length > MOST_NAMES ? `from ${names[0]} to ${names.at(-1)}` : names.join(', ');
}
