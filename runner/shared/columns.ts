import { hang } from './text.js';

/** Columns of equal width, left-aligned. */
export function columns(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = rows[0]?.map((_, i) => rows.reduce((max, row) => Math.max(max, row[i]?.length ?? 0), 0)) ?? [];
  return rows.map((row) =>
    row
      .map((cell, i) => cell.padEnd(widths[i] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

/** Minimum width of a definition's text column. */
const MIN_TEXT_WIDTH = 36;

/** An indented term with its text wrapped in a second column. The text starts below a term that is too long. */
export function definition(term: string, termWidth: number, text: string, width: number): readonly string[] {
  const head = `  ${term}`;
  if (text === '') return [head];
  const indent = Math.max(6, Math.min(termWidth + 4, width - MIN_TEXT_WIDTH));
  return head.length + 2 <= indent
    ? hang(head.padEnd(indent), text, width)
    : [head, ...hang(' '.repeat(indent), text, width)];
}

/** Rows of a term and its text, aligned. */
export function definitions(rows: readonly (readonly string[])[], width: number): readonly string[] {
  const termWidth = Math.max(...rows.map(([term = '']) => term.length));
  return rows.flatMap(([term = '', text = '']) => definition(term, termWidth, text, width));
}
