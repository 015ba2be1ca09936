/** Finds the places where one of faultline's own sentences mentions a node, and leaves the user's data alone. */

/** A quotation mark that no backslash escapes. */
const QUOTE = /(?<!\\)"/g;
const BEFORE_OPENING = /^[\s([{=:,]?$/;
const AFTER_CLOSING = /^[\s.,;)\]}]?$/;
const CODE = /(`[^`]*`)/;
/** A message quotes a log or a command in lines that are indented this far. */
const QUOTED_LINE = /^( {4}|\t)/;

/** `n2` as a word of its own: not in a path, an address or a longer name, and not as the argument of a command. */
export const MENTION = /(?<![\w./\\:=+@'$-]|--[\w-]+ |faultline \w+ )n[1-9]\d*(?![\w/\\=+@-]|[.:]\w| = )/g;

/** Changes a text outside of quotation marks, backticks and quoted lines. */
export function outsideQuotes(text: string, change: (words: string) => string): string {
  const outsideCode = (words: string): string => atEvenPositions(words.split(CODE), change);
  return text
    .split('\n')
    .map((line) => (QUOTED_LINE.test(line) ? line : atEvenPositions(splitAtQuotes(line), outsideCode)))
    .join('\n');
}

function atEvenPositions(parts: readonly string[], change: (part: string) => string): string {
  return parts.map((part, i) => (i % 2 === 0 ? change(part) : part)).join('');
}

/**
 * Returns the unquoted and the quoted parts of a line in turns. A quoted log line may have quotes of its own. A quote
 * that was shortened may have no end, and then lasts for the rest of the line.
 */
function splitAtQuotes(line: string): readonly string[] {
  const borders = [0];
  let depth = 0;
  for (const { index } of line.matchAll(QUOTE)) {
    if (depth === 0) borders.push(index);
    const isNested = BEFORE_OPENING.test(line.charAt(index - 1)) && !AFTER_CLOSING.test(line.charAt(index + 1));
    depth += depth === 0 || isNested ? 1 : -1;
    if (depth === 0) borders.push(index + 1);
  }
  return borders.map((start, i) => line.slice(start, borders[i + 1]));
}
