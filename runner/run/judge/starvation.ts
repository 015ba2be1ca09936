import type { History } from '../../../src/history/history.js';
import { corePhaseOf, overloadNote, phaseStart } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import type { Anomaly, Checker, CheckResult } from '../../../src/plugin/checker.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { showTime } from '../../shared/text.js';
import type { RunOutcome } from '../record/record.js';

/*
 * Runs note in their history when the machine is overloaded. A starved system may fail to make progress through no
 * fault of its own. It must still give no wrong answer, so violations are never excused. A busy loop in the system is
 * an overload too, so a run that is alone is excused only if the overload has outlasted its nodes.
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

/** Whatever took the processors from a run. */
interface Rival {
  /** Turns the measurement into a sentence. */
  readonly message: (measured: string) => string;
  readonly advice: string;
}

export const STARVED_SHARE = 0.5;

const OTHER_PROGRAMS: Rival = {
  message: (measured) => `Other programs were busy: ${measured}, and still was after the nodes had been removed.`,
  advice: 'Repeat the run while the machine has less to do.',
};

function otherRuns(parallel: number): Rival {
  return {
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

/** Makes each checker name the overload if that explains why the system was stuck or the run tested too little. */
export function unlessStarved(checkers: readonly Checker[], history: History, outcome: RunOutcome): readonly Checker[] {
  const rival = rivalOf(history, outcome);
  if (rival === undefined) return checkers;
  return checkers.map((checker) => ({
    ...checker,
    async check(checked, context) {
      const result = await checker.check(checked, context);
      return excused(result, checker.judges, history, rival) ?? result;
    },
  }));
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
  const advice = 'If other programs caused that, the system may only have been slow, so repeat the run without them';
  return [`${overloadText(load, span.name)}. ${advice}`];
}

function rivalOf(history: History, { wasBusyWithoutNodes }: RunOutcome): Rival | undefined {
  const parallel = parallelIn(history);
  if (parallel !== undefined) return otherRuns(parallel);
  return wasBusyWithoutNodes === true ? OTHER_PROGRAMS : undefined;
}

/** The value of --parallel, if the run was parallel and the machine was ever overloaded. */
function parallelIn({ notes }: History): number | undefined {
  const first = notes.find((op) => overloadNote(op) !== undefined);
  const parallel = first && overloadNote(first)?.parallel;
  return parallel === 1 ? undefined : parallel;
}

function excused(result: CheckResult, judges: Checker['judges'], history: History, rival: Rival) {
  const spans = decisiveSpans(result, judges, history);
  const [span] = spans;
  const areAllStarved = spans.every((part) => isStarved(loadIn(history, part)));
  if (span === undefined || !areAllStarved) return undefined;
  const unknown = judges === 'liveness' ? 'whether the system recovers' : 'enough';
  const measured = overloadText(loadIn(history, span), span.name);
  return {
    ...result,
    valid: 'unknown',
    anomalies: [],
    reason: {
      kind: 'too-little-evidence',
      brief: `The run got too little processor time to show ${unknown}.`,
      message: rival.message(measured),
      advice: rival.advice,
    },
  } satisfies CheckResult;
}

/** The parts of the run on which a result rests. Empty if no overload could explain it. */
function decisiveSpans(result: CheckResult, judges: Checker['judges'], history: History): readonly Span[] {
  const { valid, anomalies, reason } = result;
  if (valid === true) return [];
  if (judges === 'coverage') return [wholeRun(history)];
  if (valid === 'unknown') return reason?.kind === 'too-little-evidence' ? [wholeRun(history)] : [];
  if (judges === 'safety') return [];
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

function loadIn({ notes }: History, { from, to }: Span): Load {
  let overloadedNs = 0;
  for (const op of notes) {
    const note = overloadNote(op);
    if (note === undefined) continue;
    const began = op.time - note.ms * NS_PER_MS;
    overloadedNs += Math.max(0, Math.min(to, op.time) - Math.max(from, began));
  }
  return { overloadedMs: overloadedNs / NS_PER_MS, totalMs: (to - from) / NS_PER_MS };
}
