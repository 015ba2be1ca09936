import type { PointsNote } from '../../../src/history/crash-points.js';
import type { History } from '../../../src/history/history.js';
import { isRunnerNote, loadOriginNs, phaseStart, roundEndNote, roundStartNote } from '../../../src/history/notes.js';
import type { RoundStart } from '../../../src/history/rounds.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { nemeses } from '../../../runner/registry/built-ins.js';
import { defined } from '../../../runner/shared/defined.js';
import { isRace, nemesesIn, PROBE, type Round, type When } from '../../../runner/store/rounds.js';
import type { StoredPlan } from '../../../runner/store/schema.js';
import { isOpenEnded } from '../../../runner/store/timing.js';
import { ddmin } from './ddmin.js';
import { atSamePoints } from './pinned-points.js';
import type { ScriptedPlan } from './script-edit.js';
import type { Trials } from './trials.js';

/** When a round began in the history, and how long it took until the next one began. */
interface Times {
  readonly startNs: number;
  readonly ms: number;
}

export type TimedRound = Round & Times;

/**
 * Drops rounds, then steps. Unlike timed faults, those that remain still hit whichever node leads by then. Returns
 * undefined if nothing can be dropped. With `aloneFirst`, it begins by trying each round on its own.
 */
export async function fewerRounds(
  plan: StoredPlan,
  history: History,
  first: Trials['first'],
  aloneFirst = false,
): Promise<ScriptedPlan | undefined> {
  const played = timedRounds(plan, history);
  const planOf = planner(plan, history);
  const firstOf = (candidates: readonly (readonly TimedRound[])[]): Promise<number> => first(candidates.map(planOf));
  const alone = aloneFirst ? played[await firstOf(played.map((round) => [round]))] : undefined;
  let kept = await ddmin(alone === undefined ? played : [alone], firstOf);
  for (;;) {
    const candidates = withOneStepLess(kept);
    const smaller = candidates[await firstOf(candidates)];
    if (smaller === undefined) return kept === played ? undefined : planOf(kept);
    kept = smaller;
  }
}

/** A round as the history shows it. */
type Turn = RoundStart & Times & { readonly points: PointsNote | undefined };

/** The rounds that a run has played, in order. */
export function timedRounds({ rounds = [] }: StoredPlan, history: History): readonly TimedRound[] {
  const turns = turnsIn(history);
  const isProbe = ({ sequence }: Turn | Round): boolean => sequence === PROBE;
  const otherTurns = turns.filter((turn) => !isProbe(turn));
  const listed = rounds.filter((round) => !isProbe(round) && round.family === undefined);
  const isList = rounds[0]?.family === undefined;
  const others = isList ? matched(listed, otherTurns) : otherTurns.flatMap((turn) => pinned(rounds, turn) ?? []);
  // If the system names no leader, the probe is played several times, between the other rounds.
  const probeMs = turns.filter(isProbe).reduce((sum, { ms }) => sum + ms, 0);
  const probe = rounds.find(isProbe);
  const startNs = turns.find(isProbe)?.startNs ?? 0;
  return probe === undefined || probeMs === 0 ? others : [{ ...probe, startNs, ms: probeMs }, ...others];
}

function turnsIn({ notes, lastEvent }: History): readonly Turn[] {
  const starts = notes.filter((op) => isRunnerNote(op, 'round'));
  const ends = notes.flatMap((op) => roundEndNote(op) ?? []);
  const end = phaseStart(notes, 'heal') ?? lastEvent;
  return starts.map(({ time, value }, i) => ({
    ...(value as RoundStart),
    points: ends[i]?.points,
    startNs: time,
    ms: (((starts[i + 1] ?? end)?.time ?? time) - time) / NS_PER_MS,
  }));
}

/** Returns the planned round of a turn, tied to the place where it played. */
function pinned(rounds: readonly Round[], turn: Turn): TimedRound | undefined {
  const { planned = -1, scope, node, points, startNs, ms } = turn;
  const open = rounds[planned];
  const round = open && points ? atSamePoints(open, points) : open;
  const group = scope?.sort === 'group' ? scope.name : undefined;
  return round && { ...round, ...defined({ group, node }), startNs, ms };
}

/** Finds each turn's round in a plain list. A turn that has none, such as a second try, extends the one before it. */
function matched(rounds: readonly Round[], turns: readonly Turn[]): readonly TimedRound[] {
  const played: TimedRound[] = [];
  let next = 0;
  for (const { sequence, startNs, ms } of turns) {
    const ahead = rounds.map((_, k) => rounds[(next + k) % rounds.length]);
    const skipped = ahead.findIndex((round) => round?.optional !== true || round.sequence === sequence);
    const round = ahead[skipped];
    const again = round?.sequence === sequence ? undefined : played.pop();
    if (again !== undefined) played.push({ ...again, ms: again.ms + ms });
    else if (round !== undefined) {
      played.push({ ...round, startNs, ms });
      next += skipped + 1;
    }
  }
  return played;
}

/** A steered round lasts until its elections are won, which may take longer the next time. */
const allowedMs = (round: TimedRound): number => (isRace(round) ? 2 : 1) * round.ms;

/** Makes plans that are just long enough for their rounds. They keep the measured election, so they need no probe. */
export function planner(original: StoredPlan, { notes }: History) {
  const { part: _part, elsewhere: _elsewhere, budget: _budget, ...unbounded } = original;
  const { leastTimeMs: _least, families: _families, sequences: _sequences, ...plan } = unbounded;
  const mostMs = isOpenEnded(original) ? Infinity : plan.timeMs;
  const unitMs = notes.flatMap((op) => roundEndNote(op) ?? []).at(-1)?.unitMs;
  const loadNs = loadOriginNs(notes) ?? 0;
  const warmUpMs = ((notes.find(roundStartNote)?.time ?? loadNs) - loadNs) / NS_PER_MS;
  return (rounds: readonly TimedRound[]): ScriptedPlan => ({
    ...plan,
    ...defined({ faultLengthMs: unitMs }),
    command: '',
    script: { ...plan.script },
    rounds: rounds.map(forPlainList),
    ...(rounds.some(isRace) ? { playsOnce: true } : {}),
    nemeses: plan.nemeses.filter((name) => nemesesIn(rounds).has(name) || nemeses[name]?.drawFault === undefined),
    timeMs: Math.min(
      mostMs,
      Math.ceil(rounds.reduce((sum, round) => sum + allowedMs(round), warmUpMs + (unitMs ?? 1000))),
    ),
  });
}

function forPlainList(timed: TimedRound): Round {
  const { startNs: _startNs, ms: _ms, optional: _optional, family: _family, owed: _owed, ...round } = timed;
  return round;
}

export function withOneStepLess(rounds: readonly TimedRound[]): readonly (readonly TimedRound[])[] {
  return rounds.flatMap((round, i) => smallerForms(round).map((smaller) => rounds.with(i, smaller)));
}

function smallerForms(round: TimedRound): readonly TimedRound[] {
  const { steps, points = [] } = round;
  // The last point is the one after which a node has failed to start, if it has.
  if (points.length > 1) return points.toReversed().map((point) => ({ ...round, points: [point] }));
  return steps.length === 1 ? [] : steps.map((_, step) => withoutStep(round, step));
}

/** A step that waited for the dropped one starts without it, or ends after one election. */
function withoutStep(round: TimedRound, dropped: number): TimedRound {
  const moved = (when: When, instead: number): When => {
    if (when.step === undefined || when.step < dropped) return when;
    return when.step === dropped ? { plus: instead + (when.plus ?? 0) } : { ...when, step: when.step - 1 };
  };
  const steps = round.steps.toSpliced(dropped, 1).map((step) => ({
    ...step,
    ...(step.of !== undefined && step.of >= dropped ? { of: Math.max(0, step.of - 1) } : {}),
    from: moved(step.from ?? {}, 0),
    to: moved(step.to, 1),
  }));
  return { ...round, steps };
}
