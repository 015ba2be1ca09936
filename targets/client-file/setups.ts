import { heeding } from '../../src/time/within.js';
import type { Functions } from './members.js';

/** The part of a session that tells one call of `setup` from another. */
interface SetupScope {
  readonly functions: Functions;
  readonly nodes: readonly { readonly name: string }[];
}

/**
 * The calls of a client file's `setup` in one copy. The trial of its tiers and the run that takes the copy over have
 * sessions of their own, but the file expects a single call.
 */
export class Setups {
  readonly #done: { readonly setup: unknown; readonly nodes: string }[] = [];
  #last: Promise<unknown> = Promise.resolve();

  /** Does the work unless it has succeeded at the session's nodes. A success at another tier may have meant nothing. */
  async once({ functions: { setup }, nodes }: SetupScope, work: () => Promise<void>): Promise<void> {
    const names = nodes.map(({ name }) => name).join();
    if (this.#done.some((call) => call.setup === setup && call.nodes === names)) return;
    await work();
    this.#done.push({ setup, nodes: names });
  }

  /** Begins a call once the earlier ones have ended. */
  inTurn(call: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const turn = this.#last.then(() => (signal.aborted ? undefined : call()));
    this.#last = turn.catch(() => undefined);
    return heeding(signal, turn);
  }
}

const all = new Map<string, Setups>();

/** `runId` is that of the copy, which its run inherits. */
export function keepSetups(runId: string): Setups {
  const setups = all.get(runId) ?? new Setups();
  all.set(runId, setups);
  return setups;
}

/** The calls that were made in a run's copy before the run began, if any. */
export function takeSetups(runId: string): Setups {
  const setups = all.get(runId) ?? new Setups();
  all.delete(runId);
  return setups;
}
