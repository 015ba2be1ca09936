import type { Key, OpError, OpType, ProcessId } from '../../../src/history/op.js';
import type { StandIn } from '../../../src/history/table/op-table.js';
import type { Place } from './text-error.js';

/** An event from another tool's history, before missing fields are filled in. */
export interface ForeignEvent {
  readonly type: OpType;
  readonly f: string;
  readonly value: unknown;
  /** Undefined if the history omits it. */
  readonly process: ProcessId | undefined;
  readonly key?: Key | undefined;
  /** The event's own increasing index, and its time in nanoseconds. */
  readonly index?: number | undefined;
  readonly time?: number | undefined;
  /** Set if the time is written as a date. */
  readonly hasZone?: boolean | undefined;
  readonly node?: string | undefined;
  readonly final?: true | undefined;
  readonly error?: OpError | undefined;
  /** Set on an `ok` whose record has no result. */
  readonly standIn?: StandIn | undefined;
  /** The names of its other fields. */
  readonly ignored?: readonly string[] | undefined;
  /** Set if the process is made up, because the client is unknown or has another operation open. */
  readonly isStray?: true | undefined;
  /** The position in the file, for error messages. */
  readonly place: Place;
}
