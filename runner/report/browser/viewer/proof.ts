import { clip, showTime } from '../../../shared/text.js';
import { outline, paint, type Hatch } from './bars.js';
import { shortened, writeOnPaper } from './labels.js';
import { atNode, textOf, type Run } from './load.js';
import { innerWidth, type Plot, type Seen } from './plot.js';

/** In pixels: the heights of a row, its label and its bar, and the minimum width of a bar. */
const ROW = 30;
const LABEL = 16;
const BAR = 10;
const NARROWEST = 4;
/** The operations of a larger proof share rows, so that all fit on the screen of a phone. */
const MAX_ROWS = 10;
/** Longer names of keys and nodes would push the call out of its label. */
const NAME_CHARS = 12;

/** The height in pixels of the rows that show the proof of the selected finding. */
export function proofHeight({ finding }: Seen): number {
  return finding === undefined ? 0 : Math.min(MAX_ROWS, finding.operations.length) * ROW + 6;
}

/** Draws each operation of the proof in a row of its own, whatever the filter and the grouping are. */
export function drawProof(plot: Plot, top: number, hatch: Hatch): void {
  const { colors, view } = plot;
  for (const { operation, row, left, width, label } of layOut(plot)) {
    const y = top + row * ROW;
    const isCulprit = operation === view.finding?.culprit;
    paint(plot, left, width, y + LABEL, BAR, view.run.outcome[operation] ?? 0, true, hatch);
    if (isCulprit || operation === view.selected) outline(plot, left, width, y + LABEL - 2, BAR + 4, isCulprit);
    if (label !== undefined)
      writeOnPaper(plot, label.text, label.left, y + LABEL / 2 - 1, isCulprit ? colors.bad : colors.ink);
  }
  nameAbsent(plot, top);
}

/** An operation outside the visible range leaves its row empty, so a label at the edge says where it is. */
function nameAbsent(plot: Plot, top: number): void {
  const { run, finding, from, to } = plot.view;
  if (finding === undefined || finding.operations.length > MAX_ROWS) return;
  finding.operations.forEach((operation, row) => {
    const start = run.start[operation] ?? 0;
    const isLater = start > to;
    if (!isLater && (run.stop[operation] ?? 0) >= from) return;
    const when = `${isLater ? 'later' : 'earlier'}, at ${showTime(start * 1000, 2)}`;
    const label = labelOf(run, operation, finding.names?.[operation]);
    const text = shortened(plot, `${when} · ${label}`, innerWidth(plot) - 4);
    const left = isLater ? plot.right - 2 - plot.pen.measureText(text).width : plot.left + 2;
    writeOnPaper(plot, text, left, top + (row + 0.5) * ROW, plot.colors.soft);
  });
}

/** The operation whose bar or label is at a point; `y` counts from the first row of the proof. */
export function proofAt(plot: Plot, x: number, y: number): number | undefined {
  const inRow = layOut(plot).filter(({ row }) => row === Math.floor(y / ROW));
  const isHit = ({ left, width }: Extent): boolean => x >= left - NARROWEST && x <= left + width + NARROWEST;
  return (inRow.find(isHit) ?? inRow.find(({ label }) => label !== undefined && isHit(label)))?.operation;
}

interface Extent {
  readonly left: number;
  readonly width: number;
}

interface Placed extends Extent {
  readonly operation: number;
  readonly row: number;
  readonly label?: Extent & { readonly text: string };
}

/** Where operations share a row, the later ones get their labels first. */
function layOut(plot: Plot): readonly Placed[] {
  const { run, finding, from, to } = plot.view;
  const freeUntil = new Map<number, number>();
  return [...(finding?.operations ?? []).entries()].reverse().flatMap(([n, operation]): readonly Placed[] => {
    const start = run.start[operation] ?? 0;
    const stop = run.stop[operation] ?? 0;
    if (stop < from || start > to) return [];
    const left = Math.max(plot.left - NARROWEST, plot.x(start));
    const width = Math.max(NARROWEST, Math.min(plot.right + NARROWEST, plot.x(stop)) - left);
    const bar = { operation, row: n % MAX_ROWS, left, width };
    const limit = freeUntil.get(bar.row) ?? Infinity;
    if (left + ROW > limit) return [bar];
    const text = shortened(plot, labelOf(run, operation, finding?.names?.[operation]), innerWidth(plot) - 4);
    const textWidth = plot.pen.measureText(text).width;
    const textLeft = Math.max(plot.left + 2, Math.min(left, plot.right - 2 - textWidth));
    if (textLeft + textWidth > limit) return [bar];
    freeUntil.set(bar.row, textLeft - 10);
    return [{ ...bar, label: { text, left: textLeft, width: textWidth } }];
  });
}

/** For example "k1 at n4: read → null", after the name if there is one. */
function labelOf(run: Run, i: number, name?: string): string {
  const key = clip(textOf(run, run.key[i]), NAME_CHARS).replace(/^\d+$/, 'key $&');
  const node = clip(textOf(run, run.node[i]), NAME_CHARS);
  const place = key === '' || node === '' ? key + node : `${key} ${atNode(node)}`;
  const prefix = name === undefined ? '' : `${clip(name, NAME_CHARS)} · `;
  return `${prefix}${place && `${place}: `}${textOf(run, run.call[i])}`;
}
