import { messageOf } from '../../../src/errors.js';
import { isRunnerNote } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import type { Anomaly, HistoryMonitor } from '../../../src/plugin/checker.js';

/** The name of the runner's note that ends a run early. */
const NOTE = 'fail-fast';

/** Why a run was ended early. */
export interface EarlyEnd {
  /** Index of the event at which the violation was proven. */
  readonly event: number;
  readonly message: string;
}

/** Builds the runner's history note for a run that ends early. */
export function earlyEndNote({ event, message }: EarlyEnd): { readonly f: string; readonly value: EarlyEnd } {
  return { f: NOTE, value: { event, message } };
}

/** Whether and why a recorded run was ended early. */
export function earlyEndOf(ops: readonly Op[]): EarlyEnd | undefined {
  const value: unknown = ops.find((op) => isRunnerNote(op, NOTE))?.value;
  if (typeof value !== 'object' || value === null || !('event' in value) || !('message' in value)) return undefined;
  return { event: Number(value.event), message: String(value.message) };
}

/** Feeds events to monitors until one proves a violation. A monitor that throws is disabled, and the run continues. */
export class FailFast {
  readonly #monitors: Set<HistoryMonitor>;
  readonly #trouble: (message: string) => void;
  #found: EarlyEnd | undefined;

  constructor(monitors: readonly HistoryMonitor[], trouble: (message: string) => void) {
    this.#monitors = new Set(monitors);
    this.#trouble = trouble;
  }

  /** The violation that was found, if any. */
  get found(): EarlyEnd | undefined {
    return this.#found;
  }

  /** Describes the parts of the history that were not monitored, where a violation would not have ended the run. */
  get unfollowed(): readonly string[] {
    return [...this.#monitors].flatMap(({ unfollowed }) => unfollowed ?? []);
  }

  /** Whether a monitor reports the run's first violation now. An earlier event may have proved it. */
  observe(op: Op): boolean {
    if (this.#found !== undefined) return false;
    for (const monitor of this.#monitors) {
      const anomaly = this.#ask(monitor, op);
      if (anomaly === undefined) continue;
      this.#found = {
        event: monitor.provenAt ?? op.index,
        message: `${anomaly.key === undefined ? '' : `key ${anomaly.key}: `}${anomaly.message}`,
      };
      return true;
    }
    return false;
  }

  #ask(monitor: HistoryMonitor, op: Op): Anomaly | undefined {
    try {
      return monitor.observe(op);
    } catch (error) {
      this.#monitors.delete(monitor);
      this.#trouble(`a --fail-fast monitor failed at event #${op.index} and was disabled: ${messageOf(error)}`);
      return undefined;
    }
  }
}
