import type { Operation } from '../../../src/history/op.js';
import type { FaultSpan } from '../../analysis/spans.js';
import type { SortedTrace } from './input.js';

/** The time range that a diagram shows, and why it begins there. */
export interface Window {
  readonly fromNs: number;
  readonly toNs: number;
  /** For example, `n3 becomes leader`. */
  readonly since: string;
}

/** A significant change: a node gains or loses leadership, stops or resumes, or a fault begins or ends. */
export interface Change {
  readonly atNs: number;
  readonly words: string;
  /** When the change started. For a new leader, this is the start of its candidacy. */
  readonly sinceNs: number;
}

/** The window extends back to the start of a fault only if that adds at most this many non-routine messages. */
const MAX_EXTRA_MESSAGES = 60;

/** The changes of a run, in order of time. */
export function changesOf({ states }: SortedTrace, faults: readonly FaultSpan[]): readonly Change[] {
  const changes: Change[] = [];
  const add = (atNs: number, words: string, sinceNs = atNs): void => {
    changes.push({ atNs, sinceNs, words });
  };
  const before = new Map<string, { readonly value: string; readonly atNs: number }>();
  for (const { node, aspect, value, atNs } of states) {
    const last = before.get(`${aspect} ${node}`);
    if (last?.value === value) continue;
    before.set(`${aspect} ${node}`, { value, atNs });
    if (aspect === 'process') {
      if (value !== 'running') add(atNs, `${node} is ${value}`);
      else if (last !== undefined) add(atNs, `${node} runs again`);
    } else if (value === 'leader') add(atNs, `${node} becomes leader`, last?.value === 'candidate' ? last.atNs : atNs);
    else if (last?.value === 'leader') add(atNs, `${node} is no longer leader`);
  }
  for (const { from, to, label, ended } of faults) {
    add(from, `a fault begins: ${label}`);
    if (ended) add(to, `a fault ends: ${label}`);
  }
  return changes.sort((a, b) => a.atNs - b.atNs);
}

/**
 * Returns the time range that explains some operations, from the last change before the first of them to the last
 * completion. It extends back to the start of the faults active then, unless that adds too many messages. Without
 * operations, it covers the whole run.
 */
export function windowOf(trace: SortedTrace, faults: readonly FaultSpan[], operations: readonly Operation[]): Window {
  if (operations.length === 0) return { ...extentOf(trace), since: 'the run begins' };
  const firstNs = Math.min(...operations.map(({ invoke }) => invoke.time));
  const change = changesOf(trace, faults).findLast(({ atNs }) => atNs <= firstNs);
  const back: Window = {
    fromNs: change?.sinceNs ?? firstNs,
    toNs: lastOf(operations),
    since: change?.words ?? 'the first operation begins',
  };
  const cause = faults
    .filter(({ from, to }) => from < back.fromNs && to >= back.fromNs)
    .sort((a, b) => a.from - b.from)[0];
  if (cause === undefined) return back;
  const more = trace.messages.filter(
    ({ sentNs, routine }) => routine !== true && sentNs >= cause.from && sentNs < back.fromNs,
  );
  return more.length > MAX_EXTRA_MESSAGES
    ? back
    : { ...back, fromNs: cause.from, since: `a fault begins: ${cause.label}` };
}

/** Returns the time range from the last election before some times to the last of them, with its election in full. */
export function windowAround(trace: SortedTrace, times: readonly number[]): Window {
  const firstNs = Math.min(...times);
  const lastNs = Math.max(...times);
  const elections = changesOf(trace, []).filter(({ sinceNs, atNs }) => sinceNs < atNs);
  const [first, last] = [firstNs, lastNs].map((ns) => elections.findLast(({ sinceNs }) => sinceNs <= ns));
  return {
    fromNs: first?.sinceNs ?? firstNs,
    toNs: Math.max(lastNs, last?.atNs ?? 0),
    since: first?.words ?? 'the finding begins',
  };
}

/** An unknown outcome is often recorded long after the relevant events, so it counts only if no outcome is known. */
function lastOf(operations: readonly Operation[]): number {
  const known = operations.flatMap(({ completion }) =>
    completion?.type === 'ok' || completion?.type === 'fail' ? [completion.time] : [],
  );
  const any = operations.flatMap(({ completion }) => completion?.time ?? []);
  return Math.max(...(known.length > 0 ? known : any), ...operations.map(({ invoke }) => invoke.time));
}

function extentOf({ messages, states, notes }: SortedTrace): Pick<Window, 'fromNs' | 'toNs'> {
  const times = [
    ...messages.flatMap(({ sentNs, arrivedNs = sentNs }) => [sentNs, arrivedNs]),
    ...states.map(({ atNs }) => atNs),
    ...notes.map(({ atNs }) => atNs),
  ];
  if (times.length === 0) return { fromNs: 0, toNs: 0 };
  return { fromNs: times.reduce((a, b) => Math.min(a, b)), toNs: times.reduce((a, b) => Math.max(a, b)) };
}
