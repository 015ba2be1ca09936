import { signalGroup } from './process-table.js';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Kills this controller's process groups when it exits, unless it gets SIGKILL (see clean.ts). This happens on `exit`,
 * which covers process.exit and uncaught exceptions, and on signals with no other handler, whose default action does
 * not emit `exit`.
 */
class GroupGuard {
  readonly #groups = new Map<number, () => void>();

  /** Pass `kill` if some processes may be outside the group. */
  add(pgid: number, kill = (): void => void signalGroup(pgid, 'SIGKILL')): void {
    if (this.#groups.size === 0) this.#install();
    this.#groups.set(pgid, kill);
  }

  remove(pgid: number): void {
    if (this.#groups.delete(pgid) && this.#groups.size === 0) this.#uninstall();
  }

  readonly #killAll = (): void => {
    for (const kill of this.#groups.values()) kill();
  };

  readonly #onSignal = (signal: NodeJS.Signals): void => {
    // Another handler will stop the run gracefully.
    if (process.listenerCount(signal) > 1) return;
    this.#killAll();
    this.#uninstall();
    process.kill(process.pid, signal);
  };

  #install(): void {
    process.on('exit', this.#killAll);
    for (const signal of SIGNALS) process.on(signal, this.#onSignal);
  }

  #uninstall(): void {
    process.off('exit', this.#killAll);
    for (const signal of SIGNALS) process.off(signal, this.#onSignal);
  }
}

export const groupGuard = new GroupGuard();
