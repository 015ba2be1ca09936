/** Reads the export `mayReach` from source code in any language, for the time before that code has run. */

/** The name, and all from there to the first string of its value, as in `= [`, `", List.of(` or `": []string{`. */
const OPENING = /^(?![ \t]*(?:\/\/|#|\/?\*))[^\n]*?\bmay_?reach\b["']?[^\n"'`;]*\s*/gim;
const STRINGS = /(["'`])([^\n"'`$]+)\1(?=\s*[,;)\]}]|[ \t]*$)\s*,?\s*/gmy;

/** The plain strings with which the value begins. A declaration in a comment does not count. */
export function declaredIn(source: string): readonly string[] {
  return [...source.matchAll(OPENING)].flatMap(({ 0: opening, index }) => {
    const strings = [...source.slice(index + opening.length).matchAll(STRINGS)];
    return strings.map(([, , text = '']) => text);
  });
}
