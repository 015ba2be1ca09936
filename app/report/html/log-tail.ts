import { plural } from '../../shared/text.js';
import type { LogLine } from '../log-lines.js';

const MAX_MESSAGES = 4;
/** The lines kept at each end of a long message. Python puts the innermost frame and the error last. */
const HEAD_LINES = 5;
const TAIL_LINES = 3;

const TRACE_LINES = [
  /^\s/,
  // Java and Node. A frame loses its indentation if it has its own timestamp.
  /^(at \S|Caused by: |\.\.\. \d+ more|\}$)/,
  // Go
  /^(goroutine \d+ |created by |\[signal |[\w./*()[\]-]+\([\da-fx{}?., ]*\)$)/,
  // Python
  /^(Traceback \(|File "|During handling of |The above exception )/,
];
const EXCEPTION = /^[\w.$]*(Error|Exception)\b/;

/** The last few messages of a node's log. A stack trace counts as part of its message, and is shortened if long. */
export function logTail(lines: readonly LogLine[]): readonly LogLine[] {
  const messages: LogLine[][] = [];
  for (const line of lines.filter(({ text }) => text.trim() !== '')) {
    const message = messages.at(-1);
    if (message !== undefined && continues(message, line)) message.push(line);
    else messages.push([line]);
  }
  return messages.slice(-MAX_MESSAGES).flatMap(shorten);
}

function continues(message: readonly LogLine[], { time, text }: LogLine): boolean {
  return TRACE_LINES.some((pattern) => pattern.test(text)) || (EXCEPTION.test(text) && time === message.at(-1)?.time);
}

function shorten(message: readonly LogLine[]): readonly LogLine[] {
  const omitted = message.slice(HEAD_LINES, -TAIL_LINES);
  if (omitted[0] === undefined || omitted.length === 1) return message;
  const gap = { ...omitted[0], text: `… ${plural(omitted.length, 'line')} omitted` };
  return [...message.slice(0, HEAD_LINES), gap, ...message.slice(-TAIL_LINES)];
}
