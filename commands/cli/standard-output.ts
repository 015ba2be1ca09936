import { fstatSync, writeFileSync, writeSync } from 'node:fs';
import { FaultlineError, messageOf } from '../../src/errors.js';
import { filterWrites } from '../../runner/shared/hidden-output.js';
import { isTerminal } from '../../runner/shared/terminal.js';

/**
 * Standard output or standard error. A closed terminal or pipe (`| head`) is not an error; `onLost` receives the
 * others. With `mayBlock`, text is written straight to the descriptor, because Node's streams are slow to load.
 */
export class StandardOutput {
  readonly isTerminal: boolean;
  readonly #name: 'stdout' | 'stderr';
  readonly #fd: number;
  readonly #isFile: boolean;
  readonly #onLost: (error: Error) => void;
  #stream: NodeJS.WriteStream | undefined;
  #writeToStream: ReturnType<typeof filterWrites> | undefined;

  constructor(name: 'stdout' | 'stderr', mayBlock: boolean, onLost: (error: Error) => void) {
    this.#name = name;
    this.#fd = name === 'stdout' ? 1 : 2;
    this.#isFile = fstatSync(this.#fd).isFile();
    this.#onLost = onLost;
    this.isTerminal = isTerminal(this.#fd);
    if (!mayBlock || this.isTerminal) this.#open();
  }

  /** The width of the terminal, if this is one that has a width. */
  get columns(): number | undefined {
    return this.#stream?.columns || undefined;
  }

  write(text: string): void {
    try {
      // The stream would not notice if only a part of the text fits on the disk.
      if (this.#isFile) writeFileSync(this.#fd, text);
      else if (this.#writeToStream === undefined) this.#writeDirectly(Buffer.from(text));
      else this.#writeToStream(text);
    } catch (error) {
      this.#fail(error as Error);
    }
  }

  drained(): Promise<void> {
    const stream = this.#stream;
    if (stream?.writableNeedDrain !== true || stream.destroyed) return Promise.resolve();
    return new Promise((resolve) => void stream.once('drain', resolve).once('close', resolve));
  }

  /** Resolves when pending output has been written or the reader has gone. */
  flushed(): Promise<void> {
    const stream = this.#stream;
    return new Promise((resolve) => {
      // The `error` event of a failed write comes in a later tick.
      if (stream === undefined || stream.destroyed || stream.writableLength === 0) setImmediate(resolve);
      else stream.write('', () => setImmediate(resolve));
    });
  }

  #writeDirectly(bytes: Buffer): void {
    let written = 0;
    try {
      while (written < bytes.length) written += writeSync(this.#fd, bytes, written);
    } catch (error) {
      // A full pipe that another process has made non-blocking: only the stream can wait for it.
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      this.#open();
      this.#writeToStream?.(bytes.subarray(written));
    }
  }

  #open(): void {
    this.#stream = process[this.#name].on('error', (error: Error) => this.#fail(error));
    this.#writeToStream = filterWrites(this.#stream);
  }

  #fail(cause: NodeJS.ErrnoException): void {
    if (!this.#isFile && ['EPIPE', 'ECONNRESET', 'EIO'].includes(cause.code ?? '')) return;
    const name = this.#name === 'stdout' ? 'standard output' : 'standard error';
    this.#onLost(new FaultlineError('output', `${name} cannot be written: ${messageOf(cause)}`, { cause }));
  }
}
