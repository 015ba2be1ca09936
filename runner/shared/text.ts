import { jsonOf } from '../../src/history/json.js';
import { canContinueLines, runnable, runnableCommand } from './invocation.js';

export * from '../../src/text.js';

/** Control, format and line separator characters, which can move the cursor, hide text or reverse its direction. */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

export function showBytes(bytes: number): string {
  if (bytes < 1000) return `${bytes} B`;
  if (bytes < 1e6) return `${(bytes / 1000).toFixed(1)} kB`;
  return bytes < 1e9 ? `${(bytes / 1e6).toFixed(1)} MB` : `${(bytes / 1e9).toFixed(1)} GB`;
}

/** Makes untrusted text safe to print on one line by replacing control characters with escapes such as `\u001b`. */
export function printable(text: string): string {
  return text.replace(UNPRINTABLE, (char) => `\\u${(char.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`);
}

/** Like `printable`, for text that may quote a log. Keeps line breaks and indentation, and strips colors. */
export function printableLines(text: string): readonly string[] {
  return text
    .replace(/[^\P{Cc}\s]\[[\d;]*m/gu, '')
    .split(/\r\n?|\n/)
    .map((line) => printable(line.replaceAll('\t', '    ')).trimEnd());
}

/**
 * Escapes GitHub Actions workflow commands: `::name::` at the start of a line, however indented, and `##[` anywhere.
 * Call it after wrapping, which determines where lines start.
 */
export function inert(text: string): string {
  return text.replace(/^([^\S\r\n]*)::(?=[a-z].*::)/gim, '$1:\\u003a').replaceAll('##[', '#\\u0023[');
}

/** Cuts to `width` characters, with an ellipsis if something is cut. */
export function clip(text: string, width: number): string {
  if (text.length <= width) return text;
  return width <= 1 ? '…'.slice(0, Math.max(0, width)) : `${text.slice(0, width - 1)}…`;
}

/** Like `clip`, but cuts after a word if there is room for one. */
export function clipWords(text: string, width: number): string {
  const end = text.length <= width ? -1 : text.lastIndexOf(' ', width - 1);
  return end > 0 ? `${text.slice(0, end).replace(/[,;:.]$/, '')}…` : clip(text, width);
}

/**
 * Breaks text at spaces into lines of at most `width` characters. A longer word, such as a path, stays whole on a line
 * by itself so that it can be copied. A short command in backticks stays on one line. No line is empty.
 * This does not use wrap-ansi, which takes 35 ms to load and changes the Unicode form of a path.
 */
export function wrap(text: string, width: number): readonly string[] {
  const parts = runnable(text).match(/`[^`\n]{1,60}`\S*|\S+/g) ?? [];
  const words = parts.flatMap((part) => (part.length > width ? part.split(/\s+/) : part));
  return fill(words, width);
}

/** Wraps each line of untrusted text. Lines indented by four or more spaces quote a log and are not wrapped. */
export function wrapLines(text: string, width: number): readonly string[] {
  return printableLines(text).flatMap((line) => (line.startsWith('    ') ? line : wrap(line, width)));
}

function fill(words: readonly string[], width: number): readonly string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of words) {
    if (line !== '' && line.length + 1 + word.length > width) {
      lines.push(line);
      line = word;
    } else line = line === '' ? word : `${line} ${word}`;
  }
  return line === '' ? lines : [...lines, line];
}

/** Wraps `text` to the right of `head`, which appears on the first line only. */
export function hang(head: string, text: string, width: number): readonly string[] {
  return wrap(text, width - head.length).map((line, i) => (i === 0 ? head : ' '.repeat(head.length)) + line);
}

/** Like `hang` for a shell command: lines end in a backslash, and a flag stays with its value. */
export function hangCommand(head: string, text: string, width: number): readonly string[] {
  const command = runnableCommand(text);
  if (head.length + command.length <= width || !canContinueLines()) return [head + command];
  const words = command.match(/(?:(?:--[\w-]+|-o) (?!-))?(?:\\.|'[^']*'|"(?:\\.|[^"\\])*"|\S)+/g) ?? [];
  const indent = ' '.repeat(head.length + 2);
  return (head + fill(words, width - indent.length - 2).join(` \\\n${indent}`)).split('\n');
}

/**
 * Wraps the long lines of a message with a hanging indent. As in Markdown, a line indented by four or more spaces is
 * code (a command, a quoted log) and is not wrapped.
 */
export function wrapMessage(text: string, width: number): string {
  const wrapped = text.replace(/^( *)(\S.*)/gm, (_, indent: string, words: string) => {
    if (indent.length >= 4) return indent + (words.startsWith('faultline ') ? runnable(words) : words);
    const line = indent + runnable(words);
    if (line.length <= width) return line;
    const hanging = indent.padEnd(2);
    return indent + wrap(words, width - hanging.length).join(`\n${hanging}`);
  });
  return inert(wrapped);
}

/** Formats a history value as JSON of at most `limit` characters. */
export function showValue(value: unknown, limit = 60): string {
  return clip(value === undefined ? '' : jsonOf(value), limit);
}
