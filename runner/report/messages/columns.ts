import { groupBy } from '../../../src/history/group-by.js';
import type { Operation } from '../../../src/history/op.js';
import type { Lane, ShownOperation } from './cast.js';
import type { Story } from './story.js';

/** A lane and its position. A client's boxes are left of its x; in a folded diagram clients may share an x. */
export interface PlacedLane extends Lane {
  readonly x: number;
}

/** The horizontal layout of a diagram, in pixels. */
export interface Columns {
  readonly lanes: readonly PlacedLane[];
  /** Width of the time axis; 0 if there is no room for one. */
  readonly axis: number;
  readonly boxWidth: number;
  readonly nodeWidth: number;
  /** Where the clients end and the nodes' part begins. */
  readonly divide: number;
  readonly width: number;
}

/** The distance between the bars of concurrent faults, in pixels. */
export const FAULT_STEP = 6;
const COMPACT_BELOW = 600;
const COMPACT = { axis: 0, widest: 104, narrowest: 76, gap: 4, indent: 34, node: 48 };
const ROOMY = { axis: 70, widest: 190, narrowest: 128, gap: 12, indent: 70, node: 70 };
const UNFOLDED_NODE = 160;

/** Fits the lanes into `target` pixels, exceeding that only as far as needed to keep them readable. */
export function columnsOf(story: Story, faultBars: number, target: number): Columns {
  const { axis, widest, narrowest, gap, indent, node } = target < COMPACT_BELOW ? COMPACT : ROOMY;
  const columnOf = clientColumns(story);
  const count = new Set(columnOf.values()).size;
  const boxWidth = Math.round(Math.max(narrowest, Math.min(widest, (target * 0.32) / count)));
  const divide = axis + faultBars * FAULT_STEP + count * (boxWidth + gap);
  const nodes = Math.max(1, story.nodes.length);
  // Room for the labels of requests to the first node.
  const toNodes = story.folded ? Math.max(0, Math.min(indent, target - divide - nodes * node * 1.25)) : indent;
  const nodeWidth = Math.max(story.folded ? node : UNFOLDED_NODE, Math.floor((target - divide - toNodes) / nodes));
  const lanes = story.lanes.map((lane) => ({
    ...lane,
    x:
      lane.kind === 'client'
        ? divide - (columnOf.get(lane.id) ?? 0) * (boxWidth + gap)
        : divide + toNodes + (story.nodes.indexOf(lane.id) + 0.5) * nodeWidth,
  }));
  return { lanes, axis, boxWidth, nodeWidth, divide, width: Math.max(target, divide + toNodes + nodes * nodeWidth) };
}

/** The column of each client, counted from the nodes outwards. The operation at fault is next to the nodes. */
function clientColumns({ operations, culprit, folded }: Story): ReadonlyMap<string, number> {
  const columns = new Map<string, number>();
  const isBefore = (a: Operation, b: Operation): boolean => (a.completion?.time ?? Infinity) <= b.invoke.time;
  const rank = ({ operation, atFault }: ShownOperation): number => Number(atFault) + Number(operation === culprit);
  for (const [client, shown] of groupBy(
    operations.toSorted((a, b) => rank(b) - rank(a)),
    ({ lane }) => lane,
  )) {
    const taken = operations
      .filter(({ operation: a }) => !folded || shown.some(({ operation: b }) => !isBefore(a, b) && !isBefore(b, a)))
      .map(({ lane }) => columns.get(lane));
    let column = 0;
    while (taken.includes(column)) column++;
    columns.set(client, column);
  }
  return columns;
}
