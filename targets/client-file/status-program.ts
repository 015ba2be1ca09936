import type { Node } from '../../src/control/cluster.js';
import { ClientProgram } from '../../src/plugin/client-program.js';
import type { CommandLine } from '../../src/plugin/define-system.js';
import type { Run } from '../../src/plugin/system.js';

/** How long one call of `status` may take, and how long a program may take to start. */
export const CALL_MS = 2000;
export const START_MS = 30_000;

/** A process of the client program that answers only `status`, one call at a time. */
export class StatusProgram {
  #process: ClientProgram | undefined;
  #last: Promise<unknown> = Promise.resolve();
  #hasEnded = false;

  constructor(
    private readonly command: CommandLine,
    private readonly node: Node,
    private readonly run: Run,
  ) {}

  /** A call that has begun outlasts `signal`, because a timeout kills the process. */
  ask(signal: AbortSignal): Promise<unknown> {
    const answer = this.#last.then(() => (signal.aborted ? undefined : this.#call()));
    this.#last = answer.catch(() => {
      this.#process?.kill();
      this.#process = undefined;
    });
    return answer;
  }

  async end(): Promise<void> {
    this.#hasEnded = true;
    await this.#process?.[Symbol.asyncDispose]();
  }

  async #call(): Promise<unknown> {
    const { node, run } = this;
    if ((await node.state()) !== 'running' || this.#hasEnded) return undefined;
    if (this.#process === undefined) {
      this.#process = new ClientProgram(this.command, run);
      if (!(await this.#process.open(node, run.clock.within(START_MS)))) throw new Error(this.#process.lastWords);
    }
    const outcome = await this.#process.invoke({ f: 'status', value: null }, run.clock.within(CALL_MS));
    if (outcome.type === 'ok') return outcome.value;
    throw new Error(outcome.error.message ?? outcome.error.code);
  }
}
