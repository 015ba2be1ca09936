/** The statements of a stepped round on the console, with a column for each call. */
import { textWidth, type Layout } from '../../shared/answer.js';
import { painter, type Style } from '../../shared/style.js';
import { clip, hang, printable } from '../../shared/text.js';
import type { Explained } from '../../store/stepping.js';
import { traceCaption, traceRows, traceTitles, type TraceRow } from '../app-trace.js';

const INDENT = '    ';
const DIVIDER = ' │ ';
const HANGING = '  ';
/** The places to break a statement, the best first. */
const BREAKS = [
  /(?<!\]) (?=→|(?:FROM|SET|WHERE|VALUES|ON|DO|FOR|ORDER|RETURNING|INNER|LEFT|\(SELECT) )/i,
  /(?<=,) | (?=(?:AND|OR) |\()/i,
  / /,
];

export function traceLines(trace: Explained, { columns, color }: Layout): readonly string[] {
  const paint = painter(color);
  const width = textWidth(columns);
  const [first = '', second] = traceTitles(trace).map(printable);
  const rows = traceRows(trace);
  const room = width - INDENT.length - HANGING.length;
  const leftWidth = second === undefined ? room : leftWidthOf(first, rows, room - DIVIDER.length);
  const rightWidth = room - DIVIDER.length - leftWidth;

  const line = (left: string, right: string, style: Style | undefined): string => {
    const painted = (text: string): string => (style === undefined ? text : paint(style, text));
    const padding = ' '.repeat(Math.max(0, leftWidth - left.length));
    const rest = second === undefined ? '' : padding + DIVIDER + painted(right);
    return (INDENT + HANGING + painted(left) + rest).trimEnd();
  };
  const body = rows.flatMap((row) =>
    row.by === 'first'
      ? cellLines(row, leftWidth).map((text) => line(text, '', styleOf(row)))
      : cellLines(row, rightWidth).map((text) => line('', text, styleOf(row))),
  );
  return [
    '',
    line(clip(first, leftWidth), clip(second ?? '', rightWidth), 'bold'),
    ...body,
    ...hang(INDENT + HANGING, traceCaption(trace), width).map((text) => paint('dim', text)),
    '',
    ...hang(INDENT, printable(trace.story), width),
    ...(trace.cure === undefined ? [] : hang(INDENT, `Usual cure: ${printable(trace.cure)}`, width)),
  ];
}

/** Each column may take half of the room, and what the other one does not need. */
function leftWidthOf(title: string, rows: readonly TraceRow[], room: number): number {
  const needOf = (side: TraceRow['by']): number =>
    Math.max(title.length, ...rows.filter(({ by }) => by === side).map((row) => textOf(row).length));
  return Math.min(needOf('first'), Math.max(Math.floor(room / 2), room - needOf('second')));
}

function textOf(row: TraceRow): string {
  if ('remark' in row) return `(${row.remark})`;
  const { text, result } = row.statement;
  const statement = row.database === undefined ? text : `[${row.database}] ${text}`;
  return printable(result === undefined ? statement : `${statement} → ${result}`);
}

function cellLines(row: TraceRow, width: number): readonly string[] {
  const text = textOf(row);
  if (text.length <= width) return [text];
  return broken(text, width - HANGING.length, BREAKS).map((line, i) => (i === 0 ? line : HANGING + line));
}

/** Breaks a text at the first kind of place, and what is still too long at the next. */
function broken(text: string, width: number, [place, ...others]: readonly RegExp[]): readonly string[] {
  if (text.length <= width) return [text];
  if (place === undefined) return text.match(new RegExp(`.{1,${width}}`, 'gu')) ?? [];
  const lines: string[] = [];
  for (const piece of text.split(place)) {
    const joined = `${lines.at(-1)} ${piece}`;
    if (lines.length > 0 && joined.length <= width) lines[lines.length - 1] = joined;
    else lines.push(...broken(piece, width, others));
  }
  return lines;
}

function styleOf(row: TraceRow): Style | undefined {
  if ('remark' in row) return 'yellow';
  if (row.statement.isError) return 'red';
  return row.statement.mark === 'unsent' ? 'dim' : undefined;
}
