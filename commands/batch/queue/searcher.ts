import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { fork } from '../../../src/fence/own-work.js';
import type { Chunk, ChunkResult } from '../../search/chunks.js';
import { bundleFolder } from './digests.js';
import type { Refusal, Search } from './messages.js';

export interface SearcherSettings {
  readonly threads: number;
  /** The plug-ins to load besides those of the suite. */
  readonly plugins: readonly string[];
  readonly configFile: string | undefined;
}

export interface Request {
  readonly id: number;
  readonly search: Search;
  readonly chunk: Chunk;
}

export type Outcome =
  | { readonly result: ChunkResult }
  | { readonly refusal: Refusal; readonly detail?: string }
  | { readonly error: string; readonly died?: true };

/**
 * Searches the chunks of one campaign in a child process. So a chunk cannot kill the process that holds its job, and
 * each campaign gets the suite and the plug-ins as they are now: Node cannot load a module twice.
 */
export class Searcher implements Disposable {
  readonly #replies = new Map<number, (outcome: Outcome) => void>();
  readonly #running = new Set<Promise<Outcome>>();
  /** Resolves when no chunk needs the process for itself. */
  #turn: Promise<unknown> = Promise.resolve();
  #child: ChildProcess | undefined;
  #requests = 0;
  #chunks = 0;
  #isClosed = false;

  constructor(readonly settings: SearcherSettings) {}

  get isBusy(): boolean {
    return this.#chunks > 0;
  }

  /** `halt` ends the chunk after its current runs. If the process dies, each of its chunks is tried again alone. */
  async search(search: Search, chunk: Chunk, halt: AbortSignal): Promise<Outcome> {
    this.#chunks++;
    await this.#turn;
    const first = await this.#ask(search, chunk, halt);
    const outcome = 'died' in first && !halt.aborted ? await this.searchAlone(search, chunk, halt) : first;
    this.#chunks--;
    return outcome;
  }

  searchAlone(search: Search, chunk: Chunk, halt: AbortSignal): Promise<Outcome> {
    const outcome = this.#turn.then(() => Promise.all(this.#running)).then(() => this.#ask(search, chunk, halt));
    this.#turn = outcome;
    return outcome;
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    this.#child?.kill('SIGKILL');
  }

  #ask(search: Search, chunk: Chunk, halt: AbortSignal): Promise<Outcome> {
    if (this.#isClosed) return Promise.resolve({ error: 'it was interrupted' });
    const child = (this.#child ??= this.#start());
    const id = this.#requests++;
    // A message fails only if the process has ended, which its `exit` event reports.
    const send = (message: object): void => void child.send(message, () => undefined);
    const onHalt = (): void => send({ halt: id });
    const outcome = new Promise<Outcome>((resolve) => this.#replies.set(id, resolve)).finally(() => {
      halt.removeEventListener('abort', onHalt);
      this.#replies.delete(id);
      this.#running.delete(outcome);
    });
    this.#running.add(outcome);
    send({ id, search, chunk } satisfies Request);
    if (halt.aborted) onHalt();
    else halt.addEventListener('abort', onHalt);
    return outcome;
  }

  #start(): ChildProcess {
    const child = fork(join(bundleFolder(), 'searcher.js'), [JSON.stringify(this.settings)], {
      // A plug-in may need a loader. The debugger's port is taken.
      execArgv: process.execArgv.filter((flag) => !/^--inspect(-brk|-wait)?(=|$)/.test(flag)),
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    const ended = (how: string): void => {
      if (this.#child !== child) return;
      this.#child = undefined;
      for (const reply of this.#replies.values()) reply({ error: `its process ${how}`, died: true });
    };
    return child
      .on('message', ({ id, outcome }: { id: number; outcome: Outcome }) => this.#replies.get(id)?.(outcome))
      .on('error', (error) => ended(`could not be started: ${error.message}`))
      .on('exit', (code, signal) => ended(signal === null ? `exited with code ${code}` : `was killed by ${signal}`));
  }
}
