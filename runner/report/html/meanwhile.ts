import { answeredBy, type Key, type Operation } from '../../../src/history/op.js';
import type { OperationList } from '../../../src/history/operation-list.js';
import { isRace } from '../../../src/history/race-scenes.js';
import { lastMessages } from '../../../src/log-tail.js';
import { NS_PER_MS, NS_PER_S } from '../../../src/time/clock.js';
import { formatDuration, showTime } from '../../shared/text.js';
import { MOST_SPANS } from '../charts/shares.js';
import { grudgeWords } from '../grudge-words.js';
import { distance, nearest } from '../messages/nearest.js';
import type { LogLine } from '../../analysis/log-lines.js';
import {
  NODE_STATES,
  stateUnder,
  isChangingCut,
  type FaultSpan,
  type LeaderSpan,
  type Span,
  type Spans,
} from '../../analysis/spans.js';
import { groupIn, groupWords } from '../../analysis/cut-words.js';
import { cutWords, faultTitle } from '../../analysis/notes.js';
import type { NodeNames } from '../../store/node-names.js';
import { html, type Markup } from './escape.js';
import { folded } from './parts.js';

/** The maximum number of faults listed. */
const MAX_LISTED = 4;
/** The maximum number of administrative calls beside a proof. */
const MAX_CALLS = 2;
const LAST_MESSAGES = 4;
/** How far back to look for a fault that the node recovered from, and for its log lines. */
const RECENT_FAULT_NS = 3 * NS_PER_S;
const RECENT_LOG_NS = 10 * NS_PER_S;

/** The context shown with a finding's operations. */
export interface Circumstances {
  readonly spans: Spans;
  readonly nodes: readonly string[];
  readonly log: readonly LogLine[];
  /** The client operations on each key. */
  readonly byKey?: ReadonlyMap<Key | undefined, OperationList>;
}

/** A fault with a description of its effect: `partition halves: n1, n2 | n3, n4, n5`. */
export interface FaultThen extends FaultSpan {
  readonly words: string;
}

/** The state of the cluster during the operation that reveals a finding, or during a write that was lost. */
export interface Meanwhile {
  readonly operation: Operation;
  readonly isLost: boolean;
  /** The node that answered it, if known. */
  readonly node: string | undefined;
  /** The active faults, the most severe for that node first. */
  readonly faults: readonly FaultThen[];
  /** A fault that the node had just recovered from. */
  readonly lately: FaultThen | undefined;
  /** For a lost write that no fault explains yet, the next one that hit its node. */
  readonly next: FaultThen | undefined;
  readonly leader: LeaderSpan | undefined;
  /** Whether any leader was observed during the run. */
  readonly isLed: boolean;
  /** The administrative call that was running, or else the one that had ended shortly before. */
  readonly call: Span | undefined;
  /** The groups that matter most, each with its leader if it had one. */
  readonly groups: readonly { readonly name: string; readonly leader: LeaderSpan | undefined }[];
  readonly names: NodeNames;
  /** The node's most recent log lines. */
  readonly lastLines: readonly LogLine[];
}

/**
 * The faults active at any time during the operations, the most severe for the culprit's node first. If a proof spans
 * hours, they are only those nearest to its ends and its culprit.
 */
export function faultsDuring(
  operations: readonly Operation[],
  culprit: Operation | undefined,
  circumstances: Circumstances,
): readonly FaultThen[] {
  const { spans, nodes } = circumstances;
  const { from, to } = timeOf(operations);
  const node = culprit && answeredBy(culprit);
  const answered = culprit?.completion?.time ?? -1;
  // Among the scenes of a steered election, that of the wrong answer matters most.
  const rank = (fault: FaultSpan): number =>
    isRace(fault.note) && fault.from <= answered && answered <= fault.to ? -1 : severityOf(fault, node, nodes);
  const during = spans.faults
    .filter((fault) => fault.from <= to && fault.to >= from)
    .map((fault) => (fault.harm.state === 'killed' ? { ...fault, to: Math.min(fault.to, fault.ending) } : fault))
    .filter((fault) => fault.to >= from);
  const times = [from, to, culprit?.invoke.time ?? to];
  const away = (fault: FaultSpan): number => Math.min(distance(fault.from, times), distance(fault.to, times));
  return [...nearest(during, MOST_SPANS, away)]
    .sort((a, b) => rank(a) - rank(b) || b.to - a.to)
    .map((fault) => withWords(fault, circumstances));
}

/** The faults that were active when a lost write was acknowledged. */
export function faultsAt(lost: Operation, circumstances: Circumstances): readonly FaultThen[] {
  const { faults, next } = meanwhile(lost, circumstances, true);
  return next === undefined ? faults : [next, ...faults];
}

/** The administrative calls that ran at any time during the operations. Of many, those nearest to `main` are kept. */
export function callsDuring(
  operations: readonly Operation[],
  main: Operation | undefined,
  { spans }: Circumstances,
): readonly Span[] {
  const { from, to } = timeOf(operations);
  const near = main === undefined ? { from: to, to } : timeOf([main]);
  const distance = (call: Span): number => Math.max(0, call.from - near.to, near.from - call.to);
  return spans.calls
    .filter((call) => call.from <= to && call.to >= from)
    .sort((a, b) => distance(a) - distance(b))
    .slice(0, MAX_CALLS)
    .sort((a, b) => a.from - b.from);
}

/** From the first invocation to the last completion. */
function timeOf(operations: readonly Operation[]): Pick<Span, 'from' | 'to'> {
  const from = operations[0]?.invoke.time ?? 0;
  const to = operations.reduce((last, { invoke, completion = invoke }) => Math.max(last, completion.time), from);
  return { from, to };
}

/** How badly a fault hits a node: 0 is worst. */
function severityOf(fault: FaultSpan, node: string | undefined, nodes: readonly string[]): number {
  // If the node is not known, it may be the one that was hit hardest.
  if (node === undefined) return Math.min(NODE_STATES.length, ...nodes.map((any) => severityOf(fault, any, nodes)));
  const state = stateUnder(fault, node, nodes);
  return state === undefined ? NODE_STATES.length : NODE_STATES.indexOf(state);
}

/** Collects the faults, the leader and the log lines around an operation. */
export function meanwhile(operation: Operation, circumstances: Circumstances, isLost = false): Meanwhile {
  const { spans, nodes, log } = circumstances;
  const { invoke, completion } = operation;
  const node = answeredBy(operation);
  const from = invoke.time;
  const to = completion?.type === 'ok' ? completion.time : invoke.time;
  const severity = (fault: FaultSpan): number => severityOf(fault, node, nodes);
  const active = spans.faults
    .filter((fault) => fault.from <= to && lastOf(fault) >= from && endFor(node, fault, nodes) >= from)
    .sort((a, b) => severity(a) - severity(b));
  const isHurt = active.some((fault) => hurts(fault, node, nodes));
  // A node does not recover from one scene of a steered election when the next begins.
  const isInRace = active.some(({ note }) => isRace(note));
  const isLossExplained = isLost && isHurt;
  const lately = isInRace || isLossExplained ? undefined : recoveredFrom(node, from, circumstances);
  const next = isLost && !isHurt ? nextToHurt(node, to, circumstances) : undefined;
  const leaderThen = (leaders: readonly LeaderSpan[]) => leaders.findLast((one) => one.from <= to && one.to >= from);
  const groups = spans.groups.map(({ name, leaders }) => ({ name, leader: leaderThen(leaders) }));
  const recentLines = log.filter(({ source, time }) => source === node && time <= to && time > from - RECENT_LOG_NS);
  return {
    operation,
    isLost,
    node,
    faults: active.map((fault) => withWords(fault, circumstances)),
    lately: lately && withWords(lately, circumstances),
    next: next && withWords(next, circumstances),
    leader: leaderThen(spans.leaders),
    call: spans.calls.findLast((call) => call.from <= to && call.to > from - RECENT_FAULT_NS),
    groups: mainGroups(groups, node, active),
    names: spans.names,
    isLed: spans.leaders.length > 0,
    lastLines: lastMessages(recentLines, LAST_MESSAGES),
  };
}

/** Of many groups, it keeps those that a fault was aimed at, that had no leader, or that the node led. */
function mainGroups(groups: Meanwhile['groups'], node: string | undefined, faults: readonly FaultSpan[]) {
  if (groups.length <= MAX_LISTED) return groups;
  const aimed = faults.map(({ note }) => groupIn(note.details));
  const main = new Set([
    ...groups.filter(({ name }) => aimed.includes(name)),
    ...groups.filter(({ leader }) => leader === undefined || leader.node === node),
  ]);
  return [...main].slice(0, MAX_LISTED);
}

/** When a fault was over for a node. A restarting node can answer before the nemesis has confirmed the restart. */
function endFor(node: string | undefined, fault: FaultSpan, nodes: readonly string[]): number {
  const wasKilled = node !== undefined && stateUnder(fault, node, nodes) === 'killed';
  return wasKilled ? fault.ending : fault.to;
}

/** No node's `endFor` is later. It is much cheaper, and rules out most faults of a long run. */
function lastOf({ to, ending }: FaultSpan): number {
  return Math.max(to, ending);
}

/** Whether a fault does more to a node than disturb it. */
function hurts(fault: FaultSpan, node: string | undefined, nodes: readonly string[]): boolean {
  return severityOf(fault, node, nodes) < NODE_STATES.indexOf('disturbed');
}

/** The last fault that had hurt a node shortly before some time. It ends when it was over for that node. */
function recoveredFrom(node: string | undefined, time: number, { spans, nodes }: Circumstances): FaultSpan | undefined {
  if (node === undefined) return undefined;
  return spans.faults
    .filter((fault) => fault.from < time && lastOf(fault) > time - RECENT_FAULT_NS)
    .map((fault) => ({ ...fault, to: endFor(node, fault, nodes) }))
    .filter((fault) => fault.to < time && fault.to > time - RECENT_FAULT_NS && hurts(fault, node, nodes))
    .sort((a, b) => b.to - a.to)[0];
}

function nextToHurt(node: string | undefined, time: number, { spans, nodes }: Circumstances): FaultSpan | undefined {
  return spans.faults.find((fault) => fault.from > time && hurts(fault, node, nodes));
}

function withWords(fault: FaultSpan, { nodes, spans }: Circumstances): FaultThen {
  return { ...fault, words: describeFault(fault, nodes, spans.names) };
}

function describeFault(fault: FaultSpan, nodes: readonly string[], names: NodeNames): string {
  const { nemesis, note, harm } = fault;
  const { grudge, targets } = note;
  if (isRace(note)) return `steered election${note.scene ? `: ${names.text(note.scene.text)}` : ''}`;
  const cut = cutWords(nemesis, note, names);
  if (cut !== undefined) return cut;
  const name = faultTitle(nemesis, note, names);
  const cuts = grudge === undefined ? undefined : grudgeWords(grudge, nodes, names);
  if (cuts !== undefined) return `${name}: ${cuts}`;
  // Cuts that change during the fault are summarized.
  if (isChangingCut(fault))
    return `${name}: changing cuts around ${targets.length === nodes.length ? 'all nodes' : names.list(targets)}`;
  const suffered = NODE_STATES.flatMap((state) => {
    const whom = nodes.filter((node) => stateUnder(fault, node, nodes) === state);
    return whom.length === 0 ? [] : [`${names.list(whom)} ${harm.stateLabel ?? state}`];
  });
  return suffered.length === 0 ? fault.label : `${name}: ${suffered.join('; ')}`;
}

/** Renders the "Meanwhile" paragraph and the node's last log lines. */
export function meanwhileWords(then: Meanwhile, loss = 'the lost write was acknowledged'): Markup {
  const { operation, isLost, node, faults, lately, next, leader, isLed, call, groups, names, lastLines } = then;
  const name = node === undefined ? 'the node' : names.of(node);
  const { invoke, completion } = operation;
  const began = showTime(invoke.time);
  const when = completion?.type === 'ok' ? `${began} – ${showTime(completion.time)}` : `from ${began}`;
  const led = leader && ` ${leader.label} had been the known leader since ${showTime(leader.from)}.`;
  const back =
    lately && html` ${name} had recovered ${showLength(invoke.time - lately.to)} earlier from <b>${lately.words}</b>.`;
  const later = next && html` ${showLength(next.from - (completion ?? invoke).time)} later came <b>${next.words}</b>.`;
  const unknown =
    node === undefined &&
    invoke.node !== undefined &&
    ` It is not known which node answered: the client was given ${names.of(invoke.node)}, ` +
      'but picks its nodes by itself.';
  const lines = lastLines.map(({ time, text }) => html`<li><code>${showTime(time)}  ${text}</code></li>`);
  const log = folded(`Last log messages from ${name}`, html`<ul>${lines}</ul>`);
  return html`<p class="meanwhile"><b>Meanwhile</b> (${when}${isLost && `, when ${loss}`}):
    ${faultsWords(faults)}.${back}${later}${call && callSentence(call, invoke.time)}
    ${led ?? (isLed && ' No leader was known.')}
    ${groups.map(groupSentence)}${unknown}</p>
    ${lines.length > 0 && log}`;
}

function callSentence({ from, to, label }: Span, time: number): Markup {
  const when = to < time ? `had ended ${showLength(time - to)} earlier` : `had been running since ${showTime(from)}`;
  return html` An administrative call ${when} (<b>${label}</b>).`;
}

function groupSentence({ name, leader }: Meanwhile['groups'][number]): string {
  if (leader === undefined) return ` No leader of ${groupWords(name)} was known.`;
  return ` ${leader.label} had led ${groupWords(name)} since ${showTime(leader.from)}.`;
}

function faultsWords(faults: readonly FaultThen[]): Markup {
  if (faults.length === 0) return html`no fault was active`;
  const more = faults.length > MAX_LISTED ? `, and ${faults.length - MAX_LISTED} more` : '';
  const items = faults.map(({ words, from }, n) => html`${n > 0 && '; '}<b>${words}</b>, since ${showTime(from)}`);
  return html`${items.slice(0, MAX_LISTED)}${more}`;
}

const showLength = (ns: number): string => formatDuration(ns / NS_PER_MS);
