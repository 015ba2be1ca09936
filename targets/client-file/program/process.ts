import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import type { ClientNetwork, RunningClient } from '../../../src/control/client-place.js';
import { forEachLine } from '../../../src/plugin/lines.js';
import { formatDuration } from '../../../src/text.js';
import { stretched } from '../../../src/time/timeout-factor.js';
import { offAbort, onAbort } from '../../../runner/shared/abort-callbacks.js';
import { clip } from '../../../runner/shared/text.js';
import { answerIn, cancelLine, HELLO, isMeantAsAnswer, requestLine, type Answer, type Request } from './protocol.js';

/** Why a process takes no more calls. Only `broken` and `nonsense` are the fault of the program. */
export interface Ending {
  readonly kind: 'stopped' | 'overwhelmed' | 'broken' | 'nonsense';
  /** Words such as "ended with exit code 1". */
  readonly how: string;
}

export interface ProcessHooks {
  /** Gets each line that is no answer, up to a limit. */
  log(line: string): void;
  /** Is called once. Returns the error for all calls that have no answer. */
  onEnd(ending: Ending): Error;
}

/** After a call has timed out, the process must answer `hello` within this time. */
const ALIVE_MS = 5000;
/** Each call that hangs may hold a thread and a socket. */
const MAX_OPEN_CALLS = 500;
const MAX_LOGGED_LINES = 1000;
const MAX_ANSWER_LENGTH = 64 * 2 ** 20;
const MAX_LINE_LENGTH = 500;
const LAST_LINES = 20;
/** How long a process may take to exit after its input is closed. */
const EXIT_MS = 1000;
/** How long to wait for the last output of a process that has exited. */
const LAST_OUTPUT_MS = 50;

/** One process of a client program. It has many calls under way, and answers them in any order. */
export class ProgramProcess {
  readonly #open = new Map<number, (answer: Omit<Answer, 'call'>) => void>();
  readonly #lastLines: string[] = [];
  #calls = 0;
  #abandoned = 0;
  #lines = 0;
  #isBeingChecked = false;
  #error: Error | undefined;

  constructor(
    private readonly child: RunningClient,
    private readonly hooks: ProcessHooks,
  ) {
    forEachLine(child.stdout, (line) => this.#read(line), MAX_ANSWER_LENGTH);
    forEachLine(child.stderr, (line) => this.#log(line), MAX_LINE_LENGTH);
    void child.ended.then((how) => sleep(LAST_OUTPUT_MS).then(() => this.#end({ kind: 'broken', how })));
  }

  get hasEnded(): boolean {
    return this.#error !== undefined;
  }

  /** The last lines that were no answers. */
  get lastOutput(): readonly string[] {
    return this.#lastLines;
  }

  /** Throws unless the process has a network of its own. */
  get network(): ClientNetwork {
    if (this.child.network === undefined) throw new Error('the program has no network of its own');
    return this.child.network;
  }

  /** The signal only tells the program to give up. The answer may still come, as with a function that ignores it. */
  ask(request: Request, signal?: AbortSignal): Promise<unknown> {
    if (this.#error !== undefined) return Promise.reject(this.#error);
    const call = this.#calls++;
    return new Promise((resolve, reject) => {
      let isAbandoned = false;
      const abandon = (): void => {
        isAbandoned = true;
        this.#abandon(call);
      };
      this.#send(requestLine(call, request));
      this.#open.set(call, ({ value, error }) => {
        if (isAbandoned) this.#abandoned--;
        if (signal !== undefined) offAbort(signal, abandon);
        if (error === undefined) resolve(value);
        else reject(error);
      });
      if (signal !== undefined) onAbort(signal, abandon);
    });
  }

  /** Asks for `hello`, and ends the process unless it answers in time. */
  async greet(limitMs: number): Promise<unknown> {
    let isAnswered = false;
    const giveUp = async (): Promise<void> => {
      // After a stall, the timer fires before the pipes are read.
      await nextTurn().then(nextTurn);
      if (!isAnswered)
        this.#end({ kind: 'broken', how: `did not answer within ${formatDuration(stretched(limitMs))}` });
    };
    using _limit = setTimeout(() => void giveUp(), stretched(limitMs));
    return await this.ask(HELLO).finally(() => (isAnswered = true));
  }

  /** Lets the process exit by itself, and kills it if it does not. */
  async stop(): Promise<void> {
    this.#rejectAll({ kind: 'stopped', how: 'was stopped' });
    this.child.stdin.end();
    using _late = setTimeout(() => this.child.kill(), EXIT_MS);
    using _alive = setInterval(() => undefined, EXIT_MS);
    await this.child.ended;
  }

  /** The requests of one turn of the event loop share a system call. */
  #send(line: string): void {
    const { stdin } = this.child;
    if (stdin.writableCorked === 0) {
      stdin.cork();
      setImmediate(() => stdin.uncork());
    }
    stdin.write(line);
  }

  #abandon(call: number): void {
    this.#send(cancelLine(call));
    if (++this.#abandoned > MAX_OPEN_CALLS)
      return this.#end({ kind: 'overwhelmed', how: `had more than ${MAX_OPEN_CALLS} calls that did not end` });
    if (this.#isBeingChecked) return;
    this.#isBeingChecked = true;
    void this.greet(ALIVE_MS)
      .catch(() => undefined)
      .finally(() => (this.#isBeingChecked = false));
  }

  #read(line: string): void {
    if (!isMeantAsAnswer(line)) return this.#log(line);
    if (this.hasEnded) return;
    const answer = answerIn(line);
    const settle = answer && this.#open.get(answer.call);
    if (answer === undefined || settle === undefined) {
      const problem = answer === undefined ? 'is malformed' : 'answers no open call';
      return this.#end({ kind: 'nonsense', how: `wrote ${clip(line, MAX_LINE_LENGTH)}, which ${problem}` });
    }
    this.#open.delete(answer.call);
    settle(answer);
  }

  #log(whole: string): void {
    const line = stripVTControlCharacters(whole.slice(0, MAX_LINE_LENGTH));
    if (line.trim() === '') return;
    if (this.#lastLines.push(line) > LAST_LINES) this.#lastLines.shift();
    if (++this.#lines <= MAX_LOGGED_LINES) this.hooks.log(line);
    if (this.#lines === MAX_LOGGED_LINES) this.hooks.log('its further output is not logged');
  }

  #end(ending: Ending): void {
    if (this.hasEnded) return;
    this.child.kill();
    this.#rejectAll(ending);
  }

  #rejectAll(ending: Ending): void {
    this.#error ??= this.hooks.onEnd(ending);
    for (const settle of this.#open.values()) settle({ value: undefined, error: this.#error });
    this.#open.clear();
  }
}
