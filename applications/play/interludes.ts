/** The parts of the load that are aimed at a fault. Each interrupts the usual rounds, and its fault waits for it. */
import type * as gen from '../../src/generator/index.js';
import type { Op } from '../../src/history/op.js';
import type { Run } from '../../src/plugin/system.js';
import type { ComingFault } from '../../src/plugin/workload.js';
import { acrossPause } from './across-pause.js';
import { beforeKill } from './before-kill.js';
import { Cue } from './cue.js';
import { PauseWatch } from './pause-watch.js';
import type { Steering } from './steering.js';

export class Interludes {
  readonly #all: Iterable<gen.Generator>[] = [];
  readonly #pauses: PauseWatch;

  constructor(
    private readonly steering: Steering,
    private readonly run: Run,
  ) {
    this.#pauses = new PauseWatch((pause) => this.#all.push(acrossPause(pause, steering, run)));
  }

  /** Undefined until that many are due. */
  at(number: number): Iterable<gen.Generator> | undefined {
    return this.#all[number];
  }

  observeFault(event: Op): void {
    this.#pauses.observe(event);
  }

  /** Resolves when the load is ready for this call of a nemesis. */
  async before({ nemesis, f, value, isFirst, atNs }: ComingFault, signal: AbortSignal): Promise<void> {
    const { clock } = this.run;
    if (nemesis === 'pause' && f === 'stop') await clock.sleep(this.#pauses.current?.overtimeMs ?? 0, signal);
    // A kill later in its round meets the calls that an earlier fault has held up.
    else if (nemesis === 'kill' && isFirst) await this.#aimKill(atNs).wait(clock, signal);
    else await this.#pauses.expect(value)?.cue.wait(clock, signal);
  }

  #aimKill(atNs: number | undefined): Cue {
    const cue = new Cue();
    this.#all.push(beforeKill(cue, this.steering, this.run, atNs));
    return cue;
  }
}
