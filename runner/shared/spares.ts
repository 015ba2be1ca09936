/** A command that starts one cluster after another keeps helpers ready for the next, and ends them when it ends. */

const filled = new Set<AsyncDisposable>();
let commands = 0;

/** Lets every `Spare` hold its helper until the result is disposed. That waits until they have ended. */
export function keepSpares(): AsyncDisposable {
  commands++;
  return {
    async [Symbol.asyncDispose]() {
      if (--commands === 0) await Promise.all([...filled].map((spare) => spare[Symbol.asyncDispose]()));
    },
  };
}

/** The place for one idle helper. A `key` stands for everything that the helper has been started with. */
export class Spare<Helper> implements AsyncDisposable {
  #held: { readonly key: string; readonly helper: Helper } | undefined;

  /** `end` must not reject. */
  constructor(private readonly end: (helper: Helper) => Promise<unknown>) {}

  /** Holds what `provide` returns. Returns false without calling it if there is a helper already, or no command. */
  keep(key: string, provide: () => Helper): boolean {
    if (commands === 0 || this.#held !== undefined) return false;
    this.#held = { key, helper: provide() };
    filled.add(this);
    return true;
  }

  /** Hands the helper over if it has this key. One with another key is ended. */
  take(key: string): Helper | undefined {
    const held = this.#release();
    if (held === undefined || held.key === key) return held?.helper;
    void this.end(held.helper);
    return undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const held = this.#release();
    if (held !== undefined) await this.end(held.helper);
  }

  #release() {
    const held = this.#held;
    this.#held = undefined;
    filled.delete(this);
    return held;
  }
}
