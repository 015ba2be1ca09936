import type { Operation } from './op.js';

/** A function that only some nodes carry out. */
export interface ServedInPart {
  readonly f: string;
  /** Nodes whose clients it succeeded for, and those whose clients it never did. */
  readonly at: readonly string[];
  readonly never: readonly string[];
}

/**
 * Functions that some nodes carried out, and others never, although these did other things: so it looks where only a
 * primary takes writes, and each client sends them to its own node.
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

/** The same in a sentence, with what may have to be done about it. */
export function partWords({ f, at, never }: ServedInPart): string {
  return (
    `${f} succeeded at ${at.join(', ')} and never at ${never.join(', ')}, where other operations did. ` +
    'If only a primary takes it, the client has to send it there, whichever node it is given: ' +
    'docs/use/your-own-system.md shows how, under "Where only a primary takes writes".'
  );
}
