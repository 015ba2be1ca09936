import { resolve } from 'node:path';
import { waitUntil, type Clock } from '../../../src/internal.js';
import type { Command, NodeHome } from '../../shared/programs/node-home.js';
import { commandOf, findProcess } from '../../shared/programs/process-table.js';
import { NODE_NAMESPACES } from './holder.js';
import { realPath } from './mounts.js';
import { isProgram, statOf, toolPath } from './shell.js';

export const SHARED_MEMORY = '/dev/shm';
const ENTER_MS = 2000;

/** The namespaces of one node, which processes enter through its holder. */
export class NamespaceHome implements NodeHome {
  readonly address: string;
  readonly listenAddress = '0.0.0.0';
  readonly scratch = SHARED_MEMORY;
  readonly #holder: number;
  readonly #clock: Clock;
  /** Absolute paths, because a program may have its own PATH. */
  readonly #tools = { nsenter: toolPath('nsenter'), setpriv: toolPath('setpriv'), env: toolPath('env') };

  constructor(address: string, holder: number, clock: Clock) {
    this.address = address;
    this.#holder = holder;
    this.#clock = clock;
  }

  /** No shell is involved, since it would drop variables with names like `cluster.name`. */
  enter({ argv, cwd, env }: Command): Command | Error {
    const [file] = argv;
    if (statOf(this.reach(cwd))?.isDirectory() !== true) return new Error(`the node has no folder ${cwd}`);
    const folders = file.includes('/') ? [''] : (env.PATH ?? '/usr/bin:/bin').split(':');
    if (!folders.some((folder) => isProgram(this.reach(resolve(cwd, folder, file)))))
      return new Error('the node has no such executable file (ENOENT)');
    const tools = this.#tools;
    // The linker's variables are set last: libfaketime would otherwise start out in the host's /dev/shm.
    const isLate = ([name]: readonly [string, string]): boolean => name.startsWith('LD_');
    const variables = Object.entries(env);
    return {
      argv: [
        tools.nsenter,
        `--target=${this.#holder}`,
        ...NODE_NAMESPACES,
        `--wd=${this.reach(cwd)}`,
        // Root keeps its capabilities, which it needs to become another user.
        ...(process.getuid?.() === 0 ? [] : [tools.setpriv, '--ambient-caps=-all', '--inh-caps=-all']),
        tools.env,
        '--',
        ...variables.filter(isLate).map((variable) => variable.join('=')),
        // env would take such a path for a variable.
        ...(file.includes('=') ? [tools.setpriv, '--'] : []),
        ...argv,
      ],
      cwd: '/',
      env: Object.fromEntries(variables.filter((variable) => !isLate(variable))),
    };
  }

  async entered(pid: number): Promise<void> {
    const hasEntered = (): boolean => {
      const command = commandOf(pid);
      // The command line is also empty in the middle of an exec.
      if (command === '') return (findProcess(pid)?.state ?? 'dead') === 'dead';
      return !Object.values(this.#tools).some((tool) => command.startsWith(`${tool} `));
    };
    const patience = { clock: this.#clock, timeoutMs: ENTER_MS, intervalMs: 1 };
    await waitUntil('the program', hasEntered, patience).catch(() => undefined);
  }

  reach(path: string): string {
    // An absolute symbolic link would lead back out of the holder's root.
    return `/proc/${this.#holder}/root${realPath(resolve(path))}`;
  }
}
