import type { TraceEvent, TracedMessage, TracedNote, TracedState } from '../../../src/history/trace.js';
import type { StoredAnomaly } from '../../store/schema.js';

/** The input of a message diagram: a simulated run and its findings. */
export interface MessagesInput {
  /** In any order. */
  readonly trace: readonly TraceEvent[];
  readonly anomalies: readonly StoredAnomaly[];
  /** In the order of their lanes. */
  readonly nodes: readonly string[];
}

/** The events of a trace by kind, in time order. Simultaneous events keep their trace order. */
export interface SortedTrace {
  readonly messages: readonly TracedMessage[];
  readonly states: readonly TracedState[];
  readonly notes: readonly TracedNote[];
}

/** Splits a trace by kind of event and sorts each part. */
export function sortTrace(trace: readonly TraceEvent[]): SortedTrace {
  return {
    messages: trace.filter((event) => event.kind === 'message').sort((a, b) => a.sentNs - b.sentNs),
    states: trace.filter((event) => event.kind === 'state').sort((a, b) => a.atNs - b.atNs),
    notes: trace.filter((event) => event.kind === 'note').sort((a, b) => a.atNs - b.atNs),
  };
}

/** Whether a message was delivered. */
export function arrived(message: TracedMessage): message is TracedMessage & { readonly arrivedNs: number } {
  return message.arrivedNs !== undefined && message.lost === undefined;
}
