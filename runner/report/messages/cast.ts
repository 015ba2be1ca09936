import type { Operation } from '../../../src/history/op.js';
import { eventsNamed, operationAt, type Anomaly } from '../../shared/findings.js';
import { plural } from '../../shared/text.js';
import { distance, nearest } from './nearest.js';
import type { Window } from './window.js';

/** A vertical line of the diagram. */
export interface Lane {
  /** The name used in the trace. */
  readonly id: string;
  readonly kind: 'client' | 'node';
  readonly label: string;
}

/** An operation of the diagram; its lane is its client's. */
export interface ShownOperation {
  /** The same in every view of a finding: `o3`. */
  readonly id: string;
  readonly operation: Operation;
  readonly lane: string;
  /** Whether the anomaly names it. */
  readonly atFault: boolean;
}

/** The lanes and operations of a diagram. */
export interface Cast {
  readonly lanes: readonly Lane[];
  readonly operations: readonly ShownOperation[];
  /** Descriptions of the items omitted for lack of space. */
  readonly leftOut: readonly string[];
}

/**
 * The maximum number of lanes for the finding's clients, and the total up to which other clients on the same key are
 * added.
 */
const MAX_NAMED = 8;
const MAX_CLIENTS = 5;
/** Operations closest to those of the finding are kept first. */
const MAX_OPERATIONS = 60;

/** The client operations that a finding refers to. */
export function namedBy(anomaly: Anomaly | undefined, operations: readonly Operation[]): readonly Operation[] {
  const indices = new Set(anomaly && eventsNamed(anomaly));
  return operations.filter(
    ({ invoke, completion }) =>
      indices.has(invoke.index) || (completion !== undefined && indices.has(completion.index)),
  );
}

/**
 * The operation at fault. Unless the finding names it, this is the first of its cast, or the last to succeed, which
 * completes the contradiction, or else the last one.
 */
export function culpritOf(named: readonly Operation[], anomaly?: Anomaly): Operation | undefined {
  const succeeded = named.filter(({ completion }) => completion?.type === 'ok');
  succeeded.sort((a, b) => (a.completion?.index ?? 0) - (b.completion?.index ?? 0));
  return operationAt(named, anomaly?.culprit ?? anomaly?.cast?.[0]?.event) ?? succeeded.at(-1) ?? named.at(-1);
}

/**
 * Chooses the lanes: all nodes, the clients of the `named` operations, and then the nearest clients that use the same
 * keys. Includes these clients' operations within the window, at most 60. `named` must be a subset of `operations`.
 */
export function castOf(
  named: readonly Operation[],
  operations: readonly Operation[],
  nodes: readonly string[],
  window: Window,
  culprit = culpritOf(named),
): Cast {
  const isNamed = new Set(named);
  const lasts = ({ invoke, completion }: Operation): boolean =>
    Math.max(invoke.time, window.fromNs) < Math.min(completion?.time ?? Infinity, window.toNs);
  const inWindow = operations.filter((operation) => isNamed.has(operation) || lasts(operation));
  const indices = named.map(({ invoke }) => invoke.index);
  const cost = (operation: Operation): number => {
    if (operation === culprit) return -1;
    return named.length === 0 ? 0 : distance(operation.invoke.index, indices);
  };
  const keys = new Set(named.map(({ invoke }) => invoke.key));
  const namedClients = [...new Set([culprit ?? [], named].flat().map(laneOf))];
  const others = [...inWindow]
    .filter(({ invoke }) => named.length === 0 || keys.has(invoke.key))
    .sort((a, b) => cost(a) - cost(b))
    .map(laneOf);
  const clients = new Set(namedClients.slice(0, MAX_NAMED));
  for (const client of others) if (clients.size < MAX_CLIENTS) clients.add(client);
  const theirs = inWindow.filter((operation) => clients.has(laneOf(operation)));
  const shown = nearest(theirs, MAX_OPERATIONS, cost).map((operation, i) => ({
    id: `o${i}`,
    operation,
    lane: laneOf(operation),
    atFault: isNamed.has(operation),
  }));
  const inOrder = [...new Set(shown.map(({ lane }) => lane))];
  const hidden = namedClients.length - Math.min(namedClients.length, MAX_NAMED);
  return {
    lanes: [
      ...inOrder.map((id): Lane => ({ id, kind: 'client', label: `process ${id}` })),
      ...nodes.map((id): Lane => ({ id, kind: 'node', label: id })),
    ],
    operations: shown,
    leftOut: [
      ...(hidden === 0 ? [] : [`${plural(hidden, 'client')} involved in the finding`]),
      ...(theirs.length === shown.length ? [] : [plural(theirs.length - shown.length, 'operation')]),
    ],
  };
}

/** The trace identifies a client by its process number. */
function laneOf({ invoke }: Operation): string {
  return String(invoke.process);
}
