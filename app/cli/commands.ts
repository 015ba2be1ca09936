import type { Command } from 'commander';
import type { CliContext } from '../shared/context.js';

/** What `faultline --help` shows of a command, and how to load the rest. */
export interface CommandRow {
  readonly name: string;
  readonly usage: string;
  readonly summary: string;
  /** The command uses nothing that a plug-in provides, so configured plug-ins are not loaded. */
  readonly withoutPlugins?: true;
  /** Imports the function that builds the command. The command reports its exit code to `done`. */
  readonly load: () => Promise<(context: CliContext, done: (code: number) => void) => Command>;
}

/** The commands in the order of the help. Only the one that is called is loaded. */
export const COMMANDS: readonly CommandRow[] = [
  {
    name: 'test',
    usage: '[options]',
    summary: 'tests a system: load under faults, healing, verdict, report',
    load: async () => (await import('./test.js')).testCommand,
  },
  {
    name: 'plan',
    usage: '[options]',
    summary: 'prints what a seed would do, and does nothing (test --dry-run)',
    load: async () => (await import('./test.js')).planCommand,
  },
  {
    name: 'check',
    usage: '[options] <run or file...>',
    summary: 'judges a stored run again, or history files (- for standard input) by a model',
    load: async () => (await import('./check.js')).checkCommand,
  },
  {
    name: 'replay',
    usage: '[options] <run>',
    summary: 'repeats a stored run: exactly in the simulation, with the same faults on real nodes',
    load: async () => (await import('./replay.js')).replayCommand,
  },
  {
    name: 'shrink',
    usage: '[options] <run>',
    summary: 'makes a failing run smaller: few operations, few faults, few nodes, the same kind of failure',
    load: async () => (await import('./shrink.js')).shrinkCommand,
  },
  {
    name: 'mutants',
    usage: '[options]',
    summary: 'measures which switchable bugs faultline finds and how fast, and checks for false alarms',
    load: async () => (await import('./mutants.js')).mutantsCommand,
  },
  {
    name: 'explore',
    usage: '[options] [model]',
    summary: 'explores every state of a model within bounds, or lists the models',
    load: async () => (await import('./explore.js')).exploreCommand,
  },
  {
    name: 'convert',
    usage: '[options] <file>',
    summary: 'reads a history of any known format (- for standard input) and writes it as ndjson or edn',
    withoutPlugins: true,
    load: async () => (await import('./convert.js')).convertCommand,
  },
  {
    name: 'bugs',
    usage: '[options] [name]',
    summary: 'lists the bugs that --bug switches on in the bundled systems, or explains one',
    load: async () => (await import('./bugs.js')).bugsCommand,
  },
  {
    name: 'list',
    usage: '[options]',
    summary: 'lists the stored runs',
    withoutPlugins: true,
    load: async () => (await import('./list.js')).listCommand,
  },
  {
    name: 'collect',
    usage: '[options] <part...>',
    summary: 'merges the results of shards: one folder, table, exit code, JUnit file and index',
    withoutPlugins: true,
    load: async () => (await import('./collect.js')).collectCommand,
  },
  {
    name: 'serve',
    usage: '[options]',
    summary: 'shows the stored runs in a browser: lists, trends, comparisons, runs in progress',
    withoutPlugins: true,
    load: async () => (await import('./serve.js')).serveCommand,
  },
  {
    name: 'doctor',
    usage: '[options]',
    summary: 'says whether this host is ready and what is missing; with --system, checks an adapter',
    load: async () => (await import('./doctor.js')).doctorCommand,
  },
  {
    name: 'image',
    usage: '',
    summary: 'builds, lists and removes the image of Docker nodes',
    load: async () => (await import('./image.js')).imageCommand,
  },
  {
    name: 'clean',
    usage: '[options]',
    summary: 'removes what killed runs left behind: processes, containers, networks, volumes',
    load: async () => (await import('./clean.js')).cleanCommand,
  },
  {
    name: 'init',
    usage: '[options] [what] [name]',
    summary:
      'writes a suite for your adapter (faultline.suite.yaml), the nightly job for it (init github, init gitlab), ' +
      'or a project that tests your own database (init adapter NAME)',
    withoutPlugins: true,
    load: async () => (await import('./init.js')).initCommand,
  },
  {
    name: 'schema',
    usage: '<file>',
    summary: 'prints the JSON schema of a file: suite, results, plan, run',
    load: async () => (await import('./schema.js')).schemaCommand,
  },
  {
    name: 'reference',
    usage: '[options]',
    summary: 'prints the reference of options, workloads, nemeses, checkers and bugs (Markdown)',
    load: async () => (await import('./reference.js')).referenceCommand,
  },
];
