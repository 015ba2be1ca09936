import { NS_PER_MS } from '../../../src/time/clock.js';
import type { FaultSpan } from '../../analysis/spans.js';
import { printable } from '../../shared/text.js';
import { CAPTION, captionsOf, faultLines, hiddenBefore, type Caption } from './captions.js';
import type { ShownOperation } from './cast.js';
import { columnsOf, type Columns, type PlacedLane } from './columns.js';
import type { Life } from './lives.js';
import { boxText, type BoxText } from './operation-text.js';
import { arrived } from './input.js';
import type { ShownMessage, Story } from './story.js';
import { layOutTime, type Moment, type TimeLayout } from './time-layout.js';

/** How far an item sticks out if it continues beyond the window, in pixels. */
const OUTSIDE = 14;
/** A gap between the finding's operations is marked as a fold if it hides at least this many messages. */
const FOLD_FROM = 6;
/** States that follow each other within this many pixels are drawn as one. */
const FLICKER = 2;
/** Pixels after which a caption is wrapped. */
const MAX_CAPTION = 600;

/** A message as a line from its sender towards its receiver. */
export interface Arrow extends ShownMessage {
  /** In words: `process 2 → n3`. */
  readonly between: string;
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
  readonly fate: 'arrived' | 'lost';
  /** Whether it was sent before the window, and whether it arrived after it. */
  readonly early: boolean;
  readonly late: boolean;
}

/** An operation as a box at its client's lane. */
export interface OperationBox extends ShownOperation {
  readonly text: BoxText;
  readonly x: number;
  readonly y1: number;
  readonly y2: number;
  /** Whether its invocation, and its completion, are in the window. */
  readonly begins: boolean;
  readonly ends: boolean;
}

/** The vertical extent of a fault, clipped to the window. */
export interface FaultBand {
  readonly fault: FaultSpan;
  /** Simultaneous faults are side by side. */
  readonly column: number;
  readonly y1: number;
  readonly y2: number;
  readonly begins: boolean;
  readonly ends: boolean;
}

/** A part of a node's lane in which its state stays the same. */
export interface Segment {
  readonly life: Life;
  readonly y1: number;
  readonly y2: number;
}

/** A story with everything positioned except its labels. */
export interface Scene extends Columns {
  readonly story: Story;
  readonly segments: readonly Segment[];
  readonly captions: readonly Caption[];
  readonly time: TimeLayout;
  readonly arrows: readonly Arrow[];
  readonly boxes: readonly OperationBox[];
  readonly bands: readonly FaultBand[];
  /** The ends of the lanes in pixels, slightly beyond the first and last events. */
  readonly top: number;
  readonly bottom: number;
  readonly height: number;
}

/** Lays out a story for a screen that is `width` pixels wide: time runs down, with a lane for each client and node. */
export function sceneOf(story: Story, width: number): Scene {
  const { fromNs, toNs } = story.window;
  const bars = faultColumns(story.faults);
  const columns = columnsOf(story, new Set(bars).size, width);
  const xOf = new Map(columns.lanes.map(({ id, x }) => [id, x]));
  const { time, captions } = rowsOf(story, columns);
  const top = time.top - OUTSIDE;
  const arrows = story.messages.map((shown) => arrowOf(shown, xOf, columns.lanes, story, time));
  const boxes = story.operations.map((shown): OperationBox => {
    const { invoke, completion } = shown.operation;
    const begins = invoke.time >= fromNs;
    const ends = completion !== undefined && completion.time <= toNs;
    const text = boxText(shown, columns.boxWidth);
    const y1 = begins ? time.y(invoke.time) : top;
    const y2 = Math.max(y1 + text.height, time.y(completion?.time ?? toNs) + (ends ? 0 : OUTSIDE));
    return { ...shown, text, x: xOf.get(shown.lane) ?? 0, y1, y2, begins, ends };
  });
  const bottom = Math.max(time.bottom + OUTSIDE, ...[...arrows, ...boxes].map(({ y2 }) => y2 + 6));
  return {
    ...columns,
    story,
    time,
    captions,
    arrows,
    boxes,
    top,
    bottom,
    segments: segmentsOf(story, time, top, bottom),
    bands: story.faults.map((fault, i) => ({
      fault,
      column: bars[i] ?? 0,
      begins: fault.from >= fromNs,
      ends: fault.ended && fault.to <= toNs,
      y1: fault.from >= fromNs ? time.y(fault.from) : top,
      y2: fault.ended && fault.to <= toNs ? time.y(fault.to) : bottom,
    })),
    height: bottom + 8,
  };
}

/** Formats a time in milliseconds. Shorter windows get more decimals. */
export function msText(timeNs: number, { fromNs, toNs }: Story['window']): string {
  return (timeNs / NS_PER_MS).toFixed(decimalsFor(toNs - fromNs));
}

function decimalsFor(windowNs: number): number {
  if (windowNs < 20 * NS_PER_MS) return 3;
  return windowNs < 1000 * NS_PER_MS ? 2 : 1;
}

function rowsOf(story: Story, { width, divide, boxWidth }: Columns): Pick<Scene, 'time' | 'captions'> {
  const room = Math.min(MAX_CAPTION, width - divide - 14);
  const faults = faultLines(story, room);
  const moments = [...momentsOf(story, boxWidth), ...[...faults.keys()].map((atNs) => ({ lane: 'faults', atNs }))];
  const hidden = hiddenBefore(
    story,
    [...new Set(moments.map(({ atNs }) => atNs))].sort((a, b) => a - b),
  );
  const isIdle = (ns: number): boolean =>
    story.operations.every(
      ({ operation: { invoke, completion } }) => ns <= invoke.time || ns > (completion?.time ?? Infinity),
    );
  const endsRetries = (ns: number): boolean =>
    story.routes.some(({ requests }) => requests.length > 1 && requests.at(-1)?.sentNs === ns);
  const time = layOutTime(moments, OUTSIDE + 6, stretchOf(story), (ns) => ({
    captions: (faults.get(ns)?.length ?? 0) * CAPTION.line,
    folded: story.folded && (endsRetries(ns) || (isIdle(ns) && (hidden.get(ns) ?? 0) >= FOLD_FROM)),
  }));
  return { time, captions: captionsOf(time, faults, hidden, room) };
}

function faultColumns(faults: readonly FaultSpan[]): readonly number[] {
  const until: number[] = [];
  return faults.map(({ from, to }) => {
    const free = until.findIndex((ns) => ns <= from);
    const column = free === -1 ? until.length : free;
    until[column] = to;
    return column;
  });
}

function segmentsOf({ lives, window }: Story, time: TimeLayout, top: number, bottom: number): readonly Segment[] {
  const segments: Segment[] = [];
  let wasBrief = false;
  for (const [i, life] of lives.entries()) {
    const y1 = life.fromNs === window.fromNs ? top : time.y(life.fromNs);
    const y2 = lives[i + 1]?.node === life.node ? time.y(life.toNs) : bottom;
    const merged = wasBrief && y2 - y1 < FLICKER ? segments.pop() : undefined;
    segments.push(
      merged ? { life: { ...life, process: 'running', role: 'changing' }, y1: merged.y1, y2 } : { life, y1, y2 },
    );
    wasBrief = y2 - y1 < FLICKER;
  }
  return segments;
}

/** Few arrows get more room, so that they are steeper and their labels lie apart. */
function stretchOf({ messages, folded }: Story): number {
  if (folded) return messages.length <= 12 ? 1.3 : 1;
  if (messages.length <= 40) return 1.7;
  return messages.length <= 100 ? 1.35 : 1.1;
}

/** All points in time that are drawn, with the space that their labels need. */
function momentsOf({ window, messages, notes, changes, operations }: Story, boxWidth: number): readonly Moment[] {
  const moments: Moment[] = [
    ...messages.flatMap(({ message }) => [
      { lane: message.from, atNs: message.sentNs },
      ...(arrived(message) ? [{ lane: message.to, atNs: message.arrivedNs }] : []),
    ]),
    ...notes.map(({ node, atNs }) => ({ lane: node, atNs, below: 16 })),
    ...changes.map(({ node, fromNs }) => ({ lane: node, atNs: fromNs, above: 10, below: 18 })),
    ...operations.flatMap((shown) => {
      const { invoke, completion } = shown.operation;
      return [
        { lane: `box ${shown.id}`, atNs: Math.max(invoke.time, window.fromNs), below: boxText(shown, boxWidth).height },
        { lane: `box ${shown.id}`, atNs: Math.min(completion?.time ?? Infinity, window.toNs) },
      ];
    }),
    ...[window.fromNs, window.toNs].map((atNs) => ({ lane: 'window', atNs })),
  ];
  return moments.filter(({ atNs }) => atNs >= window.fromNs && atNs <= window.toNs);
}

function arrowOf(
  shown: ShownMessage,
  xOf: ReadonlyMap<string, number>,
  lanes: readonly PlacedLane[],
  { window }: Story,
  time: TimeLayout,
): Arrow {
  const { from, to, sentNs } = shown.message;
  const x1 = xOf.get(from) ?? 0;
  const receiver = xOf.get(to) ?? 0;
  const early = sentNs < window.fromNs;
  const y1 = early ? time.top - OUTSIDE : time.y(sentNs);
  const name = (id: string): string => printable(lanes.find((lane) => lane.id === id)?.label ?? id);
  const ends = { ...shown, x1, y1, early, between: `${name(from)} → ${name(to)}` };
  if (!arrived(shown.message))
    return { ...ends, ...lossPoint(shown, x1, receiver, y1, lanes), fate: 'lost', late: false };
  const late = shown.message.arrivedNs > window.toNs;
  return {
    ...ends,
    x2: receiver,
    y2: late ? time.bottom + OUTSIDE : time.y(shown.message.arrivedNs),
    fate: 'arrived',
    late,
  };
}

/**
 * A lost message ends in the last gap before its receiver: in the middle if the network lost it, and at the receiver if
 * that was down.
 */
function lossPoint(
  { message }: ShownMessage,
  x1: number,
  receiver: number,
  y1: number,
  lanes: readonly PlacedLane[],
): { readonly x2: number; readonly y2: number } {
  const between = lanes.map(({ x }) => x).filter((x) => (x - x1) * (x - receiver) <= 0 && x !== receiver);
  const last = x1 < receiver ? Math.max(...between, x1) : Math.min(...between, x1);
  const share = message.lost === 'down' ? 0.9 : 0.6;
  return { x2: receiver + (last - receiver) * (1 - share), y2: y1 + 12 + between.length * 6 };
}
