import { groupBy } from '../../../src/history/group-by.js';

/** An event on a lane, and the space that it needs. */
export interface Moment {
  readonly lane: string;
  readonly atNs: number;
  /** Pixels to keep free above and below it on its lane. Both default to 0. */
  readonly above?: number;
  readonly below?: number;
}

/** A stretch without events that is drawn shorter than it was. */
export interface Break {
  /** The center of its mark, in pixels. */
  readonly y: number;
  readonly lengthNs: number;
  readonly untilNs: number;
}

/** What the gap before a moment must hold. */
export interface Gap {
  /** Pixels for captions directly above the moment. */
  readonly captions: number;
  /** Whether it is drawn as a break, however short it is. */
  readonly folded: boolean;
}

/** The vertical positions of the moments. */
export interface TimeLayout {
  /** Pixels from the top, clamped to the first and last moments. */
  readonly y: (timeNs: number) => number;
  readonly breaks: readonly Break[];
  /** The distinct times, in order. */
  readonly timesNs: readonly number[];
  readonly top: number;
  readonly bottom: number;
}

/**
 * In pixels: the minimum distance between moments on one lane and on any lanes, the maximum height of a gap, and the
 * height of a break.
 */
const LANE_STEP = 14;
const STEP = 4;
const GAP = 46;
const BREAK = 34;
/** The 80th-percentile gap is USUAL pixels high. A gap more than UNUSUAL times as long becomes a break. */
const USUAL = 24;
const UNUSUAL = 5;

/**
 * Places moments downward from `top`. Across all lanes, later moments are lower and simultaneous ones are level.
 * Distance is proportional to time only between nearby moments: long gaps shrink, and crowded lanes stretch. `stretch`
 * scales everything except the breaks.
 */
export function layOutTime(
  moments: readonly Moment[],
  top: number,
  stretch: number,
  gapBefore: (timeNs: number) => Gap,
): TimeLayout {
  const at = groupBy(moments, ({ atNs }) => atNs);
  const timesNs = [...at.keys()].sort((a, b) => a - b);
  const gaps = timesNs.slice(1).map((time, i) => time - (timesNs[i] ?? time));
  const usualNs = [...gaps].sort((a, b) => a - b)[Math.floor((gaps.length - 1) * 0.8)] ?? 1;
  /** For each lane, the height from which it is free. */
  const free = new Map<string, number>();
  const breaks: Break[] = [];
  const ys: number[] = [];
  timesNs.forEach((time, i) => {
    const here = at.get(time) ?? [];
    const before = ys[i - 1];
    const gapNs = gaps[i - 1] ?? 0;
    const { captions, folded } = gapBefore(time);
    const isBreak = folded || gapNs > usualNs * UNUSUAL;
    const gap = isBreak ? BREAK : stretch * Math.min(GAP, Math.max(STEP, (gapNs / usualNs) * USUAL));
    const belowPrevious = (before === undefined ? top : before + gap) + captions;
    const clearOfLanes = here.map(({ lane, above = 0 }) => (free.get(lane) ?? -Infinity) + above);
    const y = Math.max(belowPrevious, ...clearOfLanes);
    if (isBreak) breaks.push({ y: (y - captions + (before ?? y)) / 2, lengthNs: gapNs, untilNs: time });
    for (const { lane, below = 0 } of here)
      free.set(lane, Math.max(y + Math.max(LANE_STEP * stretch, below), free.get(lane) ?? -Infinity));
    ys.push(y);
  });
  return { y: (timeNs) => between(timesNs, ys, timeNs) ?? top, breaks, timesNs, top, bottom: ys.at(-1) ?? top };
}

/** Interpolates linearly between the two nearest times. */
function between(times: readonly number[], ys: readonly number[], time: number): number | undefined {
  let low = 0;
  let high = times.length - 1;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if ((times[middle] ?? 0) <= time) low = middle;
    else high = middle;
  }
  const t0 = times[low] ?? 0;
  const t1 = times[high] ?? 0;
  const y0 = ys[low];
  const y1 = ys[high];
  if (y0 === undefined || y1 === undefined || time <= t0) return y0;
  return time >= t1 || t1 === t0 ? y1 : y0 + ((time - t0) / (t1 - t0)) * (y1 - y0);
}
