// Runs the transactions of a node's clients, with strict serializability. It keeps nothing that a restart needs.
//
// A transaction begins by getting a timestamp, which is also its ID. If it only reads, it reads that snapshot.
// Otherwise it uses two-phase commit: it prepares at each of its shards but the last, its home shard, where one entry
// of the log both runs the remaining steps and records the decision.
import { isRead, keysOf } from './steps.mjs';

const UNAVAILABLE = { refused: 'unavailable' };
const CANCELED = { refused: 'canceled' };
const UNKNOWN = { isUnknown: true };

export class Coordinator {
  /** The presumed owner of each range. */
  #owners;

  /** `bugsOf` returns the bugs of a shard. */
  constructor(router, layout, bugsOf) {
    Object.assign(this, { router, layout, bugsOf });
    this.#owners = layout.firstOwners();
  }

  /**
   * Resolves to the `results` of the steps, to `{ refused }` if they had no effect, or to `{ isUnknown }`. Reads also
   * return their `snapshot`, at which later reads can continue. The `signal` aborts if the client disconnects.
   */
  async transact({ steps, snapshot }, signal) {
    const deadline = this.router.deadline();
    for (;;) {
      const id = snapshot ?? (await this.router.timestamp(deadline));
      if (id === undefined) return UNAVAILABLE;
      const parts = this.#divide(steps);
      const outcome = steps.every(isRead)
        ? await this.#read(id, parts, deadline)
        : await this.#write(id, parts, deadline, signal);
      if (outcome.refused !== 'moved') return outcome;
      for (const [range, owner] of outcome.owners) this.#owners[range] = owner;
      await this.router.backOff();
    }
  }

  /** Moves a range, which a random integer chooses. Resolves like `transact`, but to `{ range, from, to }`. */
  async move(draw) {
    const pairs = this.layout.shardPairs();
    const [from, to] = pairs[draw % pairs.length];
    const pick = Math.floor(draw / pairs.length);
    const id = await this.router.timestamp();
    if (id === undefined) return UNAVAILABLE;
    const outcome = await this.router.call(from, { type: 'freeze', id, to, pick });
    return { from, to, ...(outcome ?? UNKNOWN) };
  }

  /** Divides the steps by shard, in the order of each part's first key. `places` are the indices of its steps. */
  #divide(steps) {
    const ownerOf = (key) => this.#owners[this.layout.rangeOf(key)];
    const keys = keysOf(steps);
    const shards = new Set(keys.toSorted().map(ownerOf));
    return [...shards].map((shard) => {
      const places = [...keys.keys()].filter((place) => ownerOf(keys[place]) === shard);
      return { shard, places, steps: places.map((place) => steps[place]) };
    });
  }

  async #read(timestamp, parts, deadline) {
    const read = async ({ shard, steps }) =>
      (await this.router.call(shard, { type: 'read', steps, timestamp }, deadline)) ?? UNAVAILABLE;
    return { ...combine(parts, await Promise.all(parts.map(read))), snapshot: timestamp };
  }

  async #write(id, parts, deadline, signal) {
    const home = parts.at(-1).shard;
    const answers = [];
    let latest = { timestamp: id };
    for (const [i, { shard, steps }] of parts.entries()) {
      const request = { id, steps, after: latest.timestamp, mayWait: mayWait(parts.slice(0, i), steps) };
      if (signal?.aborted) latest = CANCELED;
      else if (shard !== home) latest = await this.#prepare(shard, { ...request, home }, deadline);
      else latest = await this.#commit(home, { ...request, isDistributed: i > 0 }, deadline, signal);
      // The participants will ask the home shard themselves.
      if (latest.isUnknown) return latest;
      answers.push(latest);
      if (latest.refused !== undefined) break;
    }
    const participants = parts.slice(0, answers.length).filter(({ shard }) => shard !== home);
    for (const { shard } of participants)
      void this.router.call(shard, { type: 'finish', id, timestamp: latest.timestamp });
    return combine(parts, answers);
  }

  async #prepare(shard, request, deadline) {
    return (await this.router.call(shard, { type: 'prepare', ...request }, deadline)) ?? UNAVAILABLE;
  }

  /** Once the commit is sent, only the home shard can decide, even if the client has gone. */
  async #commit(home, request, deadline, signal) {
    const commit = { type: 'commit', ...request };
    const bugs = this.bugsOf(home);
    if (bugs.has('timeout-means-abort')) return (await this.router.callOnce(home, commit)) ?? UNAVAILABLE;
    const decision = this.router.call(home, commit, deadline).then((answer) => answer ?? UNKNOWN);
    if (!bugs.has('disconnect-means-abort')) return decision;
    const canceled = new Promise((resolve) => signal?.addEventListener('abort', () => resolve(CANCELED)));
    return Promise.race([decision, canceled]);
  }
}

/** There are no deadlocks, because a transaction waits only for keys that come after all those that it has locked. */
function mayWait(preparedParts, steps) {
  const locked = preparedParts.flatMap((part) => keysOf(part.steps));
  return keysOf(steps).every((key) => locked.every((held) => held < key));
}

/** Returns the first refusal among the answers of the shards, or else their results in the order of the steps. */
function combine(parts, answers) {
  const refusal = answers.find(({ refused }) => refused !== undefined);
  if (refusal !== undefined) return refusal;
  const results = [];
  for (const [i, { places }] of parts.entries()) places.forEach((place, j) => (results[place] = answers[i].results[j]));
  return { results };
}
