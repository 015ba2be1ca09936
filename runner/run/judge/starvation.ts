import type { History } from '../../../src/history/history.js';
import { corePhaseOf, overloadNote, phaseStart } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import type { Anomaly, Checker, UnknownReason } from '../../../src/plugin/checker.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { showTime } from '../../shared/text.js';
import { canMeasureWithoutNodes } from '../record/overload-watch.js';
import type { Plan } from '../../store/schema.js';
import { patienceIn } from '../../store/wait-notes.js';
import type { RunOutcome } from '../record/record.js';

/*
 * Runs note in their history when the machine is overloaded. A starved system may fail to make progress through no
 * fault of its own. It must still give no wrong answer, so those are never excused. A busy loop in the system is an
 * overload too, so a run that is alone has no excuse if the machine was found idle once its nodes were gone.
 */

/** How long the machine was overloaded during some part of a run. */
export interface Load {
  readonly overloadedMs: number;
  readonly totalMs: number;
}

/** A part of a run. The times are in nanoseconds on the run's clock. */
interface Span {
  readonly name: string;
  readonly from: number;
  readonly to: number;
}

/** What tells whether the machine was busy with anything but the nodes of a run. */
export interface Machine extends Pick<RunOutcome, 'interrupted' | 'wasBusyWithoutNodes'> {
  readonly plan: Plan;
}

/** Whatever took the machine from a run. */
export interface Rival {
  /** False if it may also have been the system itself. */
  readonly isProven: boolean;
  /** Turns the measurement into a sentence. */
  readonly message: (measured: string) => string;
  readonly advice: string;
}

export const STARVED_SHARE = 0.5;
const RECOVERY = 'whether the system recovers';

const OTHER_PROGRAMS: Rival = {
  isProven: true,
  message: (measured) => `Other programs were busy: ${measured}, and still was after the nodes had been removed.`,
  advice: 'Repeat the run while the machine has less to do.',
};

const UNMEASURED: Rival = {
  isProven: false,
  message: (measured) => `Other programs may have been busy: ${measured}, and was not measured without the nodes.`,
  advice: OTHER_PROGRAMS.advice,
};

const REMOTE_PROGRAMS: Rival = {
  isProven: false,
  message: (measured) => `Other programs may have been busy on the nodes' host: ${measured}.`,
  advice: 'Repeat the run while that host has less to do. If it was idle before, look for a busy loop in the system.',
};

function otherRuns(parallel: number): Rival {
  return {
    isProven: true,
    message: (measured) => `With up to ${parallel} runs at once, ${measured}.`,
    advice: overloadAdvice(parallel),
  };
}

export function isStarved({ overloadedMs, totalMs }: Load): boolean {
  return overloadedMs > STARVED_SHARE * totalMs;
}

export function overloadText({ overloadedMs, totalMs }: Load, during: string): string {
  const seconds = (ms: number): string => showTime(ms * NS_PER_MS, 0);
  return `the machine was overloaded for ${seconds(overloadedMs)} of the ${seconds(totalMs)} of ${during}`;
}

export function overloadAdvice(parallel: number): string {
  return `Use a lower --parallel than ${parallel}, or repeat this run alone.`;
}

/** Undefined if any overload was the work of the system itself. A missing measurement does not show that. */
export function rivalOf(history: History, machine: Machine): Rival | undefined {
  const parallel = parallelIn(history);
  if (parallel !== undefined) return otherRuns(parallel);
  if (machine.wasBusyWithoutNodes === true) return OTHER_PROGRAMS;
  // Another machine can be measured only through its nodes.
  if (history.notes.some((op) => overloadNote(op)?.isRemote)) return REMOTE_PROGRAMS;
  return canMeasureWithoutNodes(machine.plan, machine.interrupted) ? undefined : UNMEASURED;
}

/** The reason for no verdict, if the machine was overloaded for most of the run. */
export function starvedRun(history: History, judges: Checker['judges'], rival: Rival): UnknownReason | undefined {
  return starvedIn([wholeRun(history)], history, rival, judges === 'liveness' ? RECOVERY : 'enough');
}

/** The same for the phases in which the system had to recover: those of these findings, or else the final one. */
export function starvedRecovery(history: History, stuck: readonly Anomaly[], rival: Rival): UnknownReason | undefined {
  const setting = patienceIn(history.notes) === undefined ? '--timeout-factor' : '--liveness-bound';
  const advice = `${rival.advice} To wait longer instead, raise ${setting}.`;
  return starvedIn(recoverySpans(history, stuck), history, { ...rival, advice }, RECOVERY);
}

/** A warning about a starved run, whatever its verdict. */
export function overloadWarnings(history: History): readonly string[] {
  if (parallelIn(history) === undefined) return [];
  const span = wholeRun(history);
  const load = loadIn(history, span);
  return isStarved(load) ? [`${overloadText(load, span.name)}; a lower --parallel gives each run more time`] : [];
}

/** A warning for a run that was alone, and is stuck on an overloaded machine. */
export function stuckOverloadWarnings(history: History): readonly string[] {
  if (parallelIn(history) !== undefined) return [];
  const span = finalPhase(history);
  const load = loadIn(history, span);
  if (!isStarved(load)) return [];
  const advice = 'The machine had time to spare once the nodes were gone, so look for a busy loop in the system';
  return [`${overloadText(load, span.name)}. ${advice}`];
}

/** The value of --parallel, if the run was parallel and the machine was ever overloaded. */
function parallelIn({ notes }: History): number | undefined {
  const first = notes.find((op) => overloadNote(op) !== undefined);
  const parallel = first && overloadNote(first)?.parallel;
  return parallel === 1 ? undefined : parallel;
}

function starvedIn(spans: readonly Span[], history: History, rival: Rival, unknown: string): UnknownReason | undefined {
  const [span] = spans;
  if (span === undefined || !spans.every((part) => isStarved(loadIn(history, part)))) return undefined;
  return {
    kind: 'too-little-evidence',
    brief: `The machine was too busy to show ${unknown}.`,
    message: rival.message(overloadText(loadIn(history, span), span.name)),
    advice: rival.advice,
  };
}

function recoverySpans(history: History, anomalies: readonly Anomaly[]): readonly Span[] {
  const core = corePhaseOf(history.notes);
  const isInCore = ({ ops: [first] }: Anomaly): boolean => first === core?.start.index;
  const final = finalPhase(history);
  if (core === undefined || !anomalies.some(isInCore)) return [final];
  const quorumOnly = spanOf('the quorum-only phase', core.start, core.end ?? history.lastEvent);
  return anomalies.every(isInCore) ? [quorumOnly] : [final, quorumOnly];
}

function finalPhase(history: History): Span {
  return spanOf('the final phase', phaseStart(history.notes, 'final'), history.lastEvent);
}

function wholeRun(history: History): Span {
  return spanOf('the test', phaseStart(history.notes, 'load'), history.lastEvent);
}

function spanOf(name: string, first: Op | undefined, last: Op | undefined): Span {
  return { name, from: first?.time ?? 0, to: last?.time ?? 0 };
}

export function loadIn({ notes }: Pick<History, 'notes'>, { from, to }: Omit<Span, 'name'>): Load {
  let overloadedNs = 0;
  for (const op of notes) {
    const note = overloadNote(op);
    if (note === undefined) continue;
    const began = op.time - note.ms * NS_PER_MS;
    overloadedNs += Math.max(0, Math.min(to, op.time) - Math.max(from, began));
  }
  // The notes of two machines may overlap.
  return { overloadedMs: Math.min(overloadedNs, to - from) / NS_PER_MS, totalMs: (to - from) / NS_PER_MS };
}
