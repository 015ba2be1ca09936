import { appendFileSync } from 'node:fs';
import { forEachLine, hide, lastOutput, realClock } from '../../src/internal.js';
import { endsWithin } from '../shared/async.js';
import type { Kubectl } from './kubectl.js';

/** How long to wait for the rest of the log after an exit. */
const GRACE_MS = 2000;
const KEPT_LINES = 500;
/** A longer line is written in parts, and only the start of each is kept for a quote. */
const LINE_LENGTH = 1 << 20;
const KEPT_CHARS = 16_384;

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
    const { stdout } = this.#child;
    const copy = (raw: string): void => {
      const line = hide(raw);
      appendFileSync(path, `${line}\n`);
      // A slice would keep the whole line in memory.
      const start = line.length > KEPT_CHARS ? Buffer.from(line.slice(0, KEPT_CHARS)).toString() : line;
      if (this.#lines.push(start) > 2 * KEPT_LINES) this.#lines = this.#lines.slice(-KEPT_LINES);
    };
    forEachLine(stdout, copy, LINE_LENGTH);
    this.#copied = new Promise((resolve) => stdout.on('close', resolve));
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
