/** An internal event of a simulated run, for message diagrams. Times are in nanoseconds on the history's clock. */
export type TraceEvent = TracedMessage | TracedState | TracedNote;

/** A message between two lanes. A lane is a node's name, or a client's process number as a string. */
export interface TracedMessage {
  readonly kind: 'message';
  readonly from: string;
  readonly to: string;
  readonly sentNs: number;
  /** Undefined if the message never arrived. */
  readonly arrivedNs?: number;
  /** Why it never arrived, such as `cut`, `lost` or `down`. */
  readonly lost?: string;
  /** The system's name for the message type, such as `prepare`, `accept` or `request`. */
  readonly sort: string;
  /** A short summary of the content, such as `3.1 slot 4 = write x 7`. */
  readonly detail?: string;
  /** Set for messages with no new information, such as regular heartbeats. Crowded diagrams omit them. */
  readonly routine?: true;
}

/** A node's state, which lasts until the next event with the same node and aspect. */
export interface TracedState {
  readonly kind: 'state';
  readonly node: string;
  readonly atNs: number;
  /** For `process`, the value is running, paused or stopped. For `role`, it is the system's term, such as leader. */
  readonly aspect: 'process' | 'role';
  readonly value: string;
}

/** A single event on a node, such as `promised 3.1` or `applied slot 4: write x 7`. */
export interface TracedNote {
  readonly kind: 'note';
  readonly node: string;
  readonly atNs: number;
  readonly text: string;
}
