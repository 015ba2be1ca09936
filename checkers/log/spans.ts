import { doubled } from '../../src/internal.js';

/** Two offsets of a partition, and the operations that reached them. */
export interface Span {
  readonly from: number;
  readonly to: number;
  readonly fromRow: number;
  readonly toRow: number;
}

/** A list of spans in columns. A large history has a million, which as objects keep the garbage collector busy. */
export class Spans {
  size = 0;
  from = new Float64Array(2);
  to = new Float64Array(2);
  fromRow = new Int32Array(2);
  toRow = new Int32Array(2);

  add(from: number, to: number, fromRow: number, toRow: number): void {
    const n = this.size++;
    if (n === this.from.length) this.#grow();
    this.from[n] = from;
    this.to[n] = to;
    this.fromRow[n] = fromRow;
    this.toRow[n] = toRow;
  }

  #grow(): void {
    this.from = doubled(this.from);
    this.to = doubled(this.to);
    this.fromRow = doubled(this.fromRow);
    this.toRow = doubled(this.toRow);
  }

  /** These spans, followed by the others. It is no copy if there are no others. */
  with(others: Spans): Spans {
    if (others.size === 0) return this;
    const all = new Spans();
    for (const { size, from, to, fromRow, toRow } of [this, others]) {
      for (let n = 0; n < size; n++)
        all.add(from[n] as number, to[n] as number, fromRow[n] as number, toRow[n] as number);
    }
    return all;
  }

  /** The first span that has this offset inside it and was ended by this operation. */
  across(offset: number, toRow: number): Span | undefined {
    const rows = this.toRow.subarray(0, this.size);
    for (let n = rows.indexOf(toRow); n >= 0; n = rows.indexOf(toRow, n + 1))
      if ((this.from[n] as number) < offset && offset < (this.to[n] as number)) return this.at(n);
    return undefined;
  }

  at(n: number): Span {
    return { from: this.from[n], to: this.to[n], fromRow: this.fromRow[n], toRow: this.toRow[n] } as Span;
  }
}
