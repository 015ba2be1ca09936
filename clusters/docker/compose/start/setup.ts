import { flattened, hasScript, isIdle, sleepMsOf, watchesFiles, worksBesideServer, type Process } from './activity.js';
import { PATIENCE_MS, unstretched } from '../../../../src/internal.js';

/**
 * Who may be setting the nodes up: a `job`, a service that `maybe` is one, or the entry point of a `node`. A `watcher`
 * builds files and stays up, so it is done once it falls quiet. Names say little, so this only decides the patience.
 */
export type Worker = 'job' | 'maybe' | 'node' | 'watcher';

/** What can be seen of a running container. */
export interface Sighting {
  readonly main: Process | undefined;
  /** Its last lines of output. */
  readonly lines: readonly string[];
  /** Whether it listens on a port or passes a health check, which is how a job says that it is done. */
  readonly isServing: boolean;
  /** How often it has failed and been restarted, and whether the next restart is due. */
  readonly restarts: number;
  readonly isRestarting: boolean;
}

/** How long it may show nothing new, how long it may take in all, and which sleep means "forever". */
const PATIENCE: Readonly<Record<Worker, { quietMs: number; totalMs: number; longMs: number }>> = {
  job: { quietMs: PATIENCE_MS, totalMs: 300_000, longMs: 180_000 },
  maybe: { quietMs: 30_000, totalMs: 150_000, longMs: 120_000 },
  node: { quietMs: 12_000, totalMs: 60_000, longMs: 30_000 },
  watcher: { quietMs: 4000, totalMs: 30_000, longMs: 30_000 },
};
/** The patience with one that fails again and again. */
const FAILING_MS = 15_000;
/** A script looks idle for a moment between two commands. */
const CALM_MS = 1000;
/** What later copies allow for an endless one, beyond the time of its last news. */
const MARGIN_MS = 3000;
/** What a build prints when it has done its first pass. */
const WATCHING = /\b(watching|waiting) (\w+ ){0,2}for (file )?changes|\bis watching the files/i;
const WORD_WITH_DIGIT = /\w*\d\w*/g;

function showsWatcher({ main, lines }: Sighting): boolean {
  return (main !== undefined && watchesFiles(main)) || lines.some((line) => WATCHING.test(line));
}

/** Decides from a series of sightings when a container has done its part of the setup. Times are in milliseconds. */
export class SetupWatch {
  /** `endless` if the wait ended without a sign that the work is done. */
  state: 'working' | 'done' | 'endless' = 'working';
  readonly #seen = new Set<string>();
  /** The first process that ran each `sleep`. */
  readonly #sleepers = new Map<string, string>();
  #first: { readonly atMs: number; readonly restarts: number } | undefined;
  #newsMs = 0;
  #wakesMs = 0;
  #busyMs = 0;
  #isLoop = false;

  /** `limitMs` is what an earlier watch of the same service has `learned`. Infinity awaits even a silent one. */
  constructor(
    public worker: Worker,
    private readonly limitMs = PATIENCE[worker].totalMs,
  ) {}

  /** How long it is worth waiting for this service in another copy, once it has turned out to be endless. */
  get learned(): number {
    const { quietMs, totalMs } = PATIENCE[this.worker];
    return Math.min(this.limitMs, this.#newsMs + quietMs > totalMs ? FAILING_MS : this.#newsMs + MARGIN_MS);
  }

  see(sighting: Sighting, nowMs: number): SetupWatch['state'] {
    const { isServing, isRestarting, restarts } = sighting;
    this.#first ??= { atMs: nowMs, restarts };
    // On a slow host, all its limits last longer.
    const ms = unstretched(nowMs - this.#first.atMs);
    const newRestarts = restarts - this.#first.restarts;
    const hasSettled = this.#hasSettled(sighting.main, ms);
    if (isServing || hasSettled) {
      this.state = 'done';
      return this.state;
    }
    this.#note(sighting, ms);
    if (this.worker !== 'node' && showsWatcher(sighting)) this.worker = 'watcher';
    // The delay before a restart has grown while the nodes were down. The job has not yet had its chance.
    if (isRestarting && newRestarts === 0) this.#wakesMs = ms;
    if (ms >= this.#endMs(newRestarts > 1)) this.state = this.worker === 'watcher' ? 'done' : 'endless';
    return this.state;
  }

  /** Whether its processes have nothing left to do. If the engine does not list them, only a node counts as done. */
  #hasSettled(main: Process | undefined, ms: number): boolean {
    const { longMs } = PATIENCE[this.worker];
    const isNode = this.worker === 'node';
    const isCalm = main !== undefined && (isNode ? !worksBesideServer(main, longMs) : isIdle(main, longMs));
    if (!isCalm) this.#busyMs = ms;
    if (main === undefined) return isNode;
    return isCalm && (!hasScript(main) || ms - this.#busyMs >= CALM_MS);
  }

  /** When the wait ends, unless there is more news. */
  #endMs(keepsFailing: boolean): number {
    if (this.limitMs === Infinity && this.worker !== 'watcher') return PATIENCE.job.totalMs;
    const { quietMs, totalMs } = PATIENCE[this.worker];
    const limitMs = this.worker === 'watcher' ? totalMs : this.limitMs;
    const patienceMs = keepsFailing ? Math.min(FAILING_MS, quietMs) : quietMs;
    return Math.min(limitMs, Math.max(this.#newsMs, this.#wakesMs) + patienceMs);
  }

  /** A command or a line is news the first time. Times and counters do not make it new. */
  #note({ main, lines }: Sighting, ms: number): void {
    const processes = main === undefined ? [] : flattened(main);
    // The brief commands of a loop are seen only by chance, so each would be news at a random time.
    const commands = this.#isLoop ? [] : processes.map(({ command }) => command);
    const signs = [...lines, ...commands].map((text) => text.replace(WORD_WITH_DIGIT, ''));
    for (const process of processes) {
      const sleepMs = sleepMsOf(process) ?? Infinity;
      if (sleepMs > PATIENCE[this.worker].longMs) continue;
      const earlier = this.#sleepers.get(process.command);
      if (earlier === undefined) {
        this.#sleepers.set(process.command, process.pid);
        this.#wakesMs = Math.max(this.#wakesMs, ms + sleepMs);
        this.#isLoop = false;
      } else if (earlier !== process.pid) {
        this.#isLoop = true;
        signs.push(`${process.command} again`);
      }
    }
    for (const sign of signs.filter((text) => !this.#seen.has(text))) {
      this.#seen.add(sign);
      this.#newsMs = ms;
    }
  }
}
