import { createHash } from 'node:crypto';
import { closeSync, createReadStream, fsyncSync, openSync, writeSync } from 'node:fs';
import { FaultlineError, messageOf } from '../../src/errors.js';
import { isNumber } from '../../src/history/exact-number.js';
import { jsonOf } from '../../src/history/json.js';
import type { Op } from '../../src/history/op.js';
import { NS_PER_S } from '../../src/time/clock.js';
import { HISTORY_FORMAT } from './parse-op.js';

export { readHistory } from './read-history.js';

/** A batch is flushed when it reaches this many characters. */
const BATCH_CHARS = 64 * 1024;
/** Maximum time that an event is buffered, in milliseconds. */
const BATCH_MS = 3;
/** Its group is the line up to the field `format`, which comes last. */
const FIRST_LINE_WITH_FORMAT = /^([^\n]*),"format":\d+\}\n/;

/**
 * Appends events to a new NDJSON file during a run, in small batches. If this process dies, the file holds a prefix of
 * the history in which only the last line may be truncated. Writes are synchronous, so the file is never more than one
 * batch behind. An existing file is never overwritten.
 */
export class JournalWriter implements Disposable {
  readonly #path: string;
  readonly #file: number;
  readonly #quoted = new Map<string, string>();
  #batch = '';
  #timer: NodeJS.Timeout | undefined;
  #failure: FaultlineError | undefined;
  #closed = false;

  /** Creates the file. Throws FaultlineError `journal-exists` if it exists, or `journal-write` on other failures. */
  constructor(path: string) {
    this.#path = path;
    try {
      this.#file = openSync(path, 'wx');
    } catch (error) {
      if (isExisting(error)) {
        throw new FaultlineError('journal-exists', `${path} already exists and is never overwritten`, {
          hint: 'Choose another folder for the results.',
          cause: error,
        });
      }
      throw this.#writeError(error);
    }
  }

  /**
   * Buffers an event. Throws FaultlineError `journal-write` if this or an earlier batch could not be written,
   * `journal-value` if the value is not JSON, or `journal-closed` after `close`.
   */
  append(op: Op): void {
    if (this.#closed) throw new FaultlineError('journal-closed', `${this.#path} was closed before event ${op.index}`);
    if (this.#failure !== undefined) throw this.#failure;
    this.#batch += this.#line(op);
    if (this.#batch.length >= BATCH_CHARS) this.flush();
    else this.#timer ??= setTimeout(() => this.#flushLater(), BATCH_MS);
  }

  /** Writes the buffered events. Throws FaultlineError `journal-write`. */
  flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#batch === '') return;
    const bytes = Buffer.from(this.#batch, 'utf8');
    this.#batch = '';
    try {
      for (let written = 0; written < bytes.length;) written += writeSync(this.#file, bytes, written);
    } catch (error) {
      this.#failure = this.#writeError(error);
      throw this.#failure;
    }
  }

  /**
   * Flushes, syncs and closes the file. It is closed even if this throws FaultlineError `journal-write`. Idempotent.
   */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    try {
      this.flush();
      fsyncSync(this.#file);
    } catch (error) {
      throw error instanceof FaultlineError ? error : this.#writeError(error);
    } finally {
      closeSync(this.#file);
    }
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** An error in a timer callback cannot be caught, so it is saved for the next call to throw. */
  #flushLater(): void {
    try {
      this.flush();
    } catch (error) {
      this.#failure ??= this.#writeError(error);
    }
  }

  #line(op: Op): string {
    const process = typeof op.process === 'number' ? op.process : this.#quote(op.process);
    const key = op.key === undefined ? '' : `,"key":${isNumber(op.key) ? String(op.key) : this.#quote(op.key)}`;
    const node = op.node === undefined ? '' : `,"node":${this.#quote(op.node)}`;
    const routed = op.routed === true ? ',"routed":true' : '';
    const readOnly = op.readOnly === undefined ? '' : `,"readOnly":${op.readOnly}`;
    const final = op.final === true ? ',"final":true' : '';
    const pause = op.pauseMs === undefined ? '' : `,"pauseMs":${op.pauseMs}`;
    const error = op.error === undefined ? '' : `,"error":${JSON.stringify(op.error)}`;
    const requests = op.requests === undefined ? '' : `,"requests":${JSON.stringify(op.requests)}`;
    const format = op.index === 0 ? `,"format":${HISTORY_FORMAT}` : '';
    const head = `"index":${op.index},"time":${timeText(op.time)},"process":${process},"type":"${op.type}"`;
    const tail = `${key}${node}${routed}${readOnly}${final}${pause}${error}${requests}${format}`;
    return `{${head},"f":${this.#quote(op.f)},"value":${this.#json(op)}${tail}}\n`;
  }

  #json(op: Op): string {
    const { value } = op;
    if (value === null || value === undefined) return 'null';
    if (isSmallInteger(value)) return String(value);
    try {
      return jsonOf(value);
    } catch (error) {
      throw new FaultlineError(
        'journal-value',
        `event ${op.index} (${op.type} ${op.f} of process ${op.process}): its value is not JSON: ${messageOf(error)}`,
        { cause: error },
      );
    }
  }

  /** Quotes a name and caches the result. The cache is bounded because there may be many keys. */
  #quote(text: string): string {
    const known = this.#quoted.get(text);
    if (known !== undefined) return known;
    const quoted = JSON.stringify(text);
    if (this.#quoted.size >= 10_000) this.#quoted.clear();
    this.#quoted.set(text, quoted);
    return quoted;
  }

  #writeError(error: unknown): FaultlineError {
    return new FaultlineError('journal-write', `the history cannot be written to ${this.#path}: ${messageOf(error)}`, {
      cause: error,
      hint: 'Check that the disk has free space and that the folder is writable.',
    });
  }
}

/** A hash of a journal without its format number, to compare it with one that another version wrote. */
export async function journalDigest(path: string): Promise<string> {
  const hash = createHash('sha256');
  let isFirst = true;
  // In this encoding, a character is a byte, so none is split between two chunks.
  for await (const chunk of createReadStream(path, 'latin1') as AsyncIterable<string>) {
    hash.update(isFirst ? chunk.replace(FIRST_LINE_WITH_FORMAT, '$1}\n') : chunk, 'latin1');
    isFirst = false;
  }
  return hash.digest('hex');
}

function isSmallInteger(value: unknown): value is number {
  return typeof value === 'number' && (value | 0) === value;
}

/** V8 prints two small integers much faster than one large number. */
function timeText(ns: number): string {
  if (!Number.isSafeInteger(ns) || ns < NS_PER_S) return String(ns);
  const fraction = ns % NS_PER_S;
  return `${(ns - fraction) / NS_PER_S}${String(fraction | 0).padStart(9, '0')}`;
}

function isExisting(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'EEXIST';
}
