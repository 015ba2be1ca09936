import type { ListedProcess } from './process-list.js';

/** The live processes of a program, oldest first, so that the program leads. Empty if they cannot be listed now. */
export type ProcessSource = () => Promise<readonly ListedProcess[]>;

export interface SeenProcess extends ListedProcess {
  /** When it was first listed. */
  readonly foundMs: number;
}

/** Compares successive lists of a program's processes. They show which have ended, but not how. */
export class ProcessPoll {
  #root: string | undefined;
  #seen = new Map<string, SeenProcess>();

  /** The descendants in the last list. Each port belongs to its oldest holder, as the others have inherited it. */
  get running(): readonly SeenProcess[] {
    return [...this.#seen.values()];
  }

  /** Returns the descendants that have vanished, youngest first. A list without the program shows nothing. */
  update([root, ...descendants]: readonly ListedProcess[], nowMs: number): readonly SeenProcess[] {
    if (root === undefined) return [];
    this.#root ??= keyOf(root);
    if (keyOf(root) !== this.#root) return [];
    const before = this.#seen;
    const taken = new Set(root.ports);
    this.#seen = new Map();
    for (const process of descendants) {
      const earlier = before.get(keyOf(process));
      // A server closes its ports and loses its command line before it is gone.
      const ports = new Set([...(earlier?.ports ?? []), ...process.ports.filter((port) => !taken.has(port))]);
      for (const port of ports) taken.add(port);
      const { command, isFork } = process.command === '' ? (earlier ?? process) : process;
      const foundMs = earlier?.foundMs ?? nowMs;
      this.#seen.set(keyOf(process), { ...process, command, isFork, ports: [...ports], foundMs });
    }
    return [...before.values()].filter((process) => !this.#seen.has(keyOf(process))).reverse();
  }
}

function keyOf({ pid, start }: ListedProcess): string {
  return `${pid} ${start}`;
}
