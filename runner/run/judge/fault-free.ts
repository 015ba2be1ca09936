/** Looks for evidence that a violation needs no fault. Without it, a fault beside a proof looks like its cause. */
import { isAdminEvent } from '../../../src/history/admin.js';
import { isFaultEvent } from '../../../src/history/faults.js';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import type { Anomaly, CheckContext, Checker } from '../../../src/plugin/checker.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { judge, type CheckerOutcome, type Judgement } from '../../registry/built-ins.js';
import { hasProof, isKnown, simplestFirst, titleOf } from '../../shared/findings.js';
import { isCalm } from './calm.js';
import type { CleanStart, Evidence, FaultFree } from './evidence.js';
import { drawingOf, withExample } from './examples.js';
import { standing, takesPartialHistories } from './interim.js';

/** Puts a finding ahead of the others of its rank, but not of a lower one. */
const HEAD_START = 0.5;

/** A finding with the position of its checker. */
interface Placed {
  readonly finding: Anomaly;
  readonly position: number;
  /** For a finding in the beginning of the history, which the full check has not drawn. */
  readonly drawing?: unknown;
}

/** What the beginning of a history shows. */
interface CheckedStart {
  /** The findings that it proves, whatever follows. */
  readonly violations: readonly Placed[];
  /** The positions of the checkers that accept it. */
  readonly accepting: readonly number[];
}

/**
 * If the leading kind of violation also occurs without faults, makes such an example lead. `checkers` are the
 * workload's, and `judgement` begins with their outcomes.
 */
export async function preferFaultFree(
  judgement: Judgement,
  checkers: readonly Checker[],
  history: AnalyzedHistory,
  context: CheckContext,
): Promise<{ readonly judgement: Judgement } & Pick<Evidence, 'faultFree' | 'cleanStart'>> {
  if (context.nemeses.length === 0) return { judgement };
  const firstFault = history.notes.find(isFaultEvent)?.index;
  if (firstFault === undefined) return { judgement, faultFree: beforeFaults(history, Infinity) };
  const all = violationsIn(judgement.outcomes, checkers);
  const [lead] = simplestFirst(all.map(({ finding }) => finding));
  if (lead === undefined || isKnown(lead)) return { judgement };

  // An example that was not narrowed to a proof says too little to replace one that was.
  const isAlike = ({ finding }: Placed): boolean =>
    finding.kind === lead.kind && (hasProof(finding) || !hasProof(lead));
  const ofKind = all.filter((one) => isAlike(one) && !isKnown(one.finding));
  const start = historyBefore(firstFault, history.recorded);
  const { violations, accepting } = await checkStart(start, checkers, context);
  const knownTitles = new Set(all.filter(({ finding }) => isKnown(finding)).map(({ finding }) => titleOf(finding)));
  const early = violations.filter(({ finding }) => !knownTitles.has(titleOf(finding)));
  const earlyOfKind = early.filter(isAlike);
  // The full check has drawn its own findings, so one of those is the better example.
  const drawn = ofKind.filter((one) => earlyOfKind.some((other) => isSame(one.finding, other.finding)));
  const before = simplest(drawn) ?? simplest(earlyOfKind);
  if (before !== undefined) {
    const faultFree = beforeFaults(history, before.finding.ops.at(-1) ?? firstFault);
    return { judgement: ledBy(before, lead, judgement), faultFree };
  }

  const between = simplest(ofKind.filter((one) => isBetweenFaults(one, checkers, history)));
  if (between !== undefined) return { judgement: ledBy(between, lead, judgement), faultFree: { when: 'between' } };

  // Followers have their own clients and data, so their findings say nothing about those of the workload.
  const other = simplest(early.filter((one) => checkers[one.position]?.name !== 'followers'))?.finding;
  if (other !== undefined) return { judgement, faultFree: { when: 'other-before', other } };

  const position = all.find(({ finding }) => finding === lead)?.position ?? -1;
  if (!accepting.includes(position)) return { judgement };
  return { judgement, cleanStart: cleanStartOf(start, checkers[position]?.stands?.(lead) === true) };
}

/** The first fault comes early in a run of any length, so these events are few. */
function historyBefore(index: number, history: History): History {
  const events: Op[] = [];
  for (const event of history.events()) {
    if (event.index >= index) break;
    events.push(event);
  }
  return History.from(events);
}

function cleanStartOf(start: History, wouldShowFinding: boolean): CleanStart | undefined {
  const operations = start.clients.filter(({ completion }) => completion?.type === 'ok').length;
  return operations === 0 ? undefined : { operations, wouldShowFinding };
}

/** Describes a finding from before the first fault, whose proof ends at the index `end`. */
function beforeFaults(history: AnalyzedHistory, end: number): FaultFree {
  return { when: 'before', followsAdminCalls: history.notesBetween(0, end).some(isAdminEvent) };
}

function violationsIn(outcomes: readonly CheckerOutcome[], checkers: readonly Checker[]): readonly Placed[] {
  return outcomes.flatMap((outcome, position) => {
    if (outcome.status !== 'judged' || outcome.result.valid !== false) return [];
    if (checkers[position]?.judges !== 'safety') return [];
    return outcome.result.anomalies.map((finding) => ({ finding, position }));
  });
}

async function checkStart(start: History, checkers: readonly Checker[], context: CheckContext): Promise<CheckedStart> {
  const violations: Placed[] = [];
  const accepting: number[] = [];
  for (const [position, checker] of checkers.entries()) {
    if (checker.judges !== 'safety' || !takesPartialHistories(checker)) continue;
    // A checker may refuse a history that has hardly begun.
    const judgement = await judge([checker], start, context).catch(() => undefined);
    const outcome = judgement?.outcomes[0];
    if (outcome?.status !== 'judged') continue;
    if (outcome.result.valid === true) accepting.push(position);
    if (outcome.result.valid !== false) continue;
    for (const finding of standing(checker, outcome.result, start))
      violations.push({ finding, position, drawing: drawingOf(finding, outcome.result) });
  }
  return { violations, accepting };
}

/** Whether no fault was active from the first use of a finding's key to the end of its proof. */
function isBetweenFaults({ finding, position }: Placed, checkers: readonly Checker[], history: AnalyzedHistory) {
  // A loss may have happened at any time before the final reads.
  if (finding.key === undefined || checkers[position]?.stands?.(finding) !== true) return false;
  const from = history.onKey(finding.key).at(0)?.invoke.time;
  const to = history.recorded.event(finding.ops.at(-1) ?? -1)?.time;
  if (from === undefined || to === undefined) return false;
  return isCalm(history, from, to);
}

function isSame(one: Anomaly, other: Anomaly): boolean {
  return one.ops.length === other.ops.length && one.ops.every((event, i) => event === other.ops[i]);
}

function simplest(placed: readonly Placed[]): Placed | undefined {
  const [first] = simplestFirst(placed.map(({ finding }) => finding));
  return placed.find(({ finding }) => finding === first);
}

/** Puts an example in the place of `lead`, whose tally covers the whole run. */
function ledBy({ finding, position, drawing }: Placed, lead: Anomaly, judgement: Judgement): Judgement {
  const outcome = judgement.outcomes[position];
  if (finding === lead || outcome?.status !== 'judged' || outcome.result.valid !== false) return judgement;
  const { rank = 0, tally } = lead;
  const example = { ...finding, rank: rank - HEAD_START, ...(tally !== undefined && { tally }) };
  const others = { ...outcome.result, anomalies: outcome.result.anomalies.filter((other) => other !== finding) };
  const outcomes = judgement.outcomes.with(position, { ...outcome, result: withExample(others, example, drawing) });
  return { ...judgement, outcomes };
}
