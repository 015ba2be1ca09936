import { doubled } from '../../../src/history/transactions/pairs.js';

/** The bits of `Columns.kind`. */
export const KIND = {
  invoke: 1,
  /** An invocation or an `ok` of a client. The place of any other event cannot change the verdict. */
  decisive: 2,
  /** Any event of a client. */
  client: 4,
  /** The invocation of an operation that belongs to no session. */
  stray: 8,
} as const;

/** The events of all joined files, one file after the other. */
export class Columns {
  size = 0;
  /** Since the origin of its file, and later since the first event of all. NaN if the event has none. */
  time: Float64Array;
  kind: Uint8Array;
  /** The ID of a stint, or `~n` for the nth operation without a client. */
  actor: Int32Array;
  /** The number by which its file finds the rest of the event. */
  content: Int32Array;
  /** 0 if it is unknown. */
  line: Int32Array;
  /** The number of stints, and of operations without a client. */
  stints = 0;
  strays = 0;

  /** Memory that is never touched costs nothing. */
  constructor(expected: number) {
    this.time = new Float64Array(expected);
    this.kind = new Uint8Array(expected);
    this.actor = new Int32Array(expected);
    this.content = new Int32Array(expected);
    this.line = new Int32Array(expected);
  }

  add(time: number, kind: number, actor: number, content: number, line: number): void {
    if (this.size === this.time.length) this.#grow();
    const event = this.size++;
    this.time[event] = time;
    this.kind[event] = kind;
    this.actor[event] = actor;
    this.content[event] = content;
    this.line[event] = line;
  }

  isInvoke(event: number): boolean {
    return ((this.kind[event] as number) & KIND.invoke) !== 0;
  }

  isDecisive(event: number): boolean {
    return ((this.kind[event] as number) & KIND.decisive) !== 0;
  }

  isOfClient(event: number): boolean {
    return ((this.kind[event] as number) & KIND.client) !== 0;
  }

  isStray(event: number): boolean {
    return ((this.kind[event] as number) & KIND.stray) !== 0;
  }

  markStray(event: number): void {
    this.kind[event] = (this.kind[event] as number) | KIND.stray;
  }

  #grow(): void {
    this.time = doubled(this.time);
    this.kind = doubled(this.kind);
    this.actor = doubled(this.actor);
    this.content = doubled(this.content);
    this.line = doubled(this.line);
  }
}
