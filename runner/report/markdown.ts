import { printable } from '../shared/text.js';

const SPECIAL_IN_MARKDOWN = /[\\`*_[\]<>|~&#$]/g;

/** Escapes untrusted text for a line of Markdown or a table cell. */
export function inline(text: string): string {
  return printable(text).replace(SPECIAL_IN_MARKDOWN, (char) => `\\${char}`);
}

/** Formats a code span that may contain backticks. */
export function code(text: string): string {
  const fence = '`'.repeat(longestTicks(text) + 1);
  return `${fence}${fence.length > 1 ? ' ' : ''}${printable(text)}${fence.length > 1 ? ' ' : ''}${fence}`;
}

export function fenced(text: string, language = 'text'): string {
  const fence = '`'.repeat(Math.max(3, longestTicks(text) + 1));
  return `${fence}${language}\n${text}\n${fence}\n`;
}

function longestTicks(text: string): number {
  return Math.max(0, ...[...text.matchAll(/`+/g)].map(([ticks]) => ticks.length));
}
