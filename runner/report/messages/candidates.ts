import { printable } from '../../shared/text.js';
import { alongLine, type Box } from './occupied.js';
import type { PlacedLane } from './columns.js';
import type { Arrow, Scene } from './scene.js';
import { BOLD, fit, twoLines, widthOf } from './text-width.js';

/** A possible position for a label. */
export interface Candidate {
  /** One line, or two separated by a newline. */
  readonly text: string;
  /** The anchor on the baseline, in pixels: the center of a message label, or the near end of any other. */
  readonly x: number;
  readonly y: number;
  /** Degrees. */
  readonly angle: number;
  readonly anchor: 'start' | 'middle' | 'end';
  /** The area that the label would cover. */
  readonly boxes: readonly Box[];
  /** The penalty for this position. Covering one arrow costs 1. */
  readonly cost: number;
}

/** The font sizes of message labels, as in the style sheet, and their margin on either side of a lane, in pixels. */
const MESSAGE_FONT = 11;
const CARRYING_FONT = 10.5;
const BESIDE_LANE = 7;
/** The widest label beside a node, in pixels. */
const SIDE_ROOM = 170;
/** The distance between the two lines of a label, in pixels. */
export const SECOND_LINE = 13;
const QUOTED_FIELD_NAME = /"(\w+)":/g;

/** The full text of a message. */
export function messageText({ message: { sort, detail } }: Pick<Arrow, 'message'>): string {
  return printable(detail === undefined || detail === '' ? sort : `${sort} ${detail}`);
}

/**
 * Positions along an arrow: in each gap between lanes, above and below the line, centered and toward either end. The
 * text is truncated to fit, or reduced to the message type if necessary.
 */
export function arrowCandidates(arrow: Arrow, lanes: readonly PlacedLane[], bold: boolean): readonly Candidate[] {
  const { x1, y1, x2, y2, message } = arrow;
  const font = bold ? CARRYING_FONT * BOLD : MESSAGE_FONT;
  const aside = bold && !arrow.carries ? 4 : 0;
  const left = Math.min(x1, x2);
  const right = Math.max(x1, x2);
  const xs = [...new Set([left, ...lanes.map(({ x }) => x).filter((x) => x > left && x < right), right])].sort(
    (a, b) => a - b,
  );
  const gaps = xs.slice(1).map((to, i) => [xs[i] ?? to, to] as const);
  const fromSender = x2 > x1 ? gaps : [...gaps].reverse();
  // As a last resort a label may cross lanes.
  const spans = gaps.length > 1 ? [...fromSender, [left, right] as const] : fromSender;
  const withoutQuotes = messageText(arrow).replace(QUOTED_FIELD_NAME, '$1:');
  const slope = (y2 - y1) / (x2 - x1);
  const stretch = Math.hypot(1, slope);
  return spans.flatMap(([from, to], order) => {
    const room = (to - from - 2 * BESIDE_LANE) * stretch;
    return [withoutQuotes, printable(message.sort)].flatMap((wording, shorter) => {
      const text = fit(wording, room, font);
      if (text === '' || (text !== wording && text.length <= Math.min(message.sort.length, 6))) return [];
      const spare = (room - widthOf(text, font)) / stretch / 2;
      const cut = cutCost(text, wording, message.sort);
      return [0, -0.6, 0.6, -1, 1].flatMap((shift) =>
        [-4, 12].map((off, side) => {
          const x = (from + to) / 2 + spare * shift;
          const cost = aside + order * 0.4 + shorter * 6 + cut + side * 0.5 + Math.abs(shift) * 0.3;
          return along({ x, y: y1 + (x - x1) * slope, slope, off, text, font, cost });
        }),
      );
    });
  });
}

/** The more of its wording a label loses, the more it costs. It costs most if little but the message type is left. */
function cutCost(text: string, wording: string, sort: string): number {
  if (text === wording) return 0;
  if (text.length <= sort.length + 2) return 7;
  return 5 - (4 * text.length) / wording.length;
}

/** Positions beside the cross of a lost message, preferably on the side away from its line. */
export function lossCandidates({ x1, x2, y2 }: Arrow, full: string): readonly Candidate[] {
  const text = fit(full, 90, 10.5);
  const onward = x2 < x1 ? -8 : 8;
  return [4, 14, -6].flatMap((dy, i) =>
    [onward, -onward].map((dx, side) => flat([x2, dx], y2 + dy, text, 10.5, i * 0.6 + side * 0.4)),
  );
}

/** Positions beside a node's lane at a given time. */
export function sideCandidates(
  { lanes, time, width, divide }: Scene,
  node: string,
  atNs: number,
  full: string,
  font: number,
): readonly Candidate[] {
  const lane = lanes.find(({ id, kind }) => id === node && kind === 'node');
  if (lane === undefined || full === '') return [];
  const y = time.y(atNs);
  return [9, -9].flatMap((dx, side) => {
    const room = Math.min(SIDE_ROOM, (dx > 0 ? width - lane.x : lane.x - divide) - 2 * BESIDE_LANE);
    const [first, second] = twoLines(full, room, font);
    const text = second === '' ? first : `${first}\n${second}`;
    const wrapCost = second === '' ? 0 : 4;
    const cut = text.endsWith('…') ? 20 : wrapCost;
    return text === ''
      ? []
      : [13, 4, -6, 24].map((dy, i) => flat([lane.x, dx], y + dy, text, font, i * 0.4 + side * 0.3 + cut));
  });
}

/** Horizontal text that starts to the right of a point or ends to its left. */
function flat([at, dx]: readonly [number, number], y: number, text: string, font: number, cost: number): Candidate {
  const lines = text.split('\n');
  const width = Math.max(...lines.map((line) => widthOf(line, font)));
  const toRight = dx > 0;
  const x = at + dx;
  const height = font + 3 + (lines.length - 1) * SECOND_LINE;
  const box = { x: toRight ? x : x - width, y: y - font, width, height };
  return { text, x, y, angle: 0, anchor: toRight ? 'start' : 'end', boxes: [box], cost };
}

interface Along extends Pick<Candidate, 'x' | 'y' | 'text' | 'cost'> {
  readonly slope: number;
  /** The downward offset from the line to the baseline. */
  readonly off: number;
  readonly font: number;
}

/** Text along a line, centered on a point. */
function along({ x, y, slope, off, text, font, cost }: Along): Candidate {
  const angle = Math.atan(slope);
  const half = widthOf(text, font) / 2;
  const dx = Math.cos(angle);
  const dy = Math.sin(angle);
  const bx = x - dy * off;
  const by = y + dx * off;
  // The center of the letters is above the baseline.
  const mx = bx + dy * 4;
  const my = by - dx * 4;
  const boxes = alongLine([mx - dx * half, my - dy * half], [mx + dx * half, my + dy * half], (MESSAGE_FONT + 2) / dx);
  return { text, x: bx, y: by, angle: (angle * 180) / Math.PI, anchor: 'middle', boxes, cost };
}
