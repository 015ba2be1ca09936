import {
  aboutGroupOf,
  answeredBy,
  firstPosition,
  groupBy,
  groupsNote,
  isRace,
  plural,
  showCount,
  showTime,
  type History,
  type Op,
  type RecordedFault,
  type Tier,
} from '../../src/internal.js';
import { brief, type Brief } from '../shared/brief.js';
import { eventsOf, listOf, showShards, showValue } from '../shared/words.js';
import { Blame, cutOff, isStateless, NEAR_NS } from './blame.js';
import { nodeOf, timeOf, type LostElement } from './lost-element.js';
import { leaderChangesOf, successorOf, successorWords, type Successor } from './successor.js';

/** The ranks of a loss. Only one that is no mere lag comes before the stale reads that it causes. */
export const FOR_GOOD = -1;
export const MAYBE_LATE = 1;

/** A name of a list or register that needs no quotes. */
const SHORT_WORD = /^\w{1,12}$/;

/** The elements that were lost to one fault. */
export interface Loss {
  readonly elements: readonly [LostElement, ...LostElement[]];
  /** The first element that was acknowledged under the fault, or else the first of all. */
  readonly example: LostElement;
  /** The node that acknowledged them, if it is known to be the same for all. */
  readonly node: string | undefined;
  /** The fault that was active when they were acknowledged, or else the nearest earlier or later one. */
  readonly fault: RecordedFault | undefined;
  readonly successor: Successor | undefined;
  /** The events of the example's addition and of a final read that lacks it. */
  readonly ops: readonly number[];
}

/** Groups the lost elements, which are in order of acknowledgment. The largest loss comes first. */
export function lossesOf(
  elements: readonly LostElement[],
  faults: readonly RecordedFault[],
  history: History,
  tiers: readonly Tier[] = [],
): readonly Loss[] {
  const groups = new Map<number, { fault: RecordedFault | undefined; elements: [LostElement, ...LostElement[]] }>();
  const blame = new Blame(faults, history, tiers);
  for (const element of elements) {
    const time = timeOf(element);
    const fault = blame.faultOf(element);
    // Each fault has two groups, with the IDs `id` and `id + 1`.
    const id = 2 * (fault?.startIndex ?? -1);
    const previous = groups.get(id)?.elements.at(-1);
    // Elements that were acknowledged well after both the fault and its loss had ended are reported separately.
    const end = Math.max(fault?.to ?? Infinity, previous === undefined ? 0 : timeOf(previous));
    const name = time > end + NEAR_NS ? id + 1 : id;
    const group = groups.get(name);
    if (group === undefined) groups.set(name, { fault, elements: [element] });
    else group.elements.push(element);
  }
  const changesAbout = aboutGroupOf(leaderChangesOf(history));
  return [...groups.values()]
    .sort((a, b) => b.elements.length - a.elements.length)
    .map(({ fault, elements: lost }): Loss => {
      const example = lost.find((element) => isActive(fault, timeOf(element))) ?? lost[0];
      const node = answeredBy(example.add);
      const write = { time: example.add.invoke.time, node, isPassedOn: isStateless(node, tiers) };
      return {
        elements: lost,
        example,
        node: lost.every((element) => nodeOf(element) === node) ? node : undefined,
        fault,
        successor: successorOf(write, fault, changesAbout(example.key)),
        ops: eventsOf([example.add, example.read]),
      };
    });
}

export function lossBrief({ elements, example, node }: Loss): Brief {
  const subject = node === undefined ? 'The system' : '{node}';
  const isOne = elements.length === 1;
  if (example.step !== undefined) {
    const { value, name, isList, isTable } = example.step;
    const target = SHORT_WORD.test(String(name)) ? String(name) : '{1}';
    const verb = isList ? 'append' : 'write';
    const change = isTable === true ? String(value) : `${verb} of {0} to ${target}`;
    const more = isOne ? ', but it is' : ` and ${plural(elements.length - 1, 'more write')}, but they are`;
    return brief(example.add, `${subject} committed the ${change} {in key}${more} lost.`, value, name);
  }
  if (example.register !== undefined) {
    const reads = example.register.atRestart ? 'after a restart, a read' : 'the final reads';
    const template = `${subject} acknowledged the write of {0} {to key}, but it is lost: ${reads} returned {1}.`;
    return brief(example.add, template, example.register.value, example.read.completion?.value ?? null);
  }
  const which = example === elements[0] ? 'starting with' : 'including';
  const object = isOne
    ? '{argument} {for key}, but it is'
    : `${plural(elements.length, 'element')}, ${which} {argument} {for key}, that are`;
  return brief(example.add, `${subject} acknowledged ${object} missing from the final reads.`);
}

/**
 * Describes a loss: its size, the acknowledging nodes, the time, the fault, the next leader, and any earlier reads.
 * `item` is a broker's word for an element. Brokers confirm, because there it is the consumer that acknowledges.
 */
export function tellLoss(loss: Loss, proof = 'no final read contains', item?: 'message' | 'record'): string {
  const { elements, example, successor } = loss;
  const verb = item === undefined ? 'acknowledged' : 'confirmed';
  const isOfTable = example.step?.isTable === true;
  const isWrite = isOfTable || example.step?.isList === false || example.register !== undefined;
  const noun = `${verb} ${item ?? (isWrite ? 'write' : 'element')}`;
  const { value } = example.step ?? example.register ?? example.add.invoke;
  const size =
    elements.length === 1
      ? `The ${isOfTable ? `${verb} ${String(value)}` : `${noun} ${showValue(value)}`} is gone: ${proof} it.`
      : `${plural(elements.length, noun)} are gone: ${proof} them.`;
  const sentences = [size, tellAcknowledgment(loss, verb)];
  if (successor !== undefined) sentences.push(`${successorWords(successor)} at ${seconds(successor.time)}.`);
  if (elements.some(({ wasRead }) => wasRead)) sentences.push(tellEarlierReads(elements));
  return sentences.join(' ');
}

/** `All were acknowledged by n1 at 2.5 s, while it was cut off from n2 (...).` */
function tellAcknowledgment({ elements, example, node, fault }: Loss, verb: string): string {
  const times = elements.map(timeOf);
  const from = seconds(times[0] ?? 0);
  const to = seconds(times.at(-1) ?? 0);
  const when = from === to ? `at ${from}` : `between ${from} and ${to}`;
  const by = node === undefined ? sharesOf(elements) : ` by ${node}`;
  const start = `${elements.length === 1 ? 'It was' : 'All were'} ${verb}${by} ${when}`;
  if (fault === undefined) return `${start}.`;
  const during = times.filter((time) => isActive(fault, time)).length;
  const part = during > 0 && during < times.length ? `${showCount(during)} of them ` : '';
  return `${start}, ${part}${sufferedBy(node, fault, timeOf(example))}.`;
}

function tellEarlierReads(elements: readonly LostElement[]): string {
  if (elements.length === 1) return 'It had been read before.';
  const read = elements.filter(({ wasRead }) => wasRead).length;
  return `${read === elements.length ? 'All' : read} of them had been read before.`;
}

/** ` (20 by n1 and 3 by n2)`, as far as the nodes are known. */
function sharesOf(elements: readonly LostElement[]): string {
  const shares = [...groupBy(elements, nodeOf)]
    .filter(([node]) => node !== undefined)
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([node, adds]) => `${showCount(adds.length)} by ${node}`);
  return shares.length === 0 ? '' : ` (${listOf(shares)})`;
}

/**
 * `lost writes acknowledged in shard1 (20) and shard3 (4)`. Empty unless each of their nodes is in exactly one group.
 * A node may pass a write on to another group, so this does not claim where the write was stored.
 */
export function groupShares(elements: readonly LostElement[], history: Pick<History, 'notes'>): readonly string[] {
  if (elements.length === 0) return [];
  const notes = history.notes.filter((op) => groupsNote(op) !== undefined);
  const byGroup = groupBy(elements, (element) => groupOf(element, notes));
  if (byGroup.has(undefined)) return [];
  const shares = [...byGroup].map(([name = '', { length }]) => `${showShards([name])} (${showCount(length)})`);
  return [`lost writes acknowledged in ${listOf(shares.sort())}`];
}

/** The only group of the acknowledging node at that time. A node may have moved to another since. */
function groupOf(element: LostElement, notes: readonly Op[]): string | undefined {
  const time = timeOf(element);
  const note = notes[firstPosition(notes.length, (position) => (notes[position] as Op).time > time) - 1] ?? notes[0];
  const members = Object.entries((note && groupsNote(note)) ?? {});
  const [only, other] = members.filter(([, nodes]) => nodes.includes(nodeOf(element) ?? ''));
  return other === undefined ? only?.[0] : undefined;
}

function isActive(fault: RecordedFault | undefined, time: number): boolean {
  return fault !== undefined && fault.from <= time && time <= fault.ending;
}

function sufferedBy(node: string | undefined, fault: RecordedFault, time: number): string {
  const cut = node === undefined ? undefined : cutOff(node, fault);
  const whom = cut === undefined && fault.targets.length > 0 && !isRace(fault) ? ` of ${listOf(fault.targets)}` : '';
  const name = `${fault.nemesis} ${fault.kind}${whom}`;
  if (fault.from > time) return `before a fault (${name}, from ${seconds(fault.from)})`;
  if (fault.ending < time)
    return `after ${cut === undefined ? 'a fault' : `a time when ${cut}`} (${name}, until ${seconds(fault.ending)})`;
  return (
    `while ${cut ?? 'a fault was active'} (${name}, ` +
    `${seconds(fault.from)} ${fault.ending === Infinity ? 'onward' : `to ${seconds(fault.ending)}`})`
  );
}

const seconds = (ns: number): string => showTime(ns, 1);
