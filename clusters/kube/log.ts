import { appendFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { realClock } from '../../src/index.js';
import { hide, lastOutput } from '../../src/internal.js';
import { endsWithin } from '../shared/async.js';
import type { Kubectl } from './kubectl.js';

/** How long to wait for the rest of the log after an exit. */
const GRACE_MS = 2000;
const KEPT_LINES = 500;

export interface LogSource {
  readonly pod: string;
  readonly container: string;
  /** The ISO time before which lines are left out. */
  readonly since: string;
}

/** Appends the output of one start of a container to a file, without its passwords. */
export class ContainerLog {
  readonly #child;
  readonly #copied: Promise<void>;
  #lines: string[] = [];

  constructor(kubectl: Kubectl, { pod, container, since }: LogSource, path: string) {
    this.#child = kubectl.stream(['logs', '--follow', pod, '-c', container, `--since-time=${since}`]);
    this.#child.stderr.resume();
    const reader = createInterface({ input: this.#child.stdout }).on('line', (raw) => {
      const line = hide(raw);
      appendFileSync(path, `${line}\n`);
      if (this.#lines.push(line) > 2 * KEPT_LINES) this.#lines = this.#lines.slice(-KEPT_LINES);
    });
    this.#copied = new Promise((resolve) => reader.on('close', resolve));
  }

  /** Returns the last lines of a container that has ended. */
  async tail(): Promise<string> {
    await endsWithin(this.#copied, GRACE_MS, realClock());
    this.stop();
    return lastOutput(this.#lines.join('\n'));
  }

  stop(): void {
    this.#child.kill();
  }
}
