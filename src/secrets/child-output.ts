/*
 * What a child process writes straight to the terminal would pass no filter. So it writes to a file instead, whose
 * lines are passed on to this thread's own stream. With a pipe, a daemon that keeps it open would make its caller wait.
 */
import type { StdioOptions } from 'node:child_process';
import { fstatSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const POLL_MS = 50;
/** An unfinished line, such as a prompt, is passed on after this many polls without news. */
const QUIET_POLLS = 20;
const NEWLINE = 0x0a;

class Relay {
  readonly file: number;
  readonly #stream: NodeJS.WriteStream;
  #position = 0;
  #unfinished = Buffer.alloc(0);
  #quietPolls = 0;

  constructor(stream: NodeJS.WriteStream) {
    this.#stream = stream;
    const path = join(tmpdir(), `faultline-output-${crypto.randomUUID()}`);
    this.file = openSync(path, 'ax+', 0o600);
    rmSync(path);
    setInterval(() => this.#poll(), POLL_MS).unref();
    process.once('exit', () => this.flush());
  }

  flush(): void {
    this.passLines();
    this.#pass(this.#unfinished.length);
  }

  passLines(): void {
    const { size } = fstatSync(this.file);
    // A shell empties the file for `> /dev/stderr`.
    if (size < this.#position) this.#position = 0;
    while (this.#position < size) {
      const block = Buffer.allocUnsafe(Math.min(size - this.#position, 2 ** 20));
      const length = readSync(this.file, block, { position: this.#position });
      if (length === 0) return;
      this.#position += length;
      this.#quietPolls = 0;
      this.#unfinished = Buffer.concat([this.#unfinished, block.subarray(0, length)]);
      const lines = this.#unfinished.lastIndexOf(NEWLINE) + 1;
      this.#pass(lines === 0 && this.#unfinished.length > 2 ** 20 ? this.#unfinished.length : lines);
    }
  }

  #poll(): void {
    this.passLines();
    if (++this.#quietPolls === QUIET_POLLS) this.flush();
  }

  #pass(length: number): void {
    if (length > 0) this.#stream.write(this.#unfinished.subarray(0, length));
    this.#unfinished = this.#unfinished.subarray(length);
  }
}

const relays = new Map<'stdout' | 'stderr', Relay>();

/** Whether a child with this option would write to this process's standard output or standard error. */
export function sharesOutput(stdio: StdioOptions | undefined): stdio is StdioOptions {
  return listOf(stdio).some((entry, fd) => streamOf(entry, fd) !== undefined);
}

/** The same option with files in the place of those streams. */
export function relayed(stdio: StdioOptions): StdioOptions {
  return listOf(stdio).map((entry, fd) => {
    const name = streamOf(entry, fd);
    return name === undefined ? entry : relays.getOrInsertComputed(name, () => new Relay(process[name])).file;
  });
}

/** Call it when a child has ended, so that its output comes before whatever follows. */
export function passOnOutput(): void {
  for (const relay of relays.values()) relay.passLines();
}

type Entry = Exclude<StdioOptions, string>[number];

function listOf(stdio: StdioOptions | undefined): Entry[] {
  return typeof stdio === 'string' ? [stdio, stdio, stdio] : (stdio ?? []);
}

function streamOf(entry: Entry, position: number): 'stdout' | 'stderr' | undefined {
  const given = entry instanceof Object && 'fd' in entry ? entry.fd : entry;
  const fd = entry === 'inherit' ? position : given;
  if (fd === 1) return 'stdout';
  return fd === 2 ? 'stderr' : undefined;
}
