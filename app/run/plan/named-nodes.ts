import { usageError } from '../../../src/options/option-spec.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';
import { joinKind, splitKind, type NodeGroups } from '../../../src/history/node-groups.js';
import { nemeses } from '../../registry/built-ins.js';
import { guess } from '../../shared/suggest.js';
import { nemesisIn } from './names.js';

/** Stands for the nodes that a fault does not name. */
const REST = 'rest';

export const GROUPS_HINT =
  'To name nodes, join those of a group with + and separate the groups with /, as in partition/split:n1+n2/n3.';

/** What the nodes n1, n2 and so on stand for. */
export interface NodeSources {
  readonly count: number;
  readonly hosts?: readonly string[] | undefined;
  readonly instances?: readonly { readonly service: string; readonly label: string }[] | undefined;
}

/** The kind in a word of `--nemesis`, and its groups if that kind takes any. */
export function kindIn(word: string, known: Readonly<Record<string, Nemesis>> = nemeses): ReturnType<typeof splitKind> {
  const name = nemesisIn(word);
  const kind = word.slice(name.length + 1);
  const split = splitKind(kind);
  return known[name]?.kindGroups?.[split.kind] === undefined ? { kind } : split;
}

/**
 * Rewrites a word of `--nemesis` that names nodes, so that it has only the names n1, n2 and so on, and at least two
 * groups. Throws a usage error for an unknown or repeated node and for an empty group.
 */
export function withNumberedNodes(word: string, sources: NodeSources): string {
  const { kind, groups } = kindIn(word);
  const rule = nemeses[nemesisIn(word)]?.kindGroups?.[kind];
  if (groups === undefined || rule === undefined) return word;
  const nodes = Array.from({ length: sources.count }, (_, i) => ({ node: `n${i + 1}`, aliases: ownNames(sources, i) }));
  const labels = nodes.map(({ node, aliases }) => [node, ...aliases.slice(0, 1)].join(' = '));
  const list = `The nodes are: ${labels.join(', ')}.`;
  const refuse = (why: string, hint = `${list} ${GROUPS_HINT}`): never => {
    throw usageError(`--nemesis ${word}: ${why}`, hint);
  };
  const find = (name: string): readonly string[] => {
    // A service may itself be called n1 without being the first node.
    const owners = nodes.filter(({ aliases }) => aliases.includes(name));
    const found = owners.length > 0 ? owners : nodes.filter(({ node }) => node === name);
    if (found.length > 0) return found.map(({ node }) => node);
    if (name === '') return refuse('a name is missing');
    const known = [...nodes.flatMap(({ aliases }) => aliases), ...nodes.map(({ node }) => node), REST];
    return name === REST
      ? [REST]
      : refuse(`there is no node "${name}".${/^n\d+$/.test(name) ? '' : guess(name, known)}`);
  };
  const named = groups.map((group) => group.flatMap(find));
  const all = named.flat();
  const twice = all.find((node, i) => all.indexOf(node) !== i);
  if (twice !== undefined) refuse(`${twice} is named twice`, `A node can be in only one group. ${list}`);
  const rest = nodes.map(({ node }) => node).filter((node) => !all.includes(node));
  const addsRest = !all.includes(REST) && (named.length === 1 || (rule.coversAll === true && rest.length > 0));
  const sides: NodeGroups = [...named, ...(addsRest ? [[REST]] : [])].map((group) =>
    group.flatMap((node) => (node === REST ? rest : node)).sort((a, b) => Number(a.slice(1)) - Number(b.slice(1))),
  );
  if (sides.length < 2 || sides.some((side) => side.length === 0)) refuse('no node is left for the other side');
  if (sides.length > (rule.max ?? Infinity)) refuse(`${kind} takes ${rule.max} groups, but got ${sides.length}`);
  return `${nemesisIn(word)}/${joinKind(kind, sides)}`;
}

/** The names that the user has for a node. A service with replicas stands for all of them. */
function ownNames({ hosts, instances }: NodeSources, index: number): readonly string[] {
  const [instance, host] = [instances?.[index], hosts?.[index]];
  if (instance !== undefined) return [instance.label, instance.service];
  if (host === undefined) return [];
  const [login = '', ...peerAddress] = host.split('=');
  const withPort = login.replace(/^.*@/, '');
  return [withPort, withPort.replace(/:\d+$/, '').replace(/^\[|\]$/g, ''), login, host, ...peerAddress];
}
