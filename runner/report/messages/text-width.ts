/** Character widths in ems, after DejaVu Sans, the widest of the common system fonts. */
const WIDTHS = [
  [/[ijlI.,:;'|\s/]/, 0.32],
  [/[!()[\]ftr-]/, 0.4],
  [/[mMW@%…\u3000-\u{10ffff}]/u, 1],
  [/[wA-Z#=+<>→&~^]/, 0.82],
] as const;

/** How much wider bold letters are. */
export const BOLD = 1.14;
/** The longest start of a text that ends in a space, a comma or the hyphen after a word. */
const UP_TO_LAST_BREAK = /^.+(?:[ ,]|(?<=\w)-)/;

/** Estimates the width of a text in the system's sans-serif font, in pixels, erring on the wide side. */
export function widthOf(text: string, fontSize: number): number {
  let ems = 0;
  for (const char of text) ems += WIDTHS.find(([chars]) => chars.test(char))?.[1] ?? 0.635;
  return ems * fontSize;
}

/**
 * Wraps a text into two lines of `width` pixels. The second is truncated if necessary, and empty if one line is enough.
 */
export function twoLines(text: string, width: number, fontSize: number): readonly [string, string] {
  const first = fit(text, width, fontSize);
  if (first === text) return [text, ''];
  // Breaking inside a word or number would change its meaning.
  const line = UP_TO_LAST_BREAK.exec(text.slice(0, first.length))?.[0];
  return line === undefined
    ? [first, '']
    : [line.trimEnd(), fit(text.slice(line.length).trimStart(), width, fontSize) || '…'];
}

/** Truncates a text to `width` pixels with an ellipsis. Returns an empty string if fewer than two characters fit. */
export function fit(text: string, width: number, fontSize: number): string {
  if (widthOf(text, fontSize) <= width) return text;
  let room = width - widthOf('…', fontSize);
  let fitting = '';
  for (const char of text) {
    room -= widthOf(char, fontSize);
    if (room < 0) break;
    fitting += char;
  }
  return fitting.length < 2 ? '' : `${fitting.trimEnd()}…`;
}
