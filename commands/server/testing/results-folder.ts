import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Hono } from 'hono';
import { realClock } from '../../../src/time/clock.js';
import { browserRouter } from '../browser.js';

/** A temporary results folder and its results browser. */
export class TestResults implements Disposable {
  /** A private parent folder, for files that the server must not expose. */
  readonly around = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-serve-')));
  readonly root = join(this.around, 'results');
  readonly #end = new AbortController();

  constructor() {
    mkdirSync(this.root);
  }

  /** Writes a file in the results folder. Objects are written as JSON. */
  write(path: string, content: string | Uint8Array | object): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true });
    writeFileSync(
      join(this.root, path),
      typeof content === 'string' || content instanceof Uint8Array ? content : JSON.stringify(content),
    );
  }

  /** Creates the results browser. Its clock sleeps for at most a millisecond. */
  app(options: { readonly local?: boolean } = {}): Hono {
    const clock = realClock();
    return browserRouter({
      root: this.root,
      local: options.local ?? true,
      clock: { ...clock, sleep: (_, signal) => clock.sleep(1, signal) },
      signal: this.#end.signal,
    });
  }

  /** Aborts open responses, as stopping the server does. */
  end(): void {
    this.#end.abort(new Error('the server ends'));
  }

  [Symbol.dispose](): void {
    this.end();
    rmSync(this.around, { recursive: true, force: true });
  }
}
