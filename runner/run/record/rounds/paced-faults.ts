/** Reads the schedule of a nemesis that keeps its own pace, one fault ahead of the run. */
import { onNemesis, type Generator } from '../../../../src/generator/index.js';
import { Schedule } from '../../../../src/generator/schedule.js';
import { isAdminValue } from '../../../../src/history/admin.js';
import type { Op } from '../../../../src/history/op.js';
import type { Nemesis, RunningNemesis } from '../../../../src/plugin/nemesis.js';
import type { Run } from '../../../../src/plugin/system.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import type { Plan } from '../../../store/schema.js';
import { playsSequences } from '../../../store/script.js';

export interface PacedFault {
  /** When it is due, on the run's clock. */
  readonly dueNs: number;
  /** The value of its start. */
  readonly value: unknown;
  /** How long it stays in force. Infinity if the schedule does not stop it. */
  readonly lengthMs: number;
}

/** A nemesis that cannot draw a single fault keeps its own pace even beside sequences. */
export function keepsOwnPace(nemesis: Nemesis, plan: Plan): boolean {
  return nemesis.drawFault === undefined || !playsSequences(plan);
}

/** The faults that the seed chooses for a nemesis. */
export function faultSchedule(name: string, nemesis: RunningNemesis, run: Run): Generator {
  return onNemesis(name, nemesis.generator(run.random.fork(`nemesis ${name}`)));
}

export class PacedFaults {
  readonly #schedule: Schedule;
  /** The time as the schedule knows it. */
  #nowNs = 0;
  /** The operation that the schedule has begun last, until it learns of its end. */
  #open: Op | undefined;
  /** A start that has followed another without a stop. */
  #waiting: Op | undefined;

  /** Nothing is read beyond `endNs`. */
  constructor(
    name: string,
    generator: Generator,
    seed: number,
    private readonly endNs: number,
  ) {
    this.#schedule = new Schedule({ generator, threads: 0, nemeses: [name], seed });
  }

  /** Returns the next fault, if there is one. `end` is the value with which the previous one has ended. */
  next(nowNs: number, end?: unknown): PacedFault | undefined {
    this.#nowNs = Math.max(this.#nowNs, nowNs);
    let start = this.#waiting ?? this.#read(end);
    while (start !== undefined && start.f !== 'start') start = this.#read();
    if (start === undefined) return undefined;
    const { time: dueNs, value } = start;
    // An administrative call ends by itself.
    if (isAdminValue(value)) return { dueNs, value, lengthMs: 0 };
    const following = this.#read();
    this.#waiting = following?.f === 'start' ? following : undefined;
    return { dueNs, value, lengthMs: ((following?.time ?? Infinity) - dueNs) / NS_PER_MS };
  }

  /** Completes the open operation, and moves on to the time of the next. */
  #read(result?: unknown): Op | undefined {
    if (this.#open !== undefined) this.#complete(this.#open, result);
    while (this.#nowNs < this.endNs) {
      const decision = this.#schedule.decide(this.#nowNs);
      if (decision.kind === 'done') return undefined;
      if (decision.kind === 'wait') {
        this.#nowNs = decision.until ?? Infinity;
        continue;
      }
      const { process, op } = decision;
      this.#open = { index: 0, time: this.#nowNs, process, type: 'invoke', f: op.f, value: op.value };
      this.#schedule.tell(this.#open);
      return this.#open;
    }
    return undefined;
  }

  #complete(invoke: Op, value = invoke.value): void {
    this.#open = undefined;
    this.#schedule.tell({ ...invoke, time: this.#nowNs, type: 'info', value });
    this.#schedule.release(invoke.process);
  }
}
