import type { ChildProcess } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import { spawn, stretched } from '../../../src/internal.js';
import { Turns } from '../async.js';
import { AgentError, toolEnvironment } from '../helpers/run-tool.js';

const ANSWER_MS = 10_000;
/** The counter whose listing marks the end of a response. */
export const END_MARK = 'end_mark';

interface Conversation {
  readonly child: ChildProcess;
  readonly input: Writable;
}

/**
 * A long-lived interactive nft. A change takes about a millisecond, whereas starting a process takes 20. Requests run
 * one at a time. nft prints nothing on success, so each request is followed by listing a marker counter.
 */
export class Nft {
  readonly #mark: string;
  readonly #end: RegExp;
  #open: Conversation | undefined;
  #text = '';
  #waiting: ((answer: string | AgentError) => void) | undefined;
  readonly #turns = new Turns();

  /** `table` is the inet table that holds the marker. */
  constructor(table: string) {
    this.#mark = `list counter inet ${table} ${END_MARK}`;
    this.#end = new RegExp(`^(?:\\{.*"table": "${table}".*|Error: .*\n${this.#mark}\n.*)\n`, 'm');
  }

  /** Runs commands in one transaction. On failure, nothing changes and AgentError `command` has nft's output. */
  async change(commands: readonly string[]): Promise<void> {
    await this.#turns.take(() => this.#exchange(commands.join('; ')));
  }

  /** Returns the JSON output of a `list` command. Throws AgentError `command`. */
  async list(what: string): Promise<string> {
    return this.#turns.take(() => this.#exchange(`list ${what}`));
  }

  async #exchange(line: string): Promise<string> {
    this.#open ??= this.#start();
    const { child, input } = this.#open;
    this.#text = '';
    const limitMs = stretched(ANSWER_MS);
    let timer: NodeJS.Timeout | undefined;
    const answer = await new Promise<string | AgentError>((resolve) => {
      timer = setTimeout(() => {
        resolve(new AgentError('command', `nft: no answer within ${limitMs} ms to: ${line}`));
        this.#open = undefined;
        child.kill('SIGKILL');
      }, limitMs);
      this.#waiting = resolve;
      input.write(`${line}\n${this.#mark}\n`);
    });
    clearTimeout(timer);
    this.#waiting = undefined;
    if (answer instanceof AgentError) throw answer;
    const lines = answer
      .split('\n')
      .map((text) => text.trim())
      .filter((text) => text !== '');
    const complaint = lines.filter((text) => !text.startsWith('{'));
    if (complaint.length > 0) throw new AgentError('command', `nft: ${complaint.join('\n')}`);
    return lines.join('\n');
  }

  #start(): Conversation {
    // Merge both outputs, so that errors can be matched to requests. Unset TERM, because sudo sets it to an unknown
    // terminal that nft complains about.
    const child = spawn('sh', ['-c', 'unset TERM; exec nft -j -i 2>&1'], {
      stdio: ['pipe', 'pipe', 'ignore'],
      env: toolEnvironment(),
    });
    const [input, output] = child.stdio as unknown as [Writable, Readable];
    const conversation: Conversation = { child, input };
    output.setEncoding('utf8').on('data', (chunk: string) => {
      if (this.#open === conversation) this.#hear(chunk);
    });
    input.on('error', () => undefined);
    const over = (): void => {
      if (this.#open !== conversation) return;
      this.#open = undefined;
      this.#waiting?.(new AgentError('command', `nft exited: ${this.#text.trim()}`));
    };
    child.on('error', over).on('close', over);
    return conversation;
  }

  #hear(chunk: string): void {
    this.#text += chunk;
    const end = this.#end.exec(this.#text);
    if (end === null) return;
    // If the marker table is gone, the response ends with that error.
    const answer = this.#text.slice(0, end[0].startsWith('{') ? end.index : end.index + end[0].length);
    this.#text = this.#text.slice(end.index + end[0].length);
    this.#waiting?.(answer);
  }
}
