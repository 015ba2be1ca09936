import type { ClientAdapter, Client } from './client.js';
import type { Run } from './run-context.js';
import type { CommandLine } from './define-system.js';
import type { Node } from '../control/cluster.js';
import { EXIT, FaultlineError, messageOf } from '../errors.js';
import { NS_PER_MS } from '../time/clock.js';
import { ClientProgram } from './client-program.js';

/** A client that is a program of its own, in whatever language. */
export interface CommandClientParts {
  /** One process is started for each client. */
  readonly command: CommandLine;
  /** The operations it knows. Default: all of its system's workloads. */
  readonly operations?: readonly string[];
}

/**
 * A client adapter of a program that reads calls from standard input and writes answers to standard output, a line of
 * JSON each, one at a time. docs/use/your-own-system.md describes the protocol. A process that dies, or does not answer
 * before the deadline, leaves its call in doubt, and a new one takes over. Those of the first clients are started
 * before the load, and have half a minute.
 *
 * @example
 * client: defineCommandClient({ command: ['python3', fileURLToPath(new URL('client.py', import.meta.url))] })
 */
export function defineCommandClient({ command, operations }: CommandClientParts): ClientAdapter {
  const byRun = new WeakMap<Run, ClientPrograms>();
  const programsOf = (run: Run): ClientPrograms => {
    const programs = byRun.get(run) ?? new ClientPrograms(command, run);
    byRun.set(run, programs);
    return programs;
  };
  return {
    ...(operations === undefined ? {} : { operations }),
    setup: async (run, signal) => programsOf(run).begin(signal),
    open: async ({ node }, run, signal) => programsOf(run).open(node, signal),
    startMs: (run) => programsOf(run).startMs,
    teardown: async (run) => programsOf(run).end(),
  };
}

/** So long a program may take to start, before the load, milliseconds. */
const START_MS = 30_000;
/**
 * A program that takes longer than this to start is slow: others wait in reserve, so that a new client need not wait
 * for it, milliseconds.
 */
const SLOW_MS = 500;
/** What a program that has ended had to say is there so much later, milliseconds. */
const LAST_WORDS_MS = 50;

/**
 * The client programs of a run. The first are started before the load; of slow ones there are always as many in
 * reserve, started and not opened, as there are clients.
 */
export class ClientPrograms {
  readonly #command: CommandLine;
  readonly #run: Run;
  /** By node: opened before the load, and not used yet. */
  readonly #opened = new Map<string, ClientProgram[]>();
  readonly #reserve: ClientProgram[] = [];
  #slowestMs = 0;

  constructor(command: CommandLine, run: Run) {
    this.#command = command;
    this.#run = run;
  }

  /**
   * How much longer than a call opening may take: twice what the slowest program took when all started at once; 0 for
   * quick ones.
   */
  get startMs(): number {
    return this.#isSlow ? 2 * this.#slowestMs : 0;
  }

  /**
   * Opens a client for each thread. Throws FaultlineError `client-start` (usage) if no program gives an answer, and
   * `bad-client`. One that cannot reach its node will be tried again in the load.
   */
  async begin(signal: AbortSignal): Promise<void> {
    const { clock, concurrency, cluster } = this.#run;
    const deadline = clock.within(START_MS, signal);
    const nodes = Array.from({ length: concurrency }, (_, i) => cluster.nodes[i % cluster.nodes.length]).filter(
      (node) => node !== undefined,
    );
    const starts = await Promise.allSettled(nodes.map((node) => this.#openAhead(node, deadline)));
    signal.throwIfAborted();
    const failures = starts.flatMap((start) => (start.status === 'rejected' ? [start.reason as unknown] : []));
    const mistake = failures.find((error) => (error as FaultlineError).code !== 'client-start');
    if (mistake !== undefined || (failures.length > 0 && failures.length === starts.length))
      throw mistake ?? failures[0];
    if (!this.#isSlow) return;
    this.#run.log(
      `the client program takes ${Math.round(this.#slowestMs)} ms to start: ${concurrency} are kept in reserve`,
    );
    for (let i = 0; i < concurrency; i++) this.#reserve.push(this.#start());
    await clock.sleep(this.#slowestMs, signal);
  }

  async open(node: Node, signal: AbortSignal): Promise<Client> {
    const ahead = this.#opened.get(node.name)?.pop();
    if (ahead?.isOver === false) return ahead;
    const program = this.#next();
    try {
      if (await program.open(node, signal)) return program;
      throw new Error(program.lastWords);
    } catch (error) {
      await program[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Ends those that no client has. */
  async end(): Promise<void> {
    // What has no connection has nothing to bring to an end.
    for (const program of this.#reserve) program.kill();
    const left = [...this.#reserve.splice(0), ...[...this.#opened.values()].flat()];
    this.#opened.clear();
    this.#slowestMs = 0;
    await Promise.all(left.map((program) => program[Symbol.asyncDispose]()));
  }

  get #isSlow(): boolean {
    return this.#slowestMs > SLOW_MS;
  }

  #start(): ClientProgram {
    return new ClientProgram(this.#command, this.#run);
  }

  #next(): ClientProgram {
    const [spare] = this.#reserve.splice(0, 1);
    if (this.#isSlow) this.#reserve.push(this.#start());
    return spare?.isOver === false ? spare : this.#start();
  }

  async #openAhead(node: Node, deadline: AbortSignal): Promise<void> {
    const { clock } = this.#run;
    const began = clock.now();
    const program = this.#start();
    try {
      const connected = await program.open(node, deadline);
      this.#slowestMs = Math.max(this.#slowestMs, (clock.now() - began) / NS_PER_MS);
      if (connected) this.#opened.set(node.name, [...(this.#opened.get(node.name) ?? []), program]);
      else await program[Symbol.asyncDispose]();
    } catch (error) {
      await program[Symbol.asyncDispose]();
      if (error instanceof FaultlineError && error.exitCode === EXIT.usage) throw error;
      await clock.sleep(LAST_WORDS_MS);
      throw startFailure(program, deadline.aborted ? undefined : error);
    }
  }
}

/** `error`: how it ended; undefined: it did not answer in time. */
function startFailure({ name, lastWords }: ClientProgram, error: unknown): FaultlineError {
  const how =
    error === undefined ? `${name} did not answer "open" within ${START_MS / 1000} s of its start` : messageOf(error);
  return new FaultlineError('client-start', `${how}${lastWords === '' ? '' : `. Its last words: ${lastWords}`}`, {
    kind: 'usage',
    cause: error,
    hint:
      'Start it by hand and type {"id":0,"f":"open","node":"n1","endpoints":{},"options":{}}: ' +
      'it has to answer {"id":0,"type":"ok"}.',
  });
}
