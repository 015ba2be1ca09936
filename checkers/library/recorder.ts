import type { Key } from '../../src/internal.js';
import type { HistoryEvent } from './given-history.js';
import { newRecording } from './recorded.js';

/** Options for recording an operation. */
export interface Recorded {
  readonly key?: Key;
  /** Whether an error proves that the operation had no effect. By default, no error does. */
  readonly isFailure?: (error: unknown) => boolean;
}

/** Records client operations as they happen, producing a history to check. */
export class Recorder {
  readonly #events = newRecording<HistoryEvent>();

  /** The events recorded so far. */
  get history(): readonly HistoryEvent[] {
    return this.#events;
  }

  /**
   * Runs an operation and returns its result. If it throws, it is recorded as `info`, because it may still have taken
   * effect, or as `fail` if `isFailure` returns true. The error is rethrown. Each process must run one operation at a
   * time.
   */
  async run<T>(
    process: number,
    f: string,
    value: unknown,
    action: () => T | Promise<T>,
    { key, isFailure }: Recorded = {},
  ): Promise<T> {
    const common = { process, f, ...(key === undefined ? {} : { key }) };
    this.#events.push({ ...common, type: 'invoke', value });
    try {
      const result = await action();
      this.#events.push({ ...common, type: 'ok', value: result });
      return result;
    } catch (error) {
      const { code, message } = Object(error) as Readonly<Record<string, unknown>>;
      const outcome = isFailure?.(error) === true ? ({ type: 'fail', error: { code, message } } as const) : undefined;
      this.#events.push({ ...common, type: 'info', value, ...outcome });
      throw error;
    }
  }
}
