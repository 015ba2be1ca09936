/** Derives the plan of a life from that of the one before, and from what that one has played. */
import { NS_PER_MS } from '../../../src/time/clock.js';
import { defined } from '../../shared/defined.js';
import type { Life } from '../../store/lives.js';
import { crashesAtPoints, nemesesIn, POWER_CYCLE, PROBE, stopsNode, type Round } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import { isOpenEnded } from '../../store/timing.js';
import { endNsOf, type Course, type PlayedRound } from './course.js';

/** With less of its load left, a run has had its time. */
const LEAST_REST_MS = 5000;
/** These stop all nodes at once. */
const HARDEST: readonly string[] = ['blackout', POWER_CYCLE];

/** Whether a life ended while its plan had more to play. */
export function isCutShort(plan: Plan, { rounds, startMs, loadMs }: Course): boolean {
  const last = rounds.at(-1);
  if (last?.start.loadMs === undefined) return plan.timeMs - loadMs >= LEAST_REST_MS;
  return last.start.loadMs - (endNsOf(last) / NS_PER_MS - startMs) >= LEAST_REST_MS;
}

/**
 * The plan for the rest of a run. Once a finding has settled the verdict, a life need not earn one, and so repeats
 * neither the probe nor the faults that have taken effect.
 */
export function restOf<P extends Plan>(plan: P, course: Course, isSettled: boolean): P {
  const { burst, calmMs, ...common } = plan;
  const hasProbed = course.rounds.some(({ start }) => start.sequence !== PROBE);
  const effective = nemesesIn(course.rounds.filter(hasCounted).flatMap(({ planned }) => planned ?? []));
  const isNeedless = (round: Round): boolean => {
    if (round.sequence === PROBE) return hasProbed;
    return round.owed === 'until-effective' && nemesesIn([round]).isSubsetOf(effective);
  };
  const done = new Set(course.rounds.filter(isDone).map(({ planned }) => planned));
  const isPaid = (round: Round): boolean => done.has(round) && (isSettled || round.owed !== 'until-effective');
  const kept = plan.rounds?.filter((round) => !isSettled || !isNeedless(round));
  // A family that has nothing else left plays these again.
  const rounds = kept && [...kept.filter((round) => !isPaid(round)), ...kept.filter(isPaid).map(unowed)];
  const families = plan.families?.map((family) => {
    if (family.budgetMs === undefined) return family;
    const own = course.rounds.filter(({ planned }) => planned?.family === family.name);
    return { ...family, budgetMs: Math.max(0, Math.round(own.reduce((left, { ms }) => left - ms, family.budgetMs))) };
  });
  return {
    ...(common as P),
    // What needs no fault has had its chance to show in a life that got as far as its first round.
    ...(course.rounds.length === 0 && defined({ burst, calmMs })),
    ...defined({ rounds, families }),
    // Independent faults follow from the seed, and would otherwise be the same again.
    ...(rounds === undefined && { seed: (plan.seed + 1) % 2 ** 32 }),
    ...(!isOpenEnded(plan) && { timeMs: Math.round(plan.timeMs - course.loadMs) }),
    life: inheritance(plan, course),
    // Only `replay` can repeat such a plan.
    command: '',
  };
}

/**
 * A short life that begins with the hardest fault of the `whole` plan, and then plays one round that the `rest` of the
 * run still owes. Undefined if no fault stops a node. `turn` counts the young lives from 0.
 */
export function youngPlan<P extends Plan>(whole: P, rest: P, turn: number): P | undefined {
  const all = whole.rounds ?? [];
  const named = all.filter(({ sequence }) => HARDEST.includes(sequence));
  const stopping = all.filter((round) => !crashesAtPoints(round) && round.steps.some(({ fault }) => stopsNode(fault)));
  const hard = named.length > 0 ? named : stopping;
  const first = hard[turn % hard.length];
  if (first === undefined) return undefined;
  const budgeted = new Set(
    rest.families?.flatMap(({ name, budgetMs, where }) => (budgetMs === 0 && !where ? name : [])),
  );
  const owed = rest.rounds?.filter((round) => round.owed === 'once' && budgeted.has(round.family ?? '')) ?? [];
  const second = owed.filter((round) => !crashesAtPoints(round))[turn] ?? hard[(turn + 1) % hard.length] ?? first;
  const { young: _young, ...life } = rest.life ?? { number: 1 };
  return {
    ...rest,
    families: [{ name: 'young', priority: 0, share: 1 }],
    rounds: [first, second].map((round) => ({ ...round, family: 'young', owed: 'once' })),
    playsOnce: true,
    life: { ...life, number: life.number + turn, isYoung: true },
  };
}

function inheritance({ life = { number: 1 } }: Plan, { rounds, loadMs }: Course): Life {
  const { unitMs: ms = 0, unitFrom: from } = rounds.findLast(({ end }) => end !== undefined)?.end ?? {};
  const notes = rounds.flatMap(({ end }) => end?.points ?? []);
  const points = notes.map(({ tier, fails, crashed }) => ({ ...defined({ tier, fails }), done: crashed }));
  return {
    ...life,
    number: life.number + 1,
    spentMs: Math.round((life.spentMs ?? 0) + loadMs),
    ...((from === 'leader' || from === 'outage') && { election: { ms, from } }),
    ...(points.length > 0 && { points: [...(life.points ?? []), ...points] }),
  };
}

/** A round of crash points is played in installments. */
function isDone({ planned, end }: PlayedRound): boolean {
  return planned !== undefined && (!crashesAtPoints(planned) || end?.points?.isLast === true);
}

function hasCounted({ end }: PlayedRound): boolean {
  return end !== undefined && end.missed === undefined && end.cutShort === undefined;
}

function unowed({ owed: _owed, ...round }: Round): Round {
  return round;
}
