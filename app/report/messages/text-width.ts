/** Character widths in ems, after DejaVu Sans, the widest of the common system fonts. */
const WIDTHS = [
  [/[ijlI.,:;'|\s/]/, 0.32],
  [/[!()[\]ftr-]/, 0.4],
  [/[mMW@%…\u3000-\u{10ffff}]/u, 1],
  [/[wA-Z#=+<>→&~^]/, 0.82],
] as const;

/** How much wider bold letters are. */
export const BOLD = 1.14;

/** About how many pixels a text takes in the system's sans-serif face; somewhat too many rather than too few. */
export function widthOf(text: string, fontSize: number): number {
  let ems = 0;
  for (const char of text) ems += WIDTHS.find(([chars]) => chars.test(char))?.[1] ?? 0.635;
  return ems * fontSize;
}

/**
 * Breaks a text into two lines of a width in pixels, the second cut if need be; the second is empty if one is enough.
 */
export function twoLines(text: string, width: number, fontSize: number): readonly [string, string] {
  const first = fit(text, width, fontSize);
  if (first === text) return [text, ''];
  // Breaking a word or a number would show something else.
  const line = /^.+(?:[ ,]|(?<=\w)-)/.exec(text.slice(0, first.length))?.[0];
  return line === undefined
    ? [first, '']
    : [line.trimEnd(), fit(text.slice(line.length).trimStart(), width, fontSize) || '…'];
}

/**
 * Cuts a text to a width in pixels, with an ellipsis if something is cut; empty where not even two characters have
 * room.
 */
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
