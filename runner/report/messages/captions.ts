import { groupBy } from '../../../src/history/group-by.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { plural, printable, showMs } from '../../shared/text.js';
import { faultWords } from '../../analysis/notes.js';
import type { Story } from './story.js';
import { fit, twoLines } from './text-width.js';
import type { TimeLayout } from './time-layout.js';

/** Font size and line height of captions, in pixels. */
export const CAPTION = { font: 10.5, line: 15 } as const;

/** A line of text across the nodes' lanes. */
export interface Caption {
  readonly kind: 'fault' | 'gap' | 'fold';
  readonly text: string;
  /** The baseline. */
  readonly y: number;
}

type LinesByTime = ReadonlyMap<number, readonly string[]>;

/** The lines that announce the start and end of faults, by time, at most `room` pixels wide. */
export function faultLines({ faults, nodes, window }: Story, room: number): LinesByTime {
  const events = faults.flatMap(({ nemesis, note, label, from, to, ended }) => {
    const links = note.scene === undefined ? linksText(note.grudge, nodes) : '';
    const name = links === '' ? label : `${faultWords(nemesis, { kind: note.kind })}: ${links}`;
    // The next scene of a steered election says that this one has ended.
    const goesOn = note.scene !== note.race?.scenes.at(-1);
    const end = goesOn ? [] : [{ atNs: to, text: `fault ends: ${note.scene ? `${nemesis} ${note.kind}` : label}` }];
    if (ended && to === window.fromNs) return end;
    const start = {
      atNs: Math.max(from, window.fromNs),
      text: `fault${from < window.fromNs ? ' in force' : ''}: ${name}`,
    };
    return ended && to <= window.toNs ? [start, ...end] : [start];
  });
  const linesOf = ({ text }: { readonly text: string }): readonly string[] =>
    twoLines(printable(text), room, CAPTION.font).filter((line) => line !== '');
  return new Map([...groupBy(events, ({ atNs }) => atNs)].map(([atNs, group]) => [atNs, group.flatMap(linesOf)]));
}

/** For each of the sorted `timesNs`, how many messages that are not drawn were sent since the time before. */
export function hiddenBefore({ sent, messages }: Story, timesNs: readonly number[]): ReadonlyMap<number, number> {
  const drawn = new Set(messages.map(({ message }) => message));
  const counts = new Map<number, number>();
  let next = 1;
  for (const message of sent) {
    while ((timesNs[next] ?? Infinity) <= message.sentNs) next++;
    const time = timesNs[next];
    if (time !== undefined && !drawn.has(message) && message.sentNs >= (timesNs[0] ?? 0))
      counts.set(time, (counts.get(time) ?? 0) + 1);
  }
  return counts;
}

/** Places the lines about faults above their moments, and says at each break in time what it hides. */
export function captionsOf(
  time: TimeLayout,
  faults: LinesByTime,
  hidden: ReadonlyMap<number, number>,
  room: number,
): readonly Caption[] {
  return [
    ...[...faults].flatMap(([atNs, lines]) =>
      lines.map((text, i): Caption => ({
        kind: 'fault',
        text,
        y: time.y(atNs) - 6 - (lines.length - 1 - i) * CAPTION.line,
      })),
    ),
    ...time.breaks.map(({ y, lengthNs, untilNs }): Caption => {
      const count = hidden.get(untilNs) ?? 0;
      const text = `${showMs(lengthNs / NS_PER_MS)}${count === 0 ? '' : `, ${plural(count, 'message')}`} folded`;
      return { kind: count === 0 ? 'gap' : 'fold', text: fit(text, room, CAPTION.font), y: y + 4 };
    }),
  ];
}

/**
 * Describes the links that a fault cuts: the groups of a partition (`n1 | n2 n3`), or which nodes cannot hear which.
 * Empty if no link is cut.
 */
export function linksText(
  grudge: Readonly<Record<string, readonly string[]>> | undefined,
  nodes: readonly string[],
): string {
  if (grudge === undefined) return '';
  const cut = (from: string, to: string): boolean => grudge[to]?.includes(from) === true;
  const deaf = nodes.filter((to) => nodes.some((from) => cut(from, to)));
  if (deaf.length === 0) return '';
  const groups: string[][] = [];
  for (const node of nodes) {
    const group = groups.find(([first]) => first !== undefined && !cut(first, node) && !cut(node, first));
    if (group === undefined) groups.push([node]);
    else group.push(node);
  }
  const groupOf = (node: string): number => groups.findIndex((group) => group.includes(node));
  const isPartition = nodes.every((a) => nodes.every((b) => a === b || cut(a, b) === (groupOf(a) !== groupOf(b))));
  if (isPartition) return groups.map((group) => group.join(' ')).join(' | ');
  return deaf.map((to) => `${to} does not hear ${nodes.filter((from) => cut(from, to)).join(' ')}`).join('; ');
}
