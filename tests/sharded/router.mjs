// Sends requests to the leaders of shards. It repeats them freely, because a shard executes each only once.
import { ORACLE } from './layout.mjs';

/** How long a node has to answer before the next member of its shard is asked. */
export const ATTEMPT_MS = 300;
/** How long a request is repeated. This outlasts a failover. */
const PATIENCE_MS = 1500;
const BACKOFF_MS = 30;
const TICK_MS = 100;

export class Router {
  /** The presumed leader of each shard. */
  #leaders;
  /** The callbacks of unanswered requests, by number. */
  #pending = new Map();
  #number;
  /** Deadlines count ticks, as in Raft, so a process that was not scheduled for a while still repeats its requests. */
  #nowMs = 0;

  /** `send` must also reach this node itself. */
  constructor(machine, layout, send) {
    Object.assign(this, { machine, layout, send });
    this.#leaders = new Map(layout.shards.map((shard) => [shard, layout.membersOf(shard)[0]]));
    // A reply to the process before a restart must not match a new request.
    this.#number = machine.random(2 ** 24) * 2 ** 24;
    machine.every(TICK_MS, () => (this.#nowMs += TICK_MS));
  }

  sleep(ms) {
    return new Promise((resolve) => this.machine.after(ms, resolve));
  }

  backOff() {
    return this.sleep(BACKOFF_MS);
  }

  deadline() {
    return this.#nowMs + PATIENCE_MS;
  }

  /** Resolves to a timestamp that is later than every completed transaction, or to undefined at the deadline. */
  async timestamp(deadline) {
    return (await this.call(ORACLE, { type: 'timestamp' }, deadline))?.timestamp;
  }

  /** Resolves to the leader's result, or to undefined at the deadline. The request may then still take effect. */
  async call(shard, request, deadline = this.deadline()) {
    while (this.#nowMs < deadline) {
      const result = await this.callOnce(shard, request);
      if (result !== undefined) return result;
    }
    return undefined;
  }

  /** Asks the presumed leader. Without a result, later requests go to the leader it names, or to the next member. */
  async callOnce(shard, request) {
    const members = this.layout.membersOf(shard);
    const node = this.#leaders.get(shard);
    const { result, leader } = await this.#ask(node, shard, request);
    if (result !== undefined) return result;
    const next = members[(members.indexOf(node) + 1) % members.length];
    if (this.#leaders.get(shard) === node) this.#leaders.set(shard, leader ?? next);
    await this.backOff();
    return undefined;
  }

  receive(reply) {
    this.#pending.get(reply.number)?.(reply);
  }

  #ask(node, shard, request) {
    const number = ++this.#number;
    return new Promise((resolve) => {
      const settle = (reply) => {
        cancelTimer();
        this.#pending.delete(number);
        resolve(reply);
      };
      const cancelTimer = this.machine.after(ATTEMPT_MS, () => settle({}));
      this.#pending.set(number, settle);
      this.send(node, { type: 'request', number, shard, request });
    });
  }
}
