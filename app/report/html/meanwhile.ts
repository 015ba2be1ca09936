import type { Operation } from '../../../src/history/op.js';
import { NS_PER_MS, NS_PER_S } from '../../../src/time/clock.js';
import { grudgeWords } from '../grudge-words.js';
import type { LogLine } from '../log-lines.js';
import {
  NODE_STATES,
  stateUnder,
  isChangingCut,
  type FaultSpan,
  type LeaderSpan,
  type NodeState,
  type Spans,
} from '../spans.js';
import { html, type Markup } from './escape.js';

/** So many faults and lines are told. */
const MOST_LISTED = 4;
/** What a node had come back from so lately may matter still; and so old may its last words be. */
const LATELY_NS = 3 * NS_PER_S;
const LAST_WORDS_NS = 10 * NS_PER_S;

/** What a finding is told by besides its operations. */
export interface Circumstances {
  readonly spans: Spans;
  readonly nodes: readonly string[];
  readonly log: readonly LogLine[];
}

/** A fault, and what it did to whom: `partition halves: n1, n2 | n3, n4, n5`. */
export interface FaultThen extends FaultSpan {
  readonly words: string;
}

/** What went on while the operation that gives a finding away was under way. */
export interface Meanwhile {
  readonly operation: Operation;
  /** The node that answered it. */
  readonly node: string | undefined;
  /** Those in force then, that of the node first. */
  readonly faults: readonly FaultThen[];
  /** A fault that had held the node until shortly before. */
  readonly lately: FaultThen | undefined;
  readonly leader: LeaderSpan | undefined;
  /** Whether anybody was ever known to lead in this run. */
  readonly isLed: boolean;
  /** What the node had logged last. */
  readonly lastWords: readonly LogLine[];
}

/**
 * The operation by whose answer it shows that something is wrong: the last of them that came back; undefined: there are
 * none.
 */
export function decisive(operations: readonly Operation[]): Operation | undefined {
  const end = ({ invoke, completion }: Operation): number =>
    completion?.type === 'ok' ? completion.index : invoke.index - 1e12;
  return [...operations].sort((a, b) => end(b) - end(a))[0];
}

/** Gathers what went on during the operation that gives a finding away. */
export function meanwhile(operation: Operation, { spans: { faults, leaders }, nodes, log }: Circumstances): Meanwhile {
  const { invoke, completion } = operation;
  const node = completion?.node ?? invoke.node;
  const from = invoke.time;
  const to = completion?.type === 'ok' ? completion.time : invoke.time;
  const stateOf = (fault: FaultSpan): NodeState | undefined =>
    node === undefined ? undefined : stateUnder(fault, node, nodes);
  const withWords = (fault: FaultSpan): FaultThen => ({ ...fault, words: sufferedWords(fault, nodes) });
  // A node that is being started again answers already before its nemesis is sure of it.
  const over = (fault: FaultSpan): number => (stateOf(fault) === 'killed' ? fault.ending : fault.to);
  const inForce = faults.filter((fault) => fault.from <= to && over(fault) >= from);
  const severity = (fault: FaultSpan): number => {
    const state = stateOf(fault);
    return state === undefined ? NODE_STATES.length : NODE_STATES.indexOf(state);
  };
  const lately = faults
    .filter(
      (fault) =>
        over(fault) < from && over(fault) > from - LATELY_NS && severity(fault) < NODE_STATES.indexOf('disturbed'),
    )
    .sort((a, b) => over(b) - over(a))[0];
  return {
    operation,
    node,
    faults: inForce.sort((a, b) => severity(a) - severity(b)).map(withWords),
    lately: lately === undefined ? undefined : withWords({ ...lately, to: over(lately) }),
    leader: leaders.findLast((leader) => leader.from <= to && leader.to >= from),
    isLed: leaders.length > 0,
    lastWords: log
      .filter(({ source, time }) => source === node && time <= to && time > from - LAST_WORDS_NS)
      .slice(-MOST_LISTED),
  };
}

function sufferedWords(fault: FaultSpan, nodes: readonly string[]): string {
  const {
    nemesis,
    note: { kind, grudge, targets },
  } = fault;
  const cuts = grudge === undefined ? undefined : grudgeWords(grudge, nodes);
  if (cuts !== undefined) return `${nemesis} ${kind}: ${cuts}`;
  // Cuts that change while the fault lasts are not told one by one.
  if (isChangingCut(fault))
    return (
      `${nemesis} ${kind}: ` +
      `changing cuts around ${targets.length === nodes.length ? 'all nodes' : targets.join(', ')}`
    );
  const suffered = NODE_STATES.flatMap((state) => {
    const whom = nodes.filter((node) => stateUnder(fault, node, nodes) === state);
    return whom.length === 0 ? [] : [`${whom.join(', ')} ${fault.harm.stateLabel ?? state}`];
  });
  return suffered.length === 0 ? fault.label : `${nemesis} ${kind}: ${suffered.join('; ')}`;
}

/** The same for people. */
export function meanwhileWords({ operation, node, faults, lately, leader, isLed, lastWords }: Meanwhile): Markup {
  const { invoke, completion } = operation;
  const began = seconds(invoke.time);
  const when = completion?.type === 'ok' ? `${began} – ${seconds(completion.time)}` : `from ${began}`;
  const led = leader && ` Known to lead since ${seconds(leader.from)}: ${leader.label}.`;
  const back =
    lately && html` ${node} had come back ${showLength(invoke.time - lately.to)} before from <b>${lately.words}</b>.`;
  const lines = lastWords.map(({ time, text }) => html`<li><code>${seconds(time)}  ${text}</code></li>`);
  const log = html`<p class="note">What ${node} had logged last:</p><ul class="last-words">${lines}</ul>`;
  return html`<p class="meanwhile"><b>Meanwhile</b> (${when}): ${faultsWords(faults)}.${back}
    ${led ?? (isLed && ' Nobody was known to lead.')}</p>${lines.length > 0 && log}`;
}

function faultsWords(faults: readonly FaultThen[]): Markup {
  if (faults.length === 0) return html`no fault was in force`;
  const more = faults.length > MOST_LISTED ? `, and ${faults.length - MOST_LISTED} more` : '';
  const items = faults.map(({ words, from }, n) => html`${n > 0 && '; '}<b>${words}</b>, since ${seconds(from)}`);
  return html`${items.slice(0, MOST_LISTED)}${more}`;
}

function showLength(ns: number): string {
  return ns < NS_PER_S ? `${Math.round(ns / NS_PER_MS)} ms` : `${(ns / NS_PER_S).toFixed(1)} s`;
}

function seconds(ns: number): string {
  return `${(ns / NS_PER_S).toFixed(3)} s`;
}
