import type { Key } from '../../../src/history/op.js';
import type { Marks } from '../../../src/history/table/circumstances.js';
import type { ForeignEvent } from '../import/foreign-event.js';

/** An event, with the marks that only NDJSON has. */
export type MarkedEvent = ForeignEvent & Marks & { readonly pauseMs?: number | undefined };

/** An event is compared with at most this many recent forms. */
const RECENT_FORMS = 32;

/** Keeps the events that the full parser has read. Events that differ only in their key and value share an object. */
export class ParsedEvents {
  readonly #forms: MarkedEvent[] = [];
  readonly #keys: (Key | undefined)[] = [];
  readonly #values: unknown[] = [];
  readonly #recent: MarkedEvent[] = [];

  /** Returns the number of the event. */
  add(event: MarkedEvent): number {
    this.#forms.push(this.#formOf(event));
    this.#keys.push(event.key);
    return this.#values.push(event.value) - 1;
  }

  /** The process, index, time and place of the result are those of another event. */
  at(number: number): MarkedEvent {
    return { ...(this.#forms[number] as MarkedEvent), key: this.#keys[number], value: this.#values[number] };
  }

  #formOf(event: MarkedEvent): MarkedEvent {
    for (const form of this.#recent) if (isAlike(form, event)) return form;
    if (this.#recent.push(event) > RECENT_FORMS) this.#recent.shift();
    return event;
  }
}

function isAlike(a: MarkedEvent, b: MarkedEvent): boolean {
  if (a.type !== b.type || a.f !== b.f || a.node !== b.node || a.standIn !== b.standIn) return false;
  if (a.isStray !== b.isStray) return false;
  if (a.final !== b.final || a.routed !== b.routed || a.readOnly !== b.readOnly || a.pauseMs !== b.pauseMs)
    return false;
  const hasSameError = a.error?.code === b.error?.code && a.error?.message === b.error?.message;
  return hasSameError && a.ignored?.join() === b.ignored?.join();
}
