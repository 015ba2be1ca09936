// The replicated state of a shard. Each command of the log is a call of one of its methods, and may come twice.
import { keysOf, runSteps } from './steps.mjs';
import { Versions } from './versions.mjs';

export class ShardState {
  versions = new Versions();
  /** The transactions that have voted to commit and wait for the decision of their home shard, by ID. */
  prepared = new Map();
  /** The prepared transaction that holds each locked key. It locks the keys that it reads, too. */
  locks = new Map();
  /** How each transaction ended, by ID: with a `timestamp`, or `refused`. At its home shard, this is the decision. */
  outcomes = new Map();
  /** The move of a range to another shard, if one is under way. It has `data` once the range is released. */
  move;
  /** Later commits get a higher timestamp than this. */
  #floor = 0;
  /** Transactions with a lower ID are no longer served, because their outcomes may have been forgotten. */
  #horizon = 0;

  constructor({ shard, layout, bugs }) {
    Object.assign(this, { shard, layout, bugs });
    /** The last known owner of each range. Each move starts a new epoch. */
    this.ranges = layout.firstOwners().map((owner) => ({ owner, epoch: 0 }));
  }

  /** The first command of each leader. */
  elected() {
    if (this.bugs.has('locks-lost-at-failover')) this.locks.clear();
    if (this.bugs.has('decisions-lost-at-failover')) this.outcomes.clear();
    if (this.bugs.has('move-loses-data-at-failover') && this.move?.data) this.move.data = [];
  }

  /** Locks the keys of a transaction, and returns its vote: the results and the earliest timestamp for a commit. */
  prepare(command) {
    const { id, home, steps } = command;
    if (id < this.#horizon) return { refused: 'expired' };
    if (this.outcomes.has(id) && !this.bugs.has('late-prepare')) return { refused: 'aborted' };
    if (this.prepared.has(id)) return this.prepared.get(id).vote;
    const { writes, ...vote } = this.evaluate(command);
    if (vote.refused !== undefined) return vote;
    const transaction = { id, home, keys: keysOf(steps), writes, vote };
    this.prepared.set(id, transaction);
    for (const key of transaction.keys) this.locks.set(key, transaction);
    return vote;
  }

  /** Runs the steps of the home shard, and with that decides the transaction. */
  commit(command) {
    if (command.id < this.#horizon && !this.bugs.has('late-commit')) return { isUnknown: true };
    if (this.outcomes.has(command.id)) return this.outcomes.get(command.id);
    const { writes, ...outcome } = this.evaluate(command);
    this.#end(command.id, outcome, writes);
    return outcome;
  }

  /** Returns the decision of the home shard. An undecided transaction is aborted, so that it cannot commit later. */
  abort({ id }) {
    const outcome = this.outcomes.get(id) ?? { refused: 'aborted' };
    if (!this.bugs.has('abort-not-recorded')) this.outcomes.set(id, outcome);
    return outcome;
  }

  /** Carries out the decision for a prepared transaction. Without a timestamp, it was aborted. */
  finish({ id, timestamp }) {
    const { keys = [], writes = [] } = this.prepared.get(id) ?? {};
    for (const key of keys) if (this.locks.get(key)?.id === id) this.locks.delete(key);
    this.prepared.delete(id);
    this.#end(id, { timestamp }, writes);
    return {};
  }

  /** Stops serving transactions that began before a timestamp. Returns the lowest ID that still needs a decision. */
  expire({ before }) {
    this.#horizon = Math.max(this.#horizon, before);
    return { needed: Math.min(before, ...this.prepared.keys()) };
  }

  /** Forgets how the transactions that began before a timestamp have ended. */
  forget({ before }) {
    for (const id of this.outcomes.keys()) if (id < before) this.outcomes.delete(id);
  }

  /** Discards old versions. A reader that still needs one is refused. */
  collectGarbage({ before }) {
    this.versions.discard(before);
    if (this.bugs.has('gc-ignores-readers')) this.versions.backdate(before);
  }

  /** Starts a move, after which its range accepts no more writes. `pick` chooses among the shard's ranges. */
  freeze({ id, pick, to }) {
    if (!this.outcomes.has(id)) this.outcomes.set(id, this.#startMove(pick, to));
    return this.outcomes.get(id);
  }

  /** Gives up the frozen range, and keeps its data until the new owner has it. */
  release({ range, epoch }) {
    if (!this.#isCurrentMove(range, epoch) || this.move.data !== undefined) return;
    this.ranges[range] = { owner: this.move.to, epoch };
    this.move.data = this.versions.take((key) => this.isMoving(key));
  }

  /** Takes over a range. `timestamp` is later than every read and commit at its former owner. */
  adopt({ range, epoch, data, timestamp }) {
    if (epoch <= this.ranges[range].epoch && !this.bugs.has('move-repeated')) return {};
    this.ranges[range] = { owner: this.shard, epoch };
    this.versions.put(data);
    this.#floor = Math.max(this.#floor, timestamp);
    return {};
  }

  endMove({ range, epoch }) {
    if (this.#isCurrentMove(range, epoch)) this.move = undefined;
  }

  /** Returns what a transaction would do now, without changing anything. It must commit later than `after`. */
  evaluate({ steps, after }) {
    const keys = keysOf(steps);
    const misrouted = this.#misrouted(keys);
    if (misrouted !== undefined) return misrouted;
    if (keys.some((key) => this.isMoving(key))) return { refused: 'moved', owners: [] };
    if (keys.some((key) => this.locks.has(key))) return { refused: 'conflict' };
    const ran = runSteps(steps, (key) => this.versions.latest(key));
    return ran.refused === undefined ? { ...ran, timestamp: Math.max(after, this.#floor) + 1 } : ran;
  }

  /** Returns the values of keys at a timestamp. */
  snapshot(keys, timestamp) {
    const misrouted = this.#misrouted(keys);
    if (misrouted !== undefined && !this.bugs.has('former-owner-reads')) return misrouted;
    const results = keys.map((key) => this.versions.at(key, timestamp));
    return results.includes(undefined) ? { refused: 'snapshot-too-old' } : { results };
  }

  isMoving(key) {
    return this.layout.rangeOf(key) === this.move?.range;
  }

  /** Returns a refusal that names the owners of the ranges, unless this shard has all the keys. */
  #misrouted(keys) {
    const ranges = keys.map((key) => this.layout.rangeOf(key));
    const owners = ranges.map((range) => [range, this.ranges[range].owner]);
    return owners.every(([, owner]) => owner === this.shard) ? undefined : { refused: 'moved', owners };
  }

  #end(id, outcome, writes) {
    this.outcomes.set(id, outcome);
    if (outcome.timestamp === undefined) return;
    for (const [key, value] of writes) this.versions.add(key, outcome.timestamp, value);
    this.#floor = Math.max(this.#floor, outcome.timestamp);
  }

  #isCurrentMove(range, epoch) {
    return this.move?.range === range && this.move.epoch === epoch;
  }

  #startMove(pick, to) {
    const owned = [...this.ranges.keys()].filter((range) => this.ranges[range].owner === this.shard);
    if (this.move !== undefined) return { refused: 'already-moving' };
    if (owned.length === 1) return { refused: 'last-range' };
    const range = owned[pick % owned.length];
    this.move = { range, epoch: this.ranges[range].epoch + 1, to };
    return { range };
  }
}
