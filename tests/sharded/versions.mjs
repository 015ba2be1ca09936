// The recent values of a shard's keys, each with the timestamp of its commit.

export class Versions {
  /** The versions of each key, oldest first. The first version of a key is null, at timestamp 0. */
  #byKey = new Map();

  get size() {
    return this.#byKey.size;
  }

  latest(key) {
    return this.#of(key).at(-1).value;
  }

  /** Returns the value at a timestamp, or undefined if that version has been discarded. */
  at(key, timestamp) {
    return this.#of(key).findLast((version) => version.timestamp <= timestamp)?.value;
  }

  add(key, timestamp, value) {
    this.#byKey.set(key, [...this.#of(key), { timestamp, value }]);
  }

  /** Discards the versions that no read at this timestamp or later can see. */
  discard(timestamp) {
    for (const versions of this.#byKey.values()) {
      const visible = versions.findLastIndex((version) => version.timestamp <= timestamp);
      if (visible > 0) versions.splice(0, visible);
    }
  }

  /** Makes each key's oldest version visible to every read, if it is visible at this timestamp. */
  backdate(timestamp) {
    for (const versions of this.#byKey.values())
      if (versions[0].timestamp <= timestamp) versions[0] = { ...versions[0], timestamp: 0 };
  }

  /** Removes the keys that pass a test, and returns each with its latest version. */
  take(test) {
    const taken = [...this.#byKey].filter(([key]) => test(key));
    for (const [key] of taken) this.#byKey.delete(key);
    return taken.map(([key, versions]) => [key, versions.at(-1)]);
  }

  /** Stores what `take` has returned. */
  put(taken) {
    for (const [key, version] of taken) this.#byKey.set(key, [version]);
  }

  #of(key) {
    return this.#byKey.get(key) ?? [{ timestamp: 0, value: null }];
  }
}
