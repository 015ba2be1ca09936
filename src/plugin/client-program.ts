import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import type { Node } from '../control/cluster.js';
import { FaultlineError, messageOf } from '../errors.js';
import { fencedCommand } from '../fence/client-code.js';
import { spawn } from '../fence/own-work.js';
import { changesData, stepsOf } from '../history/changes.js';
import { withExactIntegers, withoutBigints } from '../history/data.js';
import { jsonOf, parseJson } from '../history/json.js';
import type { Call, Client, Outcome } from './client.js';
import { forEachLine } from './lines.js';
import { isLogResult, logResult } from './log-results.js';
import { isLogTransaction, transactionOutcome, withPartialResults } from './log-transactions.js';
import type { Run } from './system.js';
import type { CommandLine } from './define-system.js';

/** A response, sent as one line of JSON. `error` is a short kebab-case code. */
interface Answer {
  readonly id: number;
  readonly type: 'ok' | 'fail' | 'info';
  readonly value?: unknown;
  readonly error?: string;
  readonly message?: string;
  /** With `fail` or `info`, the results of the steps that were done. */
  readonly partial?: unknown;
  /** The node that responded, if the program knows it. */
  readonly node?: unknown;
}

/** How long a process may take to exit after its input is closed. */
const END_MS = 1000;
const HAS_PROCESS_GROUPS = process.platform !== 'win32';
/** The maximum number of characters logged per line of standard error. */
const MAX_LOG_LENGTH = 500;

/** One process of a client program. It starts immediately, and can be used once `open` has assigned it a node. */
export class ClientProgram implements Client {
  readonly #process: ChildProcessWithoutNullStreams;
  readonly #run: Run;
  /** The name used in messages. */
  readonly name: string;
  /** The last line on its standard error, if any. */
  lastWords = '';
  #node = 'a node';
  #id = 0;
  #waiting:
    | { readonly id: number; readonly resolve: (answer: Answer) => void; readonly reject: (error: unknown) => void }
    | undefined;
  /** The reason why the process can no longer respond. */
  #over: Error | undefined;

  constructor([program, ...args]: CommandLine, run: Run) {
    this.#run = run;
    this.name = `the client of ${run.system.name} (${[program, ...args].join(' ')})`;
    const [file, ...words] = fencedCommand([program, ...args]);
    // Use a separate process group, so that its children can be killed with it.
    this.#process = spawn(file, words, { detached: HAS_PROCESS_GROUPS });
    this.#process.on('error', (error) =>
      this.#end(this.#mistake(`cannot be started: ${messageOf(error)}`, 'Check that it is installed and on the PATH.')),
    );
    this.#process.on('exit', (code, signal) =>
      this.#end(new FaultlineError('client-died', `${this.name} ended: ${signal ?? `exit code ${String(code)}`}`)),
    );
    this.#process.stdin.on('error', () => undefined);
    forEachLine(this.#process.stdout, (line) => this.#read(line));
    forEachLine(this.#process.stderr, (line) => this.#log(line.slice(0, MAX_LOG_LENGTH)), MAX_LOG_LENGTH);
  }

  /** Whether the process can no longer respond. */
  get isOver(): boolean {
    return this.#over !== undefined;
  }

  /**
   * Asks the program to connect to its node. Returns false if it cannot, with the reason in `lastWords`. Throws if it
   * does not respond.
   */
  async open(node: Node, signal: AbortSignal): Promise<boolean> {
    this.#node = node.name;
    const endpoints = Object.fromEntries(this.#run.system.ports.map((port) => [port, node.endpoint(port)]));
    const { workload, systemOptions: options } = this.#run;
    const instance = node.instance && { service: node.instance.service, env: { ...node.instance.env } };
    const answer = await this.#ask({ f: 'open', node: node.name, endpoints, options, workload, ...instance }, signal);
    if (answer.type !== 'ok') this.lastWords = answer.message ?? answer.error ?? 'it did not connect';
    return answer.type === 'ok';
  }

  async invoke(call: Call, signal: AbortSignal): Promise<Outcome> {
    const { type, value, error = 'unknown', message, partial, node } = await this.#ask(call, signal);
    const at = typeof node === 'string' ? { node } : {};
    const form = this.#run.forms?.[call.f];
    const who = `${this.name}: ${call.f}`;
    if (type !== 'ok') {
      const outcome = { type, error: message === undefined ? { code: error } : { code: error, message }, ...at };
      return isLogTransaction(form, call)
        ? withPartialResults(who, call, outcome, withExactIntegers(partial))
        : outcome;
    }
    if (isLogTransaction(form, call)) return { ...transactionOutcome(who, call, withExactIntegers(value)), ...at };
    const kind = form?.result;
    if (isLogResult(kind)) return { type, value: logResult(kind, who, withExactIntegers(value)), ...at };
    if (
      value === undefined &&
      kind !== 'ignored' &&
      !changesData(call, this.#run.readOnly) &&
      stepsOf(call) === undefined
    )
      throw this.#mistake('answered a read without a value', 'Respond with "value": null if the key has no value.');
    return { type, value: value === undefined ? call.value : value, ...at };
  }

  /**
   * Sends a request and waits for the response. Kills the process on timeout, because a late response would be mistaken
   * for the response to the next call.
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
          `wrote ${JSON.stringify(line.slice(0, 200))}, which does not answer the request`,
          'Respond with {"id": <ID of the call>, "type": "ok", "value": ' +
            '...}, or with type "fail" or "info" and an "error". Write all other output to standard error.',
        ),
      );
    this.#waiting.resolve(answer);
  }

  /** Kills the process and rejects the pending request with `why`. */
  #end(why: unknown): void {
    this.#over ??= why instanceof Error ? why : new Error(messageOf(why));
    this.#waiting?.reject(this.#over);
    this.kill();
  }

  /** Kills the process and its children. */
  kill(): void {
    const { pid, exitCode, signalCode } = this.#process;
    if (pid === undefined || exitCode !== null || signalCode !== null) return;
    try {
      process.kill(HAS_PROCESS_GROUPS ? -pid : pid, 'SIGKILL');
    } catch {
      // The process has already exited.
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
