import type { GroupRule, Nemesis } from '../../../src/plugin/nemesis.js';
import { joinKind, splitKind, type NodeGroups } from '../../../src/history/node-groups.js';
import { nemeses } from '../../registry/built-ins.js';
import { nemesisOfFault } from './names.js';
import { Roster, type NodeSources } from './roster.js';

/** Stands for the nodes that a fault does not name. */
const REST = 'rest';

export const GROUPS_HINT =
  'To name nodes, join those of a group with + and separate the groups with /, as in partition/split:n1+n2/n3.';

/** The kind in a word of `--nemesis`, and its groups if that kind takes any. */
export function kindIn(word: string, known: Readonly<Record<string, Nemesis>> = nemeses): ReturnType<typeof splitKind> {
  const name = nemesisOfFault(word);
  const kind = word.slice(name.length + 1);
  const split = splitKind(kind);
  return known[name]?.kindGroups?.[split.kind] === undefined ? { kind } : split;
}

/** Whether a fault of a plan has more than a kind: the groups of a named cut, or a scope. */
export function namesTargets(fault: string): boolean {
  const name = nemesisOfFault(fault);
  return !Object.hasOwn(nemeses[name]?.kinds ?? {}, fault.slice(name.length + 1));
}

/**
 * Rewrites a word of `--nemesis` that names nodes, so that it has only the names n1, n2 and so on, and at least two
 * groups. Throws a usage error for an unknown or repeated node and for an empty group.
 */
export function withNumberedNodes(word: string, sources: NodeSources): string {
  const { kind, groups } = kindIn(word);
  const rule = nemeses[nemesisOfFault(word)]?.kindGroups?.[kind];
  if (groups === undefined || rule === undefined) return word;
  const roster = new Roster(word, sources, GROUPS_HINT);
  const named = groups.map((group) => group.flatMap((name) => roster.nodesCalled(name, [REST])));
  const all = named.flat();
  const twice = all.find((node, i) => all.indexOf(node) !== i);
  if (twice !== undefined)
    throw roster.error(`${twice} is named twice`, `A node can be in only one group. ${roster.list}`);
  const sides = withRest(named, roster.nodes, rule);
  if (sides.length < 2 || sides.some((side) => side.length === 0))
    throw roster.error('no node is left for the other side');
  if (sides.length > (rule.max ?? Infinity))
    throw roster.error(`${kind} takes ${rule.max} groups, but got ${sides.length}`);
  return `${nemesisOfFault(word)}/${joinKind(kind, sides)}`;
}

/** Puts the nodes that no group names where `rest` stands, or into a further group if the kind needs that. */
function withRest(named: NodeGroups, nodes: readonly string[], rule: GroupRule): NodeGroups {
  const all = named.flat();
  const rest = nodes.filter((node) => !all.includes(node));
  const needsFurtherGroup = named.length === 1 || (rule.coversAll === true && rest.length > 0);
  const groups = needsFurtherGroup && !all.includes(REST) ? [...named, [REST]] : named;
  return groups.map((group) => group.flatMap((node) => (node === REST ? rest : node)).sort(byNumber));
}

function byNumber(a: string, b: string): number {
  return Number(a.slice(1)) - Number(b.slice(1));
}
