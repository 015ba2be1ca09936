/** The number of IDs per generation. */
const GENERATION = 4096;
/** Maximum number of sources (incarnations of other nodes). Beyond this, the oldest is evicted. */
const MAX_SOURCES = 256;

interface Source {
  recent: Set<number>;
  previous: Set<number>;
  /** IDs up to this one are no longer stored individually and count as seen. */
  floor: number;
}

/** Detects duplicates of numbered messages in bounded memory. Very late messages count as duplicates. */
export class SeenIds {
  readonly #sources = new Map<string, Source>();

  /**
   * Records an ID from a source with increasing IDs. Returns false if it is a duplicate or thousands behind the newest.
   */
  add(sourceName: string, id: number): boolean {
    let source = this.#sources.get(sourceName);
    if (source === undefined) {
      source = { recent: new Set(), previous: new Set(), floor: -1 };
      this.#sources.set(sourceName, source);
      const [oldest] = this.#sources.keys();
      if (this.#sources.size > MAX_SOURCES && oldest !== undefined) this.#sources.delete(oldest);
    }
    if (id <= source.floor || source.recent.has(id) || source.previous.has(id)) return false;
    source.recent.add(id);
    if (source.recent.size >= GENERATION) {
      for (const old of source.previous) source.floor = Math.max(source.floor, old);
      source.previous = source.recent;
      source.recent = new Set();
    }
    return true;
  }
}
