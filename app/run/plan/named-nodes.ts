import type { FaultlineError } from '../../../src/errors.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { GroupRule, Nemesis } from '../../../src/plugin/nemesis.js';
import { joinKind, splitKind, type NodeGroups } from '../../../src/history/node-groups.js';
import { nemeses } from '../../registry/built-ins.js';
import { guess } from '../../shared/suggest.js';
import { nemesisOfFault } from './names.js';

/** Stands for the nodes that a fault does not name. */
const REST = 'rest';

/** Matches the name that a plan gives a node, such as `n3`. */
const NUMBERED_NAME = /^n\d+$/;
/** The parts of an SSH login such as `ann@[fd00::3]:22`. */
const USER = /^.*@/;
const PORT = /:\d+$/;
const BRACKETS = /^\[|\]$/g;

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
  const name = nemesisOfFault(word);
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
  const rule = nemeses[nemesisOfFault(word)]?.kindGroups?.[kind];
  if (groups === undefined || rule === undefined) return word;
  const roster = new Roster(word, sources);
  const named = groups.map((group) => group.flatMap((name) => roster.nodesCalled(name)));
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

/** The nodes of a run under all their names, for looking up those in one word of `--nemesis`. */
class Roster {
  readonly nodes: readonly string[];
  readonly #aliases: readonly (readonly string[])[];
  readonly #word: string;

  constructor(word: string, sources: NodeSources) {
    this.nodes = Array.from({ length: sources.count }, (_, i) => `n${i + 1}`);
    this.#aliases = this.nodes.map((_, i) => aliasesOf(sources, i));
    this.#word = word;
  }

  /** "The nodes are: n1 = primary, n2 = replica." */
  get list(): string {
    const labels = this.#aliases.map(([alias], i) => (alias === undefined ? `n${i + 1}` : `n${i + 1} = ${alias}`));
    return `The nodes are: ${labels.join(', ')}.`;
  }

  /** Returns the nodes that a name stands for, and leaves `rest` as it is. Throws a usage error for an unknown name. */
  nodesCalled(name: string): readonly string[] {
    // Aliases come first, because a service may itself be called n1 without being the first node.
    const owners = this.nodes.filter((_, i) => this.#aliases[i]?.includes(name));
    if (owners.length > 0) return owners;
    if (name === REST || this.nodes.includes(name)) return [name];
    if (name === '') throw this.error('a name is missing');
    const suggestion = NUMBERED_NAME.test(name) ? '' : guess(name, [...this.#aliases.flat(), ...this.nodes, REST]);
    throw this.error(`there is no node "${name}".${suggestion}`);
  }

  error(why: string, hint = `${this.list} ${GROUPS_HINT}`): FaultlineError {
    return usageError(`--nemesis ${this.#word}: ${why}`, hint);
  }
}

/** The names that the user has for a node. A service with replicas stands for all of them. */
function aliasesOf({ hosts, instances }: NodeSources, index: number): readonly string[] {
  const instance = instances?.[index];
  if (instance !== undefined) return [instance.label, instance.service];
  const host = hosts?.[index];
  if (host === undefined) return [];
  const [login = '', ...peerAddress] = host.split('=');
  const withPort = login.replace(USER, '');
  return [withPort, withPort.replace(PORT, '').replace(BRACKETS, ''), login, host, ...peerAddress];
}
