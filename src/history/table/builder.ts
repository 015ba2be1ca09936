import { FaultlineError } from '../../errors.js';
import type { Discrepancy, Invoked } from '../completions.js';
import { pairingError } from '../pairing.js';
import { isRunnerNote } from '../notes.js';
import { type Key, type Op, type OpError, type OpType, type ProcessId, isClientOp, type Operation } from '../op.js';
import { doubled } from '../transactions/pairs.js';
import { placeOfSet, type SetUse } from '../unordered.js';
import type { Circumstances } from './circumstances.js';
import { OUTCOME, valueOf, type OpTable, type OtherWrite, type StandIn } from './op-table.js';
import { NamedClients, type IsOperation } from './named-clients.js';
import { ProcessSlots } from './process-slots.js';
import { operationIn } from './rows.js';
import { identity, ValueTable } from './values.js';

/** The maximum number of distinct operation names in a history. */
export const MAX_NAMES = 255;

/** At most this many names of ignored fields are kept. */
const MAX_IGNORED = 20;

const OUTCOMES: Readonly<Record<Exclude<OpType, 'invoke'>, number>> = {
  ok: OUTCOME.ok,
  fail: OUTCOME.fail,
  info: OUTCOME.info,
};

/** An event from a file. */
export interface ReadOp extends Op {
  /** The names of its fields that were not read. */
  readonly ignored?: readonly string[];
  /** Set on an `ok` whose record has no result. */
  readonly standIn?: StandIn;
  /** Set if its process is made up. */
  readonly isStray?: true;
  /** Set on the completions of a file without invocations, until the reader has made those up. */
  readonly isAlone?: true;
  /** Set on such an invocation. */
  readonly isAssumed?: true;
  readonly discrepancy?: Discrepancy;
}

/** Builds an OpTable from a stream of events, pairing completions with invocations. */
export class TableBuilder {
  readonly values = new ValueTable();
  readonly names: string[] = [];
  readonly keys: (Key | undefined)[] = [];
  readonly #ignoredFields = new Set<string>();
  readonly #errorsOfSuccesses = new Map<number, OpError>();
  readonly #sets: SetUse[] = [];
  readonly #otherWrites: OtherWrite[] = [];
  /** Set it before the first event to keep times, nodes and the events of other processes. */
  circumstances: Circumstances | undefined;
  /** Set it before the first event if the table must give back each value exactly as it was written. */
  isExact = false;
  /** See `OpTable.strays`. */
  strays?: number;
  readonly #nameIds = new Map<string, number>();
  readonly #keyIds = new Map<unknown, number>();
  readonly #slots: ProcessSlots;
  #withoutResult: Uint8Array | undefined;
  #rows: number;
  #isOfRun = false;
  #hasTime = true;
  #size = 0;
  #eventCount = 0;
  #f: Uint8Array;
  #outcome: Uint8Array;
  #key: Int32Array;
  #process: Int32Array;
  #argument: Int32Array;
  #argument2: Int32Array;
  #result: Int32Array;
  #result2: Int32Array;
  #invoked: Int32Array;
  #completed: Int32Array;
  #events: Int32Array;

  readonly #named: NamedClients;

  /**
   * `expected` is an estimate of the number of operations. `isOperation` identifies which named processes are clients;
   * by default, none are.
   */
  constructor(expected = 1024, isOperation: IsOperation = () => false) {
    this.#named = new NamedClients(isOperation);
    const rows = Math.max(16, expected);
    this.#rows = rows;
    this.#slots = new ProcessSlots(rows, (process) => this.#named.add(process));
    this.#f = new Uint8Array(rows);
    this.#outcome = new Uint8Array(rows);
    this.#key = new Int32Array(rows);
    this.#process = new Int32Array(rows);
    this.#argument = new Int32Array(rows);
    this.#argument2 = new Int32Array(rows);
    this.#result = new Int32Array(rows);
    this.#result2 = new Int32Array(rows);
    this.#invoked = new Int32Array(rows);
    this.#completed = new Int32Array(rows);
    this.#events = new Int32Array(2 * rows);
  }

  get size(): number {
    return this.#size;
  }

  /** Returns the ID of an operation name. Throws FaultlineError `history-names` (usage) if there are more than 255. */
  nameId(f: string): number {
    const known = this.#nameIds.get(f);
    if (known !== undefined) return known;
    if (this.names.length === MAX_NAMES) {
      throw new FaultlineError('history-names', `more than ${MAX_NAMES} operation names; the last is "${f}"`, {
        kind: 'usage',
        hint: 'Use f only for the name of the operation, such as "read", and put its arguments in value.',
      });
    }
    this.#nameIds.set(f, this.names.length);
    return this.names.push(f) - 1;
  }

  keyId(key: Key | undefined): number {
    const same = key === undefined ? key : identity(key);
    const known = this.#keyIds.get(same);
    if (known !== undefined) return known;
    this.#keyIds.set(same, this.keys.length);
    return this.keys.push(key) - 1;
  }

  /** Adds an event for process `of`, ignoring non-clients. Throws FaultlineError `history-pairing` (usage). */
  add(op: ReadOp, of: ProcessId = op.process): void {
    const { type, error } = op;
    const process = typeof of === 'number' ? of : this.#named.numberOf(of, op);
    this.circumstances?.add(op, process !== undefined);
    if (process === undefined) {
      this.#isOfRun ||= isRunnerNote(op, 'phase');
      return;
    }
    if (op.isStray === true) this.strays = (this.strays ?? 0) + 1;
    if (op.isAssumed === true) this.#hasTime = false;
    op.ignored?.forEach((name) => this.ignore(name));
    if (type === 'fail' || type === 'info') {
      const idOf = (text: string | undefined): number => (text === undefined ? -1 : this.values.id(text));
      if (op.discrepancy === undefined) this.addPartialResult?.(op.value, this.openRow(process));
      else this.#otherWrites.push({ ...op.discrepancy, event: op.index, value: op.value });
      this.complete(op.index, process, OUTCOMES[type], idOf(error?.code), idOf(error?.message));
      return;
    }
    if (error !== undefined) this.ignore('error');
    if (error !== undefined && type === 'ok') this.#errorsOfSuccesses.set(op.index, error);
    if (op.standIn !== undefined) this.noteMissingResult(op.index, op.standIn);
    this.#noteSet(op);
    this.addValue(op, process);
  }

  #noteSet({ index, f, value }: Op): void {
    const place = placeOfSet(value);
    if (place === undefined || this.#sets.some((use) => use.f === f && use.place === place)) return;
    this.#sets.push({ event: index, f, place });
  }

  /** Notes that the record of the completion with this index has no result. */
  noteMissingResult(index: number, standIn: StandIn): void {
    let marks = (this.#withoutResult ??= new Uint8Array(2 * this.#rows));
    while (index >= marks.length) marks = this.#withoutResult = doubled(marks);
    marks[index] = standIn;
  }

  /** Notes that a client's event has a field that is not read. */
  ignore(field: string): void {
    if (this.#ignoredFields.size < MAX_IGNORED) this.#ignoredFields.add(field);
  }

  /** What the open operation of a client asked for. Its value is rebuilt only on demand. */
  invocationOf(of: ProcessId): Invoked | undefined {
    const process = typeof of === 'number' ? of : this.#named.find(of);
    const row = process === undefined ? -1 : this.openRow(process);
    if (row < 0) return undefined;
    const argument = (): unknown => this.argumentOf(row);
    return {
      f: this.names[this.#f[row] as number] as string,
      key: this.keyAt(row),
      get value() {
        return argument();
      },
    };
  }

  protected argumentOf(row: number): unknown {
    return valueOf(this.values, this.#argument[row] as number, this.#argument2[row] as number);
  }

  hasName(row: number, f: number): boolean {
    return this.#f[row] === f;
  }

  keyAt(row: number): Key | undefined {
    return this.keys[this.#key[row] as number];
  }

  /** The number of a client with a name, if it has had an event. */
  numberOf(name: string): number | undefined {
    return this.#named.find(name);
  }

  hasArgument(row: number, first: number, second: number): boolean {
    return this.#argument[row] === first && this.#argument2[row] === second;
  }

  /** Keeps what the value of a `fail` or `info` says about the steps of a row, which is -1 if none is open. */
  protected addPartialResult?(value: unknown, row: number): void;

  /** Adds an invocation, or a completion as `ok`, whose value is undefined if its result is not known. */
  protected addValue(op: Op, process: number): void {
    const { type } = op;
    const pair = Array.isArray(op.value) && op.value.length === 2 ? (op.value as readonly unknown[]) : undefined;
    const isUnknown = type === 'ok' && op.value === undefined;
    const first = isUnknown ? -1 : this.values.id(pair === undefined ? op.value : pair[0]);
    const second = pair === undefined ? -1 : this.values.id(pair[1]);
    if (type === 'invoke') this.invoke(op.index, process, this.nameId(op.f), this.keyId(op.key), first, second);
    else this.complete(op.index, process, OUTCOME.ok, first, second);
  }

  invoke(index: number, process: number, f: number, key: number, first: number, second: number): void {
    const slot = this.#slots.of(process);
    const { open } = this.#slots;
    if (open[slot] !== 0) throw this.#stillOpen(index, process, f);
    const row = this.#size++;
    if (row === this.#rows) this.#grow();
    open[slot] = row + 1;
    this.#f[row] = f;
    this.#outcome[row] = OUTCOME.info;
    // Memory that is never written costs nothing.
    if (key !== 0) this.#key[row] = key;
    this.#process[row] = process < 2 ** 31 ? process : this.#slots.standIn(slot);
    if (first !== 0) this.#argument[row] = first;
    this.#argument2[row] = second;
    this.#result[row] = -1;
    this.#result2[row] = -1;
    this.#invoked[row] = index;
    this.#completed[row] = -1;
    this.#events[this.#eventCount++] = 2 * row;
  }

  #stillOpen(index: number, process: number, f: number): Error {
    const open = this.openRow(process);
    return pairingError(
      index,
      `process ${this.#named.nameOf(process)} invokes ${this.names[f] ?? ''} while its ` +
        `${this.names[this.#f[open] ?? 0] ?? ''} (#${this.#invoked[open]}) is still open`,
    );
  }

  /** For `ok`, `first` and `second` hold the result. Otherwise they hold the error's code and message, or -1. */
  complete(index: number, process: number, outcome: number, first: number, second: number): void {
    const slot = this.#slots.of(process);
    const { open } = this.#slots;
    const row = (open[slot] as number) - 1;
    if (row < 0)
      throw pairingError(index, `completion of process ${this.#named.nameOf(process)} without an invocation`);
    open[slot] = 0;
    this.#outcome[row] = outcome;
    this.#completed[row] = index;
    this.#result[row] = first;
    this.#result2[row] = second;
    this.#events[this.#eventCount++] = 2 * row + 1;
  }

  /** Returns the table with its columns trimmed. Do not use the builder afterward. */
  build(): OpTable {
    const size = this.#size;
    const { values, names, keys } = this;
    const process = this.#process.subarray(0, size);
    const clients = this.#named.settle(process);
    const table: Omit<OpTable, 'operation'> = {
      size,
      values,
      names,
      keys,
      clients,
      passedOver: this.#named.passedOver,
      strays: this.strays ?? 0,
      isOfRun: this.#isOfRun,
      ignoredFields: [...this.#ignoredFields],
      errorsOfSuccesses: this.#errorsOfSuccesses,
      sets: this.#sets,
      withoutResult: this.#withoutResult,
      otherWrites: this.#otherWrites,
      hasTime: this.#hasTime,
      f: this.#f.subarray(0, size),
      key: this.#key.subarray(0, size),
      process,
      outcome: this.#outcome.subarray(0, size),
      argument: this.#argument.subarray(0, size),
      argument2: this.#argument2.subarray(0, size),
      result: this.#result.subarray(0, size),
      result2: this.#result2.subarray(0, size),
      invoked: this.#invoked.subarray(0, size),
      completed: this.#completed.subarray(0, size),
      events: this.#events.subarray(0, this.#eventCount),
    };
    return this.circumstances?.around(table) ?? tableFrom(table);
  }

  /** Returns the row of the open operation of a process, or -1. */
  openRow(process: number): number {
    const slot = this.#slots.of(process);
    return (this.#slots.open[slot] as number) - 1;
  }

  #grow(): void {
    this.#rows *= 2;
    this.#f = doubled(this.#f);
    this.#outcome = doubled(this.#outcome);
    this.#key = doubled(this.#key);
    this.#process = doubled(this.#process);
    this.#argument = doubled(this.#argument);
    this.#argument2 = doubled(this.#argument2);
    this.#result = doubled(this.#result);
    this.#result2 = doubled(this.#result2);
    this.#invoked = doubled(this.#invoked);
    this.#completed = doubled(this.#completed);
    this.#events = doubled(this.#events);
  }
}

/** Creates a table whose operations are reconstructed from its columns. */
export function tableFrom(columns: Omit<OpTable, 'operation'>): OpTable {
  return { ...columns, operation: (row) => operationIn(columns, row) };
}

/** Builds a table from the client operations, in order of invocation. Its rows map back to the original objects. */
export function tableOf(operations: readonly Operation[]): OpTable {
  return tableBy(new TableBuilder(operations.length), operations);
}

/** Like `tableOf`, with a given builder. */
export function tableBy(builder: Pick<TableBuilder, 'add' | 'build'>, operations: readonly Operation[]): OpTable {
  const clients = operations.filter(({ invoke }) => isClientOp(invoke));
  // Give each operation its own process, because in a partial history one process may have several open operations.
  const ends = clients.flatMap(({ completion }, row) => (completion === undefined ? [] : [{ row, completion }]));
  ends.sort((a, b) => a.completion.index - b.completion.index);
  let row = 0;
  let end = 0;
  while (row < clients.length || end < ends.length) {
    const begins = clients[row]?.invoke;
    const ended = ends[end];
    if (begins !== undefined && (ended === undefined || begins.index < ended.completion.index))
      builder.add(begins, row++);
    else if (ended !== undefined) {
      builder.add(ended.completion, ended.row);
      end++;
    }
  }
  const table = builder.build();
  const process = Int32Array.from(clients, ({ invoke }) => invoke.process as number);
  return Object.assign(table, { process, operation: (at: number) => clients[at] as Operation });
}
