import type Docker from 'dockerode';
import {
  FaultlineError,
  lastOutput,
  messageOf,
  stretched,
  timeoutHint,
  waitUntil,
  type Clock,
  type NodeSignal,
  type ProgramEnd,
  type ProgramState,
} from '../../../src/internal.js';
import { endsWithin, sharedRequests } from '../../shared/async.js';
import type { Incarnation } from '../../shared/programs/child-watch.js';
import { reasonOf, removeContainer, statusOf, withDeadline } from '../deadline.js';
import { MISSING_FILE_HINT } from './files.js';
import { followLog, readLog, type LogFormat } from './log.js';
import { exitStatusOf } from './wait.js';

/** How much of its log is read when a program is stopped, as opposed to crashing. */
const TAIL_LINES = 20;

const SIGNAL_MS = 10_000;
/** How long a program may take to exit after its stop signal. */
const TERMINATE_MS = 2000;
const SIGNALS: Readonly<Record<number, string>> = {
  129: 'SIGHUP',
  130: 'SIGINT',
  132: 'SIGILL',
  134: 'SIGABRT',
  135: 'SIGBUS',
  136: 'SIGFPE',
  137: 'SIGKILL',
  139: 'SIGSEGV',
  143: 'SIGTERM',
};

/** Receives the details of an unexpected exit. */
export type OnUnexpectedEnd = (end: ProgramEnd & { readonly outOfMemory: boolean }) => void;

export interface ProgramEvents {
  readonly onUnexpectedEnd: OnUnexpectedEnd;
  /** Awaited after every exit, before it is recorded. */
  readonly afterEnd?: (() => Promise<void>) | undefined;
  /** Called when the engine stops responding, so that the program's state is unknown. */
  readonly onLost: (why: string) => void;
}

/**
 * The container of a node's program. It is created once and reused for every incarnation. It has no restart policy, so
 * only the controller starts it.
 */
export class ProgramContainer {
  readonly #container: Docker.Container;
  readonly #clock: Clock;
  readonly #events: ProgramEvents;
  readonly #logPath: string;
  readonly #stopSignal: string;
  readonly #format: LogFormat;
  readonly #released = new AbortController();
  /** The monitor and all nemeses ask for the state, often at the same time. */
  readonly #inspect = sharedRequests(() => this.#inspectAlone());
  #life: Life | undefined;

  /** The standard output and error of all incarnations are appended to `logPath` on the controller. */
  constructor(
    container: Docker.Container,
    clock: Clock,
    logPath: string,
    events: ProgramEvents,
    stopSignal = 'SIGTERM',
    format: LogFormat = {},
  ) {
    this.#format = format;
    this.#stopSignal = stopSignal;
    this.#logPath = logPath;
    this.#container = container;
    this.#clock = clock;
    this.#events = events;
  }

  get id(): string {
    return this.#container.id;
  }

  get lastEnd(): ProgramEnd | undefined {
    return this.#life?.end;
  }

  /** Whether the program is alive according to the engine's last report. */
  get alive(): boolean {
    return this.#life !== undefined && this.#life.end === undefined;
  }

  /** The current incarnation, which the result keeps describing after a restart. */
  incarnation(): Incarnation {
    const life = this.#life;
    const hasCrashed = async (): Promise<boolean> => {
      if (life === this.#life) await this.isOver();
      return life?.hasCrashed === true;
    };
    return { logPath: this.#logPath, mayEnd: () => life?.asked !== false || life.starved === 'now', hasCrashed };
  }

  /** Sets whether this incarnation may exit from now on without counting as a crash. */
  expectEnd(expected = true): void {
    if (this.#life !== undefined) this.#life.asked = expected;
  }

  /**
   * Lets this incarnation be killed for lack of memory, independently of `expectEnd`, because the kernel may kill it
   * late. Other exits are unaffected.
   */
  starve(): void {
    if (this.#life !== undefined) this.#life.starved = 'now';
  }

  /** Records that the program survived the shortage. A later kill is expected only if the engine blames memory. */
  outliveStarving(): void {
    if (this.#life !== undefined) this.#life.starved = 'before';
  }

  /** Records the engine's event for a lack of memory. A restart policy erases that from the container's state. */
  noteOutOfMemory(): void {
    if (this.#life !== undefined) this.#life.wasOutOfMemory = true;
  }

  /** Starts the program and returns once it is running or has exited. Throws FaultlineError `program-start`. */
  async start(mayEnd: boolean): Promise<void> {
    const before = (await this.#inspect()).State;
    const since = engineSeconds(before.FinishedAt);
    try {
      await withDeadline('starting the container', this.#container.start());
    } catch (cause) {
      if (!(await this.#hasStarted(before, cause)))
        throw new FaultlineError('program-start', `cannot be started: ${reasonOf(cause)}`, {
          cause,
          hint: `Check that the program is in the image and is executable. ${MISSING_FILE_HINT}`,
        });
    }
    this.#begin(mayEnd, since);
  }

  /** Watches an incarnation that someone else has started. Its log is copied from `since` on. */
  adopt(since: string): void {
    this.#begin(false, engineSeconds(since));
  }

  /** Waits until an exit that the engine has already reported is processed. */
  async settled(): Promise<void> {
    if (this.#life?.hasExited === true) await this.#life.over;
  }

  /** Stops watching and leaves the container as it is. */
  async release(): Promise<void> {
    this.#released.abort();
    await this.#life?.over;
  }

  #begin(mayEnd: boolean, since: string): void {
    const life: Life = { asked: mayEnd, starved: 'never', end: undefined, over: Promise.resolve() };
    life.over = this.#watch(life, since);
    this.#life = life;
  }

  async state(): Promise<ProgramState> {
    if (this.#life === undefined) return 'stopped';
    const State = await this.#inspect().then(
      (found) => found.State,
      (error: unknown) => {
        if (statusOf(error) === 404) return undefined;
        throw error;
      },
    );
    if (State === undefined) return 'stopped';
    if (State.Paused) return 'paused';
    return State.Running ? 'running' : 'stopped';
  }

  /** See Node.signal. */
  async signal(signal: NodeSignal): Promise<void> {
    const life = this.#life;
    if (life === undefined || life.end !== undefined) return;
    switch (signal) {
      case 'SIGKILL':
        return this.#kill(life);
      case 'SIGTERM':
        return this.#terminate(life);
      case 'SIGSTOP':
        if ((await this.state()) === 'running') await this.#tolerant(life, this.#container.pause());
        return;
      case 'SIGCONT':
        if ((await this.state()) === 'paused') await this.#tolerant(life, this.#container.unpause());
    }
  }

  /** Whether the container started despite an error, because it was already running or the response was lost. */
  async #hasStarted(before: Docker.ContainerInspectInfo['State'], cause: unknown): Promise<boolean> {
    if (statusOf(cause) === 304) return true;
    const now = await this.#inspect().then(
      ({ State }) => State,
      () => before,
    );
    // A program that cannot be executed also gets a start time, along with one of the engine's own exit codes.
    return now.Running || (now.StartedAt !== before.StartedAt && ![125, 126, 127, 128].includes(now.ExitCode));
  }

  /** Sets the memory limits for the current or next incarnation. */
  async update(limits: { readonly Memory: number; readonly MemorySwap: number }): Promise<void> {
    const change = async (): Promise<unknown> =>
      withDeadline('changing the memory limit', this.#container.update(limits));
    await change().catch(async (error: unknown) => {
      // Right after an exit, the engine still tries to update the running container.
      if (!reasonOf(error).includes('not running')) throw error;
      await waitUntil('the end of the program', () => this.isOver(), {
        clock: this.#clock,
        timeoutMs: SIGNAL_MS,
        intervalMs: 50,
      });
      await change();
    });
  }

  /**
   * Asks the engine whether the program has exited, which it may not have reported yet. If so, waits until the exit has
   * been processed.
   */
  async isOver(): Promise<boolean> {
    const life = this.#life;
    if (life === undefined || life.end !== undefined) return true;
    if ((await this.state()) !== 'stopped') return false;
    return endsWithin(life.over, SIGNAL_MS, this.#clock);
  }

  /** Resolves when this incarnation has exited. */
  async over(): Promise<void> {
    await this.#life?.over;
  }

  /** Kills and removes the container. Idempotent. */
  async remove(): Promise<void> {
    if (this.#life !== undefined) this.#life.asked = true;
    await removeContainer(this.#container);
    await this.#life?.over.catch(() => undefined);
  }

  async #kill(life: Life): Promise<void> {
    life.asked = true;
    await this.#tolerant(life, this.#container.kill({ signal: 'SIGKILL' }));
    if (!(await endsWithin(life.over, SIGNAL_MS, this.#clock)))
      throw new FaultlineError(
        'signal-failed',
        `the container did not exit within ${stretched(SIGNAL_MS)} ms of SIGKILL`,
        {
          hint: `It may be stuck in the kernel (state D), for example on a slow disk. ${timeoutHint()}`,
        },
      );
  }

  async #terminate(life: Life): Promise<void> {
    life.asked = true;
    if ((await this.state()) === 'paused') await this.#tolerant(life, this.#container.unpause());
    await this.#tolerant(life, this.#container.kill({ signal: this.#stopSignal }));
    if (!(await endsWithin(life.over, TERMINATE_MS, this.#clock))) await this.#kill(life);
  }

  /** Ignores a failed signal if the program exited in the meantime. */
  async #tolerant(life: Life, work: Promise<unknown>): Promise<void> {
    try {
      await withDeadline('signaling the container', work, SIGNAL_MS);
    } catch (cause) {
      if (life.end !== undefined || !(await this.#inspect()).State.Running) return;
      throw new FaultlineError('signal-failed', reasonOf(cause), { cause });
    }
  }

  /** Waits for an incarnation to exit and records how it did. */
  async #watch(life: Life, since: string): Promise<void> {
    const ended = exitStatusOf(this.#container, this.#clock, this.#released.signal);
    const followed = followLog(this.#container, this.#logPath, { ...this.#format, since, over: ended }).catch(
      () => undefined,
    );
    let status: number | undefined;
    try {
      status = await ended;
    } catch (error) {
      if (!this.#released.signal.aborted) this.#events.onLost(messageOf(error));
      return;
    }
    life.hasExited = true;
    // A later `expectEnd` must not apply to this exit.
    const { asked } = life;
    life.hasCrashed = !asked;
    const [tail, wasKilledForMemory] = await Promise.all([
      readLog(this.#container, { ...this.#format, since, ...(asked && { tail: TAIL_LINES }) }).then(
        lastOutput,
        (error: unknown) => `(its log cannot be read: ${messageOf(error)})`,
      ),
      // A kill waits for this, and must not wait for the requests of others too.
      this.#inspectAlone().then(
        ({ State }) => State.OOMKilled,
        () => false,
      ),
      this.#events.afterEnd?.(),
    ]);
    const signal = SIGNALS[status ?? 137] ?? null;
    const outOfMemory = wasKilledForMemory || (signal === 'SIGKILL' && life.wasOutOfMemory === true);
    life.end = { code: signal === null ? (status ?? null) : null, signal, tail };
    // If the engine learns of the exit before the OOM event, it never reports the latter (containerd#12714).
    const isStarved =
      life.starved === 'now' ? outOfMemory || signal === 'SIGKILL' : life.starved === 'before' && outOfMemory;
    if (!asked && !isStarved) this.#events.onUnexpectedEnd({ ...life.end, outOfMemory });
    await followed;
  }

  async #inspectAlone(): Promise<Docker.ContainerInspectInfo> {
    return withDeadline('inspecting the container', this.#container.inspect());
  }
}

/** One incarnation of the program, from start to exit. */
interface Life {
  /** Whether the controller requested or expects the exit. */
  asked: boolean;
  /** Whether the memory limit is or was lowered. */
  starved: 'never' | 'now' | 'before';
  wasOutOfMemory?: true;
  /** Set before `end`, which needs further requests. */
  hasExited?: true;
  hasCrashed?: boolean;
  end: ProgramEnd | undefined;
  over: Promise<void>;
}

/**
 * Converts an engine timestamp to the format its API accepts: seconds since 1970 with nine decimals.
 * `0001-01-01T00:00:00Z`, which means never, becomes 0.
 */
function engineSeconds(text: string): string {
  const seconds = Math.floor(Date.parse(text) / 1000);
  if (!Number.isFinite(seconds) || seconds < 0) return '0';
  const fraction = /\.(\d{1,9})/.exec(text)?.[1] ?? '0';
  return `${seconds}.${fraction.padEnd(9, '0')}`;
}
