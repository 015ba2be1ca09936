import type { Key, OpType } from '../history/op.js';

/** A number from one clock, its digits, or a date. */
export type MappedTime = number | bigint | string | Date;

/** The fields that operations and events share. */
interface MappedFields {
  /** The client. It has one operation at a time. */
  readonly process?: number | bigint | string | undefined;
  readonly key?: Key | bigint | null | undefined;
  readonly node?: string | null | undefined;
  readonly error?: unknown;
}

/** A whole operation, with the times of its call and its return. */
export interface MappedOperation extends MappedFields {
  /** The name that the model has for the operation. */
  readonly f: string;
  /** The argument. */
  readonly value?: unknown;
  /** The answer. Defaults to `value`. */
  readonly result?: unknown;
  readonly start: MappedTime;
  /** Missing if the call never returned. */
  readonly end?: MappedTime | null | undefined;
  /** `fail` if it certainly had no effect, and `info` if that is unknown. Without an error, it defaults to `ok`. */
  readonly type?: Exclude<OpType, 'invoke'> | undefined;
}

/** An invocation or a completion. Events must come in the order in which they happened. */
export interface MappedEvent extends MappedFields {
  readonly type: OpType;
  /** The name that the model has for the operation. A completion may leave it out. */
  readonly f?: string | undefined;
  /** The argument of an invocation, or the answer of a completion. */
  readonly value?: unknown;
  readonly time?: MappedTime | undefined;
}

type Skipped = undefined | null | false;

/** What one record stands for. */
export type Mapped = MappedOperation | MappedEvent | Iterable<MappedOperation | MappedEvent | Skipped> | Skipped;

/** Where a record stands in its file. */
export interface RecordPlace {
  /** Starts at 1. */
  readonly line: number;
  /** If the file is one JSON object, the name of the list that holds the record. */
  readonly list?: string | undefined;
}

/**
 * The function that the module for `check --map` and `convert --map` exports. It is called for each record in turn.
 *
 * @example
 * const map: HistoryMap<Row> = (r) => ({ f: r.verb, value: r.sent, result: r.got, start: r.t0, end: r.t1 });
 * export default map;
 */
export type HistoryMap<Written = unknown> = (record: Written, place: RecordPlace) => Mapped | Promise<Mapped>;
