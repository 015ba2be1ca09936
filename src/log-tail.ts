/* Quotes the end of a log so that a stack trace keeps its message, which may be hundreds of lines above its end. */
import { functionOfFrame, isLine, type LineKind } from './line-kinds.js';
import { plural } from './text.js';

/** How much of a log to read for a quote. Go prints the stack of every goroutine. */
export const LOOK_BACK = { lines: 10_000, bytes: 1 << 20 } as const;

/** How many lines of a long message are kept: at its start, at its end (Python's error), and as causes in between. */
const HEAD_LINES = 5;
const TAIL_LINES = 3;
const CAUSE_LINES = 3;
/** A trace is often followed by a line or two, such as the exit status. */
const LEAST_MESSAGES = 3;
/** How far from the report of a signal its reason, or the top of its stack, may be. */
const REPORT_LINES = 10;
/** The same for the error that made Erlang's supervisors give up. Each of them writes a report. */
const ESCALATION_LINES = 100;
const MAX_LINE_CHARS = 1000;
const MAX_FIELD_CHARS = 200;

/** What a logger puts before every line of a trace: a time, and in Erlang a level and a process. */
const PREFIX = /^\[?\d{4}[-/]\d\d[-/]\d\d[T ][\d:.,]+(Z|[+-][\d:]+)?\]? (\[\w+\] <[\d.]+> )?/;
const COLOR = /\p{Cc}\[[\d;]*m/gu;
const isFrame = matcher('frame');
const isPythonFrame = matcher('pythonFrame');
const isFatal = matcher('fatal');
const isHeading = matcher('heading');
const isNamed = (line: Line): boolean => is(line, 'fatal', 'exception', 'heading') && !is(line, 'aside');

interface Line {
  readonly text: string;
  readonly time?: number;
}

/** A stack trace, without the lines that the program had logged before it. */
export interface Trace {
  /** The error that matters: the last cause, or else the only error. */
  readonly message: string;
  /** All its errors and causes, without frames and source code. */
  readonly errors: readonly string[];
  readonly isUncaught: boolean;
  /** Whether the error has left every function of the program, even if its top level has then caught it. */
  readonly isOutermost: boolean;
  /** The first lines of the messages that follow it. */
  readonly later: readonly string[];
}

/**
 * The last messages of a log: at least `count`, and as many as fill `height` lines. A stack trace counts as part of its
 * message, and is shortened if long.
 */
function lastMessages<T extends Line>(lines: readonly T[], count: number, height = 0): readonly T[] {
  const messages = messagesIn(lines);
  const shown: T[] = [];
  let from = messages.length;
  while (from > 0 && (messages.length - from < count || shown.length < height))
    shown.unshift(...shortened(messages[--from] ?? []));
  const all = messages.flat();
  const earlier = messages.slice(0, from).flat();
  const report = earlier.slice(crashStart(all));
  const topFrame = report.slice(0, REPORT_LINES).findIndex(({ text }) => functionOfFrame(text) !== undefined);
  return [...keeping(report, (i) => i < HEAD_LINES || i === topFrame), ...shown];
}

/** The position at which the last report of a crash begins, or the number of lines if there is none. */
function crashStart(lines: readonly Line[]): number {
  const last = lines.findLastIndex(isFatal);
  if (last < 0) return lines.length;
  const isNear = (i: number, distance: number): boolean => i < last && i >= last - distance;
  const reason = is(lines[last], 'escalation')
    ? lines.findLastIndex((line, i) => isNear(i, ESCALATION_LINES) && is(line, 'processError'))
    : lines.findIndex((line, i) => isNear(i, REPORT_LINES) && is(line, 'death', 'failure', 'heading'));
  if (reason >= 0) return reason;
  // The handler of an abort does not say why the program gave up, but the lines above it may.
  return /\bsignal:? 6\b|^SIGABRT/.test(lines[last]?.text ?? '') ? Math.max(0, last - 2) : last;
}

/** The end of a program's output, in about `height` lines. */
export function lastOutput(output: string, height = 20): string {
  const lines = linesOf(output);
  const shown = lines.length <= height ? lines : lastMessages(lines, LEAST_MESSAGES, height);
  return shown.map(({ text }) => text).join('\n');
}

/** The message of the crash or stack trace that some output ends with, in one line. Undefined if there is none. */
export function traceMessage(output: string): string | undefined {
  const lines = linesOf(output);
  const fatal = lines.findIndex(isFatal);
  if (fatal >= 0) return withReason(lines, fatal);
  const trace = lastTrace(output);
  if (trace === undefined || trace.later.length >= LEAST_MESSAGES) return undefined;
  return trace.later.some((line) => isLine(line, 'error')) ? undefined : trace.message;
}

/** The last stack trace in some output, in any language. */
export function lastTrace(output: string): Trace | undefined {
  const messages = messagesIn(linesOf(output)).filter(([first]) => !is(first, 'trailer'));
  const at = messages.findLastIndex((message) => message.some(isFrame));
  const lines = messages[at] ?? [];
  // Python ends a trace with the error, whatever its name. Other languages begin with it.
  const errors = lines.some(isPythonFrame) ? [] : firstError(lines, messages[at - 1]?.at(-1));
  const causes = lines.slice(lines.findIndex(isFrame) + 1).filter((line, i, all) => isCause(line, all[i - 1], lines));
  const texts = causes.map(({ text }) => text.replace(/^[\s|]+/, ''));
  const message = texts.at(-1) ?? errors[0];
  if (message === undefined) return undefined;
  const later = messages.slice(at + 1).map(([first]) => first?.text ?? '');
  const isUncaught = lines.some(matcher('uncaught'));
  const isOutermost = is(lines.slice(lines.findLastIndex(matcher('opening')) + 1).find(isFrame), 'outermost');
  return { message, errors: [...errors, ...texts], isUncaught, isOutermost, later };
}

/** The lines from a trace's error to its first frame. The error is the line `above` if its text has several lines. */
function firstError(trace: readonly Line[], above: Line | undefined): readonly string[] {
  const top = trace.slice(0, trace.findIndex(isFrame) + 1);
  const lines = above !== undefined && isNamed(above) && !top.some(isNamed) ? [above, ...top] : top;
  const named = lines.findLastIndex(isNamed);
  const rest = lines.slice(named + 1, -1).map(({ text }) => text);
  return named < 0 ? rest : [withReason([...lines, ...trace.slice(top.length)], named), ...rest];
}

function isCause(line: Line, previous: Line | undefined, trace: readonly Line[]): boolean {
  if (is(line, 'exception')) return !is(line, 'aside');
  return !is(line, 'frame', 'inTrace') && is(previous, 'inTrace') && trace.some(isPythonFrame);
}

function withReason(lines: readonly Line[], at: number): string {
  const parts = lines.slice(at, isHeading(lines[at]) ? at + 2 : at + 1);
  return parts.map(({ text }) => text.trim()).join(' ');
}

/** A JSON line has its trace in a field, which must not crowd out the message. */
function linesOf(output: string): readonly Line[] {
  return output
    .trimEnd()
    .split(/\r?\n/)
    .slice(-LOOK_BACK.lines)
    .map((line) => {
      if (line.length <= MAX_LINE_CHARS) return { text: line };
      const text = line.startsWith('{') ? line.replace(/"[^"\\]*(?:\\.[^"\\]*)*"?/g, shortField) : line;
      return { text: text.length <= MAX_LINE_CHARS ? text : `${text.slice(0, MAX_LINE_CHARS)}…` };
    });
}

function shortField(quoted: string): string {
  return quoted.length <= MAX_FIELD_CHARS
    ? quoted
    : `${quoted.slice(0, MAX_FIELD_CHARS).replace(/\\+(u\w{0,3})?$/, '')}…"`;
}

function messagesIn<T extends Line>(lines: readonly T[]): readonly (readonly T[])[] {
  const messages: T[][] = [];
  for (const line of lines.filter((each) => bare(each).trim() !== '')) {
    const message = messages.at(-1);
    if (message !== undefined && continues(message, line)) message.push(line);
    else messages.push([line]);
  }
  return messages;
}

function continues(message: readonly Line[], line: Line): boolean {
  const previous = message.at(-1) ?? line;
  if (is(line, 'opening')) return is(previous, 'link') || !message.some(isFrame);
  if (is(line, 'frame', 'inTrace')) return true;
  if (line.time !== previous.time) return false;
  // Python's error follows the last frame, with its source line and a marker below that.
  const isPython = /^\s/.test(bare(previous)) && message.slice(-3).some(isPythonFrame);
  if (isPython || isHeading(previous)) return true;
  if (!is(line, 'exception')) return false;
  // A shortened trace of Python has lost its last frames. Any other error belongs to the line that introduces it.
  return message.some(isFrame) ? message.some(isPythonFrame) : !isNamed(previous);
}

function shortened<T extends Line>(message: readonly T[]): readonly T[] {
  const named = message.flatMap((line, i) => (isNamed(line) ? [i] : []));
  const causes = [...named.slice(0, 1), ...named.slice(-CAUSE_LINES)];
  const kept = causes.flatMap((i) => (isHeading(message[i]) ? [i, i + 1] : i));
  const isEdge = (i: number): boolean => i < HEAD_LINES || i >= message.length - TAIL_LINES;
  // Without any frame, it would no longer be a trace.
  if (!message.some((line, i) => isEdge(i) && isFrame(line))) kept.push(message.findIndex(isFrame));
  return keeping(message, (i) => isEdge(i) || kept.includes(i));
}

/** Replaces each run of lines that are not kept with a count of them. */
function keeping<T extends Line>(lines: readonly T[], keeps: (index: number) => boolean): readonly T[] {
  let from = 0;
  return lines.flatMap((line, i) => {
    if (keeps(i)) {
      from = i + 1;
      return line;
    }
    if (i + 1 < lines.length && !keeps(i + 1)) return [];
    return i === from ? line : { ...line, text: `… ${plural(i + 1 - from, 'line')} omitted` };
  });
}

function bare({ text }: Line): string {
  return text.replace(COLOR, '').replace(PREFIX, '');
}

function is(line: Line | undefined, ...kinds: readonly LineKind[]): boolean {
  return line !== undefined && isLine(bare(line), ...kinds);
}

function matcher(...kinds: readonly LineKind[]): (line: Line | undefined) => boolean {
  return (line) => is(line, ...kinds);
}
