import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Hono } from 'hono';
import { realClock } from '../../../src/time/clock.js';
import { browserApp } from '../app.js';

/** A results folder of a test, and its browser. */
export class TestResults implements Disposable {
  /** A folder of its own around it, for what must not be reached. */
  readonly around = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-serve-')));
  readonly root = join(this.around, 'results');
  readonly #end = new AbortController();

  constructor() {
    mkdirSync(this.root);
  }

  /** Writes a file below the folder; an object as JSON. */
  write(path: string, content: string | Uint8Array | object): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true });
    writeFileSync(
      join(this.root, path),
      typeof content === 'string' || content instanceof Uint8Array ? content : JSON.stringify(content),
    );
  }

  /** The browser of what is there. Its clock sleeps no longer than a millisecond. */
  app(options: { readonly local?: boolean } = {}): Hono {
    const clock = realClock();
    return browserApp({
      root: this.root,
      local: options.local ?? true,
      clock: { ...clock, sleep: (_, signal) => clock.sleep(1, signal) },
      signal: this.#end.signal,
    });
  }

  /** Ends what is being sent, as the end of the server does. */
  end(): void {
    this.#end.abort(new Error('the server ends'));
  }

  [Symbol.dispose](): void {
    this.end();
    rmSync(this.around, { recursive: true, force: true });
  }
}
