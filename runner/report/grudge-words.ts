import type { RaceScene } from '../../src/history/race.js';
import { PLAIN_NAMES } from '../store/node-names.js';

/** A description with more clauses than this is too long to be useful. */
const MAX_ONE_WAY_CUTS = 2;

/** For each node, the nodes that it cannot receive from. */
export type Grudge = Readonly<Record<string, readonly string[]>>;

/**
 * Describes the cut links: `n1 | n2, n3` for a partition, or `n3 is not heard by n1, n2` for a one-way cut. Returns
 * undefined if there is no short description.
 */
export function grudgeWords(grudge: Grudge, nodes: readonly string[], names = PLAIN_NAMES): string | undefined {
  const hears = (to: string, from: string): boolean => grudge[to]?.includes(from) !== true;
  const parts = partsOf(nodes, (a, b) => hears(a, b) && hears(b, a));
  const apart = parts.every((part, i) =>
    parts.slice(i + 1).every((other) => part.every((a) => other.every((b) => !hears(a, b) && !hears(b, a)))),
  );
  if (parts.length > 1 && apart) return parts.map((part) => names.list(part)).join(' | ');
  const listeners = nodes.flatMap((node) =>
    clause(
      node,
      'does not hear',
      nodes.filter((other) => !hears(node, other)),
      names,
    ),
  );
  const speakers = nodes.flatMap((node) =>
    clause(
      node,
      'is not heard by',
      nodes.filter((other) => !hears(other, node)),
      names,
    ),
  );
  const shorter = speakers.length < listeners.length ? speakers : listeners;
  return shorter.length === 0 || shorter.length > MAX_ONE_WAY_CUTS ? undefined : shorter.join('; ');
}

/** Who could hear whom in a scene of a steered election: `n2 hears n3, n4; n3 hears n2; n1 is down`. */
export function heardWords({ open, down = [] }: RaceScene, nodes: readonly string[]): string {
  const up = nodes.filter((node) => !down.includes(node));
  const heard = (to: string): string[] => up.filter((from) => open.includes(`${from}>${to}`));
  const links = up.flatMap((node) => clause(node, 'hears', heard(node)));
  return [links.join('; ') || 'no node hears another', ...down.map((node) => `${node} is down`)].join('; ');
}

function clause(node: string, verb: string, others: readonly string[], names = PLAIN_NAMES): readonly string[] {
  return others.length === 0 ? [] : [`${names.of(node)} ${verb} ${names.list(others)}`];
}

/** The connected components, with their nodes in the given order. */
function partsOf(nodes: readonly string[], talk: (a: string, b: string) => boolean): readonly (readonly string[])[] {
  const left = new Set(nodes);
  return nodes.flatMap((node) => {
    if (!left.delete(node)) return [];
    const part = [node];
    for (const member of part)
      for (const other of [...left]) if (talk(member, other) && left.delete(other)) part.push(other);
    return [part.sort((a, b) => nodes.indexOf(a) - nodes.indexOf(b))];
  });
}
