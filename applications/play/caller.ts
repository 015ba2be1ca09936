/** Makes the calls of rounds one by one, and keeps to the rate of the run. */
import type { Operation } from '../../src/history/op.js';
import type { Director } from '../../src/plugin/director.js';
import type { Run } from '../../src/plugin/system.js';
import { NS_PER_MS, NS_PER_S } from '../../src/time/clock.js';
import type { Test } from '../file.js';
import { A_SETUP, isAnswered, type PlannedCall } from '../round.js';

export class Caller {
  /** The rounds whose setup has failed. They have nothing to read. */
  readonly unprepared = new Set<string>();
  /** The rounds in which it has made calls. Their user may clear them. */
  readonly called = new Set<string>();
  #freeNs = 0;
  #openCalls = 0;

  constructor(
    readonly run: Run,
    readonly director: Director,
  ) {}

  get isCalling(): boolean {
    return this.#openCalls > 0;
  }

  sleep(ms: number): Promise<void> {
    return this.run.clock.sleep(Math.max(0, ms), this.director.signal);
  }

  /** The calls of a round follow each other at once, as in a race, so it waits for its share of the rate beforehand. */
  async awaitTurn(calls: number): Promise<void> {
    const { clock, rate } = this.run;
    const waitNs = this.#freeNs - clock.now();
    this.#freeNs = Math.max(clock.now(), this.#freeNs) + (rate === 0 ? 0 : (calls * NS_PER_S) / rate);
    if (waitNs > 0) await this.sleep(waitNs / NS_PER_MS);
  }

  /** Makes the setup of a round, and then these calls one at a time. Returns undefined if the setup fails. */
  async begin(client: number, test: Test, key: string, calls: readonly PlannedCall[]) {
    const round: Operation[] = [];
    if (test.setup !== undefined) round.push(await this.call(client, key, A_SETUP));
    if (!round.every(isAnswered)) {
      this.unprepared.add(key);
      return undefined;
    }
    for (const call of calls) round.push(await this.call(client, key, call));
    return round;
  }

  call(client: number, key: string, call: PlannedCall & { readonly pauseMs?: number }): Promise<Operation> {
    this.called.add(key);
    this.#openCalls++;
    return this.director.call(client, { ...call, key }).finally(() => this.#openCalls--);
  }
}
