import type { Tier } from '../../../src/control/tiers.js';
import { abandonsWrites } from '../../../src/history/abandoned.js';
import { pointIn, type CrashPoint } from '../../../src/history/crash-points.js';
import type { RecordedFault } from '../../../src/history/faults.js';
import { isRecord } from '../../../src/history/is-record.js';
import { namesNodes, splitKind } from '../../../src/history/node-groups.js';
import type { LeaderNote } from '../../../src/history/notes.js';
import { isRace } from '../../../src/history/race-scenes.js';
import { scopeIn } from '../../../src/history/scope.js';
import { pointClause } from '../../../src/history/step-words.js';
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
import { clauseTemplate, faultTemplate, isMomentary } from '../../analysis/fault-templates.js';
import { leaderAt, type LeaderSpan } from '../../analysis/spans.js';
import { andList, capitalized, formatDuration, showTime } from '../../shared/text.js';
import { byTier } from '../../store/node-names.js';
import { filesClause } from './fault-files.js';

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

export interface Subject {
  readonly words: string;
  readonly isPlural: boolean;
}

/**
 * "Leader n3 and follower n1 cut off for 3.2 s". A system with tiers or groups gets whole sentences: "n3, the leader of
 * rs0, was cut off from its group for 3.2 s". `length` is the last part, with its leading space.
 */
export function faultPhrase(fault: RecordedFault, setting: Setting, length: string): string {
  const { nemesis, kind, targets, harm } = fault;
  const name = nameOf(fault);
  if (isRace(fault)) return `Elections steered (${kind})${length}`;
  if (abandonsWrites(fault)) return `Some writes abandoned by their clients${length}`;
  if (targets.length === 0) return `The fault ${name} hit no particular node`;
  if (nemesis === 'transfer') return `Leader ${targets[0]} asked to hand over to ${targets[1] ?? 'another node'}`;
  if (hasFailedJoin(fault)) return `${andList(targets)} removed, added again, and stopped at once`;
  const hasParts = setting.tiers !== undefined || setting.groupLeaders?.[0] !== undefined || isAimedAtPart(fault);
  const cut = hasParts && nemesis === 'partition' ? cutOf(fault) : undefined;
  if (cut !== undefined)
    return sentence(
      `@ cut off from ${farSide(cut, fault, setting)}${length}`,
      subjectOf(cut.side, fault, setting),
      setting,
    );
  if (nemesis === 'partition' && namesNodes(kind)) return namedCut(kind, setting) + length;
  const point = pointIn(fault.details);
  if (point !== undefined) return pointClause(andList(targets), point);
  const phrase = faultTemplate(name, harm, length);
  if (hasParts) return sentence(phrase, subjectOf(targets, fault, setting), setting);
  return started(phrase.replace('@', whom(targets, setting)), setting);
}

/** A fault with its times: "Leader n3 was cut off from 3.20 s to 5.10 s." */
export function faultSentence(fault: RecordedFault, setting: Setting, history: AnalyzedHistory): string {
  const { nemesis, kind, targets, from, undoing, effect } = fault;
  const subject = (nodes: readonly string[]): Subject => ({
    // A single node is called by its name, not "all nodes".
    words: setting.nodes === 1 ? andList(nodes) : whom(nodes, setting),
    isPlural: nodes.length > 1,
  });
  const end = Number.isFinite(undoing) ? moment(undoing) : undefined;
  if (nemesis === 'members' && (kind.startsWith('remove') || effect?.observed === false)) {
    // Some nodes may act on a removal long before all agree, or although they never do.
    const requested = moment(history.onsetOf(fault));
    const { leader } = setting;
    const under = leader === undefined || targets.includes(leader) ? '' : ` under leader ${leader}`;
    const request = `The removal of ${subject(targets).words} was requested${under} at ${requested}`;
    if (hasFailedJoin(fault)) return `${request}. The node was then added again, and stopped at once.`;
    if (effect?.observed === false) return `${request}, but never confirmed.`;
    return end === undefined ? `${request}.` : `${request}, and rejoining began at ${end}.`;
  }
  const point = pointIn(fault.details);
  if (point?.error !== undefined) return errorSentences(fault, point, history);
  const begin = moment(from);
  const clause = faultClause(fault, subject, timesWords(fault, begin, end), ` at ${begin}`);
  return `${started(clause, setting)}${filesClause(fault)}.`;
}

/** Tells which operation of a node failed, and what became of that node. */
export function errorSentences(fault: RecordedFault, point: CrashPoint, history: AnalyzedHistory): string {
  const { targets, from, details } = fault;
  const stop = point.stopsBy === 'shutdown' ? 'shut down' : 'killed';
  const end = details['hasExited'] === true ? 'It exited' : `It ran on until it was ${stop} at ${moment(from)}`;
  const sentences = [
    `At ${moment(history.onsetOf(fault))}, ${pointClause(andList(targets), point)}.`,
    `${end}, and was restarted.`,
  ];
  const { evicted } = details;
  if (typeof evicted === 'string')
    sentences.push(
      `Linux does not repeat the writes of a failed sync, so ${evicted} lacked them despite a later sync.`,
    );
  return sentences.join(' ');
}

/** The name by which the templates know a fault. */
function nameOf({ nemesis, kind, details }: RecordedFault): string {
  return nemesis === 'disk' && details['hangs'] === true ? 'disk/hang' : `${nemesis}/${kind}`;
}

function hasFailedJoin({ details }: RecordedFault): boolean {
  return details['failedJoin'] === true;
}

/** The times in a cause are precise enough to find in a log. */
export function moment(ns: number): string {
  return showTime(ns, 2);
}

function timesWords({ harm }: RecordedFault, begin: string, end: string | undefined): string {
  if (harm.state === 'killed') return end === undefined ? ` at ${begin}` : ` at ${begin} and restarted at ${end}`;
  return end === undefined ? ` from ${begin} on` : ` from ${begin} to ${end}`;
}

/** "n3 was paused". It ends with `length` if the fault lasts, and otherwise with `instant`. */
export function faultClause(
  fault: RecordedFault,
  subject: (nodes: readonly string[]) => Subject,
  length: string,
  instant = '',
): string {
  const { nemesis, targets, harm } = fault;
  const name = nameOf(fault);
  if (isRace(fault)) return `elections were steered${length}`;
  if (abandonsWrites(fault)) return `clients gave up on some calls midway${length}`;
  if (nemesis === 'transfer') {
    const leader = subject(targets.slice(0, 1)).words;
    const toSuccessor = targets[1] === undefined ? '' : ` to ${targets[1]}`;
    return `${leader} was asked to hand over${toSuccessor}${instant}`;
  }
  const [side, ...others] = nemesis === 'partition' ? sidesOf(fault) : [];
  if (side !== undefined && others.length > 0)
    return `${subject(side).words} could not reach ${subject(others.flat()).words}${length}`;
  if (targets.length === 0) return `the fault ${name} was in force${length}`;
  const { words, isPlural } = subject(targets);
  const clause = clauseTemplate(name, harm, isPlural).replace('@', () => words);
  return clause + clockWords(fault) + (isMomentary(name) ? instant : length);
}

/** The sides of a cut that does not simply isolate its targets. */
function sidesOf(fault: RecordedFault): readonly (readonly string[])[] {
  const cut = isAimedAtPart(fault) ? cutOf(fault) : undefined;
  return splitKind(fault.kind).groups ?? (cut === undefined ? [] : [cut.side, cut.others]);
}

/** How far a fault moved the clocks: " by 30 s". */
function clockWords({ harm, details: { offsets, betweenMs } }: RecordedFault): string {
  if (harm.part !== 'clocks') return '';
  if (Array.isArray(betweenMs)) return ` by ${formatDuration(Math.abs(Number(betweenMs[0]) - Number(betweenMs[1])))}`;
  const [only, ...others] = isRecord(offsets) ? Object.values(offsets).map(Number) : [];
  if (only === undefined) return '';
  const most = formatDuration(Math.max(...[only, ...others].map(Math.abs)));
  if (others.length > 0) return ` by up to ${most}`;
  return ` (${most} ${only < 0 ? 'behind' : 'ahead'})`;
}

/** Returns the leaders that the groups had when a fault began. */
export function groupLeadersAt(fault: RecordedFault, history: AnalyzedHistory): readonly LeaderSpan[] {
  const time = history.onsetOf(fault);
  return history.spans.groups.flatMap(({ leaders }) => leaderAt(leaders, time) ?? []);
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
