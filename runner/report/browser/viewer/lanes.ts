/** Lays out the tracks. A node's roles and its faults share one lane. */
import type { Track } from './format.js';
import { innerWidth, type Plot } from './plot.js';
import { drawBaseline, drawStrip, drawTrack, summaryWords, TRACK, trackWords } from './tracks.js';

/** The height that the strip of a node's faults adds to its lane, in pixels. */
const STRIP = 7;
/** A node answers no poll in these states, so they take the place of its role. */
const SILENT_STATES: readonly string[] = ['killed', 'paused'];

export interface Lane {
  readonly track: Track;
  /** Set if `track` has the roles of a node. */
  readonly faults: Track | undefined;
  /** In pixels from the top of the first lane. */
  readonly top: number;
  readonly bottom: number;
}

export function lanesOf(tracks: readonly Track[]): readonly Lane[] {
  const lanes: Lane[] = [];
  tracks.forEach((track, n) => {
    if (tracks[n - 1]?.group === 'role') return;
    const faults = track.group === 'role' ? tracks[n + 1] : undefined;
    const top = lanes.at(-1)?.bottom ?? 0;
    lanes.push({ track, faults, top, bottom: top + TRACK + (faults === undefined ? 0 : STRIP) });
  });
  return lanes;
}

/** `origin` is the top of the first lane. */
export function drawLane(plot: Plot, { track, faults, top }: Lane, origin: number): void {
  const y = origin + top;
  if (track.group === 'node') drawBaseline(plot, y);
  if (faults === undefined) return drawTrack(plot, track, y);
  drawBand(plot, y);
  const isSilent = ([, , , kind]: Track['spans'][number]): boolean => SILENT_STATES.includes(kind);
  drawTrack(plot, { label: faults.label, group: 'node', spans: faults.spans.filter(isSilent) }, y);
  drawTrack(plot, track, y);
  drawStrip(plot, faults, y + TRACK - 1);
}

/** A faint band shows that the roles and the strip below them belong to one node. */
function drawBand(plot: Plot, top: number): void {
  const { pen, colors, left } = plot;
  pen.globalAlpha = 0.06;
  pen.fillStyle = colors.soft;
  pen.fillRect(left, top + 2, innerWidth(plot), TRACK + STRIP - 6);
  pen.globalAlpha = 1;
}

/** The tooltip of a lane at `x`, for what is within `reach` pixels. */
export function laneWords(plot: Plot, { track, faults }: Lane, x: number, reach: number): string {
  const wordsOf = (one: Track): string =>
    summaryWords(plot, one, x) ?? trackWords(one, plot.time(x - reach), plot.time(x + reach));
  return (faults === undefined ? [track] : [track, faults]).map(wordsOf).join('\n');
}
