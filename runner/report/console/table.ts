import { clip } from '../../shared/text.js';

/** The minimum width of a clipped first column, in characters. */
const MIN_FIRST_WIDTH = 6;

/**
 * Aligns rows of plain text. The first row is the header, and `right` lists the indices of right-aligned columns. To
 * fit `width`, the gaps shrink first, then the first column is clipped, and only then the numbers.
 */
export function table(
  rows: readonly (readonly string[])[],
  options: { readonly right?: readonly number[]; readonly width: number },
): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  const sum = widths.reduce((total, width) => total + width, 0);
  const gap = sum + 2 * (widths.length - 1) <= options.width ? 2 : 1;
  const excess = Math.max(0, sum + gap * (widths.length - 1) - options.width);
  if (widths[0] !== undefined) widths[0] = Math.max(Math.min(MIN_FIRST_WIDTH, widths[0]), widths[0] - excess);
  return rows.map((row) => {
    const cells = row.map((cell, column) => {
      const width = widths[column] ?? 0;
      return options.right?.includes(column) === true ? cell.padStart(width) : clip(cell, width).padEnd(width);
    });
    return clip(cells.join(' '.repeat(gap)).trimEnd(), options.width);
  });
}
