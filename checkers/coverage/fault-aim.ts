/** Says which part of a system a fault hit, and whether the user chose that part. */
import { namesNodes, type CheckContext, type RecordedFault } from '../../src/internal.js';

/** The partitions that cut only the links between named nodes. Neither side is more of a target than the other. */
const BETWEEN_NAMED = /^(between|from-to):/;

export function isBetweenNamed({ kind }: RecordedFault): boolean {
  return BETWEEN_NAMED.test(kind);
}

/** Whether a fault was aimed at one of these nodes. */
export function hits(fault: RecordedFault, nodes: readonly string[]): boolean {
  return struckBy(fault).some((node) => nodes.includes(node));
}

/** A plug-in's fault need not name its targets, and may then have hit any node. */
export function mayHit(fault: RecordedFault, nodes: readonly string[]): boolean {
  return struckBy(fault).length === 0 || hits(fault, nodes);
}

/** Whether a fault may have kept some of these nodes from the others. */
export function maySplit(fault: RecordedFault, nodes: readonly string[]): boolean {
  const { grudge } = fault;
  if (grudge === undefined) return mayHit(fault, nodes);
  return nodes.some((node) => nodes.some((other) => grudge[node]?.includes(other)));
}

/** Whether the user named the targets of all faults of a nemesis. Kinds with a scope are not listed in `kinds`. */
export function isAimed(nemesis: string, { kinds }: CheckContext): boolean {
  return kinds?.[nemesis]?.every(namesNodes) === true;
}

function struckBy(fault: RecordedFault): readonly string[] {
  const { targets, down, grudge } = fault;
  if (fault.hits !== undefined) return fault.hits.flatMap(({ from, to }) => [from, to]);
  if (grudge === undefined || !isBetweenNamed(fault)) return down ?? targets;
  return Object.entries(grudge).flatMap(([node, unheard]) => (unheard.length === 0 ? [] : [node, ...unheard]));
}
