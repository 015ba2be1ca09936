import type { Command } from 'commander';
import type { CliContext } from '../../runner/shared/context.js';

/** A command's entry in `faultline --help`, and a function that loads its implementation. */
export interface CommandRow {
  readonly name: string;
  /** The heading under which the help lists the command. */
  readonly group: 'Test' | 'After a finding' | 'Many machines' | 'Tools' | 'Developing faultline';
  readonly summary: string;
  /** The command uses nothing that a plug-in provides, so configured plug-ins are not loaded. */
  readonly withoutPlugins?: true;
  /** Its standard output is a file for another program, which the hiding of secrets must not change. */
  readonly isVerbatim?: true;
  /** Imports the function that builds the command. The command reports its exit code to `done`. */
  readonly load: () => Promise<(context: CliContext, done: (code: number) => void) => Command>;
}
