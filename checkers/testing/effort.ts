/** Measures work without a clock. A test file that counts calls needs the tag `own-process`. */
import { Session } from 'node:inspector/promises';
import { History } from '../../src/internal.js';

/** Has the engine count the calls of every function, including the callbacks of `find` and `some`. */
export class CallCounter {
  readonly #session = new Session();
  readonly #paths: RegExp;

  /** Only the functions in files whose paths match are counted. */
  constructor(paths: RegExp) {
    this.#paths = paths;
  }

  async start(): Promise<void> {
    this.#session.connect();
    await this.#session.post('Profiler.enable');
    await this.#session.post('Profiler.startPreciseCoverage', { callCount: true });
  }

  stop(): void {
    this.#session.disconnect();
  }

  async count<T>(work: () => Promise<T>): Promise<{ readonly result: T; readonly calls: number }> {
    await this.#take();
    const result = await work();
    return { result, calls: await this.#take() };
  }

  /** The calls since the last time. */
  async #take(): Promise<number> {
    const { result } = await this.#session.post('Profiler.takePreciseCoverage');
    const scripts = result.filter(({ url }) => this.#paths.test(url) && !url.includes('node_modules'));
    const functions = scripts.flatMap((script) => script.functions);
    return functions.reduce((sum, { ranges }) => sum + (ranges[0]?.count ?? 0), 0);
  }
}

/** The same history, which throws if it is asked for an array of all its events or operations. */
export function withoutArrays({ table }: History): History {
  const history = History.ofTable(table);
  for (const name of ['ops', 'operations', 'clientOperations', 'byKey']) {
    const refuse = (): never => {
      throw new Error(`History.${name} was used`);
    };
    Object.defineProperty(history, name, { get: refuse });
  }
  return history;
}
