/** Reads what the output of a program says about its exit. Only a fault of the run can excuse that exit. */
import { constants } from 'node:os';
import { stripVTControlCharacters } from 'node:util';
import type { ChildDeath, UnexpectedExit } from '../../src/control/cluster.js';
import type { ExitNote } from '../../src/history/notes.js';
import { functionOfFrame, isLine, type LineKind } from '../../src/line-kinds.js';
import { lastTrace, traceMessage } from '../../src/log-tail.js';
import type { LogPattern, LogPatterns } from '../../src/plugin/log-patterns.js';
import { hide } from '../../src/secrets/hide.js';
import { defined } from './defined.js';
import { clip, printable } from './text.js';
import { logMessage } from './log-text.js';
import { withShortPanic } from './panics.js';
import { withRelativePaths } from './private-paths.js';

/** How a program ends that has exceeded its own memory limit. */
export const OUT_OF_MEMORY = 'out of memory';

/** How a process ends whose status faultline could not read. */
export const UNKNOWN_STATUS = 'an unknown status';

const FATAL_SIGNALS: readonly string[] = ['SIGABRT', 'SIGSEGV', 'SIGBUS', 'SIGILL', 'SIGFPE', 'SIGTRAP'];
/** These come from outside, as from the kernel when memory is short. */
const SENT_SIGNALS: readonly string[] = ['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGHUP'];
/** A shell or Kubernetes reports a signal as this exit code plus its number. */
const SIGNAL_BASE = 128;
const RUST_PANIC_CODE = 101;
/** All segmentation faults of a program have the same line, so only their stacks tell them apart. */
const BAD_ACCESS = /\bby signal:? (4|7|8|11)\b/;
/** How many lines up to the telling one may match `ignoredLogPatterns`. */
const CONTEXT_LINES = 3;
/** How far apart the telling lines of one crash may be, such as an assertion and the signal that it raises. */
const REPORT_LINES = 5;
const MAX_LINE = 300;

/** What a program has said about its crash. */
interface Report {
  readonly reason: string | undefined;
  /** Its own message, with any causes. Nothing else can blame the surroundings. */
  readonly own: readonly string[];
  /** The position of the line that proves the crash, if one line does. */
  readonly at?: number;
}

/** An exit with the lines of its last output. */
interface Ending extends UnexpectedExit {
  readonly how: string;
  readonly lines: readonly string[];
  readonly wasQuiet: boolean;
}

export interface CrashRule extends LogPatterns {
  /** Whether the program is meant to end with an uncaught error if it loses something that it needs. */
  readonly countsOnRestarts?: boolean | undefined;
  /** Whether the program had logged nothing for a while before its exit. */
  readonly wasQuiet?: boolean;
}

type Plea = Pick<ExitNote, 'mayBeDeliberate' | 'blamesSurroundings' | 'isUncaught'>;

export function describeExit(exit: UnexpectedExit, rule: CrashRule = {}): ExitNote {
  const { logPatterns = [], ignoredLogPatterns = [], wasQuiet = false } = rule;
  if (exit.exceededMemory === true)
    return { node: exit.node, how: OUT_OF_MEMORY, isCrash: !matchesAny(ignoredLogPatterns, OUT_OF_MEMORY) };
  const how = signalOf(exit) ?? `exit code ${exit.code}`;
  const tail = stripVTControlCharacters(exit.tail);
  const ending = { ...exit, tail, how, lines: linesOf(tail), wasQuiet };
  const reports = reportsOf(ending, logPatterns);
  const counted = reports.filter((report) => !isIgnored(report, ending, ignoredLogPatterns));
  const worst = counted.find((report) => pleaOf(report).mayBeDeliberate !== true) ?? counted[0];
  const reason = (worst ?? reports[0])?.reason ?? lastError(ending);
  const note = { node: exit.node, how, isCrash: false, ...(reason !== undefined && { line: quoted(reason) }) };
  if (isFromOutside(note)) return note;
  if (worst !== undefined) return { ...note, isCrash: true, ...pleaOfCrash(worst, ending, rule) };
  // An orderly shutdown may log many lines after its reason.
  const isDeclared = reports.length > 0 || [how, ...ending.lines].some((text) => matchesAny(ignoredLogPatterns, text));
  if (isDeclared) return note;
  const own = wasQuiet ? [] : lastMessages(ending.lines);
  return { ...note, isCrash: true, mayBeDeliberate: true, ...pleaOf({ reason, own }) };
}

/** The last line of a program that has yet to serve is about its start, so it can name the crash. */
export function describeExitAtStart(exit: UnexpectedExit, rule: CrashRule = {}): ExitNote {
  const usual = describeExit(exit, rule);
  if (!usual.isCrash || usual.how === OUT_OF_MEMORY || rule.wasQuiet === true) return usual;
  return { ...usual, ...defined({ line: usual.line ?? lastWordsOf(exit).at(-1) }) };
}

/** A program must start on the files that its own crash has left, so an orderly exit is not taken for deliberate. */
export function describeFailedStart(exit: UnexpectedExit, rule: CrashRule = {}): ExitNote {
  const usual = describeExitAtStart(exit, rule);
  if (!usual.isCrash || usual.how === OUT_OF_MEMORY) return usual;
  const { mayBeDeliberate: _, ...unexcused } = usual;
  return { ...(usual.blamesSurroundings === true ? usual : unexcused), failedStart: lastWordsOf(exit).join('\n') };
}

function lastWordsOf({ tail }: UnexpectedExit): readonly string[] {
  return lastMessages(linesOf(stripVTControlCharacters(tail))).map((line) => quoted(logMessage(line)));
}

/** Returns undefined for an end by a signal such as SIGTERM, with which a supervisor may stop its processes. */
export function describeChildDeath(node: string, death: ChildDeath, rule: CrashRule): ExitNote | undefined {
  const { name: child, ...end } = death;
  const isUnknown = end.code === null && end.signal === null;
  const signal = signalOf({ node, ...end });
  if (signal !== undefined && signal !== 'SIGKILL' && !FATAL_SIGNALS.includes(signal)) return undefined;
  const exit = { node, ...end, ...(isUnknown && { signal: UNKNOWN_STATUS }) };
  // A program for Node.js commonly leaves its errors to the supervisor.
  const countsOnRestarts = rule.countsOnRestarts ?? linesOf(end.tail).some((line) => isLine(line, 'lastLine'));
  const note = describeExit(exit, { ...rule, countsOnRestarts });
  const isDeclared = matchesAny(rule.ignoredLogPatterns ?? [], child);
  return { ...note, child, isCrash: note.isCrash && !isDeclared };
}

/** Whether an exit that faultline did not cause was forced on the program. */
export function isFromOutside({ how }: Pick<ExitNote, 'how'>): boolean {
  return SENT_SIGNALS.includes(how);
}

/** A stack trace or an abort shows a bug, unless its message is about the surroundings. */
export function pleaOf({ reason, own }: Report): Plea {
  const blames = !isLine(reason, 'accident', 'slip') && own.some((text) => isLine(text, 'blame'));
  return blames ? { mayBeDeliberate: true, blamesSurroundings: true } : {};
}

function pleaOfCrash(report: Report, { how }: Ending, { countsOnRestarts }: CrashRule): Plea {
  const isUncaughtError = !FATAL_SIGNALS.includes(how) && !isLine(report.reason, 'accident', 'slip');
  const plea = pleaOf(report);
  if (!isUncaughtError) return plea;
  if (countsOnRestarts === true) return { mayBeDeliberate: true, ...plea };
  return plea.mayBeDeliberate === true ? { ...plea, isUncaught: true } : plea;
}

function lastMessages(lines: readonly string[]): readonly string[] {
  return lines.filter((line) => !isLine(line, 'trailer', 'inTrace', 'frame')).slice(-CONTEXT_LINES);
}

function quoted(line: string): string {
  const whole = printable(withRelativePaths(hide(line)));
  return clip(whole.length > MAX_LINE ? withShortPanic(whole) : whole, MAX_LINE).replace(/\.$/, '');
}

/** An exception has its own message, so the report before it does not speak for it. */
function reportsOf(ending: Ending, logPatterns: readonly LogPattern[]): readonly Report[] {
  const line = lineReport(ending, logPatterns);
  const trace = traceReport(ending);
  if (line === undefined) return trace === undefined ? signalReports(ending) : [trace];
  const telling = ending.lines[line.at ?? 0]?.trim() ?? '';
  const isOther = trace !== undefined && isLine(trace.reason, 'exception') && !trace.own.join().includes(telling);
  return isOther ? [line, trace] : [line];
}

/** The last report of a crash that one line proves. A program may have survived earlier ones. */
function lineReport({ code, how, lines }: Ending, logPatterns: readonly LogPattern[]): Report | undefined {
  const hasEscalated = lines.some((line) => isLine(line, 'escalation'));
  const last = lines.at(-1);
  const endsByPanic = code === RUST_PANIC_CODE || (isLine(last, 'ofPanic') && !isLine(last, 'inTrace', 'threadDeath'));
  const isTelling = (line: string, i: number): boolean => {
    if (matchesAny(logPatterns, line)) return true;
    if (line.startsWith('panic: ')) return !isBadAccess(how) && !wasRecovered(lines.slice(i));
    if (isLine(line, 'death')) return true;
    // A script may hide the status of its program, so a death counts even after a success. Nothing else does.
    if (code === 0) return false;
    if (isLine(line, 'threadDeath') && endsByPanic) return !isLine(lines[i + 1], 'echo');
    return isLine(line, 'failure', 'abort') || (hasEscalated && isLine(line, 'processError'));
  };
  const telling = lines.flatMap((line, i) => (isTelling(line, i) ? i : []));
  const near = telling.filter((i) => i >= (telling.at(-1) ?? 0) - REPORT_LINES);
  // Each panic is a report of its own.
  const at = near.findLast((i) => /^panic: | panicked at /.test(lines[i] ?? '')) ?? near[0];
  if (at === undefined) return undefined;
  const start = isLine(lines[at - 1], 'threadDeath') && isLine(lines[at - 1], 'heading') ? at - 1 : at;
  const reason = withReason(lines, start);
  return { reason, at, own: isLine(lines[at], 'abort') ? lines.slice(0, at).slice(-1) : [reason] };
}

/** A trace that the program went on after was handled. So was one before a bad memory access, which prints none. */
function traceReport({ code, how, tail, wasQuiet }: Ending): Report | undefined {
  const trace = lastTrace(tail);
  if (trace === undefined) return undefined;
  const mayBeReason = code !== 0 && !isBadAccess(how);
  // What follows such a trace is the rest of its message, or the output of the cleanup.
  const rest = trace.isOutermost && trace.later.length <= REPORT_LINES ? trace.later : [];
  const wentOn = wasQuiet || trace.later.length > rest.length;
  const hasEnded = trace.isUncaught || (mayBeReason && !wentOn);
  return hasEnded ? { reason: logMessage(trace.message), own: [...trace.errors, ...rest] } : undefined;
}

/** Only an abort is explained by the line before it. As process 1, a node that fences itself gets SIGSEGV instead. */
function signalReports(ending: Ending): readonly Report[] {
  if (!FATAL_SIGNALS.includes(ending.how)) return [];
  const last = ending.lines.findLast((line) => !isLine(line, 'trailer', 'inTrace')) ?? '';
  const isAbort = ending.how === 'SIGABRT' || isLine(last, 'selfFencing');
  return [{ reason: lastError(ending), own: isAbort && !ending.wasQuiet ? [last] : [] }];
}

function isBadAccess(how: string): boolean {
  return how !== 'SIGABRT' && FATAL_SIGNALS.includes(how);
}

/**
 * Whether these lines begin with a panic that a Go program has recovered from and printed itself. Only then is there a
 * frame above that of `panic`, unless the runtime says that it has panicked again.
 */
export function wasRecovered([first = '', ...later]: readonly string[]): boolean {
  const top = later.findIndex((line) => line.startsWith('goroutine '));
  const isAgain = [first, ...later.slice(0, top)].some((line) => /\[recovered|^\tpanic: /.test(line));
  if (!first.startsWith('panic: ') || top < 0 || isAgain) return false;
  const end = later.findIndex((line, i) => line.startsWith('panic: ') || (i > top && line.startsWith('goroutine ')));
  const frames = later.slice(top + 1, end < 0 ? undefined : end);
  return frames.some((line, i) => line === 'runtime/debug.Stack()' || (i > 0 && line.startsWith('panic(')));
}

/** An ignored signal does not excuse the assertion or panic that raised it. */
function isIgnored(report: Report, { how, lines }: Ending, patterns: readonly LogPattern[]): boolean {
  const { reason = '', own, at = lines.length } = report;
  const texts = [reason, ...own, ...lines.slice(0, at + 1).slice(-CONTEXT_LINES)];
  if (!isLine(lines[at], 'death')) texts.push(how);
  return texts.some((text) => matchesAny(patterns, text));
}

/** `(SIGABRT): "Assertion failed"` */
export function exitWords({ how, line, child }: ExitNote): string {
  const status = child === undefined ? `(${how})` : `(${how}, in its process ${child})`;
  return line === undefined ? status : `${status}: "${withShortPanic(line)}"`;
}

function signalOf({ signal, code }: UnexpectedExit): string | undefined {
  return signal ?? Object.entries(constants.signals).find(([, number]) => SIGNAL_BASE + number === code)?.[0];
}

/** Leaves out empty lines and rulers. */
function linesOf(tail: string): readonly string[] {
  const lines = tail.split('\n');
  return lines.map((line) => line.trimEnd()).filter((line) => /\p{L}/u.test(line));
}

function withReason(lines: readonly string[], at: number): string {
  const count = isLine(lines[at], 'heading') ? 2 : 1;
  const texts = lines.slice(at, at + count).map((line) => logMessage(line).replace(/:$/, ''));
  const reason = texts.join(': ');
  const place = BAD_ACCESS.test(reason) ? lines.slice(at).map(functionOfFrame).find(Boolean) : undefined;
  return place === undefined ? reason : `${reason} … ${place}`;
}

/** A signal may come at any time, so an error before it need not be its reason. */
function lastError({ tail, lines, how }: Ending): string | undefined {
  const last = lines.slice(-CONTEXT_LINES);
  const lastOf = (...kinds: readonly LineKind[]): string | undefined => last.findLast((text) => isLine(text, ...kinds));
  const said = FATAL_SIGNALS.includes(how) ? lastOf('lastWords') : (lastOf('error') ?? lastOf('complaint', 'blame'));
  const line = traceMessage(tail) ?? said;
  return line === undefined ? undefined : logMessage(line);
}

function matchesAny(patterns: readonly LogPattern[], text: string): boolean {
  return patterns.some((pattern) => (typeof pattern === 'string' ? text.includes(pattern) : text.search(pattern) >= 0));
}
