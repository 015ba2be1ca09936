import type { ClientAdapter, Run } from './system.js';
import type { Client } from './client.js';
import type { CommandLine } from './define-system.js';
import { clientNodes, type Node } from '../control/cluster.js';
import { EXIT, FaultlineError, messageOf } from '../errors.js';
import { NS_PER_MS } from '../time/clock.js';
import { ClientProgram } from './client-program.js';
import { stretched } from '../time/timeout-factor.js';

/** A client that runs as a separate program, written in any language. */
export interface CommandClientParts {
  /** The command line. One process is started for each client. */
  readonly command: CommandLine;
  /**
   * The operations that the program supports. Defaults to all operations of the system's workloads. List `status` too
   * if the program can tell its node's role and term.
   */
  readonly operations?: readonly string[];
  /**
   * Whether the program may pick its nodes by itself, which is assumed if there are several. Findings then name a node
   * only if its response does.
   */
  readonly routes?: boolean;
}

/**
 * Defines a client that runs as a separate program. The program reads calls from standard input and writes responses to
 * standard output, one at a time, each as a line of JSON. See docs/guide/other-languages.md for the protocol. If a
 * process exits or times out, the outcome of its call is unknown and a new process takes over. The first processes
 * start before the load and have 30 seconds to respond.
 *
 * @example
 * client: defineCommandClient({ command: ['python3', fileURLToPath(new URL('client.py', import.meta.url))] })
 */
export function defineCommandClient({ command, operations, routes }: CommandClientParts): ClientAdapter {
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
    isProgram: true,
    command,
    routes: ({ cluster }) => routes ?? cluster.nodes.length > 1,
    teardown: async (run) => programsOf(run).end(),
  };
}

/** How long a program may take to start before the load. */
const START_MS = 30_000;
/** If a program takes longer than this to start, spare processes are kept so that new clients do not have to wait. */
const SLOW_MS = 500;
/** How long to wait for the last output of a program that has exited. */
const LAST_OUTPUT_MS = 50;

/**
 * The client processes of a run. The first ones start before the load. If the program is slow to start, one spare
 * process per client is kept running but unopened.
 */
export class ClientPrograms {
  readonly #command: CommandLine;
  readonly #run: Run;
  /** For each node, the processes that were opened before the load and are still unused. */
  readonly #opened = new Map<string, ClientProgram[]>();
  readonly #reserve: ClientProgram[] = [];
  #slowestMs = 0;

  constructor(command: CommandLine, run: Run) {
    this.#command = command;
    this.#run = run;
  }

  /** The extra time allowed for opening: twice the slowest initial start, or 0 if the program starts quickly. */
  get startMs(): number {
    return this.#isSlow ? 2 * this.#slowestMs : 0;
  }

  /**
   * Opens a client for each thread. A client that cannot reach its node is retried during the load. Throws
   * FaultlineError (usage): `client-start` if no process responds, or `bad-client`.
   */
  async begin(signal: AbortSignal): Promise<void> {
    const { clock, concurrency, cluster } = this.#run;
    const deadline = clock.within(START_MS, signal);
    const served = clientNodes(cluster);
    const nodes = Array.from({ length: concurrency }, (_, i) => served[i % served.length] ?? []).flat();
    const starts = await Promise.allSettled(nodes.map((node) => this.#openAhead(node, deadline)));
    signal.throwIfAborted();
    const failures = starts.flatMap((start) => (start.status === 'rejected' ? [start.reason as unknown] : []));
    const mistake = failures.find((error) => (error as FaultlineError).code !== 'client-start');
    if (mistake !== undefined || (failures.length > 0 && failures.length === starts.length))
      throw mistake ?? failures[0];
    if (!this.#isSlow) return;
    this.#run.log(
      `the client program takes ${Math.round(this.#slowestMs)} ms to start, so ${concurrency} are kept in reserve`,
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

  /** Stops the processes that no client is using. */
  async end(): Promise<void> {
    // Spare processes have no connection to close.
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
      await clock.sleep(LAST_OUTPUT_MS);
      throw startFailure(program, deadline.aborted ? undefined : error);
    }
  }
}

/** `error` describes how the program exited, and is undefined if it timed out. */
function startFailure({ name, lastWords }: ClientProgram, error: unknown): FaultlineError {
  const how =
    error === undefined
      ? `${name} did not answer "open" within ${stretched(START_MS) / 1000} s of its start`
      : messageOf(error);
  return new FaultlineError('client-start', `${how}${lastWords === '' ? '' : `. Last output: ${lastWords}`}`, {
    kind: 'usage',
    cause: error,
    hint:
      'Start it by hand and type {"id":0,"f":"open","node":"n1","endpoints":{},"options":{}}. ' +
      'It must respond with {"id":0,"type":"ok"}.',
  });
}
