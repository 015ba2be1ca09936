import { canonical } from '../../../src/history/canonical.js';
import type { Op, Operation } from '../../../src/history/op.js';
import type { OpTable, TableBuilder } from '../../../src/history/table/index.js';
import { doubled } from '../../../src/history/transactions/pairs.js';
import { PackedTexts } from '../../shared/packed-texts.js';

/**
 * Keeps what the columns of a table cannot say about the events of a run, so that they can be given back exactly. That
 * is the requests of an application's calls, and the rare events that depart from their invocation.
 */
export class Remainders {
  /** By index, the events that are kept whole. */
  readonly #whole = new Map<number, Op>();
  readonly #requests = new PackedTexts();
  /** By the index of an event, the position of its requests plus one. */
  #requestsAt = new Int32Array(0);

  /** Call it before the builder gets the event of a client. */
  note(op: Op, builder: TableBuilder): void {
    if (!fitsColumns(op, builder)) this.#whole.set(op.index, op);
    else if (op.requests !== undefined) this.#noteRequests(op);
  }

  /** Makes the operations of the table complete. */
  addTo(table: OpTable): void {
    if (this.#whole.size === 0 && this.#requestsAt.length === 0) return;
    const bare = table.operation.bind(table);
    table.operation = (row): Operation => {
      const { invoke, completion } = bare(row);
      if (completion === undefined) return { invoke: this.#completed(invoke) };
      return { invoke: this.#completed(invoke), completion: this.#completed(completion) };
    };
  }

  #noteRequests({ index, requests }: Op): void {
    if (this.#requestsAt.length === 0) this.#requestsAt = new Int32Array(1024);
    while (index >= this.#requestsAt.length) this.#requestsAt = doubled(this.#requestsAt);
    this.#requestsAt[index] = this.#requests.add(JSON.stringify(requests)) + 1;
  }

  /** Most callers never look at the requests, so they are unpacked only when one does. */
  #completed(op: Op): Op {
    const whole = this.#whole.get(op.index);
    if (whole !== undefined) return { ...whole };
    const position = (this.#requestsAt[op.index] ?? 0) - 1;
    if (position < 0) return op;
    let requests: unknown;
    const get = (): unknown => (requests ??= JSON.parse(this.#requests.at(position)));
    return Object.defineProperty(op, 'requests', { get, enumerable: true });
  }
}

/** A row has one name and one key. Unless it succeeded, it has an error in place of a result. */
function fitsColumns({ process, type, f, key, value, error }: Op, builder: TableBuilder): boolean {
  if (type === 'invoke') return error === undefined;
  const invoked = builder.invocationOf(process);
  if (invoked?.f !== f || invoked.key !== key) return false;
  return type === 'ok' ? error === undefined : canonical(value) === canonical(invoked.value);
}
