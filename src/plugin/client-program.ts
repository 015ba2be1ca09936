import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Node } from '../control/cluster.js';
import { FaultlineError, messageOf } from '../errors.js';
import { withoutBigints } from '../history/data.js';
import { jsonOf, parseJson } from '../history/json.js';
import type { Call, Client, Outcome } from './client.js';
import type { Run } from './run-context.js';
import type { CommandLine } from './define-system.js';

/** An answer as a line of JSON. `error` is a short code in kebab-case. */
interface Answer {
  readonly id: number;
  readonly type: 'ok' | 'fail' | 'info';
  readonly value?: unknown;
  readonly error?: string;
  readonly message?: string;
}

/** So long a process may take to end when its input has ended, milliseconds. */
const END_MS = 1000;
/** Of a line on its standard error, so much goes to the run's log. */
const LOG_LENGTH = 500;

/** A process of a client program. It begins to start at once, and is a client when `open` has told it its node. */
export class ClientProgram implements Client {
  readonly #process: ChildProcessWithoutNullStreams;
  readonly #run: Run;
  /** What messages call it. */
  readonly name: string;
  /** The last line on its standard error; empty: there was none. */
  lastWords = '';
  #node = 'a node';
  #id = 0;
  #waiting:
    | { readonly id: number; readonly resolve: (answer: Answer) => void; readonly reject: (error: unknown) => void }
    | undefined;
  /** Why there will be no more answers. */
  #over: Error | undefined;

  constructor([program, ...args]: CommandLine, run: Run) {
    this.#run = run;
    this.name = `the client of ${run.system.name} (${[program, ...args].join(' ')})`;
    // In a group of its own, so that its children can be ended with it.
    this.#process = spawn(program, args, { detached: true });
    this.#process.on('error', (error) =>
      this.#end(this.#mistake(`cannot be started: ${messageOf(error)}`, 'Is it installed, and on the PATH?')),
    );
    this.#process.on('exit', (code, signal) =>
      this.#end(new FaultlineError('client-died', `${this.name} ended: ${signal ?? `exit code ${String(code)}`}`)),
    );
    this.#process.stdin.on('error', () => undefined);
    createInterface(this.#process.stdout).on('line', (line) => this.#read(line));
    createInterface(this.#process.stderr).on('line', (line) => this.#log(line.slice(0, LOG_LENGTH)));
  }

  /** Whether there will be no more answers. */
  get isOver(): boolean {
    return this.#over !== undefined;
  }

  /**
   * Has it connect to its node. False if it says that it cannot, with the reason in `lastWords`. Throws if it gives no
   * answer.
   */
  async open(node: Node, signal: AbortSignal): Promise<boolean> {
    this.#node = node.name;
    const endpoints = Object.fromEntries(this.#run.system.ports.map((port) => [port, node.endpoint(port)]));
    const answer = await this.#ask({ f: 'open', node: node.name, endpoints, options: this.#run.systemOptions }, signal);
    if (answer.type !== 'ok') this.lastWords = answer.message ?? answer.error ?? 'it did not connect';
    return answer.type === 'ok';
  }

  async invoke(call: Call, signal: AbortSignal): Promise<Outcome> {
    const { type, value, error = 'unknown', message } = await this.#ask(call, signal);
    if (type !== 'ok') return { type, error: message === undefined ? { code: error } : { code: error, message } };
    if (value === undefined && call.f === 'read')
      throw this.#mistake('answered a read without a value', 'Give "value": null if there is nothing.');
    return { type, value: value === undefined ? call.value : value };
  }

  /**
   * Sends a line and waits for its answer. After the deadline the process is ended: its answer would be taken for that
   * of the next call.
   */
  async #ask(call: object, signal: AbortSignal): Promise<Answer> {
    const id = this.#id++;
    const abort = (): void => this.#end(signal.reason);
    signal.addEventListener('abort', abort, { once: true });
    try {
      return await new Promise<Answer>((resolve, reject) => {
        this.#waiting = { id, resolve, reject };
        if (signal.aborted) abort();
        if (this.#over !== undefined) reject(this.#over);
        else this.#process.stdin.write(`${jsonOf(withoutBigints({ id, ...call }))}\n`);
      });
    } finally {
      signal.removeEventListener('abort', abort);
      this.#waiting = undefined;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { pid, exitCode, signalCode } = this.#process;
    if (pid === undefined || exitCode !== null || signalCode !== null) return;
    const ended = once(this.#process, 'exit');
    const late = setTimeout(() => this.kill(), END_MS);
    this.#process.stdin.end();
    await ended;
    clearTimeout(late);
  }

  #log(line: string): void {
    if (line.trim() !== '') this.lastWords = line;
    this.#run.log(`client at ${this.#node}: ${line}`);
  }

  #read(line: string): void {
    const answer = parsed(line);
    if (answer === undefined || answer.id !== this.#waiting?.id)
      return this.#end(
        this.#mistake(
          `wrote ${JSON.stringify(line.slice(0, 200))}, which is no answer to what it was asked`,
          'An answer is {"id": <that of the call>, "type": "ok", "value": ' +
            '...}, or "fail" or "info" with an "error". Everything else belongs on standard error.',
        ),
      );
    this.#waiting.resolve(answer);
  }

  /** Ends the process; whoever waits learns why. */
  #end(why: unknown): void {
    this.#over ??= why instanceof Error ? why : new Error(messageOf(why));
    this.#waiting?.reject(this.#over);
    this.kill();
  }

  /** Ends it at once, with its children. */
  kill(): void {
    const { pid, exitCode, signalCode } = this.#process;
    if (pid === undefined || exitCode !== null || signalCode !== null) return;
    try {
      process.kill(-pid, 'SIGKILL');
    } catch {
      // It has ended meanwhile.
    }
  }

  #mistake(what: string, hint: string): FaultlineError {
    return new FaultlineError('bad-client', `${this.name} ${what}`, { kind: 'usage', hint });
  }
}

function parsed(line: string): Answer | undefined {
  try {
    const answer = parseJson(line) as Answer | null;
    return answer !== null && typeof answer === 'object' && ['ok', 'fail', 'info'].includes(answer.type)
      ? answer
      : undefined;
  } catch {
    return undefined;
  }
}
