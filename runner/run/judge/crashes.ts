/** Judges the exits that the history has noted. It needs no logs, so it also runs during the load. */
import { isFaultEvent } from '../../../src/history/faults.js';
import { isFileError } from '../../../src/history/file-errors.js';
import { groupBy } from '../../../src/history/group-by.js';
import type { History } from '../../../src/history/history.js';
import { exitNote, overloadNote, phaseStart, type ExitNote } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import type { Anomaly, Checker, CheckResult, UnknownReason } from '../../../src/plugin/checker.js';
import { NS_PER_MS, NS_PER_S } from '../../../src/time/clock.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { exitWords, OUT_OF_MEMORY, UNKNOWN_STATUS } from '../../shared/exits.js';
import { nameOf } from '../../shared/finding-names.js';
import { MAX_SENTENCE } from '../../shared/findings.js';
import { withShortPanic } from '../../shared/panics.js';
import { andList, clip, plural } from '../../shared/text.js';
import { NodeNames } from '../../store/node-names.js';
import type { Plan } from '../../store/schema.js';
import { stallNote } from '../../store/wait-notes.js';
import { BEFORE_FAULTS, faultBefore } from './fault-before.js';
import { isKnownIn } from './known.js';
import { EXCUSES, LogExcuses, type Excuse } from './log-excuses.js';
import { recoveryStory } from './point-cause.js';
import { AFTERMATH_NS, type Departure } from './upsets.js';

export const CRASH = 'crash';
/** A crash says less than a wrong answer, and more than a line in a log. */
const RANK = 999;
const MAX_FINDINGS = 20;
const MAX_QUOTE = 160;
const MAX_NAME = 40;
/** A node gives up within this time after an overload has cost it its lease. */
const STARVED_NS = 5 * NS_PER_S;
const NO_CRASH = { valid: true, summary: 'no node exited unexpectedly', anomalies: [] } as const;

interface Exit extends ExitNote {
  readonly event: number;
  readonly time: number;
}

/** Why a run cannot decide about an exit. */
interface Doubt extends Omit<UnknownReason, 'kind'> {
  readonly summary: string;
}

/** A run with all its unexpected exits. */
interface Scene {
  readonly plan: Plan;
  readonly history: AnalyzedHistory;
  readonly exits: readonly Exit[];
}

export const CRASHES = {
  name: 'crashes',
  description: 'No node exits, unless a fault of the run can explain that or the system has declared it.',
  judges: 'safety',
} as const;

export function crashCheckers(plan: Plan): readonly Checker[] {
  if (plan.checksCrashes !== true) return [];
  const check: Checker['check'] = async (history) => judgeExits(plan, history);
  return [{ ...CRASHES, check, stands: () => true, independentKeys: true }];
}

/** The exits in a part of a history that are findings. */
export function crashesIn(plan: Plan, history: History): readonly Anomaly[] {
  const { valid, anomalies } = judgeExits(plan, history);
  return valid === false ? anomalies : [];
}

function judgeExits(plan: Plan, history: History): CheckResult {
  const exits = history.notes.flatMap(exitIn);
  if (!exits.some(({ isCrash }) => isCrash)) return NO_CRASH;
  return checkCrashes({ plan, exits, history: new AnalyzedHistory(history, plan.nemesisTraits) });
}

function exitIn(op: Op): readonly Exit[] {
  const note = exitNote(op);
  return note === undefined ? [] : [{ ...note, event: op.index, time: op.time }];
}

function checkCrashes(scene: Scene): CheckResult {
  const { plan, history, exits } = scene;
  const excuses = excusesOf(scene);
  const settledUntil = firstOpenFault(history);
  const crashes = exits.filter(({ isCrash, event }) => isCrash && event < settledUntil);
  const unexcused = crashes.filter((crash) => !excuses.has(crash));
  const doubts = unexcused.map((crash) => doubtAbout(crash, scene));
  const counted = unexcused.filter((_, i) => doubts[i] === undefined);
  const isKnown = ({ line, how }: Exit): boolean => isKnownIn(plan, { kind: CRASH, quote: line ?? how });
  counted.sort((a, b) => Number(isKnown(a)) - Number(isKnown(b)));
  const [first] = counted;
  if (first === undefined) {
    if (doubts[0] !== undefined) return doubtfulResult(doubts[0]);
    const anomalies = byLine(crashes, plan).flatMap(([crash]) => remarkOf(crash, excuses.get(crash)));
    return { valid: true, summary: 'a fault may explain every exit', anomalies };
  }
  const affected = new Set(counted.map(({ node }) => node)).size;
  return {
    valid: false,
    summary: `${plural(affected, 'node')} crashed`,
    anomalies: byLine(counted, plan).map(([crash]) => findingOf(crash, scene)),
    extent: { unit: 'node', total: plan.nodes, affected, state: 'crashed' },
    details: {
      cause: causeOf(first, scene),
      node: first.node,
      time: first.time,
      ...(first.failedStart !== undefined && { isAtPoint: true }),
    },
  };
}

/** The exits that have an excuse. */
function excusesOf({ plan, history, exits }: Scene): ReadonlyMap<Exit, Excuse> {
  // The exit that such an error allows is expected, and has no note. The next start must work.
  const ofFaults = new LogExcuses(plan, history, (fault) => !isFileError(fault));
  const excuses = new Map<Exit, Excuse>();
  /** When each node last exited without an excuse. Others may follow it, but a chain of exits explains nothing. */
  const lostAt = new Map<string, number>();
  for (const exit of exits) {
    const { node, time, mayBeDeliberate } = exit;
    const isOrphaned = [...lostAt].some(([other, at]) => other !== node && time <= at + AFTERMATH_NS);
    const excuse =
      ofFaults.excuseForCrash(departureOf(exit)) ?? (mayBeDeliberate && isOrphaned ? 'orphaned' : undefined);
    if (excuse === undefined) lostAt.set(node, time);
    else excuses.set(exit, excuse);
  }
  return excuses;
}

function departureOf(exit: Exit): Exit & Departure {
  return { ...exit, line: exit.line ?? exit.how, ...(exit.child !== undefined && { isChild: true }) };
}

/** Says why the run cannot decide about an exit that has no excuse, if that is so. */
function doubtAbout(exit: Exit, scene: Scene): Doubt | undefined {
  const { node, how, child, mayBeDeliberate } = exit;
  const words = exitWords(exit);
  if (mayHaveStarved(exit, scene)) {
    return {
      summary: 'a node exited while the machine was overloaded',
      brief: `${node} exited while the machine was overloaded.`,
      message: `No fault explains its exit ${words}, but the overload may.`,
      advice: 'Repeat the run while the machine has less to do.',
    };
  }
  if (how === UNKNOWN_STATUS && mayBeDeliberate === true && exit.line === undefined) {
    return {
      summary: 'a process ended with an unknown status',
      brief: `The process ${clip(child ?? '', MAX_NAME)} of ${node} ended, and its wrapper went on.`,
      message: `No fault explains the end of ${child}. Its exit status is unknown, so it may have crashed.`,
      advice: `Does it end on purpose? Then add '${child}' to ignoredLogPatterns. If not, it has crashed.`,
    };
  }
  return undefined;
}

/** A node may be right to stop if the whole run stood still, or to say that it has lost others that got no time. */
function mayHaveStarved({ mayBeDeliberate, blamesSurroundings, time }: Exit, { plan, history }: Scene): boolean {
  if (mayBeDeliberate !== true) return false;
  const mayMissOthers = blamesSurroundings === true && plan.nodes > 1;
  return history.notes.some((op) => {
    const lapse = stallNote(op) ?? (mayMissOthers ? overloadNote(op) : undefined);
    return lapse !== undefined && op.time - lapse.ms * NS_PER_MS <= time && time <= op.time + STARVED_NS;
  });
}

function doubtfulResult({ summary, ...reason }: Doubt): CheckResult {
  return { valid: 'unknown', summary, anomalies: [], reason: { kind: 'too-little-evidence', ...reason } };
}

/** The outcome of a call to a nemesis may yet excuse a crash during that call. */
function firstOpenFault({ recorded }: AnalyzedHistory): number {
  const open = recorded.noteOperations.flatMap(({ invoke, completion }) => (completion === undefined ? invoke : []));
  // Restoring the members excuses nothing, and takes long after a crash.
  const restoresMembers = ({ process, f }: Op): boolean => process === 'nemesis/members' && f === 'stop';
  return open.find((call) => isFaultEvent(call) && !restoresMembers(call))?.index ?? Infinity;
}

function signatureOf({ line, how }: Exit, plan: Plan): string {
  return nameOf({ kind: CRASH, quote: line ?? how }, NodeNames.ofPlan(plan).all);
}

function byLine(crashes: readonly Exit[], plan: Plan) {
  return [...groupBy(crashes, (crash) => signatureOf(crash, plan)).values()].slice(0, MAX_FINDINGS);
}

function findingOf(crash: Exit, scene: Scene): Anomaly {
  const { node, how, line, event, failedStart, child } = crash;
  const verb = failedStart === undefined ? verbOf(crash) : 'failed to restart';
  const when = isInTrial(crash, scene) ? ' during the trial' : '';
  const finding = { kind: CRASH, quote: line ?? how, advice: adviceOn(crash), ops: [event], rank: RANK };
  if (how === OUT_OF_MEMORY) {
    const brief = `${node} ran out of its memory limit${when}, and the kernel killed it.`;
    return { ...finding, brief, message: `${brief} ${causeOf(crash, scene)}` };
  }
  const start = `${node} ${verb}${when}`;
  const subject = child === undefined ? start : `The process ${clip(child, MAX_NAME)} of ${start}`;
  const room = MAX_SENTENCE - `${start}: "".`.length;
  return {
    ...finding,
    brief: line === undefined ? `${subject} with ${how}.` : `${start}: "${clip(withShortPanic(line), room)}".`,
    message: `${start} ${exitWords(crash)}. ${causeOf(crash, scene)}`,
  };
}

function verbOf({ mayBeDeliberate }: Exit): string {
  return mayBeDeliberate === true ? 'exited' : 'crashed';
}

function adviceOn({ node, how, line, failedStart }: Exit): string {
  if (how === OUT_OF_MEMORY) return 'Look for a memory leak. If the node needs more under this load, raise its limit.';
  const readLog = `Read the node's log, which the run keeps in the folder nodes/${node}/log/.`;
  if (failedStart !== undefined) return `A node must be able to start on the files that a crash has left. ${readLog}`;
  const exception = line === undefined ? `'${how}'` : 'its message';
  return `${readLog} If the node stops like this on purpose, add ${exception} to ignoredLogPatterns.`;
}

function remarkOf(crash: Exit, excuse: Excuse | undefined): readonly Anomaly[] {
  if (excuse === undefined) return [];
  const why = `That does not count, because its last output was written ${EXCUSES[excuse]}.`;
  const what = `${crash.node} ${verbOf(crash)} ${exitWords(crash)}`;
  const remark = { kind: 'excused-crash', message: `${what}. ${why}`, ops: [crash.event] };
  if (crash.child === undefined) return [remark];
  // The exit of a node's own program has a warning anyway.
  return [
    {
      ...remark,
      brief: `The process ${clip(crash.child, MAX_NAME)} of ${crash.node} exited, but a fault may explain that.`,
    },
  ];
}

function isInTrial({ event }: Exit, { history }: Scene): boolean {
  return event < (phaseStart(history.notes, 'load')?.index ?? Infinity);
}

/** Says what came before a crash, and what followed it. */
function causeOf(crash: Exit, scene: Scene): string {
  const { plan, history, exits } = scene;
  if (isInTrial(crash, scene)) return 'This needs no fault: the node had started, but the load had not begun.';
  const later = exits.filter(({ event }) => event > crash.event);
  const signature = signatureOf(crash, plan);
  const isAlike = (exit: Exit): boolean => signatureOf(exit, plan) === signature;
  const others = new Set(later.filter(isAlike).map(({ node }) => node));
  const isRepeated = others.delete(crash.node);
  const sequel = later.find((exit) => exit.node === crash.node && !isAlike(exit));
  const isFaultFree = history.faults.every(({ startIndex }) => startIndex > crash.event);

  const { node, time, failedStart } = crash;
  const isFailedStart = failedStart !== undefined;
  const atPoint = recoveryStory(node, time, history, isFailedStart);
  const sentences = [isFaultFree ? BEFORE_FAULTS : (atPoint ?? faultBefore(crash, plan, history))];
  if (failedStart?.includes('\n') === true) sentences.push(lastLinesSentence(failedStart));
  if (others.size > 0) sentences.push(`${andList([...others])} ${verbOf(crash)} in the same way.`);
  if (sequel !== undefined) sentences.push(`After a restart, ${crash.node} exited again ${exitWords(sequel)}.`);
  else if (isRepeated && !isFailedStart) sentences.push(`After a restart, ${crash.node} ${verbOf(crash)} again.`);
  return sentences.join(' ');
}

function lastLinesSentence(output: string): string {
  const quotes = output.split('\n').map((line) => `"${clip(line, MAX_QUOTE)}"`);
  return `Its last lines were ${andList(quotes)}.`;
}
