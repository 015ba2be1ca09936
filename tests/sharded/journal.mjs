// A replica's term, vote and log, kept in one file of JSON lines. Changes are synced in batches.
import { dirname } from 'node:path';

export class Journal {
  term = 0;
  vote = null;
  /** The entries, from index 1. */
  log = [{ term: 0 }];
  #machine;
  #file;
  /** The batch that is being synced, if any. */
  #syncing;
  #next = { text: '', waiting: [] };

  constructor(machine, path) {
    const { files } = machine;
    files.makeFolder(dirname(path));
    files.syncFolder(dirname(dirname(path)));
    const intactBytes = files.exists(path) ? this.#replay(files.read(path)) : 0;
    this.#machine = machine;
    this.#file = files.open(path, 'a');
    this.#file.truncate(intactBytes);
    this.#file.sync();
    files.syncFolder(dirname(path));
  }

  get last() {
    return this.log.length - 1;
  }

  /** Stores `{ term, vote }`, or `{ index, entries }` to replace the log from that index on. */
  save(change) {
    this.#apply(change);
    if (this.#next.text === '') this.#machine.soon(() => this.#sync());
    this.#next.text += `${JSON.stringify(change)}\n`;
  }

  /** Calls `run` once all changes so far are on the disk. */
  whenDurable(run) {
    const batch = this.#next.text === '' ? this.#syncing : this.#next;
    if (batch === undefined) run();
    else batch.waiting.push(run);
  }

  #sync() {
    if (this.#syncing !== undefined || this.#next.text === '') return;
    const batch = this.#next;
    this.#syncing = batch;
    this.#next = { text: '', waiting: [] };
    this.#file.appendDurably(Buffer.from(batch.text), (error) => {
      if (error !== undefined) {
        this.#machine.write(`cannot write the journal: ${error.message}\n`);
        return this.#machine.exit(1);
      }
      this.#syncing = undefined;
      for (const run of batch.waiting) run();
      this.#sync();
    });
  }

  /** Applies the changes up to the first torn line, and returns their length in bytes. */
  #replay(bytes) {
    let length = 0;
    for (const line of bytes.toString().split('\n').slice(0, -1)) {
      const change = parsed(line);
      if (change === undefined) break;
      this.#apply(change);
      length += Buffer.byteLength(line) + 1;
    }
    return length;
  }

  #apply({ term, vote, index, entries }) {
    if (entries === undefined) Object.assign(this, { term, vote });
    else this.log.splice(index, Infinity, ...entries);
  }
}

function parsed(line) {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
