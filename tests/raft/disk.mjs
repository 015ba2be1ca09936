// A node's term, vote and log, kept in one file of JSON lines. It survives a kill, but is never synced.
import { existsSync, openSync, readFileSync, truncateSync, writeSync } from 'node:fs';

export class Disk {
  term = 0;
  vote = null;
  /** The entries, from index 1. */
  log = [{ term: 0 }];
  #file;

  constructor(path) {
    if (existsSync(path)) {
      const bytes = readFileSync(path);
      const whole = bytes.lastIndexOf('\n') + 1;
      truncateSync(path, whole);
      for (const line of bytes.toString('utf8', 0, whole).split('\n').slice(0, -1)) this.#apply(JSON.parse(line));
    }
    this.#file = openSync(path, 'a');
  }

  get last() {
    return this.log.length - 1;
  }

  /** Stores `{ term, vote }`, `{ index, entries }` to write entries, or `{ length }` to truncate the log. */
  save(change) {
    writeSync(this.#file, `${JSON.stringify(change)}\n`);
    this.#apply(change);
  }

  #apply({ term, vote, index, entries, length }) {
    if (term !== undefined) Object.assign(this, { term, vote });
    if (length !== undefined) this.log.length = length;
    entries?.forEach((entry, i) => (this.log[index + i] = entry));
  }
}
