/** The pieces of Markdown that the generated pages are made of. */

/** Headings, paragraphs and tables. Empty ones are dropped. */
export type Blocks = readonly string[];

export function code(text: string): string {
  return `\`${text}\``;
}

export function definitions(title: string, terms: Readonly<Record<string, string>>): string {
  return table(
    [title, 'description'],
    Object.entries(terms).map(([name, text]) => [code(name), text]),
  );
}

/** Returns an empty block if there are no rows. */
export function table(head: Blocks, rows: readonly Blocks[]): string {
  const line = (cells: Blocks): string => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  const rule = `${'|---'.repeat(head.length)}|`;
  return rows.length === 0 ? '' : [line(head), rule, ...rows.map(line)].join('\n');
}
