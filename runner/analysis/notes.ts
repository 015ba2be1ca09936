import { clocksNote, type LeaderNote } from '../../src/history/notes.js';
import type { Op } from '../../src/history/op.js';
import { isRace, type FaultScene } from '../../src/history/race-scenes.js';
import { namesNodes } from '../../src/history/node-groups.js';
import { PLAIN_NAMES, type NodeNames } from '../store/node-names.js';
import { cutOf, farSideWords, inGroup, isAimedAtPart } from './cut-words.js';

type FaultFacts = Pick<FaultScene, 'kind'> & Partial<FaultScene>;

/** ` (term 7)`. Empty if the number is only faultline's own count, which readers would take for the system's term. */
export function termWords({ term, counted }: LeaderNote): string {
  return counted === true ? '' : ` (term ${term})`;
}

/** A short description of a fault: `partition majority-minority: n1, n2 (reset)`, `kill one: volume2`. */
export function faultWords(nemesis: string, note: FaultFacts, names = PLAIN_NAMES): string {
  const { kind, targets = [], details: { drop, delayMs } = {}, scene } = note;
  const title = faultTitle(nemesis, note, names);
  if (isRace({ nemesis, kind })) return scene === undefined ? title : `${title}: ${names.text(scene.text)}`;
  const how = [...(typeof drop === 'string' ? [drop] : []), ...(typeof delayMs === 'number' ? [`${delayMs} ms`] : [])];
  const means = how.length === 0 ? '' : ` (${how.join(', ')})`;
  const cut = cutWords(nemesis, note, names);
  if (cut !== undefined) return cut + means;
  const whom = targets.length === 0 || namesNodes(kind) ? '' : `: ${names.list(targets)}`;
  return title + whom + means;
}

/** `kill leader`, with the group if the fault is aimed at one: `kill leader in rs0`. */
export function faultTitle(nemesis: string, { kind, details }: FaultFacts, names: NodeNames): string {
  return `${nemesis} ${names.kind(kind)}${inGroup(details)}`;
}

/** `partition: worker cut off from db`. Undefined unless it is such a cut, in a system with tiers or groups. */
export function cutWords(nemesis: string, note: FaultFacts, names: NodeNames): string | undefined {
  const cut = names.tiers.length > 0 || isAimedAtPart(note) ? cutOf(note) : undefined;
  if (cut === undefined) return undefined;
  const farSide = farSideWords(cut, note, names.nodes.length, (nodes) => names.list(nodes));
  return `${nemesis}: ${names.list(cut.side)} cut off from ${farSide}`;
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
export function clockReadings(events: readonly Op[]): ReadonlyMap<string, readonly Reading[]> {
  const notes = events.flatMap((op) => {
    const offsets = clocksNote(op);
    return offsets === undefined ? [] : [{ time: op.time, offsets }];
  });
  const nodes = [...new Set(notes.flatMap(({ offsets }) => Object.keys(offsets)))].sort((a, b) =>
    a.localeCompare(b, 'en', { numeric: true }),
  );
  return new Map(nodes.map((node) => [node, notes.map(({ time, offsets }) => ({ time, offsetMs: offsets[node] }))]));
}
