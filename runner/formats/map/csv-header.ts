const SEPARATORS = [',', ';', '\t', '|'];
/** A header may follow this many lines of titles and comments. */
const MAX_TITLE_LINES = 10;
export const MIN_COLUMNS = 3;
/** A name has letters, and none of the punctuation of a log line. */
const COLUMN_NAME = /^\s*"?[#\s]*[\p{L}_][^"={}:]*"?\s*$/u;

/** What stands between two cells: the separator, and perhaps a space on either side. */
export interface Dialect {
  readonly separator: string;
  readonly hasSpaceBefore: boolean;
  readonly hasSpaceAfter: boolean;
}

/** The line that names the columns of a table. */
export interface Header extends Dialect {
  readonly line: number;
}

/** Finds the header at the beginning of a text. It must be the first line that has several fields. */
export function headerIn(text: string): Header | undefined {
  for (const [i, line] of text.split('\n', MAX_TITLE_LINES).entries()) {
    const cellsBy = (separator: string): string[] => line.split(separator).filter((cell) => !/^[\s"]*$/.test(cell));
    const separator = SEPARATORS.find((candidate) => cellsBy(candidate).length >= MIN_COLUMNS);
    if (separator === undefined) continue;
    if (!cellsBy(separator).every((cell) => COLUMN_NAME.test(cell))) return undefined;
    return { line: i + 1, ...dialectOf(line, separator) };
  }
  return undefined;
}

/** The header of a file that is known to be a table, although `headerIn` finds none. */
export function firstLineAsHeader(text: string): Header {
  const [line = ''] = text.split('\n', 1);
  const separator = SEPARATORS.find((candidate) => line.includes(candidate)) ?? ',';
  return { line: 1, ...dialectOf(line, separator) };
}

/** A space belongs to the separator only if the header has one beside every separator, as in `a, b, c`. */
function dialectOf(header: string, separator: string): Dialect {
  const names = header.split(separator);
  return {
    separator,
    hasSpaceBefore: names.slice(0, -1).every((name) => name.endsWith(' ')),
    hasSpaceAfter: names.slice(1).every((name) => name.startsWith(' ') || name.trim() === ''),
  };
}
