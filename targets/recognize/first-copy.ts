import type { Capability } from '../../src/control/capability.js';
import type { Instance } from '../../src/control/deployment.js';
import { messageOf } from '../../src/errors.js';
import type { OfferedNodes, StartedNodes } from '../../runner/run/run.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { showWaits } from '../../runner/shared/waiting.js';
import type { EarlyStart } from './early-start.js';

/**
 * Keeps the copy of a compose project that has shown its settings or its tiers, so that the command's first run need
 * not start another. It never runs beside another copy or run: whichever comes next takes it or removes it, as does
 * disposal.
 */
export class FirstCopy implements StartedNodes, AsyncDisposable {
  readonly #context: CliContext;
  #kept: { readonly start: EarlyStart; readonly instances: readonly Instance[] } | undefined;
  #hasKept = false;

  constructor(context: CliContext) {
    this.#context = context;
  }

  /** Whether a copy is worth keeping. That of a later project is not, because its runs do not come first. */
  get isWanted(): boolean {
    return !this.#hasKept;
  }

  /** `instances` are those of the copy's layout. A plan that is made for it has this very array. */
  keep(start: EarlyStart, instances: readonly Instance[]): void {
    this.#kept = { start, instances };
    this.#hasKept = true;
  }

  /** Returns the copy if the run was planned from its settings, and can use it. Otherwise removes it. */
  async offer(
    instances: readonly Instance[] | undefined,
    needs: readonly Capability[],
  ): Promise<OfferedNodes | undefined> {
    if (this.#kept !== undefined && this.#kept.instances === instances) {
      const { start } = this.#kept;
      const obstacle = start.obstacleTo(needs);
      if (obstacle === undefined) return this.#offered(start);
      notice(this.#context, `Replacing the copy, because ${obstacle}.`);
    }
    await this.remove();
    return undefined;
  }

  /** Removes the copy, unless a run has taken it. A failure is reported, but does not stop the command. */
  async remove(): Promise<void> {
    const start = this.#kept?.start;
    if (start === undefined) return;
    this.#kept = undefined;
    using display = showWaits(this.#context);
    display.waiting('the copy to be removed');
    await start.remove().catch((error: unknown) => {
      const remedy = 'run faultline clean to try again';
      notice(this.#context, `faultline: the copy could not be removed: ${messageOf(error)} (${remedy})`);
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.remove();
  }

  #offered(start: EarlyStart): OfferedNodes {
    return {
      runId: start.runId,
      clock: start.clock,
      provision: (request) => {
        this.#kept = undefined;
        return start.handOver(request);
      },
    };
  }
}
