import type { Operation } from '../../../src/history/op.js';
import type { StoredAnomaly } from '../../store/schema.js';
import { plural } from '../../shared/text.js';
import type { Window } from './window.js';

/** A vertical line of the diagram. */
export interface Lane {
  /** As the trace calls it. */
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

/** Who appears in a diagram. */
export interface Cast {
  readonly lanes: readonly Lane[];
  readonly operations: readonly ShownOperation[];
  /** What there was no room for, in words. */
  readonly leftOut: readonly string[];
}

/** So many lanes of clients: those that an anomaly names, and with others on the same key. */
const MOST_NAMED = 8;
const MOST_CLIENTS = 5;
/** So many operations, those first that are nearest to the named ones. */
const MOST_OPERATIONS = 60;

/** Those of the clients' operations that an anomaly names. */
export function namedBy(anomaly: StoredAnomaly | undefined, operations: readonly Operation[]): readonly Operation[] {
  const indices = new Set(anomaly?.ops ?? []);
  return operations.filter(
    ({ invoke, completion }) =>
      indices.has(invoke.index) || (completion !== undefined && indices.has(completion.index)),
  );
}

/**
 * The operation at fault: the last of a finding to succeed, which completes the contradiction, or else the last one.
 */
export function culpritOf(named: readonly Operation[]): Operation | undefined {
  const succeeded = named.filter(({ completion }) => completion?.type === 'ok');
  return succeeded.sort((a, b) => (a.completion?.index ?? 0) - (b.completion?.index ?? 0)).at(-1) ?? named.at(-1);
}

/**
 * Whose lanes are drawn: all nodes, and the clients of the named operations, then of those nearest to them that work on
 * the same keys meanwhile. Of these clients every operation in the window is shown, up to 60. `named` are some of
 * `operations`.
 */
export function castOf(
  named: readonly Operation[],
  operations: readonly Operation[],
  nodes: readonly string[],
  window: Window,
): Cast {
  const isNamed = new Set(named);
  const culprit = culpritOf(named);
  const lasts = ({ invoke, completion }: Operation): boolean =>
    Math.max(invoke.time, window.fromNs) < Math.min(completion?.time ?? Infinity, window.toNs);
  const inWindow = operations.filter((operation) => isNamed.has(operation) || lasts(operation));
  const cost = (operation: Operation): number => (operation === culprit ? -1 : distance(operation, named));
  const keys = new Set(named.map(({ invoke }) => invoke.key));
  const namedClients = [...new Set([culprit ?? [], named].flat().map(laneOf))];
  const others = [...inWindow]
    .filter(({ invoke }) => named.length === 0 || keys.has(invoke.key))
    .sort((a, b) => cost(a) - cost(b))
    .map(laneOf);
  const clients = new Set(namedClients.slice(0, MOST_NAMED));
  for (const client of others) if (clients.size < MOST_CLIENTS) clients.add(client);
  const theirs = inWindow.filter((operation) => clients.has(laneOf(operation)));
  const near = new Set([...theirs].sort((a, b) => cost(a) - cost(b)).slice(0, MOST_OPERATIONS));
  const shown = theirs
    .filter((operation) => near.has(operation))
    .map((operation, i) => ({ id: `o${i}`, operation, lane: laneOf(operation), atFault: isNamed.has(operation) }));
  const inOrder = [...new Set(shown.map(({ lane }) => lane))];
  const hidden = namedClients.length - Math.min(namedClients.length, MOST_NAMED);
  return {
    lanes: [
      ...inOrder.map((id): Lane => ({ id, kind: 'client', label: `client ${id}` })),
      ...nodes.map((id): Lane => ({ id, kind: 'node', label: id })),
    ],
    operations: shown,
    leftOut: [
      ...(hidden === 0 ? [] : [`${plural(hidden, 'client')} of operations that the finding names`]),
      ...(theirs.length === shown.length ? [] : [plural(theirs.length - shown.length, 'operation')]),
    ],
  };
}

/** The lane of a client's operation: its process, as the trace calls it. */
function laneOf({ invoke }: Operation): string {
  return String(invoke.process);
}

/** In events; without named operations all are equally near. */
function distance({ invoke }: Operation, named: readonly Operation[]): number {
  return named.length === 0
    ? 0
    : named.reduce((least, other) => Math.min(least, Math.abs(other.invoke.index - invoke.index)), Infinity);
}
