import type { Operation } from './op.js';

/** An operation that only some nodes serve. */
export interface ServedInPart {
  readonly f: string;
  /** The nodes whose clients succeeded with it. `never` lists the nodes whose clients never did. */
  readonly at: readonly string[];
  readonly never: readonly string[];
}

/**
 * Finds operations that succeeded on some nodes but never on others that were otherwise working. This typically means
 * that only a primary accepts writes, while each client sends them to its own node.
 */
export function servedInPart(operations: readonly Operation[]): readonly ServedInPart[] {
  const nodesOf = (of: readonly Operation[]): readonly string[] =>
    [...new Set(of.flatMap(({ invoke }) => invoke.node ?? []))].sort();
  const succeeded = operations.filter(({ completion }) => completion?.type === 'ok');
  const alive = nodesOf(succeeded);
  return [...new Set(operations.map(({ invoke }) => invoke.f))].flatMap((f) => {
    const at = nodesOf(succeeded.filter(({ invoke }) => invoke.f === f));
    const never = nodesOf(operations.filter(({ invoke }) => invoke.f === f)).filter(
      (node) => alive.includes(node) && !at.includes(node),
    );
    return at.length === 0 || never.length === 0 ? [] : [{ f, at, never }];
  });
}

/** Describes a result of `servedInPart` and suggests a fix. */
export function partWords({ f, at, never }: ServedInPart): string {
  return (
    `${f} succeeded at ${at.join(', ')} and never at ${never.join(', ')}, where other operations did. ` +
    'If only the primary accepts it, every client must send it there, whichever node it is pinned to. ' +
    'See docs/guide/your-own-system.md under "Where only a primary takes writes".'
  );
}
