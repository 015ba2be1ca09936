import { clocksNote, type LeaderNote } from '../../src/history/notes.js';
import type { Op } from '../../src/history/op.js';
import { isRace, type FaultScene } from '../../src/history/race-scenes.js';
import { namesNodes } from '../../src/history/node-groups.js';

/** ` (term 7)`. Empty if the number is only faultline's own count, which readers would take for the system's term. */
export function termWords({ term, counted }: LeaderNote): string {
  return counted === true ? '' : ` (term ${term})`;
}

/** A short description of a fault: `partition majority-minority: n1, n2 (reset)`. */
export function faultWords(nemesis: string, note: Pick<FaultScene, 'kind'> & Partial<FaultScene>): string {
  const { kind, targets = [], details: { drop, delayMs } = {}, scene } = note;
  if (isRace({ nemesis, kind })) return `${nemesis} ${kind}${scene === undefined ? '' : `: ${scene.text}`}`;
  const how = [...(typeof drop === 'string' ? [drop] : []), ...(typeof delayMs === 'number' ? [`${delayMs} ms`] : [])];
  const whom = targets.length === 0 || namesNodes(kind) ? '' : `: ${targets.join(', ')}`;
  return `${nemesis} ${kind}${whom}${how.length === 0 ? '' : ` (${how.join(', ')})`}`;
}

/**
 * A node's clock offset from `time` on, in nanoseconds since the run began. The offset is undefined if the node did not
 * answer.
 */
export interface Reading {
  readonly time: number;
  readonly offsetMs: number | undefined;
}

/** The readings by node, sorted by name. A node that is missing from a note did not answer. */
export function clockReadings(ops: readonly Op[]): ReadonlyMap<string, readonly Reading[]> {
  const notes = ops.flatMap((op) => {
    const offsets = clocksNote(op);
    return offsets === undefined ? [] : [{ time: op.time, offsets }];
  });
  const nodes = [...new Set(notes.flatMap(({ offsets }) => Object.keys(offsets)))].sort((a, b) =>
    a.localeCompare(b, 'en', { numeric: true }),
  );
  return new Map(nodes.map((node) => [node, notes.map(({ time, offsets }) => ({ time, offsetMs: offsets[node] }))]));
}
