import type { DrawnOperation } from '../../explain/page-data.js';
import type { View } from './view.js';

/** Sizes in pixels: heights, the margin beside the diagram, a badge's radius, the width of a small character. */
export const SIZE = { axis: 36, states: 34, edge: 14, badge: 8, char: 6.7 } as const;

/** The width of a character in a large label. */
const LARGE_CHAR = 8.5;
/** Heights of a lane of the proof. Below `roomy` it holds only one line of text. */
const LANE = { least: 15, largeText: 20, roomy: 44, most: 60 } as const;
const NARROW = 600;

/** The space for the diagram and its gutter, in pixels. */
interface Room {
  readonly width: number;
  readonly height: number;
}

/** The height of a lane and of its bars, the margin above a bar, where labels go and their characters' width. */
interface Lanes {
  readonly lane: number;
  readonly bar: number;
  readonly top: number;
  readonly labels: 'inside' | 'above' | 'gutter';
  readonly char: number;
}

interface Scale {
  readonly width: number;
  /** The position of an event by its rank; a fraction lies between two events. */
  readonly xAt: (rank: number) => number;
  readonly barEnd: (op: DrawnOperation) => number;
}

/** Where things go, in pixels. */
export interface Layout extends Lanes, Scale {
  readonly view: View;
  /** The width of the gutter, and of the part that names the lanes. */
  readonly gutter: number;
  readonly names: number;
  readonly height: number;
  readonly lanesBottom: number;
  readonly barTop: (lane: number) => number;
}

/** Fits the proof into the room as far as it stays readable. With the other operations, the diagram may scroll. */
export function layOut(view: View, room: Room): Layout {
  const { lanes, orders, operations } = view.data;
  const strip = orders.length > 0 ? SIZE.states + 8 : 6;
  const fitting = Math.floor((room.height - SIZE.axis - strip) / lanes.length);
  // A small proof stays roomy even in a low window.
  const lane = Math.max(lanes.length <= 4 ? LANE.roomy : LANE.least, Math.min(LANE.most, fitting));
  const longest = operations.reduce((most, { call }) => Math.max(most, call.length), 0);
  const char = room.width < NARROW || lane < LANE.largeText ? SIZE.char : LARGE_CHAR;
  const labelWidth = !view.showsAll && lane < LANE.roomy ? longest * char + 16 : 0;
  const names = room.width < NARROW ? 58 : 104;
  const gutter = Math.round(Math.min(room.width * 0.6, names + labelWidth));
  const scale = scaleOf(view, room.width - gutter);
  const sizes = lanesOf(view, lane, char, scale);
  const lanesBottom = SIZE.axis + lanes.length * sizes.lane;
  const barTop = (index: number): number => SIZE.axis + index * sizes.lane + sizes.top;
  return { view, gutter, names, ...scale, ...sizes, lanesBottom, height: lanesBottom + strip, barTop };
}

function lanesOf(view: View, lane: number, gutterChar: number, { xAt, barEnd }: Scale): Lanes {
  if (view.showsAll) return { lane: 48, bar: 24, top: 6, labels: 'inside', char: SIZE.char };
  if (lane < LANE.roomy) return { lane, bar: 10, top: (lane - 10) / 2, labels: 'gutter', char: gutterChar };
  return view.data.operations.every((op) => op.call.length * LARGE_CHAR + 24 <= barEnd(op) - xAt(op.begin))
    ? { lane, bar: 32, top: (lane - 36) / 2, labels: 'inside', char: LARGE_CHAR }
    : { lane, bar: 12, top: lane / 2 + 3, labels: 'above', char: LARGE_CHAR };
}

function scaleOf(view: View, room: number): Scale {
  const { width, xs } = view.realTime ? placeByTime(view, room) : placeByOrder(view, room);
  const xAt = (rank: number): number => {
    const from = xs[Math.floor(rank)] ?? 0;
    return from + ((xs[Math.ceil(rank)] ?? from) - from) * (rank % 1);
  };
  return { width, xAt, barEnd: ({ begin, end }) => (end < 0 ? width - 1 : Math.max(xAt(end), xAt(begin) + 3)) };
}

function placeByOrder({ data: { places }, showsAll }: View, room: number): { width: number; xs: readonly number[] } {
  const last = places.at(-1) ?? 1;
  const width = showsAll ? Math.max(room, last + 2 * SIZE.edge) : room;
  return { width, xs: places.map((place) => SIZE.edge + (place / last) * (width - 2 * SIZE.edge)) };
}

function placeByTime(view: View, width: number): { width: number; xs: readonly number[] } {
  const { operations, events } = view.data;
  const tail = operations.some(({ end }) => end < 0) ? 60 : 10;
  const scale = (width - 2 * SIZE.edge - tail) / Math.max(1, view.timeNs(-1) - view.timeNs(0));
  return { width, xs: [...events.map(([, time]) => SIZE.edge + (time - view.timeNs(0)) * scale), width - SIZE.edge] };
}
