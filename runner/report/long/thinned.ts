/** What an abridged page keeps of the timeline's tracks, clocks and logs. */
import { groupBy } from '../../../src/history/group-by.js';
import type { Reading } from '../../analysis/notes.js';
import type { NodeNames } from '../../store/node-names.js';
import type { Track } from '../browser/viewer/format.js';
import { MOST_SPANS, sharesOf } from '../charts/shares.js';
import type { PlacedLogs } from '../html/placed-logs.js';
import { NS_PER_MICRO } from '../html/tracks.js';
import type { Abridgement } from './abridgement.js';

/** Outside the stretches, a clock's line keeps its lowest and its highest point in each of this many columns. */
const CLOCK_COLUMNS = 300;

/** A track with many spans keeps those in the stretches, and elsewhere only their share of the time. */
export function thinnedTrack(track: Track, abridgement: Abridgement): Track {
  if (track.spans.length <= MOST_SPANS) return track;
  const { summary, room } = abridgement;
  // The row of a node's faults shows how much it suffered, and that of its roles how long it led.
  const counted = track.spans
    .filter(([, , , kind]) => kind !== 'leading' && kind !== 'follows')
    .map(([from, to]) => ({ from, to }));
  const inNs = ([from, to]: Track['spans'][number]) => ({ from: from * NS_PER_MICRO, to: to * NS_PER_MICRO });
  return {
    ...track,
    spans: abridgement.near(track.spans, room.spans, inNs),
    shares: sharesOf(counted, summary.step, summary.begun.length),
  };
}

export function thinnedReadings(readings: readonly Reading[], abridgement: Abridgement): readonly Reading[] {
  const { summary, room } = abridgement;
  const width = (summary.end * NS_PER_MICRO) / CLOCK_COLUMNS;
  const columns = groupBy(readings, ({ time }) => Math.floor(time / width));
  const near = abridgement.near(readings, room.readings, ({ time }) => ({ from: time, to: time }));
  const kept = new Set([...near, ...[...columns.values()].flatMap(extremesOf)]);
  return [...kept].sort((a, b) => a.time - b.time);
}

/** If the node never answered, any reading says so. */
function extremesOf(readings: readonly Reading[]): readonly Reading[] {
  const answered = readings.filter(({ offsetMs }) => offsetMs !== undefined);
  if (answered.length === 0) return readings.slice(0, 1);
  const furthest = (sign: number): Reading =>
    answered.reduce((most, each) => (sign * (each.offsetMs ?? 0) > sign * (most.offsetMs ?? 0) ? each : most));
  return [furthest(-1), furthest(1)];
}

/** Keeps the lines in the stretches, and counts the others as omitted. */
export function thinnedLogs(logs: PlacedLogs, abridgement: Abridgement, names: NodeNames): PlacedLogs {
  const { room } = abridgement;
  const lines = abridgement.near(logs.lines, room.logLines, ({ time }) => ({ from: time, to: time }));
  const kept = new Set(lines);
  const dropped = groupBy(
    logs.lines.filter((line) => !kept.has(line)),
    ({ source }) => names.source(source),
  );
  const omitted = new Map(Object.entries(logs.omitted));
  for (const [source, { length }] of dropped) omitted.set(source, (omitted.get(source) ?? 0) + length);
  return { lines, undated: logs.undated, omitted: Object.fromEntries(omitted) };
}
