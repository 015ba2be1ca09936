// What the leader of a shard does for requests during one term. Nothing in here survives a failover.
import { ATTEMPT_MS } from './router.mjs';
import { keysOf } from './steps.mjs';

/** Commits take the numbers between two timestamps, so fewer than a third as many transactions may be under way. */
const TIMESTAMP_GAP = 1e3;
const TIMESTAMPS_PER_TERM = 1e8;

/** Resolving to this leaves a request unanswered, so that its sender tries again. */
const NO_ANSWER = undefined;

export class Leader {
  isDeposed = false;
  /** Whether it has applied all that earlier leaders committed. */
  #isCaughtUp = false;
  /** No snapshot that was read at this shard is later than this. Undefined until that is known of earlier leaders. */
  #latestRead;
  /** The keys of commands that are not yet applied, each with a timestamp that its commit will exceed. */
  #latches = new Map();
  #waiting = [];
  #issued = 0;

  constructor({ machine, raft, state, router, bugs }) {
    Object.assign(this, { machine, raft, state, router, bugs });
    this.term = raft.journal.term;
  }

  async start() {
    if (!this.bugs.has('reads-before-catching-up')) await this.propose({ type: 'elected' });
    this.#isCaughtUp = true;
    this.wake();
    if (this.bugs.has('read-timestamps-lost-at-failover')) this.#latestRead = 0;
    while (this.#latestRead === undefined && !this.isDeposed) this.#latestRead = await this.router.timestamp();
    this.wake();
  }

  /** Lets waiting requests look at the state again. */
  wake() {
    for (const resume of this.#waiting.splice(0)) resume();
  }

  async propose(command) {
    return this.isDeposed ? NO_ANSWER : this.raft.propose(command);
  }

  async answer(request) {
    const { type } = request;
    const deadline = this.machine.monotonicMs() + ATTEMPT_MS;
    const isReady = () => (type === 'timestamp' ? this.#isCaughtUp : this.#latestRead !== undefined);
    while (!isReady()) if (!(await this.#changed(deadline))) return NO_ANSWER;
    if (type === 'timestamp') return this.#issueTimestamp();
    if (type === 'read') return this.#read(request, deadline);
    if (type === 'prepare' || type === 'commit') return this.#write(request, deadline);
    if (type === 'freeze') return this.#move(request, deadline);
    return this.propose(request);
  }

  /** Waits for the next change, and returns whether the request is still worth working on. */
  async #changed(deadline) {
    await new Promise((resolve) => this.#waiting.push(resolve));
    return !this.isDeposed && this.machine.monotonicMs() < deadline;
  }

  async #issueTimestamp() {
    const timestamp = (this.term * TIMESTAMPS_PER_TERM + ++this.#issued) * TIMESTAMP_GAP;
    await this.raft.confirm();
    return { timestamp };
  }

  async #read({ steps, timestamp }, deadline) {
    const keys = keysOf(steps);
    this.#latestRead = Math.max(this.#latestRead, timestamp);
    if (!this.bugs.has('deposed-leader-reads')) await this.raft.confirm();
    const mayStillChange = (key) =>
      this.#latches.get(key) < timestamp || this.state.locks.get(key)?.vote.timestamp <= timestamp;
    while (keys.some(mayStillChange)) if (!(await this.#changed(deadline))) return NO_ANSWER;
    return this.state.snapshot(keys, timestamp);
  }

  async #write({ mayWait, ...request }, deadline) {
    const { id, steps } = request;
    const { locks, prepared, outcomes } = this.state;
    const keys = keysOf(steps);
    const isRepeated = () => prepared.has(id) || outcomes.has(id);
    const isTaken = (key) => this.#latches.has(key) || (mayWait && locks.has(key) && !isRepeated());
    while (keys.some(isTaken)) if (!(await this.#changed(deadline))) return NO_ANSWER;

    const command = { ...request, after: Math.max(request.after, this.#latestRead) };
    const applied = this.#proposeLatched(command, keys);
    if (isRepeated() || !this.#answersEarly(request)) return applied;
    const { refused, timestamp, results } = this.state.evaluate(command);
    return refused === undefined ? { timestamp, results } : applied;
  }

  #answersEarly({ type, isDistributed }) {
    if (type === 'prepare') return this.bugs.has('vote-before-replication');
    return isDistributed && this.bugs.has('decision-before-replication');
  }

  async #proposeLatched(command, keys) {
    for (const key of keys) this.#latches.set(key, command.after);
    const result = await this.propose(command);
    for (const key of keys) this.#latches.delete(key);
    this.wake();
    return result;
  }

  /** Answers once the move is complete. */
  async #move(request, deadline) {
    const outcome = await this.propose(request);
    const isUnderWay = () => outcome?.range !== undefined && this.state.move?.range === outcome.range;
    while (isUnderWay()) if (!(await this.#changed(deadline))) return NO_ANSWER;
    return outcome;
  }
}
