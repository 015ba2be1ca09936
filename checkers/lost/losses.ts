import { NS_PER_S, type History, isRecord, type RecordedFault } from '../../src/index.js';
import { brief, type Brief } from '../shared/brief.js';
import { count, eventsOf, listOf, showValue } from '../shared/words.js';
import type { LostElement } from './index.js';

/** Lost elements that one node acknowledged under the same fault. */
export interface Loss {
  readonly elements: readonly [LostElement, ...LostElement[]];
  /** The node that acknowledged them, if recorded. */
  readonly node: string | undefined;
  /** The fault that was active when they were acknowledged, or else the nearest earlier or later one. */
  readonly fault: RecordedFault | undefined;
  /** The next leader that the monitor saw, and when, in nanoseconds. */
  readonly successor: { readonly node: string; readonly time: number } | undefined;
  /** The events of the first lost addition and of a final read that lacks it. */
  readonly ops: readonly number[];
}

/** Groups the lost elements, largest loss first. */
export function lossesOf(
  elements: readonly LostElement[],
  faults: readonly RecordedFault[],
  history: History,
): readonly Loss[] {
  const groups = new Map<
    string,
    {
      readonly node: string | undefined;
      readonly fault: RecordedFault | undefined;
      readonly elements: [LostElement, ...LostElement[]];
    }
  >();
  for (const element of elements) {
    const { invoke, completion } = element.add;
    const node = completion?.node ?? invoke.node;
    const time = completion?.time ?? invoke.time;
    const fault = blamed(faults, time, node);
    // Elements acknowledged after the fault ended are reported separately.
    const name = `${node} ${fault?.startIndex} ${time > (fault?.ending ?? 0)}`;
    const group = groups.get(name);
    if (group === undefined) groups.set(name, { node, fault, elements: [element] });
    else group.elements.push(element);
  }
  const leaders = leadersOf(history);
  return [...groups.values()]
    .sort((a, b) => b.elements.length - a.elements.length)
    .map((group): Loss => {
      const [first] = group.elements;
      const successor = leaders.find(({ node, time }) => time > first.add.invoke.time && node !== group.node);
      return {
        ...group,
        successor,
        ops: eventsOf([first.add, first.read]),
      };
    });
}

export function lossBrief({ elements }: Loss, fate = 'missing from the final reads'): Brief {
  const what =
    elements.length === 1
      ? '{argument} {for key}, but it is'
      : `${count(elements.length, 'element')}, starting with {argument} {for key}, that are`;
  return brief(elements[0].add, `{node} acknowledged ${what} ${fate}.`);
}

/** Describes a loss: its size, the acknowledging node, the time, the fault, the next leader, and any earlier reads. */
export function tellLoss({ elements, node, fault, successor }: Loss, proof = 'no final read contains'): string {
  const [first] = elements;
  const times = elements.map(({ add: { invoke, completion } }) => completion?.time ?? invoke.time);
  const [from, to] = [seconds(times[0] ?? 0), seconds(times.at(-1) ?? 0)];
  const one = elements.length === 1;
  const what = one
    ? `The acknowledged element ${showValue(first.add.invoke.value)} is gone`
    : `${count(elements.length, 'acknowledged element')} are gone`;
  const when = from === to ? `at ${from}` : `between ${from} and ${to}`;
  const who = `${one ? 'It was' : 'All were'} acknowledged${node === undefined ? '' : ` by ${node}`} ${when}`;
  const under = fault === undefined ? ', before any fault' : `, ${sufferedBy(node, fault, times[0] ?? 0)}`;
  const next = successor === undefined ? '' : ` ${successor.node} became the leader at ${seconds(successor.time)}.`;
  const read = elements.filter(({ wasRead }) => wasRead).length;
  const seen =
    read === 0
      ? ''
      : one
        ? ' It had been read before.'
        : ` ${read === elements.length ? 'All' : read} of them had been read before.`;
  return `${what}: ${proof} ${one ? 'it' : 'them'}. ${who}${under}.${next}${seen}`;
}

/**
 * Picks the fault to blame. Prefers an active fault that cut off or targeted the node. Otherwise picks the nearer of
 * the next fault that can lose the node's data and the last active one.
 */
function blamed(faults: readonly RecordedFault[], time: number, node: string | undefined): RecordedFault | undefined {
  const then = faults.filter(({ from, ending }) => from <= time && time <= ending);
  const about = then.findLast(
    (fault) => node !== undefined && (cutOff(node, fault) !== undefined || fault.targets.includes(node)),
  );
  if (about !== undefined) return about;
  const next = faults.find(
    ({ harm, from, targets }) =>
      from > time && harm.losesData === true && (node === undefined || targets.includes(node)),
  );
  const last = then.at(-1) ?? faults.findLast(({ ending }) => ending < time);
  if (next === undefined || last === undefined) return next ?? last;
  return last.ending >= time || next.from - time < time - last.ending ? next : last;
}

function sufferedBy(node: string | undefined, fault: RecordedFault, time: number): string {
  const cut = node === undefined ? undefined : cutOff(node, fault);
  const whom = cut === undefined && fault.targets.length > 0 ? ` of ${listOf(fault.targets)}` : '';
  const name = `${fault.nemesis} ${fault.kind}${whom}`;
  if (fault.from > time) return `before a fault (${name}, from ${seconds(fault.from)})`;
  if (fault.ending < time)
    return `after ${cut === undefined ? 'a fault' : `a time when ${cut}`} (${name}, until ${seconds(fault.ending)})`;
  return (
    `while ${cut ?? 'a fault was active'} (${name}, ` +
    `${seconds(fault.from)} ${fault.ending === Infinity ? 'onward' : `to ${seconds(fault.ending)}`})`
  );
}

/** Describes which peers a fault cut a node off from. Returns undefined if it records no cut for this node. */
function cutOff(node: string, { grudge = {} }: RecordedFault): string | undefined {
  const unheard = grudge[node] ?? [];
  const deaf = Object.keys(grudge).filter((other) => grudge[other]?.includes(node) === true);
  if (unheard.length === 0 && deaf.length === 0) return undefined;
  if (deaf.length === 0) return `it could not receive from ${listOf(unheard)}`;
  if (unheard.length === 0) return `${listOf(deaf)} could not receive from it`;
  return `it was cut off from ${listOf([...new Set([...unheard, ...deaf])].sort())}`;
}

/** Every change of leader that the monitor noted. */
function leadersOf(history: History): readonly { readonly node: string; readonly time: number }[] {
  return history.ops.flatMap((op) => {
    const node = op.process === 'monitor' && op.f === 'leader' && isRecord(op.value) ? op.value['node'] : undefined;
    return typeof node === 'string' ? [{ node, time: op.time }] : [];
  });
}

function seconds(ns: number): string {
  return `${(ns / NS_PER_S).toFixed(1)} s`;
}
