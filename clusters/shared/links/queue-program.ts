import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { spawn, stretched } from '../../../src/internal.js';
import type { Incoming } from '../helpers/agent-requests.js';
import { AgentError, toolEnvironment } from '../helpers/run-tool.js';
import type { HitLog } from './hit-log.js';

const ANSWER_MS = 5000;
/** The folder of the Python program. The build copies it next to this module, and into the bundle. */
const QUEUE_PROGRAM = fileURLToPath(new URL('./nfqueue', import.meta.url));
/**
 * Python ignores the working directory and installed packages, whose modules could shadow the standard library. It
 * writes no bytecode, which would change the bundle's hash and might belong to root.
 */
export const PYTHON_OPTIONS = ['-I', '-S', '-B'];
export const PYTHON_ARGS = [...PYTHON_OPTIONS, QUEUE_PROGRAM];
/** The bounds of a hold whose fault names none. */
const USUAL_HOLD_MS = [50, 1000] as const;

/** The process behind some netfilter queues. nfqueue/program.py describes what it can be asked. */
export class QueueProgram {
  readonly #hits: HitLog;
  readonly #onDeath: (why: string) => void;
  readonly #answers: ((answer: string | AgentError) => void)[] = [];
  #child: ChildProcessWithoutNullStreams | undefined;

  constructor(hits: HitLog, onDeath: (why: string) => void) {
    this.#hits = hits;
    this.#onDeath = onDeath;
  }

  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  /** Does nothing if it is running. If there are `ownPorts`, it hits only their messages. */
  start(ownPorts: readonly number[] = []): void {
    if (this.#child !== undefined) return;
    const child = spawn('python3', [...PYTHON_ARGS, ...ownPorts.map(String)], { env: toolEnvironment() });
    this.#child = child;
    let text = '';
    let errors = '';
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
      const lines = (text + chunk).split('\n');
      text = lines.pop() ?? '';
      for (const line of lines) {
        if (line.startsWith('hit ')) this.#hits.add(line);
        else this.#answers.shift()?.(line);
      }
    });
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => (errors = (errors + chunk).slice(-2000)));
    child.stdin.on('error', () => undefined);
    child.on('error', (error) => (errors = error.message));
    child.on('close', (code, signal) => this.#died(child, `${signal ?? `exit code ${code}`} ${errors.trim()}`));
  }

  /** It releases what it holds, and exits. */
  stop(): void {
    const child = this.#child;
    this.#child = undefined;
    child?.stdin.end();
  }

  async ask(request: string): Promise<string> {
    const limitMs = stretched(ANSWER_MS);
    const silence = `the queue program gave no answer within ${limitMs} ms`;
    let timer: NodeJS.Timeout | undefined;
    const answer = await new Promise<string | AgentError>((resolve) => {
      timer = setTimeout(() => resolve(new AgentError('nfqueue', silence)), limitMs);
      this.#answers.push(resolve);
      this.#child?.stdin.write(`${request}\n`);
    });
    clearTimeout(timer);
    if (answer instanceof AgentError) throw answer;
    return answer;
  }

  /**
   * Waits until the log has every hit so far. A client may get its reset before the line about it arrives here, but
   * the program writes that line before it answers another request.
   */
  async awaitHits(): Promise<void> {
    if (!this.isRunning) return;
    await this.ask('stats').catch((error: unknown) => {
      // A program that has ended has no more to say.
      if (this.isRunning) throw error;
    });
  }

  #died(child: ChildProcessWithoutNullStreams, why: string): void {
    if (this.#child !== child) return;
    this.#child = undefined;
    for (const answer of this.#answers.splice(0)) answer(new AgentError('nfqueue', `the queue program died: ${why}`));
    this.#onDeath(why);
  }
}

/** A fault for messages, as a `set` request has it. */
export function messageWords(fault: Incoming['messages']): string {
  if (fault === undefined) return 'none 0 0 0 0 0';
  const { action, share, most, restMs = 0, holdMs = USUAL_HOLD_MS } = fault;
  // Zero has no logarithm.
  return [action, share, most, restMs, ...holdMs.map((ms) => Math.max(1, ms))].join(' ');
}

/** The settings of a queue that neither delays nor stalls packets, and only has this fault for messages. */
export function openQueueWords(queue: number, fault?: Incoming['messages']): string {
  return `${queue} 0 0 0 0 0 0 open ${messageWords(fault)}`;
}
