import type { ClientAdapter } from './client.js';
import type { Run } from './run-context.js';
import { ClientPrograms } from './client-programs.js';
import type { CommandLine } from './define-system.js';

/** A client that is a program of its own, in whatever language. */
export interface CommandClientParts {
  /** One process is started for each client. */
  readonly command: CommandLine;
  /** The operations it knows. Default: all of its system's workloads. */
  readonly operations?: readonly string[];
}

/**
 * A client adapter of a program that reads calls from standard input and writes answers to standard output, a line of
 * JSON each, one at a time. docs/your-own-system.md describes the protocol. A process that dies, or does not answer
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
