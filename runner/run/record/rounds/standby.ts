import { pending } from '../../../../src/generator/ask.js';
import { withBusy } from '../../../../src/generator/context.js';
import type { Generator, GeneratorContext, Next, OpDraft } from '../../../../src/generator/types.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import type { Clients } from '../../../steps/stage.js';

const POLL_NS = 10 * NS_PER_MS;
/** How often a generator may draw its next operation while only some operations are allowed. */
const DRAWS = 16;

/**
 * Keeps some clients idle during an election. Requests that meet a fault hang until they time out, so otherwise no
 * client would be free to write at the new leader and then read at the old one.
 */
export class Standby implements Clients {
  /** `place` counts a node's clients from 0. */
  #waits: ((node: string, place: number) => boolean) | undefined;
  #allows: ((op: OpDraft) => boolean) | undefined;
  #prefers: ((op: OpDraft) => boolean) | undefined;

  /** The operations in `finishing`, such as an ack, end what a client has begun. They do not wait. */
  constructor(
    private readonly nodes: readonly string[],
    private readonly finishing: readonly string[] = [],
  ) {}

  hold(nodes = this.nodes): void {
    this.#waits = (node, place) => place > 0 && nodes.includes(node);
  }

  favor(nodes: readonly string[]): void {
    const areBehindOthers = nodes.length > 0 && !nodes.some((node) => this.nodes.includes(node));
    this.#waits = areBehindOthers ? undefined : (node) => !nodes.includes(node);
  }

  favorReaders(clients: number): void {
    const shared = this.nodes.slice(0, Math.max(0, clients - this.nodes.length));
    this.#waits = (node, place) => place % 2 === 0 && shared.includes(node);
  }

  /** Only the other clients work, and none at the nodes that are `away`. They write whenever the load lets them. */
  favorWriters(away: readonly string[], isWrite: (op: OpDraft) => boolean): void {
    this.#waits = (node, place) => place % 2 === 1 || away.includes(node);
    this.#prefers = isWrite;
  }

  allowOnly(matches: (op: OpDraft) => boolean): void {
    this.#waits = undefined;
    this.#allows = matches;
  }

  release(): void {
    this.#waits = undefined;
    this.#allows = undefined;
    this.#prefers = undefined;
  }

  /** Asks a generator for the next operation of a client that does not wait. */
  next(load: Generator, context: GeneratorContext): Next {
    const { nodes } = this;
    const rule = this.#waits;
    if (this.#allows !== undefined)
      return this.#drawn(load, context, this.#allows) ?? pending(load, context.time + POLL_NS);
    if (rule === undefined) return load.next(context);
    const unhindered = this.finishing.length > 0 ? load.next(context) : undefined;
    if (unhindered?.kind === 'op' && this.finishing.includes(unhindered.op.f)) return unhindered;
    const waits = (thread: number | string): boolean =>
      typeof thread === 'number' && rule(nodes[thread % nodes.length] ?? '', Math.floor(thread / nodes.length));
    const working = withBusy(context, waits);
    const next = (this.#prefers && this.#drawn(load, working, this.#prefers)) ?? load.next(working);
    return next.kind === 'pending'
      ? { ...next, until: Math.min(next.until ?? Infinity, context.time + POLL_NS) }
      : next;
  }

  /** Lets the generator draw again with other random numbers. Skipping its operations would use up its keys. */
  #drawn(load: Generator, context: GeneratorContext, matches: (op: OpDraft) => boolean): Next | undefined {
    for (let draw = 0; draw < DRAWS; draw++) {
      const next = load.next(context.at(draw));
      if (next.kind !== 'op' || matches(next.op) || this.finishing.includes(next.op.f)) return next;
    }
    return undefined;
  }
}
