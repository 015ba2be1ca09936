import type { Tier } from '../../../src/control/tiers.js';
import { abandonsWrites } from '../../../src/history/abandoned.js';
import type { RecordedFault } from '../../../src/history/faults.js';
import type { Harm } from '../../../src/history/harm.js';
import { namesNodes, splitKind } from '../../../src/history/node-groups.js';
import type { LeaderNote } from '../../../src/history/notes.js';
import { isRace } from '../../../src/history/race-scenes.js';
import { scopeIn } from '../../../src/history/scope.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import {
  cutOf,
  farSideWords,
  groupIn,
  groupWords,
  inGroup,
  isAimedAtPart,
  splitsScope,
  type Cut,
} from '../../analysis/cut-words.js';
import type { LeaderSpan } from '../../analysis/spans.js';
import { andList, capitalized } from '../../shared/text.js';
import { byTier } from '../../store/node-names.js';

/** What the built-in faults do. The first match of `nemesis/kind` counts, and `@` stands for the targets. */
const PHRASES: readonly (readonly [RegExp, string])[] = [
  [/^partition\/flapping/, '@ repeatedly cut off and reconnected'],
  [/^partition\/majorities-ring/, 'Each node connected to a different majority'],
  [/^partition\/bridge/, 'Cluster split in two, with only @ reaching both sides,'],
  [/^partition\/one-way/, '@ unable to hear the majority'],
  [/^partition\/.*-deaf/, '@ able to send but not receive'],
  [/^partition\/.*-mute/, '@ able to receive but not send'],
  [/^partition\/moving/, 'One minority after another cut off'],
  [/^partition\/leader-after/, 'One leader after another cut off'],
  [/^partition\/node-after/, 'One node after another cut off'],
  [/^partition\/swizzle/, 'Links cut and restored one by one'],
  [/^partition\/.*-from-group/, '@ cut off from the rest of its group'],
  [/^partition\/one-from-two/, '@ cut off from two other nodes'],
  [/^partition\//, '@ cut off'],
  [/^jam\/side/, '@ cut off'],
  [/^slow\/to-/, 'Messages to @ delayed'],
  [/^slow\/one-way/, 'One direction of every link delayed'],
  [/^slow\/.*-bandwidth/, 'Bandwidth of @ limited'],
  [/^slow\//, 'Messages to and from @ delayed'],
  [/^packet\/one-way-loss/, 'Some packets dropped in one direction of every link'],
  [/^packet\/one-way-reorder/, 'Some packets reordered in one direction of every link'],
  [/^packet\/.*-loss/, 'Some packets to and from @ dropped'],
  [/^packet\/.*-duplicate/, 'Some packets to and from @ duplicated'],
  [/^packet\/.*-reorder/, 'Some packets to and from @ reordered'],
  [/^request\/cut/, 'Single requests and replies of @ cut'],
  [/^request\/hold/, 'Single requests and replies of @ held back'],
  [/^clock\/strobe/, 'Clock of @ jumping back and forth'],
  [/^clock\/drift/, 'Clock of @ running at the wrong speed'],
  [/^clock\//, 'Time set wrong on @'],
  [/^disk\/bit-flip/, '@ left with a flipped bit in a file'],
  [/^disk\/truncate/, '@ left with a truncated file'],
  [/^disk\/lost-directory/, '@ left without its files'],
  [/^disk\/misdirected-write/, '@ left with one chunk of a file copied over another'],
  [/^disk\/lost-write/, '@ left with an older version of a chunk of a file'],
  [/^disk\/full-disk/, 'Disk of @ full'],
  [/^disk\/slow-fsync/, 'Every fsync on @ delayed'],
  [/^disk\/fsync-error/, 'Every fsync on @ failing'],
  [/^members\/remove/, '@ removed from the cluster'],
];

/** Faults whose length says nothing. They happen at one moment, or do their work before they count as begun. */
const EVENTS: Readonly<Record<string, string>> = {
  'disk/torn-tail': '@ restarted with a torn write in its log',
  'jam/outgoing': 'Messages from @ held back',
  'jam/incoming': 'Messages to @ held back',
  'jam/to-peers': 'Messages from @ to some nodes held back',
  'members/replace': '@ wiped and replaced',
};

const NODE_NAME_FIRST = /^n\d/;
/** The maximum number of groups that are listed for one leader. */
const MAX_GROUPS = 3;

/** The system that a fault hit. */
export interface Setting {
  /** The number of nodes. */
  readonly nodes: number;
  readonly tiers?: readonly Tier[] | undefined;
  /** The leader of the fault's group, or else of the whole system. */
  readonly leader?: string | undefined;
  /** The leaders of all groups when the fault began. */
  readonly groupLeaders?: readonly Pick<LeaderNote, 'node' | 'group'>[];
}

interface Subject {
  readonly words: string;
  readonly isPlural: boolean;
}

/**
 * "Leader n3 and follower n1 cut off for 3.2 s". A system with tiers or groups gets whole sentences: "n3, the leader of
 * rs0, was cut off from its group for 3.2 s". `length` is the last part, with its leading space.
 */
export function faultPhrase(fault: RecordedFault, setting: Setting, length: string): string {
  const { nemesis, kind, targets, harm } = fault;
  const name = `${nemesis}/${kind}`;
  if (isRace(fault)) return `Elections steered (${kind})${length}`;
  if (abandonsWrites(fault)) return `Some writes abandoned by their clients${length}`;
  if (targets.length === 0) return `The fault ${name} hit no particular node`;
  if (nemesis === 'transfer') return `Leader ${targets[0]} asked to hand over to ${targets[1] ?? 'another node'}`;
  const hasParts = setting.tiers !== undefined || setting.groupLeaders?.[0] !== undefined || isAimedAtPart(fault);
  const cut = hasParts && nemesis === 'partition' ? cutOf(fault) : undefined;
  if (cut !== undefined)
    return sentence(
      `@ cut off from ${farSide(cut, fault, setting)}${length}`,
      subjectOf(cut.side, fault, setting),
      setting,
    );
  if (nemesis === 'partition' && namesNodes(kind)) return namedCut(kind, setting) + length;
  const phrase = EVENTS[name] ?? lastingPhrase(name, harm) + length;
  if (hasParts) return sentence(phrase, subjectOf(targets, fault, setting), setting);
  return started(phrase.replace('@', whom(targets, setting)), setting);
}

/** Returns the leaders that the groups had when a fault began. */
export function groupLeadersAt({ startIndex }: RecordedFault, { ops, spans }: AnalyzedHistory): readonly LeaderSpan[] {
  const time = ops[startIndex]?.time ?? 0;
  return spans.groups.flatMap(({ leaders }) => leaders.findLast(({ from, to }) => from <= time && time <= to) ?? []);
}

/** For a phrase that continues a sentence. */
export function uncapitalized(text: string, tiers?: readonly Tier[]): string {
  return startsWithName(text, tiers) ? text : text.charAt(0).toLowerCase() + text.slice(1);
}

function sentence(template: string, { words, isPlural }: Subject, setting: Setting): string {
  const withVerb = template.replace(/^@/, isPlural ? '@ were' : '@ was');
  const filled = withVerb.replace('@', () => words);
  return started(filled, setting);
}

function started(text: string, { tiers }: Setting): string {
  return startsWithName(text, tiers) ? text : capitalized(text);
}

/** The name of a node or tier keeps its case. */
function startsWithName(text: string, tiers: readonly Tier[] = []): boolean {
  return NODE_NAME_FIRST.test(text) || tiers.some(({ name }) => text.startsWith(`${name} (n`));
}

function lastingPhrase(name: string, harm: Harm): string {
  const isStopped = harm.state === 'killed' || harm.state === 'paused';
  const state = harm.stateLabel ?? (isStopped ? harm.state : `hit by ${name}`);
  const phrase = PHRASES.find(([pattern]) => pattern.test(name))?.[1] ?? `@ ${state}`;
  return state === 'killed' ? phrase.replace('killed', 'killed and down') : phrase;
}

function namedCut(text: string, { tiers }: Setting): string {
  const { kind, groups = [] } = splitKind(text);
  const sides = groups.map((group) => byTier(group, tiers).join(', '));
  if (kind === 'from-to') return `Messages from ${sides.join(' to ')} blocked`;
  return kind === 'split'
    ? `Cluster split into ${sides.join(' | ')}`
    : `Only the links between ${sides.join(' | ')} cut`;
}

function whom(targets: readonly string[], { leader, nodes }: Setting): string {
  if (targets.length === nodes) return 'all nodes';
  const others = targets.filter((node) => node !== leader).sort();
  if (others.length === targets.length) return andList(others);
  if (others.length === 0) return `leader ${leader}`;
  return `leader ${leader} and ${others.length === 1 ? 'follower' : 'followers'} ${andList(others)}`;
}

/** The targets of a fault in a system with tiers or groups, where a node that does not lead need not be a follower. */
function subjectOf(targets: readonly string[], fault: RecordedFault, setting: Setting): Subject {
  const { tiers, nodes } = setting;
  if (targets.length === nodes) return { words: 'all nodes', isPlural: true };
  const items = byTier(targets.toSorted(byNumber), tiers);
  const isWholeTier = items.length === 1 && targets.length > 1;
  const leader = isWholeTier ? undefined : leaderAmong(targets, fault, setting);
  if (leader === undefined) return { words: andList(items) + inGroup(fault.details), isPlural: items.length > 1 };
  const others = targets.filter((node) => node !== leader.node).sort(byNumber);
  const words = others.length === 0 ? leader.words : `${leader.words} and ${andList(byTier(others, tiers))}`;
  return { words, isPlural: others.length > 0 };
}

/** The target that led the fault's group or the system, or else a single target that led some groups. */
function leaderAmong(targets: readonly string[], fault: RecordedFault, setting: Setting) {
  const { leader, tiers, groupLeaders = [] } = setting;
  const titled = (node: string, groups: readonly string[]) => {
    if (groups.length === 0) return { node, words: `leader ${byTier([node], tiers).join()}` };
    return { node, words: `${node}, the leader of ${andList(groups.map(groupWords), MAX_GROUPS)},` };
  };
  const group = groupIn(fault.details);
  if (leader !== undefined && targets.includes(leader)) return titled(leader, group === undefined ? [] : [group]);
  const [only, ...more] = targets;
  if (group !== undefined || only === undefined || more.length > 0) return undefined;
  const groups = groupLeaders.flatMap((one) => (one.node === only ? (one.group ?? []) : []));
  return groups.length === 0 ? undefined : titled(only, groups);
}

/** The subject names the group already. */
function farSide(cut: Cut, fault: RecordedFault, { nodes, tiers }: Setting): string {
  const scope = scopeIn(fault.details);
  if (scope?.sort === 'group' && splitsScope(cut, scope))
    return cut.side.length === 1 ? 'its group' : 'the rest of their group';
  return farSideWords(cut, fault, nodes, (others) => andList(byTier(others, tiers)));
}

function byNumber(a: string, b: string): number {
  return a.length - b.length || a.localeCompare(b);
}
