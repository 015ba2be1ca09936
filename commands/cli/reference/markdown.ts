/** The pieces of Markdown that the generated pages are made of. */
import { MEBIBYTE } from '../../../src/text-file.js';
import { wrap } from '../../../runner/shared/text.js';

/** Headings, paragraphs and tables. Empty ones are dropped. */
export type Blocks = readonly string[];

const GIBIBYTE = 1024 * MEBIBYTE;
const WIDTH = 120;
/** The space between a number and its unit, at which no line may end. */
const BEFORE_UNIT = /(?<=\d) (?=(ms|s|min|h|[KMG]i?B)\b)/g;

export function markdownOf(blocks: Blocks): string {
  return `${blocks.filter(Boolean).map(wrapped).join('\n\n')}\n`;
}

function wrapped(block: string): string {
  const keepsLines = /^(\||- |```)/.test(block);
  if (keepsLines) return block;
  return wrap(block.replace(BEFORE_UNIT, '\0'), WIDTH).join('\n').replaceAll('\0', ' ');
}

export function code(text: string): string {
  return text.includes('`') ? `\`\` ${text} \`\`` : `\`${text}\``;
}

export function list(items: Blocks): string {
  return items.map((item) => `- ${item}`).join('\n');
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

/** A limit in the largest binary unit that divides it: `64 MiB`. */
export function showSize(bytes: number): string {
  return bytes % GIBIBYTE === 0 ? `${bytes / GIBIBYTE} GiB` : `${bytes / MEBIBYTE} MiB`;
}

export function showShare(share: number): string {
  return `${Math.round(100 * share)}%`;
}
