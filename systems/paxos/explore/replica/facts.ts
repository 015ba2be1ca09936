import type { Ballot, Command, Message, NodeId, Slot } from '../../core/index.js';
import { messageText } from './text.js';

/** An event in the cluster that cannot be undone. */
export type Fact =
  /** A message was sent and can now be delivered. */
  | { readonly kind: 'sent'; readonly from: NodeId; readonly to: NodeId; readonly message: Message }
  /** A message was delivered. Recorded only with at-most-once delivery. */
  | { readonly kind: 'arrived'; readonly message: number }
  /** An accepted value reached a node's disk. */
  | {
      readonly kind: 'vote';
      readonly node: NodeId;
      readonly slot: Slot;
      readonly ballot: Ballot;
      readonly command: Command;
    }
  | { readonly kind: 'asked' | 'acknowledged' | 'refused'; readonly request: number };

/** Numbers facts from 0 in order of discovery, so that a set of facts can be a bit set. */
export class Facts {
  readonly #facts: Fact[] = [];
  readonly #labels: (string | undefined)[] = [];
  readonly #numbers = new Map<string, number>();

  /** The number of facts discovered so far. */
  get size(): number {
    return this.#facts.length;
  }

  /** Returns a fact's number, assigning one if it is new. */
  numberOf(fact: Fact): number {
    const text = JSON.stringify(fact);
    let number = this.#numbers.get(text);
    if (number === undefined) {
      number = this.#facts.length;
      this.#facts.push(fact);
      this.#numbers.set(text, number);
    }
    return number;
  }

  /** Looks up a fact by its number. */
  at(number: number): Fact {
    const fact = this.#facts[number];
    if (fact === undefined) throw new RangeError(`there is no fact ${number}`);
    return fact;
  }

  /** Returns the step label for delivering the message with this number. */
  labelOf(number: number): string {
    return (this.#labels[number] ??= arrivalText(this.at(number)));
  }
}

function arrivalText(fact: Fact): string {
  return fact.kind === 'sent'
    ? `node ${fact.to} receives from node ${fact.from}: ${messageText(fact.message)}`
    : fact.kind;
}

/** Describes a fact for a counterexample trace. Returns undefined for facts that are not shown. */
export function factText(fact: Fact): string | undefined {
  switch (fact.kind) {
    case 'sent':
      return `node ${fact.from} -> node ${fact.to}: ${messageText(fact.message)}`;
    case 'acknowledged':
      return `request ${fact.request} is acknowledged`;
    case 'refused':
      return `request ${fact.request} is reported as failed`;
    default:
      return undefined;
  }
}
